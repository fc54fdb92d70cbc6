/** The log that is kept before a checkpoint is bounded in bytes, not only in instances. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { carryWholePayloads } from '@gaios/test-harness/whole-payloads';

let world: CheckpointCluster;
afterEach(() => world.close());

/** Its state stays small, however large the values are. */
class Lengths extends LogMachine {
  override execute(value: Uint8Array): number {
    return this.log.push(String(value.length));
  }
}

const start = async (voters: number, tuning: object): Promise<void> => {
  const node = {
    tuning: { checkpointEveryInstances: 0, checkpointKeep: 1, holdLogCount: 10_000, ...tuning },
  };
  world = await CheckpointCluster.start({ voters, node }, () => new Lengths());
};

const write = async (count: number, bytes: number): Promise<void> => {
  const { cluster } = world;
  for (let at = 0; at < count; at++)
    await cluster.complete(cluster.node(1).propose(0, new Uint8Array(bytes), LOG));
};

/** Makes a checkpoint, and returns how many instances up to it stay in the log of node 1. */
const kept = async (): Promise<number> => {
  const { instanceId } = await world.cluster.complete(world.cluster.node(1).checkpoint(0));
  await world.cluster.advance(15_000);
  return instanceId + 1 - world.minChosen(1);
};

test('large values are kept up to holdLogBytes, and small ones up to holdLogCount', async () => {
  await start(1, { holdLogBytes: 105_000, holdLogCount: 30 });
  await write(50, 10_000);
  // The marker of the checkpoint is an instance, too.
  expect(await kept()).toBe(11);
  await write(50, 10);
  expect(await kept()).toBe(30);
});

test('log from before a restart counts with its real size', async () => {
  await start(1, { holdLogBytes: 105_000 });
  world.cluster.node(1).pauseLogCleaner();
  await write(50, 10_000);
  await world.cluster.complete(world.cluster.node(1).checkpoint(0));
  await world.cluster.stop(1);
  await world.boot(1);
  await write(2, 10_000);
  expect(world.minChosen(1)).toBe(1);
  const count = await kept();
  expect(count).toBeGreaterThanOrEqual(10);
  expect(count).toBeLessThanOrEqual(14);
});

test('by default 64 MiB are kept, unless the count was raised', async () => {
  await start(1, {});
  const node = world.cluster.node(1);
  node.setHoldLogCount(0, 20_000);
  await write(1, 1);
  const first = node.getNowInstanceId(0);
  await write(10, 9 * 2 ** 20);
  await kept();
  expect(world.minChosen(1)).toBe(1);
  node.setHoldLogCount(0, 10_000);
  await world.cluster.advance(1_000);
  // Seven values of 9 MiB fit.
  expect(world.minChosen(1)).toBe(first + 3);
});

test('the log waits for a live peer until that lacks more than cleanLagBytes', async () => {
  await start(3, { holdLogCount: 0, cleanLagMax: 1_000_000, cleanLagBytes: 200_000 });
  const { cluster } = world;
  await cluster.waitForConvergence();
  const slow = cluster.leaderOf(0)?.nodeId === 3 ? 2 : 3;
  carryWholePayloads(cluster.network);
  cluster.network.filter = ({ to, payload }) => to !== slow || decodePayload(payload).kind !== 'messages';
  await write(15, 10_000);
  expect(await kept()).toBeGreaterThan(15);
  await write(15, 10_000);
  expect(await kept()).toBeLessThan(5);
});
