/** Measures the space that the log takes in its folder. */

import { statfsSync } from 'node:fs';
import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { StorageUsage } from '@gaios/sm-base';
import { roomOf } from '@gaios/sm-base/internal';

/** The index with its write-ahead log, the journal and the segments. */
const LOG_FILE = /^gaios\.(db(-wal)?|journal-\d|segment-.*)$/;

export async function measureUsage(folder: string): Promise<StorageUsage> {
  let bytes = 0;
  // One after the other, since the application uses the same pool of threads.
  for (const name of await readdir(folder))
    if (LOG_FILE.test(name)) bytes += await sizeOf(join(folder, name));
  return { bytes, freeBytes: roomOf(await statfs(folder)).freeBytes };
}

export function freeBytesOf(folder: string): number {
  return roomOf(statfsSync(folder)).freeBytes;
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
