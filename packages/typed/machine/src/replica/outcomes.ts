/**
 * Hashes what a machine's entries lead to, so that replicas can be compared (packages/engine/README.md, "Comparing
 * replicas"). It stands between the rules of execution and the store. Each kind of outcome has a hash of its own, and
 * of a timer only its last value in an entry counts, so a handler may reach the same outcomes in another order.
 */

import { encodePooled } from '@gaios/codec';
import { hashText, mix, mixBytes, mixNumber, mixText } from '../hashes/mix.ts';
import type { Reply } from '@gaios/handles/internal';
import {
  lastRankOf,
  type Header,
  type Store,
  type StoredEffect,
  type StoredSession,
  type StoredTimer,
  type Table,
} from './store.ts';

/** The outcomes of the entries since the last `take`. */
export interface OutcomeHashes {
  readonly entries: number;
  /** By kind of outcome, in the words that users read. */
  readonly hashes: Readonly<Record<string, string>>;
}

/** Hears of each entry that a class outside a release has executed. */
export interface OutcomeWitness {
  /** `hash` is never 0. If this throws, the entry must not take effect. */
  executed(outcome: { readonly instanceId: number; readonly nonce: number; readonly hash: number }): void;
  /** A replay may rightly give the entries so far other outcomes. */
  drop(): void;
}

interface Sums {
  entries: number;
  replies: number;
  events: number;
  timers: number;
  effects: number;
}

const noSums = (): Sums => ({ entries: 0, replies: 0, events: 0, timers: 0, effects: 0 });

const mixReply = (hash: number, { status, value }: Reply): number => mixBytes(mixText(hash, status), value);

export class Outcomes implements Store {
  /** False: the node compares nothing, so entries are spared the work. */
  isOn = true;
  /** Set by a node that records the outcomes of single entries. It needs `isOn`. */
  witness: OutcomeWitness | undefined;
  #sums = noSums();
  // Of the entry that is being executed. Its hashes count only once it has ended.
  #store!: Store;
  #replies = 0;
  #events = 0;
  #timers = 0;
  #effects = 0;
  #lastPut: Reply | undefined;
  /** The hashes of the timers that the entry has set, by name and key. */
  #setTimers: Map<string, number> | undefined;

  /** The number of entries since the last `take`. */
  get entries(): number {
    return this.#sums.entries;
  }

  take(): OutcomeHashes {
    const { entries, ...sums } = this.#sums;
    this.#sums = noSums();
    const hashes = Object.entries(sums).map(([kind, sum]) => [kind, hashText(sum)] as const);
    return { entries, hashes: Object.fromEntries(hashes) };
  }

