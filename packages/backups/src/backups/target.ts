/**
 * The folder that a backup or a restore fills. Nothing in it is overwritten, and its contents appear by renames, when
 * they are complete. It may exist if it is empty, as a mount point does.
 */

import { lchown, readdir, realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { join, nodeFiles as files, parentOf } from '@gaios/checkpoint';
import { GaiosError } from '@gaios/sm-base';
import { whyNoFolder } from '../api/backup-options.ts';

/** The contents while they are written. A command that was killed leaves it behind. */
const PART = '.part';

/** Makes the path absolute. Refuses what was hardly meant as a folder. @throws GaiosError CHECKPOINT_TARGET */
export const targetPath = (given: string): string => {
  const why = whyNoFolder(given);
  if (why !== undefined) throw refusal(given.trim() === '' ? 'the path' : given, why);
  return resolve(given);
};

/** Follows symbolic links, which `FileSystem` never does. A path that leads nowhere stays as it is. */
export const followed = (path: string): Promise<string> => realpath(path).catch(() => path);

/** Returns whether the folder exists. @throws GaiosError CHECKPOINT_TARGET */
const checkFree = async (path: string): Promise<boolean> => {
  const kind = (await files.stat(await followed(path)))?.kind;
  if (kind === undefined) return false;
  if (kind === 'link') throw refusal(path, 'is a broken symbolic link');
  if (kind !== 'folder') throw refusal(path, 'already exists, and is not a folder');
  const names = await files.list(path);
  if (names.every((name) => name === 'lost+found' || name === PART)) return true;
  throw refusal(path, 'already exists, and is not empty');
};

/** `fill` creates the folder that it is given, and writes the contents into it. */
export const fillTarget = async <T>(path: string, fill: (part: string) => Promise<T>): Promise<T> => {
  const exists = await checkFree(path);
  const folder = await followed(path);
  const part = exists ? join(folder, PART) : `${folder}${PART}`;
  await files.remove(part);
  try {
    const result = await fill(part);
    if (exists) await moveUp(part, folder);
    else await files.rename(part, folder);
    await files.syncFolder(parentOf(part));
    return result;
  } finally {
    await files.remove(part).catch(() => {});
  }
};

/** Group 0 comes last, so that a backup that was interrupted here cannot be imported. */
const moveUp = async (part: string, folder: string): Promise<void> => {
  await keepOwner(part, folder);
  for (const name of (await files.list(part)).toReversed()) {
    if (name === '0') await files.syncFolder(folder);
    await files.rename(join(part, name), join(folder, name));
  }
};

/** What root writes into somebody's folder is theirs. */
const keepOwner = async (part: string, folder: string): Promise<void> => {
  const { uid, gid } = await stat(folder);
  if (process.geteuid?.() !== 0 || uid === 0) return;
  for (const name of await readdir(part, { recursive: true })) {
    // Some file systems do not let root do this. The contents are complete all the same.
    await lchown(join(part, name), uid, gid).catch(() => {});
  }
};

const refusal = (path: string, why: string): GaiosError =>
  new GaiosError('CHECKPOINT_TARGET', `${path} ${why}`, { facts: { path } });
