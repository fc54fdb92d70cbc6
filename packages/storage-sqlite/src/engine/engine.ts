/**
 * The store itself, synchronous: one folder, one SQLite connection. It runs in the thread that calls it;
 * sqlite-storage.ts puts it into the main thread or a worker.
 *
 * A commit is one frame in the journal (journal/journal.ts). Once durable, the frame is added to the memtable
 * (memtable.ts), which answers reads together with the index (tables/extents.ts). When a journal file is full, a flush
 * (flush.ts) moves its contents into a segment (journal/segments.ts) and the index.
 */

import { randomBytes } from 'node:crypto';
import { GaiosError } from '@gaios/sm-base';
import type { ChosenValue, GroupWrite, Identity, LogRecord, ReadRange, StoredGroup } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { Background } from './background.ts';
import { WalCheckpoint } from './wal-checkpoint.ts';
import { InFlightCommits } from '../journal/in-flight.ts';
import type { Done } from '../journal/in-flight.ts';
import { Compaction } from './compaction.ts';
import { quarantine, needsQuarantine, setAsideDamaged } from '../folder/quarantine.ts';
import { toStorageError } from '../base/errors.ts';
import { bringBackLog, closeRefused, folderPaths, makeFolder, openAll, pageBytes } from '../folder/files.ts';
import { FolderLock } from '../folder/lock.ts';
import { Flush } from './flush.ts';
import { Journal } from '../journal/journal.ts';
import { FrameEncoder, saltBytes } from '../journal/frame.ts';
import type { Frame } from '../journal/frame.ts';
import { LogSync, systemCalls } from '../journal/sync.ts';
import type { SyncCalls } from '../journal/sync.ts';
import { syncThreads } from '../journal/sync-threads.ts';
import { createMarker, Witness } from '../folder/marker.ts';
import { isEmpty, openDatabase } from '../tables/open-database.ts';
import type { DatabaseOptions } from '../base/database-options.ts';
import { beginBoot, create, examine, load } from './recovery.ts';
import type { Found } from './recovery.ts';
import { Memtable } from './memtable.ts';
import { emptyFolderIdentity, measure, readFolderIdentity, writeFolderIdentity } from '../folder/identity.ts';
import type { ReplacedDisk } from '../folder/identity.ts';
import { handleMovedFolder } from '../folder/moved.ts';
import { Reclaimable } from './reclaimable.ts';
import { checkFiles, confirmCorruption } from '../folder/confirm-corruption.ts';
import { freeBytesOf } from '../folder/usage.ts';
import { Segments } from '../journal/segments.ts';
import { isShortage } from '../base/shortage.ts';
import { engineSizes } from '../base/sizes.ts';
import type { EngineSizes } from '../base/sizes.ts';
import type { Tables } from '../tables/tables.ts';
import { createIfMissing } from '../folder/privacy.ts';

/** Plain data, so that it can be sent to a worker. */
export interface EngineOptions extends DatabaseOptions {
  readonly dataDir: string;
  readonly nodeId: number;
  /** Used if the folder is empty: 32 lower-case hex digits. */
  readonly newStorageId: string;
  /** See `SqliteStorageOptions`. */
  readonly journalBytesMax: number;
  /** See `SqliteStorageOptions`. */
  readonly ifMoved?: 'replace' | 'refuse' | 'trust';
  /** What to do with a folder whose damage may have cost votes (folder/quarantine.ts). */
  readonly ifDamaged?: 'replace' | 'refuse';
}

/** A flush finishes by the time the other journal file is filled to 1/`flushLead`. */
const flushLead = 2;

/** A segment is freed only as a whole, and only once it is ended. So it takes at most this share of the free space. */
const segmentShare = 1 / 8;

/** `damaged`: an old segment has to stay, because a record in it cannot be read. */
export type PurgeProgress = 'more' | 'done' | 'damaged';

interface EngineParts {
  readonly calls: SyncCalls;
  readonly sizes: EngineSizes;
}

