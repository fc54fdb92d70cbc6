/**
 * The receiving side of support: which peers support this node, at which epoch, and until when this node may rely on
 * that support. The expiry is on this node's own clock, and counts from the reading taken before the answered heartbeat
 * was sent.
 */

import type { Identity } from '@gaios/sm-base';
import type { HeldSupport } from '@gaios/core';
import { countedMs } from './drift.ts';
import type { PairMessageOf } from './pair-messages.ts';

interface Holding extends HeldSupport {
  untilMs: number;
  sentMs: number;
  /** Whether the event `lapsed` was already emitted for this support. */
  lapsed: boolean;
}

/** The seq of the latest heartbeat that a peer has answered, and when that answer arrived. */
interface Echo {
  readonly storageId: string;
  readonly boot: number;
  readonly seq: number;
  readonly atMs: number;
}

export type HoldingEvent =
  { readonly kind: 'held'; readonly nodeId: number } | { readonly kind: 'lapsed'; readonly nodeId: number };

/** How many sent heartbeats are remembered. An answer to an older heartbeat is ignored. */
const SENT_MAX = 256;

export class Holdings {
  readonly #driftPpm: number;
  readonly #slackMs: number;
  readonly #onEvent: (event: HoldingEvent) => void;
  readonly #held = new Map<number, Holding>();
  /** The recent heartbeats of this node: for each seq, the clock reading taken before the heartbeat was sent. */
  readonly #sent = new Map<number, number>();
  readonly #echoes = new Map<number, Echo>();
  /** The last epoch that each peer has withdrawn early. */
  readonly #dropped = new Map<number, Identity & { readonly epoch: number }>();

  /** `slackMs`: how long the clock may have stood still without anybody noticing. */
  constructor(driftPpm: number, slackMs: number, onEvent: (event: HoldingEvent) => void) {
    this.#driftPpm = driftPpm;
    this.#slackMs = slackMs;
    this.#onEvent = onEvent;
  }

  get(nodeId: number): HeldSupport | undefined {
    return this.#held.get(nodeId);
  }

  /** The `echo` for the next heartbeat to this peer. */
  echoTo(nodeId: number): number {
    return this.#echoes.get(nodeId)?.seq ?? 0;
  }

  /** The `echoAgeMs` for the next heartbeat to this peer. */
  echoAgeMs(nodeId: number, readingMs: number): number {
    return Math.floor(readingMs - (this.#echoes.get(nodeId)?.atMs ?? readingMs));
  }

  get deadlineMs(): number {
    let dueMs = Infinity;
    for (const { lapsed, untilMs } of this.#held.values()) if (!lapsed) dueMs = Math.min(dueMs, untilMs);
    return dueMs;
  }

  /** Records the time of a heartbeat that is about to be sent. The clock must have been read before the sending. */
  sending(seq: number, readingMs: number): void {
    this.#sent.set(seq, readingMs);
    this.#sent.delete(seq - SENT_MAX);
  }

  /** Handles an answer to a heartbeat of this boot. */
  answer(
    from: Identity,
    { seq, epoch, durationMs }: PairMessageOf<'HeartbeatAnswer'>,
    readingMs: number,
  ): void {
    const sentMs = this.#sent.get(seq);
    if (sentMs === undefined || this.#isOlder(from)) return;
    this.#echo(from, seq, readingMs);
    if (epoch === 0 || this.#wasDropped(from, epoch)) return;
    const known = this.#held.get(from.nodeId);
    const isSame = sameEpoch(known, from, epoch);
    // Ignore a late answer that names an earlier epoch, which has ended. Within one boot of the peer, epochs only grow.
    if (known !== undefined && !isSame && sameBoot(known, from) && epoch < known.epoch) return;
    const untilMs = sentMs + countedMs(durationMs, this.#driftPpm) - this.#slackMs;
    if (isSame && known !== undefined) {
      if (untilMs <= known.untilMs) return;
      const wasLapsed = known.lapsed;
      Object.assign(known, { untilMs, sentMs, lapsed: false });
      if (wasLapsed) this.#onEvent({ kind: 'held', nodeId: from.nodeId });
      return;
    }
    const { nodeId, storageId, boot } = from;
    this.#held.set(nodeId, { storageId, boot, epoch, sentMs, untilMs, lapsed: false });
    this.#onEvent({ kind: 'held', nodeId });
  }

  /** Handles a peer's early withdrawal of its support. From now on, this node does not rely on that epoch. */
  drop(from: Identity, epoch: number): void {
    this.#dropped.set(from.nodeId, { ...from, epoch });
    const known = this.#held.get(from.nodeId);
    if (known === undefined || !sameBoot(known, from) || known.epoch > epoch) return;
    this.#end(from.nodeId);
  }

  /**
   * Emits `lapsed` once for each support that has expired. Lease checks do not depend on this; they compare the times
   * themselves.
   */
  lapse(readingMs: number): void {
    for (const [nodeId, holding] of this.#held) {
      if (holding.lapsed || readingMs < holding.untilMs) continue;
      holding.lapsed = true;
      this.#onEvent({ kind: 'lapsed', nodeId });
    }
  }

  /**
   * Discards all support, and all heartbeats that are not answered yet. Call this when the clock has missed time, since
   * their expiry times are then wrong.
   */
  clear(): void {
    this.#sent.clear();
    for (const nodeId of this.#held.keys()) this.#end(nodeId);
  }

  #end(nodeId: number): void {
    const holding = this.#held.get(nodeId);
    this.#held.delete(nodeId);
    if (holding?.lapsed === false) this.#onEvent({ kind: 'lapsed', nodeId });
  }

  #echo({ nodeId, storageId, boot }: Identity, seq: number, atMs: number): void {
    const known = this.#echoes.get(nodeId);
    if (known?.storageId !== storageId || known.boot !== boot || known.seq < seq)
      this.#echoes.set(nodeId, { storageId, boot, seq, atMs });
  }

  #isOlder({ nodeId, storageId, boot }: Identity): boolean {
    const known = this.#echoes.get(nodeId);
    return known?.storageId === storageId && boot < known.boot;
  }

  #wasDropped(from: Identity, epoch: number): boolean {
    const dropped = this.#dropped.get(from.nodeId);
    return dropped !== undefined && sameBoot(dropped, from) && epoch <= dropped.epoch;
  }
}

const sameBoot = (
  a: { readonly storageId: string; readonly boot: number },
  b: { readonly storageId: string; readonly boot: number },
): boolean => a.storageId === b.storageId && a.boot === b.boot;

const sameEpoch = (known: HeldSupport | undefined, from: Identity, epoch: number): boolean =>
  known !== undefined && sameBoot(known, from) && known.epoch === epoch;
