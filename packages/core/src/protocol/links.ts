/**
 * What a replica knows about the network links to its peers, so that it does not mistake a slow message for a lost one.
 * The links are not part of the public `ReplicaOptions`, because they are internal wiring between the core and the
 * engine.
 */

import type { ReplicaOptions } from './replica-api.ts';

type WithValues = 'Accept' | 'PrepareReply' | 'SendLearnValue';

export interface GroupLinks {
  /** The longest round trip to a live peer, ms. */
  readonly roundTripMs: number;
  /** Whether that node's answers to heartbeats are overdue, although data keeps passing the link. */
  isCongested(nodeId: number): boolean;
  /** Whether large messages of this group and kind are on their way to that node. */
  isSending(nodeId: number, kind: WithValues): boolean;
  /** Whether large messages of this group and kind are on their way from that node. */
  isReceiving(nodeId: number, kind: WithValues): boolean;
}

export interface LinkedOptions extends ReplicaOptions {
  readonly links?: GroupLinks;
}

export const NO_LINKS: GroupLinks = {
  roundTripMs: 0,
  isCongested: () => false,
  isSending: () => false,
  isReceiving: () => false,
};

export const linksOf = ({ links = NO_LINKS }: LinkedOptions): GroupLinks => links;

/**
 * Returns how long to wait for an answer that needs `roundTrips` round trips. That is `waitMs`, or, on slow links, the
 * time for those round trips plus half a round trip.
 */
export const answerMs = ({ roundTripMs }: GroupLinks, waitMs: number, roundTrips = 1): number =>
  Math.max(waitMs, Math.floor((roundTrips + 1 / 2) * roundTripMs));
