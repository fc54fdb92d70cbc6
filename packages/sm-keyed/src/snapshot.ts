/**
 * Writes the keys of a table as they were at one moment, while operations go on. It copies on write: a key that is about
 * to change is encoded first, unless it has been written already.
 */

import type { Slices, Snapshot } from '@gaios/sm-base';
import type { ChangeObserver, Entry, KeyTable } from './key-table.ts';
import { encodeRecord, joinRecords, STEP_BYTES } from './records.ts';

export class TableSnapshot implements Snapshot {
  readonly bytes: AsyncIterable<Uint8Array>;
  readonly #table: KeyTable;
  readonly #position: number;
  /** The slots that are not written completely, in their order. Each gets its entries before it first changes. */
  readonly #slots: Map<number, readonly Entry[] | undefined>;
  readonly #saved = new Map<Entry, Uint8Array>();
  #failure: { readonly error: unknown } | undefined;

  constructor(table: KeyTable, slices: Slices | undefined) {
    this.#table = table;
    this.#position = table.position;
    this.#slots = new Map([...table.slots.keys()].toSorted((a, b) => a - b).map((slot) => [slot, undefined]));
    table.observers.add(this.#beforeChange);
    this.bytes = this.#pieces(slices);
  }

  readonly #beforeChange: ChangeObserver = (slot, entry): void => {
    if (!this.#slots.has(slot)) return;
    if (entry === undefined) return void this.#entriesOf(slot);
    // An entry with a later position is new, or has been saved.
    if (entry.position > this.#position) return;
    try {
      this.#saved.set(entry, encodeRecord(entry.key, entry.state));
    } catch (error) {
      // Only the checkpoint fails. The operation must run as it does on the replicas that make none.
      this.#failure = { error };
    }
  };

  abort(): void {
    this.#table.observers.delete(this.#beforeChange);
    this.#failure ??= { error: new Error('the snapshot was given up') };
  }

  #entriesOf(slot: number): readonly Entry[] {
    const entries = this.#slots.get(slot) ?? [...(this.#table.slots.get(slot)?.values() ?? [])];
    this.#slots.set(slot, entries);
    return entries;
  }

  async *#pieces(slices: Slices | undefined): AsyncGenerator<Uint8Array> {
    try {
      yield joinRecords([], true);
      let [records, size]: [Uint8Array[], number] = [[], 0];
      for (const slot of this.#slots.keys()) {
        for (const entry of this.#entriesOf(slot)) {
          if (this.#failure !== undefined) throw this.#failure.error;
          const record = this.#saved.get(entry) ?? encodeRecord(entry.key, entry.state);
          this.#saved.delete(entry);
          records.push(record);
          if ((size += record.length) < STEP_BYTES) continue;
          yield joinRecords(records, false);
          [records, size] = [[], 0];
          await slices?.pause();
        }
        this.#slots.delete(slot);
      }
      if (records.length > 0) yield joinRecords(records, false);
    } finally {
      this.#table.observers.delete(this.#beforeChange);
    }
  }
}
