/**
 * Restores a backup with `gaios checkpoint import`, and starts a node on it that has only the newest code. The release must
 * take effect, and the messages that were under way must arrive.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run, type CliIo } from '@gaios/cli';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { MemoryLogStorage } from '@gaios/testkit';
import { TestCluster } from '@gaios/testkit/cluster';
import { violated } from '@gaios/testkit/internal';
import { expectEqual } from '../harness/probe.ts';
import { LEDGER, type Counting } from './editions.ts';
import type { Backup } from './workload.ts';

/** @throws SimViolation */
export const checkRestore = async ({ archive, groupCount, bookings, release }: Backup): Promise<void> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-restore-'));
  const cluster = new TestCluster({ voters: 1, groupCount, machines: release });
  try {
    await copyInto(cluster, await imported(archive, folder, cluster.addressOf(1)));
    await cluster.startAll();
    const node = cluster.node(1);
    const needsWord = (): boolean => node.status().releases?.waiting?.reason === 'confirmation';
    await cluster.advance(2_000);
    if (needsWord())
      await cluster.complete(node.machineAdmin(LEDGER, { groupIdx: 0 }).upgrade({ confirm: true }));
    await cluster.waitForRelease();
    await cluster.advance(2_000);
    const sums = { bookings: 0, cents: 0 };
    for (const { groupIdx, machines = [] } of node.status().groups)
      for (const { smId } of machines) {
        const counters = await cluster.complete(
          (node.machine(smId, { groupIdx }) as unknown as Counting).counters(),
        );
        sums.bookings += counters['bookings'] ?? 0;
        sums.cents += counters['cents'] ?? 0;
      }
    expectEqual('the restored machines', sums, { bookings, cents: 0 });
  } finally {
    await cluster.close();
    rmSync(folder, { recursive: true, force: true });
  }
};

/** Returns the data folder. The seed keeps the ids of disk and groups from being random. */
const imported = async (archive: Uint8Array, folder: string, address: string): Promise<string> => {
  const [file, out] = [join(folder, 'backup.tar'), join(folder, 'data')];
  writeFileSync(file, archive);
  let said = '';
  const say = (text: string): void => void (said += text);
  const io: CliIo = { out: say, err: say, isTerminal: false, env: {}, signal: new AbortController().signal };
  const flags = ['--node', `1=${address}`, '--only', '1', '--seed', 'restore', '--out', out, '--json'];
  if ((await run(['checkpoint', 'import', file, '--as', 'production', ...flags], io)) !== 0)
    violated('restore', said);
  return out;
};

/** Real files would not wait for virtual time. */
const copyInto = async (cluster: TestCluster, dataDir: string): Promise<void> => {
  const real = await SqliteLogStorage.open({ dataDir, nodeId: 1 });
  const groups = await real.groups();
  await real.close();
  const disk = Object.assign(cluster.disk(1), real.identity);
  const storage = await MemoryLogStorage.open(disk, { nodeId: 1 });
  await storage.commit(groups.map(({ groupIdx, meta }) => ({ groupIdx, meta })));
  await storage.close();
  const files = cluster.volume(1).open();
  await files.makeFolder('/checkpoints');
  for (const path of readdirSync(join(dataDir, 'checkpoints'), { recursive: true, encoding: 'utf8' })) {
    const [from, to] = [join(dataDir, 'checkpoints', path), `/checkpoints/${path}`];
    if (statSync(from).isDirectory()) await files.makeFolder(to);
    else {
      const file = await files.open(to, 'create');
      await file.write(readFileSync(from), 0);
      await file.close();
    }
  }
};
