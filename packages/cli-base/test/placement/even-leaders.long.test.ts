/** Where the leaders are with the default options, when the groups have different voters. */

import { afterEach, expect, test } from '@jest/globals';
import { PlacementCluster, upTo } from './placement-cluster.ts';

let world: PlacementCluster;
afterEach(() => world.close());

const leaders = async (): Promise<number[]> => (await world.layout()).groups.map(({ master }) => master);

const shares = async (): Promise<string> => {
  const all = await leaders();
  return world.cluster.nodeIds.map((nodeId) => all.filter((leader) => leader === nodeId).length).join(' ');
};

/** Grows three nodes to `nodes`. They have the default of a node, in place of that of a `TestCluster`. */
const spread = async (nodes: number, groupCount: number): Promise<void> => {
  world = await PlacementCluster.start({ groupCount });
  await world.add(upTo(nodes - 3, 4));
  await world.complete(world.rebalance(3));
  await world.cluster.advance(15_000);
};

const restart = async (nodeIds: readonly number[]): Promise<void> => {
  const { cluster } = world;
  for (const nodeId of nodeIds) {
    await cluster.stop(nodeId);
    await cluster.restart(nodeId);
    await cluster.advance(1_000);
  }
  await cluster.advance(20_000);
};

test.each([
  [9, 36, '4 4 4 4 4 4 4 4 4'],
  [5, 20, '4 4 4 4 4'],
])(
  '%i nodes share %i groups evenly, and neither restarts nor commands change the leaders',
  async (nodes, groupCount, even) => {
    await spread(nodes, groupCount);
    const seen = [await shares()];
    const placed = await leaders();
    await restart([2]);
    seen.push(await shares());
    await restart(upTo(nodes));
    seen.push(await shares());
    for (const admin of world.admins)
      await world.complete(admin.post('/master/balance', {}, { signal: new AbortController().signal }));
    seen.push(await shares());
    expect(seen).toEqual([even, even, even, even]);
    expect(await leaders()).toEqual(placed);

    world.lines.length = 0;
    await world.complete(world.rebalance(3));
    expect(world.lines).toEqual([]);
  },
  120_000,
);

test('the leaders become even without a command when voters have changed', async () => {
  world = await PlacementCluster.start({ groupCount: 6 });
  const { cluster } = world;
  await world.add([4, 5, 6]);
  const options = { signal: new AbortController().signal };
  await world.complete(world.admin(1).post('/placement/directory', {}, options));
  // Each leader has refused the others by now.
  await cluster.advance(15_000);
  // Node 1 leads groups 0 and 3, and so on. It keeps its vote in both.
  for (const group of [3, 4, 5]) {
    const voters = [group - 2, 4, 5, 6];
    await world.complete(
      world.admin(group - 2).post('/placement/members', { group, voters, learners: [] }, options),
    );
  }
  await cluster.advance(30_000);
  expect(await shares()).toBe('1 1 1 1 1 1');
}, 120_000);

test('a node that returns gets groups back although new groups are created all the time', async () => {
  await spread(5, 20);
  const { cluster } = world;
  let groupIdx = 20;
  const createFor = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 4_000) {
      await world.complete(cluster.node(1).createGroup({ groupIdx, kind: '', members: [1, 3, 4] }));
      await world.complete(cluster.node(1).destroyGroup(groupIdx++));
      await cluster.advance(4_000);
    }
  };
  await cluster.stop(2);
  await cluster.restart(2);
  await createFor(100_000);
  expect(await shares()).toBe('4 4 4 4 4');
}, 120_000);
