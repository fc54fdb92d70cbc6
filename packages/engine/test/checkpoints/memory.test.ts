/** What a node has finished with must be free to be collected, or its heap grows with each checkpoint and move. */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

setFlagsFromString('--expose-gc');
const gc = runInNewContext('gc');

const countAlive = async (references) => {
  await new Promise((resolve) => setImmediate(resolve));
  gc();
  return references.filter((each) => each.deref() !== undefined).length;
};

test.each([
  ['replace each other', false],
  ['fail', true],
])('checkpoints that %s leave no snapshots in memory', async (_, fails) => {
  const snapshots = [];
  class Watched extends LogMachine {
    breaks = () => fails;
    beginSnapshot() {
      const snapshot = super.beginSnapshot();
      snapshots.push(new WeakRef(snapshot));
      return snapshot;
    }
  }
  const { cluster } = await CheckpointCluster.start(
    { voters: 1, node: { tuning: { checkpointEveryInstances: 0 } } },
    () => new Watched(),
  );
  const node = cluster.node(1);
  await cluster.complete(node.propose(0, text('one'), LOG));
  Object.assign(cluster.volume(1).options, { clock: cluster.clock, delayMs: () => 20 });
  const calls = [];
  for (let round = 0; round < 30; round++) {
    calls.push(node.checkpoint(0, { timeoutMs: 60_000 }).catch(({ code }) => code));
    await cluster.advance(fails ? 500 : 10);
  }
  await cluster.complete(Promise.all(calls));
  expect(snapshots.length).toBeGreaterThanOrEqual(30);
  expect(await countAlive(snapshots)).toBeLessThanOrEqual(1);
});
