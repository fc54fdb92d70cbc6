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
  /** The paths of the folders that were set aside. Whoever deletes one takes it out. */
  readonly setAside = new Set<string>();
  /** Called when a change has failed, and a move is left to repeat. */
  onFailure = (): void => {};
  readonly #files: FileSystem;
  /** The folders that were taken out of use and still have their names, each with its next path. */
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

  /** A folder that is moved to `goneOf(from)` is then removed. */
  move(from: string, to: string): Promise<void> {
    this.#moves.set(from, to);
    return this.inTurn(() => this.finish(from));
  }

  /** Lets the next `finishAllIn` remove this folder, unless it is being moved elsewhere. */
  planRemoval(from: string): void {
    if (!this.#moves.has(from)) this.#moves.set(from, goneOf(from));
  }

  /** Call this within `inTurn`, before clearing up in a group's folder. */
  async finishAllIn(folder: string): Promise<void> {
    for (const from of this.#moves.keys()) if (parentOf(from) === folder) await this.finish(from);
  }

  /** Call this within `inTurn`. */
  async finish(from: string): Promise<void> {
    const to = this.#moves.get(from);
    if (to === undefined) return;
    if (parentOf(to) !== parentOf(from)) {
      await makeDurableFolder(this.#files, parentOf(to));
      this.setAside.add(parentOf(parentOf(to)));
    }
    if ((await this.#files.stat(from)) !== undefined) {
      // An earlier folder of this name is another copy of the same checkpoint.
      await this.#files.remove(to);
      await this.#files.rename(from, to);
    }
    for (const parent of new Set([to, from].map(parentOf))) await this.#files.syncFolder(parent);
    if (to === goneOf(from)) await this.#files.remove(to);
    this.#moves.delete(from);
  }
}
