/** Nodes that come back with other options or other code (docs/operating.md, "Changing options"). */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import type { Node, NodeOptions } from '../../../node/src/index.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

let cluster: TestCluster;

afterEach(() => cluster.close());

const restart = (nodeId: number, more: Partial<NodeOptions>): Promise<Node> => {
  cluster.crash(nodeId);
  return cluster.complete(cluster.boot(nodeId, more));
};

const propose = async (nodeId: number, count: number, smId = LOG): Promise<void> => {
  for (let at = 0; at < count; at++)
    await cluster.complete(cluster.node(nodeId).propose(0, text(`${at}`), smId));
};

const logOf = async (nodeId: number, smId = LOG): Promise<readonly string[]> =>
  (await cluster.complete(cluster.node(nodeId).read<readonly string[]>(0, smId, undefined))).result;

/** Node 3 is down while the others delete the log that it needs. */
const strandNode3 = async (): Promise<void> => {
  await cluster.waitForConvergence();
  cluster.crash(3);
  await propose(1, 60);
  await cluster.until('the others to clean their logs', () =>
    [1, 2].every((nodeId) => cluster.node(nodeId).getMinChosenInstanceId(0) > 40),
  );
};

test('a node that needs a checkpoint and refuses them does not claim to run', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new LogMachine()], node: { tuning } });
  await propose(3, 5);
  await strandNode3();
  const errors: string[] = [];
  const logger = {
    log: (level: string, message: string) => void (level === 'error' && errors.push(message)),
  };
  const node = await restart(3, { checkpoints: false, logger });
  await cluster.until('the node to report it', () => errors.length > 0);
  expect(node.status().groups[0]).toMatchObject({
    state: 'joining',
    reason: expect.stringMatching(/^no peer has instance \d+ any more: it needs a checkpoint$/),
  });
  expect(errors).toEqual([expect.stringContaining('`checkpoints: false` refuses them')]);
  await restart(3, {});
  await cluster.waitForConvergence();
  expect(cluster.node(3).status().groups[0]).toMatchObject({ state: 'running' });
});

test('a machine that is used before all nodes have it executes the same everywhere once they do', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new LogMachine()], node: { tuning } });
  const more = { stateMachines: () => [new LogMachine(8), new LogMachine()] };
  await propose(1, 5);
  await restart(1, more);
  await restart(2, more);
  // While a member that is up lacks the machine, its first value would be refused.
  await cluster.stop(3);
  await propose(1, 30, 8);
  await cluster.complete(cluster.boot(3));
  await cluster.until('node 3 stalls', () => cluster.node(3).status().groups[0]?.state === 'stalled');
  await restart(3, more);
  await cluster.waitForConvergence();
  for (const nodeId of [1, 2, 3]) {
    expect(await logOf(nodeId, 8)).toHaveLength(30);
    expect(await logOf(nodeId)).toHaveLength(5);
  }
});

test('a node with older code that cannot load a checkpoint of the newer one stalls until it has the newer code', async () => {
  class Older extends LogMachine {
    override async loadSnapshot(groupIdx: number, pieces: AsyncIterable<Uint8Array>): Promise<void> {
      const checked = async function* (): AsyncGenerator<Uint8Array> {
        for await (const piece of pieces) {
          if (untext(piece).startsWith('newer')) throw new Error('a newer version made this');
          yield piece;
        }
      };
      await super.loadSnapshot(groupIdx, checked());
    }
  }
  class Newer extends LogMachine {
    override beginSnapshot(): ReturnType<LogMachine['beginSnapshot']> {
      const snapshot = super.beginSnapshot();
      const bytes = (async function* (): AsyncGenerator<Uint8Array> {
        yield text('newer');
        yield* snapshot.bytes;
      })();
      return { bytes, abort: () => snapshot.abort() };
    }
  }
  cluster = await TestCluster.start({
    stateMachines: () => [new Older()],
    node: { tuning: { ...tuning, checkpointHoldMs: 1_000 } },
  });
  const newer = { stateMachines: () => [new Newer()] };
  await propose(1, 30);
  await restart(1, newer);
  await restart(2, newer);
  await strandNode3();
  const node = await restart(3, {});
  await cluster.until('the node to stall', () => node.status().groups[0]?.state === 'stalled');
  expect(node.status().groups[0]?.reason).toContain('cannot load the checkpoint');
  await propose(1, 5);
  await restart(3, newer);
  await cluster.waitForConvergence();
  expect(await logOf(3)).toEqual(await logOf(1));
});

test('slower heartbeats do no harm if all nodes have the longer election timeout first', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new LogMachine()] });
  for (const nodeId of [1, 2, 3]) await restart(nodeId, { tuning: { electionTimeoutMs: 10_000 } });
  await restart(1, { tuning: { electionTimeoutMs: 10_000, heartbeatIntervalMs: 2_000 } });
  await cluster.advance(20_000);
  cluster.crash(3);
  await cluster.advance(20_000);
  await propose(2, 3);
  expect(await logOf(2)).toHaveLength(3);
});
