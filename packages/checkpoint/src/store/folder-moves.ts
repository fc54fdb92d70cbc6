/**
 * Renames and removes the folders of a store, one after another, since two changes could affect the same folder. A move that
 * has failed, for example on a full disk, is remembered until it is repeated.
 */

import type { FileSystem } from '@gaios/sm-base';
import { makeDurableFolder } from '../base/file-io.ts';
import { GONE, join, parentOf } from '../base/names.ts';

export const nameOf = (path: string): string => path.slice(parentOf(path).length + 1);

export const goneOf = (folder: string): string => join(parentOf(folder), `${GONE}${nameOf(folder)}`);

export class FolderMoves {
  /** The paths of the folders that were set aside. Code that deletes such a folder removes its path from this set. */
  readonly setAside = new Set<string>();
  /** Called when a change has failed and some move is still unfinished, so that it has to be retried. */
  onFailure = (): void => {};
  readonly #files: FileSystem;
  /**
   * The unfinished moves, from the old path to the new path. These folders are out of use, but may still have their old
   * names.
   */
  readonly #moves = new Map<string, string>();
  #last: Promise<void> = Promise.resolve();

  constructor(files: FileSystem) {
    this.#files = files;
  }

  /** Resolves when all changes so far have ended. Never rejects. */
  get settled(): Promise<void> {
    return this.#last;
  }

  /** Runs `act` after all earlier changes. */
  inTurn(act: () => Promise<void>): Promise<void> {
    const done = this.#last.then(act);
    this.#last = done.catch(() => {
      if (this.#moves.size > 0) this.onFailure();
    });
    return done;
  }

  /** Renames a folder after all earlier changes. If the target is `goneOf(from)`, the folder is then deleted. */
  move(from: string, to: string): Promise<void> {
    this.#moves.set(from, to);
    return this.inTurn(() => this.finish(from));
  }

  /** Lets the next `finishAllIn` remove this folder, unless it is being moved elsewhere. */
  planRemoval(from: string): void {
    if (!this.#moves.has(from)) this.#moves.set(from, goneOf(from));
  }

  /**
   * Completes the unfinished moves out of a group's folder. Call this within `inTurn`, before deleting anything in that
   * folder.
   */
  async finishAllIn(folder: string): Promise<void> {
    for (const from of this.#moves.keys()) if (parentOf(from) === folder) await this.finish(from);
  }

  /** Carries out the planned move of this folder, if there is one. Call this within `inTurn`. */
  async finish(from: string): Promise<void> {
    const to = this.#moves.get(from);
    if (to === undefined) return;
    if (parentOf(to) !== parentOf(from)) {
      await makeDurableFolder(this.#files, parentOf(to));
      this.setAside.add(parentOf(parentOf(to)));
    }
    if ((await this.#files.stat(from)) !== undefined) {
      // Replace any folder that is already at the target, since it is another copy of the same checkpoint.
      await this.#files.remove(to);
      await this.#files.rename(from, to);
    }
    for (const parent of new Set([to, from].map(parentOf))) await this.#files.syncFolder(parent);
    if (to === goneOf(from)) await this.#files.remove(to);
    this.#moves.delete(from);
  }
}
