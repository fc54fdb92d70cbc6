/** What the heartbeats and their answers show about the link to each peer: its round trip, and whether it is lossy. */

import type { Transport } from '@gaios/sm-base';
import { encodePayload } from '@gaios/proto';
import { LinkLoss } from './link-loss.ts';
import { RoundTrips } from './round-trips.ts';
import type { Telemetry } from '../api/telemetry.ts';

interface LinkQualityParts {
  readonly transport: Pick<Transport, 'send'>;
  readonly telemetry: Pick<Telemetry, 'observe'>;
  readonly limits: { readonly heartbeatIntervalMs: number; readonly electionTimeoutMs: number };
  /** Whether large values are on their way to that peer. */
  readonly isSendingBulk: (nodeId: number) => boolean;
}

interface Heartbeats {
  readonly nodeIds: readonly number[];
  readonly isBeating: boolean;
  isUp(nodeId: number): boolean;
}

/**
 * If this node sends its heartbeats late by more than this share of the interval, it was too busy to notice answers in
 * time.
 */
const LATE_SHARE = 1 / 4;

export class LinkQuality {
  readonly loss = new LinkLoss();
  readonly roundTrips: RoundTrips;
  /** The longest round trip to a peer that is up, as of the last heartbeat. */
  roundTripMs = 0;
  readonly #parts: LinkQualityParts;
  /** Whether the last heartbeats left on time. If not, this process is too busy to judge its links by their answers. */
  #isPunctual = true;

  constructor(parts: LinkQualityParts) {
    this.#parts = parts;
    this.roundTrips = new RoundTrips(parts.telemetry, parts.limits);
  }

  /** Returns the round trip of the last heartbeat that the peer has answered, or Infinity if it has answered none. */
  roundTripTo(nodeId: number): number {
    return this.roundTrips.lastMs(nodeId) ?? Infinity;
  }

  /**
   * Whether the peer's answers are late, and not because this process is busy. `waitedMs` is how long this node has
   * been waiting for an outstanding acknowledgement.
   */
  isLate(nodeId: number, waitedMs: number): boolean {
    return this.#isPunctual && this.roundTrips.isLate(nodeId, waitedMs);
  }

  /**
   * Updates the measurements at the end of a heartbeat interval, which has ended `lateMs` after it was due. It also
   * tells the peer of each lossy link which nodes this node reaches without loss. If that peer leads, it can then give
   * up the lead.
   */
  review(peers: Heartbeats, lateMs: number): void {
    const { limits, transport } = this.#parts;
    this.#isPunctual = lateMs <= limits.heartbeatIntervalMs * LATE_SHARE;
    const roundTrips = peers.nodeIds.map(
      (nodeId) => (peers.isUp(nodeId) && this.roundTrips.lastMs(nodeId)) || 0,
    );
    this.roundTripMs = Math.min(Math.max(0, ...roundTrips), limits.electionTimeoutMs);
    const isWatching = this.#isPunctual && peers.isBeating;
    // Do not count loss while this node sends large values. On a narrow link, heartbeats wait behind those values, so
    // the link is judged by its rate instead.
    this.loss.endInterval((nodeId) => isWatching && !this.#parts.isSendingBulk(nodeId));
    for (const to of this.loss.lossy) {
      const nodeIds = this.loss.steady;
      if (nodeIds.length > 0 && peers.isUp(to))
        transport.send(
          to,
          'consensus',
          encodePayload({ kind: 'links', message: { kind: 'SteadyLinks', nodeIds } }),
        );
    }
  }
}
