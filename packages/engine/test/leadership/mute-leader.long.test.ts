/**
 * The leader of a group is not a member of group 0, or has no bound disk there, and cannot tell the directory who the
 * members are. The other members do it.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { GroupChange, Node } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { COUNTER, countersIn, text } from '@gaios/test-harness/machines';

const GROUP = 7; /** Otherwise a node leaves group 0 only when it is in no other group. */
const FORCE = { force: true };

let cluster: TestCluster;

afterEach(() => cluster.close());

/** The members of the group, as the directory on this node has them. */
const listedAt = (node: Node): number[] | undefined =>
  node
    .showGroups()
    .find(({ groupIdx }) => groupIdx === GROUP)
    ?.members.map(({ nodeId }) => nodeId);

/** Starts four nodes, of which the first three have the group. */
const startGroup = async (): Promise<{ leader: Node; other: Node; third: Node }> => {
  cluster = await TestCluster.start({ voters: 4 });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' }));
  await cluster.waitForLeaders();
  const leader = cluster.leaderOf(GROUP)!;
  const [other, third] = cluster.nodes.filter((node) => node !== leader);
  return { leader, other, third };
};

test('a group can get and lose a member even if its leader was removed from group 0', async () => {
  cluster = await TestCluster.start({ voters: 4, stateMachines: countersIn(new Map()) });
  const complete = cluster.complete.bind(cluster);
  await complete(cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' }));
  await complete(cluster.node(1).propose(GROUP, text('a'), COUNTER));
  const leader = cluster.leaderOf(GROUP)!;
  const other = cluster.nodes.find(({ nodeId }) => nodeId !== leader.nodeId && nodeId !== 4)!;
  await complete(other.removeMember(0, leader.nodeId, FORCE));
  await cluster.advance(5_000);
  await complete(other.propose(GROUP, text('b'), COUNTER));
  expect(cluster.leaderOf(GROUP)).toBe(leader);
  const added = other.addMember(GROUP, 4, cluster.addressOf(4), { timeoutMs: 120_000 });
  expect(await complete(added, 130_000)).toMatchObject({ members: { length: 4 } });
  expect(listedAt(other)).toEqual([1, 2, 3, 4]);
  await complete(other.removeMember(GROUP, 4));
  await cluster.until('the directory to know', () => listedAt(other)?.length === 3);
  expect(cluster.leaderOf(GROUP)).toBe(leader);
});

test('a group whose leader was removed from group 0 can get a new member after another one has left', async () => {
  const { leader, other, third } = await startGroup();
  await cluster.complete(other.removeMember(0, leader.nodeId, FORCE));
  await cluster.complete(other.removeMember(GROUP, third.nodeId));
  await cluster.complete(other.addMember(GROUP, 4, cluster.addressOf(4)));
  await cluster.until('the replica that left to end', () => third.status().groups.length === 1);
  expect(cluster.leaderOf(GROUP)).toBe(leader);
});

test('a member that left is reported only when a quorum can do without it', async () => {
  const { leader, other, third } = await startGroup();
  await cluster.complete(other.addLearner(GROUP, 4, cluster.addressOf(4)));
  await cluster.complete(other.removeMember(0, leader.nodeId, FORCE));
  await cluster.waitForConvergence();
  cluster.crash(third.nodeId);
  const removed = leader.removeMember(GROUP, other.nodeId, { force: true, timeoutMs: 5_000 });
  await expect(cluster.complete(removed)).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect(cluster.node(4).showMembership(GROUP).members).toHaveLength(3);
  expect(listedAt(other)).toEqual([1, 2, 3, 4]);
  await cluster.complete(cluster.boot(third.nodeId));
  await cluster.until('the directory to know', () => listedAt(other)?.length === 3);
});

test('the others report a change that the leader could not report before it was removed from group 0', async () => {
  const { leader, other, third } = await startGroup();
  for (const nodeId of [1, 2, 3]) await cluster.complete(cluster.node(4).demote(0, nodeId));
  cluster.partition([[1, 2, 3], [4]]);
  await cluster.complete(other.removeMember(GROUP, third.nodeId));
  await cluster.complete(cluster.node(4).removeMember(0, leader.nodeId, FORCE));
  await cluster.advance(5_000);
  cluster.heal();
  await cluster.until('the directory to know', () => listedAt(other)?.length === 2);
  expect(cluster.leaderOf(GROUP)).toBe(leader);
});

test('a group can get a new member even if its leader was added to group 0 again with its old disk', async () => {
  cluster = await TestCluster.start({ voters: 4 });
  const complete = cluster.complete.bind(cluster);
  await complete(cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' }));
  await cluster.waitForLeaders();
  const leader = cluster.leaderOf(GROUP)!;
  const other = cluster.nodes.find(({ nodeId }) => nodeId !== leader.nodeId && nodeId !== 4)!;
  await complete(other.removeMember(0, leader.nodeId, FORCE));
  const again = other.addMember(0, leader.nodeId, cluster.addressOf(leader.nodeId), { timeoutMs: 1_000 });
  await expect(complete(again)).rejects.toMatchObject({ code: 'TIMEOUT' });
  await complete(other.addMember(GROUP, 4, cluster.addressOf(4)));
  expect(cluster.leaderOf(GROUP)).toBe(leader);
});

test('a node cannot be removed from group 0 while it is the only voter of a group, which could never get another one', async () => {
  cluster = await TestCluster.start();
  const complete = cluster.complete.bind(cluster);
  const node = cluster.node(2);
  await complete(
    node.createGroup({ groupIdx: GROUP, members: [1, { nodeId: 3, role: 'learner' }], kind: '' }),
  );
  const refused = { code: 'LAST_VOTER', facts: { groupIdx: GROUP, voters: [1] } };
  const stay = [2, 3].map((nodeId) => ({
    nodeId,
    address: cluster.addressOf(nodeId),
    role: 'voter' as const,
  }));
  await expect(complete(node.removeMember(0, 1))).rejects.toMatchObject(refused);
  await expect(complete(node.changeMembership(0, stay))).rejects.toMatchObject(refused);
  await expect(complete(node.planMembership(0, stay))).rejects.toMatchObject(refused);
  await complete(cluster.node(1).promote(GROUP, 3));
  await complete(node.removeMember(0, 1, FORCE));
  // If node 1 is added again with its old disk, it cannot speak in group 0, and does not count.
  const again = node.addMember(0, 1, cluster.addressOf(1), { timeoutMs: 1_000 });
  await expect(complete(again)).rejects.toMatchObject({ code: 'TIMEOUT' });
  await expect(complete(node.removeMember(0, 3))).rejects.toMatchObject({ code: 'LAST_VOTER' });
  await expect(complete(node.removeMember(0, 1))).rejects.toMatchObject({ code: 'STILL_A_MEMBER' });
});

test('a node cannot be removed from group 0 as the only voter of a group, even before there is a directory of groups', async () => {
  cluster = await TestCluster.start({ groupCount: 2 });
  const complete = cluster.complete.bind(cluster);
  const [first, second] = [cluster.node(1), cluster.node(2)];
  await complete(first.removeMember(1, 3));
  await complete(first.demote(1, 2));
  const voters = (): number => second.showMembership(1).members.filter(({ role }) => role === 'voter').length;
  await cluster.until('node 2 to know', () => voters() === 1);
  const refused = { code: 'LAST_VOTER', facts: { groupIdx: 1, voters: [1] } };
  await expect(complete(second.removeMember(0, 1))).rejects.toMatchObject(refused);
});

test('a group cannot lose its last voter that is in group 0', async () => {
  cluster = await TestCluster.start();
  const complete = cluster.complete.bind(cluster);
  const [first, second] = [cluster.node(1), cluster.node(2)];
  await complete(first.createGroup({ groupIdx: GROUP, members: [1, 3], kind: '' }));
  await complete(second.removeMember(0, 3, FORCE));
  const refused = { code: 'LAST_VOTER', facts: { groupIdx: GROUP, voters: [3] } };
  await expect(complete(first.removeMember(GROUP, 1))).rejects.toMatchObject(refused);
  await expect(complete(first.demote(GROUP, 1))).rejects.toMatchObject(refused);
  await complete(first.addMember(GROUP, 2, cluster.addressOf(2)));
  await complete(first.removeMember(GROUP, 1));
});

test('a group cannot replace its only voter by one that is removed from group 0 meanwhile', async () => {
  cluster = await TestCluster.start();
  const complete = cluster.complete.bind(cluster);
  const [first, second] = [cluster.node(1), cluster.node(2)];
  await complete(first.createGroup({ groupIdx: GROUP, members: [1], kind: '' }));
  const to = { nodeId: 3, address: cluster.addressOf(3) };
  const isOnTheWay = (): boolean => cluster.node(3).status().groups.length === 2;
  const changed = first.changeMember(GROUP, 1, to).catch((error: unknown) => error);
  await cluster.until('the successor learns the group', isOnTheWay);
  await complete(second.removeMember(0, 3, FORCE));
  expect(await complete(changed)).toMatchObject({ code: 'LAST_VOTER' });
});

test.each([1, 3])(
  'the only voter of a group can be replaced in all groups, in a cluster of %d',
  async (voters) => {
    cluster = await TestCluster.start({ voters });
    const node = cluster.node(1);
    await cluster.complete(node.createGroup({ groupIdx: GROUP, members: [1], kind: '' }));
    await cluster.addNode(4);
    const to = { nodeId: 4, address: cluster.addressOf(4) };
    const ends = await cluster.complete(node.changeAllGroups({ kind: 'changeMember', from: 1, to }));
    const others = [2, 3].slice(0, voters - 1);
    const membersOf = (end: GroupChange): unknown =>
      'error' in end ? end.error : end.changed.members.map(({ nodeId }) => nodeId);
    expect(ends.map(membersOf)).toEqual([[...others, 4], [4]]);
    await cluster.complete(cluster.node(4).propose(GROUP, text('served'), 0));
  },
);
