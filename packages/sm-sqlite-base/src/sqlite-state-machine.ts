/** `SqliteStateMachine`, the base class for state machines whose state is a SQLite database. */

import { dirname, join } from 'node:path';
import {
  CONTENTS,
  GaiosError,
  StateMachine,
  type CheckpointFiles,
  type Contents,
  type ErrorCode,
  type ExecuteContext,
  type ExecutedBefore,
  type Slices,
} from '@gaios/sm-base';
import {
  EXAMINER,
  isTyped,
  MIGRATIONS,
  PINNED_FILE,
  STATE_FILES,
  USES_SQLITE,
  versionOf,
  type DeclaredSteps,
  type Examiner,
  type Migrations,
  type PinnedFile,
  type SetAside,
  type StateFiles,
  ALLOW_READERS,
  DELAY_COMMITS,
  SHARED_FILE,
  type CommitClock,
  type PurgedFiles,
  type SharedFile,
} from '@gaios/sm-base/internal';

import type { ConnectionOptions } from './database/connection-options.ts';
import { toGaiosError } from './base/errors.ts';
import { lackIn } from './base/room.ts';
import { examineDatabase } from './checkpoints/examine.ts';
import { CHECKPOINT_FILE, MachineFolder, removeGroupFolder, setAsideGroupFolder } from './database/folder.ts';
import { GroupSteps, hashesOfSteps, versionsOfSteps } from './database/group-steps.ts';
import { damageText, GroupState } from './group-state.ts';
import type { MachineDatabase, Migration, ReadDatabase } from './base/machine-database.ts';
import { findSqlite } from './database/thread.ts';
import { withOptions } from './base/safe-integers.ts';
import { toSettings, type Settings, type SqliteMachineOptions } from './base/settings.ts';
import type { StrictBatches } from './sql/strict-batches.ts';

// Symbols, since a name could be that of a field in a user's subclass.
export const MIGRATIONS_AT_OPEN: unique symbol = Symbol('migrations at open');
export const CONNECTION_OPTIONS: unique symbol = Symbol('connection options');
export const BATCHES: unique symbol = Symbol('batches');
export const REHEARSE: unique symbol = Symbol('rehearse');
export const TRY: unique symbol = Symbol('try');
export const PURGE: unique symbol = Symbol('purge');

/** A flipped bit can cause these errors at the start, too. Only the operator can rule out their usual causes. */
const OTHER_CAUSES: Partial<Record<ErrorCode, string>> = {
  MACHINE_DATABASE_FOREIGN: 'nobody has put another database there',
  MACHINE_DATABASE_NEWER: 'no newer code has run on this node',
  STORAGE_IO: 'the node may read and write there',
};

/**
 * A state machine with a SQLite database for each group that it serves. The tables and the position in the log change
 * in the same transaction, so a restart executes no operation again, and a batch is executed completely or not at all.
 * A checkpoint is a copy of the database that is made while operations go on.
 *
 * `Node.run` and `addStateMachine` open the database, create it if necessary, and migrate its schema. They reject with
 * `STORAGE_LOCKED` (another process has the database open), `STORAGE_FULL`, `STORAGE_IO`, `MACHINE_DATABASE_FOREIGN`,
 * `MACHINE_DATABASE_NEWER` or `MACHINE_SCHEMA_FAILED`. A node sets a damaged database aside, and rebuilds it.
 */
export abstract class SqliteStateMachine<R = unknown> extends StateMachine<R> {
  /**
   * The steps that create the schema, in order. A new step that reads or changes existing rows or constraints needs a `version`. It runs when that
   * `static version` of the class comes into force, which is at the same point of the log on every replica.
   */
  abstract readonly migrations: readonly (
    Migration | { readonly version: number; readonly step: Migration }
  )[];

  #settings: Settings;
  readonly #groups = new Map<number, GroupState>();
  /** The callback that `Examiner.watch` has registered for each group. */
  readonly #onSigns = new Map<number, () => void>();
  /** The steps of each group, with the reason if the group cannot use them. */
  readonly #steps = new Map<number, { readonly steps: GroupSteps; readonly refusal?: GaiosError }>();
  #migrations: Migrations | undefined;
  #allowsReaders = false;
  #clock: CommitClock | undefined;
  /** Ends the examinations that are under way. */
  readonly #closing = new AbortController();

  /** @throws GaiosError `INVALID_OPTIONS`, `facts.violations`; `STORAGE_NOT_COMPILED` in a bundle without SQLite */
  constructor(options: SqliteMachineOptions) {
    super();
    this.#settings = toSettings(options);
    // What is missing must show now, and not when a checkpoint has to be loaded.
    findSqlite();
  }

