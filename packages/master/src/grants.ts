/**
 * The supporting side of each pair of nodes: which peers this node supports, at which epoch, and until when on its own
 * clock. While this node supports a peer, those of its groups that have fortified a leader there promise nothing to
 * other nodes (docs/internals/protocol.md, "Leases").
 *
 * An epoch is identified by this node's storageId and boot and a number, and is never reused. Every clock reading
 * passed in must have been taken after the input arrived.
 */

import type { Identity } from '@gaios/sm-base';
import type { Speaker } from '@gaios/core';
import type { PairMessageOf } from './pair-messages.ts';

/** An answer to a heartbeat. The peer may not have received it. */
interface Answered {
  readonly seq: number;
  readonly atMs: number;
}

interface Grant {
  readonly nodeId: number;
  storageId: string;
  boot: number;
  /** The highest seq received from this boot of the peer. */
  seq: number;
  /** 0: the peer is not supported. */
  epoch: number;
  /** On this node's clock. */
  untilMs: number;
  answered: Answered[];
  /** When the newest answer was sent that the peer is known to have received; -Infinity: none. */
  heardMs: number;
}

export type GrantEvent =
  | { readonly kind: 'granted'; readonly nodeId: number; readonly storageId: string; readonly epoch: number }
  | {
      readonly kind: 'withdrawn';
      readonly nodeId: number;
      readonly storageId: string;
      readonly why: 'expired' | 'restarted' | 'dropped';
    };

/** Answers remembered per peer. More are in flight only if answers take longer than support lasts. */
const ANSWERED_MAX = 256;

export class Grants {
  readonly #durationMs: number;
  readonly #onEvent: (event: GrantEvent) => void;
  readonly #grants = new Map<number, Grant>();
  /** Shared by all peers, so that an epoch names one grant of this boot. */
  #lastEpoch = 0;
  #open = false;

  constructor(durationMs: number, onEvent: (event: GrantEvent) => void) {
    this.#durationMs = durationMs;
    this.#onEvent = onEvent;
  }

  /** Allows grants. Call when the longest duration of support is on disk. */
  open(): void {
    this.#open = true;
  }

  /** From now on, no support is granted or extended. */
  close(): void {
    this.#open = false;
  }

  /** The epoch at which this peer is supported; 0: it is not. */
  epochOf({ nodeId, storageId }: Speaker): number {
    const grant = this.#grants.get(nodeId);
    return grant?.storageId === storageId ? grant.epoch : 0;
  }

  /** See `Support.answeredMs`. */
  answeredMs({ nodeId, storageId, boot }: Identity, seq: number): number {
    const grant = this.#grants.get(nodeId);
    return grant?.storageId === storageId && grant.boot === boot && grant.seq === seq
      ? grant.heardMs
      : -Infinity;
  }

  get supported(): number[] {
    return this.epochs.map(([nodeId]) => nodeId);
  }

  /** Whether this process has ever supported a peer. */
  get hasGranted(): boolean {
    return this.#lastEpoch > 0;
  }

