/** Gives up the lead of a group if other voters have better links than this node (links/link-comparison.ts). */

import { quorumSystem, votersOf } from '@gaios/core';
import type { Judged, PoorPeers } from '../../links/link-comparison.ts';
import type { GroupShared } from '../types.ts';
import { PRIORITY_MAX } from '../../api/limits.ts';
import { NOT_STANDING, RESTING, type Leadership, type LedGroup } from './types.ts';

export class PoorLinks implements Judged {
  readonly #leadership: Leadership;
  readonly #group: LedGroup;
  readonly #shared: GroupShared;
  /** The last reign that this node gave up because of its links. By `electedMs`, the others should have a new leader. */
  #outreached:
    { readonly ballot: number; readonly electedMs: number; readonly restsUntilMs: number } | undefined;

  constructor(leadership: Leadership, group: LedGroup, shared: GroupShared) {
    this.#leadership = leadership;
    this.#group = group;
    this.#shared = shared;
  }

  /** Whether this node reaches no quorum without its links to these peers. */
  needs(poor: readonly number[]): boolean {
    if (poor.length === 0) return false;
    const { configuration } = this.#leadership.view;
    const reached = votersOf(configuration).filter(
      (id) => id === this.#shared.self.nodeId || (this.#leadership.isUp(id) && !poor.includes(id)),
    );
    return !quorumSystem(configuration).isQuorum(new Set(reached));
  }

  #votersAmong(nodeIds: readonly number[]): number[] {
    return votersOf(this.#leadership.view.configuration).filter((nodeId) => nodeIds.includes(nodeId));
  }

  rivals({ poor, stuck }: PoorPeers): readonly number[] {
    const isHampered = this.needs(poor) || this.#votersAmong(stuck).length > 0;
    if (!isHampered || this.wasOutreached) return [];
    const { configuration } = this.#leadership.view;
    const { liveness, self } = this.#shared;
    // A voter may be down here only because of this node's own links.
    const others = votersOf(configuration).filter(
      (nodeId) =>
        nodeId !== self.nodeId && (this.#leadership.isUp(nodeId) || liveness.isReachedByPeer(nodeId)),
    );
    return quorumSystem(configuration).isQuorum(new Set(others)) ? others : [];
  }

  /**
   * Invariant: a leader is judged by what it gets chosen. If it needs a link that is lossy, full or slow, and a quorum without
   * it has good links, it gives up. A hand-over would need the poor links, so the others hold an election.
   *
   * All calls at a voter behind a stuck link fail. So even a leader with a quorum gives up, if another node reaches that voter.
   * It does not hand over then either, since its other links may be about to get stuck, too.
   */
  outreachedBy(nodeIds: readonly number[], peers: PoorPeers): void {
    const { poor, stuck } = peers;
    const { configuration, ballot } = this.#leadership.view;
    const [first = 0, ...reached] = nodeIds;
    const isBetter =
      this.rivals(peers).includes(first) &&
      quorumSystem(configuration).isQuorum(new Set(nodeIds)) &&
      (this.needs(poor) || this.#votersAmong(stuck).every((nodeId) => reached.includes(nodeId)));
    if (!isBetter || this.#leadership.peerLags(first)) return;
    if (
      peers.mayPass &&
      this.#leadership.priorityOf(first) < this.#leadership.priorityOf(this.#shared.self.nodeId)
    )
      return;
    const facts = { groupIdx: this.#leadership.groupIdx, peers: poor };
    this.#shared.telemetry.log(
      'warn',
      'giving up the lead, because other voters have better links than this node',
      facts,
    );
    const { electionTimeoutMs, electionPriorityMs, campaignTimeoutMs, executeLagMs } =
      this.#shared.options.tuning;
    const electedMs =
      this.#leadership.nowMs() +
      NOT_STANDING * electionTimeoutMs +
      PRIORITY_MAX * electionPriorityMs +
      campaignTimeoutMs;
    this.#outreached = { ballot, electedMs, restsUntilMs: this.#leadership.nowMs() + RESTING * executeLagMs };
    this.#group.replica.drop(electedMs);
  }

  /** Whether this node has lately given up the lead because of its links. */
  get wasOutreached(): boolean {
    return this.#outreached !== undefined && this.#leadership.nowMs() < this.#outreached.restsUntilMs;
  }

  /**
   * Whether this node ignores candidates to which its link is poor. It may know more of the log than they do, and they would wait
   * to learn that over this link. The other voters are a quorum, so they hold all that was chosen.
   */
  get abstains(): boolean {
    return (
      this.#outreached?.ballot === this.#leadership.view.ballot &&
      this.#leadership.nowMs() < this.#outreached.electedMs
    );
  }
}
