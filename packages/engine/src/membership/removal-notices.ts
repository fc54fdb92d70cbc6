/**
 * Tells a node at once that it was removed from a group, by sending it the present members (docs/membership.md). Every
 * member sends this notice when it executes the change, and again whenever the removed disk reconnects or proposes. The
 * leader replicates nothing to a removed node. So without the notice, the node would believe that it is a member until
 * it noticed the leader's silence. The notice ends the node's reads (own-removal.ts), and makes it ask for the log, in
 * which it executes its own removal.
 */

import { membersOf, memberOf, type Configuration, type Speaker } from '@gaios/core';
import type { MemberProbeHost } from './member-probe.ts';

type NoticesHost = Pick<MemberProbeHost, 'self' | 'speaker'>;

export class RemovalNotices {
  readonly #host: NoticesHost;
  /** Sends a node the configuration that this node has executed. */
  readonly #tell: (nodeId: number) => void;
  #members: readonly number[] = [];

  constructor(host: NoticesHost, tell: (nodeId: number) => void) {
    this.#host = host;
    this.#tell = tell;
  }

  configured(configuration: Configuration): void {
    const before = this.#members;
    this.#members = membersOf(configuration);
    for (const nodeId of before) {
      if (this.#isGone(configuration, nodeId) && this.#host.speaker(nodeId) !== undefined) {
        this.#tell(nodeId);
      }
    }
  }

  /**
   * Sends the notice again if the peer has a former disk, and is not a member. Called when a peer connects or sends
   * proposals.
   */
  heard(configuration: Configuration, { nodeId, storageId }: Speaker): void {
    const wasBound = configuration.formerDisks?.includes(storageId) === true;
    if (wasBound && this.#isGone(configuration, nodeId)) this.#tell(nodeId);
  }

  /**
   * Whether the node `nodeId` is not a member. It is false if this node is no member itself, since only a member can
   * tell.
   */
  #isGone(configuration: Configuration, nodeId: number): boolean {
    const { nodeId: self } = this.#host.self;
    return memberOf(configuration, self) !== undefined && memberOf(configuration, nodeId) === undefined;
  }
}

/**
 * Whether `told`, a peer's configuration, is newer than the executed configuration `known`, and removes the node from
 * it.
 */
export const isRemoval = (known: Configuration, told: Configuration, nodeId: number): boolean =>
  told.version > known.version &&
  memberOf(known, nodeId) !== undefined &&
  memberOf(told, nodeId) === undefined;
