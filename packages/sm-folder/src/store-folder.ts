/**
 * The folder of a `FolderStateMachine` in one group:
 *
 *   group-<groupIdx>-sm-<smId>/store      the user's store
 *                             /copy       a copy of it, for a checkpoint
 *                             /incoming   a checkpoint that is about to replace it
 *                             /replaced   the former store, until the new one has its name
 *
 * A store gets its name by a rename after its files are durable, so a crash leaves either the old or the new one.
 */

import { constants } from 'node:fs';
import { chmod, copyFile, readdir, stat } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { nodeFiles as files } from '@gaios/checkpoint';
import type { Slices } from '@gaios/sm-base';

export interface Copying {
  readonly isImmutable: (file: string) => boolean;
  readonly slices: Slices | undefined;
}

const exists = async (path: string): Promise<boolean> => (await files.stat(path)) !== undefined;

/** Everything below a folder that is no folder itself, as relative paths with `/`. */
export const filesIn = async (folder: string): Promise<string[]> =>
  (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll(sep, '/'));

/** The size of all files below a folder. */
export const bytesIn = async (folder: string): Promise<number> => {
  let bytes = 0;
  for (const name of await filesIn(folder)) bytes += (await stat(join(folder, name))).size;
  return bytes;
};

/** Links the files that never change, where the file system allows it, and copies the others. */
export const copyFiles = async (
  from: string,
  to: string,
  names: readonly string[],
  { isImmutable, slices }: Copying,
): Promise<void> => {
  for (const name of names) {
    const [source, target] = [join(from, name), join(to, name)];
    await slices?.pause();
    await files.makeFolder(dirname(target));
    if (isImmutable(name) && (await files.link?.(source, target)) === true) continue;
    await copyFile(source, target, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
  }
};

export class StoreFolder {
  readonly path: string;
  readonly store: string;
  readonly copy: string;
  readonly incoming: string;
  readonly #replaced: string;

  constructor(directory: string, groupIdx: number, smId: number) {
    this.path = join(directory, `group-${groupIdx}-sm-${smId}`);
    this.store = join(this.path, 'store');
    this.copy = join(this.path, 'copy');
    this.incoming = join(this.path, 'incoming');
    this.#replaced = join(this.path, 'replaced');
  }

  /** Makes sure that `store` exists. If a replacement was interrupted, it is the former store again. */
  async prepare(): Promise<void> {
    await files.makeFolder(this.path);
    // Other users must not read the store. Some file systems have no modes.
    await chmod(this.path, (await stat(this.path)).mode & 0o7770).catch(() => {});
    if (await exists(this.store)) return;
    if (await exists(this.#replaced)) await files.rename(this.#replaced, this.store);
    else await files.makeFolder(this.store);
    await files.syncFolder(this.path);
    await files.syncFolder(dirname(this.path));
  }

  /** Call while the store is open, so that its lock keeps other processes out. */
  async removeLeftovers(): Promise<void> {
    for (const path of [this.copy, this.incoming, this.#replaced]) await files.remove(path);
  }

  async makeEmpty(path: string): Promise<void> {
    await files.remove(path);
    await files.makeFolder(path);
  }

  removeCopy(): Promise<void> {
    return files.remove(this.copy);
  }

  /** Makes `incoming` the store. Both must be closed. */
  async replaceStore(): Promise<void> {
    const paths = await readdir(this.incoming, { recursive: true });
    // Despite its name, `syncFolder` also syncs a file.
    for (const path of [...paths, '.']) await files.syncFolder(join(this.incoming, path));
    await this.prepare();
    await files.remove(this.#replaced);
    await files.rename(this.store, this.#replaced);
    await files.rename(this.incoming, this.store);
    await files.syncFolder(this.path);
  }

  /** Returns the new path. */
  async setAside(): Promise<string> {
    let number = 1;
    while (await exists(`${this.path}-set-aside-${number}`)) number++;
    const kept = `${this.path}-set-aside-${number}`;
    await files.rename(this.path, kept);
    await files.syncFolder(dirname(this.path));
    return kept;
  }

  async remove(): Promise<void> {
    if (!(await exists(this.path))) return;
    await files.remove(this.path);
    // The group's log goes next, so nothing would tell of a folder that a power failure brings back.
    await files.syncFolder(dirname(this.path));
  }
}
