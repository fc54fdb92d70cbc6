/**
 * The folder of a `MemoryLogStorage`. It outlives the store that has it open, as a real folder outlives its process.
 * Tests inject failures here.
 */

import zlib from 'node:zlib';
import { GaiosError } from '@gaios/sm-base';
import type {
  ChosenValue,
  ErrorCode,
  GroupMeta,
  GroupWrite,
  LogRecord,
  ReadRange,
  StoredGroup,
} from '@gaios/sm-base';

/** A failure of one commit. */
export interface CommitFault {
  /** Which `commit` call on this disk fails, counted from 1 over all openings. See `MemoryDisk.commits`. */
  readonly commit: number;
  readonly code: Extract<ErrorCode, 'STORAGE_IO' | 'STORAGE_FULL'>;
  /** The write reaches the disk although the commit fails, as may happen with a failed fsync. Default false. */
  readonly applied?: boolean;
}

interface StoredRecord {
  readonly record: LogRecord;
  readonly checksum: number;
  readonly damaged?: DamagedPart;
}

/** The damaged part of a row: only its value, or more than that. */
export type DamagedPart = 'value' | 'row';

interface Group {
  meta: GroupMeta | undefined;
  metaDamaged: boolean;
  readonly records: Map<number, StoredRecord>;
  /** The keys of `records`, ascending. */
  readonly instanceIds: number[];
}

/** What a crash does to commits that were still pending. A number keeps that many of them, the oldest first. */
export type UnderWay = 'lost' | 'kept' | number;

/** A store that has a disk open. */
interface DiskHolder {
  crash(underWay: UnderWay): void;
}

/** The folder of one node. A new one is empty, also when it replaces a lost disk. */
export class MemoryDisk {
  storageId = '';
  nodeId = 0;
  boot = 0;
  nodeRecord = new Uint8Array(0);
  /** `commit` calls so far, over all openings. */
  commits = 0;
  /** Commits that have been written, over all openings. This is `LogStorage.commits`. */
  written = 0;
  /** How long each transaction takes, ms; needs a clock. Default 0. */
  delayMs: () => number = () => 0;
  /** @internal A commit whose delay is below this ends on the spot, as on a fast real disk. */
  onTheSpotMs = 0;
  /** Number of transactions that may be under way at once. They still become durable in order. */
  commitsAtOnce = 1;
  /**
   * The room for the values of the log. A commit that does not fit fails with STORAGE_FULL. A node sees the limit only if it
   * had one at its start.
   */
  bytesMax = Infinity;
  /** The store that has the disk open. */
  holder: DiskHolder | undefined;
  readonly #groups = new Map<number, Group>();
  readonly #faults = new Map<number, CommitFault>();
  #hangFrom = Infinity;
  #resume: (() => void)[] = [];

  failCommit(fault: CommitFault): void {
    this.#faults.set(fault.commit, fault);
  }

  /** Lets commits hang from this call number on (default: the next), until `resume`. */
  hang(commit: number = this.commits + 1): void {
    this.#hangFrom = commit;
  }

  resume(): void {
    this.#hangFrom = Infinity;
    const waiting = this.#resume;
    this.#resume = [];
    for (const go of waiting) go();
  }

  /** Whether a commit has begun and hangs. */
  get isStuck(): boolean {
    return this.#resume.length > 0;
  }

  /** Ends the process that has the disk open. Its store never calls back, and the disk may be opened again. */
  crash(underWay: UnderWay = 'lost'): void {
    this.holder?.crash(underWay);
  }

  /** Flips a bit of a record, or of the group's meta row if no instance is given. */
  damage(groupIdx: number, instanceId?: number, part: DamagedPart = 'value'): void {
    const group = this.#group(groupIdx);
    if (instanceId === undefined) group.metaDamaged = true;
    const stored = instanceId === undefined ? undefined : group.records.get(instanceId);
    if (stored) group.records.set(stored.record.instanceId, { ...stored, damaged: part });
  }

  /** Whether something is damaged that may have been a vote. Votes cannot be restored from peers. */
  get hasLostVotes(): boolean {
    return this.#lostVote() !== undefined;
  }

