/**
 * Support between this node and each of its peers, as a pure state machine (docs/internals/protocol.md, "Leases"). Its
 * inputs are messages and clock readings. Its outputs are messages, records for the disk, and events. All groups of the
 * node read it as their `SupportTable`. Every clock reading must be fresh: taken after the input was received, and
 * before a heartbeat is sent.
 */

import type { Identity } from '@gaios/sm-base';
import type { HeldSupport, Speaker, SupportTable } from '@gaios/core';
import { Grants, type GrantEvent } from './grants.ts';
import { Holdings, type HoldingEvent } from './holdings.ts';
import { encodeNodeRecord, type NodeRecord } from './node-record.ts';
import type { PairMessage, PairMessageKind, PairMessageOf } from './pair-messages.ts';

export interface SupportOptions {
  readonly self: Identity;
  /** For how long this node supports a peer after each heartbeat. */
  readonly durationMs: number;
  /** How much the rate of any node's clock may differ from true time, in parts per million. */
  readonly driftPpm: number;
  /**
   * For how long this node's clock may have stood still, with the machine asleep, before it is noticed, ms; default 0.
   */
  readonly slackMs?: number;
  /** The record that the storage holds. */
  readonly record: NodeRecord;
  /** Monotonic clock reading taken after the process had started. */
  readonly startMs: number;
}

export type SupportEvent =
  | GrantEvent
  | HoldingEvent
  /**
   * A clean stop is complete: no peer relies on this node's support any more. If the node has ever supported a peer,
   * the clean stop is recorded on disk.
   */
  | { readonly kind: 'stoppedCleanly' }
  /** The set of nodes that a peer supports has changed. */
  | { readonly kind: 'supports'; readonly nodeId: number };

export interface PairSend {
  readonly to: number;
  readonly message: PairMessage;
}

export interface SupportEffects {
  readonly sends: readonly PairSend[];
  readonly events: readonly SupportEvent[];
  /** A record to store. Call `persisted` when it is durable. */
  readonly record: Uint8Array | undefined;
}

type Handlers = {
  readonly [K in PairMessageKind]: (from: Identity, message: PairMessageOf<K>, readingMs: number) => void;
};

interface Supports {
  readonly nodes: ReadonlySet<number>;
  readonly atMs: number;
}

export class Support implements SupportTable {
  readonly durationMs: number;
  /**
   * Until this time after a start, the node refuses every candidate except the owner of its last promise, because it
   * may have supported that node before the restart.
   */
  readonly restartUntilMs: number;
  readonly #options: SupportOptions;
  readonly #grants: Grants;
  readonly #holdings: Holdings;
  readonly #supports = new Map<number, Supports>();
  #seq = 0;
  #stopping: 'no' | 'dropping' | 'storing' | 'stopped' = 'no';
  #sends: PairSend[] = [];
  #events: SupportEvent[] = [];
  #record: Uint8Array | undefined;
  /** The longest duration of support that the disk records, once all pending records are written. */
  #storedMs: number;
  /** The number of records that `take` has returned and that are not on disk yet. */
  #unstored = 0;

  constructor(options: SupportOptions) {
    const { durationMs, driftPpm, slackMs = 0, record, startMs, self } = options;
    this.#options = options;
    this.durationMs = durationMs;
    const tell = (event: SupportEvent): void => void this.#events.push(event);
    this.#grants = new Grants(durationMs, tell);
    this.#holdings = new Holdings(driftPpm, slackMs, tell);
    // Unless the last stop was clean, wait out the stored duration of support. The configured duration may be shorter
    // than what was granted before the restart.
    const wasClean = record.cleanBoot > 0 && record.cleanBoot === self.boot - 1;
    this.restartUntilMs = wasClean ? startMs : startMs + record.longestMs;
    this.#storedMs = Math.max(record.longestMs, durationMs);
    if (record.longestMs >= durationMs) this.#grants.open();
    else this.#record = encodeNodeRecord({ longestMs: durationMs, cleanBoot: record.cleanBoot });
  }

