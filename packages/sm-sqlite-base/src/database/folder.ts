/**
 * The folder of a state machine in one group. The valid state is the `state-<n>.db` with the highest number. A new
 * state is completed and synced before it is renamed to this name, so a crash leaves either the old or the new one. All
 * other files that Gaios makes here are remains of interrupted work.
 */

import { existsSync, fsync, mkdirSync, readdirSync, renameSync, rmSync, utimesSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { closeToOthers, FOLDER_MODE, syncPathNow } from '@gaios/storage-sqlite/internal';

import { toGaiosError } from '../base/errors.ts';
import type { Owner } from './connection-options.ts';

/** The only file of a checkpoint. */
export const CHECKPOINT_FILE = 'state.db';

const STATE = /^state-(\d{1,15})\.db$/;
/** The whole names, since an operator may have put a `state-1.db.bak` beside the database. */
const OWN = /^(copy|copy-examined|copy-on-write|(state-\d+|incoming|copy-rebuilt)\.db(-wal|-shm|-journal)?)$/;

export class MachineFolder {
  readonly path: string;
  /** The folder into which the database is copied for a checkpoint. */
  readonly copy: string;
  /** The file in which a received checkpoint is prepared. */
  readonly incoming: string;
  /** The file in which a purge rebuilds the database. */
  readonly rebuilt: string;
  /** The folder into which the database is copied for an examination. */
  readonly examined: string;
  /** The lock file, if readers share the database. */
  readonly lock: string;

  constructor(directory: string, { groupIdx, smId }: Owner) {
    this.path = join(directory, `group-${groupIdx}-sm-${smId}`);
    this.copy = join(this.path, 'copy');
    this.incoming = join(this.path, 'incoming.db');
    this.rebuilt = join(this.path, 'copy-rebuilt.db');
    this.examined = join(this.path, 'copy-examined');
    this.lock = join(this.path, 'lock');
  }

  state(generation: number): string {
    return join(this.path, `state-${generation}.db`);
  }

  /** Creates the folder if necessary, and returns the valid generation; 1 for a new folder. */
  prepare(): number {
    mkdirSync(dirname(this.path), { recursive: true });
    mkdirSync(this.path, { recursive: true, mode: FOLDER_MODE });
    closeToOthers(this.path);
    const generations = readdirSync(this.path).map((name) => Number(STATE.exec(name)?.[1] ?? 0));
    return Math.max(1, ...generations);
  }

  /**
   * Removes the databases of other generations, and unfinished copies. Call this when the state of this generation is
   * open and therefore locked, so that no other process uses the folder.
   */
  removeLeftovers(generation: number): void {
    const kept = `state-${generation}.db`;
    for (const name of readdirSync(this.path)) {
      if (name !== kept && !name.startsWith(`${kept}-`)) this.#remove(name);
    }
  }

  #remove(name: string): void {
    if (!OWN.test(name)) return;
    rmSync(join(this.path, name), { recursive: true, force: true });
  }
}

export const removeGroupFolder = async (directory: string, owner: Owner): Promise<void> => {
  try {
    await rm(new MachineFolder(directory, owner).path, { recursive: true, force: true });
    // The group's log goes next, so nothing would tell of a folder that a power failure brings back.
    if (existsSync(directory)) await syncPath(directory);
  } catch (error) {
    throw toGaiosError(error, 'STORAGE_IO', { ...owner });
  }
};

/** Renames the folder to an unused name next to it, and returns the new path; '' if it is gone. The database must be closed. */
export const setAsideGroupFolder = (directory: string, owner: Owner): string => {
  const { path } = new MachineFolder(directory, owner);
  if (!existsSync(path)) return '';
  let number = 1;
  while (existsSync(`${path}-set-aside-${number}`)) number++;
  const kept = `${path}-set-aside-${number}`;
  // A purge counts the folder's age from this time.
  utimesSync(path, new Date(), new Date());
  // At once, since the next read of the machine opens whatever has the old name.
  renameSync(path, kept);
  syncPathNow(dirname(path));
  return kept;
};

/** The paths that `setAsideGroupFolder` has returned for this machine, in any group. */
export const setAsideFolders = (directory: string, smId: number): string[] =>
  (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => /^group-\d+-sm-(\d+)-set-aside-\d+$/.exec(name)?.[1] === `${smId}`)
    .map((name) => join(directory, name));

/** Removes a database and the files that SQLite creates next to it. */
export const removeDatabase = async (path: string): Promise<void> => {
  for (const end of ['', '-wal', '-shm', '-journal']) await rm(path + end, { force: true });
};

/** Syncs a file or a folder in the thread pool. */
export const syncPath = async (path: string): Promise<void> => {
  const handle = await open(path, 'r');
  try {
    // Under Yarn's Plug'n'Play, `handle.sync()` throws.
    await promisify(fsync)(handle.fd);
  } finally {
    await handle.close();
  }
};