  /**
   * Applies one operation within a transaction. Must be synchronous, and must keep all its state in the database: other
   * changes are not undone if this operation or a later one fails. If it throws, the whole batch is rolled back and
   * retried. So if an operation is invalid, return that as a result.
   */
  protected abstract apply(database: MachineDatabase, value: Uint8Array, context: ExecuteContext): R;

  /** Reads the tables, for `query` and `beforePropose`. `body` is synchronous. */
  protected read<T>(groupIdx: number, body: (database: ReadDatabase) => T): T {
    const group = this.#group(groupIdx);
    try {
      return group.read((database) => body(withOptions(database, this.#settings)));
    } catch (error) {
      throw toGaiosError(error, 'MACHINE_QUERY_FAILED', { groupIdx, smId: this.smId });
    }
  }

  /**
   * Returns the SHA-256 of the schema and the rows of the user's tables, for `stateHash`. Reads the whole database.
   * Pass on the `slices` of `stateHash`, or else the event loop stands still meanwhile.
   */
  protected digest(groupIdx: number): Uint8Array;
  protected digest(groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array>;
  protected digest(groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array> {
    return this.#group(groupIdx).digest(slices);
  }

  override execute(value: Uint8Array, context: ExecuteContext): R | ExecutedBefore {
    return this.executeBatch([value], [context])[0] as R;
  }

  override executeBatch(
    values: readonly Uint8Array[],
    contexts: readonly ExecuteContext[],
  ): (R | ExecutedBefore)[] {
    const [first] = contexts;
    if (first === undefined) return [];
    const group = this.#group(first.groupIdx);
    // A node has run the steps at their entry. A rebuild or a replay has left them to the first operation that needs them.
    if (group.nextVersion <= (contexts.at(-1)?.version ?? 1)) return this.#migrateWithin(values, contexts);
    const applyOne = (database: MachineDatabase, index: number): R =>
      this.#applyOne(database, values[index] ?? new Uint8Array(0), contexts[index] ?? first);
    return group.execute(contexts, applyOne);
  }

  #migrateWithin(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): (R | ExecutedBefore)[] {
    // A subclass that overrides `executeBatch` has seen the operations already.
    const execute = (from: number, to?: number): (R | ExecutedBefore)[] =>
      SqliteStateMachine.prototype.executeBatch.call(this, values.slice(from, to), contexts.slice(from, to));
    const group = this.#group(contexts[0]!.groupIdx);
    const due = contexts.findIndex(({ version = 1 }) => version >= group.nextVersion);
    const before = execute(0, due);
    group.migrate(contexts[due]!.version!, 0);
    return [...before, ...execute(due)];
  }

  override getCheckpointInstanceId(groupIdx: number): number {
    return this.#group(groupIdx).completeUpTo;
  }

  override pinCheckpointState(groupIdx: number, executedUpTo: number): void {
    this.#group(groupIdx).pin(executedUpTo);
  }

  override lockCheckpointState(groupIdx: number, executedUpTo = 0): void {
    this.#group(groupIdx).complete(executedUpTo);
  }

  /** Rejects with `STORAGE_FULL`, `STORAGE_IO` or `STORAGE_CLOSED`, and removes the copy in this case. */
  override getCheckpointState(groupIdx: number): Promise<CheckpointFiles> {
    return this.#group(groupIdx).copy();
  }

  /**
   * Removes the copy that was made for a checkpoint. If the group was removed while it was copied, its database must
   * not be opened again: a new group may use the folder.
   */
  override unlockCheckpointState(groupIdx: number): void {
    this.#groups.get(groupIdx)?.removeCopy();
  }

  /**
   * Replaces the group's database with that of a checkpoint. Rejects with `MACHINE_CHECKPOINT_REFUSED` (`facts.reason`
   * is `files`, `damaged` or `instance`), `MACHINE_DATABASE_FOREIGN`, `MACHINE_DATABASE_NEWER`,
   * `MACHINE_SCHEMA_FAILED`, `STORAGE_FULL` or `STORAGE_IO`. In this case the old state stays in use. If you override
   * this method, pass all its arguments on.
   */
  override loadCheckpointState(
    groupIdx: number,
    directory: string,
    files: readonly string[],
    instanceId: number,
    slices?: Slices,
    clusterVersion?: number,
  ): Promise<void> {
    return this.#group(groupIdx).load({ directory, files, instanceId, clusterVersion }, slices);
  }

  /**
   * Deletes the database of a group that was destroyed or has left this node. A new group with the same index starts at
   * instance 1, and must not find the old state.
   */
  override async removeGroup(groupIdx: number): Promise<void> {
    const group = this.#groups.get(groupIdx);
    group?.close();
    this.#groups.delete(groupIdx);
    this.#onSigns.delete(groupIdx);
    this.#steps.delete(groupIdx);
    // A copy that is still under way would create files in the folder while it is removed.
    await group?.idle();
    await removeGroupFolder(this.#settings.directory, { groupIdx, smId: this.smId });
  }

  /** Renames the folder of a group without deleting anything, and returns the new path. */
  override setAsideGroup(groupIdx: number): Promise<string> {
    return new Promise((resolve) => resolve(this.#setAside(groupIdx)));
  }

  /** Closes all databases. Call this when no node uses the state machine any more. */
  close(): void {
    this.#closing.abort(new GaiosError('STORAGE_CLOSED', 'the state machine is closed'));
    for (const group of this.#groups.values()) group.close();
    this.#groups.clear();
  }

  [CONTENTS](groupIdx: number): Contents {
    return this.#group(groupIdx).contents;
  }

  private [EXAMINER](groupIdx: number): Examiner {
    const options = { decodesRows: true, signal: this.#closing.signal };
    return {
      open: () => this.#open(groupIdx),
      watch: (onSign) => void this.#onSigns.set(groupIdx, onSign),
      examine: () => this.#group(groupIdx).examine(),
      examineCheckpoint: (directory, instanceId) =>
        examineDatabase(join(directory, CHECKPOINT_FILE), {
          ...options,
          typed: this[CONNECTION_OPTIONS](groupIdx).rules.typed,
          expected: { groupIdx, smId: this.smId, instanceId },
        }),
    };
  }

  /**
   * Chooses another directory for the databases. `gaios log replay` needs that, since it must not touch the databases
   * of a node. Call it before the first database is opened.
   */
  private [Symbol.for('gaios.keepFilesIn')](directory: string): void {
    this.#settings = { ...this.#settings, directory };
  }

  /** @internal The steps of a typed class that opening a database runs. */
  [MIGRATIONS_AT_OPEN](): readonly Migration[] | undefined {
    return undefined;
  }

  private get [USES_SQLITE](): true {
    return true;
  }

  /** A typed class runs its steps itself. */
  private [MIGRATIONS](): Migrations | undefined {
    if (isTyped(this) || this.migrations === undefined) return undefined;
    return (this.#migrations ??= {
      versions: versionsOfSteps(this.migrations, versionOf(this)),
      hashes: hashesOfSteps(this.migrations),
      run: (groupIdx, declared) => this.#migrate(groupIdx, declared),
      rehearse: (groupIdx, version) => this.#group(groupIdx).rehearseSteps(version),
    });
  }

  #migrate(groupIdx: number, declared: DeclaredSteps): void {
    const facts = { groupIdx, smId: this.smId };
    const group = this.#group(groupIdx);
    const { steps, refusal: known } = this.#steps.get(groupIdx)!;
    if (known !== undefined) throw known;
    const refusal = steps.refusalAfter(declared, facts);
    if (refusal !== undefined) {
      // The next start gets a database that lacks the step, so it refuses this code, and can run corrected code.
      this.#setAside(groupIdx);
      this.#steps.set(groupIdx, { steps: steps.first(declared.steps), refusal });
      this.#group(groupIdx);
      throw refusal;
    }
    steps.checkVersion(declared, facts);
    group.migrate(declared.version, declared.instanceId);
  }

  #stepsOf(groupIdx: number): GroupSteps | undefined {
    const versions = this[MIGRATIONS]()?.versions;
    if (versions !== undefined && !this.#steps.has(groupIdx))
      this.#steps.set(groupIdx, { steps: new GroupSteps(this.migrations, versions, this.#settings) });
    return this.#steps.get(groupIdx)?.steps;
  }

  /** @internal */
  [CONNECTION_OPTIONS](groupIdx: number): ConnectionOptions {
    const owner = { groupIdx, smId: this.smId };
    const rules = { ownsPrefix: false };
    // Only a shared connection can close the temporary files of a migration.
    const mayMigrate = this[MIGRATIONS]()?.versions.some((version) => version > 1) === true;
    const isShared = this.#allowsReaders || mayMigrate;
    return { settings: this.#settings, owner, migrations: this[MIGRATIONS_AT_OPEN](), rules, isShared };
  }

  private [STATE_FILES](groupIdx: number): StateFiles {
    return {
      directory: this.#settings.directory,
      setFull: (isFull) => {
        const group = this.#groups.get(groupIdx);
        if (group !== undefined) group.isDiskFull = isFull;
      },
      bytesToExecute: (value, context) =>
        this.#group(groupIdx).bytesToExecute((database) => this[TRY](database, value, context)),
    };
  }

  /** @internal Applies an operation that is going to be rolled back. */
  [TRY](database: MachineDatabase, value: Uint8Array, context: ExecuteContext): void {
    this.#applyOne(database, value, context);
  }

  private [ALLOW_READERS](): void {
    this.#allowsReaders = true;
  }

  private [DELAY_COMMITS](clock: CommitClock): void {
    this.#clock = clock;
  }

  private [SHARED_FILE](groupIdx: number): SharedFile | undefined {
    return this.#group(groupIdx).admission;
  }

  /** Gives `StrictSqliteMachine` the batches of a group. It is private to keep its type out of the declarations. */
  private [BATCHES](groupIdx: number): StrictBatches {
    return this.#group(groupIdx).batches;
  }

  /** @internal Runs `body` in a transaction, which it then rolls back. */
  [REHEARSE](groupIdx: number, body: (database: MachineDatabase) => void): void {
    this.#group(groupIdx).rehearse(body);
  }

  /** @internal */
  [PURGE](groupIdx: number): PurgedFiles {
    return this.#group(groupIdx);
  }

  /** A subclass may add files of its own to the copy. */
  private [PINNED_FILE](groupIdx: number): PinnedFile | undefined {
    const isOverridden = this.getCheckpointState !== SqliteStateMachine.prototype.getCheckpointState;
    return isOverridden ? undefined : this.#group(groupIdx).pinnedFile();
  }

  #applyOne(database: MachineDatabase, value: Uint8Array, context: ExecuteContext): R {
    const { groupIdx, instanceId, batchIndex } = context;
    const facts = { groupIdx, smId: this.smId, instanceId, batchIndex };
    try {
      const result = this.apply(withOptions(database, this.#settings), value, context);
      if (!isThenable(result)) return result;
      // The promise rejects at its next write, and that must not end the process.
      Promise.resolve(result).catch(() => {});
      throw new GaiosError('INVALID_ARGUMENT', 'apply must be synchronous, but returned a promise');
    } catch (error) {
      throw toGaiosError(error, 'MACHINE_APPLY_FAILED', facts);
    }
  }

  #open(groupIdx: number): SetAside | undefined {
    try {
      return void this.getCheckpointInstanceId(groupIdx);
    } catch (error) {
      if (!(error instanceof GaiosError)) throw error;
      const { code, message, facts } = error;
      const folder = new MachineFolder(this.#settings.directory, { groupIdx, smId: this.smId });
      if (code === 'STORAGE_DAMAGED') {
        const damage = damageText(folder.state(folder.prepare()), message);
        return { damage, keptIn: this.#setAside(groupIdx) };
      }
      const { directory } = this.#settings;
      const lack = code === 'STORAGE_IO' || code === 'STORAGE_FULL' ? lackIn(directory) : undefined;
      if (lack !== undefined) {
        const detail = `the volume of ${directory} has no ${lack} left: delete other files, or grow the volume (${message})`;
        throw new GaiosError('STORAGE_FULL', detail, { facts, cause: error.cause });
      }
      const [{ path }, unless] = [facts, OTHER_CAUSES[code]];
      if (unless === undefined || typeof path !== 'string' || path === folder.path) throw error;
      const remedy = `move the folder ${dirname(path)} elsewhere, and start the node again. It then rebuilds the database`;
      throw new GaiosError(code, `${message}. If ${unless}, ${path} may be damaged: ${remedy}`, {
        facts,
        cause: error.cause,
      });
    }
  }

  #setAside(groupIdx: number): string {
    const owner = { groupIdx, smId: this.smId };
    try {
      this.#groups.get(groupIdx)?.close();
      this.#groups.delete(groupIdx);
      return setAsideGroupFolder(this.#settings.directory, owner);
    } catch (error) {
      throw toGaiosError(error, 'STORAGE_IO', owner);
    }
  }

  #group(groupIdx: number): GroupState {
    const known = this.#groups.get(groupIdx);
    if (known !== undefined) return known;
    const owner = { groupIdx, smId: this.smId };
    if (this.#closing.signal.aborted)
      throw new GaiosError('STORAGE_CLOSED', 'the state machine is closed', { facts: owner });
    const made = new GroupState(
      { ...this[CONNECTION_OPTIONS](groupIdx), steps: this.#stepsOf(groupIdx) },
      () => this.#clock,
      () => this.#onSigns.get(groupIdx)?.(),
    );
    this.#groups.set(groupIdx, made);
    return made;
  }
}

const isThenable = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && typeof Reflect.get(value, 'then') === 'function';
