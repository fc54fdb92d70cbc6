/** `pnpm bench capacity`: takes a large service through its routine, and prints how long each step pauses it. */

import { randomInt } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connect } from '@gaios/client';
import { freePorts, makeFolder, removeFolder, TOKEN } from '../harness/work-dir.ts';
import { Cluster, NODE_IDS, PORT_COUNT } from './cluster.ts';
import { observe, type Observed } from './observe.ts';
import { BATCH, shops, type Edition, type Shop } from './shops.ts';

type Handle = Record<'fill' | 'pay' | 'count', (argument?: number) => Promise<number>>;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const seconds = (ms: number): string =>
  Number.isNaN(ms) ? '' : `${(ms / 1000).toFixed(ms < 1000 ? 2 : 1)} s`;
const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(2)} GB`;
const printRow = (event: string, { gapMs, failed, ms, memoryBytes, diskBytes }: Observed): void =>
  print(
    `| ${[event, seconds(gapMs), failed, seconds(ms), gigabytes(memoryBytes), gigabytes(diskBytes)].join(' | ')} |`,
  );

/** Checks afterwards that the shop has all its records. */
const withHandle = async (
  cluster: Cluster,
  records: number,
  use?: (handle: Handle) => Promise<void>,
): Promise<void> => {
  const client = await connect(
    NODE_IDS.map((nodeId) => cluster.address('client', nodeId)),
    { token: TOKEN },
  );
  try {
    const handle = client.machine(1) as unknown as Handle;
    await use?.(handle);
    const count = await handle.count();
    if (count !== records) throw new Error(`the shop has ${count} records instead of ${records}`);
  } finally {
    await client.close();
  }
};

const routineOf = (
  cluster: Cluster,
  shop: Shop,
  handle: Handle,
  backup: string,
): Record<string, () => Promise<void>> => {
  const deploy = async (edition: Edition): Promise<void> => {
    cluster.edit(shop.source(edition));
    for (const nodeId of NODE_IDS) {
      await cluster.settle();
      await cluster.stop(nodeId);
      await cluster.start(nodeId);
    }
    await cluster.until('the new code runs', async () => (await handle.pay(0).catch(() => 0)) === edition);
    await cluster.settle();
  };
  return {
    'at rest': () => sleep(2_000),
    checkpoint: () => cluster.admin('checkpoint', 'create'),
    backup: () => cluster.admin('backup', '--to', backup),
    // This deletes the log, so the wiped node needs a checkpoint.
    purge: () => cluster.admin('purge'),
    restart: async () => {
      await cluster.stop(3);
      await cluster.start(3);
    },
    'wiped node': async () => {
      await cluster.stop(3);
      await rm(cluster.dataDir(3), { recursive: true });
      await cluster.start(3);
    },
    deployment: () => deploy(2),
    migration: () => deploy(3),
  };
};

const measure = async (shop: Shop, records: number, folder: string): Promise<void> => {
  const cluster = new Cluster(folder, await freePorts(PORT_COUNT));
  const backup = join(folder, 'backup');
  const destroy = async (): Promise<void> => {
    await Promise.all(NODE_IDS.map((nodeId) => cluster.stop(nodeId)));
    await rm(cluster.dataFolder, { recursive: true });
  };
  cluster.edit(shop.source(1));
  await cluster.start(...NODE_IDS);
  await withHandle(cluster, records, async (handle) => {
    for (let from = 0; from < records; from += BATCH) await handle.fill(from);
    for (const [name, event] of Object.entries(routineOf(cluster, shop, handle, backup))) {
      await cluster.settle();
      printRow(name, await observe(cluster, event, () => handle.pay(randomInt(records))));
    }
  });
  await destroy();

  cluster.edit(shop.source(1));
  const restore = async (): Promise<void> => {
    const nodes = cluster.members.flatMap((member) => ['--node', member]);
    await cluster.gaios(
      'checkpoint',
      'import',
      '--as',
      'production',
      backup,
      ...nodes,
      '--out',
      cluster.dataFolder,
    );
    await cluster.start(...NODE_IDS);
    await withHandle(cluster, records);
  };
  printRow('restore', await observe(cluster, restore));
  await destroy();
};

/** @throws TypeError or RangeError if the arguments are invalid */
export const runCapacity = async (args: readonly string[]): Promise<void> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string' },
      scale: { type: 'string', default: '0.1,1' },
      dir: { type: 'string', default: tmpdir() },
    },
  });
  const chosen = Object.entries(shops).filter(([kind]) => kind === (values.only ?? kind));
  if (chosen.length === 0) throw new RangeError('--only must be memory or sqlite');
  const scales = values.scale.split(',').map(Number);
  if (!scales.every((scale) => scale > 0))
    throw new RangeError('--scale takes positive numbers, such as 0.1,1');
  for (const [kind, shop] of chosen)
    for (const scale of scales) {
      const records = Math.max(1, Math.round((shop.records * scale) / BATCH)) * BATCH;
      print(`\n${kind}, ${records.toLocaleString('en')} records, Node ${process.versions.node}\n`);
      print(`| event | longest gap | failed calls | time | memory | disk |\n${'| --- '.repeat(6)}|`);
      const folder = makeFolder(values.dir);
      await measure(shop, records, folder);
      print(`\nWithout Gaios, the migration takes ${seconds(shop.bareMs(records, folder))}.`);
      await removeFolder(folder);
    }
};
