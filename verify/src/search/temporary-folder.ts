/** The folder for the real files of simulated machines, such as their databases. */

import { mkdtempSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const IN_MEMORY = '/dev/shm';
/** The free space that /dev/shm must have. A container may have only 64 MB there, and a full disk would fail runs. */
const FREE_BYTES_MIN = 2 ** 30;

/**
 * Makes the folder, in memory if possible and if `TMPDIR` is not set. Crashes are simulated, so waiting for a real sync
 * would prove nothing.
 */
export const makeTemporaryFolder = (): string => {
  try {
    const { bavail, bsize } = statfsSync(IN_MEMORY);
    if (process.env['TMPDIR'] === undefined && bavail * bsize >= FREE_BYTES_MIN) return makeIn(IN_MEMORY);
  } catch {
    // This system has no such folder, or does not let us write there.
  }
  return makeIn(tmpdir());
};

const makeIn = (parent: string): string => mkdtempSync(join(parent, 'gaios-search-'));
