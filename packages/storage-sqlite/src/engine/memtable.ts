/**
 * Everything that is in the journal but not in the index yet, in memory, as positions in the bytes that were written.
 * The memtable is built from frames alone. So the result is the same whether a frame has just become durable or is read
 * back at an opening.
 *
 * Records are in two layers. New ones go to `fresh`. `frozen` is what a flush is moving out of the journal; it stays
 * until all of it is in a segment and the index. A read uses the first of `fresh`, `frozen` and the index that has the
 * instance.
 */

import type { ChosenValue, GroupMeta, LogRecord, ReadRange, StoredGroup } from '@gaios/sm-base';
import { GaiosError } from '@gaios/sm-base';
import { valueDamaged, valueDamageOf } from '../base/errors.ts';
import type { ValueDamage } from '../base/errors.ts';
import { valueChecksum } from '../base/checksums.ts';
import { metaAt, recordAt, visitFrame } from '../journal/frame.ts';
import type { Frame, FrameVisitor, MetaTail } from '../journal/frame.ts';
import type { BufferSlice } from '../journal/buffer.ts';
import { RecordLayer } from '../journal/record-layer.ts';
import { instanceMax } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';

export interface GroupMemtable {
  readonly groupIdx: number;
  /** The meta at the last freeze or drop. A later one is still in its frame (`freshMeta`), and decoded when needed. */
  meta: GroupMeta | undefined;
  freshMeta: BufferSlice | undefined;
  freshMetaAt: number;
  /** The tail of the fresh meta. */
  tail: MetaTail;
  /** The group was dropped, so its meta in the tables is void. */
  dropped: boolean;
  /**
   * Indexed records below this instance are deleted, those in the memtable are not. For the two limits, see `release`.
   */
  freshBelow: number;
  frozenBelow: number;
  fresh: RecordLayer;
  frozen: RecordLayer;
  /** Whether the group was changed since the last freeze. */
  touched: boolean;
}

/** Size of the pages in which votes are checked, bytes. Bounds the memory of an opening. */
const voteBytesMax = 2 ** 22;

const noTail: MetaTail = { promisedTo: '', configuration: new Uint8Array(0) };