  granted(peer: Speaker): number {
    return this.#grants.epochOf(peer);
  }

  held(nodeId: number): HeldSupport | undefined {
    return this.#holdings.get(nodeId);
  }

  get supported(): readonly number[] {
    return this.#grants.supported;
  }

  /**
   * Whether `peer` supports `nodeId`, according to the peer's last heartbeat. Returns undefined if there was no recent
   * heartbeat.
   */
  supports(peer: number, nodeId: number, readingMs: number): boolean | undefined {
    const known = this.#supports.get(peer);
    if (known === undefined || readingMs - known.atMs > this.durationMs) return undefined;
    return known.nodes.has(nodeId);
  }

  /**
   * Returns a lower bound for the time at which the peer sent its heartbeat `seq`: the time at which this node sent the
   * answer that the heartbeat echoes. Returns -Infinity if the heartbeat echoes no answer, or is not the peer's newest.
   */
  answeredMs(from: Identity, seq: number): number {
    return this.#grants.answeredMs(from, seq);
  }

  /** When `tick` has to be called. */
  get deadlineMs(): number {
    const mayEnd = this.#stopping === 'dropping' && this.#grants.supported.length === 0;
    const stopMs = mayEnd || this.#remembersMore ? this.restartUntilMs : Infinity;
    return Math.min(this.#grants.deadlineMs, this.#holdings.deadlineMs, stopMs);
  }

  /**
   * Sends a heartbeat to each of these peers. `readingMs` must have been read before the sending. `commits` is the
   * commit counter of this node's disk. For `wallMs` and `agreedMs`, see `Heartbeat`.
   */
  beat(peers: readonly number[], readingMs: number, commits = 0, wallMs?: number, agreedMs?: number): void {
    const seq = ++this.#seq;
    this.#holdings.sending(seq, readingMs);
    const supports = this.#grants.supported;
    for (const to of peers) {
      const echoAgeMs = this.#holdings.echoAgeMs(to, readingMs);
      const clock =
        wallMs === undefined ? {} : { wallMs, agreedMs, echoAgeMs: echoAgeMs > 0 ? echoAgeMs : undefined };
      this.#send(to, {
        kind: 'Heartbeat',
        seq,
        echo: this.#holdings.echoTo(to),
        supports,
        commits,
        ...clock,
      });
    }
    if (this.#stopping === 'dropping') this.#askToDrop();
  }

  receive(from: Identity, message: PairMessage, readingMs: number): void {
    (this.#handlers[message.kind] as (from: Identity, message: PairMessage, readingMs: number) => void)(
      from,
      message,
      readingMs,
    );
    this.#settle(readingMs);
  }

  /**
   * Extends the support for a peer without a heartbeat. Call this when the peer has shown by other means that it is
   * alive and hears this node, since its heartbeats may be queued behind data.
   */
  prolong(from: Identity, readingMs: number): void {
    this.#grants.prolong(from, readingMs);
  }

  /**
   * Ends the support that has expired, in both directions. After a pause of the process, call this only when the
   * messages that were waiting have been received.
   */
  tick(readingMs: number): void {
    this.#grants.expire(readingMs);
    this.#holdings.lapse(readingMs);
    this.#forget(readingMs);
    this.#settle(readingMs);
  }

  /**
   * Discards all support that this node holds. Call this after the computer was suspended, since the monotonic clock
   * has missed that time.
   */
  suspended(): void {
    this.#holdings.clear();
  }

