/** Fills the data folder of `gaios dev` from a backup, and marks it as a copy, whose effects are production's to perform. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { printable } from '@gaios/sm-base';
import { importCheckpoints, nodeFolder } from '@gaios/backups/restore/internal';
import { decodeRecord } from '@gaios/engine/internal';
import { OfflineFolder } from '@gaios/storage-sqlite';
import { restorePorts } from 'gaios/command/internal';
import type { FetchFlags } from '../checkpoint/fetch.ts';
import { usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { fetchWithoutLog } from '../restore/destination.ts';
import { restoreToPoint } from '../restore/point-in-time.ts';
import { NODE_IDS } from './cluster.ts';
import type { DevSettings } from './protocol.ts';

/** This empty file marks a copy. The folders of its nodes have a mark, too, but each start replaces them. */
export const COPY_FILE = 'from-backup';
const WORK = 'restoring';

export interface StagingFlags extends FetchFlags {
  readonly partial?: true;
  /** ms since 1970. */
  readonly at?: number;
}

/** The copy gets new members and new gids, so it is another cluster than production. */
export const restoreCopy = async (
  backup: string,
  { folder, nodes, path }: Pick<DevSettings, 'folder' | 'nodes' | 'path'>,
  flags: StagingFlags,
  io: CliIo,
): Promise<void> => {
  if (existsSync(backup) && (realPathOf(folder) + sep).startsWith(realPathOf(backup) + sep))
    throw usageError('--data-dir must be outside the backup');
  // An interrupted restore leaves these.
  const leftovers = [COPY_FILE, WORK, 'lost+found'];
  if (existsSync(folder) && readdirSync(folder).some((name) => !leftovers.includes(name)))
    throw usageError(
      `${printable(folder)} is not empty. To go on with its data, leave out --from-backup. For a new copy, choose another --data-dir`,
    );
  const { signal } = io;
  const work = join(folder, WORK, 'nodes');
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true, mode: 0o700 });
  await importCheckpoints({
    ports: restorePorts,
    fetch: async (scratch) => {
      const newFolder = (): string => mkdtempSync(join(scratch, 'part-'));
      if (flags.at === undefined) return fetchWithoutLog(backup, flags, io, newFolder);
      // The code under development may differ from that of the cluster.
      const module = path === undefined ? {} : { module: path };
      const point = { ...flags, ...module, untilTime: flags.at, acceptDifferences: true } as const;
      return (await restoreToPoint(backup, point, io, newFolder)).folder;
    },
    out: work,
    nodes: nodes.map(({ nodeId, peer }) => ({ nodeId, address: peer, role: 'voter' })),
    as: 'copy',
    partial: flags.partial === true,
    signal,
    onBegin: () => () => {},
  });
  // The mark comes first, so that no crash leaves the data without it.
  writeFileSync(join(folder, COPY_FILE), '', { flush: true });
  for (const { nodeId } of nodes) renameSync(nodeFolder(work, nodeId), nodeFolder(folder, nodeId));
  rmSync(dirname(work), { recursive: true });
};

export const isCopy = (folder: string): boolean => existsSync(join(folder, COPY_FILE));

/** Gives the mark to a folder that has lost it, or that `gaios checkpoint import` has made. No node may run on it. */
export const markIfCopy = (folder: string): void => {
  if (!isCopy(folder) && NODE_IDS.some((nodeId) => isOfCopy(nodeFolder(folder, nodeId))))
    writeFileSync(join(folder, COPY_FILE), '', { flush: true });
};

const isOfCopy = (dataDir: string): boolean => {
  let opened: OfflineFolder | undefined;
  try {
    opened = OfflineFolder.open(dataDir);
    return decodeRecord(opened.nodeRecord()).past?.copyId !== undefined;
  } catch {
    // The folder is missing, or the start reports what is wrong with it.
    return false;
  } finally {
    opened?.close();
  }
};

const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
