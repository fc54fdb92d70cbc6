/** `pnpm bench elections`: finds the shortest election timeout at which a healthy cluster under load keeps its leader. */

import { randomInt } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Cluster } from '../capacity/cluster.ts';
import { positive } from '../harness/plan.ts';
import { connectTo, metricOf, printHead, printRow, withService } from './service.ts';

interface Load {
  readonly rate: number;
  readonly records: number;
  readonly durationMs: number;
}

const CHECKPOINT_EVERY_MS = 20_000;
const CALL_EVERY_MS = 20;
const SYNC_EVERY_MS = 50;
const LOOK_EVERY_MS = 2_000;

/** Returns a function that says by how much a counter has grown, over all nodes. */
const counter = async (cluster: Cluster, name: string): Promise<() => Promise<number>> => {
  const read = async (): Promise<number> => (await metricOf(cluster, name)).reduce((sum, each) => sum + each);
  const before = await read();
  return async () => (await read()) - before;
};

/** The slowest of small synced writes beside the nodes. It shows whether the disk has caused an election. */
const slowestSyncMs = async (folder: string, forMs: number): Promise<number> => {
  let slowestMs = 0;
  for (const endMs = performance.now() + forMs; performance.now() < endMs; await sleep(SYNC_EVERY_MS)) {
    const startMs = performance.now();
    await writeFile(join(folder, 'probe'), '.', { flag: 'as' });
    slowestMs = Math.max(slowestMs, performance.now() - startMs);
  }
  return slowestMs;
};

/** Ends at the first election, even one that fails. Calls go out at a fixed rate, whether earlier ones have ended or not. */
const keepsLeader = async (cluster: Cluster, timeoutMs: number, load: Load): Promise<boolean> => {
  const { client, shop } = await connectTo(cluster);
  await cluster.settle();
  const campaigns = await counter(cluster, 'gaios_campaigns_total');
  const checkpoints = await counter(cluster, 'gaios_checkpoints_made_total');
  const seen = { sent: 0, failed: 0, slowestMs: 0, syncMs: 0, elections: 0 };
  const pauses = monitorEventLoopDelay();
  pauses.enable();
  const startMs = performance.now();
  const elapsedMs = (): number => performance.now() - startMs;
  const call = async (): Promise<void> => {
    const sentMs = elapsedMs();
    await shop.pay(randomInt(load.records)).catch(() => seen.failed++);
    seen.slowestMs = Math.max(seen.slowestMs, elapsedMs() - sentMs);
  };
  const timer = setInterval(() => {
    for (; seen.sent < (elapsedMs() * load.rate) / 1000; seen.sent++) void call();
  }, CALL_EVERY_MS);
  try {
    while (seen.elections === 0 && elapsedMs() < load.durationMs) {
      seen.syncMs = Math.max(seen.syncMs, await slowestSyncMs(cluster.dataFolder, LOOK_EVERY_MS));
      seen.elections = await campaigns();
    }
  } finally {
    clearInterval(timer);
    pauses.disable();
    await client.close();
  }
  const seconds = Math.round(elapsedMs() / 1000);
  const longest = [seen.slowestMs, seen.syncMs, pauses.max / 1e6].map(Math.round);
  printRow(timeoutMs, seconds, seen.elections, await checkpoints(), seen.sent, seen.failed, ...longest);
  return seen.elections + seen.failed === 0;
};

/** Resolves with the exit code, which is 1 if no timeout is long enough. */
export const runElections = async (args: string[]): Promise<number> => {
  const { values } = parseArgs({
    args,
    options: {
      timeouts: { type: 'string', default: '100,150,200,250,300,500,1000' },
      minutes: { type: 'string' },
      rate: { type: 'string' },
      records: { type: 'string' },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const timeouts = values.timeouts.split(',').map((text) => positive('timeouts', text, 0));
  const records = Math.ceil(positive('records', values.records, 100_000));
  const durationMs = positive('minutes', values.minutes, 10) * 60_000;
  const load = { rate: positive('rate', values.rate, 300), records, durationMs };
  const longest = ['call', 'sync', 'pause'].map((what) => `longest ${what}, ms`);
  printHead('timeout ms', 'seconds', 'elections', 'checkpoints', 'commands', 'failed', ...longest);
  for (const timeoutMs of timeouts.toSorted((a, b) => a - b)) {
    const options = { parentFolder: values.dir, timeoutMs, records, checkpointEveryMs: CHECKPOINT_EVERY_MS };
    if (await withService(options, (cluster) => keepsLeader(cluster, timeoutMs, load))) return 0;
  }
  return 1;
};
