/** A single node that remembers the request ids of many clients: its memory, and how long a checkpoint and a restart pause it. */

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Node, SnapshotStateMachine, type ExecuteContext, type Snapshot } from 'gaios';
import { serveChild } from '../harness/serve-child.ts';

export interface RequestIdsOptions {
  readonly folder: string;
  readonly address: string;
  readonly clients: number;
}

const MiB = 2 ** 20;
const CALLERS = 1_000;
const FEW = 50;
const VALUE = Uint8Array.of(1);

/** It has no state, so that a checkpoint has only the request ids. */
class Clock extends SnapshotStateMachine<number> {
  readonly smId = 1;

  execute(_value: Uint8Array, { nowMs }: ExecuteContext): number {
    return nowMs;
  }

  beginSnapshot(): Snapshot {
    return { bytes: Readable.from([]), abort: () => {} };
  }

  loadSnapshot(): void {}
}

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const usedBytes = async (): Promise<number> => {
  collect();
  // The memory of buffers is freed a little later.
  await sleep(200);
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
};

/** How long the work takes, and the longest pause of the event loop meanwhile. */
const timed = async (work: () => Promise<unknown>): Promise<{ ms: number; pauseMs: number }> => {
  const delays = monitorEventLoopDelay({ resolution: 1 });
  delays.enable();
  await sleep(5);
  const beganMs = performance.now();
  await work();
  const ms = performance.now() - beganMs;
  await sleep(5);
  delays.disable();
  return { ms: Math.round(ms), pauseMs: Math.round(delays.max / 1e6) };
};

const measure = async ({ folder, address, clients }: RequestIdsOptions): Promise<object> => {
  const run = (): Promise<Node> =>
    Node.run({
      nodeId: 1,
      nodes: [{ nodeId: 1, address }],
      dataDir: folder,
      timeoutMs: 60_000,
      stateMachines: () => [new Clock()],
    });
  let node = await run();
  const propose = (clientId: string, number: number): Promise<unknown> =>
    node.propose(0, VALUE, 1, { requestId: { clientId, number }, waitForRoom: true });
  const fill = (requestOf: (index: number) => [string, number]): Promise<unknown> => {
    let next = 0;
    const loop = async (): Promise<void> => {
      while (next < clients) await propose(...requestOf(next++));
    };
    return Promise.all(Array.from({ length: CALLERS }, loop));
  };
  // The same load from few clients fills the caches of the log.
  const few = await timed(() => fill((index) => [`few-${index % FEW}`, 1 + Math.floor(index / FEW)]));
  const before = await usedBytes();
  const many = await timed(() => fill((index) => [`user-${index}`, 1]));
  const grownMiB = ((await usedBytes()) - before) / MiB;
  const checkpoint = await timed(() => node.checkpoint(0));
  await node.close();
  const restart = await timed(async () => (node = await run()).readBarrier(0));
  const { state } = await node.outcome(0, { clientId: 'user-0', number: 1 });
  await node.close();
  if (state !== 'executed') throw new Error(`the first request is ${state}`);
  const parts = Object.entries({ 'calls of few clients': few, 'of new clients': many, checkpoint, restart });
  return {
    values: { 'checkpoint/request-ids/memory': grownMiB, 'checkpoint/request-ids/pause': checkpoint.pauseMs },
    note: `${clients} clients; ${parts.map(([name, { ms, pauseMs }]) => `${name} ${ms} ms, pause ${pauseMs} ms`).join('; ')}`,
  };
};

serveChild({ measure }, () => Promise.resolve());
