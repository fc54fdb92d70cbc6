/**
 * The index of the log: for each group, the runs of records that are in segments (schema.ts). Deleted records leave the
 * index at once, which changes few rows. A segment is removed when the index no longer refers to it.
 */

import type { LogRecord, ReadRange } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { valueChecksum } from '../base/checksums.ts';
import { damaged, valueDamaged } from '../base/errors.ts';
import { recordAt } from '../journal/frame.ts';
import type { SegmentLocation } from '../journal/buffer.ts';
import { ValuePointers, pointersMax } from './value-pointers.ts';
import type { ValuePointer } from './value-pointers.ts';
import type { RecordLayer } from '../journal/record-layer.ts';
import { extentCells, extentChecksum, parseExtent, placesChecksum } from './rows.ts';
import { instanceMax } from './schema.ts';
import type { ExtentHead, GroupRow } from './schema.ts';
import type { Segments } from '../journal/segments.ts';

/** Reports how many extents a segment gained or lost, and how many bytes of it became needed or not. */
export type CountSegment = (segment: number, extents: number, neededBytes: number) => void;

export type IsWanted = (instanceId: number, extent: number) => boolean;

/** The indexed record of one instance. */
interface Entry {
  readonly head: ExtentHead;
  readonly pointer: ValuePointer;
}

/** `<<` and `|` cast both operands to integers. A sum of the two would be a float. */
const keyOf = '(? << 47 | ?)';
const inGroup = `key >= ${keyOf} AND key <= (? << 47 | ${instanceMax})`;
const cells = `key & ${instanceMax}, segment, ballot, chosen, firstInstanceId, lastInstanceId, neededBytes, placesChecksum, checksum`;

export class Extents {
  readonly #segments: Segments;
  readonly #count: CountSegment;
  readonly #put: Database.Statement;
  readonly #deleteOne: Database.Statement;
  readonly #pointers: Database.Statement;
  readonly #ofGroup: Database.Statement;
  readonly #ofSegment: Database.Statement;
  /** Extents of the groups that were read, ordered by number. */
  readonly #heads = new Map<number, ExtentHead[]>();

  constructor(database: Database.Database, segments: Segments, count: CountSegment) {
    this.#segments = segments;
    this.#count = count;
    this.#put = database.prepare(`INSERT OR REPLACE INTO extents VALUES (${keyOf}, ${'?, '.repeat(8)}?)`);
    this.#deleteOne = database.prepare(`DELETE FROM extents WHERE key = ${keyOf}`);
    this.#pointers = database.prepare(`SELECT places FROM extents WHERE key = ${keyOf}`).pluck();
    this.#ofGroup = database.prepare(`SELECT ${cells} FROM extents WHERE ${inGroup} ORDER BY key`).raw();
    this.#ofSegment = database.prepare(`SELECT key >> 47, ${cells} FROM extents WHERE segment = ?`).raw();
  }

  /** Drops the cached extents, because a failed transaction was rolled back. */
  forget(): void {
    this.#heads.clear();
  }

  /** Deletes the records below this instance. Returns the changed row of the group, like the methods below. */
  cut(row: GroupRow, below: number): GroupRow {
    const heads = this.headsOf(row);
    if (heads.every(({ firstInstanceId }) => firstInstanceId >= below)) return row;
    return this.#keep(
      row,
      heads.flatMap((head) => this.#cutOne(head, below)),
    );
  }

  /** Adds the records of a layer, whose journal buffer is at `location`. Records that they replace leave the index. */
  add(row: GroupRow, layer: RecordLayer, location: SegmentLocation): GroupRow {
    let next = this.#without(row, layer);
    for (let index = 0; index < layer.size;) {
      const run = this.#runAt(next, layer, index, location);
      index += run.added;
      next =
        run.goesOn === undefined ? this.#append(next, run) : this.#extend(next, run.goesOn, run.pointers);
    }
    return next;
  }

  /** Extents of a group, ordered by number. Throws STORAGE_DAMAGED if one is damaged or missing. */
  headsOf({ groupIdx, extentCount, extentsSum }: GroupRow): ExtentHead[] {
    const known = this.#heads.get(groupIdx);
    if (known !== undefined) return known;
    const heads = this.#ofGroup.all(groupIdx, 0, groupIdx).map((row) => parseExtent(groupIdx, arrayOf(row)));
    if (heads.length !== extentCount || sumOf(heads) !== extentsSum) {
      throw damaged('extents of the log are missing', {
        groupIdx,
        found: heads.length,
        expected: extentCount,
      });
    }
    this.#heads.set(groupIdx, heads);
    return heads;
  }

