/**
 * The disk of one machine: a `MemoryDisk` that reports what was written to it, and can be told to fail. Its
 * transactions are atomic, as the storage port demands. Torn writes inside a transaction are tested on real files
 * (storage-sqlite, cut-and-flip).
 */

import type { ChosenValue, GroupWrite, LogRecord, LogStorage, ReadRange, StoredGroup } from '@gaios/sm-base';
import { decodeNodeRecord, encodeNodeRecord } from '@gaios/master';
import { MemoryVolume } from '../../ports/memory-files.ts';
import { MemoryDisk, type CommitFault, type UnderWay } from '../../ports/memory-disk.ts';
import type { MemoryLogStorage } from '../../ports/memory-storage.ts';
import type { SeededRandom } from '../../ports/seeded-random.ts';
import type { DatabaseFolder } from './database-folder.ts';
import type { Process } from './process.ts';

/** What a machine keeps on a disk, beyond the end of its process. */
export interface KeptState {
  copy(): KeptState;
}

export class SimDisk extends MemoryDisk {
  /** The error code with which every commit fails, if one is set. */
  broken: CommitFault['code'] | undefined;
  /** Factor on the duration of commits and file operations. */
  slowness = 1;
  /** Holds the checkpoints. Undefined in runs without checkpoints. */
  volume: MemoryVolume | undefined;
  /** Probability that a file operation fails. */
  fileFailures = 0;
  /**
   * Files in which a bit has flipped, by path. The value is the damaged file, because a new file may get the same path.
   */
  readonly #damagedFiles = new Map<string, unknown>();
  /** State that machines keep beyond the end of their process, by group and machine. */
  readonly kept = new Map<string, KeptState>();
  /** The same for machines on SQLite. */
  readonly databases = new Map<string, DatabaseFolder>();
  /** Called when a process has deleted a checkpoint, under whatever name. */
  onDeleted: (groupIdx: number, instanceId: number) => void = () => {};
  readonly #random: SeededRandom;
  readonly #written: (writes: readonly GroupWrite[]) => void;

  constructor(random: SeededRandom, written: (writes: readonly GroupWrite[]) => void, hasFiles: boolean) {
    super();
    if (hasFiles) this.volume = new MemoryVolume({ seed: random.below(2 ** 31) });
    this.#random = random;
    this.#written = written;
    this.delayMs = () => this.slowness * random.between(0.2, 1);
    this.onTheSpotMs = 0.5;
  }

  override faultAt(commit: number): boolean {
    return this.broken !== undefined || super.faultAt(commit);
  }

