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
  /** No peer relies on this node's support any more. If it has ever supported a peer, this is on disk. */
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
  /** Until then, this node is bound to the owner of its last promise. */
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
  /** The longest support according to the disk, once all records are stored. */
  #storedMs: number;
  /** Records that were handed over and are not on disk yet. */
  #unstored = 0;

  constructor(options: SupportOptions) {
    const { durationMs, driftPpm, slackMs = 0, record, startMs, self } = options;
    this.#options = options;
    this.durationMs = durationMs;
    const tell = (event: SupportEvent): void => void this.#events.push(event);
    this.#grants = new Grants(durationMs, tell);
    this.#holdings = new Holdings(driftPpm, slackMs, tell);
    // Uses the stored duration. The configured one may be shorter than what was granted before the restart.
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

  /** Whether a peer supports that node, according to its last heartbeat; undefined: there was none lately. */
  supports(peer: number, nodeId: number, readingMs: number): boolean | undefined {
    const known = this.#supports.get(peer);
    if (known === undefined || readingMs - known.atMs > this.durationMs) return undefined;
    return known.nodes.has(nodeId);
  }

  /**
   * When this node sent the answer that the peer's newest heartbeat echoes. The heartbeat was sent after that.
   * -Infinity: it echoes none, or `seq` is not the newest.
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
   * Sends a heartbeat to each of these peers. The reading must have been taken before. `commits`: those of this node's
   * disk. `wallMs` and `agreedMs`: its clocks, see `Heartbeat`.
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

  /** The peer has shown by other means that it is alive and hears this node. Its heartbeats may be waiting behind data. */
  prolong(from: Identity, readingMs: number): void {
    this.#grants.prolong(from, readingMs);
  }

  /**
   * Withdraws what has expired. After a pause of the process, call this only when the messages that were waiting have
   * been received.
   */
  tick(readingMs: number): void {
    this.#grants.expire(readingMs);
    this.#holdings.lapse(readingMs);
    this.#forget(readingMs);
    this.#settle(readingMs);
  }

  /**
   * The machine was suspended, and the monotonic clock has missed that time. So this node relies on nobody's support.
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

  /** A record that was handed over is on disk. Records become durable in order. */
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
      // An answer to an earlier boot does not count: that boot had sent the same seq at another time.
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
   * Ends a clean stop once all support is dropped or has expired. With that on disk, the next start need not wait.
   *
   * If this process has never supported a peer, it writes nothing. Otherwise an old copy of a disk, which all peers
   * refuse, would gain commits with each stop, until they no longer recognise it (docs/internals/protocol.md, "Restored
   * copies of a disk").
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

  /** The disk states a longer support than this process grants. */
  get #remembersMore(): boolean {
    return this.#stopping === 'no' && this.#storedMs > this.durationMs;
  }

  /**
   * The support that former processes granted has expired. So the next start need not wait for longer than the duration
   * that this process grants. After a crash before this record is on disk, the next start waits longer.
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
