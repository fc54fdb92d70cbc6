/** Without a directory of groups, a node may neither run a group nor know its members. Its calls and messages still get there. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';

class Account extends StrictMachine {
  static smId = 1;
  state = { credits: 0 };
  transfer = this.command(unchecked(), () => this.pay.send(1, { groupIdx: 2 }));
  credit = this.internal(() => void this.state.credits++);
  pay = this.message(() => Account, 'credit');
  credits = this.view(() => this.state.credits);
}

let cluster: TestCluster;
afterEach(() => cluster.close());

const creditsAt = (nodeId: number) =>
  cluster.complete(cluster.node(nodeId).machine(Account, { groupIdx: 2 }).credits());

test.each<[string, number]>([
  ['its options name fewer groups', 2],
  ['it is not in group 0, and so starts no group after a restart', 3],
])('a leader reaches a group that it does not run, because %s', async (_, groupCount) => {
  cluster = await TestCluster.start({ groupCount: 3, stateMachines: () => [new Account()] });
  await cluster.addNode(4, { groupCount });
  for (const groupIdx of [0, 1])
    await cluster.complete(cluster.node(1).addMember(groupIdx, 4, cluster.addressOf(4)));
  if (groupCount === 3) await cluster.complete(cluster.node(1).removeMember(0, 4, { force: true }));
  await cluster.complete(cluster.stop(4));
  await cluster.complete(cluster.boot(4, { groupCount }));
  await cluster.advance(2_000);
  expect(
    cluster
      .node(4)
      .status()
      .groups.map(({ groupIdx }) => groupIdx),
  ).toEqual([0, 1]);
  await cluster.complete(cluster.leaderOf(1)!.transferMaster(1, 4));
  await cluster.complete(cluster.node(4).machine(Account, { groupIdx: 1 }).transfer(undefined));
  await cluster.advance(2_000);
  expect([await creditsAt(1), await creditsAt(4)]).toEqual([1, 1]);
});
