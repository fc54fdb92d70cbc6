/** What callers and the operating system see of a cluster during one event. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { childrenOf, residentBytes } from '../harness/usage.ts';
import { NODE_IDS, type Cluster } from './cluster.ts';

export interface Observed {
  readonly ms: number;
  /** The longest time in which no command succeeded. */
  readonly gapMs: number;
  readonly failed: number;
  /** The peaks of the node that needed the most. */
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

const CALL_EVERY_MS = 50;
const SAMPLE_EVERY_MS = 200;

/** Counts a file with several names once. Zero if a folder disappears meanwhile. */
const diskBytesOf = (folder: string): number => {
  try {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    const blocks = new Map(
      names.map((name) => statSync(join(folder, name))).map((each) => [each.ino, each.blocks]),
    );
    return [...blocks.values()].reduce((sum, each) => sum + 512 * each, 0);
  } catch {
    return 0;
  }
};

const memoryBytesOf = (pid: number): number =>
  [pid, ...childrenOf(pid)].reduce((sum, each) => sum + (residentBytes(each) || 0), 0);

/** Calls `command` at a fixed rate, whether earlier calls have ended or not. */
export const observe = async (
  cluster: Cluster,
  event: () => Promise<void>,
  command?: () => Promise<unknown>,
): Promise<Observed> => {
  const seen = { gapMs: command === undefined ? Number.NaN : 0, failed: 0, memoryBytes: 0, diskBytes: 0 };
  const startMs = performance.now();
  let lastMs = startMs;
  const call = async (): Promise<void> => {
    await command?.();
    seen.gapMs = Math.max(seen.gapMs, performance.now() - lastMs);
    lastMs = performance.now();
  };
  const sample = (): void => {
    seen.memoryBytes = Math.max(seen.memoryBytes, ...cluster.pids.map(memoryBytesOf));
    seen.diskBytes = Math.max(seen.diskBytes, ...NODE_IDS.map((id) => diskBytesOf(cluster.dataDir(id))));
  };
  const calls: Promise<unknown>[] = [];
  const timers = [
    setInterval(() => calls.push(call().catch(() => seen.failed++)), CALL_EVERY_MS),
    setInterval(sample, SAMPLE_EVERY_MS),
  ];
  let endMs: number;
  try {
    await event();
    endMs = performance.now();
    await cluster.until('a command succeeds', () => lastMs > endMs);
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
  await Promise.all(calls);
  sample();
  return { ms: endMs - startMs, ...seen };
};
