/** Lets Node.js keep the compiled code of the command, so that later runs start faster. Without a cache, the command works as well. */

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import module from 'node:module';
import { isAbsolute, join } from 'node:path';

/** Node.js never deletes a cache, and each deployment may install Gaios at another path. */
export const INSTALLATIONS_MAX = 4;

/**
 * Makes the folder for the cache of one installation, and deletes those of the oldest others. Returns undefined if the user has
 * no home folder of their own, or if it is empty or cannot be written.
 */
export const cacheFolderOf = (installation: string, env: NodeJS.ProcessEnv): string | undefined => {
  const { XDG_CACHE_HOME: caches = '', HOME: home = '' } = env;
  const base = isAbsolute(caches) ? caches : home;
  const root = join(base, base === caches ? '' : '.cache', 'gaios', 'code');
  const folder = join(root, createHash('sha256').update(installation).digest('hex').slice(0, 16));
  try {
    if (!isAbsolute(base) || !isOwn(base)) return undefined;
    // An empty home folder may be the target of a backup, which must stay empty.
    if (base === home && readdirSync(home).length === 0) return undefined;
    const isNew = mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined;
    if (isNew) deleteOldest(root);
    return folder;
  } catch {
    return undefined;
  }
};

/** Whoever can write the cache can run code as this user. `HOME` may be `/tmp` in a container, or another user's after `sudo`. */
const isOwn = (folder: string): boolean => {
  const { uid, mode } = statSync(folder);
  return uid === process.getuid?.() && (mode & 0o002) === 0;
};

const deleteOldest = (root: string): void => {
  const newestFirst = readdirSync(root)
    .map((name) => ({ path: join(root, name), madeMs: statSync(join(root, name)).mtimeMs }))
    .toSorted((a, b) => b.madeMs - a.madeMs);
  for (const { path } of newestFirst.slice(INSTALLATIONS_MAX)) rmSync(path, { recursive: true, force: true });
};

/** Node.js 20 has no such cache. If the user has set one of its variables, Node.js has already decided. */
export const enableCompileCache = (env: NodeJS.ProcessEnv): void => {
  const { enableCompileCache: enable } = module as { enableCompileCache?: (folder: string) => unknown };
  if (enable === undefined || env['NODE_COMPILE_CACHE'] || 'NODE_DISABLE_COMPILE_CACHE' in env) return;
  const folder = cacheFolderOf(`${process.version} ${import.meta.url}`, env);
  if (folder !== undefined) enable(folder);
};
