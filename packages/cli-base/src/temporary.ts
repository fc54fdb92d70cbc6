/**
 * Temporary folders, which only their owner can read. They may hold decrypted data, so a command removes those that a killed
 * one has left. A lock tells these from the folders of running commands, also in other containers.
 */

import { lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { lockFile, type LockFile } from '@gaios/storage-sqlite/internal';
import { CliError } from './failure.ts';

const LOCK = 'lock';

/**
 * Each call of `scratch` makes a new folder. All are removed in the end. They lie in one folder, whose path begins with
 * `prefix`. By default that is in `TMPDIR`.
 */
export const withScratch = async <T>(
  act: (scratch: () => string) => Promise<T>,
  prefix?: string,
): Promise<T> => {
  const begin = prefix ?? join(tmpdir(), 'gaios-log-');
  const own: { root?: string; lock?: LockFile | undefined } = {};
  const makeRoot = (): string => {
    try {
      own.root = mkdtempSync(begin);
    } catch (cause) {
      if (prefix !== undefined) throw cause;
      throw new CliError(`a temporary folder is needed; set TMPDIR: ${(cause as Error).message}`, { cause });
    }
    // A file system without locks keeps what a killed command leaves.
    own.lock = tried(() => lockFile(join(own.root!, LOCK)));
    return own.root;
  };
  removeAbandoned(begin);
  try {
    return await act(() => mkdtempSync(join(own.root ?? makeRoot(), 'part-')));
  } finally {
    own.lock?.close();
    if (own.root !== undefined) rmSync(own.root, { recursive: true, force: true });
  }
};

const removeAbandoned = (prefix: string): void => {
  const [parent, begin] = [dirname(prefix), basename(prefix)];
  const isTemporary = (name: string): boolean =>
    name.startsWith(begin) && /^\w{6}$/.test(name.slice(begin.length));
  for (const name of tried(() => readdirSync(parent))?.filter(isTemporary) ?? [])
    tried(() => removeIfUnlocked(join(parent, name)));
};

/** Throws if a command holds the lock. */
const removeIfUnlocked = (root: string): void => {
  const stats = lstatSync(root);
  if (!stats.isDirectory() || stats.uid !== (process.getuid?.() ?? stats.uid)) return;
  const names = readdirSync(root);
  // A command takes its lock before it makes its first part. Those of 0.8.0 and earlier take none.
  if (!names.includes(LOCK) || names.length === 1) return;
  lockFile(join(root, LOCK)).close();
  // The lock goes last, so that the next command finishes an interrupted removal.
  for (const name of names) if (name !== LOCK) rmSync(join(root, name), { recursive: true, force: true });
  rmSync(root, { recursive: true, force: true });
};

const tried = <T>(act: () => T): T | undefined => {
  try {
    return act();
  } catch {
    return undefined;
  }
};