  /** Whether only the value of a row is damaged, and its instance is chosen. */
  isRepairable(groupIdx: number, instanceId: number): boolean {
    return isRepairable(this.#group(groupIdx), instanceId);
  }

  /** The size of the values in the log. */
  get bytes(): number {
    let bytes = 0;
    for (const { records } of this.#groups.values())
      for (const { record } of records.values()) bytes += record.value.length;
    return bytes;
  }

  /** Number of damaged records in all groups. */
  get damagedRows(): number {
    let rows = 0;
    for (const { records } of this.#groups.values()) {
      for (const { damaged } of records.values()) if (damaged !== undefined) rows++;
    }
    return rows;
  }

  /** A closed copy of the present state, to look at or to go back to. */
  clone(): MemoryDisk {
    return this.copyTo(new MemoryDisk());
  }

  /** Copies the present state onto an empty disk, which may be of a subclass. */
  copyTo<D extends MemoryDisk>(copy: D): D {
    copy.storageId = this.storageId;
    copy.nodeId = this.nodeId;
    copy.boot = this.boot;
    copy.nodeRecord = this.nodeRecord;
    copy.written = this.written;
    for (const [groupIdx, group] of this.#groups) {
      const { meta, metaDamaged, records, instanceIds } = group;
      const own = { meta, metaDamaged, records: new Map(records), instanceIds: [...instanceIds] };
      (copy as MemoryDisk).#groups.set(groupIdx, own);
    }
    return copy;
  }

  /** For tests that look at a disk from outside. */
  peek(groupIdx: number): { readonly meta: GroupMeta | undefined; readonly records: readonly LogRecord[] } {
    const group = this.#group(groupIdx);
    const records = group.instanceIds.map((id) => group.records.get(id)!.record);
    return { meta: group.meta, records };
  }

  /** @internal */
  takeFault(commit: number): CommitFault | undefined {
    const fault = this.#faults.get(commit);
    this.#faults.delete(commit);
    return fault;
  }

  /** @internal */
  faultAt(commit: number): boolean {
    return this.#faults.has(commit);
  }

  /** @internal */
  hangsAt(commit: number): boolean {
    return commit >= this.#hangFrom;
  }

  /** @internal Calls back at once, or on `resume` if the disk hangs. */
  whenAwake(commit: number, go: () => void): void {
    if (this.hangsAt(commit)) this.#resume.push(go);
    else go();
  }

  /** @internal */
  apply(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): void {
    this.written++;
    if (nodeRecord) this.nodeRecord = new Uint8Array(nodeRecord);
    for (const write of writes) {
      if (write.drop) this.#groups.delete(write.groupIdx);
      const group = this.#group(write.groupIdx);
      if (write.meta) {
        group.meta = write.meta;
        group.metaDamaged = false;
      }
      for (const record of write.records ?? []) putRecord(group, record);
      if (write.deleteBelow !== undefined) deleteBelow(group, write.deleteBelow);
    }
  }

  /** @internal */
  groups(): StoredGroup[] {
    const stored: StoredGroup[] = [];
    for (const [groupIdx, { meta, metaDamaged }] of [...this.#groups].toSorted(([a], [b]) => a - b)) {
      if (!meta) continue;
      if (metaDamaged) throw new GaiosError('STORAGE_DAMAGED', undefined, { facts: { groupIdx } });
      stored.push({ groupIdx, meta });
    }
    // A real store reads all votes at each opening, and so finds the damaged ones.
    const lost = this.#lostVote();
    if (lost) throw new GaiosError('STORAGE_DAMAGED', undefined, { facts: { ...lost } });
    return stored;
  }

  /** @internal */
  read(range: ReadRange): LogRecord[] {
    const { groupIdx, from, to, bytesMax } = range;
    const group = this.#group(groupIdx);
    const found: LogRecord[] = [];
    let bytes = 0;
    for (let i = lowerBound(group.instanceIds, from); i < group.instanceIds.length; i++) {
      const instanceId = group.instanceIds[i]!;
      if (instanceId > to || (found.length > 0 && bytes > bytesMax)) break;
      const { record, damaged } = group.records.get(instanceId)!;
      if (damaged !== undefined) {
        const about = isRepairable(group, instanceId)
          ? { repairable: true, ballot: record.ballot }
          : { repairable: false };
        throw new GaiosError('STORAGE_DAMAGED', undefined, { facts: { groupIdx, instanceId, ...about } });
      }
      bytes += record.value.length;
      found.push(record);
    }
    return found;
  }

  /** @internal Returns the records to write, which are those of offered values that restore a damaged one. */
  mend(groupIdx: number, offered: readonly ChosenValue[]): LogRecord[] {
    const group = this.#group(groupIdx);
    return offered.flatMap(({ instanceId, value }) => {
      const stored = group.records.get(instanceId);
      const fits = stored?.checksum === checksumOf(value) && isRepairable(group, instanceId);
      return fits ? [{ ...stored.record, value }] : [];
    });
  }

  /** The first damaged row that may have been a vote. */
  #lostVote(): { groupIdx: number; instanceId?: number } | undefined {
    for (const [groupIdx, { meta, metaDamaged, records }] of this.#groups) {
      if (metaDamaged) return { groupIdx };
      const chosenUpTo = meta?.chosenUpTo ?? 0;
      for (const [instanceId, { damaged }] of records) {
        const isVote = damaged === 'row' || (damaged === 'value' && instanceId > chosenUpTo);
        if (isVote) return { groupIdx, instanceId };
      }
    }
    return undefined;
  }

  #group(groupIdx: number): Group {
    let group = this.#groups.get(groupIdx);
    if (!group) {
      group = { meta: undefined, metaDamaged: false, records: new Map(), instanceIds: [] };
      this.#groups.set(groupIdx, group);
    }
    return group;
  }
}

/** zlib takes an empty buffer without memory behind it as a request for the initial checksum. */
export function checksumOf(value: Uint8Array): number {
  return value.length === 0 ? 0 : zlib.crc32(value);
}

function putRecord(group: Group, record: LogRecord): void {
  const { instanceId } = record;
  if (!group.records.has(instanceId)) {
    group.instanceIds.splice(lowerBound(group.instanceIds, instanceId), 0, instanceId);
  }
  group.records.set(instanceId, { record: { ...record }, checksum: checksumOf(record.value) });
}

function isRepairable({ records, meta }: Group, instanceId: number): boolean {
  return records.get(instanceId)?.damaged === 'value' && instanceId <= (meta?.chosenUpTo ?? 0);
}

function deleteBelow(group: Group, instanceId: number): void {
  for (const id of group.instanceIds.splice(0, lowerBound(group.instanceIds, instanceId)))
    group.records.delete(id);
}

/** The index of the first id that is not below `instanceId`. */
function lowerBound(ids: readonly number[], instanceId: number): number {
  let low = 0;
  let high = ids.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ids[middle]! < instanceId) low = middle + 1;
    else high = middle;
  }
  return low;
}
