/** The handlers that an operator has skipped. A replay must skip them, too. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SKIPS_FILE, type SkipRecord } from '@gaios/services/internal';
import { decodeSkips } from '@gaios/serving/internal';

/**
 * Reads and merges the skips of all these data folders, since a node that was down may lack some.
 * @throws GaiosError STORAGE_DAMAGED, STORAGE_NEWER_FORMAT
 */
export const skipsIn = (folders: readonly string[]): readonly SkipRecord[] => {
  const all = folders
    .map((folder) => join(folder, SKIPS_FILE))
    .filter((path) => existsSync(path))
    .flatMap((path) => decodeSkips(readFileSync(path), path));
  return [...new Map(all.map((skip) => [`${skip.nonce}/${skip.handler}`, skip])).values()];
};
