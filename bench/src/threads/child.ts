/** One node of the rows `threads/…`, in its own process. */

import { performance } from 'node:perf_hooks';
import { Node, type NodeAddress } from 'gaios/engine';
import { serveChild } from '../harness/serve-child.ts';
import { Busy, BUSY } from './machines.ts';

export interface StartOptions {
  readonly nodeId: number;
  readonly nodes: readonly NodeAddress[];
  readonly dataDir: string;
  readonly groupCount: number;
  /** The number of worker threads. With 0, the machines run on the main thread. */
  readonly threads: number;
}

export interface Load {
  readonly groups: readonly number[];
  /** The number of callers in each group. */
  readonly callers: number;
  readonly steps: number;
  readonly durationMs: number;
}

export interface Measured {
  readonly perSecond: number;
  readonly longestMs: number;
}

let node: Node | undefined;

const start = async ({ threads, ...options }: StartOptions): Promise<void> => {
  const module = new URL('machines.js', import.meta.url);
  const machines =
    threads > 0 ? { threads: { module, count: threads } } : { stateMachines: () => [new Busy()] };
  node = await Node.run({ ...options, ...machines, timeoutMs: 60_000 });
  for (let groupIdx = 0; groupIdx < options.groupCount; groupIdx++) await node.readBarrier(groupIdx);
};

/** Proposes from all callers until the time is up, and measures their calls. Each caller makes at least one call. */
const drive = async ({ groups, callers, steps, durationMs }: Load): Promise<Measured> => {
  const value = Buffer.from(steps === 0 ? '' : `${steps}`);
  const beganMs = performance.now();
  let [calls, longestMs] = [0, 0];
  const call = async (groupIdx: number): Promise<void> => {
    let fromMs = beganMs;
    do {
      await node?.propose(groupIdx, value, BUSY);
      const nowMs = performance.now();
      [calls, longestMs, fromMs] = [calls + 1, Math.max(longestMs, nowMs - fromMs), nowMs];
    } while (fromMs < beganMs + durationMs);
  };
  await Promise.all(groups.flatMap((groupIdx) => Array.from({ length: callers }, () => call(groupIdx))));
  return { perSecond: (1000 * calls) / (performance.now() - beganMs), longestMs };
};

const ballots = (): number[] => node?.status().groups.map(({ ballot }) => ballot) ?? [];

serveChild({ start, drive, ballots }, async () => node?.close());
