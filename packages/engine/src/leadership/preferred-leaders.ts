/**
 * Keeps the result of `preferredLeaders` for the groups in the directory. All nodes have the same directory, so they agree
 * without messages. The result is computed again once the directory has been steady for `balanceAfterMs`, so that leaders
 * do not follow each step of a rebalancing.
 */

import { preferredLeaders } from '@gaios/sm-base/internal';
import type { GroupInfo } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';

export interface ListedGroups {
  /** This node's replica of group 0, which holds the directory. */
  group0():
    | { readonly clusterVersion: number; readonly executor: { readonly isStalled: boolean } }
    | undefined;
  /** Empty if the cluster has no directory. */
  list(): readonly Pick<GroupInfo, 'groupIdx' | 'state' | 'members'>[];
}

export class PreferredLeaders {
  readonly #node: Pick<NodeContext, 'clock' | 'options'>;
  readonly #groups: ListedGroups;
  #leaders: ReadonlyMap<number, number> | undefined;
  /** When the directory last changed. Infinity: not since the last computation. */
  #changedMs = Infinity;

  constructor(node: Pick<NodeContext, 'clock' | 'options'>, groups: ListedGroups) {
    this.#node = node;
    this.#groups = groups;
  }

  /** 0: the group's own order decides. */
  of(groupIdx: number): number {
    return this.#leaders?.get(groupIdx) ?? 0;
  }

  /** Whether other nodes may have a newer result. */
  get mayBeStale(): boolean {
    if (this.#leaders === undefined || this.#leaders.size === 0) return false;
    return this.#changedMs < Infinity || this.#groups.group0()?.executor.isStalled === true;
  }

  directoryChanged(): void {
    this.#changedMs = this.#node.clock.monotonicMs();
  }

  /** Call regularly. Returns the groups whose preferred leader has changed. */
  update(nowMs: number): number[] {
    const before = this.#leaders;
    // A node that has just started must not judge by the groups' own orders while the others do not.
    const waitMs = before === undefined ? 0 : this.#node.options.tuning.balanceAfterMs;
    if (nowMs < this.#changedMs + waitMs) return [];
    // Nodes of 0.11.0 know only the groups' own orders, and would take groups back.
    if ((this.#groups.group0()?.clusterVersion ?? 1) === 1) return [];
    this.#changedMs = Infinity;
    const after = this.#compute();
    this.#leaders = after;
    const groupIdxs = new Set([...(before?.keys() ?? []), ...after.keys()]);
    return [...groupIdxs].filter((groupIdx) => before?.get(groupIdx) !== after.get(groupIdx));
  }

  #compute(): Map<number, number> {
    const live = this.#groups.list().filter(({ state }) => state === 'live');
    const readers = new Set(live.find(({ groupIdx }) => groupIdx === 0)?.members.map(({ nodeId }) => nodeId));
    return preferredLeaders(
      live.flatMap(({ groupIdx, members }) => {
        const voters = members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
        // A voter outside group 0 may have no directory, and would disagree.
        return voters.every((nodeId) => readers.has(nodeId)) ? { groupIdx, voters } : [];
      }),
    );
  }
}
