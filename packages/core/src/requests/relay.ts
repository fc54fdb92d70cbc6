/**
 * Lets this node use a leader that it cannot reach, through a peer that follows the leader. For example, if only the
 * links A-B and B-C work and A leads, then C relays through B. A relay is one hop long, and carries proposals
 * (`SendNewValue`) and requests for read indexes (`AskForReadIndex`).
 *
 * A node without a leader hears from its peers whom they follow. It only uses a peer that has named a leader, so that
 * proposals do not count as sent although nobody could have taken them. A relayed message names its origin and is never
 * relayed again. The leader's answer returns by the same way.
 */

import type { ReplicaState } from '../state/state.ts';

export class Relay {
  readonly #state: ReplicaState;

  constructor(state: ReplicaState) {
    this.#state = state;
  }

  /**
   * Makes a peer the relay if this node has no leader and the peer follows a third node. `followed` is the peer's
   * leader, or 0. Peers report it in their answers to the inquiries and dry runs of a node without a leader.
   */
  heard(peer: number, followed: number, self: number): void {
    const { relay, leader } = this.#state;
    const isWay = leader.nodeId === 0 && followed !== 0 && followed !== self && followed !== peer;
    if (isWay) relay.via = peer;
    else this.forget(peer);
  }

  /** The peer to use in place of a leader; 0: there is a leader, or no relay. */
  get via(): number {
    const { relay, leader, proposer, alive } = this.#state;
    const isNeeded = leader.nodeId === 0 && proposer.role !== 'leader';
    return isNeeded && alive.has(relay.via) ? relay.via : 0;
  }

  /**
   * Stops using this peer as a relay, because it follows nobody, or because this node has a leader again. A later
   * inquiry may find another relay.
   */
  forget(peer = this.#state.relay.via): void {
    const { relay } = this.#state;
    if (relay.via === peer) relay.via = 0;
  }

  /** The leader to which a message of this peer may be passed on; 0: none. Never the peer itself. */
  leaderFor(from: number): number {
    const { leader, proposer, alive } = this.#state;
    const isFollower = proposer.role !== 'leader' && leader.nodeId !== from;
    return isFollower && alive.has(leader.nodeId) ? leader.nodeId : 0;
  }
}
