/**
 * Moves a disk, which is a log and its checkpoints, into a subfolder of the data folder, and back. Nothing of it is
 * deleted. The identity file says what is being moved and is the last to change, so the next opening completes a move
 * that was interrupted.
 */

import {
  cpSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { codeOf } from '../base/errors.ts';
import { exists, folderPaths, segmentPath, segmentsIn, syncPath } from './files.ts';
import type { FolderPaths } from './files.ts';
import { emptyFolderIdentity, measure, readFolderIdentity, writeFolderIdentity } from './identity.ts';
import type { FolderIdentity } from './identity.ts';
import { keepOwner } from './permissions.ts';
import { FOLDER_MODE } from './privacy.ts';

/** Carries out the moves that the identity file announces. No file of the store may be open. */
export function moveDisks(paths: FolderPaths, recorded: FolderIdentity, durable: boolean): void {
  if (recorded.leaving !== undefined) setAside(paths, recorded, recorded.leaving, durable);
  if (recorded.returning !== undefined) bringBack(paths, asidePaths(paths, recorded.returning));
}

export function asidePaths({ folder }: FolderPaths, keptIn: string): FolderPaths {
  return folderPaths(join(folder, keptIn));
}

/** The paths of all disks that were set aside, and of their checkpoints if those are on a volume of their own. */
export function setAsideFolders({ folder, checkpoints }: FolderPaths): string[] {
  return [checkpoints, folder].filter(exists).flatMap((parent) =>
    readdirSync(parent)
      .filter((name) => /^set-aside-[\da-f]{0,8}-\d+$/.test(name))
      .map((name) => join(parent, name))
      .filter((path) => parent === checkpoints || mayBeDisk(path)),
  );
}

/** A program may keep files of its own under such a name. An interrupted purge leaves any part of a disk, or nothing. */
function mayBeDisk(path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return false;
  const names = readdirSync(path);
  return names.length === 0 || names.some((name) => name.startsWith('gaios.') || name === 'checkpoints');
}

function setAside(
  paths: FolderPaths,
  recorded: FolderIdentity,
  leaving: NonNullable<FolderIdentity['leaving']>,
  durable: boolean,
): void {
  const { leaving: _, returning, ...before } = recorded;
  const aside = asidePaths(paths, leaving.keptIn);
  mkdirSync(aside.folder, { recursive: true, mode: FOLDER_MODE });
  writeFolderIdentity(aside.identity, before, durable);
  moveFiles([...logFiles(paths), paths.database, paths.marker], aside);
  // The first release left the checkpoints behind when it set a disk aside. Those belong to the disk that returns.
  const areOwn = returning === undefined || exists(asidePaths(paths, returning).checkpoints);
  if (areOwn) setCheckpointsAside(paths, aside);
  if (durable) syncFolders(aside, paths);
  const next = returning === undefined ? {} : { returning };
  writeFolderIdentity(paths.identity, { ...emptyFolderIdentity, replaced: leaving, ...next }, durable);
}

/** The folder `checkpoints` stays, since it may be a link or a mount point. */
function setCheckpointsAside(paths: FolderPaths, aside: FolderPaths): void {
  mkdirSync(aside.checkpoints, { recursive: true });
  try {
    moveCheckpoints(paths, aside);
  } catch (error) {
    if (codeOf(error) !== 'EXDEV') throw error;
    // They are on a volume of their own, and are set aside there.
    const name = basename(aside.folder);
    mkdirSync(join(paths.checkpoints, name), { recursive: true });
    rmdirSync(aside.checkpoints);
    symlinkSync(join('..', basename(paths.checkpoints), name), aside.checkpoints);
    moveCheckpoints(paths, aside);
  }
}

/** The marker comes first and the database last. In between, every release refuses the folder (STORAGE_MISSING). */
function bringBack(paths: FolderPaths, aside: FolderPaths): void {
  moveFiles([aside.marker], paths);
  syncPath(paths.folder);
  moveFiles(logFiles(aside), paths);
  moveCheckpoints(aside, paths, (from, to) => moveOrCopy(from, to, paths.folder));
  syncFolders(paths, aside);
  moveFiles([aside.database], paths);
  syncFolders(paths, aside);
  writeFolderIdentity(
    paths.identity,
    { ...(readFolderIdentity(aside.identity) ?? emptyFolderIdentity), mark: measure(paths.database) },
    true,
  );
  removeEmptied(paths, aside);
}

function removeEmptied(paths: FolderPaths, aside: FolderPaths): void {
  const isLinked = exists(join(paths.checkpoints, basename(aside.folder)));
  try {
    for (const path of [aside.identity, aside.lock, aside.pid]) rmSync(path, { force: true });
    if (isLinked) {
      rmdirSync(join(paths.checkpoints, basename(aside.folder)));
      rmSync(aside.checkpoints);
    } else if (exists(aside.checkpoints)) rmdirSync(aside.checkpoints);
    rmdirSync(aside.folder);
  } catch {
    // Somebody has put other files there.
  }
}

function logFiles({ folder, wal, journal }: FolderPaths): string[] {
  return [...segmentsIn(folder).map((segment) => segmentPath(folder, segment)), wal, ...journal];
}

function moveFiles(files: readonly string[], { folder }: FolderPaths): void {
  for (const path of files) if (exists(path)) renameSync(path, join(folder, basename(path)));
}

/** Each group has a folder that is named by its index. */
function moveCheckpoints(
  from: FolderPaths,
  to: FolderPaths,
  move: (from: string, to: string) => void = renameSync,
): void {
  const names = exists(from.checkpoints) ? readdirSync(from.checkpoints) : [];
  for (const name of names.filter((each) => /^\d+$/.test(each))) {
    mkdirSync(to.checkpoints, { recursive: true });
    move(join(from.checkpoints, name), join(to.checkpoints, name));
  }
}

/** Moves a folder, also to another volume. It gets its name there only when it is whole and durable. */
function moveOrCopy(from: string, to: string, dataDir: string): void {
  try {
    return renameSync(from, to);
  } catch (error) {
    if (codeOf(error) !== 'EXDEV') throw error;
  }
  if (!exists(to)) {
    const draft = `${to}.new`;
    rmSync(draft, { recursive: true, force: true });
    cpSync(from, draft, { recursive: true });
    keepOwner(dataDir, draft);
    for (const name of readdirSync(draft, { recursive: true, encoding: 'utf8' })) syncPath(join(draft, name));
    syncPath(draft);
    renameSync(draft, to);
  }
  syncPath(dirname(to));
  rmSync(from, { recursive: true });
}

function syncFolders(...all: readonly FolderPaths[]): void {
  for (const { checkpoints, folder } of all) {
    if (exists(checkpoints)) syncPath(checkpoints);
    syncPath(folder);
  }
}
