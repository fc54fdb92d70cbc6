/** Who may write the files of a data folder. */

import {
  accessSync,
  closeSync,
  constants,
  lchownSync,
  lstatSync,
  openSync,
  readdirSync,
  statSync,
} from 'node:fs';
import type { Stats } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '../base/errors.ts';

/**
 * Throws the system's error, which has the path, for the first of the store's files that may not be written. SQLite
 * would open such a file for reading, and later report a "disk I/O error".
 */
export function checkWritable(folder: string): void {
  for (const name of readdirSync(folder)) {
    if (!/^gaios\.(db|journal|segment|marker|lock)/.test(name)) continue;
    const path = join(folder, name);
    // `access` ignores capabilities, so only `open` can refuse. But closing a file drops this process's locks on it.
    if (isDenied(path)) closeSync(openSync(path, 'r+'));
  }
}

function isDenied(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return false;
  } catch (error) {
    return codeOf(error) !== 'ENOENT'; // a running node removes files
  }
}

/**
 * Gives the files that root has made to the owner of the data folder, whose node could not use them otherwise. No link
 * is followed, so checkpoints that were copied to a place behind one must be named as `copy`.
 */
export function keepOwner(folder: string, copy?: string): void {
  if (process.geteuid?.() !== 0) return;
  try {
    const owner = statSync(folder);
    if (owner.uid === 0) return;
    if (copy === undefined) giveContents(owner, folder, inDataFolder);
    else give(owner, copy, anyName);
  } catch {
    // Some file systems do not let root do this. If the node cannot write a file, its next start names it.
  }
}

/** The names that are ours. Either folder may be a mount point that holds other things. */
const inDataFolder = /^(gaios\.|set-aside-|checkpoints$)/;
const inCheckpoints = /^(\d+$|set-aside-)/;
const anyName = /^/;

function giveContents(owner: Stats, folder: string, ours: RegExp): void {
  for (const name of readdirSync(folder).filter((each) => ours.test(each))) {
    const below = ours !== inDataFolder ? anyName : name === 'checkpoints' ? inCheckpoints : inDataFolder;
    give(owner, join(folder, name), below);
  }
}

function give(owner: Stats, path: string, oursBelow: RegExp): void {
  const found = lstatSync(path);
  if (found.isDirectory()) giveContents(owner, path, oursBelow);
  // A file with a second name was not made here.
  if (found.uid === 0 && (found.isDirectory() || found.nlink === 1)) lchownSync(path, owner.uid, owner.gid);
}
