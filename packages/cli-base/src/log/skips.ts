/** The handlers that an operator has skipped. A replay must skip them, too. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SKIPS_FILE, type SkipRecord } from '@gaios/services/internal';
import { requireHooks } from '../plugin.ts';

/**
 * Reads and merges the skips of all these data folders, since a node that was down may lack some.
 * Rejects with STORAGE_DAMAGED or STORAGE_NEWER_FORMAT.
 */
export const skipsIn = async (folders: readonly string[]): Promise<readonly SkipRecord[]> => {
  const paths = folders.map((folder) => join(folder, SKIPS_FILE)).filter((path) => existsSync(path));
  if (paths.length === 0) return [];
  const hooks = await requireHooks('a data folder with skips');
  const all = paths.flatMap((path) => hooks.decodeSkips(readFileSync(path), path));
  return [...new Map(all.map((skip) => [`${skip.nonce}/${skip.handler}`, skip])).values()];
};