  /** Begins a clean stop: grants nothing more, and asks the supported peers to stop relying on this node. */
  stop(readingMs: number): void {
    if (this.#stopping !== 'no') return;
    this.#stopping = 'dropping';
    this.#grants.close();
    this.#askToDrop();
    this.#settle(readingMs);
  }

  /** Call this when a record that `take` returned is on disk. Records must become durable in order. */
  persisted(): void {
    this.#unstored--;
    if (this.#stopping === 'storing') {
      if (this.#unstored > 0 || this.#record !== undefined) return;
      this.#stopped();
    } else if (this.#stopping === 'no') {
      this.#grants.open();
    }
  }

  take(): SupportEffects {
    const effects = { sends: this.#sends, events: this.#events, record: this.#record };
    this.#sends = [];
    this.#events = [];
    if (this.#record !== undefined) this.#unstored++;
    this.#record = undefined;
    return effects;
  }

  readonly #handlers: Handlers = {
    Heartbeat: (from, message, readingMs) => {
      const answer = this.#grants.heartbeat(from, message, readingMs);
      if (answer === undefined) return;
      this.#send(from.nodeId, answer);
      this.#heardSupports(from.nodeId, message.supports, readingMs);
    },
    HeartbeatAnswer: (from, message, readingMs) => {
      // Ignore an answer to an earlier boot of this node, which had sent the same seq at another time.
      if (message.boot === this.#options.self.boot) this.#holdings.answer(from, message, readingMs);
    },
    DropSupport: (from, { epoch }) => {
      this.#holdings.drop(from, epoch);
      this.#send(from.nodeId, { kind: 'SupportDropped', boot: from.boot, epoch });
    },
    SupportDropped: (from, { boot, epoch }) => {
      if (boot === this.#options.self.boot) this.#grants.dropped(from, epoch);
    },
  };

  #heardSupports(nodeId: number, supports: readonly number[], readingMs: number): void {
    const before = this.#supports.get(nodeId)?.nodes;
    const nodes = new Set(supports);
    this.#supports.set(nodeId, { nodes, atMs: readingMs });
    const same = before !== undefined && before.size === nodes.size && supports.every((id) => before.has(id));
    if (!same) this.#events.push({ kind: 'supports', nodeId });
  }

  #askToDrop(): void {
    for (const [nodeId, epoch] of this.#grants.epochs) this.#send(nodeId, { kind: 'DropSupport', epoch });
  }

  /**
   * Completes a clean stop once all support that this node gave is dropped or has expired. It records that on disk, so
   * that the next start need not wait for old support to expire.
   *
   * If this process has never supported a peer, it writes nothing. Otherwise an old copy of a disk, which all peers
   * refuse, would gain commits with each stop, until the peers no longer recognise it as a copy
   * (docs/internals/protocol.md, "Restored copies of a disk").
   */
  #settle(readingMs: number): void {
    if (this.#stopping !== 'dropping' || this.#grants.supported.length > 0) return;
    if (!this.#grants.hasGranted) return this.#stopped();
    // If the stop before this start was not clean, the support granted before it has to expire, too.
    if (readingMs < this.restartUntilMs) return;
    const { self, durationMs } = this.#options;
    this.#stopping = 'storing';
    this.#record = encodeNodeRecord({ longestMs: durationMs, cleanBoot: self.boot });
  }

  #stopped(): void {
    this.#stopping = 'stopped';
    this.#events.push({ kind: 'stoppedCleanly' });
  }

  /** Whether the disk records a longer duration of support than this process grants. */
  get #remembersMore(): boolean {
    return this.#stopping === 'no' && this.#storedMs > this.durationMs;
  }

  /**
   * Lowers the stored duration of support to the duration that this process grants, once the support of earlier
   * processes has expired. The next start then has a shorter wait. A crash before the record is on disk only makes that
   * wait longer.
   */
  #forget(readingMs: number): void {
    const { durationMs, record } = this.#options;
    if (!this.#remembersMore || readingMs < this.restartUntilMs) return;
    this.#storedMs = durationMs;
    this.#record = encodeNodeRecord({ longestMs: durationMs, cleanBoot: record.cleanBoot });
  }

  #send(to: number, message: PairMessage): void {
    this.#sends.push({ to, message });
  }
}
