/** One checkpoint is enough for a node that hears nothing while it loads, although the others keep hardly any log. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(() => world.close());

/** Returns when node 3 has begun to load. */
const beginLoad = async (tuning = {}) => {
  const latch = { loads: 0, open: () => {} };
  const opened = new Promise<void>((resolve) => (latch.open = resolve));
  class Slow extends LogMachine {
    override async loadSnapshot(groupIdx: number, bytes: AsyncIterable<Uint8Array>) {
      await super.loadSnapshot(groupIdx, bytes);
      latch.loads++;
      await opened;
    }
  }
  const lines: string[] = [];
  const logger = { log: (_level: string, message: string) => void lines.push(message) };
  world = await CheckpointCluster.start({ node: { tuning, logger } }, () => new Slow());
  const { cluster } = world;
  await cluster.stop(3);
  await world.propose(1, 50);
  await world.cleaned([1, 2], 30);
  await world.boot(3);
  await cluster.until('node 3 to load', () => latch.loads === 1);
  const sender = world.said(1, 'checkpointSent').length > 0 ? 1 : 2;
  return { latch, lines, cluster, sender, other: 3 - sender };
};

const deafen = (): void => {
  world.cluster.network.filter = ({ to, payload }) => to !== 3 || decodePayload(payload).kind !== 'messages';
};

test('a node does not take itself for caught up because it has heard of nothing newer', async () => {
  const { latch, cluster, sender } = await beginLoad();
  await cluster.advance(500);
  deafen();
  await world.propose(1, 100);
  latch.open();
  await cluster.advance(3_000);
  expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
  expect(world.said(3, 'checkpointCaughtUp')).toEqual([]);
  cluster.network.filter = undefined;
  await world.propose(1, 1);
  await cluster.until('node 3 to have caught up', () => world.said(3, 'checkpointCaughtUp').length === 1);
  await world.cleaned([sender], 120);
  await world.expectEqual();
  expect(latch.loads).toBe(1);
});

test('after a long load, a node waits for the sender to be back before it takes a checkpoint of another node', async () => {
  const { latch, cluster, sender, other } = await beginLoad();
  await cluster.advance(5_000);
  cluster.partition([[1, 2], [3]]);
  await world.propose(1, 100);
  await world.cleaned([other], 120);
  latch.open();
  cluster.partition([
    [other, 3],
    [other, sender],
  ]);
  await cluster.advance(3_000);
  cluster.heal();
  await world.expectEqual();
  expect(latch.loads).toBe(1);
});

test('a node whose sender is gone for good gets a checkpoint of another node', async () => {
  const { latch, cluster, sender, other } = await beginLoad();
  cluster.partition([[1, 2], [3]]);
  await world.propose(1, 100);
  await world.cleaned([other], 120);
  cluster.crash(sender);
  cluster.heal();
  latch.open();
  await cluster.until('node 3 to have all', () => world.machine(3).log.length === 150);
  await cluster.until('node 3 to have caught up', () => world.said(3, 'checkpointCaughtUp').length > 0);
  expect(latch.loads).toBe(2);
});

test('after a short load, a node does not wait long for a sender that is gone', async () => {
  const { latch, cluster, sender, other } = await beginLoad();
  cluster.partition([[1, 2], [3]]);
  await world.propose(1, 100);
  await world.cleaned([other], 120);
  cluster.crash(sender);
  cluster.heal();
  latch.open();
  await cluster.advance(4_500);
  expect(world.machine(3).log).toHaveLength(150);
});

test('the sender keeps no more than checkpointHoldBytes for a receiver, and says so', async () => {
  const { latch, lines, cluster, sender } = await beginLoad({ checkpointHoldBytes: 1_000 });
  cluster.partition([[1, 2], [3]]);
  await world.propose(1, 200);
  await world.cleaned([sender], 200);
  expect(lines.filter((line) => line.includes('checkpointHoldBytes'))).toHaveLength(1);
  latch.open();
  cluster.heal();
  await world.expectEqual();
});

test('a node that waits for a checkpoint votes, and its log does not deny it', async () => {
  const { latch, lines, cluster, sender } = await beginLoad();
  expect(world.said(3, 'needsCheckpoint')).not.toEqual([]);
  cluster.crash(3 - sender);
  await world.propose(sender, 3);
  expect(world.machine(sender).log).toHaveLength(53);
  expect(lines).not.toContain('not voting');
  latch.open();
});
