/** Spreading a machine over more groups, and looking at the result. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { Shards, SHARDS, valueOf } from '@gaios/test-harness/shards';
import { KEY, KEYS, ShardsCluster } from './shards-cluster.ts';

jest.setTimeout(120_000);

let shards: ShardsCluster;
afterEach(() => shards.cluster.close());

test('a spread creates its groups, can be interrupted, and goes on through another node', async () => {
  shards = await ShardsCluster.start(undefined, { groupCount: 2 });
  const { cluster, node } = shards;
  expect(await shards.complete(node.spreadSlots(SHARDS, 4, { dryRun: true }))).toHaveLength(256);
  expect(node.showGroups()).toHaveLength(2);
  const controller = new AbortController();
  const onProgress = ({ moved }) => moved === 50 && controller.abort();
  const interrupted = node.spreadSlots(SHARDS, 4, { signal: controller.signal, onProgress });
  expect(await shards.failureOf(interrupted)).toMatchObject({ code: 'ABORTED' });
  cluster.crash(1);
  const rest = await shards.complete(cluster.node(2).spreadSlots(SHARDS, 4, { concurrency: 16 }));
  expect(rest.length).toBeLessThanOrEqual(206);
  await shards.settled();
  const writes = Array.from({ length: 40 }, (_, at) =>
    cluster.clock.setTimer(100 + 10 * at, () => void shards.handle(KEY).propose(valueOf(KEY, at))),
  );
  const { groups, moves, conflicts } = await shards.complete(cluster.node(3).showSlots(SHARDS));
  expect([moves, conflicts, shards.problems]).toEqual([[], [], []]);
  expect(groups.map(({ slots }) => slots)).toEqual(
    [0, 1, 2, 3].map((groupIdx) => Array.from({ length: 128 }, (_, at) => 4 * at + groupIdx)),
  );
  expect(groups.map(({ writesPerSecond }) => Math.round(writesPerSecond / 10) * 10)).toEqual([
    writes.length,
    0,
    0,
    0,
  ]);
  expect(await shards.complete(cluster.node(3).spreadSlots(SHARDS, 4))).toEqual([]);
  expect(await shards.failureOf(cluster.node(3).spreadSlots(SHARDS, 1))).toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
});

test('a spread puts the version of its class in force in the groups that it creates', async () => {
  class Second extends Shards {
    static readonly version = 2;
  }
  shards = await ShardsCluster.start(() => new Second(), { groupCount: 2 });
  await shards.cluster.advance(5_000);
  expect(await shards.complete(shards.node.spreadSlots(SHARDS, 4))).toHaveLength(256);
  expect(await shards.settled()).toEqual({ 0: KEYS.length });
});
