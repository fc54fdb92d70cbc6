/** The store of a `Machine`. */

import { LazyArray } from '@gaios/codec';
import type { Reply, ReplyStatus } from '@gaios/handles/internal';
import { encodedInRow, type EncodedValue } from '../protocol/encoded-values.ts';
import { sharedCode } from '../replica/releases.ts';
import { emptyHeader, timerKey } from '../replica/store.ts';
import type { Header, Store, StoredEffect, StoredSession, StoredTimer, Table } from '../replica/store.ts';
import { MemoryTable } from './memory-table.ts';

type ReplyRow = [number: number, status: ReplyStatus, value: Uint8Array];
type TableRow = [table: string, key: string, rank: number, row: unknown];
type SessionRow = [
  id: string,
  floor: number,
  last: number,
  usedMs: number,
  bytes: number,
  replies: ReplyRow[],
  owner?: string,
];

/**
 * The contents as they stand in a snapshot. Equal contents give equal rows, however they came about. Each list is an
 * array, or a `LazyArray` if it can be long.
 */
export interface StoreRows {
  readonly header: Header;
  /** The longest silent first. */
  readonly sessions: Iterable<SessionRow>;
  /** In order of setting. */
  readonly timers: Iterable<[name: string, key: string, dueMs: number, order: number, payload: Uint8Array]>;
  readonly events: Iterable<Uint8Array>;
  readonly effects: Iterable<
    [position: number, id: string, name: string, addedMs: number, payload: Uint8Array]
  >;
  /** Only a strict machine has them. By the name of the table, and then in the order of putting. */
  readonly tables?: Iterable<TableRow>;
}

/** A list with one row for each value that a map has now. */
const rowsOf = <Value, Row>(
  map: ReadonlyMap<unknown, Value>,
  rowOf: (value: Value) => Row,
): LazyArray<Row> => {
  const values = [...map.values()];
  return new LazyArray(values.length, function* () {
    for (const value of values) yield rowOf(value);
  });
};

/** Linked in order of use. A Map has that order, too, but V8 takes linear time to find its first key after deletions. */
interface Link {
  readonly session: StoredSession;
  readonly replies: ReplyRow[];
  older: Link | undefined;
  newer: Link | undefined;
}

export class MemoryStore implements Store {
  #header = emptyHeader();
  readonly #sessions = new Map<string, Link>();
  #oldest: Link | undefined;
  #newest: Link | undefined;
  /** By subject, in order of use. */
  readonly #owned = new Map<string, Set<StoredSession>>();
  readonly #timers = new MemoryTable<StoredTimer>();
  readonly #events = new Map<number, Uint8Array>();
  readonly #effects = new Map<number, StoredEffect>();
  readonly #tables = new Map<string, MemoryTable<unknown>>();

