/**
 * The store on which one entry is executed. It reads and writes a session once for all its commands in a row, and
 * each counter of idempotency keys once for the entry.
 *
 * It holds nothing back beyond its entry, because the bytes of the file must not depend on how a replica has batched the
 * entries. Under revision 1 it holds nothing back at all, so that those bytes are the same as with Gaios 0.3.0.
 * Likewise, it holds back no counter under cluster version 1.
 */

import type { Header, StoredSession, Table } from '@gaios/machine';
import { featuresOf, KEY_BYTES, kindOf, revisionOf } from '@gaios/machine/internal';
import type { MachineDatabase } from '@gaios/sm-sqlite-base';

import { JournaledStore } from './journaled-store.ts';

export class EntryStore extends JournaledStore {
  readonly #isPurge: boolean;
  #holdsBack = false;
  /** The session that was put last, if its row is out of date. */
  #held: StoredSession | undefined;
  readonly #holdsCounters: boolean;
  /** The rows of `KEY_BYTES` that this entry has put. */
  #counters: Map<string, unknown> | undefined;

  constructor(database: MachineDatabase, entry: Uint8Array, clusterVersion?: 1 | 2) {
    super(database);
    this.#holdsCounters = clusterVersion !== 1;
    this.#isPurge = kindOf(entry) === 'purge';
  }

  override readHeader(): Header {
    const header = super.readHeader();
    const { batchedSessionRows, sessionJournal } = featuresOf(revisionOf(header));
    this.#holdsBack = batchedSessionRows;
    // The journal still has the replies that were deleted, so a purge empties it.
    this.usesJournal = sessionJournal && !this.#isPurge;
    return header;
  }

  override session(id: string): StoredSession | undefined {
    return this.#held?.id === id ? this.#held : super.session(id);
  }

  override oldestSession(owner?: string): StoredSession | undefined {
    this.#flush();
    return super.oldestSession(owner);
  }

  override putSession(session: StoredSession): void {
    if (this.#held?.id !== session.id) this.#flush();
    this.#held = session;
    if (!this.#holdsBack) this.#flush();
  }

  override deleteSession(id: string): void {
    this.#flush();
    super.deleteSession(id);
  }

  override table<T>(name: string): Table<T> {
    const table = super.table<T>(name);
    if (name !== KEY_BYTES || !this.#holdsCounters) return table;
    return heldBack(table, (this.#counters ??= new Map()) as Map<string, T>);
  }

  override end(): void {
    this.#flush();
    for (const [key, bytes] of this.#counters ?? []) super.table(KEY_BYTES).put(key, bytes);
    super.end();
  }

  #flush(): void {
    if (this.#held !== undefined) super.putSession(this.#held);
    this.#held = undefined;
  }
}

/** What is put goes to `held`. So the order of the rows is that before the entry. */
const heldBack = <T>(table: Table<T>, held: Map<string, T>): Table<T> => ({
  get: (key) => held.get(key) ?? table.get(key),
  put: (key, row) => void held.set(key, row),
  delete: (key) => [held.delete(key), table.delete(key)].includes(true),
  first: (countMax) => table.first(countMax),
});
