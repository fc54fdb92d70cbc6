/**
 * `LogStorage` on SQLite: `await SqliteLogStorage.open({ dataDir, nodeId })`. Commits pass through a queue
 * (backend/commit-queue.ts) to the engine, which runs in this thread or in a worker.
 */

import { randomBytes } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { GaiosError, InvariantViolation } from '@gaios/sm-base';
import type {
  ChosenValue,
  GroupWrite,
  Identity,
  LogRecord,
  LogStorage,
  Random,
  ReadRange,
  StorageUsage,
  StoredGroup,
} from '@gaios/sm-base';
import { MainThreadBackend } from './backend/backend.ts';
import type { Backend } from './backend/backend.ts';
import { CommitQueue } from './backend/commit-queue.ts';
import type { EngineOptions, PurgeProgress } from './engine/engine.ts';
import type { Synchronous } from './base/database-options.ts';
import { checkDataDir, toStorageError } from './base/errors.ts';
import { dropBallastIfFull, keepBallast } from './folder/ballast.ts';
import { folderPaths, syncPath } from './folder/files.ts';
import { asideName, readFolderIdentity } from './folder/identity.ts';
import type { ReplacedDisk } from './folder/identity.ts';
import { quarantine, wasQuarantined } from './folder/quarantine.ts';
import { asidePaths, setAsideFolders } from './folder/set-aside.ts';
import { groupMax, instanceMax } from './tables/schema.ts';
import { isShortage, shortageRetryMs } from './base/shortage.ts';
import { WorkerBackend } from './backend/worker-backend.ts';
import { freeBytesOf, measureUsage } from './folder/usage.ts';

export interface SqliteStorageOptions {
  /** The data folder, used by this node alone. Created if missing, with mode 0700. Other users cannot read the data in it. */
  readonly dataDir: string;
  /** 1 … 65535. A folder belongs to the node that created it. */
  readonly nodeId: number;
  /** `full` (default): fsync at every commit. `extra`: SQLite's level that also syncs folders. `off`: tests only. */
  readonly synchronous?: Synchronous;
  /** The thread in which the store runs. Default `main`; see `threadDefault` for the reason. */
  readonly thread?: 'main' | 'worker';
  /**
   * Whether `commitNow` may write. Default false, because a node would then write past any wrapper around `commit`, such as
   * one that encrypts the values. A node sets it for the store that it opens itself.
   */
  readonly commitsOnTheSpot?: boolean;
  /** Draws the storage id of an empty folder. Default: the system's random bytes. */
  readonly random?: Random;
  /** Page size of a new database, bytes: a power of two from 512 to 65536. Default 4096, the unit of most disks. */
  readonly pageBytes?: number;
  /** No file may grow beyond this, bytes. For tests of a full disk. Default: no limit. */
  readonly fileBytesMax?: number;
  /**
   * Size at which a journal file is full in any case, bytes. Its contents then move into a segment and the index.
   * Default 8 MiB. With few groups and small commits, a file is already full at 1 MiB, or at 64 KiB for each group in
   * it. Until the contents have moved, they are in memory too: at most about 17 MiB with the default.
   */
  readonly journalBytesMax?: number;
  /**
   * What to do with a folder that was copied or moved. It may be an old copy that lacks later promises. `replace`
   * (default) sets its contents aside, and the node begins with an empty disk. `refuse` throws STORAGE_MOVED.
   * `trust` goes on with it as it is.
   */
  readonly ifMoved?: 'replace' | 'refuse' | 'trust';
  /** The same for a folder so damaged that votes may be lost. `refuse` throws STORAGE_DAMAGED. */
  readonly ifDamaged?: 'replace' | 'refuse';
}

/**
 * On the main thread, a commit needs no hop to another thread, and another thread waits for a slow disk
 * (journal/sync.ts). What remains on the event loop is computing and copying, a few ms for a MiB. With three nodes on
 * two cores, the worker has 0.8 to 0.9 times the throughput for small values, and a lone client waits 0.1 to 0.2 ms
 * longer. The worker pays off for large values, which would block the event loop for too long.
 */
const threadDefault = 'main';

/** How much of a log is copied in one commit. */
const copyBytes = 2 ** 20;
/** What a copy leaves free, so that the node's other groups can still write. */
const copyLeavesBytes = 64 * 2 ** 20;
const pageBytesDefault = 4096;
const journalBytesMaxDefault = 8 * 2 ** 20;

export class SqliteLogStorage implements LogStorage {
  readonly identity: Identity;
  readonly created: boolean;
  readonly replaced?: ReplacedDisk;
  readonly #folder: string;
  readonly #backend: Backend;
  readonly #queue: CommitQueue;
  readonly #commitsOnTheSpot: boolean;
  readonly #endBallast: (() => Promise<void>) | undefined;
  #closed: Promise<void> | undefined;
  /** The end of the last purge. One that is under way has begun too early for a later call. */
  #purged: Promise<unknown> = Promise.resolve();

