/**
 * Caches the result of `preferredLeaders`, which chooses a leader for each group in the directory. All nodes have the
 * same directory, so they agree without messages. The result is computed again `balanceAfterMs` after a change of the
 * directory.
 *
 * While the directory keeps changing, a choice counts only once it has stayed the same for a long time. So leaders do
 * not move with each step of a rebalancing. Yet a node that returns still gets its share of the groups, even in a
 * cluster that creates groups all day.
 */

import { preferredLeaders } from '@gaios/sm-base/internal';
import type { GroupInfo } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';

/** While the directory keeps changing, a choice must hold for this many times `balanceAfterMs`. */
const HOLD_FACTOR = 12;

export interface ListedGroups {
  /** This node's replica of group 0, which holds the directory. */
  group0():
    { readonly clusterVersion: number; readonly executor: { readonly isStalled: boolean } } | undefined;
  /** Lists the groups in the directory. The list is empty if the cluster has no directory. */
  list(): readonly Pick<GroupInfo, 'groupIdx' | 'state' | 'members'>[];
}

export class PreferredLeaders {
  readonly #node: Pick<NodeContext, 'clock' | 'options'>;
  readonly #groups: ListedGroups;
  #leaders: ReadonlyMap<number, number> | undefined;
  /** For each group of the result, when it got its preferred leader. */
  readonly #chosenMs = new Map<number, number>();
  /** When the directory last changed. */
  #changedMs = -Infinity;
  /** When the directory first changed after the last computation. Infinity if it has not changed since. */
  #outdatedMs = Infinity;

  constructor(node: Pick<NodeContext, 'clock' | 'options'>, groups: ListedGroups) {
    this.#node = node;
    this.#groups = groups;
  }

  /**
   * Returns the node id of the group's preferred leader. 0 means that there is none, so the group's own order of the
   * voters decides.
   */
  of(groupIdx: number): number {
    return this.#leaders?.get(groupIdx) ?? 0;
  }

  /** Whether other nodes may prefer another leader for the group. */
  mayBeStale(groupIdx: number): boolean {
    if (!this.#chosenMs.has(groupIdx)) return false;
    if (this.#groups.group0()?.executor.isStalled === true) return true;
    const nowMs = this.#node.clock.monotonicMs();
    const { balanceAfterMs } = this.#node.options.tuning;
    const isSteady = this.#outdatedMs === Infinity && nowMs >= this.#changedMs + balanceAfterMs;
    return !isSteady && nowMs < this.#chosenMs.get(groupIdx)! + HOLD_FACTOR * balanceAfterMs;
  }

  directoryChanged(): void {
    this.#changedMs = this.#node.clock.monotonicMs();
    this.#outdatedMs = Math.min(this.#outdatedMs, this.#changedMs);
  }

  /**
   * Computes the preferred leaders again if that is due, and returns the groups whose preferred leader has changed.
   * Call it regularly.
   */
  update(nowMs: number): number[] {
    const before = this.#leaders;
    // Compute the first result without a delay. Otherwise a node that has just started would go by the groups' own
    // orders, while the other nodes go by the preferred leaders.
    const waitMs = before === undefined ? 0 : this.#node.options.tuning.balanceAfterMs;
    if (nowMs < this.#outdatedMs + waitMs) return [];
    // Prefer no leaders at cluster version 1. Nodes of 0.12.0 then go by the groups' own orders, and would take groups
    // back.
    if ((this.#groups.group0()?.clusterVersion ?? 1) === 1) return [];
    this.#outdatedMs = Infinity;
    const after = this.#compute();
    this.#leaders = after;
    const groupIdxs = new Set([...(before?.keys() ?? []), ...after.keys()]);
    const changed = [...groupIdxs].filter((groupIdx) => before?.get(groupIdx) !== after.get(groupIdx));
    for (const groupIdx of changed) {
      if (after.has(groupIdx)) this.#chosenMs.set(groupIdx, nowMs);
      else this.#chosenMs.delete(groupIdx);
    }
    return changed;
  }

  #compute(): Map<number, number> {
    const live = this.#groups.list().filter(({ state }) => state === 'live');
    const readers = new Set(live.find(({ groupIdx }) => groupIdx === 0)?.members.map(({ nodeId }) => nodeId));
    return preferredLeaders(
      live.flatMap(({ groupIdx, members }) => {
        const voters = members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
        // Leave out a group with a voter that is not in group 0. That voter may have no directory, and would disagree.
        return voters.every((nodeId) => readers.has(nodeId)) ? { groupIdx, voters } : [];
      }),
    );
  }
}
