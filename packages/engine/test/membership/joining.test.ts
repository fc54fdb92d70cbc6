/** When a new member gets its vote (invariants M4 and M9), and which groups a new node fetches (O21). */

import { afterEach, describe, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { StrictMachine } from '../../../node/src/index.ts';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

let cluster: TestCluster;
afterEach(() => cluster.close());

const memberOf = (groupIdx, nodeId) =>
  cluster
    .leaderOf(groupIdx)
    .showMembership(groupIdx)
    .members.find((each) => each.nodeId === nodeId);
const count = (groupIdx) =>
  cluster.complete(cluster.leaderOf(groupIdx).propose(groupIdx, text('a'), COUNTER));

/** The node gets nothing of the log, which is far shorter than the lag that a voter may have. */
const withholdLog = (nodeId) => {
  cluster.network.filter = ({ to, payload }) => {
    const decoded = decodePayload(payload);
    return (
      to !== nodeId ||
      decoded.kind !== 'messages' ||
      decoded.messages.every(({ message }) => message.kind !== 'SendLearnValue')
    );
  };
};

test('a node without any state stays a learner, so the group still survives the loss of a voter', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()] });
  await count(0);
  withholdLog(4);
  await cluster.addNode(4);
  const leader = cluster.leaderOf(0);
  const added = leader.addMember(0, 4, cluster.addressOf(4), { timeoutMs: 60_000 });
  await cluster.advance(2_000);
  expect(memberOf(0, 4)).toMatchObject({ role: 'learner', storageId: '' });
  cluster.crash([1, 2, 3].find((nodeId) => nodeId !== leader.nodeId));
  expect(await count(0)).toMatchObject({ result: 2 });
  cluster.network.filter = undefined;
  await cluster.complete(added);
  expect(memberOf(0, 4).role).toBe('voter');
});

test('a new disk does not take the place of a voter before it has any state', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()] });
  const nodeId = [1, 2, 3].find((each) => each !== cluster.leaderOf(0).nodeId);
  const { storageId } = memberOf(0, nodeId);
  withholdLog(nodeId);
  cluster.crash(nodeId);
  cluster.loseDisk(nodeId);
  await cluster.complete(cluster.boot(nodeId));
  await cluster.advance(2_000);
  expect(memberOf(0, nodeId).storageId).toBe(storageId);
  cluster.network.filter = undefined;
  await cluster.until('the new disk is bound', () => memberOf(0, nodeId).storageId !== storageId);
});

test('a node that has the log gets its vote only when it has executed it, or by force', async () => {
  const latches = new Map();
  class Slow extends StateMachine {
    smId = COUNTER;
    constructor(latch) {
      super();
      this.latch = latch;
    }
    execute() {
      return this.latch;
    }
  }
  const gateOf = (nodeId) => (nodeId > 3 ? new Promise((open) => latches.set(nodeId, open)) : undefined);
  cluster = await TestCluster.start({ stateMachines: (_, nodeId) => [new Slow(gateOf(nodeId))] });
  await count(0);
  const leader = cluster.leaderOf(0);
  for (const nodeId of [4, 5]) {
    await cluster.addNode(nodeId);
    await cluster.complete(leader.addLearner(0, nodeId, cluster.addressOf(nodeId)));
    await cluster.until('the disk is bound', () => memberOf(0, nodeId).storageId !== '');
  }
  await expect(cluster.complete(leader.promote(0, 4))).rejects.toMatchObject({ code: 'LEARNER_BEHIND' });
  const added = leader.addMember(0, 4, cluster.addressOf(4), { timeoutMs: 60_000 });
  await cluster.advance(2_000);
  expect(memberOf(0, 4).role).toBe('learner');
  latches.get(4)();
  await cluster.complete(added);
  await cluster.complete(leader.promote(0, 5, { force: true }));
  expect([4, 5].map((nodeId) => memberOf(0, nodeId).role)).toEqual(['voter', 'voter']);
  latches.get(5)();
});

describe('a node that is added only to group 0', () => {
  class Tally extends StrictMachine {
    static smId = 9;
    state = { count: 0 };
    add = this.command(() => ++this.state.count);
  }
  const chosenAt = (nodeId) =>
    cluster
      .node(nodeId)
      .status()
      .groups.map(({ chosenUpTo }) => chosenUpTo > 0);

  const start = async (more = {}) => {
    cluster = await TestCluster.start({ groupCount: 3, stateMachines: () => [new Tally()] });
    for (const groupIdx of [0, 1, 2]) await add(1, groupIdx);
    await cluster.addNode(4, more);
    await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
    await cluster.advance(3_000);
  };
  const add = (nodeId, groupIdx) => cluster.complete(cluster.node(nodeId).machine(Tally, { groupIdx }).add());

  test('fetches no other group, and says why, until it is added to one', async () => {
    await start();
    expect(chosenAt(4)).toEqual([true, false, false]);
    expect(cluster.node(4).status().groups[1].reason).toMatch(/^node 4 is not a member/);
    await expect(cluster.node(4).propose(1, text('a'), Tally.smId)).rejects.toMatchObject({
      code: 'NOT_A_MEMBER',
    });
    await expect(cluster.node(4).readBarrier(1, { consistency: 'local' })).rejects.toMatchObject({
      code: 'NOT_A_MEMBER',
    });
    const { version } = await cluster.complete(cluster.node(1).addLearner(2, 4, cluster.addressOf(4)));
    await cluster.complete(cluster.node(4).waitFor({ groupIdx: 2, executedUpTo: version }));
    expect(chosenAt(4)).toEqual([true, false, true]);
  });

  test('fetches all groups if it is told to follow a node', async () => {
    await start({ followNodeId: 2 });
    expect(chosenAt(4)).toEqual([true, true, true]);
  });

  test('forwards calls to members that its options do not name', async () => {
    await start();
    await cluster.addNode(5);
    await cluster.complete(cluster.node(1).addLearner(0, 5, cluster.addressOf(5)));
    const only = [{ nodeId: 5, address: cluster.addressOf(5), role: 'voter' }];
    await cluster.complete(cluster.node(1).changeMembership(1, only));
    await cluster.advance(3_000);
    expect(await add(4, 1)).toBe(2);
    expect(cluster.node(4).showGroups()[1].members).toEqual(only);
    expect(chosenAt(4)).toEqual([true, false, false]);
  });

  test('holds up no purge, and can leave all groups', async () => {
    await start();
    for (const nodeId of [1, 4])
      expect(await cluster.complete(cluster.node(nodeId).purge())).toMatchObject({ nodeIds: [1, 2, 3, 4] });
    const ends = await cluster.complete(cluster.node(4).changeAllGroups({ kind: 'removeMember', nodeId: 4 }));
    expect(ends.map(({ error }) => error)).toEqual([undefined, undefined, undefined]);
    expect(memberOf(0, 4)).toBeUndefined();
  });
});

test('an initial voter that has lost its disk fetches no group that it has left', async () => {
  cluster = await TestCluster.start({ groupCount: 3, stateMachines: () => [new Counter()] });
  await cluster.complete(cluster.node(1).removeMember(1, 3));
  cluster.crash(3);
  cluster.loseDisk(3);
  const node = await cluster.complete(cluster.boot(3));
  await cluster.advance(3_000);
  expect(node.status().groups).toMatchObject([{ state: 'running' }, { chosenUpTo: 0 }, { state: 'running' }]);
});
