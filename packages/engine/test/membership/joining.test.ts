/** When a new member gets its vote (invariants M4 and M9), and which groups a new node fetches (O21). */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '../../../node/test/machines.ts';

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
  const gates = new Map();
  class Slow extends StateMachine {
    smId = COUNTER;
    constructor(gate) {
      super();
      this.gate = gate;
    }
    execute() {
      return this.gate;
    }
  }
  const gateOf = (nodeId) => (nodeId > 3 ? new Promise((open) => gates.set(nodeId, open)) : undefined);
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
  gates.get(4)();
  await cluster.complete(added);
  await cluster.complete(leader.promote(0, 5, { force: true }));
  expect([4, 5].map((nodeId) => memberOf(0, nodeId).role)).toEqual(['voter', 'voter']);
  gates.get(5)();
});
