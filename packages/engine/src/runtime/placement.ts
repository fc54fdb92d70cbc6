/** The steps of `gaios rebalance` that are not in the public API. The admin port calls them. */

import type { ChangeReport } from '@gaios/config-sm';
import type { CallOptions, TargetMember } from '../api/types.ts';
import type { Calls } from './calls.ts';
import type { Components } from './components.ts';

const placements = new WeakMap<object, Placement>();

/**
 * Returns a node's `Placement`. The simulator needs this, since its nodes have no admin port. `node` must have started.
 */
export const placementOf = (node: object): Placement => placements.get(node) as Placement;

export class Placement {
  readonly kinds: readonly string[] | undefined;
  readonly #components: Components;
  readonly #calls: Calls;

  constructor(node: object, components: Components, calls: Calls) {
    placements.set(node, this);
    this.#components = components;
    this.#calls = calls;
    this.kinds = components.node.options.groupKinds;
  }

  bootstrapDirectory(options: CallOptions): Promise<void> {
    const { timeoutMs = 0, ...checked } = this.#calls.check(options);
    return this.#components.directory.calls.bootstrap({ ...checked, timeoutMs });
  }

  /**
   * Moves a group to other members. A node that has left the group earlier may return to it, but only with the disk
   * that group 0 records for that node. Any other former disk has been replaced, so the group may have forgotten which
   * proposals of that disk it has executed.
   */
  async move(groupIdx: number, target: readonly TargetMember[], options: CallOptions): Promise<ChangeReport> {
    const operation = { kind: 'changeMembership', target } as const;
    const readmit = groupIdx === 0 ? [] : this.#calls.group(0).members.map(({ storageId }) => storageId);
    return this.#calls.group(groupIdx).membership.change(operation, this.#calls.check(options), { readmit });
  }

  leaderOf(groupIdx: number): number {
    return this.#calls.group(groupIdx).view.leader;
  }

  /** The `masterPriority` of this node, or of a peer that is up. */
  priorityOf(nodeId: number, groupIdx: number): number {
    return this.#components.priorities.of(nodeId, groupIdx);
  }

  /**
   * Returns the voter that the balancer makes leader of the group if priorities are equal. Returns 0 while all groups
   * have the same voters.
   */
  preferredLeaderOf(groupIdx: number): number {
    return this.#components.preferredLeaders.of(groupIdx);
  }

  keepMaster(groupIdx: number): void {
    this.#components.balancer.keep(this.#calls.group(groupIdx).leadership);
  }
}