  /** Takes the rows of a snapshot, a few at a time and in their order. The header comes first. */
  add({
    header,
    sessions = [],
    timers = [],
    events = [],
    effects = [],
    tables = [],
  }: Partial<StoreRows>): void {
    if (header !== undefined) this.writeHeader(header);
    for (const [id, floor, last, usedMs, bytes, replies, owner] of sessions) {
      this.putSession({ id, owner, floor, last, usedMs, bytes });
      this.#replies(id).push(...replies);
    }
    for (const [name, key, dueMs, order, payload] of timers)
      this.putTimer({ name, key, dueMs, order, payload });
    const dropped = this.#header.eventsEmitted - this.#header.events;
    for (const event of events) this.putEvent(dropped + this.#events.size + 1, event);
    for (const [position, id, name, addedMs, payload] of effects)
      this.putEffect({ position, id, name, addedMs, payload });
    for (const [name, key, rank, stored] of tables) {
      const row = name === 'release' && key === 'code' ? sharedCode(stored as Uint8Array) : stored;
      this.table(name).put(key, row, rank);
    }
  }

  /** Later operations do not change the result. Only the header and the sessions change in place, so only they are copied. */
  rows(): StoreRows {
    const { strict } = this.#header;
    return {
      header: { ...this.#header, ...(strict && { strict: { ...strict } }) },
      sessions: [...this.#sessionRows()],
      timers: rowsOf(this.#timers.all(), ({ value: t }) => [t.name, t.key, t.dueMs, t.order, t.payload]),
      events: rowsOf(this.#events, (event) => event),
      effects: rowsOf(this.#effects, (e) => [e.position, e.id, e.name, e.addedMs, e.payload]),
      ...(strict === undefined ? {} : { tables: this.#tableRows() }),
    };
  }

  *encodedValues(): Generator<EncodedValue> {
    for (const { replies } of this.#sessions.values())
      for (const [, , value] of replies) yield ['a stored reply', value];
    for (const { value } of this.#timers.all().values()) yield ['the payload of a timer', value.payload];
    for (const event of this.#events.values()) yield ['an event', event];
    for (const { payload } of this.#effects.values()) yield ['the payload of an effect', payload];
    for (const [name, table] of this.#tables)
      for (const { value } of table.all().values()) yield* encodedInRow(name, value);
  }

  *#sessionRows(): Generator<SessionRow> {
    for (let link = this.#oldest; link !== undefined; link = link.newer) {
      const { id, owner, floor, last, usedMs, bytes } = link.session;
      yield [
        id,
        floor,
        last,
        usedMs,
        bytes,
        [...link.replies],
        ...(owner === undefined ? [] : [owner]),
      ] as SessionRow;
    }
  }

  /** Sorted, since a table comes into being when it is first read, and not all replicas read the same. */
  #tableRows(): LazyArray<TableRow> {
    const tables = [...this.#tables]
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, table]) => ({ name, keys: [...table.all().keys()], entries: [...table.all().values()] }));
    const count = tables.reduce((sum, { keys }) => sum + keys.length, 0);
    return new LazyArray(count, function* (): Generator<TableRow> {
      for (const { name, keys, entries } of tables)
        for (const [index, { rank, value }] of entries.entries()) yield [name, keys[index]!, rank, value];
    });
  }

  table<Row>(name: string): Table<Row> {
    const table = this.#tables.get(name) ?? new MemoryTable();
    this.#tables.set(name, table);
    return table as Table<Row>;
  }

  readHeader(): Header {
    return this.#header;
  }

  writeHeader(header: Header): void {
    this.#header = header;
  }

  session(id: string): StoredSession | undefined {
    return this.#sessions.get(id)?.session;
  }

  oldestSession(owner?: string): StoredSession | undefined {
    if (owner === undefined) return this.#oldest?.session;
    const [oldest] = this.#owned.get(owner) ?? [];
    return oldest;
  }

  putSession(session: StoredSession): void {
    if (session.owner) this.#putOwned(session.owner, session);
    if (this.#newest?.session === session) return;
    let link = this.#sessions.get(session.id);
    if (link === undefined) {
      link = { session, replies: [], older: undefined, newer: undefined };
      this.#sessions.set(session.id, link);
    } else this.#unlink(link);
    link.older = this.#newest;
    link.newer = undefined;
    if (this.#newest === undefined) this.#oldest = link;
    else this.#newest.newer = link;
    this.#newest = link;
  }

  deleteSession(id: string): void {
    const link = this.#sessions.get(id) as Link;
    const { owner = '' } = link.session;
    const owned = this.#owned.get(owner);
    this.#unlink(link);
    this.#sessions.delete(id);
    if (owned?.delete(link.session) === true && owned.size === 0) this.#owned.delete(owner);
  }

  #putOwned(owner: string, session: StoredSession): void {
    const owned = this.#owned.get(owner) ?? new Set();
    if (owned.has(session) && (owned.size === 1 || this.#newest?.session === session)) return;
    owned.delete(session);
    this.#owned.set(owner, owned.add(session));
  }

  #unlink({ older, newer }: Link): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
  }

  reply(id: string, number: number): Reply | undefined {
    const row = this.#replies(id).find(([each]) => each === number);
    return row && { status: row[1], value: row[2] };
  }

  putReply(id: string, number: number, { status, value }: Reply): void {
    this.#replies(id).push([number, status, value]);
  }

  deleteRepliesBelow(id: string, number: number): number {
    const replies = this.#replies(id);
    let [count, bytes] = [0, 0];
    for (; (replies[count]?.[0] ?? Infinity) < number; count++)
      bytes += (replies[count] as ReplyRow)[2].length;
    replies.splice(0, count);
    return bytes;
  }

  #replies(id: string): ReplyRow[] {
    return (this.#sessions.get(id) as Link).replies;
  }

  putTimer(timer: StoredTimer): void {
    this.#timers.put(timerKey(timer.name, timer.key), timer, timer.dueMs);
  }

  deleteTimer(name: string, key: string): boolean {
    return this.#timers.delete(timerKey(name, key));
  }

  timer(name: string, key: string): StoredTimer | undefined {
    return this.#timers.get(timerKey(name, key));
  }

  hasTimer(name: string, key: string): boolean {
    return this.#timers.head !== undefined && this.timer(name, key) !== undefined;
  }

  timersNamed(name: string): readonly StoredTimer[] {
    return Array.from(this.#timers.all().values(), ({ value }) => value).filter(
      (timer) => timer.name === name,
    );
  }

  firstTimer(): StoredTimer | undefined {
    return this.#timers.head;
  }

  countTimersDue(nowMs: number, countMax: number): number {
    return this.#timers.countUpTo(nowMs, countMax);
  }

  putEvent(number: number, event: Uint8Array): void {
    this.#events.set(number, event);
  }

  event(number: number): Uint8Array {
    return this.#events.get(number) as Uint8Array;
  }

  deleteEvent(number: number): number {
    const { length } = this.event(number);
    this.#events.delete(number);
    return length;
  }

  putEffect(effect: StoredEffect): void {
    this.#effects.set(effect.position, effect);
  }

  effect(position: number): StoredEffect | undefined {
    return this.#effects.get(position);
  }

  deleteEffect(position: number): void {
    this.#effects.delete(position);
  }

  /** Walks through the newer positions or through the outbox, whichever is shorter. */
  effectsAfter(position: number): readonly StoredEffect[] {
    const { effectsAdded } = this.#header;
    if (effectsAdded - position > this.#effects.size)
      return [...this.#effects.values()].filter((effect) => effect.position > position);
    const found: StoredEffect[] = [];
    for (let next = position + 1; next <= effectsAdded; next++) {
      const effect = this.#effects.get(next);
      if (effect !== undefined) found.push(effect);
    }
    return found;
  }
}
