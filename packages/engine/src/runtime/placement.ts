/** The steps of `gaios rebalance` that are not in the public API. The admin port calls them (admin/placement.ts). */

import type { ChangeReport } from '@gaios/config-sm';
import type { CallOptions, TargetMember } from '../api/types.ts';
import type { Group } from '../group/group.ts';
import type { Components } from './components.ts';

/** Fills in the default timeout. @throws GaiosError CLOSED */
type CheckCall = (options: CallOptions) => CallOptions;

const placements = new WeakMap<object, Placement>();

/** For the simulator, whose nodes have no admin port. `node` must have started. */
export const placementOf = (node: object): Placement => placements.get(node) as Placement;

export class Placement {
  readonly kinds: readonly string[] | undefined;
  readonly #components: Components;
  readonly #checkCall: CheckCall;

  constructor(node: object, components: Components, checkCall: CheckCall) {
    placements.set(node, this);
    this.#components = components;
    this.#checkCall = checkCall;
    this.kinds = components.node.options.groupKinds;
  }

  foundDirectory(options: CallOptions): Promise<void> {
    const { timeoutMs = 0, ...checked } = this.#checkCall(options);
    return this.#components.directory.calls.found({ ...checked, timeoutMs });
  }

  /**
   * Like `changeMembership`, but a node that has left the group may return, with the disk that is bound in group 0. Any
   * other disk was replaced, so the group may have forgotten which of its proposals it has executed.
   */
  async move(groupIdx: number, target: readonly TargetMember[], options: CallOptions): Promise<ChangeReport> {
    const operation = { kind: 'changeMembership', target } as const;
    const readmit = groupIdx === 0 ? [] : this.#group(0).members.map(({ storageId }) => storageId);
    return this.#group(groupIdx).membership.change(operation, this.#checkCall(options), readmit);
  }

  leaderOf(groupIdx: number): number {
    return this.#group(groupIdx).view.leader;
  }

  keepMaster(groupIdx: number): void {
    this.#components.balancer.keep(this.#group(groupIdx).leadership);
  }

  /** @throws GaiosError if the group does not run here */
  #group(groupIdx: number): Group {
    const { groups, directory } = this.#components;
    const group = groups.at(groupIdx);
    if (group === undefined) throw directory.absence(groupIdx);
    return group;
  }
}