export class Memtable implements FrameVisitor {
  readonly #tables: Tables;
  readonly #groups = new Map<number, GroupMemtable>();
  #node: Uint8Array | undefined;
  /** The commit being applied, and the group in it. The group is undefined if the tables already include the commit. */
  #commit = 0;
  #group: GroupMemtable | undefined;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  get isEmpty(): boolean {
    return this.#groups.size === 0 && this.#node === undefined;
  }

  /** Number of groups with something in the memtable. */
  get groupCount(): number {
    return this.#groups.size;
  }

  /** Must be called in the order of commits. */
  apply(frame: Frame): void {
    this.#commit = frame.commit;
    visitFrame(frame, this);
  }

  group(groupIdx: number): void {
    const isFlushed = this.#commit <= this.#tables.group(groupIdx).lastCommit;
    this.#group = isFlushed ? undefined : (this.#groups.get(groupIdx) ?? this.#add(groupIdx));
    if (this.#group) this.#group.touched = true;
  }

  /** Deletes only the records known so far. Records of the group's next incarnation may follow at once. */
  drop(): void {
    if (!this.#group) return;
    this.#group.meta = undefined;
    this.#group.freshMeta = undefined;
    this.#group.dropped = true;
    this.deleteBelow(instanceMax + 1);
  }

  meta(slice: BufferSlice, at: number, tail: MetaTail | undefined): void {
    const group = this.#group;
    if (!group) return;
    group.tail = tail ?? this.tailOf(group.groupIdx) ?? noTail;
    group.freshMeta = slice;
    group.freshMetaAt = at;
  }

  record(instanceId: number, slice: BufferSlice, at: number): void {
    this.#group?.fresh.put(instanceId, slice, at);
  }

  deleteBelow(instanceId: number): void {
    const group = this.#group;
    if (!group) return;
    group.freshBelow = Math.max(group.freshBelow, instanceId);
    group.fresh.removeBelow(instanceId);
    group.frozen.removeBelow(instanceId);
  }

  /** Whether the memtable has the instance, so that an indexed record of it is void. */
  has(groupIdx: number, instanceId: number): boolean {
    const group = this.#groups.get(groupIdx);
    return group !== undefined && (group.fresh.has(instanceId) || group.frozen.has(instanceId));
  }

  node(record: Uint8Array): void {
    this.#node = record;
  }

  get nodeRecord(): Uint8Array | undefined {
    return this.#node;
  }

  metaOf(groupIdx: number): GroupMeta | undefined {
    const group = this.#groups.get(groupIdx);
    return (group && metaHere(group)) ?? this.#metaBelow(groupIdx, group);
  }

  /** The parts of the group's meta that hardly ever change. */
  tailOf(groupIdx: number): MetaTail | undefined {
    const group = this.#groups.get(groupIdx);
    return group?.freshMeta ? group.tail : (group?.meta ?? this.#metaBelow(groupIdx, group));
  }

  #metaBelow(groupIdx: number, group: GroupMemtable | undefined): GroupMeta | undefined {
    return group?.dropped === true ? undefined : this.#tables.group(groupIdx).meta;
  }

  /** Indexed records below this are deleted, although they may still be in the index. */
  hiddenBelow(groupIdx: number): number {
    const group = this.#groups.get(groupIdx);
    return group ? Math.max(group.freshBelow, group.frozenBelow) : 0;
  }

  groups(): StoredGroup[] {
    const metas = new Map(this.#tables.groups().map(({ groupIdx, meta }) => [groupIdx, meta]));
    for (const group of this.#groups.values()) {
      const meta = metaHere(group);
      if (meta) metas.set(group.groupIdx, meta);
      else if (group.dropped) metas.delete(group.groupIdx);
    }
    return [...metas]
      .map(([groupIdx, meta]) => ({ groupIdx, meta }))
      .toSorted((a, b) => a.groupIdx - b.groupIdx);
  }

  /** See `LogStorage.read`. Throws STORAGE_DAMAGED. */
  read(range: ReadRange): LogRecord[] {
    const { groupIdx, to, bytesMax } = range;
    const row = this.#tables.group(groupIdx);
    const group = this.#groups.get(groupIdx);
    if (!group) return this.#tables.extents.read(range, row);
    const isIndexed = (id: number): boolean => !group.fresh.has(id) && !group.frozen.has(id);
    const found: LogRecord[] = [];
    let bytes = 0;
    for (let from = Math.max(1, range.from); from <= to;) {
      const visible = { ...range, from: Math.max(from, this.hiddenBelow(groupIdx)) };
      const stored = this.#tables.extents.read(visible, row, isIndexed);
      // If the index stopped at its size limit, its next records may come before some of the memtable's.
      const all = bytesOf(stored) <= bytesMax;
      const upTo = all ? to : stored.at(-1)!.instanceId;
      for (const record of this.#merge(group, stored, from, upTo)) {
        found.push(record);
        bytes += record.value.length;
        if (bytes > bytesMax) return found;
      }
      if (all) break;
      from = upTo + 1;
    }
    return found;
  }

  /**
   * Reads every value that may be a vote: those above `chosenUpTo`, which is 0 for a group without meta. Other values
   * can be recovered from peers. Throws STORAGE_DAMAGED.
   */
  checkVotes(): void {
    const groups = [...this.#groups.keys()];
    for (const { groupIdx } of this.#tables.groupRows()) groups.push(groupIdx);
    for (const groupIdx of new Set(groups)) {
      const chosenUpTo = this.metaOf(groupIdx)?.chosenUpTo ?? 0;
      for (let from = chosenUpTo + 1; ;) {
        const last = this.read({ groupIdx, from, to: instanceMax, bytesMax: voteBytesMax }).at(-1);
        if (last === undefined) break;
        from = last.instanceId + 1;
      }
    }
  }

  /** Whether an error of `read` is about a value that peers have too. */
  isRepairable(error: GaiosError): boolean {
    const row = valueDamageOf(error);
    return row !== undefined && row.instanceId <= (this.metaOf(row.groupIdx)?.chosenUpTo ?? 0);
  }

  /** Returns records for those of the offered values that match the checksum of a damaged one. */
  repair(groupIdx: number, offered: readonly ChosenValue[]): LogRecord[] {
    return offered.flatMap(({ instanceId, value }) => {
      const row = this.#damageAt(groupIdx, instanceId);
      if (row === undefined || valueChecksum(value) !== row.valueChecksum) return [];
      const { ballot, chosen } = row;
      return [{ instanceId, ballot, chosen, value }];
    });
  }

  #damageAt(groupIdx: number, instanceId: number): ValueDamage | undefined {
    try {
      this.read({ groupIdx, from: instanceId, to: instanceId, bytesMax: 0 });
      return undefined;
    } catch (error) {
      const isHere = error instanceof GaiosError && error.facts['instanceId'] === instanceId;
      return isHere && this.isRepairable(error) ? valueDamageOf(error) : undefined;
    }
  }

  /** Begins a new `fresh` layer. Returns the groups whose `frozen` layer is to be indexed before `release`. */
  freeze(): GroupMemtable[] {
    const groups = [...this.#groups.values()];
    for (const group of groups) {
      // Decoded now, because an encoded meta would keep its frame in memory.
      group.meta = metaHere(group);
      group.freshMeta = undefined;
      group.frozen = group.fresh;
      group.fresh = new RecordLayer();
      group.frozenBelow = group.freshBelow;
      group.freshBelow = 0;
      group.touched = false;
    }
    return groups;
  }

  /**
   * To be called when everything frozen is indexed. Only later deletions still apply to the index. Earlier ones must
   * not: a record that was written below such a deletion afterwards is in the index now and has to stay.
   */
  release(groups: Iterable<GroupMemtable>): void {
    for (const group of groups) {
      group.frozenBelow = 0;
      if (group.touched) group.frozen = new RecordLayer();
      else this.#groups.delete(group.groupIdx);
    }
  }

  /** Forgets `record`, which is in its table now, unless a newer one has replaced it. */
  releaseNode(record: Uint8Array | undefined): void {
    if (this.#node === record) this.#node = undefined;
  }

  #add(groupIdx: number): GroupMemtable {
    const group = {
      groupIdx,
      meta: undefined,
      freshMeta: undefined,
      freshMetaAt: 0,
      tail: noTail,
      dropped: false,
      freshBelow: 0,
      frozenBelow: 0,
      fresh: new RecordLayer(),
      frozen: new RecordLayer(),
      touched: true,
    };
    this.#groups.set(groupIdx, group);
    return group;
  }

  *#merge(
    group: GroupMemtable,
    stored: readonly LogRecord[],
    from: number,
    to: number,
  ): Generator<LogRecord> {
    let next = 0;
    for (const id of idsWithin(group, from, to)) {
      while (next < stored.length && stored[next]!.instanceId < id) yield stored[next++]!;
      if (stored[next]?.instanceId === id) next++;
      yield this.#recordOf(group, id);
    }
    yield* stored.slice(next);
  }

  /** Copies the value, so that keeping it does not keep all the bytes that were written with it. */
  #recordOf({ groupIdx, fresh, frozen }: GroupMemtable, id: number): LogRecord {
    const layer = fresh.has(id) ? fresh : frozen;
    const index = layer.indexFrom(id);
    const slice = layer.sliceAt(index);
    const { valueAt, valueBytes, ...head } = recordAt(slice, layer.offsetAt(index));
    const value = new Uint8Array(slice.bytes.subarray(valueAt, valueAt + valueBytes));
    if (valueChecksum(value) !== head.valueChecksum) {
      throw valueDamaged('a record of the journal is damaged', { groupIdx, ...head });
    }
    const { instanceId, ballot, chosen } = head;
    return { instanceId, ballot, chosen, value };
  }
}

function metaHere({ meta, freshMeta, freshMetaAt, tail }: GroupMemtable): GroupMeta | undefined {
  return freshMeta ? metaAt(freshMeta, freshMetaAt, tail) : meta;
}

/** The instances of both layers in order, each once. */
function* idsWithin({ fresh, frozen }: GroupMemtable, from: number, to: number): Generator<number> {
  let nextFresh = fresh.indexFrom(from);
  let nextFrozen = frozen.indexFrom(from);
  for (;;) {
    const [one = Infinity, other = Infinity] = [fresh.idAt(nextFresh), frozen.idAt(nextFrozen)];
    const id = Math.min(one, other);
    if (id === Infinity || id > to) return;
    yield id;
    if (one === id) nextFresh++;
    if (other === id) nextFrozen++;
  }
}

function bytesOf(records: readonly LogRecord[]): number {
  let bytes = 0;
  for (const { value } of records) bytes += value.length;
  return bytes;
}
