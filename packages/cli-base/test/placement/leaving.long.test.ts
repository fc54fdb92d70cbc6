/** Nodes that leave groups, and what the operator is told about their folders. On virtual time. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { groupsThatNeed } from '../../src/placement/needed.ts';
import type { ChangeAnswer } from '../../src/admin/wire.ts';
import { PlacementCluster, upTo } from './placement-cluster.ts';

let world: PlacementCluster;
let logged: string[];

afterEach(() => world.close());

const start = async (nodes: number, replicas: number, groupCount = 5) => {
  logged = [];
  const logger = {
    log: (_level, message, facts) =>
      void logged.push(`${message} ${facts?.line ?? ''} ${facts?.reason ?? ''}`),
  };
  world = await PlacementCluster.start({ voters: nodes, groupCount, node: { logger } });
  await world.complete(world.rebalance(replicas));
};

const post = (nodeId: number, path: string, fields: object) =>
  world.complete<ChangeAnswer>(
    world.admin(nodeId).post(path, fields, { signal: new AbortController().signal, timeoutMs: 60_000 }),
  );

const groupsOf = async (nodeId: number) =>
  (await world.layout()).groups
    .filter(({ voters, learners }) => [...voters, ...learners].includes(nodeId))
    .map(({ groupIdx }) => groupIdx);

/** A node that votes in a group that node 1 does not run, and such groups. */
const stranger = () => {
  const foreign = (nodeId: number) =>
    world.groupsAt(nodeId).filter((idx) => !world.groupsAt(1).includes(idx));
  const nodeId = upTo(4, 2).find((each) => foreign(each).length > 0)!;
  return { nodeId, elsewhere: foreign(nodeId) };
};

const needing = (nodeId: number) =>
  groupsThatNeed(
    nodeId,
    world.cluster.nodes.map((node) => ({
      status: node.status(),
      memberships: node.status().groups.map(({ groupIdx }) => node.showMembership(groupIdx)),
      live: node.showGroups().map(({ groupIdx }) => groupIdx),
    })),
  );

test('a node is not taken out of the cluster while groups elsewhere count on it', async () => {
  await start(5, 3);
  const { nodeId, elsewhere } = stranger();
  const before = await world.layout();
  const target = world.cluster
    .node(1)
    .showMembership(0)
    .members.filter((each) => each.nodeId !== nodeId);
  const refusal = {
    code: 'STILL_A_MEMBER',
    message: expect.stringContaining(`gaios drain ${nodeId}`),
    facts: { memberOf: elsewhere },
  };
  for (const operation of [
    { kind: 'removeMember', nodeId },
    { kind: 'changeMember', from: nodeId, to: { nodeId: 9, address: 'node-9:1' } },
    {
      kind: 'changeMembership',
      target: target.map(({ nodeId: id, address, role }) => ({ nodeId: id, address, role })),
    },
  ] as const) {
    await expect(post(1, '/membership/plan', { operation })).rejects.toMatchObject(refusal);
    await expect(post(1, '/membership/change', { operation })).rejects.toMatchObject(refusal);
    const ends = await world.complete(world.cluster.node(1).changeAllGroups(operation));
    expect(ends).toMatchObject(
      world.groupsAt(1).map((groupIdx) => ({ groupIdx, error: { code: 'STILL_A_MEMBER' } })),
    );
  }
  expect(await world.layout()).toEqual(before);
});

test.each(['up', 'down'])('it is removed right after it was drained while %s', async (state) => {
  await start(5, 3);
  const { nodeId } = stranger();
  const refusal = await post(1, '/membership/change', { operation: { kind: 'removeMember', nodeId } }).catch(
    String,
  );
  expect(advised('still a member elsewhere', refusal)).toEqual(['drain', `${nodeId}`]);
  if (state === 'down') world.crash(nodeId);
  await world.complete(world.drain([nodeId]));
  const { groups } = await post(1, '/membership/change', { operation: { kind: 'removeMember', nodeId } });
  expect(groups.filter((each) => 'error' in each)).toEqual([]);
  expect(await groupsOf(nodeId)).toEqual([]);
  expect(needing(nodeId)).toEqual([]);
});

