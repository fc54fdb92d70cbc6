/** The state of a state machine in one group: the open database, its position in the log, and its checkpoints. */

import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  EXECUTED_BEFORE,
  GaiosError,
  inSlices,
  InvariantViolation,
  type CheckpointFiles,
  type Contents,
  type ExecuteContext,
  type ExecutedBefore,
  type Slices,
} from '@gaios/sm-base';
import type { PinnedFile, CommitClock } from '@gaios/sm-base/internal';
import { syncPathNow } from '@gaios/storage-sqlite/internal';

import { openConnection, unlock, type Connection, type OpeningOptions } from './database/connection.ts';
import { hashContents, hashContentsOfFile, hashRestOfFile } from './hashes/contents.ts';
import { cloneDatabase, copyDatabase } from './checkpoints/copying.ts';
import { digestTables } from './hashes/digest.ts';
import { examineOpenDatabase } from './checkpoints/examine-open.ts';
import { isLackOfRoom, isSignOfDamage, toGaiosError } from './base/errors.ts';
import { roomIn } from './base/room.ts';
import { CommitTimer } from './database/commit-timer.ts';
import { CHECKPOINT_FILE, MachineFolder, removeDatabase, syncPath } from './database/folder.ts';
import { lockFile, type LockFile } from './database/lock-file.ts';
import { ReaderAdmission } from './database/reader-admission.ts';
import { prepareIncoming, type Received } from './checkpoints/installing.ts';
import type { MachineDatabase, ReadDatabase } from './base/machine-database.ts';
import { Pin } from './checkpoints/pin.ts';
import { DatabaseFile } from './database/database-file.ts';
import { cacheBytesOf, shareCache } from './database/page-caches.ts';
import { contains, type Position } from './database/position.ts';
import type { Transactions } from './database/transactions.ts';
import { bytesToExecute, FORGETS_STATISTICS } from './database/dry-run.ts';
import { rebuild, shrinksQuickly } from './purge/shrinking.ts';
import { Zeroing } from './purge/zeroing.ts';
import type { StrictBatches } from './sql/strict-batches.ts';

/** A batch that has filled the disk is tried again only with this much more room. */
const MORE_ROOM_BYTES = 2 ** 20;

export const damageText = (path: string, fault: string): string =>
  `the database ${path} is damaged: ${fault}`;

/** A batch that did not fit on the disk by itself, and how much it had written. */
interface Unfit {
  readonly end: Position;
  readonly bytes: number;
  readonly error: unknown;
}

export class GroupState {
  /** See `StateFiles.setFull`. */
  isDiskFull = false;
  readonly #options: OpeningOptions;
  readonly #folder: MachineFolder;
  readonly #clock: () => CommitClock | undefined;
  readonly #onSign: () => void;
  /** Commits the batches that wait. */
  readonly #timer: CommitTimer;
  #unfit: Unfit | undefined;
  /** As `nextVersion`. Undefined until it is read from the present database. */
  #nextVersion: number | undefined;
  #generation: number;
  #connection: Connection;
  #file: DatabaseFile;
  /** The lock file and the admission of readers. Both exist only if readers share the database. */
  readonly #lock: LockFile | undefined;
  #admission: ReaderAdmission | undefined;
  /** The state for the next copy, and that of a copy for which `removeCopy` was not called yet. */
  #pin: Pin | undefined;
  #copied: Pin | undefined;
  /** The checkpoints that were pinned and have not ended, and the instance of the latest one. */
  #checkpoints = 0;
  #pinnedAt = 0;
  /** The hashes under way. Each has a statement open, with which the connection cannot be closed. */
  readonly #scans = new Set<Generator<unknown, unknown>>();
  #copying = false;
  /** Settles with the last load or purge. They run one at a time. */
  #exclusive: Promise<unknown> = Promise.resolve();
  /** The last removal of a copy. The next copy waits for it. */
  #removing: Promise<void> = Promise.resolve();
  /** The copies, loads and examinations under way, which create files in the folder. */
  readonly #writing = new Set<Promise<unknown>>();
  readonly #closing = new AbortController();

