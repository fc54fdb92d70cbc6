/** Views must see the same time as commands, or nothing that they compare with it would ever expire. */

import { expect, jest, test } from '@jest/globals';
import { StrictMachine } from 'gaios';
import { z } from 'zod';
import { StrictSqliteMachine } from '../../sm-sqlite/src/index.ts';
import { TestCluster } from '../src/cluster.ts';
import { TestMachines } from '../src/machines.ts';

class Logins extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE logins (ends INTEGER)'];
  logIn = this.command(() => void this.database.run('INSERT INTO logins VALUES (unixepoch() + 10)'));
  active = this.view(() => this.database.value('SELECT count(*) FROM logins WHERE ends > unixepoch()'));
  times = this.view(() => [Date.now(), new Date().getTime()]);
  checkedMs = this.view(
    z.number().default(() => Date.now()),
    (ms) => ms,
  );
  draw = this.view(() => Math.random());
  fail = this.view(() => {
    throw new Error('no');
  });
}

test('under TestMachines, views and schemas see the time of the test', async () => {
  const machines = new TestMachines([Logins], { nowMs: Date.UTC(2100, 0) });
  const logins = machines.machine(Logins);
  await logins.logIn();
  expect(await logins.active()).toBe(1);
  machines.advance(11_000);
  expect(await logins.active()).toBe(0);
  expect([...(await logins.times()), await logins.checkedMs()]).toEqual(Array(3).fill(machines.nowMs));

  // Only the clock is replaced, and only during the view.
  const random = jest.spyOn(Math, 'random').mockReturnValue(0.25);
  expect(await logins.draw().finally(() => random.mockRestore())).toBe(0.25);
  await expect(logins.fail()).rejects.toMatchObject({ code: 'MACHINE_QUERY_FAILED' });
  expect(Date.now()).toBeLessThan(machines.nowMs);
  machines.close();
});

test('in a TestCluster, views see the virtual time', async () => {
  class Login extends StrictMachine {
    static smId = 1;
    state = { endsMs: 0 };
    begin = this.command(() => void (this.state.endsMs = Date.now() + 10_000));
    isActive = this.view(() => Date.now() < this.state.endsMs);
  }
  const cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Login()] });
  const login = cluster.node(1).machine(Login);
  await cluster.complete(login.begin());
  expect(await cluster.complete(login.isActive())).toBe(true);
  await cluster.advance(11_000);
  expect(await cluster.complete(login.isActive())).toBe(false);
  await cluster.close();
});
