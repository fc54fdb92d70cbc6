import { afterEach, expect, test } from '@jest/globals';
import { LOG } from '../../node/test/checkpoint-cluster.ts';
import { text } from '../../node/test/machines.ts';
import { PlacementCluster, upTo } from './placement-cluster.ts';

let world: PlacementCluster;

afterEach(() => world.close());

const counts = (shares: readonly { replicas: number; masters: number }[]): string[] =>
  shares.map(({ replicas, masters }) => `${replicas}/${masters}`);

test('replicas return to nodes that have left their group, and stay where they are over a restart', async () => {
  world = await PlacementCluster.start({ voters: 4, groupCount: 4 });
  const { cluster } = world;
  for (const groupIdx of upTo(4, 0)) await world.append(groupIdx, `first of ${groupIdx}`);
  expect(counts(await world.complete(world.rebalance(3)))).toEqual(['3/1', '3/1', '3/1', '3/1']);
  expect(cluster.nodeIds.flatMap((nodeId) => world.groupsAt(nodeId))).toHaveLength(4 + 3 * 3);
  const drained = await world.complete(world.drain([4]));
  expect(drained.map(({ replicas }) => replicas)).toEqual([4, 4, 4, 0]);
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await cluster.startAll();
  await cluster.waitForLeaders();
  expect(world.groupsAt(4)).toEqual([0]);
  expect(cluster.disk(4).peek(1).meta).toBeUndefined();
  for (const nodeId of [1, 2, 3]) {
    for (const groupIdx of upTo(4, 0))
      expect(await world.logAt(nodeId, groupIdx)).toEqual([`first of ${groupIdx}`]);
    expect(cluster.node(nodeId).readiness()).toEqual({ ready: true, reasons: [] });
  }
});

test('a new node runs only what it gets, also if the directory is older than the node', async () => {
  world = await PlacementCluster.start({ groupCount: 4 });
  await world.complete(world.cluster.node(1).createGroup({ groupIdx: 9, members: [1, 2, 3], kind: 'rare' }));
  await world.add([4], { groupKinds: [], zone: 'b\n' });
  await world.complete(world.rebalance(3));
  const { groups, nodes } = await world.layout();
  const own = groups.filter(({ groupIdx, voters }) => groupIdx === 0 || voters.includes(4));
  expect(world.groupsAt(4)).toEqual(own.map(({ groupIdx }) => groupIdx));
  expect(world.groupsAt(4)).not.toContain(9);
  expect(nodes[3]).toEqual({ nodeId: 4, zone: 'b', kinds: [] });
  expect(world.cluster.node(4).readiness().ready).toBe(true);
});

test('balanceMasters leaves the masters where they were put', async () => {
  const node = { balanceMasters: true, tuning: { balanceAfterMs: 500 } };
  world = await PlacementCluster.start({ voters: 4, groupCount: 8, node });
  await world.cluster.advance(2_000);
  expect(counts(await world.complete(world.rebalance(2)))).toEqual(['4/2', '4/2', '4/2', '4/2']);
  const placed = await world.layout();
  await world.cluster.advance(10_000);
  expect(await world.layout()).toEqual(placed);
});

test('a node that is down can be drained, and any other must answer', async () => {
  world = await PlacementCluster.start({ voters: 4, groupCount: 4 });
  await world.complete(world.rebalance(3));
  world.crash(4);
  await expect(world.rebalance(3)).rejects.toThrow('no answer from node 4');
  await expect(world.drain([3, 4])).rejects.toThrow('needs 3 nodes, and only 2 can run it');
  const drained = await world.complete(world.drain([4]));
  expect(drained.map(({ replicas }) => replicas)).toEqual([4, 4, 4, 0]);
  await world.complete(world.cluster.boot(4));
  await world.cluster.until('node 4 has noticed', () => world.groupsAt(4).length === 1);
});

test('a replica that returns does not vote as the member that it once was, not even after a restart', async () => {
  world = await PlacementCluster.start({ voters: 2 });
  const { cluster } = world;
  const { signal } = new AbortController();
  const place = (at: number, voters: number[], learners: number[] = []): Promise<unknown> =>
    world.complete(
      world.admin(at).post('/placement/members', { group: 1, voters, learners }, { signal, timeoutMs: 0 }),
    );
  // At the start of this log, node 1 is a quorum by itself.
  await world.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
  const large = 'x'.repeat(1 << 20);
  for (const _ of upTo(6)) await world.append(1, large);
  await place(1, [2]);
  await cluster.until('node 1 has left', () => world.groupsAt(1).length === 1);
  await world.append(1, 'without node 1');
  const learned = (): number => cluster.disk(1).peek(1).meta?.chosenUpTo ?? 0;
  let pages = 0;
  cluster.network.filter = ({ from, payload }) => from === 1 || payload.length < large.length || pages++ < 1;
  await place(2, [2], [1]);
  await cluster.until('node 1 has the start of the log', () => learned() > 0);
  const start = learned();
  expect(cluster.node(1).showMembership(1).members).toMatchObject([{ nodeId: 1, role: 'voter' }]);
  for (const isRestarted of [false, true]) {
    if (isRestarted) await cluster.restart(1);
    cluster.partition([[1], [2]]);
    await cluster.advance(5_000);
    const proposed = cluster.node(1).propose(1, text('a second history'), LOG);
    await expect(world.complete(proposed)).rejects.toMatchObject({ outcome: 'not-executed' });
    expect(learned()).toBe(start);
  }
  cluster.network.filter = undefined;
  cluster.heal();
  await cluster.advance(3_000);
  await place(2, [1]);
  await world.append(1, 'back');
  expect(((await world.logAt(1, 1)) as string[]).slice(6)).toEqual(['without node 1', 'back']);
});

test.each([
  ['/placement/members', { group: 0, voters: [7], learners: [] }, 'UNKNOWN_MEMBER'],
  ['/placement/members', { group: 0, voters: ['1'], learners: [] }, 'INVALID_ARGUMENT'],
  ['/placement/members', { group: 0, voters: [1] }, 'INVALID_ARGUMENT'],
  ['/placement/members', { group: 0, voters: [], learners: [1] }, 'NO_VOTERS'],
  ['/placement/master', { group: 5, nodeId: 1 }, 'UNKNOWN_GROUP'],
  ['/placement/directory', { force: true }, 'INVALID_ARGUMENT'],
])('%s refuses %j', async (path, fields, code) => {
  world = await PlacementCluster.start({ voters: 1 });
  const posted = world.admin(1).post(path, fields, { signal: new AbortController().signal, timeoutMs: 0 });
  await expect(world.complete(posted)).rejects.toMatchObject({ code });
});
