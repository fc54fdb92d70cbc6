/**
 * Loads the libraries for S3 and tar only in a process that needs them. A node with the option `backups` does that at its
 * start, because a deployment may have replaced `node_modules` by the time of the first backup.
 */

import type * as Libraries from './libraries.ts';

/** Use `libraries.loaded ?? (await loadLibraries())`, which does not wait once they are loaded. */
export const libraries: { loaded?: typeof Libraries } = {};

export const loadLibraries = async (): Promise<typeof Libraries> =>
  (libraries.loaded ??= await import('./libraries.ts'));
