/** Whether a group has a quorum as far as this node can see, and which voters it lacks. For status and readiness. */

import { quorumSystem, votersOf, type ReplicaView } from '@gaios/core';
import type { OtherVoters } from '../requests/no-leader.ts';
import type { GroupLeadership } from './leadership.ts';
import type { GroupShared } from './types.ts';

interface VotingGroup {
  readonly view: ReplicaView;
  readonly leadership: Pick<GroupLeadership, 'leads' | 'isKnown' | 'isUp'>;
}

export class GroupQuorum {
  readonly #group: VotingGroup;
  readonly #shared: GroupShared;
  readonly #others: OtherVoters;
  /** Returns whether the configuration records this node's present disk, or no disk for this node yet. */
  readonly #mayPropose: () => boolean;

  constructor(group: VotingGroup, shared: GroupShared, others: OtherVoters, mayPropose: () => boolean) {
    this.#group = group;
    this.#shared = shared;
    this.#others = others;
    this.#mayPropose = mayPropose;
  }

  /** The other voters that are not up. */
  get down(): number[] {
    return this.#others.down;
  }

  /** The voters that are up, and run on the disk that is bound to them. This node may be one. */
  get liveVoters(): number[] {
    const { down, unbound } = this.#others;
    const absent = [...down, ...unbound, ...(this.#mayPropose() ? [] : [this.#shared.self.nodeId])];
    return votersOf(this.#group.view.configuration).filter((nodeId) => !absent.includes(nodeId));
  }

  /**
   * The voters whose lost disks have cost the group its quorum. These voters run on another disk than the configuration
   * records. The list is empty unless the remaining voters, even with those that are down, cannot be a quorum.
   */
  get lostTo(): number[] {
    const { leadership, view } = this.#group;
    const mayVote = new Set([...this.liveVoters, ...this.down]);
    if (view.historyId === 0 || leadership.isKnown || quorumSystem(view.configuration).isQuorum(mayVote))
      return [];
    return votersOf(view.configuration).filter((nodeId) => !mayVote.has(nodeId));
  }

  /**
   * The voters that the group lacks for a quorum, or undefined if it has one. A voter that is down for this node still
   * counts if another node leads and reaches it.
   */
  get waitsFor(): number[] | undefined {
    const { leadership, view } = this.#group;
    const { liveVoters } = this;
    const missing = votersOf(view.configuration).filter((nodeId) => !liveVoters.includes(nodeId));
    if (missing.length === 0 || quorumSystem(view.configuration).isQuorum(new Set(liveVoters)))
      return undefined;
    const { support } = this.#shared.liveness;
    const nowMs = this.#shared.clock.monotonicMs();
    const reached = missing.filter(
      (nodeId) =>
        !leadership.leads &&
        leadership.isKnown &&
        !leadership.isUp(nodeId) &&
        support.supports(view.leader, nodeId, nowMs),
    );
    return quorumSystem(view.configuration).isQuorum(new Set([...liveVoters, ...reached]))
      ? undefined
      : missing;
  }
}