  /** The supported peers, each with its epoch. */
  get epochs(): (readonly [nodeId: number, epoch: number])[] {
    const supported = [...this.#grants.values()].filter(({ epoch }) => epoch !== 0);
    return supported.map(({ nodeId, epoch }) => [nodeId, epoch] as const);
  }

  /** When the next grant expires; Infinity: there is none. */
  get deadlineMs(): number {
    let dueMs = Infinity;
    for (const { epoch, untilMs } of this.#grants.values()) if (epoch !== 0) dueMs = Math.min(dueMs, untilMs);
    return dueMs;
  }

  /** Returns the answer, or undefined if the heartbeat extends nothing and is not to be answered. */
  heartbeat(
    from: Identity,
    { seq, echo }: PairMessageOf<'Heartbeat'>,
    readingMs: number,
  ): PairMessageOf<'HeartbeatAnswer'> | undefined {
    const grant = this.#grantOf(from, readingMs);
    // Heartbeats of older boots and older seqs extend nothing: the peer counts its support from the time when it sent
    // the seq that is answered.
    if (grant === undefined || from.boot < grant.boot || seq <= grant.seq) return undefined;
    grant.seq = seq;
    this.#heard(grant, echo);
    // Expired support is never revived. A new grant gets a new epoch.
    if (grant.epoch !== 0 && readingMs >= grant.untilMs) this.#withdraw(grant, 'expired');
    // A peer that does not receive this node's answers is not supported. So a link that works in only one direction
    // keeps no leader in place.
    if (this.#open && readingMs - grant.heardMs <= this.#durationMs) this.#extend(grant, readingMs);
    grant.answered.push({ seq, atMs: readingMs });
    if (grant.answered.length > ANSWERED_MAX) grant.answered.shift();
    const { epoch } = grant;
    const durationMs = epoch === 0 ? 0 : grant.untilMs - readingMs;
    return { kind: 'HeartbeatAnswer', boot: from.boot, seq, epoch, durationMs };
  }

  /**
   * Extends support that is in force, without a heartbeat. That is safe, since it only binds this node for longer. The peer
   * relies on no more than what its heartbeats were answered.
   */
  prolong({ nodeId, storageId, boot }: Identity, readingMs: number): void {
    const grant = this.#grants.get(nodeId);
    if (grant?.storageId !== storageId || grant.boot !== boot || grant.epoch === 0) return;
    if (this.#open && readingMs < grant.untilMs) this.#extend(grant, readingMs);
  }

  /** Withdraws expired support. The epoch changes before any group acts on it. */
  expire(readingMs: number): void {
    for (const grant of this.#grants.values()) {
      if (grant.epoch !== 0 && readingMs >= grant.untilMs) this.#withdraw(grant, 'expired');
    }
  }

  /** The peer has confirmed that it no longer relies on this epoch. */
  dropped({ nodeId, storageId }: Identity, epoch: number): void {
    const grant = this.#grants.get(nodeId);
    if (grant?.storageId !== storageId || grant.epoch !== epoch || epoch === 0) return;
    this.#withdraw(grant, 'dropped');
  }

  #grantOf(from: Identity, readingMs: number): Grant | undefined {
    const { nodeId, storageId, boot } = from;
    const known = this.#grants.get(nodeId);
    if (known !== undefined && known.storageId === storageId) {
      // The process that relied on the support has ended, since a data folder admits only one process at a time.
      if (boot > known.boot) this.#restarted(known, boot);
      return known;
    }
    // The peer has another disk. A process with its former disk may still run, so that support has to expire first.
    if (known !== undefined && known.epoch !== 0) {
      if (readingMs < known.untilMs) return undefined;
      this.#withdraw(known, 'expired');
    }
    const heardMs = -Infinity;
    const grant = { nodeId, storageId, boot, seq: 0, epoch: 0, untilMs: 0, answered: [], heardMs };
    this.#grants.set(nodeId, grant);
    return grant;
  }

  #restarted(grant: Grant, boot: number): void {
    if (grant.epoch !== 0) this.#withdraw(grant, 'restarted');
    grant.boot = boot;
    grant.seq = 0;
    grant.answered = [];
    grant.heardMs = -Infinity;
  }

  #heard(grant: Grant, echo: number): void {
    // `answered` is in order of seq, and holds only answers to this boot.
    while (grant.answered[0] !== undefined && grant.answered[0].seq <= echo) {
      const answered = grant.answered.shift();
      if (answered?.seq === echo) grant.heardMs = answered.atMs;
    }
  }

  #extend(grant: Grant, readingMs: number): void {
    const isNew = grant.epoch === 0;
    if (isNew) grant.epoch = ++this.#lastEpoch;
    grant.untilMs = readingMs + this.#durationMs;
    const { nodeId, storageId, epoch } = grant;
    if (isNew) this.#onEvent({ kind: 'granted', nodeId, storageId, epoch });
  }

  #withdraw(grant: Grant, why: 'expired' | 'restarted' | 'dropped'): void {
    grant.epoch = 0;
    this.#onEvent({ kind: 'withdrawn', nodeId: grant.nodeId, storageId: grant.storageId, why });
  }
}
