/** The defaults of checkpoints adapt to the load and to the size of the state. Options that are set do not. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { CheckpointPolicy, TokenBucket } from '@gaios/checkpoint';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';
import { AdaptiveBucket, BUSY } from '../../src/util/adaptive-bucket.ts';

const MiB = 1024 * 1024;

afterEach(() => void jest.restoreAllMocks());

test.each([
  ['checkpointSendBytes', [256, 8, 80, 8]],
  ['checkpointWriteBytes', [256, 8, 8, 8]],
])('the default of %s follows the load', (option, rates) => {
  let nowMs = 0;
  const log = { instances: 0, bytes: 0 };
  const bucket = new AdaptiveBucket(
    { nowMs: () => nowMs },
    { lowest: 8, burst: 1, busy: BUSY[option] },
    () => [log],
  );
  const rateAt = (instances, bytes = 0) => {
    let sent = 0;
    for (let ms = 0; ms < 11_000; ms++, nowMs++) {
      log.instances += instances / 1000;
      log.bytes += bytes / 1000;
      for (; bucket.waitMs() === 0; sent += Number(ms >= 1_000)) bucket.take(1);
    }
    return Math.round(sent / 10);
  };
  expect([rateAt(0), rateAt(5_000), rateAt(20), rateAt(10, 10 * MiB)]).toEqual(rates);
});

test.each([undefined, 64 * MiB])('with checkpointWriteBytes %s', async (checkpointWriteBytes) => {
  const setRate = jest.spyOn(TokenBucket.prototype, 'setRate');
  const world = await CheckpointCluster.start({ voters: 1, node: { tuning: { checkpointWriteBytes } } });
  await world.cluster.complete(world.cluster.node(1).checkpoint(0));
  expect(setRate.mock.calls.length > 0).toBe(checkpointWriteBytes === undefined);
  await world.close();
});

test.each([undefined, 8 * MiB])('with checkpointSendBytes %s', async (checkpointSendBytes) => {
  const setRate = jest.spyOn(TokenBucket.prototype, 'setRate');
  const world = await CheckpointCluster.start({
    node: { tuning: { checkpointSendBytes, checkpointWriteBytes: 0 } },
  });
  await world.cluster.stop(3);
  await world.propose(1, 50);
  await world.cleaned([1, 2], 30);
  await world.boot(3);
  await world.expectEqual();
  expect(setRate.mock.calls.length > 0).toBe(checkpointSendBytes === undefined);
  await world.close();
});

test.each([
  [{ checkpointEveryInstances: undefined }, 1_600_000, 1024 * MiB],
  [{ checkpointEveryInstances: 100_000, checkpointEveryBytes: 256 * MiB }, 100_000, 256 * MiB],
])('with %j, a checkpoint of 1 GiB lasts for %d entries or %d bytes', async (tuning, instances, bytes) => {
  const sized = jest.spyOn(CheckpointPolicy.prototype, 'sized');
  const world = await CheckpointCluster.start({ voters: 1, node: { tuning } });
  const made = await world.cluster.complete(world.cluster.node(1).checkpoint(0));
  await world.cluster.restart(1, 'kept');
  await world.close();
  expect(sized.mock.calls.flat().slice(0, 3)).toEqual([0, made.bytes, made.bytes]);
  const policy = sized.mock.contexts[0];
  policy.sized(1024 * MiB);
  const isDueAfter = (more, moreBytes) => {
    policy.made(made.instanceId, 0);
    policy.executed(moreBytes);
    return policy.isDue(made.instanceId + more, 1);
  };
  expect([isDueAfter(instances - 1, bytes - 1), isDueAfter(instances, 0), isDueAfter(1, bytes)]).toEqual([
    false,
    true,
    true,
  ]);
});