  /** A failed commit may or may not be on the disk. */
  override takeFault(commit: number): CommitFault | undefined {
    if (this.broken === undefined) return super.takeFault(commit);
    return { commit, code: this.broken, applied: this.#random.chance(0.5) };
  }

  override crash(underWay: UnderWay = 'lost'): void {
    super.crash(underWay);
    this.volume?.crash();
  }

  override copyTo<D extends MemoryDisk>(copy: D): D {
    super.copyTo(copy);
    if (!(copy instanceof SimDisk)) return copy;
    if (copy.volume !== undefined) this.volume?.copyTo(copy.volume);
    for (const [name, file] of this.kept) copy.kept.set(name, file.copy());
    for (const [name, folder] of this.databases) copy.databases.set(name, folder.copy());
    for (const path of this.#damagedFiles.keys()) {
      if (this.isDamaged(path)) copy.#damagedFiles.set(path, copy.volume?.find(path));
    }
    return copy;
  }

  /** Loses one file at the top of the data folder. */
  loseFile(name: string): void {
    const before = this.volume;
    if (before === undefined) return;
    const damaged = this.damagedPaths;
    this.volume = new MemoryVolume({ seed: this.#random.below(2 ** 31) });
    before.copyTo(this.volume, name);
    for (const path of damaged) this.#damagedFiles.set(path, this.volume.find(path));
  }

  /** Loses the folder of the checkpoints. The other files survive, and so does the state that machines keep in `kept`. */
  loseFiles(): void {
    const before = this.volume;
    if (before === undefined) return;
    this.volume = new MemoryVolume({ seed: this.#random.below(2 ** 31) });
    if (before.durablePaths().some((path) => !path.startsWith('/checkpoints/')))
      before.copyTo(this.volume, 'checkpoints');
    this.#damagedFiles.clear();
  }

  keep<State extends KeptState>(name: string, make: () => State): State {
    const file = (this.kept.get(name) as State | undefined) ?? make();
    this.kept.set(name, file);
    return file;
  }

  /** Instances of those checkpoints of a group that survive any crash. */
  checkpoints(groupIdx: number): number[] {
    const start = `/checkpoints/${groupIdx}/`;
    return (this.volume?.durablePaths() ?? [])
      .filter((path) => path.startsWith(start) && path.endsWith('/manifest'))
      .map((path) => Number.parseInt(path.slice(start.length), 10))
      .filter((instanceId) => instanceId > 0);
  }

  /** Whether a bit of this file has flipped, and the file still exists. */
  isDamaged(path: string): boolean {
    const damaged = this.#damagedFiles.get(path);
    return damaged !== undefined && this.volume?.find(path) === damaged;
  }

  /**
   * Whether a state file of the checkpoint is damaged. Damaged manifests are not considered: a process finds them when
   * it starts.
   */
  isDamagedCheckpoint(groupIdx: number, id: string): boolean {
    const start = `/checkpoints/${groupIdx}/${id}/sm-`;
    return [...this.#damagedFiles.keys()].some((path) => path.startsWith(start) && this.isDamaged(path));
  }

  get damagedPaths(): string[] {
    return [...this.#damagedFiles.keys()].filter((path) => this.isDamaged(path));
  }

  get hasDamagedFiles(): boolean {
    for (const path of this.#damagedFiles.keys()) if (!this.isDamaged(path)) this.#damagedFiles.delete(path);
    return this.#damagedFiles.size > 0;
  }

  /** Returns false if there is nothing to damage. */
  damageFile(path: string, position: number): boolean {
    const file = this.volume?.find(path);
    if (file?.kind !== 'file' || file.size === 0) return false;
    this.#damagedFiles.set(path, file);
    this.volume?.damage(path, position % file.size);
    return true;
  }

  override apply(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): void {
    this.#written(writes.map((write) => this.#withoutRepairs(write)));
    super.apply(writes, nodeRecord);
  }

  /** Repaired rows were accepted long ago, so the checkers know them already. */
  #withoutRepairs(write: GroupWrite): GroupWrite {
    const { groupIdx, records } = write;
    if (records === undefined || this.damagedRows === 0) return write;
    return {
      ...write,
      records: records.filter(({ instanceId }) => !this.isRepairable(groupIdx, instanceId)),
    };
  }
}

/** An order to kill the process at a certain commit. */
export interface CrashAtCommit {
  /** Number of the commit, as counted by `MemoryDisk.commits`. */
  readonly commit: number;
  readonly underWay: UnderWay;
}

export interface SimStorageParts {
  readonly inner: MemoryLogStorage;
  readonly process: Process;
  readonly disk: SimDisk;
  readonly takeCrash: (commit: number) => CrashAtCommit | undefined;
  readonly die: (underWay: UnderWay) => void;
  readonly forgetsSupport: boolean;
  readonly repaired: (groupIdx: number, instanceIds: readonly number[]) => void;
}

/** Removes from a node record everything about the support that was granted. */
const withoutSupport = (record: Uint8Array): Uint8Array =>
  encodeNodeRecord({ ...decodeNodeRecord(record), longestMs: 0, cleanBoot: 0 });

/** The storage port of one process. */
export class SimStorage implements LogStorage {
  readonly #parts: SimStorageParts;
  /** The crash that `commitNow` has found, and has left to `commit`. */
  #crash: CrashAtCommit | undefined;

  constructor(parts: SimStorageParts) {
    this.#parts = parts;
  }

  get identity(): LogStorage['identity'] {
    return this.#parts.inner.identity;
  }

  get created(): boolean {
    return this.#parts.inner.created;
  }

  get commits(): number {
    return this.#parts.inner.commits;
  }

  get commitsAtOnce(): number {
    return this.#parts.inner.commitsAtOnce;
  }

  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void> {
    const { inner, process, disk, takeCrash, die } = this.#parts;
    if (!process.call()) return new Promise(() => {});
    const committed = inner.commit(writes, nodeRecord);
    const crash = this.#crash ?? takeCrash(disk.commits);
    if (crash !== undefined) die(crash.underWay);
    return committed;
  }

  commitNow(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): boolean {
    const { inner, process, disk, takeCrash } = this.#parts;
    if (!process.survivesCall) return false;
    this.#crash ??= takeCrash(disk.commits + 1);
    return this.#crash === undefined && inner.commitNow(writes, nodeRecord) && process.call();
  }

  nodeRecord(): Promise<Uint8Array> {
    const { inner, forgetsSupport } = this.#parts;
    return forgetsSupport ? inner.nodeRecord().then(withoutSupport) : inner.nodeRecord();
  }

  groups(): Promise<readonly StoredGroup[]> {
    return this.#parts.inner.groups();
  }

  read(range: ReadRange): Promise<readonly LogRecord[]> {
    return this.#parts.inner.read(range);
  }

  repair(groupIdx: number, offered: readonly ChosenValue[]): Promise<readonly number[]> {
    const { inner, process, repaired } = this.#parts;
    if (!process.call()) return new Promise(() => {});
    return inner.repair(groupIdx, offered).then((ids) => {
      if (ids.length > 0) repaired(groupIdx, ids);
      return ids;
    });
  }

  close(): Promise<void> {
    return this.#parts.inner.close();
  }
}
