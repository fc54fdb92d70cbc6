/** Restores a backup onto the disks of a `BaseCluster`, with `gaios checkpoint import`. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run, type CliIo } from '@gaios/cli';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { MemoryLogStorage } from '@gaios/testkit-base';
import type { BaseCluster } from '@gaios/testkit-base/cluster/internal';
import { violated } from '@gaios/testkit-base/internal';

/** All nodes must be down, and have empty disks. @throws SimViolation */
export const restoreInto = async (cluster: BaseCluster, archive: Uint8Array): Promise<void> => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-restore-'));
  const file = join(folder, 'backup.tar');
  try {
    writeFileSync(file, archive);
    const nodes = cluster.nodeIds.flatMap((nodeId) => ['--node', `${nodeId}=${cluster.addressOf(nodeId)}`]);
    for (const nodeId of cluster.nodeIds) {
      const dataDir = join(folder, `node-${nodeId}`);
      // The seed keeps the ids of disks and groups from being random.
      await runImport([file, ...nodes, '--only', `${nodeId}`, '--seed', 'restore', '--out', dataDir]);
      await copyInto(cluster, nodeId, dataDir);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const runImport = async (flags: readonly string[]): Promise<void> => {
  let said = '';
  const say = (text: string): void => void (said += text);
  const io: CliIo = { out: say, err: say, isTerminal: false, env: {}, signal: new AbortController().signal };
  if ((await run(['checkpoint', 'import', ...flags, '--as', 'production', '--json'], io)) !== 0)
    violated('restore', said);
};

/** Real files would not wait for virtual time. */
const copyInto = async (cluster: BaseCluster, nodeId: number, dataDir: string): Promise<void> => {
  const real = await SqliteLogStorage.open({ dataDir, nodeId });
  const groups = await real.groups();
  await real.close();
  const disk = Object.assign(cluster.disk(nodeId), real.identity);
  const storage = await MemoryLogStorage.open(disk, { nodeId });
  await storage.commit(groups.map(({ groupIdx, meta }) => ({ groupIdx, meta })));
  await storage.close();
  const files = cluster.volume(nodeId).open();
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
