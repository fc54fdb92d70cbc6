/**
 * Tells a node at once that it was removed from a group, with the present members (docs/membership.md). Every member
 * does so when it executes the change, and again whenever the disk that lost its binding reconnects or proposes. The leader sends
 * nothing to a removed node, which would otherwise believe that it is a member until it missed its leader. The notice
 * ends the node's reads (own-removal.ts), and makes it ask for the log, in which it executes its own removal.
 */

import { membersOf, memberOf, type Configuration, type Speaker } from '@gaios/core';
import type { MemberProbeHost } from './member-probe.ts';

type NoticesHost = Pick<MemberProbeHost, 'self' | 'speaker'>;

export class RemovalNotices {
  readonly #host: NoticesHost;
  /** Sends the node the configuration that is executed here. */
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

  /** The peer has connected, or has sent proposals. */
  heard(configuration: Configuration, { nodeId, storageId }: Speaker): void {
    const wasBound = configuration.formerDisks?.includes(storageId) === true;
    if (wasBound && this.#isGone(configuration, nodeId)) this.#tell(nodeId);
  }

  /** Only a member can tell whether another node was removed. */
  #isGone(configuration: Configuration, nodeId: number): boolean {
    const { nodeId: self } = this.#host.self;
    return memberOf(configuration, self) !== undefined && memberOf(configuration, nodeId) === undefined;
  }
}

/** Whether a configuration that is newer than the executed one no longer contains this node. */
export const isRemoval = (known: Configuration, told: Configuration, nodeId: number): boolean =>
  told.version > known.version &&
  memberOf(known, nodeId) !== undefined &&
  memberOf(told, nodeId) === undefined;
