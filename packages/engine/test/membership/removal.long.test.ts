/** A removed node learns of its removal at once, and does nothing more that only members may do. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { session, type Consistency, type GaiosError } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';
import { helpersOf } from '../cluster-helpers.ts';

let cluster: TestCluster;
/** The versions that `onMembershipChange` told each node, over all its starts. */
let told: Map<number, number[]>;
const { leader, followers } = helpersOf(() => cluster);

const start = async (voters = 3, learners = 0, tuning = {}): Promise<void> => {
  told = new Map();
  cluster = await TestCluster.start({
    voters,
    learners,
    stateMachines: () => [new Counter()],
    node: { tuning },
    onMembershipChange: (nodeId, _, _members, version) =>
      void told.set(nodeId, [...(told.get(nodeId) ?? []), version]),
  });
};

const knowsItIsGone = (nodeId: number): boolean =>
  cluster
    .node(nodeId)
    .showMembership(0)
    .members.every((member) => member.nodeId !== nodeId);

/** Enough for some rounds of messages and a few disk writes, but too short for any timeout. */
const AT_ONCE_MS = 30;

afterEach(() => cluster.close());

test.each([
  ['a voter', 3, 0],
  ['a learner', 3, 1],
])('%s that is removed learns it at once', async (_what, voters, learners) => {
  await start(voters, learners);
  const nodeId = learners > 0 ? 4 : (followers()[0] ?? 0);
  const changed = await cluster.complete(leader().removeMember(0, nodeId));
  await cluster.advance(AT_ONCE_MS);
  expect(knowsItIsGone(nodeId)).toBe(true);
  expect(told.get(nodeId)?.at(-1)).toBe(changed.version);
  await expect(cluster.complete(cluster.node(nodeId).propose(0, text('a'), COUNTER))).rejects.toMatchObject({
    code: 'NOT_A_MEMBER',
  });
});

test('reads at a removed node end at once', async () => {
  await start();
  const [nodeId = 0] = followers();
  const removed = cluster.node(nodeId);
  const answers: unknown[] = [];
  const ask = (consistency: Consistency): void => {
    const call = removed.read(0, COUNTER, 'count', { consistency, timeoutMs: 60_000 });
    void call.then(
      ({ result }) => answers.push(result),
      ({ code }: GaiosError) => answers.push(code),
    );
  };
  ask(session(removed.status().groups[0]?.gid ?? 0, 0, 100));
  await cluster.complete(leader().removeMember(0, nodeId));
  await cluster.complete(leader().propose(0, text('a'), COUNTER));
  ask('linearizable');
  ask('local');
  await cluster.advance(AT_ONCE_MS);
  expect(answers).toEqual(['NOT_A_MEMBER', 'NOT_A_MEMBER', 'NOT_A_MEMBER']);
});

test('a read that waits at a node ends when the node is removed, even if nothing else is asked of it', async () => {
  await start();
  const [nodeId = 0] = followers();
  const removed = cluster.node(nodeId);
  const consistency = session(removed.status().groups[0]?.gid ?? 0, 0, 100);
  const code = removed
    .read(0, COUNTER, 'count', { consistency, timeoutMs: 60_000 })
    .catch((error: GaiosError) => error.code);
  await cluster.complete(leader().removeMember(0, nodeId));
  expect(await cluster.complete(code, AT_ONCE_MS)).toBe('NOT_A_MEMBER');
});

test('a node that replays several changes at its start reports only the last one', async () => {
  await start(5, 0, { executeSliceCount: 1 });
  const [first = 0, second = 0, third = 0] = followers();
  for (const nodeId of [first, second]) await cluster.complete(leader().removeMember(0, nodeId));
  await cluster.advance(AT_ONCE_MS);
  told.clear();
  await cluster.restart(third);
  await cluster.advance(AT_ONCE_MS);
  expect(told.get(third)).toEqual([leader().showMembership(0).version]);
});

test('a node that is down when it is removed learns it as soon as it is back', async () => {
  await start();
  const [nodeId = 0] = followers();
  cluster.crash(nodeId);
  await cluster.complete(leader().removeMember(0, nodeId));
  await cluster.restart(nodeId);
  await cluster.until('the node knows it', () => knowsItIsGone(nodeId), 1_000);
  expect(told.get(nodeId)?.at(-1)).toBe(leader().showMembership(0).version);
});

