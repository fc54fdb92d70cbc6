/** A new disk gets its vote when it has the log. It neither serves nor leads until it also has the state. */

import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(() => world.close());

test.each([
  ['loading a checkpoint', 20],
  ['executing the log that it has learned', 1_000_000],
])('a node that is %s is not ready, and does not lead', async (reason, checkpointEveryInstances) => {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => (open = resolve));
  class Slow extends LogMachine {
    override async loadSnapshot(groupIdx, bytes) {
      await opened;
      await super.loadSnapshot(groupIdx, bytes);
    }
    override execute(value, context) {
      return opened.then(() => super.execute(value, context)) as never;
    }
  }
  let Class = LogMachine;
  const tuning = { checkpointEveryInstances, executeSilenceMs: 600_000 };
  world = await CheckpointCluster.start({ node: { tuning } }, () => new Class());
  const { cluster } = world;
  await world.propose(1, 50);
  if (checkpointEveryInstances === 20) await world.cleaned([1, 2], 30);
  await cluster.stop(3);
  Class = Slow;
  const node = await cluster.addNode(3, { masterPriority: 10 });
  await cluster.advance(30_000);
  expect(node.status().groups[0]).toMatchObject({ state: 'joining', reason });
  expect([{}, { forTraffic: true }].map((each) => node.readiness(each).ready)).toEqual([false, false]);
  const { leader } = node.status().groups[0];
  cluster.crash(leader);
  await cluster.advance(10_000);
  expect(node.status().groups[0].leader).toBe(3 - leader);
  open();
  await cluster.until('node 3 to be ready', () => node.readiness({}).ready);
  expect(world.machine(3).log).toHaveLength(50);
});
