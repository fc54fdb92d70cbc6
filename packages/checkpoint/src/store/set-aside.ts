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
  /**
   * Whether the group's log shows that this checkpoint belongs to another cluster, or to another incarnation of the
   * group.
   */
  readonly isForeign: (manifest: Manifest) => boolean;
  /** Whether a folder is still there. The operator may have deleted it. */
  readonly exists: (path: string) => boolean;
  readonly onSetAside: (checkpoint: StoredCheckpoint, why: string) => void;
}

const FOREIGN = 'it belongs to another cluster or incarnation of the group, and is set aside';

export class SetAsideCheckpoints {
  readonly #parts: SetAsideParts;
  readonly #internals: ReturnType<typeof internalsOf>;
  /**
   * The history id in the name of the folder into which all checkpoints of a lost log are moved. Each group has its own
   * history id, but the first group's history id is used for all of them, because an import reads a single folder.
   */
  readonly #lostHistoryId: number;

  /**
   * Puts a hold on the checkpoints of the groups that have no log, until it is known to which cluster they belong. If
   * group 0 has a checkpoint of another cluster, an earlier process has ended while it was setting aside the
   * checkpoints of a lost log. The remaining foreign checkpoints are then held, too.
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
    this.#lostHistoryId = lost[0]?.manifest.gid ?? 0;
    // Set aside the damaged checkpoints of groups without a log. Their cluster cannot be determined, so a checkpoint of
    // the new log may not replace their data.
    for (const groupIdx of groupIdxs)
      for (const folder of store.damaged(groupIdx))
        void this.#move({ groupIdx, folder }, this.#lostHistoryId);
  }

  get folders(): string[] {
    return [...this.#internals.setAside].filter(this.#parts.exists);
  }

  /**
   * Sets aside the group's checkpoints that belong to other clusters or incarnations. Call this once the group's log
   * can tell which checkpoints are its own.
   */
  async claim(groupIdx: number, isOwn: (manifest: Manifest) => boolean): Promise<void> {
    const { store, onSetAside } = this.#parts;
    const foreign = store.list(groupIdx).filter(({ manifest }) => !isOwn(manifest));
    // If group 0 shows that the lost log belonged to another cluster, also set aside the unclaimed checkpoints of all
    // other groups. None of these groups will claim them, and some do not even run on this node.
    const isOtherCluster = groupIdx === 0 && foreign.some((each) => this.#isUnclaimed(each));
    const others = isOtherCluster
      ? store.groups().flatMap((each) => (each === 0 ? [] : store.list(each)))
      : [];
    // Move the checkpoints of group 0 last. After a crash, they tell the next start that the move is unfinished, and
    // which folder it goes to.
    const moved = [...others.filter((each) => this.#isUnclaimed(each)), ...foreign].map((each) => {
      onSetAside(each, FOREIGN);
      return this.#move(each, this.#isUnclaimed(each) ? this.#lostHistoryId : each.manifest.gid);
    });
    this.#internals.holds(groupIdx).end(({ holder }) => holder === 'lost log');
    await Promise.all(moved);
  }

  /**
   * Sets aside the group's checkpoints that no log on this node has claimed as its own. Call this before the group is
   * deleted. They may belong to another cluster, so the end of the group does not prove that they are unneeded.
   */
  keepUnclaimed(groupIdx: number): void {
    for (const each of this.#parts.store.list(groupIdx))
      if (this.#isUnclaimed(each)) void this.#move(each, this.#lostHistoryId);
  }

  hasOutvoted(groupIdx: number): boolean {
    return this.folders.some((path) => path.endsWith(`-outvoted-${groupIdx}`));
  }

  /**
   * Sets aside the checkpoints of a replica whose state differs from the majority's. It does nothing while checkpoints
   * from an earlier such case are still there, because a replica that is outvoted again and again would fill its disk.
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
  async keepAll(groupIdx: number, historyId: number): Promise<void> {
    await Promise.all(this.#parts.store.list(groupIdx).map((each) => this.#move(each, historyId)));
  }

  #isUnclaimed({ groupIdx, id }: StoredCheckpoint): boolean {
    const { taken } = this.#internals.holds(groupIdx);
    return taken.some(({ holder, checkpoint }) => holder === 'lost log' && checkpoint === id);
  }

  /**
   * Moves a checkpoint into the folder `set-aside-gid-<suffix>`. A failure is ignored, since the store retries the move
   * before it deletes anything in the group's folder.
   */
  #move(
    { groupIdx, folder }: Pick<StoredCheckpoint, 'groupIdx' | 'folder'>,
    suffix: number | string,
  ): Promise<void> {
    return this.#internals.moveAside(groupIdx, folder, String(suffix)).catch(() => {});
  }
}
