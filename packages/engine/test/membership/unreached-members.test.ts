/** Changes of the membership while one link of the leader is down. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { helpersOf, votersAt } from '../cluster-helpers.ts';

let cluster: TestCluster;
const { leader, followers } = helpersOf(() => cluster);

beforeEach(async () => {
  cluster = await TestCluster.start();
});

afterEach(() => cluster.close());

const cut = async (a: number, b: number): Promise<void> => {
  cluster.network.filter = ({ from, to }) => ![a, b].includes(from) || ![a, b].includes(to);
  await cluster.advance(3_000);
};

test('a leader that reaches only one follower can be removed', async () => {
  const old = leader().nodeId;
  const [near = 0, far = 0] = followers();
  await cut(old, far);
  expect(leader().nodeId).toBe(old);
  await cluster.complete(cluster.node(near).removeMember(0, old, { timeoutMs: 10_000 }));
  expect(votersAt(cluster.node(near))).toEqual([near, far]);
});

test.each([
  ['remove the leader', (node, old) => node.removeMember(0, old, { timeoutMs: 10_000 }), 2],
  ['add a voter', (node) => node.addMember(0, 4, cluster.addressOf(4), { timeoutMs: 10_000 }), 4],
])('a node that cannot reach the leader can %s', async (_what, change, voters) => {
  const old = leader().nodeId;
  const [, far = 0] = followers();
  await cut(old, far);
  await cluster.addNode(4);
  await cluster.complete(change(cluster.node(far), old));
  expect(votersAt(cluster.node(far))).toHaveLength(voters);
  await cluster.complete(cluster.node(far).readBarrier(0));
});

test('a node that the leader cannot reach can be added', async () => {
  const [near = 0] = followers();
  await cut(leader().nodeId, 4);
  await cluster.addNode(4);
  await cluster.complete(cluster.node(near).addMember(0, 4, cluster.addressOf(4), { timeoutMs: 10_000 }));
  expect(votersAt(cluster.node(near))).toEqual([1, 2, 3, 4]);
});

test('plans leave the lead where it is', async () => {
  const old = leader().nodeId;
  const [near = 0, far = 0] = followers();
  await cut(old, far);
  for (let i = 0; i < 5; i++) {
    await cluster.complete(cluster.node(near).planMembership(0, { kind: 'removeMember', nodeId: old }));
    await cluster.advance(1_000);
  }
  expect(leader().nodeId).toBe(old);
});