  /** Runs a transaction of several entries. If it throws, they are executed again, and must not count twice. */
  atomically<T>(transaction: () => T): T {
    const before = { ...this.#sums };
    try {
      return transaction();
    } catch (error) {
      this.#sums = before;
      throw error;
    }
  }

  /** Returns the store that the entry has to use. */
  begin(store: Store): Store {
    if (!this.isOn) return store;
    this.#store = store;
    this.#replies = this.#events = this.#timers = this.#effects = 0;
    this.#lastPut = this.#setTimers = undefined;
    return this;
  }

  end(reply: Reply): Reply {
    if (!this.isOn) return reply;
    // A checkpoint may replace the store, and an idle replica would keep the old one in memory.
    this.#store = undefined as never;
    const sums = this.#sums;
    sums.entries++;
    if (reply.replies !== undefined) this.#replies = reply.replies.reduce(mixReply, this.#replies);
    else if (reply !== this.#lastPut) this.#replies = mixReply(this.#replies, reply);
    sums.replies = mix(sums.replies, this.#replies);
    sums.events = mix(sums.events, this.#events);
    sums.timers = mix(sums.timers, this.#timers);
    sums.effects = mix(sums.effects, this.#effects);
    return reply;
  }

  /** The hash of the entry that has just ended. The secret `seed` keeps it from confirming a guess of the data. */
  hashOfLast(seed: Uint8Array, writes: number): number {
    return (
      mix(mix(mix(mix(mixBytes(writes, seed), this.#replies), this.#events), this.#timers), this.#effects) ||
      1
    );
  }

  // Outcomes

  putReply(id: string, number: number, reply: Reply): void {
    this.#store.putReply(id, number, reply);
    this.#replies = mixReply(this.#replies, reply);
    this.#lastPut = reply;
  }

  putEvent(number: number, event: Uint8Array): void {
    this.#store.putEvent(number, event);
    this.#events = mixBytes(this.#events, event);
  }

  putTimer(timer: StoredTimer): void {
    this.#store.putTimer(timer);
    const both = `${timer.name}/${timer.key}`;
    const hash = mixBytes(mixNumber(mixText(1, both), timer.dueMs), timer.payload);
    (this.#setTimers ??= new Map()).set(both, hash);
    this.#timers = (this.#timers + hash) | 0;
  }

  deleteTimer(name: string, key: string): boolean {
    if (!this.#store.deleteTimer(name, key)) return false;
    const both = `${name}/${key}`;
    const set = this.#setTimers?.get(both);
    this.#timers = (this.#timers + (set === undefined ? mixText(0, both) : -set)) | 0;
    return true;
  }

  putEffect(effect: StoredEffect): void {
    this.#store.putEffect(effect);
    this.#effects = mixBytes(mixText(this.#effects, effect.name), effect.payload);
  }

  /** Dead letters, and what else only strict machines have, count as effects. */
  table<Row>(name: string): Table<Row> {
    const table = this.#store.table<Row>(name);
    return {
      get: (key) => table.get(key),
      put: (key, row, rank) => {
        table.put(key, row, rank);
        this.#effects = mixBytes(
          mixText(this.#effects, `${name}/${key}`),
          encodePooled(row, { bytesMax: Infinity }),
        );
      },
      delete: (key) => table.delete(key),
      first: (countMax) => table.first(countMax),
      lastRank: () => lastRankOf(table),
    };
  }

  // The rest follows from the entries and their outcomes.

  readHeader(): Header {
    return this.#store.readHeader();
  }

  writeHeader(header: Header): void {
    this.#store.writeHeader(header);
  }

  session(id: string): StoredSession | undefined {
    return this.#store.session(id);
  }

  oldestSession(owner?: string): StoredSession | undefined {
    return this.#store.oldestSession(owner);
  }

  putSession(session: StoredSession): void {
    this.#store.putSession(session);
  }

  deleteSession(id: string): void {
    this.#store.deleteSession(id);
  }

  reply(id: string, number: number): Reply | undefined {
    return this.#store.reply(id, number);
  }

  deleteRepliesBelow(id: string, number: number, bytes?: number): number {
    return this.#store.deleteRepliesBelow(id, number, bytes);
  }

  hasTimer(name: string, key: string): boolean {
    return this.#store.hasTimer(name, key);
  }

  timersNamed(name: string): readonly StoredTimer[] {
    return this.#store.timersNamed(name);
  }

  firstTimer(): StoredTimer | undefined {
    return this.#store.firstTimer();
  }

  countTimersDue(nowMs: number, countMax: number): number {
    return this.#store.countTimersDue(nowMs, countMax);
  }

  event(number: number): Uint8Array {
    return this.#store.event(number);
  }

  deleteEvent(number: number): number {
    return this.#store.deleteEvent(number);
  }

  effect(position: number): StoredEffect | undefined {
    return this.#store.effect(position);
  }

  deleteEffect(position: number): void {
    this.#store.deleteEffect(position);
  }

  effectsAfter(position: number): readonly Pick<StoredEffect, 'position' | 'name'>[] {
    return this.#store.effectsAfter(position);
  }
}