test('a group without a quorum does not keep the others on the nodes that are drained', async () => {
  world = await PlacementCluster.start({ voters: 5 });
  const node = world.cluster.node(1);
  for (const [at, members] of [[3, 4, 5], [4], [1, 2, 4], [1, 2, 5]].entries())
    await world.complete(node.createGroup({ groupIdx: at + 1, members, kind: '' }));
  for (const nodeId of [4, 5]) await world.complete(node.demote(0, nodeId));
  for (const nodeId of [4, 5]) world.crash(nodeId);
  await expect(world.complete(world.drain([4, 5], { concurrency: 1, timeoutMs: 5_000 }))).rejects.toThrow(
    'group 1',
  );
  expect([await groupsOf(4), await groupsOf(5)]).toEqual([
    [0, 1],
    [0, 1],
  ]);
});

test('a forced removal reports the groups in which the node stays', async () => {
  await start(5, 3);
  const { nodeId, elsewhere } = stranger();
  const { groups } = await post(1, '/membership/change', {
    operation: { kind: 'removeMember', nodeId },
    force: true,
  });
  expect(groups.filter((each) => 'error' in each)).toMatchObject(
    elsewhere.map((groupIdx) => ({ groupIdx, error: { code: 'STILL_A_MEMBER' } })),
  );
  expect(await groupsOf(nodeId)).toEqual(elsewhere);
});

test('a node stays in group 0 if its removal from another group fails, so that it can still be drained', async () => {
  world = await PlacementCluster.start({ voters: 4 });
  const node = world.cluster.node(1);
  await world.complete(node.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  world.crash(2);
  const ends = await world.complete(node.changeAllGroups({ kind: 'removeMember', nodeId: 3 }));
  expect(ends).toMatchObject([{ error: { code: 'STILL_A_MEMBER' } }, { error: { code: 'QUORUM_AT_RISK' } }]);
  expect(await groupsOf(3)).toEqual([0, 1]);
});

test('nobody is advised to empty a folder when replicas leave, return slowly, and restart', async () => {
  await start(3, 2, 3);
  const { cluster } = world;
  const said = () =>
    cluster.nodes.flatMap((node) =>
      node.status().groups.flatMap((group) => [group.reason ?? '', ...group.membershipSteps]),
    );
  // A replica returns only when it has executed the log.
  const execute = Reflect.get(LogMachine.prototype, 'execute');
  for (const groupIdx of [1, 2]) await world.append(groupIdx, 'slow');
  const slow = jest.spyOn(LogMachine.prototype, 'execute').mockImplementation(async function (
    this: LogMachine,
    ...args
  ) {
    await world.sleep(11_000);
    logged.push(...said());
    return execute.apply(this, args);
  } as never);
  await world.complete(world.rebalance(3));
  slow.mockRestore();
  expect(world.lines.filter((line) => line.includes('waiting to'))).not.toEqual([]);
  await world.complete(world.rebalance(2));
  await world.complete(world.rebalance(3));
  world.crash(3);
  await cluster.restart(3);
  await world.complete(cluster.node(1).removeMember(1, 3));
  await world.complete(world.sleep(1_000));
  expect(
    [...world.lines, ...logged, ...said()].filter((line) => /empty|new one|never|old data folder/.test(line)),
  ).toEqual([]);
});

test('a folder is needed by the groups that have no quorum of running voters without it', async () => {
  world = await PlacementCluster.start({ voters: 3, groupCount: 2 });
  const { cluster } = world;
  expect(needing(3)).toEqual([]);
  await world.complete(cluster.node(3).createGroup({ groupIdx: 5, members: [3], kind: '' }));
  await world.complete(cluster.node(3).createGroup({ groupIdx: 6, members: [2, 3], kind: '' }));
  await world.complete(world.sleep(1_000));
  expect([1, 2, 3].map(needing)).toEqual([[], [6], [5, 6]]);
  world.crash(3);
  expect(needing(3)).toEqual([5, 6]);
  expect(needing(1)).toEqual([0, 1, 5, 6]);
});