export class Engine {
  readonly identity: Identity;
  readonly created: boolean;
  readonly #options: EngineOptions;
  readonly #sizes: EngineSizes;
  readonly #lock: FolderLock;
  readonly #tables: Tables;
  readonly #segments: Segments;
  readonly #memtable: Memtable;
  readonly #journal: Journal;
  readonly #encoder: FrameEncoder;
  readonly #sync: LogSync;
  readonly #background: Background;
  readonly #walCheckpoint: WalCheckpoint;
  readonly #compaction: Compaction;
  readonly #reclaimable: Reclaimable;
  readonly #witness: Witness;
  /** The last durable commit. All commits before it are durable too. */
  #lastCommit: number;
  /** Commits after `#lastCommit`. */
  readonly #inFlight = new InFlightCommits(
    (frame) => {
      this.#settle(frame);
      this.#witness.recordSoon(frame.commit);
    },
    (error) => this.#fail(error),
  );
  /** The latest flush. It is running while the background is busy. */
  #flush: Flush | undefined;
  #failure: GaiosError | undefined;
  /** Why the journal could not turn at the last attempt. */
  #shortage: GaiosError | undefined;
  #leaving: ReplacedDisk | undefined;
  /** While a purge is under way: what moves the records out of the segments up to `segment`. */
  #purge: { readonly segment: number; readonly compaction: Compaction } | undefined;

  private constructor(
    options: EngineOptions,
    lock: FolderLock,
    database: Database.Database,
    found: Found,
    { calls, sizes }: EngineParts,
  ) {
    const paths = folderPaths(options.dataDir);
    const salt = randomBytes(saltBytes);
    this.#options = options;
    this.#sizes = sizes;
    this.#lock = lock;
    this.#tables = found.tables;
    this.created = found.created;
    this.#lastCommit = beginBoot(database, found, paths, { salt, synchronous: options.synchronous });
    const { nodeId, storageId, boot } = this.#tables.store;
    this.identity = { nodeId, storageId, boot };
    if (found.created) createMarker(paths.marker, { nodeId, storageId }, this.#lastCommit);
    this.#segments = found.segments;
    this.#memtable = new Memtable(this.#tables);
    this.#encoder = new FrameEncoder({ salt, tailOf: (groupIdx) => this.#memtable.tailOf(groupIdx) });
    this.#sync = new LogSync(calls);
    this.#background = new Background(this.#sync, this.#isDurable(), (error) => this.#fail(error));
    this.#compaction = new Compaction(this.#tables, this.#memtable, sizes);
    this.#reclaimable = new Reclaimable(this.#tables);
    const { journalBytesMax: bytesMax, fileBytesMax, synchronous } = options;
    const { database: databasePath, wal: walPath } = paths;
    [this.#witness, this.#journal, this.#walCheckpoint] = openAll<[Witness, Journal, WalCheckpoint]>(
      [
        () => new Witness(paths.marker, storageId, (error) => this.#fail(error)),
        () => new Journal(paths.journal, found.segments, { bytesMax, sizes, fileBytesMax }),
        () => new WalCheckpoint({ database, synchronous, databasePath, walPath }),
      ],
      (file) => file.close(),
    );
  }

  /**
   * Throws a `GaiosError` with a storage code, and then leaves the folder unlocked. `calls` and `sizes` are for tests.
   */
  static open(
    options: EngineOptions,
    calls: SyncCalls = systemCalls,
    sizes: EngineSizes = engineSizes,
  ): Engine {
    const parts = { calls, sizes };
    const paths = folderPaths(options.dataDir);
    let lock: FolderLock | undefined;
    try {
      makeFolder(paths.folder);
      lock = FolderLock.acquire(paths);
      bringBackLog(paths.wal);
      handleMovedFolder(paths, options);
      return Engine.#openLocked(options, parts, lock);
    } catch (error) {
      const refused = toStorageError(error, { folder: paths.folder });
      try {
        if (lock && setAsideDamaged(paths, options, refused)) return Engine.#openLocked(options, parts, lock);
      } catch (second) {
        lock?.release();
        throw toStorageError(second, { folder: paths.folder });
      }
      lock?.release();
      throw refused;
    }
  }

  static #openLocked(options: EngineOptions, parts: EngineParts, lock: FolderLock): Engine {
    const { database, wal } = folderPaths(options.dataDir);
    return confirmCorruption(
      () => checkFiles([database, wal]),
      () => Engine.#openOnce(options, parts, lock),
    );
  }

  static #openOnce(options: EngineOptions, parts: EngineParts, lock: FolderLock): Engine {
    const paths = folderPaths(options.dataDir);
    const segments = new Segments(paths.folder, options.synchronous !== 'off', options.fileBytesMax);
    let database: Database.Database | undefined;
    let engine: Engine | undefined;
    try {
      const marker = examine(paths, options.nodeId);
      createIfMissing(paths.database);
      database = openDatabase(paths.database, options);
      const found = isEmpty(database)
        ? create(database, options, marker, segments)
        : load(database, options, marker, paths, { segments, ...parts });
      engine = new Engine(options, lock, database, found, parts);
      engine.#begin();
      return engine;
    } catch (error) {
      if (engine !== undefined) engine.#closeFiles();
      segments.close();
      const refused = toStorageError(error, { folder: paths.folder });
      if (database) closeRefused(database, paths.wal, refused);
      throw refused;
    }
  }

  /**
   * Commits everything or nothing, durable on return. After a failure, every later commit throws the same error,
   * unless it is a shortage (base/shortage.ts): then nothing was written, and the commit may be repeated after
   * `maintain`. Must not be called while another commit is in flight.
   */
  commit(writes: readonly GroupWrite[], nodeRecord?: Uint8Array): void {
    this.#checkRoom();
    if (writes.length === 0 && nodeRecord === undefined) return;
    try {
      const frame = this.#append(writes, nodeRecord);
      if (this.#isDurable()) this.#sync.now(this.#journal.descriptorOf(frame));
      this.#settle(frame);
      this.#witness.record(frame.commit);
    } catch (error) {
      throw this.#fail(error);
    }
  }

  /**
   * Like `commit`, but another thread waits for the disk if that is slow. Commits complete in order. While
   * some are in flight, another may begin only if there are fewer than `commitsAtOnce`. Throws only the error of an
   * earlier commit, or a shortage; its own goes to `done`.
   */
  commitThen(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined, done: Done): void {
    this.#checkRoom();
    const { last } = this.#inFlight;
    if (writes.length === 0 && nodeRecord === undefined && last === undefined) return done(undefined);
    let frame: Frame;
    try {
      frame = this.#append(writes, nodeRecord);
    } catch (error) {
      return done(this.#fail(error));
    }
    const synced = this.#inFlight.begin(frame, done);
    if (this.#isDurable()) this.#sync.run(this.#journal.descriptorOf(frame), synced);
    else synced(undefined);
  }

  /**
   * Like `commitThen` on a fast disk, without a callback. Returns false if the disk is slow, if another commit is in flight,
   * or if this one or an earlier one has failed. `commitThen` throws such a failure.
   */
  commitNow(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined): boolean {
    if (this.#sync.isSlow || (this.#inFlight.last ?? this.#failure ?? this.#shortage) !== undefined)
      return false;
    if (writes.length === 0 && nodeRecord === undefined) return true;
    try {
      const frame = this.#append(writes, nodeRecord);
      if (this.#isDurable()) this.#sync.timed(this.#journal.descriptorOf(frame));
      this.#settle(frame);
      this.#witness.recordSoon(frame.commit);
      return true;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  /** Whether `maintain` may have anything to do. */
  get needsMaintenance(): boolean {
    return this.#isFlushDue() || this.#reclaimable.mayBeDue || this.#isToTurn();
  }

  /**
   * How many commits may be in flight now. More than one pays off only on a slow disk. It must be one when the journal
   * is about to turn to its other file, and during a compaction: the records that compaction adds to a commit may be
   * the subject of another commit in flight.
   */
  get commitsAtOnce(): number {
    const isOne = !this.#sync.isSlow || this.#compaction.isBusy || this.#isToTurn();
    return isOne ? 1 : this.#sizes.commitsAtOnceMax;
  }

  /**
   * See `LogStorage.commits`. Each opening is a commit too, and counts one boot, so boots are subtracted. The
   * difference is negative only in a file of a format whose openings were not commits.
   */
  get commits(): number {
    return Math.max(0, this.#lastCommit - this.identity.boot);
  }

  /** See `SyncThreads.diskMs`. A commit that waits for the end of a shortage is not measured. */
  get diskMs(): number {
    return this.#shortage === undefined ? syncThreads.diskMs : Infinity;
  }

  groups(): StoredGroup[] {
    return this.#reading({}, () => this.#memtable.groups());
  }

  nodeRecord(): Uint8Array {
    return this.#reading({}, () => this.#memtable.nodeRecord ?? this.#tables.node().record);
  }

  read(range: ReadRange): LogRecord[] {
    return this.#reading({ groupIdx: range.groupIdx }, () => this.#memtable.read(range));
  }

  /** Returns the records to write for those of the offered values that repair damage. The caller commits them. */
  repair(groupIdx: number, offered: readonly ChosenValue[]): LogRecord[] {
    return this.#memtable.repair(groupIdx, offered);
  }

  /**
   * Does one step of the work that is due between commits. It is separate from `commit` so that no acknowledgement
   * waits for it. If it fails, the journal remains valid, and the next commit reports the failure.
   */
  maintain(): void {
    if (this.#failure) return;
    try {
      while (this.#isFlushDue()) this.#background.step();
      this.#reclaimable.review(() => this.#segmentBytes);
      const isReclaiming = this.#reclaimable.isDue;
      if (isReclaiming) this.#background.hurry(() => this.maintain());
      if (this.#inFlight.last !== undefined || !this.#isToTurn()) return;
      this.#background.finish();
      this.#journal.turn(this.#beginFlush().behind);
      this.#shortage = undefined;
      if (isReclaiming) this.#background.hurry(() => this.maintain());
    } catch (error) {
      if (isShortage(error)) this.#shortage = toStorageError(error, { folder: this.#options.dataDir });
      else this.#fail(error);
    }
  }

  /**
   * Does one step of a purge. The first empties the journal and ends the last segment. The next ones write the records
   * that are still needed again, and the last one removes the old segments. Must not be called while a commit is in
   * flight. After a shortage, the step may be repeated.
   */
  purge(): PurgeProgress {
    this.#checkRoom();
    const purge = this.#purge;
    if (purge?.compaction.isBusy === true) {
      this.commit(purge.compaction.takeBytes(this.#sizes.pieceBytes));
      return 'more';
    }
    try {
      this.#background.finish();
      this.#journal.turn(this.#beginFlush(purge === undefined).behind);
      this.#background.finish();
      if (purge === undefined) return this.#beginPurge();
      this.#segments.syncRemovals();
      this.#purge = undefined;
      return this.#tables.segmentRows().some(({ segment }) => segment <= purge.segment) ? 'damaged' : 'done';
    } catch (error) {
      throw isShortage(error) ? toStorageError(error, { folder: this.#options.dataDir }) : this.#fail(error);
    }
  }

  #beginPurge(): PurgeProgress {
    this.#journal.empty((descriptor) => this.#isDurable() && this.#sync.now(descriptor));
    const compaction = new Compaction(this.#tables, this.#memtable, this.#sizes);
    compaction.beginAll();
    this.#purge = { segment: this.#tables.journal.nextSegment - 1, compaction };
    return 'more';
  }

  close(): void {
    try {
      if (!this.#failure) this.#finish();
      this.#closeFiles();
      if (!this.#failure) this.#recordIdentity(this.identity.boot, this.#lastCommit);
    } catch (error) {
      throw toStorageError(error, { folder: this.#options.dataDir });
    } finally {
      this.#lock.release();
    }
  }

  /** Call it after `close`, if `commitThen` was used. */
  endThreads(): Promise<void> {
    return syncThreads.endIdle();
  }

  /** While the journal cannot turn, it grows up to its limit. It is in memory too, so commits have to wait then. */
  #checkRoom(): void {
    if (this.#failure) throw this.#failure;
    if (this.#shortage && this.#journal.isFull) throw this.#shortage;
  }

  /** Records the boot in the marker, so that its loss is noticed from now on. */
  #begin(): void {
    this.#witness.record(this.#lastCommit);
    if (this.#isDurable()) this.#witness.sync();
    this.#recordIdentity(0, 0);
  }

  #closeFiles(): void {
    this.#witness.close();
    this.#journal.close();
    this.#segments.close();
    this.#walCheckpoint.close();
  }

  /** If damage may have cost a vote, marks the folder, and the next opening gives up this disk. */
  #reading<T>(facts: Readonly<Record<string, unknown>>, read: () => T): T {
    try {
      return confirmCorruption(() => this.#walCheckpoint.checkReadable(), read);
    } catch (error) {
      const refused = toStorageError(error, facts);
      if (refused.code !== 'STORAGE_DAMAGED') throw refused;
      const repairable = this.#memtable.isRepairable(refused);
      if (!repairable) this.#quarantine(refused);
      throw new GaiosError('STORAGE_DAMAGED', refused.message, { facts: { ...refused.facts, repairable } });
    }
  }

  #quarantine(damage: GaiosError): void {
    if (!needsQuarantine(damage, this.#options)) return;
    const paths = folderPaths(this.#options.dataDir);
    try {
      this.#leaving ??= quarantine(paths, this.#options, this.identity.storageId, damage);
    } catch {
      // The disk may be full as well. The reader must hear of the damage in any case, and the next read tries again.
    }
  }

  /** Records which file the database is and, when closing, that the store was closed in order. */
  #recordIdentity(closedBoot: number, closedCommit: number): void {
    const { identity: path, database } = folderPaths(this.#options.dataDir);
    const { replaced, leaving: marked = this.#leaving } = readFolderIdentity(path) ?? emptyFolderIdentity;
    const { storageId } = this.identity;
    const leaving = marked === undefined ? {} : { leaving: marked };
    const about = replaced === undefined ? leaving : { replaced, ...leaving };
    const mark = measure(database);
    writeFolderIdentity(path, { storageId, mark, closedBoot, closedCommit, ...about }, this.#isDurable());
  }

  #isDurable(): boolean {
    return this.#options.synchronous !== 'off';
  }

  #fail(error: unknown): GaiosError {
    this.#background.giveUp();
    const failure = toStorageError(this.#walCheckpoint.judge(error), { folder: this.#options.dataDir });
    // The next opening might not notice this damage, and the node would fail again and again.
    if (!this.#memtable.isRepairable(failure)) this.#quarantine(failure);
    this.#failure = failure;
    return failure;
  }

  /** Writes the frame to the journal. It is not durable yet. */
  #append(writes: readonly GroupWrite[], nodeRecord: Uint8Array | undefined): Frame {
    const { buffer } = this.#journal;
    const before = this.#inFlight.last;
    this.#reclaimable.note(writes);
    const along = this.#compaction.take(writes);
    // The moved records come first, so that the commit's own writes override them.
    const all = along.length === 0 ? writes : [...along, ...writes];
    const isInSegment = this.#journal.location !== undefined;
    // Starts a new page: a page that is on its way to the disk must not be written again until the disk has it, and one
    // that has bypassed the cache would have to be read first.
    if (before !== undefined || isInSegment) buffer.align(pageBytes);
    const commit = (before?.commit ?? this.#lastCommit) + 1;
    const frame = this.#encoder.encode(
      { commit, durable: this.#lastCommit, writes: all, nodeRecord },
      buffer,
    );
    // This thread may wait for the write only if it is going to wait for the sync anyway.
    const mayWait = this.#isDurable() && !this.#sync.isSlow;
    if (isInSegment && mayWait) this.#sync.ahead(() => this.#journal.append(frame, true));
    else this.#journal.append(frame);
    return frame;
  }

  /** Called when the frame is durable. From now on, reads see it. */
  #settle(frame: Frame): void {
    this.#lastCommit = frame.commit;
    this.#memtable.apply(frame);
  }

  /** How full the journal file is. At 1 or more it is time to turn to the other one. */
  #fill(): number {
    return this.#journal.fillWith(this.#memtable.groupCount);
  }

  /**
   * This buffer may grow while the previous one is still being flushed. Waiting for the flush would block all commits.
   */
  #isToTurn(): boolean {
    const isDue = this.#fill() >= 1 || this.#reclaimable.isDue;
    return isDue && (!this.#background.isBusy || this.#journal.isFull);
  }

  /** The flush advances just enough to stay ahead of the journal, so its work is in proportion to the commits. */
  #isFlushDue(): boolean {
    if (!this.#background.isReady || this.#flush === undefined) return false;
    const { progress } = this.#flush;
    return progress === 1 || progress <= flushLead * this.#fill();
  }

  get #segmentBytes(): number {
    const { segmentBytes, bufferBytesMin } = this.#sizes;
    try {
      return Math.min(
        segmentBytes,
        Math.max(bufferBytesMin, segmentShare * freeBytesOf(this.#options.dataDir)),
      );
    } catch {
      // A disk that fails is reported by the writes.
      return segmentBytes;
    }
  }

  #beginFlush(endsSegment = false): Flush {
    this.#compaction.review();
    const parts = {
      tables: this.#tables,
      memtable: this.#memtable,
      segments: this.#segments,
      checkpoint: this.#walCheckpoint,
      sizes: { ...this.#sizes, segmentBytes: this.#segmentBytes },
    };
    const { buffer: frames, location: standsAt } = this.#journal;
    const flush = new Flush(parts, { frames, upTo: this.#lastCommit, standsAt, endsSegment });
    this.#flush = flush;
    this.#reclaimable.flushed();
    this.#background.begin(flush.run());
    return flush;
  }

  /** During a shortage, this is left to the next opening. */
  #flushAll(): void {
    this.#background.finish();
    try {
      if (!this.#memtable.isEmpty) this.#beginFlush();
    } catch (error) {
      if (!isShortage(error)) throw error;
    }
    this.#background.finish();
  }

  /** On failure, what could not be moved stays in the journal. */
  #finish(): void {
    try {
      this.#flushAll();
      this.#witness.record(this.#lastCommit);
      if (this.#isDurable()) this.#witness.sync();
    } catch (error) {
      this.#fail(error);
    }
  }
}