  /**
   * Opens a group's database. Without a clock, no batch waits for its commit. `onSign` is called as `Examiner.watch`
   * describes.
   * @throws GaiosError
   */
  constructor(options: OpeningOptions, clock: () => CommitClock | undefined, onSign: () => void = () => {}) {
    this.#onSign = onSign;
    this.#clock = clock;
    this.#options = options;
    this.#timer = new CommitTimer({
      groupIdx: options.owner.groupIdx,
      settings: options.settings,
      clock,
      redoBytes: () => this.#connection.writes.transactions.redo.bytes,
      commit: () => this.#commit(),
    });
    this.#folder = new MachineFolder(options.settings.directory, options.owner);
    try {
      this.#generation = this.#folder.prepare();
      if (options.isShared === true) {
        this.#lock = lockFile(this.#folder.lock);
        // The last holder of the lock may have loaded a checkpoint since.
        this.#generation = this.#folder.prepare();
      }
      const path = this.#folder.state(this.#generation);
      this.#connection = this.#open(path, options);
      this.#file = new DatabaseFile(this.#connection.raw, path, options.settings);
      this.#admission = this.#admissionTo(path);
    } catch (error) {
      this.#lock?.close();
      throw toGaiosError(error, 'STORAGE_IO', { ...options.owner, path: this.#folder.path });
    }
    try {
      this.#folder.removeLeftovers(this.#generation);
    } catch (error) {
      // Otherwise the lock of this connection would refuse every later attempt.
      this.close();
      throw toGaiosError(error, 'STORAGE_IO', { ...options.owner, path: this.#folder.path });
    }
  }

  /** All operations up to this instance are committed. The next instance may be in part. */
  get completeUpTo(): number {
    this.#commit();
    return this.#at().completeUpTo;
  }

  /** Executes the operations that are not in the tables yet: all of them, or none. */
  execute<R>(
    contexts: readonly ExecuteContext[],
    apply: (database: MachineDatabase, index: number) => R,
  ): (R | ExecutedBefore)[] {
    const { writes } = this.#connection;
    const at = this.#at();
    const last = contexts.at(-1);
    if (last === undefined || contains(at, last)) return contexts.map(() => EXECUTED_BEFORE);
    for (const context of contexts) this.#checkComplete(at, context);
    let results: (R | ExecutedBefore)[] = [];
    const body = (): void => {
      results = contexts.map((context, index) =>
        contains(at, context)
          ? EXECUTED_BEFORE
          : writes.step((database) => apply(database, index), 'operation', context.clusterVersion === 1),
      );
    };
    const end = positionAfter(at, last);
    if (this.#unfit !== undefined) this.#checkRoom(end, this.#unfit);
    try {
      writes.cache.learnFrom(() => writes.transactions.run(end, body, this.#mayWait));
    } catch (thrown) {
      this.#noteError(thrown);
      // Deferred foreign keys are checked at the end of the transaction, so the operations may have caused this.
      const error = toGaiosError(thrown, 'MACHINE_APPLY_FAILED', {
        ...this.#options.owner,
        instanceId: last.instanceId,
      });
      if (!isLackOfRoom(error)) throw error;
      const bytes = this.#file.dropUncommitted();
      // Waiting batches have taken some of the room, and the next attempt commits them first.
      if (!writes.transactions.isWaiting) this.#unfit = { end, bytes, error };
      throw error;
    }
    if (writes.transactions.isWaiting) this.#timer.start();
    return results;
  }

  /** An attempt that cannot succeed would block the event loop, and take the room of the group's log while it runs. */
  #checkRoom(end: Position, { end: failed, bytes, error }: Unfit): void {
    const isSame = end.instanceId === failed.instanceId && end.batchIndex === failed.batchIndex;
    // The write-ahead log of earlier commits may have the room that the batch lacks.
    if (isSame) this.#file.tryToMove();
    if (isSame && (roomIn(this.#folder.path)?.freeBytes ?? Infinity) < bytes + MORE_ROOM_BYTES) throw error;
    this.#unfit = undefined;
  }

  get admission(): ReaderAdmission | undefined {
    return this.#admission;
  }

  get batches(): StrictBatches {
    return this.#connection.writes.batches;
  }

  /** The version for which the next step of a `SqliteStateMachine` waits. Infinity if none waits. */
  get nextVersion(): number {
    return (this.#nextVersion ??=
      this.#options.steps?.nextVersion(this.contents.schemaVersion ?? 0) ?? Infinity);
  }

  /**
   * Runs the steps that wait for this version or an earlier one. The state has all operations of earlier versions, and is complete up to
   * `executedUpTo`. Each version has a transaction of its own, so it does the same whether or not operations came between them.
   */
  migrate(version: number, executedUpTo: number): void {
    const { steps, owner } = this.#options;
    while (this.nextVersion <= version) {
      const [at, due] = [this.#at(), this.nextVersion];
      const next = { ...at, completeUpTo: Math.max(at.completeUpTo, executedUpTo) };
      const body = (): void => steps?.runUpTo(this.#connection, due, { ...owner });
      this.#nextVersion = undefined;
      this.#inStorage((transactions) =>
        this.#connection.writes.migrating(() => transactions.run(next, body, () => false)),
      );
    }
  }

  /** Runs the steps as `migrate` would, and rolls them back. */
  rehearseSteps(version: number): void {
    const { steps, owner } = this.#options;
    if (this.nextVersion <= version)
      this.#inStorage(() => this.#rolledBack(() => steps?.runUpTo(this.#connection, version, { ...owner })));
  }

  /** Runs a migration as an operation, and rolls it back. */
  rehearse(body: (database: MachineDatabase) => void): void {
    this.#rolledBack(() => this.#connection.writes.step(body));
  }

  #rolledBack(migration: () => void): void {
    const { raw, writes } = this.#connection;
    writes.migrating(() => {
      raw.exec('BEGIN IMMEDIATE');
      try {
        raw.exec(FORGETS_STATISTICS);
        migration();
      } finally {
        if (raw.inTransaction) raw.exec('ROLLBACK');
        this.#file.dropUncommitted();
      }
    });
  }

  /** See `StateFiles.bytesToExecute`. */
  bytesToExecute(operation: (database: MachineDatabase) => void): number {
    const { raw, writes } = this.#connection;
    this.#commit();
    if (this.#scans.size > 0 || raw.inTransaction)
      throw new GaiosError('UNAVAILABLE', 'the database is in use');
    return this.#inStorage(() => bytesToExecute(this.#file, writes, operation));
  }

  read<T>(body: (database: ReadDatabase) => T): T {
    try {
      return body(this.#connection.reads);
    } catch (error) {
      this.#noteError(error);
      throw error;
    }
  }

  /** The caller knows that there are no further operations up to this instance. It commits in any case. */
  complete(executedUpTo: number): void {
    const at = this.#at();
    if (executedUpTo <= at.completeUpTo) return this.#commit();
    const next = { ...at, completeUpTo: executedUpTo };
    this.#inStorage((transactions) =>
      transactions.run(
        next,
        () => {},
        () => false,
      ),
    );
  }

  /** Exactly the instances up to `executedUpTo` are executed. If possible, the next copy gets this state. */
  pin(executedUpTo: number): void {
    this.complete(executedUpTo);
    this.#checkpoints++;
    this.#pinnedAt = executedUpTo;
    this.#releasePin();
    try {
      this.#pin = this.#newPin();
    } catch {
      // The copy tries again, and reports the reason.
    }
  }

  /** The pinned state, or else the present one. Call `removeCopy` afterwards. */
  pinnedFile(): PinnedFile {
    const pin = this.#beginCopy();
    return {
      path: CHECKPOINT_FILE,
      instanceId: pin.instanceId,
      cloneTo: (path) => cloneDatabase(pin, path),
      pieces: pin.pieces(this.#options.settings.backupSliceBytes),
    };
  }

  /** The same as a file in the machine's folder. */
  copy(): Promise<CheckpointFiles> {
    return this.#tracked(this.#copy());
  }

  async #copy(): Promise<CheckpointFiles> {
    const pin = this.#beginCopy();
    this.#copying = true;
    const { owner, settings } = this.#options;
    const directory = this.#folder.copy;
    try {
      await this.#removing;
      await copyDatabase(pin, directory, settings.backupSliceBytes);
      return { directory, files: [CHECKPOINT_FILE], instanceId: pin.instanceId };
    } catch (error) {
      this.#removeFiles();
      // A group that is removed loses its folder, so the copy may fail in any way.
      if (!this.#connection.raw.open)
        throw new GaiosError('STORAGE_CLOSED', 'the state machine is closed', { cause: error });
      throw toGaiosError(error, 'STORAGE_IO', { ...owner, directory });
    } finally {
      this.#copying = false;
      pin.release();
    }
  }

  /**
   * Ends a checkpoint, and removes the last copy unless it is still being made. Nothing tells which checkpoint has
   * ended, but all except the latest were given up. So the pin stays until all have ended.
   */
  removeCopy(): void {
    this.#checkpoints = Math.max(0, this.#checkpoints - 1);
    if (this.#checkpoints === 0) this.#releasePin();
    if (this.#copied === undefined || this.#copying) return;
    this.#copied.release();
    this.#copied = undefined;
    this.#removeFiles();
  }

  #beginCopy(): Pin {
    if (this.#copying) throw new GaiosError('INVALID_ARGUMENT', 'another checkpoint is being copied');
    this.#copied?.release();
    this.#copied = this.#pin ?? this.#latePin();
    this.#pin = undefined;
    return this.#copied;
  }

  /**
   * Takes the place of a pin that has failed or is lost. Replicas compare their copies of the pinned instance, so a
   * state with operations of the next instance must not pass for it.
   */
  #latePin(): Pin {
    const pin = this.#newPin();
    if (
      this.#checkpoints === 0 ||
      pin.instanceId !== this.#pinnedAt ||
      this.#at().instanceId <= pin.instanceId
    )
      return pin;
    pin.release();
    const detail = `the state of instance ${pin.instanceId} could not be kept for its checkpoint`;
    throw new GaiosError('STORAGE_IO', detail, { facts: { ...this.#options.owner } });
  }

  #newPin(): Pin {
    return this.#inStorage(() => new Pin(this.#file, this.completeUpTo));
  }

  #releasePin(): void {
    this.#pin?.release();
    this.#pin = undefined;
  }

  /** Errors are ignored: remaining files are removed before the next copy, or when the database is opened again. */
  #removeFiles(): void {
    this.#removing = rm(this.#folder.copy, { recursive: true, force: true }).catch(() => undefined);
  }

  /**
   * Replaces the database. The old one stays in use until the new one is checked, synced and renamed. No operation may
   * be executed in the meantime.
   */
  load(received: Received, slices?: Slices): Promise<void> {
    return this.#exclusively(async () => {
      await this.#tracked(prepareIncoming(this.#folder, received, this.#options, slices));
      await this.#replaceBy(this.#folder.incoming);
    });
  }

  /** Runs `body` after all earlier exclusive work, and admits no reader meanwhile. */
  #exclusively<T>(body: () => Promise<T>): Promise<T> {
    const shut = (isShut: boolean): void => {
      if (this.#admission !== undefined) this.#admission.isShut = isShut;
    };
    shut(true);
    const done = this.#exclusive.then(() => {
      shut(true);
      return body().finally(() => shut(false));
    });
    this.#exclusive = done.catch(() => undefined);
    return done;
  }

  async #replaceBy(source: string): Promise<void> {
    const folder = this.#folder;
    const generation = this.#generation + 1;
    const path = folder.state(generation);
    let connection: Connection;
    try {
      await rename(source, path);
      await syncPath(folder.path);
      this.#file.checkOpen();
      connection = this.#open(path, { ...this.#options, mustExist: true });
    } catch (error) {
      // The old database stays in use, so the next start must not find the new one. After a close, it may have it open.
      if (this.#connection.raw.open) await removeDatabase(path).catch(() => undefined);
      throw toGaiosError(error, 'STORAGE_IO', { ...this.#options.owner, path });
    }
    const old = { generation: this.#generation, file: this.#file, admission: this.#admission };
    this.#connection = connection;
    this.#nextVersion = undefined;
    this.#file = new DatabaseFile(connection.raw, path, this.#options.settings);
    this.#admission = this.#admissionTo(path);
    this.#releasePin();
    this.#generation = generation;
    this.#endScans();
    old.admission?.close();
    old.file.close();
    await removeDatabase(folder.state(old.generation)).catch(() => undefined);
  }

  /**
   * Overwrites what is left of deleted data (`PurgedFiles.overwrite`). Rejects with UNAVAILABLE if the database is
   * being hashed.
   */
  overwrite(slices: Slices): Promise<void> {
    return this.#purging(() => new Zeroing(this.#file).run(slices, () => this.#commitForPurge()));
  }

  get shrinksQuickly(): boolean {
    return this.#inStorage(() => shrinksQuickly(this.#file));
  }

  /**
   * Rebuilds the database without its free pages (`PurgedFiles.shrink`). Rejects with UNAVAILABLE if the database is
   * being copied or hashed.
   */
  shrink(slices: Slices): Promise<void> {
    return this.#purging(async () => {
      const { rebuilt } = this.#folder;
      this.#commitForPurge();
      if (this.#file.watchers.size > 0) throw new GaiosError('UNAVAILABLE', 'the database is being copied');
      // Each batch replaces the position.
      const at = this.#at();
      try {
        await rebuild(this.#file, rebuilt, slices);
        if (this.#at() !== at)
          throw new GaiosError('UNAVAILABLE', 'the database has changed while it was rebuilt');
        await this.#replaceBy(rebuilt);
      } finally {
        await removeDatabase(rebuilt);
      }
    });
  }

  #purging(body: () => Promise<void>): Promise<void> {
    return this.#exclusively(async () => {
      try {
        await this.#admission?.clear();
        await body();
        // A power failure must not bring back an earlier database, or that of a group that has left.
        for (const path of [this.#folder.path, dirname(this.#folder.path)]) syncPathNow(path);
      } catch (error) {
        this.#noteError(error);
        throw toGaiosError(error, 'STORAGE_IO', { ...this.#options.owner });
      }
    });
  }

  #commitForPurge(): void {
    if (this.#scans.size > 0) throw new GaiosError('UNAVAILABLE', 'the database is being hashed');
    this.#commit();
  }

  /** Hashes the schema and all rows. No operation may be executed until the digest is returned. */
  digest(slices?: Slices): Uint8Array | Promise<Uint8Array> {
    return inSlices(this.#scan(digestTables(this.#connection.raw)), slices);
  }

  /** Fails if the connection is closed between two steps. */
  *#scan<Step, Result>(steps: Generator<Step, Result>): Generator<Step, Result> {
    this.#commit();
    if (this.#scans.size === 0) this.#file.hashing();
    this.#scans.add(steps);
    try {
      const result = yield* steps;
      if (this.#scans.has(steps)) return result;
      throw new GaiosError('STORAGE_CLOSED', 'the database was closed while it was hashed');
    } catch (error) {
      this.#noteError(error);
      throw error;
    } finally {
      this.#scans.delete(steps);
      if (this.#scans.size === 0) this.#file.hashed();
    }
  }

  #endScans(): void {
    for (const steps of this.#scans) steps.return(undefined);
    this.#scans.clear();
  }

  get contents(): Contents {
    const { raw } = this.#connection;
    const order = { sortsCounters: this.#options.steps !== undefined };
    return {
      // `pragma` is refused while a hash is under way.
      schemaVersion: Number(raw.prepare('SELECT * FROM pragma_user_version').pluck().get()),
      present: () => this.#scan(hashContents(raw, order)),
      inCheckpoint: (directory) => hashContentsOfFile(join(directory, CHECKPOINT_FILE), order),
      restInCheckpoint: (directory) => hashRestOfFile(join(directory, CHECKPOINT_FILE)),
    };
  }

  /** Looks for damage in the database, and describes what it finds (`Examiner.examine`). */
  async examine(): Promise<string | undefined> {
    const file = this.#file;
    const options = { decodesRows: true, typed: this.#options.rules.typed, signal: this.#closing.signal };
    try {
      const damage = await this.#tracked(
        examineOpenDatabase(file, () => this.#newPin(), this.#folder.examined, options),
      );
      // If a read has returned wrong bytes only once, SQLite would keep them. No pragma can run beside a hash.
      if (damage === undefined && file.raw.open && this.#scans.size === 0) file.raw.pragma('shrink_memory');
      return damage && damageText(file.path, damage);
    } catch (error) {
      throw toGaiosError(error, 'STORAGE_IO', { ...this.#options.owner, path: file.path });
    }
  }

  readonly #noteError = (error: unknown): void => {
    if (isSignOfDamage(error)) this.#onSign();
  };

  #tracked<T>(work: Promise<T>): Promise<T> {
    this.#writing.add(work);
    return work.finally(() => this.#writing.delete(work));
  }

  /**
   * Resolves when the copies, loads and examinations have ended. Call it after `close`. It does not wait for a purge,
   * which may itself wait for readers; if a purge is in the way, the node tries the removal again.
   */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#writing);
    await this.#removing;
  }

  close(): void {
    this.#closing.abort(new GaiosError('STORAGE_CLOSED', 'the state machine is closed'));
    this.#endScans();
    this.#endWait();
    this.#admission?.close();
    this.#releasePin();
    this.#copied?.release();
    this.#file.close();
    this.#lock?.close();
  }

  #admissionTo(path: string): ReaderAdmission | undefined {
    const { isShared, owner, settings } = this.#options;
    if (isShared !== true) return undefined;
    return new ReaderAdmission({
      path,
      owner,
      settings,
      commit: () => this.#commit(),
      unlock: () => {
        // No transaction can begin while a hash is under way.
        if (this.#scans.size > 0) return false;
        unlock(this.#connection.raw);
        return true;
      },
      emptyWal: () => this.#file.tryToMove(),
      onError: this.#noteError,
    });
  }

  #open(path: string, options: OpeningOptions): Connection {
    const connection = openConnection(path, options, options.isShared);
    if (options.settings.sharesCache === true) shareCache(connection.raw);
    connection.statements.onError = this.#noteError;
    const { transactions } = connection.writes;
    transactions.isSmall = () => this.#file.hasSmallWal;
    transactions.aroundCommit = (commit) => {
      this.#file.committing(this.#admission?.hasReaders === true);
      commit();
      transactions.redo.allow(cacheBytesOf(options.settings));
      this.#file.committed(this.isDiskFull);
      this.#admission?.committed();
    };
    return connection;
  }

  /**
   * Whether a batch may wait for its commit. The classes that are not strict promise that a killed process executes nothing
   * again. A deferred key can fail a commit, and a virtual table can write during a query, which a redo would miss.
   * On a full disk, each batch may fit, but not all of them in one commit.
   */
  readonly #mayWait = (): boolean => {
    const schema = this.#options.rules.ownsPrefix ? this.#connection.writes.cache.schema : undefined;
    if (schema === undefined || this.#clock() === undefined || this.isDiskFull) return false;
    return schema.isStrict && !schema.mayDeferKeys && !schema.hasVirtualTables;
  };

  /** An error is ignored. The group's log has all that the file lacks. */
  #endWait(): void {
    this.#timer.cancel();
    try {
      this.#commit();
    } catch {}
  }

  #at(): Position {
    return this.#inStorage(({ position }) => position);
  }

  #commit(): void {
    this.#inStorage((transactions) => transactions.commit());
  }

  #inStorage<T>(body: (transactions: Transactions) => T): T {
    const { raw, writes } = this.#connection;
    if (!raw.open) throw new GaiosError('STORAGE_CLOSED', 'the state machine is closed');
    try {
      return body(writes.transactions);
    } catch (error) {
      this.#noteError(error);
      if (isLackOfRoom(error)) this.#file.dropUncommitted();
      throw toGaiosError(error, 'STORAGE_IO', { ...this.#options.owner });
    }
  }

  /** An operation of an instance that was reported as complete would be lost. This must never happen. */
  #checkComplete(at: Position, { instanceId, batchIndex }: ExecuteContext): void {
    if (instanceId > at.completeUpTo || contains(at, { instanceId, batchIndex })) return;
    const facts = { ...this.#options.owner, instanceId, batchIndex, completeUpTo: at.completeUpTo };
    throw new InvariantViolation('no operation comes after its instance was complete', facts);
  }
}

const positionAfter = (at: Position, { instanceId, batchIndex }: ExecuteContext): Position => ({
  instanceId,
  batchIndex,
  completeUpTo: Math.max(at.completeUpTo, instanceId - 1),
});
