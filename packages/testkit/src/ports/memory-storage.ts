/**
 * `LogStorage` in memory, for deterministic tests. Committed data is on its `MemoryDisk`. When the process "crashes",
 * the test decides whether pending commits are lost or kept.
 */

import { GaiosError, InvariantViolation } from '@gaios/sm-base';
import type {
  ChosenValue,
  Clock,
  GroupWrite,
  Identity,
  LogRecord,
  LogStorage,
  Random,
  ReadRange,
  StorageUsage,
  StoredGroup,
} from '@gaios/sm-base';
import { checksumOf } from './memory-disk.ts';
import type { CommitFault, MemoryDisk, UnderWay } from './memory-disk.ts';
import { SeededRandom } from './seeded-random.ts';

/** Commits that are written and completed together. */
interface Transaction {
  readonly commits: readonly PendingCommit[];
  /** The disk has written it. It completes after all transactions before it. */
  isDone: boolean;
}

interface PendingCommit {
  readonly number: number;
  readonly writes: readonly GroupWrite[];
  readonly nodeRecord: Uint8Array | undefined;
  /** Checksums of the values at the time of the call, to detect later changes by the caller. */
  readonly checksums: readonly number[];
  readonly resolve: () => void;
  readonly reject: (error: GaiosError) => void;
}

export interface MemoryStorageOptions {
  readonly nodeId: number;
  /** For `MemoryDisk.delayMs`. Without a clock, a commit completes within the turn. */
  readonly clock?: Clock;
  /**
   * Draws the storage id of an empty disk. Default: seeded with the node id. A test that loses disks has to pass its
   * own, because the default draws the same id again.
   */
  readonly random?: Random;
}

export class MemoryLogStorage implements LogStorage {
  readonly identity: Identity;
  readonly created: boolean;
  readonly usage?: () => Promise<StorageUsage>;
  readonly #disk: MemoryDisk;
  readonly #clock: Clock | undefined;
  #waiting: PendingCommit[] = [];
  /** Oldest first. */
  #underWay: Transaction[] = [];
  #failure: GaiosError | undefined;
  #state: 'open' | 'closing' | 'closed' | 'crashed' = 'open';
  #whenIdle: (() => void)[] = [];
  /** The delay that `commitNow` has drawn for the next transaction, and has found too long. */
  #drawnMs: number | undefined;

  private constructor(disk: MemoryDisk, options: MemoryStorageOptions, created: boolean) {
    this.#disk = disk;
    this.#clock = options.clock;
    this.created = created;
    this.identity = { nodeId: disk.nodeId, storageId: disk.storageId, boot: disk.boot };
    disk.holder = this;
    if (disk.bytesMax === Infinity) return;
    this.usage = () =>
      this.#look(() => ({ bytes: disk.bytes, freeBytes: Math.max(0, disk.bytesMax - disk.bytes) }));
  }

  /** Opens a disk: counts the boot and locks the disk. Rejects with `STORAGE_LOCKED` or `STORAGE_WRONG_NODE`. */
  // oxlint-disable-next-line typescript/require-await -- rejects rather than throws, as every implementation does
  static async open(disk: MemoryDisk, options: MemoryStorageOptions): Promise<MemoryLogStorage> {
    if (disk.holder) throw new GaiosError('STORAGE_LOCKED');
    const created = disk.storageId === '';
    if (created) {
      disk.nodeId = options.nodeId;
      disk.storageId = drawStorageId(options.random ?? new SeededRandom(options.nodeId));
    } else if (disk.nodeId !== options.nodeId) {
      const facts = { nodeId: options.nodeId, storedNodeId: disk.nodeId };
      throw new GaiosError('STORAGE_WRONG_NODE', undefined, { facts });
    }
    disk.boot++;
    return new MemoryLogStorage(disk, options, created);
  }

  get commits(): number {
    return this.#disk.written;
  }

