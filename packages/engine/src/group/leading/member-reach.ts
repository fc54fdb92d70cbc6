/**
 * Hands a group over to a voter that is running a membership change, if that voter reaches a member which the leader
 * cannot reach.
 */

import { membersOf, quorumSystem, votersOf } from '@gaios/core';
import type { GroupShared } from '../types.ts';
import type { Leadership, LedGroup } from './types.ts';

/**
 * A node that runs a membership change asks the members for their facts in every heartbeat interval. After this many
 * intervals without a question, its change is taken to have ended.
 */
const ASKING = 3;

export class MemberReach {
  readonly #leadership: Leadership;
  readonly #group: LedGroup;
  readonly #shared: GroupShared;
  /**
   * The voter that is running a membership change, and reaches a member that this leader does not. It has the times of
   * its first and its latest question.
   */
  #asker: { readonly nodeId: number; readonly sinceMs: number; readonly lastMs: number } | undefined;

  constructor(leadership: Leadership, group: LedGroup, shared: GroupShared) {
    this.#leadership = leadership;
    this.#group = group;
    this.#shared = shared;
  }

  /**
   * Notes that a node has asked for facts, as it does while it runs a membership change. Suppose that the node is a
   * voter, and reaches a member which the leader cannot reach. Once that has lasted for an election timeout, the leader
   * hands over to the voter. Otherwise the change might wait for ever for that member's support, or for the binding of
   * its disk.
   */
  askedBy(nodeId: number): void {
    const { heartbeatIntervalMs, electionTimeoutMs } = this.#group.tuning;
    const nowMs = this.#leadership.nowMs();
    if (nowMs > (this.#asker?.lastMs ?? Infinity) + ASKING * heartbeatIntervalMs) this.#asker = undefined;
    const { nodeId: asker = nodeId, sinceMs = nowMs } = this.#asker ?? {};
    if (asker !== nodeId || !this.#leadership.leads || !this.#reachesFurther(nodeId)) return;
    this.#asker = { nodeId, sinceMs, lastMs: nowMs };
    if (nowMs < sinceMs + electionTimeoutMs || this.#leadership.view.transferTo !== 0) return;
    if (
      this.#leadership.peerLags(nodeId) ||
      this.#leadership.laggards().includes(nodeId) ||
      !this.#leadership.transfer(nodeId)
    )
      return;
    this.#asker = undefined;
    const facts = { groupIdx: this.#leadership.groupIdx, to: nodeId };
    this.#shared.telemetry.log(
      'info',
      'handing a group over, because this node cannot reach a member',
      facts,
    );
  }

  /** Whether that node is a voter that reaches a quorum, and a member that this node does not reach. */
  #reachesFurther(nodeId: number): boolean {
    const { liveness, self } = this.#shared;
    const { configuration } = this.#leadership.view;
    const reached = membersOf(configuration).filter(
      (id) => id === nodeId || liveness.support.supports(nodeId, id, this.#leadership.nowMs()) === true,
    );
    return (
      reached.some((id) => id !== self.nodeId && !this.#leadership.isUp(id)) &&
      votersOf(configuration).includes(nodeId) &&
      quorumSystem(configuration).isQuorum(new Set(reached))
    );
  }
}
