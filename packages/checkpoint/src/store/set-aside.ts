/**
 * Sets aside the checkpoints that this node cannot use, but that may be the last copy of some data: those of a lost log,
 * of another incarnation of their group, and of a replica that is outvoted or shut out. Only the operator or a purge deletes them.
 */

import type { Manifest } from './manifest.ts';
import { internalsOf, pinFor, type CheckpointStore } from './store.ts';
import type { StoredCheckpoint } from './stored.ts';

interface SetAsideParts {
  readonly store: CheckpointStore;
  readonly hasLog: (groupIdx: number) => boolean;
  /** Whether the log of the checkpoint's group says that it is of another cluster or incarnation. */
  readonly isForeign: (manifest: Manifest) => boolean;
  /** Whether a folder is still there. The operator may have deleted it. */
  readonly exists: (path: string) => boolean;
  readonly onSetAside: (checkpoint: StoredCheckpoint, why: string) => void;
}

const FOREIGN = 'it belongs to another cluster or incarnation of the group, and is set aside';

export class SetAsideCheckpoints {
  readonly #parts: SetAsideParts;
  readonly #internals: ReturnType<typeof internalsOf>;
  /** Each group has a gid of its own. That of the first names the folder for all of a lost log, as an import takes one folder. */
  readonly #lostGid: number;

  /**
   * Holds the checkpoints of the groups without a log, until it is known to which cluster they belong. If group 0 has a
   * checkpoint of another cluster, an earlier process has ended while it set a lost log's checkpoints aside.
   */
  constructor(parts: SetAsideParts) {
    const { store, hasLog, isForeign } = parts;
    this.#parts = parts;
    this.#internals = internalsOf(store);
    const groupIdxs = this.#internals.groups().filter((groupIdx) => !hasLog(groupIdx));
    const wasInterrupted = store.list(0).some(({ manifest }) => isForeign(manifest));
    const lost = store
      .groups()
      .toSorted((a, b) => a - b)
      .flatMap((groupIdx) => store.list(groupIdx).toReversed())
      .filter(({ groupIdx, manifest }) => !hasLog(groupIdx) || (wasInterrupted && isForeign(manifest)));
    for (const checkpoint of lost) pinFor(store, checkpoint, { holder: 'lost log' });
    this.#lostGid = lost[0]?.manifest.gid ?? 0;
    // A damaged checkpoint cannot tell its cluster, so no checkpoint of the next log is sure to replace it.
    for (const groupIdx of groupIdxs)
      for (const folder of store.damaged(groupIdx)) void this.#move({ groupIdx, folder }, this.#lostGid);
  }

  get folders(): string[] {
    return [...this.#internals.setAside].filter(this.#parts.exists);
  }

  /** Sets aside the checkpoints of other clusters and incarnations, once the group's log tells which these are. */
  async claim(groupIdx: number, isOwn: (manifest: Manifest) => boolean): Promise<void> {
    const { store, onSetAside } = this.#parts;
    const foreign = store.list(groupIdx).filter(({ manifest }) => !isOwn(manifest));
    // If the lost log was that of another cluster, none of its groups will claim a checkpoint. Some do not even run here.
    const isOtherCluster = groupIdx === 0 && foreign.some((each) => this.#isUnclaimed(each));
    const others = isOtherCluster
      ? store.groups().flatMap((each) => (each === 0 ? [] : store.list(each)))
      : [];
    // Those of group 0 go last, since they tell the next start that the rest has to follow, and where.
    const moved = [...others.filter((each) => this.#isUnclaimed(each)), ...foreign].map((each) => {
      onSetAside(each, FOREIGN);
      return this.#move(each, this.#isUnclaimed(each) ? this.#lostGid : each.manifest.gid);
    });
    this.#internals.holds(groupIdx).end(({ holder }) => holder === 'lost log');
    await Promise.all(moved);
  }

  /** Call before a group is deleted. Its end proves nothing about checkpoints that no log on this node has claimed. */
  keepUnclaimed(groupIdx: number): void {
    for (const each of this.#parts.store.list(groupIdx))
      if (this.#isUnclaimed(each)) void this.#move(each, this.#lostGid);
  }

  hasOutvoted(groupIdx: number): boolean {
    return this.folders.some((path) => path.endsWith(`-outvoted-${groupIdx}`));
  }

  /**
   * Sets aside the checkpoints of an outvoted replica. A replica that is outvoted again and again would fill its disk, so
   * this does nothing while the last ones are still there.
   */
  keepOutvoted(checkpoints: readonly StoredCheckpoint[]): void {
    const { folders } = this;
    for (const each of checkpoints) {
      const suffix = `${each.manifest.gid}-outvoted-${each.groupIdx}`;
      if (folders.some((path) => path.endsWith(`-${suffix}`))) continue;
      this.#parts.onSetAside(each, 'this replica differed from the others');
      void this.#move(each, suffix);
    }
  }

  /** Sets aside all checkpoints of a group. */
  async keepAll(groupIdx: number, gid: number): Promise<void> {
    await Promise.all(this.#parts.store.list(groupIdx).map((each) => this.#move(each, gid)));
  }

  #isUnclaimed({ groupIdx, id }: StoredCheckpoint): boolean {
    const { taken } = this.#internals.holds(groupIdx);
    return taken.some(({ holder, checkpoint }) => holder === 'lost log' && checkpoint === id);
  }

  /** A failure is ignored, since the store repeats the move before it clears up in the group's folder. */
  #move(
    { groupIdx, folder }: Pick<StoredCheckpoint, 'groupIdx' | 'folder'>,
    suffix: number | string,
  ): Promise<void> {
    return this.#internals.moveAside(groupIdx, folder, String(suffix)).catch(() => {});
  }
}
