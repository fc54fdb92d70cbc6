/**
 * Manages the checkpoints that are kept only until a backup has read them. There are two kinds. An orphan is a
 * checkpoint whose group has been removed. A temporary checkpoint lies on another volume, because it did not fit into
 * the store. Both kinds can be pinned, through the table of holds of their group. But `store.list` does not return
 * them, so they replace no log or checkpoint, and are never sent to a peer.
 */

import type { FileSystem } from '@gaios/sm-base';
import { parentOf } from '../base/names.ts';
import type { Holds } from '../retention/holds.ts';
import type { FolderMoves } from './folder-moves.ts';
import type { StoredCheckpoint } from './stored.ts';

interface Unlisted {
  readonly holds: Holds;
  /** The folder that currently has the checkpoint's files. */
  readonly folder: string;
  /** The folder to delete when the checkpoint is removed. */
  readonly root: string;
}

export class UnlistedCheckpoints {
  readonly all = new Map<StoredCheckpoint, Unlisted>();
  readonly #files: FileSystem;
  readonly #moves: FolderMoves;
  /** The folders that have yet to be removed. */
  readonly #unwanted = new Set<string>();

  constructor(files: FileSystem, moves: FolderMoves) {
    this.#files = files;
    this.#moves = moves;
  }

  find(groupIdx: number, id: string | undefined): [StoredCheckpoint, Unlisted] | undefined {
    if (id === undefined) return undefined;
    return [...this.all].find(([each]) => each.groupIdx === groupIdx && each.id === id);
  }

  /**
   * Returns the unlisted checkpoints that use this table of holds, which means that they belong to the same incarnation
   * of a group.
   */
  heldIn(ofGroup: Holds | undefined): StoredCheckpoint[] {
    return [...this.all].flatMap(([checkpoint, { holds }]) => (holds === ofGroup ? checkpoint : []));
  }

  /** Moves a checkpoint out of the folder of a group that is being removed. */
  keepOrphan(checkpoint: StoredCheckpoint, holds: Holds, to: string): void {
    this.all.set(checkpoint, { holds, folder: to, root: to });
    // If this fails, the checkpoint is removed with the group's folder.
    this.#moves.inTurn(() => this.#files.rename(checkpoint.folder, to)).catch(() => {});
  }

  /** Returns the folder that currently has a checkpoint's files, whether the checkpoint is listed or not. */
  async folderOf(checkpoint: StoredCheckpoint): Promise<string> {
    const unlisted = this.all.get(checkpoint);
    if (unlisted === undefined) return checkpoint.folder;
    await this.#moves.settled;
    return unlisted.folder;
  }

  /** Takes the checkpoints for which `isDue` is true out of use at once, and then deletes their folders. */
  remove(isDue: (checkpoint: StoredCheckpoint, holds: Holds) => boolean): Promise<void> {
    for (const [checkpoint, { holds, root }] of this.all) {
      if (!isDue(checkpoint, holds)) continue;
      this.all.delete(checkpoint);
      this.#unwanted.add(root);
    }
    return this.#removeUnwanted();
  }

  removeUnheld(): Promise<void> {
    return this.remove(({ id }, holds) => holds.taken.every(({ checkpoint }) => checkpoint !== id));
  }

  /** Removes the folder of a temporary checkpoint that could not be made. */
  discard(root: string): Promise<void> {
    this.#unwanted.add(root);
    return this.#removeUnwanted();
  }

  /**
   * Deletes the folders in `#unwanted`. A folder whose removal fails stays in the set, so the next call tries again.
   */
  async #removeUnwanted(): Promise<void> {
    for (const folder of this.#unwanted) {
      await this.#moves.inTurn(async () => {
        await this.#files.remove(folder);
        await this.#files.syncFolder(parentOf(folder));
      });
      this.#unwanted.delete(folder);
    }
  }
}