  private constructor(
    backend: Backend,
    folder: string,
    replaced: ReplacedDisk | undefined,
    { synchronous, commitsOnTheSpot = false }: SqliteStorageOptions,
  ) {
    this.#endBallast = synchronous === 'off' ? undefined : keepBallast(folder);
    this.#commitsOnTheSpot = commitsOnTheSpot;
    this.#folder = folder;
    this.#backend = backend;
    this.#queue = new CommitQueue(backend);
    if (replaced !== undefined) this.replaced = replaced;
    this.identity = backend.identity;
    this.created = backend.created;
  }

  /**
   * Locks the folder, checks its contents and counts the boot. All of this is durable when the promise resolves.
   * Rejects with STORAGE_LOCKED (`facts.pid`: the process that holds the lock, if known), STORAGE_WRONG_NODE,
   * STORAGE_NEWER_FORMAT, STORAGE_MISSING (there is a marker but no database), STORAGE_DAMAGED, STORAGE_FULL,
   * STORAGE_IO or STORAGE_UNSUPPORTED.
   */
  static async open(options: SqliteStorageOptions): Promise<SqliteLogStorage> {
    checkDataDir(options.dataDir);
    const engineOptions = toEngineOptions(options);
    dropBallastIfFull(engineOptions.dataDir);
    const inWorker = (options.thread ?? threadDefault) === 'worker';
    const backend = inWorker ? await WorkerBackend.open(engineOptions) : new MainThreadBackend(engineOptions);
    try {
      const { folder, identity } = folderPaths(options.dataDir);
      return new SqliteLogStorage(backend, folder, readFolderIdentity(identity)?.replaced, options);
    } catch (error) {
      // The caller gets no store to close, so the folder would stay locked.
      await backend.close().catch(() => {});
      throw toStorageError(error, { folder: options.dataDir });
    }
  }

  get commits(): number {
    return this.#backend.commits;
  }

  get commitsAtOnce(): number {
    return this.#backend.commitsAtOnce;
  }