test('a removed node that comes back with an empty folder reports that it is no member, not that its new disk will be bound', async () => {
  await start();
  const [nodeId = 0] = followers();
  cluster.loseDisk(nodeId);
  await cluster.complete(leader().removeMember(0, nodeId));
  await cluster.complete(cluster.boot(nodeId));
  await cluster.until('the node knows it', () => knowsItIsGone(nodeId), 3_000);
  await cluster.advance(2_000);
  expect(cluster.node(nodeId).status().groups).toMatchObject([
    { state: 'joining', reason: `node ${nodeId} is not a member of the group`, membershipSteps: [] },
  ]);
});

test('a node that is cut off when it is removed learns it when it is connected again', async () => {
  await start();
  const [nodeId = 0, other = 0] = followers();
  const { nodeId: leads } = leader();
  cluster.partition([[leads, other], [nodeId]]);
  await cluster.complete(cluster.node(leads).removeMember(0, nodeId));
  await cluster.advance(5_000);
  cluster.heal();
  await cluster.until('the node knows it', () => knowsItIsGone(nodeId), 3_000);
  expect(told.get(nodeId)?.at(-1)).toBe(leader().showMembership(0).version);
});

test.each([
  ['of the initial set', 'on a new disk'],
  ['created at run time', 'down'],
  ['created at run time', 'on a new disk'],
])('a removed node leaves a group %s, even if it was %s meanwhile', async (which, how) => {
  const isInitial = which === 'of the initial set';
  cluster = await TestCluster.start({
    voters: 5,
    groupCount: isInitial ? 2 : 1,
    stateMachines: () => [new Counter()],
  });
  const create = { groupIdx: isInitial ? 9 : 1, members: [1, 2, 3, 4, 5], kind: '' };
  await cluster.complete(cluster.node(1).createGroup(create));
  await cluster.complete(cluster.node(1).propose(1, text('a'), COUNTER));
  if (how === 'down') cluster.crash(5);
  await cluster.complete(cluster.node(1).removeMember(1, 5));
  await cluster.advance(2_000);
  // The new disk of node 3 is bound by a change of which the directory is not told, since the members are the same.
  cluster.loseDisk(3);
  await cluster.complete(cluster.boot(3));
  await cluster.until('node 3 to be bound', () =>
    cluster
      .node(3)
      .status()
      .groups.every(({ state }) => state === 'running'),
  );
  if (how !== 'down') cluster.loseDisk(5);
  await cluster.complete(cluster.boot(5));
  // Node 5 begins with the initial groups, and may have to learn first what became of them.
  await cluster.advance(60_000);
  expect(cluster.disk(5).peek(1).meta).toBeUndefined();
  const groups = cluster.node(5).status().groups;
  expect(groups.map(({ groupIdx }) => groupIdx)).not.toContain(1);
});

test('a node that is added again does not take the result of an old proposal for that of a new one', async () => {
  await start();
  const [first, last] = [cluster.node(1), cluster.node(3)];
  await cluster.complete(first.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  expect(await cluster.complete(last.propose(1, text('a'), COUNTER))).toMatchObject({ result: 1 });
  const runs = (): boolean => last.status().groups.length === 2;
  await cluster.complete(first.removeMember(1, 3));
  await cluster.until('node 3 has left', () => !runs());
  // The disk of a learner is not bound again. But node 3 learns the log, which contains its first proposal.
  const added = first.addLearner(1, 3, cluster.addressOf(3));
  await cluster.until('node 3 learns the group', runs);
  const again = last.propose(1, text('b'), COUNTER, { timeoutMs: 3_000 }).catch((error: unknown) => error);
  expect(await cluster.complete(again)).toMatchObject({ outcome: 'not-executed' });
  await cluster.complete(added);
});

const votersOf = (groupIdx: number): number[] =>
  cluster
    .node(1)
    .showMembership(groupIdx)
    .members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));

const waysBack = {
  addMember: (node, address) => node.addMember(1, 3, address),
  changeMember: (node, address) => node.changeMember(1, 2, { nodeId: 3, address }),
  changeMembership: (node, address) =>
    node.changeMembership(1, [...node.showMembership(1).members, { nodeId: 3, address, role: 'voter' }]),
  promote: (node, address) => node.addLearner(1, 3, address).then(() => node.promote(1, 3)),
};

