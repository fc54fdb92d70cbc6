/**
 * Reports on a data folder for its operator, and adopts a moved folder, which the operator asserts to be the only copy.
 */

import { readdirSync, statSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import type { Identity } from '@gaios/sm-base';
import { wasQuarantined } from './folder/quarantine.ts';
import { toStorageError, wrongNode } from './base/errors.ts';
import { folderPaths } from './folder/files.ts';
import type { FolderPaths } from './folder/files.ts';
import { FolderLock } from './folder/lock.ts';
import { OfflineFolder } from './offline.ts';
import {
  asideName,
  emptyFolderIdentity,
  measure,
  readFolderIdentity,
  writeFolderIdentity,
} from './folder/identity.ts';
import type { FileMark, ReplacedDisk } from './folder/identity.ts';
import { asidePaths, moveDisks } from './folder/set-aside.ts';

export interface DiskReport {
  readonly folder: string;
  readonly identity: Identity;
  readonly groups: number;
  readonly lastCommit: number;
  /** Whether the last process closed the store in order, and nothing was written since. */
  readonly closedCleanly: boolean;
  /** `unknown`: no version that records the place has opened it yet. */
  readonly place: 'same' | 'moved' | 'unknown';
  readonly why?: string;
  readonly mark: FileMark;
  /** The disk that this one replaces. */
  readonly replaced?: ReplacedDisk;
  /** Set if that disk was given up for damage. It must not be adopted then. */
  readonly replacedForDamage?: true;
}

/** Changes nothing. Throws like `OfflineFolder.open`. */
export function describeDisk(dataDir: string): DiskReport {
  const offline = OfflineFolder.open(dataDir);
  try {
    return reportOf(offline);
  } finally {
    offline.close();
  }
}

export interface AdoptOptions {
  /** Also adopts a disk that was not closed in order. */
  readonly force?: boolean;
  /** Adopts the disk that was set aside in this subfolder. The present disk is set aside in its turn. */
  readonly keptIn?: string | undefined;
}

/**
 * Accepts the present place of the folder from now on. Whether the checkpoints fit the log, and whether a disk was
 * bound, is not known here: `gaios disk adopt` checks that first.
 * @throws GaiosError like `OfflineFolder.open`; DISK_NOT_MOVED; DISK_NOT_CLOSED
 */
export function adoptDisk(dataDir: string, { force = false, keptIn }: AdoptOptions = {}): DiskReport {
  const paths = folderPaths(dataDir);
  try {
    return keptIn === undefined ? adoptPresent(paths, force) : adoptSetAside(paths, keptIn, force);
  } catch (error) {
    throw toStorageError(error, { folder: paths.folder });
  }
}

/** @throws GaiosError DISK_NOT_MOVED, DISK_NOT_CLOSED */
export function checkAdoptable(report: DiskReport, { force = false, keptIn }: AdoptOptions = {}): void {
  const facts = { folder: report.folder };
  if (keptIn === undefined && report.place !== 'moved')
    throw new GaiosError('DISK_NOT_MOVED', undefined, { facts });
  if (!report.closedCleanly && !force) throw new GaiosError('DISK_NOT_CLOSED', undefined, { facts });
}

function adoptPresent({ folder, identity: path }: FolderPaths, force: boolean): DiskReport {
  const offline = OfflineFolder.open(folder);
  try {
    const report = reportOf(offline);
    const recorded = readFolderIdentity(path);
    // `OfflineFolder.open` has refused a disk that is leaving for another reason.
    if (recorded?.leaving !== undefined) {
      const detail = `disk ${recorded.leaving.storageId} cannot be adopted: the next start sets it aside because it is damaged`;
      throw new GaiosError('DISK_NOT_MOVED', detail, { facts: { folder } });
    }
    checkAdoptable(report, { force });
    writeFolderIdentity(path, { ...recorded!, mark: report.mark }, true);
    const { why: _, ...rest } = report;
    return { ...rest, place: 'same' };
  } finally {
    offline.close();
  }
}

function adoptSetAside(paths: FolderPaths, keptIn: string, force: boolean): DiskReport {
  const { folder } = paths;
  const { nodeId, storageId } = describeDisk(folder).identity;
  const lock = FolderLock.acquire(paths);
  try {
    checkNotDamaged(paths, keptIn);
    const kept = describeDisk(asidePaths(paths, keptIn).folder);
    if (kept.identity.nodeId !== nodeId) throw wrongNode(kept.identity.nodeId, nodeId);
    checkAdoptable(kept, { force, keptIn });
    const why = `disk ${kept.identity.storageId} was adopted in its place`;
    const leaving = { storageId, why, keptIn: asideName(folder, storageId) };
    const recorded = {
      ...(readFolderIdentity(paths.identity) ?? emptyFolderIdentity),
      leaving,
      returning: keptIn,
    };
    writeFolderIdentity(paths.identity, recorded, true);
    moveDisks(paths, recorded, true);
  } finally {
    lock.release();
  }
  return describeDisk(folder);
}

/** Such a disk may have lost votes, even if it opens. Only the disk that replaced it says why it was set aside. */
function checkNotDamaged(paths: FolderPaths, keptIn: string): void {
  const { folder } = paths;
  const kept = asidePaths(paths, keptIn).folder;
  const others = readdirSync(folder).filter((name) => name.startsWith('set-aside-'));
  for (const each of [paths, ...others.map((name) => asidePaths(paths, name))]) {
    const replaced = statSync(each.folder).isDirectory()
      ? readFolderIdentity(each.identity)?.replaced
      : undefined;
    if (replaced === undefined || asidePaths(paths, replaced.keptIn).folder !== kept) continue;
    if (!wasQuarantined(replaced)) continue;
    const detail = `disk ${replaced.storageId} cannot come back: it was set aside because it is damaged`;
    throw new GaiosError('DISK_NOT_MOVED', detail, { facts: { folder } });
  }
}

function reportOf(offline: OfflineFolder): DiskReport {
  const { folder, identity, lastCommit } = offline;
  const paths = folderPaths(folder);
  const mark = measure(paths.database);
  const recorded = readFolderIdentity(paths.identity);
  const why = offline.moved;
  return {
    folder,
    identity,
    groups: offline.groups().length,
    lastCommit,
    closedCleanly: recorded?.closedBoot === identity.boot && recorded.closedCommit === lastCommit,
    place: recorded === undefined ? 'unknown' : why === undefined ? 'same' : 'moved',
    ...(why === undefined ? {} : { why }),
    mark,
    ...(recorded?.replaced === undefined ? {} : { replaced: recorded.replaced }),
    ...(recorded?.replaced !== undefined && wasQuarantined(recorded.replaced) && { replacedForDamage: true }),
  };
}
