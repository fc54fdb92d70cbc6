/** A copy of a database must not fill the disk: if the log does not fit, all groups of the node stop. */

import { statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { GaiosError } from '@gaios/sm-base';
import { INODES_MIN, roomOf, type Room } from '@gaios/sm-base/internal';

const LOG_ROOM_BYTES = 32 * 2 ** 20;
/** Opening a database creates a few small files. */
const OPENING_BYTES = 2 ** 20;

/** Rejects with STORAGE_FULL unless `bytes` can be written to `path`, and still leave room for the log. */
export const checkRoom = async (path: string, bytes: number, purpose: string): Promise<void> => {
  const wanted = bytes + LOG_ROOM_BYTES;
  const folder = dirname(path);
  const free = roomOf(await statfs(folder)).freeBytes;
  if (free >= wanted) return;
  const detail = `${purpose} needs ${Math.ceil(wanted / 1e6)} MB of free disk space, but ${folder} has only ${Math.floor(free / 1e6)} MB`;
  throw new GaiosError('STORAGE_FULL', detail);
};

/** Undefined if the folder cannot be measured. */
export const roomIn = (folder: string): Room | undefined => {
  try {
    return roomOf(statfsSync(folder));
  } catch {
    return undefined;
  }
};

/** What the volume lacks for opening a database, if anything. SQLite does not say why it cannot create a file. */
export const lackIn = (folder: string): string | undefined => {
  const { freeBytes = Infinity, freeInodes = Infinity } = roomIn(folder) ?? {};
  if (freeBytes < OPENING_BYTES) return 'free space';
  return freeInodes < INODES_MIN ? 'free inodes' : undefined;
};
