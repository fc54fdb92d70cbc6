/** A copy of a database must not fill the disk: if the log does not fit, all groups of the node stop. */

import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { GaiosError } from '@gaios/sm-base';

const LOG_ROOM_BYTES = 32 * 2 ** 20;

/** Call this before `bytes` are written to `path`. Rejects with STORAGE_FULL. */
export const checkRoom = async (path: string, bytes: number, purpose: string): Promise<void> => {
  const wanted = bytes + LOG_ROOM_BYTES;
  const { blocks, bavail, bsize } = await statfs(dirname(path));
  if (blocks > 0 && bavail * bsize < wanted)
    throw new GaiosError('STORAGE_FULL', `${purpose} needs ${Math.ceil(wanted / 1e6)} MB of free disk space`);
};