  /** Extents of all groups. */
  inSegment(segment: number): ExtentHead[] {
    return this.#ofSegment.all(segment).map((row) => {
      const [groupIdx, ...rest] = arrayOf(row);
      return parseExtent(Number(groupIdx), rest);
    });
  }

  /** See `LogStorage.read`. Returns only records that are `wanted`. Throws STORAGE_DAMAGED. */
  read(range: ReadRange, row: GroupRow, wanted: IsWanted = () => true): LogRecord[] {
    const found: LogRecord[] = [];
    let bytes = 0;
    for (const { head, pointer } of this.#entries(range, row)) {
      if (!wanted(pointer.instanceId, head.number)) continue;
      found.push(this.#recordOf(head, pointer));
      bytes += pointer.length;
      if (bytes > range.bytesMax) break;
    }
    return found;
  }

  /**
   * Yields each instance once, in order. The range is split wherever an extent begins or ends, so that within each part
   * the same extents have to be read.
   */
  *#entries({ from, to }: ReadRange, row: GroupRow): Generator<Entry> {
    const heads = this.headsOf(row)
      .filter(({ firstInstanceId, lastInstanceId }) => firstInstanceId <= to && lastInstanceId >= from)
      .toSorted((a, b) => a.firstInstanceId - b.firstInstanceId);
    let open: ExtentHead[] = [];
    let next = 0;
    for (let at = from; at <= to;) {
      while (next < heads.length && heads[next]!.firstInstanceId <= at) open.push(heads[next++]!);
      const ends = open.map(({ lastInstanceId }) => lastInstanceId);
      const last = Math.min(to, (heads[next]?.firstInstanceId ?? Infinity) - 1, ...ends);
      const [only] = open;
      if (only !== undefined)
        yield* open.length === 1 ? this.#entriesOf(only, at, last) : this.#newestOf(open, at, last);
      at = last + 1;
      open = open.filter(({ lastInstanceId }) => lastInstanceId >= at);
    }
  }

  *#entriesOf(head: ExtentHead, from: number, to: number): Generator<Entry> {
    const pointers = this.#pointersOf(head);
    for (
      let index = pointers.indexFrom(from);
      index < pointers.size && pointers.instanceAt(index) <= to;
      index++
    )
      yield { head, pointer: pointers.at(index) };
  }

  /** For overlapping extents: the one with the highest number has the valid record of an instance. */
  #newestOf(heads: readonly ExtentHead[], from: number, to: number): Entry[] {
    const newest = new Map<number, Entry>();
    for (const head of heads.toSorted((a, b) => a.number - b.number))
      for (const entry of this.#entriesOf(head, from, to)) newest.set(entry.pointer.instanceId, entry);
    return [...newest.values()].toSorted((a, b) => a.pointer.instanceId - b.pointer.instanceId);
  }

  #recordOf({ groupIdx, segment, ballot, chosen }: ExtentHead, pointer: ValuePointer): LogRecord {
    const { instanceId, position, length, valueChecksum: expected } = pointer;
    const value = this.#segments.read(segment, position, length);
    if (value === undefined || value.length < length || valueChecksum(value) !== expected) {
      const row = { groupIdx, instanceId, ballot, chosen, valueChecksum: expected };
      throw valueDamaged('a value of the log is damaged or missing', row);
    }
    return { instanceId, ballot, chosen, value };
  }

  #pointersOf({ groupIdx, number, firstInstanceId, placesChecksum: expected }: ExtentHead): ValuePointers {
    const stored: unknown = this.#pointers.get(groupIdx, number);
    if (stored instanceof Uint8Array && placesChecksum(stored) === expected)
      return new ValuePointers(firstInstanceId, stored);
    throw damaged('an extent of the log is damaged', { groupIdx, number });
  }

  /** Collects the records from index `from` on that fit into one extent: the last one, if they continue it. */
  #runAt(row: GroupRow, layer: RecordLayer, from: number, location: SegmentLocation): Run {
    const { ballot, chosen } = headAt(layer, from);
    const firstInstanceId = layer.idAt(from)!;
    const last = this.headsOf(row).at(-1);
    const mayGoOn =
      last !== undefined &&
      last.segment === location.segment &&
      last.ballot === ballot &&
      last.chosen === chosen &&
      last.lastInstanceId < firstInstanceId &&
      last.lastInstanceId - last.firstInstanceId < pointersMax;
    const known = mayGoOn ? this.#pointersOf(last) : undefined;
    const goesOn = known?.hasRoomFor(firstInstanceId) === true;
    const pointers = known !== undefined && goesOn ? known : new ValuePointers(firstInstanceId);
    let index = from;
    for (; index < layer.size && pointers.hasRoomFor(layer.idAt(index)!); index++) {
      const head = headAt(layer, index);
      if (head.ballot !== ballot || head.chosen !== chosen) break;
      const { instanceId, valueAt, valueBytes: length, valueChecksum: checksum } = head;
      const { at, bufferAt } = layer.sliceAt(index);
      const position = location.position + bufferAt + valueAt - at;
      pointers.add({ instanceId, position, length, valueChecksum: checksum });
    }
    return {
      segment: location.segment,
      ballot,
      chosen,
      pointers,
      added: index - from,
      goesOn: goesOn ? last : undefined,
    };
  }

  #append(row: GroupRow, { segment, ballot, chosen, pointers }: Run): GroupRow {
    const { groupIdx, extentCount, extentsSum, nextExtent: number } = row;
    const head = this.#write({ groupIdx, number, segment, ballot, chosen }, pointers);
    this.headsOf(row).push(head);
    this.#count(segment, 1, head.neededBytes);
    const sum = (extentsSum ^ head.checksum) >>> 0;
    return { ...row, extentCount: extentCount + 1, extentsSum: sum, nextExtent: number + 1 };
  }

  /** Replaces the last extent by a longer one. */
  #extend(row: GroupRow, last: ExtentHead, pointers: ValuePointers): GroupRow {
    const heads = this.headsOf(row);
    const head = this.#rewrite(last, pointers);
    heads[heads.length - 1] = head;
    return { ...row, extentsSum: (row.extentsSum ^ last.checksum ^ head.checksum) >>> 0 };
  }

  /**
   * Removes the records that the layer replaces. Otherwise records that are overwritten repeatedly would take space
   * forever, and each read would go through all their versions.
   */
  #without(row: GroupRow, layer: RecordLayer): GroupRow {
    const heads = this.headsOf(row);
    const isTouched = ({ firstInstanceId, lastInstanceId }: ExtentHead): boolean =>
      (layer.idAt(layer.indexFrom(firstInstanceId)) ?? Infinity) <= lastInstanceId;
    if (!heads.some(isTouched)) return row;
    return this.#keep(
      row,
      heads.flatMap((head) => (isTouched(head) ? this.#trim(head, (id) => !layer.has(id)) : [head])),
    );
  }

  #cutOne(head: ExtentHead, below: number): ExtentHead[] {
    if (head.firstInstanceId >= below) return [head];
    if (head.lastInstanceId >= below) return this.#trim(head, (id) => id >= below);
    this.#delete(head);
    return [];
  }

  #trim(head: ExtentHead, isKept: (instanceId: number) => boolean): ExtentHead[] {
    const pointers = this.#pointersOf(head);
    const kept = pointers.filter(isKept);
    if (kept?.size === pointers.size) return [head];
    if (kept !== undefined) return [this.#rewrite(head, kept)];
    this.#delete(head);
    return [];
  }

  #keep(row: GroupRow, heads: ExtentHead[]): GroupRow {
    this.#heads.set(row.groupIdx, heads);
    return { ...row, extentCount: heads.length, extentsSum: sumOf(heads) };
  }

  #rewrite(old: ExtentHead, pointers: ValuePointers): ExtentHead {
    const head = this.#write(old, pointers);
    this.#count(old.segment, 0, head.neededBytes - old.neededBytes);
    return head;
  }

  #delete({ groupIdx, number, segment, neededBytes }: ExtentHead): void {
    this.#deleteOne.run(groupIdx, number);
    this.#count(segment, -1, -neededBytes);
  }

  #write({ groupIdx, number, segment, ballot, chosen }: ExtentKey, pointers: ValuePointers): ExtentHead {
    const { firstInstanceId, lastInstanceId, neededBytes, bytes } = pointers;
    const range = { firstInstanceId, lastInstanceId, neededBytes, placesChecksum: placesChecksum(bytes) };
    const own = { groupIdx, number, segment, ballot, chosen, ...range };
    const head = { checksum: extentChecksum(own), ...own };
    this.#put.run(groupIdx, number, ...extentCells(head), bytes);
    return head;
  }
}

type ExtentKey = Pick<ExtentHead, 'groupIdx' | 'number' | 'segment' | 'ballot' | 'chosen'>;

/** Records for one extent. */
interface Run {
  readonly segment: number;
  readonly ballot: number;
  readonly chosen: boolean;
  readonly pointers: ValuePointers;
  readonly added: number;
  /** The last extent, if the records are added to it. `pointers` then includes those that it had before. */
  readonly goesOn: ExtentHead | undefined;
}

const headAt = (layer: RecordLayer, index: number): ReturnType<typeof recordAt> =>
  recordAt(layer.sliceAt(index), layer.offsetAt(index));

function sumOf(heads: readonly ExtentHead[]): number {
  let sum = 0;
  for (const { checksum } of heads) sum ^= checksum;
  return sum >>> 0;
}

function arrayOf(row: unknown): readonly unknown[] {
  return Array.isArray(row) ? row : [];
}