test.each(
  Object.keys(waysBack).flatMap((way) => [
    [way, 'a created'],
    [way, 'an initial'],
  ]),
)('%s brings a node back to %s group with its old disk', async (way, which) => {
  const groupCount = which === 'an initial' ? 2 : 1;
  cluster = await TestCluster.start({ groupCount, stateMachines: () => [new Counter()] });
  const [first, last] = [cluster.node(1), cluster.node(3)];
  if (groupCount === 1)
    await cluster.complete(first.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  await cluster.complete(last.propose(1, text('a'), COUNTER));
  await cluster.complete(first.removeMember(1, 3));
  await cluster.advance(3_000);
  await cluster.complete(waysBack[way](first, cluster.addressOf(3)));
  await cluster.advance(1_000);
  expect(votersOf(1)).toContain(3);
  cluster.crash(2);
  expect(await cluster.complete(last.propose(1, text('b'), COUNTER))).toMatchObject({ result: 2 });
});

test('an old disk is not bound again while group 0 cannot confirm it', async () => {
  await start(5);
  const first = cluster.node(1);
  await cluster.complete(first.createGroup({ groupIdx: 1, members: [1, 3], kind: '' }));
  await cluster.complete(first.removeMember(1, 3));
  for (const nodeId of [2, 4, 5]) cluster.crash(nodeId);
  await cluster.advance(3_000);
  const add = () => cluster.complete(first.addMember(1, 3, cluster.addressOf(3), { timeoutMs: 5_000 }));
  await expect(add()).rejects.toMatchObject({ code: 'TIMEOUT' });
  expect(votersOf(1)).toEqual([1]);
  await cluster.restart(2);
  await cluster.advance(3_000);
  await add();
  expect(votersOf(1)).toEqual([1, 3]);
});

test.each(['has left', 'is a learner again', 'is learning the log again'])(
  'no voter stays bound to a removed leader that %s, even if it missed that the leader gave up',
  async (now) => {
    cluster = await TestCluster.start({ voters: 5, stateMachines: () => [new Counter()] });
    const complete = cluster.complete.bind(cluster);
    await complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1, 2, 3, 4, 5], kind: '' }));
    await complete(cluster.node(1).propose(1, text('a'), COUNTER));
    await cluster.waitForConvergence();
    const removed = cluster.leaderOf(1)?.nodeId ?? 0;
    const [stays = 0, fails = 0, , bound = 0] = [1, 2, 3, 4, 5].filter((nodeId) => nodeId !== removed);
    // One voter hears of this group only from its leader.
    cluster.network.filter = ({ from, to, payload }) => {
      if (![from, to].includes(bound) || [from, to].includes(removed)) return true;
      const decoded = decodePayload(payload);
      return decoded.kind !== 'messages' || decoded.messages.every(({ groupIdx }) => groupIdx !== 1);
    };
    await complete(cluster.node(stays).removeMember(1, removed));
    await cluster.until('the leader has left', () => cluster.node(removed).status().groups.length === 1);
    const missesLeader = cluster.network.filter;
    const lacksLog = ({ to, payload }): boolean => {
      const decoded = decodePayload(payload);
      const messages = to === removed && decoded.kind === 'messages' ? decoded.messages : [];
      return (
        now !== 'is learning the log again' ||
        messages.every(({ groupIdx, message }) => groupIdx !== 1 || message.kind !== 'SendLearnValue')
      );
    };
    if (now !== 'has left') {
      cluster.network.filter = (seen) => missesLeader(seen) && lacksLog(seen);
      await complete(cluster.node(stays).addLearner(1, removed, cluster.addressOf(removed)));
      await cluster.until('the leader is back', () => cluster.node(removed).status().groups.length === 2);
      await cluster.advance(AT_ONCE_MS);
    }
    cluster.network.filter = lacksLog;
    cluster.crash(fails);
    const proposed = cluster.node(stays).propose(1, text('b'), COUNTER, { timeoutMs: 30_000 });
    expect(await complete(proposed)).toMatchObject({ result: 2 });
  },
);
