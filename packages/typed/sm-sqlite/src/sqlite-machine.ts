/** `SqliteMachine`, the class that users extend for a state that is a database (docs/typed/machines.md). */

import { defineCommand, defineView, MachineReplica, REPLICA, type MachineLimits } from '@gaios/machine';
import type {
  AnyMachine,
  CommandContext,
  DefineCallable,
  DefineView,
  ViewContext,
} from '@gaios/machine/caller';
import type { MachineEffect, MachineTimer, TimerHandler } from '@gaios/machine/caller';
import { asOldEntry } from '@gaios/machine/internal';
import { noteQuery } from '@gaios/sm-base/internal';
import { GaiosError, type ExecuteContext, type QueryContext, type Slices } from '@gaios/sm-base';
import {
  CHECKPOINT_FILE,
  setAsideFolders,
  asArrays,
  NOTE_QUERY,
  packed,
  withOptions,
  withoutOptions,
  type ResultOptions,
  CONNECTION_OPTIONS,
  MIGRATIONS_AT_OPEN,
  PURGE,
  REHEARSE,
  TRY,
  type ConnectionOptions,
} from '@gaios/sm-sqlite-base/internal';
import {
  type MachineDatabase,
  type Migration,
  type ReadDatabase,
  type StrictDatabase,
  type SqliteMachineOptions,
  SqliteStateMachine,
} from '@gaios/sm-sqlite-base';
import { cacheOf, UserDatabase } from '@gaios/sm-sqlite-base/connection/internal';

import { adaptCheckpoint } from './checkpoints/adapt.ts';
import { purgeDerivedTables } from './purge/derived-tables.ts';
import { EntryStore } from './tables/entry-store.ts';
import { JournaledStore } from './tables/journaled-store.ts';
import type { SharedDatabase } from './tables/shared-database.ts';
import { TYPED_RULES } from './typed-database.ts';

/** The key of the `SharedDatabase`. A symbol, since a name could be that of a field in a user's subclass. */
export const LENT: unique symbol = Symbol('shared database');

/**
 * A `Machine` with `migrations` and `this.database` in place of `state`. Like `Machine`, it only replays old data, as the
 * `static previous` of a `StrictSqliteMachine` (CHANGELOG.md, "Classes of 0.2.0").
 */
export abstract class SqliteMachine<Event = never> extends SqliteStateMachine implements AnyMachine<Event> {
  abstract override readonly migrations: readonly Migration[];
  /** The `static smId` of the class. */
  readonly smId: number;
  declare readonly '~event': Event;

  /**
   * Defines a change of the database, which must be all that the handler changes. If it throws, the transaction is rolled
   * back and tried again, which stalls the group; to refuse a call, return `reject(code)`, which undoes nothing.
   */
  protected readonly command: DefineCallable<CommandContext> = defineCommand;
  /** Defines a linearizable read. SQL that could write is refused. If the handler throws, only its caller fails. */
  protected readonly view: DefineView<ViewContext> = defineView;

  readonly #replica: MachineReplica;
  readonly #options: ResultOptions;
  /** The database as views get it, and the connection's own. The node reads several times after each batch. */
  #reads: { readonly of: ReadDatabase; readonly reads: MachineDatabase } | undefined;
  /** @internal */
  [LENT]: SharedDatabase = {
    database: undefined,
    legacySteps: 0,
    rehearse: (groupIdx, body) => this[REHEARSE](groupIdx, body),
  };

