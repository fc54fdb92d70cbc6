/**
 * Where a machine keeps what it has besides the user's state: sessions, timers, events and effects. A store only stores.
 * The rules are in the other files of this folder, so that they are the same in memory and in SQLite.
 */

import type { Reply } from '@gaios/handles/internal';
import { DEFAULT_LIMITS, type MachineLimits } from './limits.ts';

/** Counters and settings. Each operation reads them once, changes them in place, and writes them back. */
export interface Header {
  /** The agreed time of the last operation. */
  nowMs: number;
  /** Over how many groups keys are spread; 0: not registered. */
  groups: number;
  limits: MachineLimits;
  sessions: number;
  sessionBytes: number;
  timers: number;
  /** How many timers, events and effects there ever were. */
  timersSet: number;
  eventsEmitted: number;
  effectsAdded: number;
  events: number;
  eventBytes: number;
  effects: number;
  effectBytes: number;
  /** Absent until a strict class is in force, so that older releases go on reading the machine. */
  strict?: StrictHeader;
  /** The revision of the rules that is in force. Absent for revision 1, so that Gaios 0.3.0 goes on reading the machine. */
  revision?: number;
  /** The machine has executed a `purge` entry. */
  isPurged?: true;
  /** The machine has executed a command that older versions of Gaios lack. */
  minGaiosVersion?: string;
}

export interface StrictHeader {
  /** The version of the class, or the number of the release, that is in force. Entries must name it to be executed. */
  version: number;
  /** The hash of the release in force. Absent while the machine runs the classes of the process. */
  release?: string;
  /** Timers that are due, and wait for room in the outbox. */
  timersWaiting: number;
  /** Timers that were set after a duration; their clock; and how often it has advanced. */
  durationsStarting: number;
  durationsRunning: number;
  elapsedMs: number;
  advances: number;
  /** The messages without an outcome, and how many there ever were. */
  messages: number;
  messageBytes: number;
  messagesSent: number;
  /** How many deliveries have changed what the machine knows of its senders. */
  deliveries: number;
  deadLetters: number;
  deadLetterBytes: number;
  deadLettersAdded: number;
  /** The members whose calls an operator's skip has refused. It counts only while this version is in force. */
  refused?: { readonly version: number; readonly names: readonly string[] };
}

export const EMPTY_STRICT_HEADER: StrictHeader = Object.freeze({
  version: 0,
  timersWaiting: 0,
  durationsStarting: 0,
  durationsRunning: 0,
  elapsedMs: 0,
  advances: 0,
  messages: 0,
  messageBytes: 0,
  messagesSent: 0,
  deliveries: 0,
  deadLetters: 0,
  deadLetterBytes: 0,
  deadLettersAdded: 0,
});

/** All zeros, and frozen, until a strict class is in force. */
export const strictOf = (header: Header): StrictHeader => header.strict ?? EMPTY_STRICT_HEADER;

export const emptyHeader = (): Header => ({
  nowMs: 0,
  groups: 0,
  limits: DEFAULT_LIMITS,
  sessions: 0,
  sessionBytes: 0,
  timers: 0,
  timersSet: 0,
  eventsEmitted: 0,
  effectsAdded: 0,
  events: 0,
  eventBytes: 0,
  effects: 0,
  effectBytes: 0,
});

export interface StoredSession {
  readonly id: string;
  /** The subject to whom it belongs; '' for none. Undefined until it is used under a strict class. */
  owner: string | undefined;
  /** The highest floor that a command has carried. */
  floor: number;
  /** The number of the last command that was executed. */
  last: number;
  usedMs: number;
  /** The size of its replies' values. */
  bytes: number;
}

export interface StoredTimer {
  /** The name of its member. */
  readonly name: string;
  readonly key: string;
  /** May have a fraction, or be Infinity. */
  readonly dueMs: number;
  /** The order of setting, from 1. */
  readonly order: number;
  readonly payload: Uint8Array;
}

export const timerKey = (name: string, key: string): string => `${name.length}:${name}${key}`;

export interface StoredEffect {
  /** The order of adding, from 1. */
  readonly position: number;
  readonly id: string;
  /** The name of its member. */
  readonly name: string;
  readonly addedMs: number;
  readonly payload: Uint8Array;
}

/**
 * Rows of plain data by key, for what only strict machines have. They are ordered by rank, and rows of the same rank by
 * when they were put. Do not change a row that the table has taken or returned.
 */
export interface Table<Row> {
  get(key: string): Row | undefined;
  /** Adds the row, or replaces the one with this key. The rank defaults to 0. */
  put(key: string, row: Row, rank?: number): void;
  /** Returns whether it existed. */
  delete(key: string): boolean;
  /** The first rows, in order. */
  first(countMax: number): readonly Row[];
  /** The highest rank; -Infinity without rows. In memory, it looks at every row. */
  lastRank?(): number;
}

/** A table without `lastRank` may have rows of any rank. */
export const lastRankOf = (table: Table<unknown>): number =>
  table.lastRank?.() ?? (table.first(1).length === 0 ? -Infinity : Infinity);

/** No method may take longer because the store has more entries, apart from a logarithm and from what it returns. */
export interface Store {
  readHeader(): Header;
  writeHeader(header: Header): void;

  session(id: string): StoredSession | undefined;
  /** The session for which `putSession` was called longest ago: of all, or of those of one subject. */
  oldestSession(owner?: string): StoredSession | undefined;
  /** Adds a session, or saves the changes to one that this store has returned. */
  putSession(session: StoredSession): void;
  /** Also deletes its replies. */
  deleteSession(id: string): void;
  reply(id: string, number: number): Reply | undefined;
  /** The number is higher than those of the session's other replies. */
  putReply(id: string, number: number, reply: Reply): void;
  /** Returns the size of their values. A caller that knows it passes `bytes`, which may spare the store a read. */
  deleteRepliesBelow(id: string, number: number, bytes?: number): number;

  /** No timer with this name and key exists. */
  putTimer(timer: StoredTimer): void;
  /** Returns whether it existed. */
  deleteTimer(name: string, key: string): boolean;
  hasTimer(name: string, key: string): boolean;
  /** In order of setting. May look at all timers. */
  timersNamed(name: string): readonly StoredTimer[];
  /** By `dueMs`, then by `order`. */
  firstTimer(): StoredTimer | undefined;
  /** Stops counting at `countMax`. */
  countTimersDue(nowMs: number, countMax: number): number;

  /** The number is one more than that of the last event. */
  putEvent(number: number, event: Uint8Array): void;
  event(number: number): Uint8Array;
  /** The number is that of the oldest event. Returns its size. */
  deleteEvent(number: number): number;

  putEffect(effect: StoredEffect): void;
  effect(position: number): StoredEffect | undefined;
  deleteEffect(position: number): void;
  /** In order of position. */
  effectsAfter(position: number): readonly Pick<StoredEffect, 'position' | 'name'>[];

  /** Only while a strict class is in force. The name is stored. */
  table<Row>(name: string): Table<Row>;
}
