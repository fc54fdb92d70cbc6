/** Makes a file of a pinned database: a clone that shares its blocks, or a copy. */

import { execFile } from 'node:child_process';
import { constants, fdatasync, fsync } from 'node:fs';
import { copyFile, mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { BACKUP_SYNC_BYTES } from '../base/settings.ts';
import { offsetOf } from '../database/database-file.ts';
import { CHECKPOINT_FILE } from '../database/folder.ts';
import type { Pin } from './pin.ts';
import { writeFully } from './write-fully.ts';

/** Less is copied about as fast as a process starts. */
const CLONED_BYTES_MIN = 8 * 2 ** 20;

/** Clones the pinned database, as `PinnedFile.cloneTo` describes. After a success, the pin is released. */
export const cloneDatabase = async (pin: Pin, to: string): Promise<boolean> => {
  if (pin.bytes < CLONED_BYTES_MIN || !(await cloneFile(pin.file.path, to))) return false;
  const clone = await open(to, 'r+');
  try {
    await clone.truncate(pin.bytes);
    for (const page of pin.changedPages) await writeFully(clone, pin.page(page), offsetOf(page), to);
  } finally {
    await clone.close();
  }
  pin.release();
  return true;
};

/**
 * `copyFile` would close a descriptor of the database, and so drop SQLite's locks. So another process does it. The
 * write-ahead log has no locks, and shows first whether the file system can clone.
 */
const cloneFile = async (database: string, to: string): Promise<boolean> => {
  try {
    await copyFile(`${database}-wal`, to, constants.COPYFILE_FICLONE_FORCE);
    await promisify(execFile)('cp', ['--reflink=always', '--', database, to]);
    return true;
  } catch {
    await rm(to, { force: true });
    return false;
  }
};

/** Copies a pinned database into a folder, for those who call `getCheckpointState`. A node reads the pin itself. */
export const copyDatabase = async (pin: Pin, directory: string, sliceBytes: number): Promise<void> => {
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  const path = join(directory, CHECKPOINT_FILE);
  const copy = await open(path, 'w');
  try {
    let [written, synced] = [0, 0];
    for await (const piece of pin.pieces(sliceBytes)) {
      await writeFully(copy, piece, written, path);
      written += piece.length;
      // Do not write faster than the disk can sync, since the group's log may be on the same disk.
      if (written - synced < BACKUP_SYNC_BYTES) continue;
      await promisify(fdatasync)(copy.fd);
      synced = written;
    }
    // Under Yarn's Plug'n'Play, `copy.sync()` throws.
    await promisify(fsync)(copy.fd);
  } finally {
    await copy.close();
  }
};