  get diskMs(): number {
    return this.#backend.diskMs ?? Infinity;
  }

  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): Promise<void> {
    const { failure } = this.#queue;
    if (failure) return Promise.reject(failure);
    if (this.#closed) return Promise.reject(new GaiosError('STORAGE_CLOSED'));
    const wrong = firstInvalid(writes);
    if (wrong) return Promise.reject(wrong);
    return this.#queue.add(writes, nodeRecord);
  }

  commitNow(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): boolean {
    if (!this.#commitsOnTheSpot) return false;
    const isRefused = (this.#closed ?? this.#queue.failure ?? firstInvalid(writes)) !== undefined;
    return !isRefused && this.#queue.now(writes, nodeRecord);
  }

  async nodeRecord(): Promise<Uint8Array> {
    if (this.#closed) throw new GaiosError('STORAGE_CLOSED');
    return this.#backend.nodeRecord();
  }

  async groups(): Promise<readonly StoredGroup[]> {
    if (this.#closed) throw new GaiosError('STORAGE_CLOSED');
    return this.#backend.groups();
  }

  async read(range: ReadRange): Promise<readonly LogRecord[]> {
    for (;;) {
      if (this.#closed) throw new GaiosError('STORAGE_CLOSED');
      try {
        return await this.#backend.read(range);
      } catch (error) {
        if (!isShortage(error)) throw error;
      }
      await sleep(shortageRetryMs);
    }
  }

  async repair(groupIdx: number, offered: readonly ChosenValue[]): Promise<readonly number[]> {
    const { failure } = this.#queue;
    if (failure) throw failure;
    if (this.#closed) throw new GaiosError('STORAGE_CLOSED');
    let records: readonly LogRecord[] = [];
    // Alone in the queue, because a commit in flight may delete or replace the row.
    await this.#queue.alone(async () => {
      records = await this.#backend.repair(groupIdx, offered);
      if (records.length > 0) await this.#backend.commit([{ groupIdx, records }]);
    });
    return records.map(({ instanceId }) => instanceId);
  }

  get isReplacedDeleted(): boolean {
    const { replaced } = this;
    return (
      replaced !== undefined && !existsSync(asidePaths(folderPaths(this.#folder), replaced.keptIn).folder)
    );
  }

  get isReplacedAdoptable(): boolean {
    return this.replaced !== undefined && !wasQuarantined(this.replaced);
  }

  purge(): Promise<readonly string[]> {
    const purged = this.#purged.then(() => this.#purge());
    this.#purged = purged.catch(() => {});
    return purged;
  }

  async #purge(): Promise<readonly string[]> {
    let progress = 'more' as PurgeProgress;
    const step = async (): Promise<void> => void (progress = await this.#backend.purge());
    // oxlint-disable-next-line no-unmodified-loop-condition -- `step` sets it
    while (progress === 'more') {
      const { failure } = this.#queue;
      if (failure) throw failure;
      if (this.#closed) throw new GaiosError('STORAGE_CLOSED');
      await this.#queue.alone(step);
    }
    if (progress === 'done') return this.setAsideFolders();
    const detail = 'a value of the log is damaged, so its file cannot be replaced: purge the whole log';
    throw new GaiosError('STORAGE_DAMAGED', detail, { facts: { folder: this.#folder } });
  }

  setAside(why: string): void {
    quarantine(folderPaths(this.#folder), { synchronous: 'full' }, this.identity.storageId, why);
  }

  /** The copy is a data folder with a disk of its own, which has no vote. It has the group only when it is whole. */
  async setAsideGroup(groupIdx: number): Promise<string> {
    const stored = (await this.groups()).filter((group) => group.groupIdx === groupIdx);
    const dataDir = join(this.#folder, asideName(this.#folder, this.identity.storageId));
    const copy = await SqliteLogStorage.open({ dataDir, nodeId: this.identity.nodeId });
    try {
      for (let from = stored[0]?.meta.minChosen ?? 1; ;) {
        const records = await this.read({ groupIdx, from, to: instanceMax, bytesMax: copyBytes });
        if (records.length === 0) break;
        if (freeBytesOf(this.#folder) < copyLeavesBytes)
          throw new GaiosError('STORAGE_FULL', `${this.#folder} has no room for a copy of the group's log`);
        await copy.commit([{ groupIdx, records }]);
        from = records.at(-1)!.instanceId + 1;
      }
      await copy.commit(stored);
    } catch (error) {
      await copy.close().catch(() => {});
      rmSync(dataDir, { recursive: true, force: true });
      throw error;
    }
    await copy.close();
    syncPath(this.#folder);
    return dataDir;
  }

  setAsideFolders(): readonly string[] {
    return setAsideFolders(folderPaths(this.#folder));
  }

  usage(): Promise<StorageUsage> {
    return measureUsage(this.#folder);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    await this.#queue.idle();
    await this.#endBallast?.();
    await this.#backend.close();
  }
}

function toEngineOptions(options: SqliteStorageOptions): EngineOptions {
  const {
    dataDir,
    nodeId,
    synchronous = 'full',
    random,
    pageBytes = pageBytesDefault,
    fileBytesMax,
  } = options;
  const { journalBytesMax = journalBytesMaxDefault, ifMoved = 'replace' } = options;
  const { ifDamaged = 'replace' } = options;
  if (!isIntegerWithin(nodeId, 1, 65_535)) {
    const facts = { violations: [`nodeId: ${nodeId} is not an integer from 1 to 65535`] };
    throw new GaiosError('INVALID_OPTIONS', undefined, { facts });
  }
  return {
    // Resolved now, because the process may change its working directory later, as daemons do.
    dataDir: resolve(dataDir),
    nodeId,
    synchronous,
    newStorageId: drawStorageId(random),
    pageBytes,
    fileBytesMax,
    journalBytesMax,
    ifMoved,
    ifDamaged,
  };
}

function drawStorageId(random: Random | undefined): string {
  const bytes = random
    ? Buffer.from(Array.from({ length: 16 }, () => Math.floor(random.next() * 256)))
    : randomBytes(16);
  return bytes.toString('hex');
}

/**
 * A number out of bounds would end up in the rows of another group. That is a bug of the caller, so nothing is written.
 */
function firstInvalid(writes: readonly GroupWrite[]): InvariantViolation | undefined {
  for (const { groupIdx, meta, records = [], deleteBelow = 0 } of writes) {
    if (
      !isIntegerWithin(groupIdx, 0, groupMax) ||
      !isIntegerWithin(deleteBelow, 0, Number.MAX_SAFE_INTEGER)
    ) {
      return new InvariantViolation('a group or instance to be stored is out of bounds', {
        groupIdx,
        deleteBelow,
      });
    }
    if (meta && !isValidMeta(meta)) {
      return new InvariantViolation('a meta row to be stored is out of bounds', { groupIdx, ...meta });
    }
    for (const { instanceId, ballot } of records) {
      if (isIntegerWithin(instanceId, 1, instanceMax) && isIntegerWithin(ballot, 0, Number.MAX_SAFE_INTEGER))
        continue;
      return new InvariantViolation('a record to be stored is out of bounds', {
        groupIdx,
        instanceId,
        ballot,
      });
    }
  }
  return undefined;
}

function isValidMeta(meta: NonNullable<GroupWrite['meta']>): boolean {
  const { promised, chosenUpTo, checksum, minChosen } = meta;
  const isNumber = (number: number): boolean => isIntegerWithin(number, 0, Number.MAX_SAFE_INTEGER);
  return isNumber(promised) && isNumber(chosenUpTo) && isNumber(checksum) && isNumber(minChosen);
}

function isIntegerWithin(number: number, from: number, to: number): boolean {
  return Number.isSafeInteger(number) && number >= from && number <= to;
}
