/** The commands that move masters respect `masterPriority`. */

import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { GaiosError } from 'gaios';
import { PlacementCluster, upTo } from './placement-cluster.ts';

const GROUPS = upTo(6, 0);
let world: PlacementCluster;

const ledBy = (nodeId: number): number =>
  GROUPS.filter((groupIdx) => world.cluster.leaderOf(groupIdx)?.nodeId === nodeId).length;

/** Node 3 has the lowest priority, and leads all groups. */
beforeEach(async () => {
  world = await PlacementCluster.start({ groupCount: GROUPS.length });
  const { cluster } = world;
  await cluster.stop(3);
  await cluster.complete(cluster.boot(3, { masterPriority: 0 }));
  await cluster.advance(2_000);
  await world.complete(Promise.all(GROUPS.map((at) => cluster.leaderOf(at)!.transferMaster(at, 3))));
  await cluster.advance(1_000);
});

afterEach(() => world.close());

test('master balance spreads the groups over the nodes with the highest priority', async () => {
  for (const nodeId of [3, 2, 1])
    await world.complete(
      world.admin(nodeId).post('/master/balance', {}, { signal: new AbortController().signal }),
    );
  expect([1, 2, 3].map(ledBy)).toEqual([3, 3, 0]);
});

test('master balance hands the groups over side by side, and lists them in order', async () => {
  const node = world.cluster.node(3);
  const transfer = node.transferMaster.bind(node);
  let [underWay, most] = [0, 0];
  jest.spyOn(node, 'transferMaster').mockImplementation(async (groupIdx, ...rest) => {
    most = Math.max(most, ++underWay);
    try {
      if (groupIdx === 0) await world.sleep(100);
      if (groupIdx === 2) throw new GaiosError('TRANSFER_FAILED');
      await transfer(groupIdx, ...rest);
    } finally {
      underWay--;
    }
  });
  const answer = await world.complete(
    world.admin(3).post('/master/balance', {}, { signal: new AbortController().signal }),
  );
  expect(most).toBeGreaterThan(1);
  expect(answer).toMatchObject({
    leads: 1,
    moved: [0, 1, 3, 4, 5].map((groupIdx) => ({ groupIdx })),
    failed: [{ groupIdx: 2, error: { code: 'TRANSFER_FAILED' } }],
  });
});

test('rebalance does the same as master balance', async () => {
  await world.complete(world.rebalance(3));
  expect([1, 2, 3].map(ledBy)).toEqual([3, 3, 0]);
});

test('drain gives no master to the node with the lowest priority', async () => {
  await world.add([4], { masterPriority: 5 });
  await world.complete(world.rebalance(3));
  await world.complete(world.drain([1]));
  expect([ledBy(1), ledBy(3), ledBy(2) + ledBy(4)]).toEqual([0, 0, 6]);
});
