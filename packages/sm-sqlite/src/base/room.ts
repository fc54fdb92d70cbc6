/** A copy of a database must not fill the disk: if the log does not fit, all groups of the node stop. */

import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { GaiosError } from '@gaios/sm-base';

const LOG_ROOM_BYTES = 32 * 2 ** 20;

/** Rejects with STORAGE_FULL unless `bytes` can be written to `path`, and still leave room for the log. */
export const checkRoom = async (path: string, bytes: number, purpose: string): Promise<void> => {
  const wanted = bytes + LOG_ROOM_BYTES;
  const folder = dirname(path);
  const { blocks, bavail, bsize } = await statfs(folder);
  const free = bavail * bsize;
  if (blocks === 0 || free >= wanted) return;
  const detail = `${purpose} needs ${Math.ceil(wanted / 1e6)} MB of free disk space, but ${folder} has only ${Math.floor(free / 1e6)} MB`;
  throw new GaiosError('STORAGE_FULL', detail);
};
