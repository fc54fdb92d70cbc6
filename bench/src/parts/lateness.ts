/**
 * The lateness of timers while the store commits. Commits follow one another, each large enough to take 20 ms, while a
 * timer runs at the interval of heartbeats. The row counts how often this timer was late by more than an interval. The
 * store uses its default thread. A finer timer shows how late timers are in general; its latencies are those of the
 * row.
 */

import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { optionRows } from 'gaios';
import { Histogram } from '../harness/histogram.ts';
import { usageOf } from '../harness/usage.ts';
import type { PartOptions, PartResult } from './part.ts';
import { writesFrom } from './storage.ts';

const COMMIT_MS = 20;
const FIRST_BYTES = 64 * 1024;
const BYTES_MAX = 64 * 2 ** 20;
/**
 * Commits per size while looking for the right one. The fastest counts, because a disk is slow by chance now and then.
 */
const LOOKS = 5;
const FINE_MS = 5;

interface Ticker {
  readonly lateness: Histogram;
  late: number;
  ticks: number;
  stop(): void;
}

/** Starts a timer that fires at an interval, counted from when it was last due or, if that is later, last fired. */
const tick = (intervalMs: number): Ticker => {
  const lateness = new Histogram();
  const ticker = { lateness, late: 0, ticks: 0, stop: (): void => clearTimeout(timer) };
  let dueMs = performance.now() + intervalMs;
  const fire = (): void => {
    const nowMs = performance.now();
    const lateMs = Math.max(0, nowMs - dueMs);
    lateness.record(lateMs);
    ticker.ticks++;
    if (lateMs > intervalMs) ticker.late++;
    dueMs = Math.max(dueMs, nowMs) + intervalMs;
    timer = setTimeout(fire, dueMs - nowMs);
  };
  let timer = setTimeout(fire, intervalMs);
  return ticker;
};

export const measureLateness = async ({ dataDir, measureMs }: PartOptions): Promise<PartResult> => {
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 1 });
  let instanceId = 1;
  const commit = async (bytes: number): Promise<number> => {
    const startMs = performance.now();
    await storage.commit(writesFrom(instanceId++, 1, bytes));
    return performance.now() - startMs;
  };
  try {
    const bytes = await slowEnough(commit);
    const intervalMs = optionRows.heartbeatIntervalMs.default;
    const [heartbeat, fine] = [tick(intervalMs), tick(FINE_MS)];
    const commits = new Histogram();
    const before = usageOf([process.pid]);
    const beginMs = performance.now();
    while (performance.now() - beginMs < measureMs) commits.record(await commit(bytes));
    const elapsedMs = performance.now() - beginMs;
    const after = usageOf([process.pid]);
    heartbeat.stop();
    fine.stop();
    return {
      operations: commits.count,
      elapsedMs,
      usage: { cpuMs: after.cpuMs - before.cpuMs, writtenBytes: after.writtenBytes - before.writtenBytes },
      p50Ms: fine.lateness.percentileMs(0.5),
      p99Ms: fine.lateness.percentileMs(0.99),
      value: heartbeat.late,
      note:
        `${heartbeat.ticks} heartbeats, late by ${heartbeat.lateness.maxMs.toFixed(1)} ms at most; commits of ` +
        `${(bytes / 2 ** 20).toFixed(2)} MiB take ${commits.percentileMs(0.5).toFixed(1)} ms; ` +
        `p50 and p99 are the lateness of a timer of ${FINE_MS} ms`,
    };
  } finally {
    await storage.close();
  }
};

/** Finds the size of a commit that takes `COMMIT_MS` on this disk, in bytes. */
const slowEnough = async (commit: (bytes: number) => Promise<number>): Promise<number> => {
  for (let bytes = FIRST_BYTES; bytes < BYTES_MAX; bytes *= 2) {
    const took: number[] = [];
    for (let look = 0; look < LOOKS; look++) took.push(await commit(bytes));
    if (Math.min(...took) >= COMMIT_MS) return bytes;
  }
  return BYTES_MAX;
};