  /** @throws GaiosError INVALID_ARGUMENT without `static smId`, and as `SqliteStateMachine` does */
  constructor(options: SqliteMachineOptions) {
    super(options);
    this.#options = { safeIntegers: options.safeIntegers };
    this.#replica = new MachineReplica({
      machine: this,
      base: SqliteMachine.prototype,
      read: (groupIdx, body) =>
        this.read(groupIdx, (given) => {
          const database = withoutOptions(given);
          if (this.#reads?.of !== database) this.#reads = { of: database, reads: withoutWrites(database) };
          const { reads } = this.#reads;
          const { viewHint } = this.#replica.observer;
          const lent = viewHint === undefined ? reads : withoutWrites(database, viewHint);
          return this.#with(lent, () => body(new JournaledStore(reads, cacheOf(database))));
        }),
      release: () => this.close(),
      purge: {
        inEntry: () => purgeDerivedTables(UserDatabase.unrestricted(this[LENT].database as MachineDatabase)),
        of: (groupIdx) => this[PURGE](groupIdx),
        setAside: () => setAsideFolders(this[CONNECTION_OPTIONS](0).settings.directory, this.smId),
      },
    });
    this.smId = this.#replica.smId;
  }

  /** Available in the handlers of commands, timers and views. */
  protected get database(): MachineDatabase {
    const { database } = this[LENT];
    if (database !== undefined) return withOptions(database, this.#options);
    throw new GaiosError('INVALID_ARGUMENT', 'the database is available only in a command, timer or view');
  }

  /** Defines a kind of timer. The handler runs as that of a command does, with the payload that was given to `set`. */
  protected timer<Payload = undefined>(handler: TimerHandler<Payload>): MachineTimer<Payload> {
    return this.#replica.definition.timer(handler);
  }

  /** Defines a kind of work outside the machine, which `node.perform` does. */
  protected effect<Payload = undefined>(): MachineEffect<Payload> {
    return this.#replica.definition.effect();
  }

  /** Sends an event to those who `watch` the machine. Call it in any handler but a view. */
  protected emit(event: Event): void {
    this.#replica.definition.emit(event);
  }

  /** Changes limits of sessions, feed and outbox. Use it in commands and timers only. */
  protected setLimits(limits: Partial<MachineLimits>): void {
    this.#replica.definition.setLimits(limits);
  }

  // What Gaios calls

  [REPLICA](): MachineReplica {
    return this.#replica;
  }

  protected override apply(
    given: MachineDatabase,
    value: Uint8Array,
    { nowMs, instanceId, batchIndex, clusterVersion }: ExecuteContext,
  ): unknown {
    const database = withoutOptions(given);
    return this.#with(database, () => {
      const store = new EntryStore(database, value, clusterVersion);
      store.createTables();
      const execute = (): unknown =>
        this.#replica.execute(store, value, nowMs, instanceId, batchIndex, clusterVersion);
      const reply = clusterVersion === undefined ? execute() : asOldEntry(clusterVersion, execute);
      store.end();
      return reply;
    });
  }

  /** @internal */
  override [CONNECTION_OPTIONS](groupIdx: number): ConnectionOptions {
    const options = super[CONNECTION_OPTIONS](groupIdx);
    const replica = this[REPLICA]();
    // Only a shared connection can close the temporary files of a migration.
    const mayMigrate =
      replica.loadRelease !== undefined || (replica.definition.isStrict && replica.versions.all.length > 1);
    return { ...options, rules: TYPED_RULES, isShared: options.isShared === true || mayMigrate };
  }

  /** @internal */
  override [MIGRATIONS_AT_OPEN](): readonly Migration[] | undefined {
    return this.migrations;
  }

  /** @internal */
  override [TRY](database: MachineDatabase, value: Uint8Array, { nowMs }: ExecuteContext): void {
    this.#with(database, () => {
      const store = new EntryStore(database, value);
      this.#replica.tryEntry(store, value, nowMs);
      store.end();
    });
  }

  override executeBatch(values: readonly Uint8Array[], contexts: readonly ExecuteContext[]): unknown[] {
    return this.#replica.outcomes.atomically(() => super.executeBatch(values, contexts));
  }

  override query(query: unknown, { groupIdx }: QueryContext): unknown {
    return this.#replica.view(groupIdx, query);
  }

  override getCheckpointInstanceId(groupIdx: number): number {
    this.#replica.serve(groupIdx);
    return super.getCheckpointInstanceId(groupIdx);
  }

  override async loadCheckpointState(
    groupIdx: number,
    directory: string,
    files: readonly string[],
    instanceId: number,
    slices?: Slices,
  ): Promise<void> {
    const { adapted } = this.#replica;
    const folder =
      adapted === undefined || !files.includes(CHECKPOINT_FILE)
        ? directory
        : adaptCheckpoint(directory, this[CONNECTION_OPTIONS](groupIdx), this.#replica, adapted);
    await super.loadCheckpointState(groupIdx, folder, files, instanceId, slices);
    this.#replica.replaced();
  }

  override async removeGroup(groupIdx: number): Promise<void> {
    await super.removeGroup(groupIdx);
    this.#replica.emptied();
  }

  override async setAsideGroup(groupIdx: number): Promise<string> {
    const path = await super.setAsideGroup(groupIdx);
    this.#replica.emptied();
    return path;
  }

  override stateHash(groupIdx: number): Uint8Array;
  override stateHash(groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array>;
  override stateHash(groupIdx: number, slices?: Slices): Uint8Array | Promise<Uint8Array> {
    return this.digest(groupIdx, slices);
  }

  #with<T>(database: MachineDatabase, body: () => T): T {
    const shared = this[LENT];
    const outer = shared.database;
    shared.database = database;
    try {
      return body();
    } finally {
      shared.database = outer;
    }
  }
}

const withoutWrites = (
  database: ReadDatabase,
  hint?: (value: unknown) => void,
): MachineDatabase & Omit<StrictDatabase, keyof MachineDatabase> & { [NOTE_QUERY]: unknown } => ({
  [NOTE_QUERY]: noteQuery,
  get: (sql, ...parameters) => (hint?.(parameters), database.get(sql, ...packed(parameters))),
  all: (sql, ...parameters) => (hint?.(parameters), database.all(sql, ...packed(parameters))),
  value: (sql, ...parameters) => (hint?.(parameters), database.value(sql, ...packed(parameters))),
  array: (sql, ...parameters) => (hint?.(parameters), database.get(sql, ...asArrays(parameters)) as never),
  arrays: (sql, ...parameters) => (hint?.(parameters), database.all(sql, ...asArrays(parameters)) as never),
  transaction: (body) => body(),
  run: refuseWrite,
  exec: refuseWrite,
});

const refuseWrite = (): never => {
  throw new GaiosError('INVALID_ARGUMENT', 'a view must not change the database');
};
