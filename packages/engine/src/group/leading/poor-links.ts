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
  /**
   * Describes the last time that this node gave up the lead because of its links: its ballot then, the time by which
   * the others should have elected a new leader, and the time until which it does not ask for the lead.
   */
  #outreached:
    { readonly ballot: number; readonly electedMs: number; readonly restsUntilMs: number } | undefined;

  constructor(leadership: Leadership, group: LedGroup, shared: GroupShared) {
    this.#leadership = leadership;
    this.#group = group;
    this.#shared = shared;
  }

  /** Whether this node needs at least one of these peers to reach a quorum. */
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
    // Also count a voter that only a peer reaches. It may seem down here just because of this node's own links.
    const others = votersOf(configuration).filter(
      (nodeId) =>
        nodeId !== self.nodeId && (this.#leadership.isUp(nodeId) || liveness.isReachedByPeer(nodeId)),
    );
    return quorumSystem(configuration).isQuorum(new Set(others)) ? others : [];
  }

  /**
   * Gives up the lead if a voter has shown better links. `nodeIds` is that voter, followed by the nodes that it reaches
   * well.
   *
   * Invariant: a leader is judged by what it gets chosen. It gives up if it needs a lossy, full or slow link for its
   * quorum, and a quorum without it has good links. It does not hand over, which would need the poor links. The others
   * hold an election instead.
   *
   * All calls fail at a voter whose link to the leader is stuck. So even a leader that has a quorum gives up, if
   * another node reaches that voter. It does not hand over then either, since its other links may be about to get
   * stuck, too.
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
   * Whether this node ignores the candidates to which its link is poor. It does so during the election that follows its
   * giving up. It may know more of the log than those candidates, and they would wait to learn that part over the poor
   * link. Ignoring them is safe: the other voters are a quorum, so they hold all that was chosen.
   */
  get abstains(): boolean {
    return (
      this.#outreached?.ballot === this.#leadership.view.ballot &&
      this.#leadership.nowMs() < this.#outreached.electedMs
    );
  }
}
