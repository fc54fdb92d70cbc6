/** Holds up the start of a new node until it has proved fit, and the leader of group 0 lets it go (permits.ts). */

import { boundStorage, type Member } from '@gaios/core';
import type { AutopilotContext } from '@gaios/engine/internal';
import { runsKind } from './facts.ts';
import type { Fitness } from './fitness.ts';
import type { LastOrders } from './last-orders.ts';
import type { GroupPreparation } from './new-groups.ts';
import type { Presence, Roster } from './roster.ts';

interface JoiningParts {
  readonly roster: Roster;
  readonly orders: LastOrders;
  readonly fitness: Fitness;
  readonly newGroups: GroupPreparation;
}

export class Joining {
  readonly #context: AutopilotContext;
  readonly #parts: JoiningParts;
  /** When nothing kept this new node from being ready for the first time. */
  #firstFreeMs = Infinity;

  /** A member that begins to ask for every group is new again, since it may lack some. */
  constructor(context: AutopilotContext, parts: JoiningParts, isEmpty: boolean) {
    const { record } = context.peers;
    const isEverywhere = context.node.options.placement === 'everywhere' || undefined;
    this.#context = context;
    this.#parts = parts;
    if (isEmpty || (isEverywhere && !record.past.isEverywhere)) record.change({ isNew: true });
    if (isEverywhere !== record.past.isEverywhere) record.change({ isEverywhere });
  }

  get isNew(): boolean {
    return this.#context.peers.record.past.isNew === true;
  }

  /** Why this new node is not ready yet. */
  get why(): string {
    return `this node is new, and ${this.#whyNotFree ?? 'it makes sure that no other node has just failed'}`;
  }

  /**
   * Whether this node needs `addStateMachine`, which its program can call only after the start. An image that has lost a
   * machine stalls in the same way. So that counts only if the options name no machine, if a peer's program has made such a
   * call or cannot tell, or if most voters are new themselves, as after a restore.
   */
  get awaitsMachines(): boolean {
    const { node, groups } = this.#context;
    const lacksMachine = (groupIdx: number): boolean => {
      const group = groups.at(groupIdx);
      const stall = group?.executor.stall;
      return stall?.waitsFor === 'machine' && group?.machines.get(stall.smId) === undefined;
    };
    const { fitness } = this.#parts;
    const unfit = fitness.unfit.filter(
      (groupIdx) => lacksMachine(groupIdx) || !fitness.sharesStall(groupIdx),
    );
    if (unfit.length === 0 || !unfit.every(lacksMachine)) return false;
    const hasAllGroups =
      lacksMachine(0) || this.#needed.every((groupIdx) => groups.at(groupIdx) !== undefined);
    const { members = [] } = groups.at(0) ?? {};
    const presenceOf = ({ nodeId }: Member): Presence | undefined =>
      this.#parts.roster.lastPresenceOf(nodeId);
    const voters = members.filter(({ role }) => role === 'voter');
    const areMostNew = 2 * voters.filter((each) => presenceOf(each)?.phase === 'new').length > voters.length;
    const peerAdds = members.some((each) => presenceOf(each)?.hasFixedMachines === false);
    return hasAllGroups && (!node.options.namesMachines || peerAdds || areMostNew);
  }

  /** A node that the platform has just killed still seems to be up for an election timeout. */
  check(nowMs: number): void {
    const { node, peers } = this.#context;
    if (this.#whyNotFree !== undefined) return;
    this.#firstFreeMs = Math.min(this.#firstFreeMs, nowMs);
    if (nowMs < this.#firstFreeMs + node.options.tuning.electionTimeoutMs) return;
    peers.record.change({ isNew: undefined });
    peers.record.write();
  }

  get #whyNotFree(): string | undefined {
    const { node, directory, groups } = this.#context;
    const { fitness, orders } = this.#parts;
    const unfit = fitness.unfit.find(
      (groupIdx) =>
        (groupIdx === 0 || directory.machine.get(groupIdx)?.state === 'live') &&
        !fitness.sharesStall(groupIdx),
    );
    if (unfit !== undefined) return `it cannot run group ${unfit}: ${fitness.why(unfit)}`;
    const executed = groups.at(0)?.membership.machine.configuration;
    const isCurrent = executed !== undefined && boundStorage(executed, node.nodeId) === node.self.storageId;
    // While `discover` is being turned on, nobody gives orders.
    const hasOrders = orders.fresh?.phase === 'new' || orders.isLeaderManual;
    if (!hasOrders || !isCurrent) return 'it is learning group 0';
    if (orders.fresh?.heldFor) return orders.fresh.heldFor;
    const missing = this.#missing;
    if (missing !== undefined) return `group ${missing} is not bootstrapped yet`;
    const behind = this.#needed.find((groupIdx) => !fitness.hasCaughtUp(groupIdx));
    if (behind === undefined) return undefined;
    return groups.at(behind) === undefined && orders.isLeaderManual
      ? `it gets group ${behind} only when the other nodes have \`discover\`. Set \`placement\` after that`
      : `it is learning group ${behind}`;
  }

  /** The first group of `groupCount` that is on its way. One that waits for the end of the rollout must not hold that up. */
  get #missing(): number | undefined {
    const { node, directory, groups } = this.#context;
    const isPostponed = this.#parts.newGroups.whyPostponed !== undefined;
    for (let groupIdx = 0; groupIdx < node.options.groupCount; groupIdx++) {
      const exists = (directory.machine.get(groupIdx) ?? groups.at(groupIdx)) !== undefined;
      if (exists ? directory.awaitsBootstrap(groupIdx) : !isPostponed) return groupIdx;
    }
    return undefined;
  }

  /** The groups with which this node must have caught up. */
  get #needed(): readonly number[] {
    const { node, directory } = this.#context;
    if (node.options.placement !== 'everywhere') return this.#parts.orders.fresh?.samples ?? [];
    const kinds = node.options.groupKinds;
    return directory.machine.entries.flatMap(({ groupIdx, state, kind }) =>
      state === 'live' && !directory.awaitsBootstrap(groupIdx) && runsKind({ kinds }, { kind })
        ? groupIdx
        : [],
    );
  }
}
