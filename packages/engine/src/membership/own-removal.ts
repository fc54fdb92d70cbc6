/**
 * Tracks whether this node knows that it was removed from a group. The replica's state never changes again after that,
 * so it answers no read.
 *
 * The node's own log is not enough to tell. The members may have deleted the part of the log with the removal, and
 * after a while they refuse the node's connections. A log may also show the removal of an earlier disk or replica of
 * this node, although the node was added again.
 */

import { memberOf, membersOf, type Configuration, type ReplicaView } from '@gaios/core';
import { isRemoval } from './removal-notices.ts';

export interface RemovedGroup {
  readonly view: Pick<ReplicaView, 'configuration' | 'isJoining'>;
  /** The log lists this disk among the former disks, and this node is not a member. */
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

  /**
   * Notes whether the configuration that a peer has `sent` removes this node. `current` is the one that this node has
   * executed.
   */
  told(current: Configuration, sent: Configuration): void {
    // Detect no removal before instance 1, since the members are then only those of the options.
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
