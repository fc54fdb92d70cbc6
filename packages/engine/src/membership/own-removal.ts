/**
 * Whether this node knows that it was removed from a group. Its state then never changes again, so it answers no read.
 *
 * Its log alone is not enough. The removal may lie beyond what the members still keep, and after a while they no longer let
 * the node connect. And a log may show the removal of an earlier disk or replica of this node, which was added again.
 */

import { memberOf, membersOf, type Configuration, type ReplicaView } from '@gaios/core';
import { isRemoval } from './removal-notices.ts';

export interface RemovedGroup {
  readonly view: Pick<ReplicaView, 'configuration' | 'isJoining'>;
  /** The log has this disk among the former ones, and this node is no member. */
  readonly isRemoved: boolean;
  readonly leadership: { readonly isKnown: boolean };
}

export class OwnRemoval {
  readonly #group: RemovedGroup;
  readonly #nodeId: number;
  readonly #peers: { refusalBy(nodeId: number): string | undefined };
  /** The version of a configuration that a peer has sent, and that drops this node. 0: none. */
  #droppedAt = 0;

  constructor(group: RemovedGroup, nodeId: number, peers: { refusalBy(nodeId: number): string | undefined }) {
    this.#group = group;
    this.#nodeId = nodeId;
    this.#peers = peers;
  }

  get isKnown(): boolean {
    const { view, isRemoved, leadership } = this.#group;
    if (view.isJoining) return false;
    return isRemoved || this.#isDropped || (!leadership.isKnown && this.#isRefused);
  }

  /** A peer has sent its configuration. `current` is the one that this node has executed. */
  told(current: Configuration, sent: Configuration): void {
    // Before instance 1, the members are only what the options say.
    if (current.version === 0) return;
    if (isRemoval(current, sent, this.#nodeId)) this.#droppedAt = Math.max(this.#droppedAt, sent.version);
    else if (sent.version > this.#droppedAt && memberOf(sent, this.#nodeId) !== undefined)
      this.#droppedAt = 0;
  }

  get #isDropped(): boolean {
    if (this.#droppedAt === 0) return false;
    const { configuration } = this.#group.view;
    return configuration.version <= this.#droppedAt || memberOf(configuration, this.#nodeId) === undefined;
  }

  /** Whether a member refuses this node's connections with `removedReason` (identity/notices.ts). */
  get #isRefused(): boolean {
    const words = `node ${this.#nodeId} is removed.`;
    return membersOf(this.#group.view.configuration).some((nodeId) =>
      this.#peers.refusalBy(nodeId)?.includes(words),
    );
  }
}
