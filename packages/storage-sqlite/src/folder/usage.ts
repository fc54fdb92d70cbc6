/** Measures the space that the log takes in its folder. */

import { statfsSync, type StatsFs } from 'node:fs';
import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { StorageUsage } from '@gaios/sm-base';

/** The index with its write-ahead log, the journal and the segments. */
const LOG_FILE = /^gaios\.(db(-wal)?|journal-\d|segment-.*)$/;

export async function measureUsage(folder: string): Promise<StorageUsage> {
  let bytes = 0;
  // One after the other, since commits use the same pool of threads.
  for (const name of await readdir(folder))
    if (LOG_FILE.test(name)) bytes += await sizeOf(join(folder, name));
  return { bytes, freeBytes: freeOf(await statfs(folder)) };
}

export function freeBytesOf(folder: string): number {
  return freeOf(statfsSync(folder));
}

/** A file system that does not know its size reports no blocks. */
function freeOf({ blocks, bavail, bsize }: StatsFs): number {
  return blocks === 0 ? Infinity : bavail * bsize;
}

/** A segment may be deleted after it was listed. */
async function sizeOf(path: string): Promise<number> {
  try {
    return (await stat(path)).size;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}
