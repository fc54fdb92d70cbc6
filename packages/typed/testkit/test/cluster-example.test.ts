import { expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StrictMachine } from 'gaios';

class Lamp extends StrictMachine {
  static readonly smId = 1;
  state = { isOn: false };

  turnOn = this.command(() => {
    this.state.isOn = true;
    this.turnOff.after('lamp', 5_000);
  });
  turnOff = this.timer(() => (this.state.isOn = false));
  isOn = this.view(() => this.state.isOn);
}

test('the lamp goes off even if the node that turned it on has crashed', async () => {
  const cluster = await TestCluster.start({ voters: 3, stateMachines: () => [new Lamp()] });
  await cluster.complete(cluster.node(1).machine(Lamp).turnOn());
  cluster.crash(1);

  const lamp = cluster.node(2).machine(Lamp);
  expect(await cluster.complete(lamp.isOn())).toBe(true);
  await cluster.advance(10_000);
  expect(await cluster.complete(lamp.isOn())).toBe(false);
  await cluster.close();
});
