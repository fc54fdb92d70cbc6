/**
 * Keeps other users of the computer from reading the data. The group of a file keeps its rights, since a platform may give
 * a volume to a group, and an operator may let an agent in that way.
 */

import { chmodSync, lstatSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '../base/errors.ts';

export const FILE_MODE = 0o660;
export const FOLDER_MODE = 0o770;

const OTHERS = 0o007;
/** A folder with this bit is meant for all users, as `/tmp` is. */
const STICKY = 0o1000;
const OURS =
  /^(gaios\.(db|journal|segment|marker|place|lock|pid|ballast|cluster|met|restore|outcomes)\b|set-aside-|(checkpoints|machines|trials|repair\.pending|skips\.json|watchdog\.json)$)/;
const OURS_IN_MACHINES = /^(\d+-\d+|group-\d+-sm-\d+)(-set-aside-\d+)?$/;

/** A data folder may also hold other things, such as the application. Then only our part of it is closed. */
export function closeDataFolder(folder: string): void {
  const names = readdirSync(folder).filter((name) => name !== 'lost+found');
  const ours = names.filter((name) => OURS.test(name));
  const isShared = ours.length < names.length;
  if (!isShared) closeToOthers(folder);
  // An application may keep its code in a folder `machines`.
  for (const name of ours)
    closeToOthers(join(folder, name), isShared && name === 'machines' ? OURS_IN_MACHINES : undefined);
}

/**
 * Closes what is in a folder, if the folder itself is not ours to close, as with a mounted volume. With `only`, it closes just
 * the entries with those names.
 */
export function closeToOthers(path: string, only?: RegExp): void {
  const self = process.geteuid?.();
  try {
    // Whoever can make a link must not lead root to other files.
    const found = (self === 0 ? lstatSync : statSync)(path);
    if (self === undefined || found.isSymbolicLink() || (found.mode & OTHERS) === 0) return;
    if (only === undefined && found.uid === self && (found.mode & STICKY) === 0)
      chmodSync(path, found.mode & 0o7770);
    else if (found.isDirectory())
      for (const name of readdirSync(path)) if (only?.test(name) ?? true) closeToOthers(join(path, name));
  } catch {
    // Some file systems have no modes, and a running node removes files.
  }
}

/** SQLite would create a database for all to read. It gives its other files the mode of the database. */
export function createIfMissing(path: string): void {
  try {
    // Never opens a file that exists, since closing it would drop this process's locks on it.
    writeFileSync(path, '', { flag: 'wx', mode: FILE_MODE });
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  }
}