  get commitsAtOnce(): number {
    return this.#disk.commitsAtOnce;
  }

  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void> {
    if (this.#state === 'crashed') return never();
    const number = ++this.#disk.commits;
    if (this.#failure) return Promise.reject(this.#failure);
    if (this.#state !== 'open') return Promise.reject(new GaiosError('STORAGE_CLOSED'));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ number, writes, nodeRecord, checksums: checksumsOf(writes), resolve, reject });
      this.#next();
    });
  }

  commitNow(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): boolean {
    const disk = this.#disk;
    const isBusy = this.#underWay.length + this.#waiting.length > 0;
    if (disk.onTheSpotMs === 0 || isBusy || this.#state !== 'open' || this.#failure) return false;
    const number = disk.commits + 1;
    if (disk.faultAt(number) || disk.hangsAt(number) || this.#lackOfRoom([{ number, writes }])) return false;
    this.#drawnMs = disk.delayMs();
    if (this.#drawnMs >= disk.onTheSpotMs) return false;
    this.#drawnMs = undefined;
    disk.commits++;
    disk.apply(writes, nodeRecord);
    return true;
  }

  nodeRecord(): Promise<Uint8Array> {
    return this.#look(() => this.#disk.nodeRecord);
  }

  groups(): Promise<readonly StoredGroup[]> {
    return this.#look(() => this.#disk.groups());
  }

  read(range: ReadRange): Promise<readonly LogRecord[]> {
    return this.#look(() => this.#disk.read(range));
  }

  async repair(groupIdx: number, offered: readonly ChosenValue[]): Promise<readonly number[]> {
    const records = await this.#look(() => this.#disk.mend(groupIdx, offered));
    if (records.length > 0) await this.commit([{ groupIdx, records }]);
    return records.map(({ instanceId }) => instanceId);
  }

  async close(): Promise<void> {
    if (this.#state === 'crashed') return never();
    if (this.#state === 'closed') return;
    this.#state = 'closing';
    if (this.#underWay.length + this.#waiting.length > 0) {
      await new Promise<void>((resolve) => this.#whenIdle.push(resolve));
    }
    if (this.#state !== 'closing') return;
    this.#state = 'closed';
    this.#disk.holder = undefined;
  }

  /** See `MemoryDisk.crash`. */
  crash(underWay: UnderWay): void {
    if (this.#state === 'closed' || this.#state === 'crashed') return;
    this.#state = 'crashed';
    const open = [...this.#underWay.flatMap(({ commits }) => commits), ...this.#waiting];
    const kept = underWay === 'kept' ? open.length : underWay === 'lost' ? 0 : underWay;
    for (const commit of open.slice(0, kept)) this.#disk.apply(commit.writes, commit.nodeRecord);
    this.#underWay = [];
    this.#waiting = [];
    this.#disk.holder = undefined;
  }

  /** Starts the next transaction if the disk takes one more: all waiting commits, or a single one that is to fail. */
  #next(): void {
    const first = this.#waiting[0];
    if (!first) {
      if (this.#underWay.length === 0) for (const idle of this.#whenIdle.splice(0)) idle();
      return;
    }
    if (this.#underWay.length > 0 && this.#underWay.length >= this.#disk.commitsAtOnce) return;
    let count = 1;
    if (!this.#disk.faultAt(first.number)) {
      while (count < this.#waiting.length && !this.#disk.faultAt(this.#waiting[count]!.number)) {
        count++;
      }
    }
    const transaction = { commits: this.#waiting.splice(0, count), isDone: false };
    this.#underWay.push(transaction);
    const last = transaction.commits.at(-1)!;
    const finish = (): void => this.#disk.whenAwake(last.number, () => this.#finish(transaction));
    const delayMs = this.#drawnMs ?? this.#disk.delayMs();
    this.#drawnMs = undefined;
    if (this.#clock && delayMs > 0) this.#clock.setTimer(delayMs, finish);
    else if (this.#clock) this.#clock.defer(finish);
    else void Promise.resolve().then(finish);
  }

  #finish(transaction: Transaction): void {
    if (this.#state === 'crashed') return;
    transaction.isDone = true;
    while (this.#underWay[0]?.isDone === true) this.#end(this.#underWay.shift()!.commits);
    this.#next();
  }

  #end(done: readonly PendingCommit[]): void {
    const fault = this.#disk.takeFault(done[0]!.number) ?? this.#lackOfRoom(done);
    for (const commit of done) {
      checkUnchanged(commit);
      if (!fault || fault.applied) this.#disk.apply(commit.writes, commit.nodeRecord);
    }
    if (fault) this.#fail(new GaiosError(fault.code, undefined, { facts: { commit: fault.commit } }), done);
    else for (const commit of done) commit.resolve();
  }

  #lackOfRoom(commits: readonly Pick<PendingCommit, 'number' | 'writes'>[]): CommitFault | undefined {
    const { bytesMax } = this.#disk;
    if (bytesMax === Infinity) return undefined;
    const records = commits.flatMap(({ writes }) => writes.flatMap((write) => write.records ?? []));
    const bytes = records.reduce((sum, { value }) => sum + value.length, 0);
    const fits = bytes === 0 || this.#disk.bytes + bytes <= bytesMax;
    return fits ? undefined : { commit: commits[0]!.number, code: 'STORAGE_FULL' };
  }

  #fail(failure: GaiosError, done: readonly PendingCommit[]): void {
    this.#failure = failure;
    const all = [...done, ...this.#underWay.flatMap(({ commits }) => commits), ...this.#waiting];
    this.#underWay = [];
    this.#waiting = [];
    for (const commit of all) commit.reject(failure);
  }

  #look<T>(look: () => T): Promise<T> {
    if (this.#state === 'crashed') return never();
    return new Promise((resolve) => {
      if (this.#state !== 'open') throw new GaiosError('STORAGE_CLOSED');
      resolve(look());
    });
  }
}

/** The promise that a killed process gets: it never settles. */
function never<T>(): Promise<T> {
  return new Promise(() => {});
}

function drawStorageId(random: Random): string {
  let hex = '';
  while (hex.length < 32)
    hex += Math.floor(random.next() * 2 ** 32)
      .toString(16)
      .padStart(8, '0');
  return hex;
}

function checksumsOf(writes: readonly GroupWrite[]): number[] {
  return writes.flatMap((write) => (write.records ?? []).map((record) => checksumOf(record.value)));
}

/**
 * Values must not change after they were handed over. A caller that reuses its buffer has a bug that a real disk would
 * hide.
 */
function checkUnchanged(commit: PendingCommit): void {
  const now = checksumsOf(commit.writes);
  if (now.some((checksum, i) => checksum !== commit.checksums[i])) {
    throw new InvariantViolation('a value was changed after it was handed to the storage', {
      commit: commit.number,
    });
  }
}
