/**
 * The giving side of support: which peers this node supports, at which epoch, and until when on its own clock. Support
 * is a time-limited promise not to help replace the peer's leaders. While this node supports a peer, each of its
 * replicas that has fortified a leader on that peer promises nothing to other nodes (docs/internals/protocol.md,
 * "Leases").
 *
 * An epoch is an unbroken period of support. It is identified by this node's storageId, its boot and a number, and is
 * never reused. Every clock reading passed in must have been taken after the input arrived.
 */

import type { Identity } from '@gaios/sm-base';
import type { Speaker } from '@gaios/core';
import type { PairMessageOf } from './pair-messages.ts';

/** Records when this node answered a heartbeat. The peer may not have received the answer. */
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
  /** The current epoch of the support, or 0 if the peer is not supported. */
  epoch: number;
  /** When the support expires, on this node's clock. */
  untilMs: number;
  answered: Answered[];
  /** When this node sent the newest answer that the peer is known to have received; -Infinity if there is none. */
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

/**
 * The most answers that are remembered for each peer. More are in flight only if answers take longer than support
 * lasts.
 */
const ANSWERED_MAX = 256;

export class Grants {
  readonly #durationMs: number;
  readonly #onEvent: (event: GrantEvent) => void;
  readonly #grants = new Map<number, Grant>();
  /**
   * The last epoch number that was given out. All peers share the counter, so that an epoch names one grant of this
   * boot.
   */
  #lastEpoch = 0;
  #open = false;

  constructor(durationMs: number, onEvent: (event: GrantEvent) => void) {
    this.#durationMs = durationMs;
    this.#onEvent = onEvent;
  }

  /** Allows this node to grant support. Call this once the longest duration of support is on disk. */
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

  /**
   * Handles a peer's heartbeat, which grants or extends support for the peer. Returns the answer to send, or undefined
   * if the heartbeat must be ignored.
   */
  heartbeat(
    from: Identity,
    { seq, echo }: PairMessageOf<'Heartbeat'>,
    readingMs: number,
  ): PairMessageOf<'HeartbeatAnswer'> | undefined {
    const grant = this.#grantOf(from, readingMs);
    // Ignore a heartbeat of an older boot, or with an old seq. It must extend nothing, because the peer counts its
    // support from the time when it sent the seq that is answered.
    if (grant === undefined || from.boot < grant.boot || seq <= grant.seq) return undefined;
    grant.seq = seq;
    this.#heard(grant, echo);
    // Expired support is never revived. A new grant gets a new epoch.
    if (grant.epoch !== 0 && readingMs >= grant.untilMs) this.#withdraw(grant, 'expired');
    // Extend the support only if the peer has recently shown that it receives this node's answers. Otherwise a link
    // that works in only one direction could keep a leader in place.
    if (this.#open && readingMs - grant.heardMs <= this.#durationMs) this.#extend(grant, readingMs);
    grant.answered.push({ seq, atMs: readingMs });
    if (grant.answered.length > ANSWERED_MAX) grant.answered.shift();
    const { epoch } = grant;
    const durationMs = epoch === 0 ? 0 : grant.untilMs - readingMs;
    return { kind: 'HeartbeatAnswer', boot: from.boot, seq, epoch, durationMs };
  }

  /**
   * Extends support that is in force, without a heartbeat. That is safe, since it only commits this node for longer.
   * The peer still relies only on the durations in the answers to its heartbeats.
   */
  prolong({ nodeId, storageId, boot }: Identity, readingMs: number): void {
    const grant = this.#grants.get(nodeId);
    if (grant?.storageId !== storageId || grant.boot !== boot || grant.epoch === 0) return;
    if (this.#open && readingMs < grant.untilMs) this.#extend(grant, readingMs);
  }

  /** Withdraws expired support. The epoch ends here, before any group acts on the expiry. */
  expire(readingMs: number): void {
    for (const grant of this.#grants.values()) {
      if (grant.epoch !== 0 && readingMs >= grant.untilMs) this.#withdraw(grant, 'expired');
    }
  }

  /** Withdraws the support early, because the peer has confirmed that it no longer relies on this epoch. */
  dropped({ nodeId, storageId }: Identity, epoch: number): void {
    const grant = this.#grants.get(nodeId);
    if (grant?.storageId !== storageId || grant.epoch !== epoch || epoch === 0) return;
    this.#withdraw(grant, 'dropped');
  }

  #grantOf(from: Identity, readingMs: number): Grant | undefined {
    const { nodeId, storageId, boot } = from;
    const known = this.#grants.get(nodeId);
    if (known !== undefined && known.storageId === storageId) {
      // If the peer has restarted, end its old support at once. The process that relied on the support has ended, since
      // a data folder admits only one process at a time.
      if (boot > known.boot) this.#restarted(known, boot);
      return known;
    }
    // The peer is new, or has another disk. Grant nothing to a new disk until the support for the old disk has expired,
    // since a process with the old disk may still run.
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
    // Drop the answers up to the echoed one, and note when that one was sent. `answered` is in order of seq, and holds
    // only answers to the peer's current boot.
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
