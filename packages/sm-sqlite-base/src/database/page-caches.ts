/**
 * Divides one budget among the page caches of all databases whose machine has no `cacheBytes`. SQLite's own limit for a
 * process needs its statistics of memory, which better-sqlite3 is built without. The state is that of the module, since
 * the machines of a process know nothing of each other.
 */

import type Database from 'better-sqlite3';
import { settingRows, type Settings } from '../base/settings.ts';

const ALL_BYTES = 256 * 2 ** 20;

/** Weak, so that a machine which was never closed can be collected. */
const databases = new Set<WeakRef<Database.Database>>();
let shareBytes: number = settingRows.cacheBytes.default;

/** Call it for a database that was just opened. Those that were closed give their share back then. */
export const shareCache = (opened: Database.Database): void => {
  for (const each of databases) if (each.deref()?.open !== true) databases.delete(each);
  databases.add(new WeakRef(opened));
  const before = shareBytes;
  const { min, default: max } = settingRows.cacheBytes;
  // In powers of two, so that few openings change the other databases.
  shareBytes = Math.max(min, Math.min(max, ALL_BYTES / 2 ** Math.ceil(Math.log2(databases.size))));
  if (shareBytes !== before) for (const each of databases) resize(each.deref());
  else if (shareBytes !== max) resize(opened);
};

/** The present size of the page cache of a database with these settings. */
export const cacheBytesOf = ({ sharesCache, cacheBytes }: Settings): number =>
  sharesCache === true ? shareBytes : cacheBytes;

const resize = (database: Database.Database | undefined): void => {
  try {
    database?.pragma(`cache_size = ${-shareBytes / 1024}`);
  } catch {
    // No pragma can run while a hash has a statement open. That cache keeps its size until the next change.
  }
};
