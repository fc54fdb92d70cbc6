/** The database as users' code gets it in operations and migrations: it checks their SQL, and tracks their savepoints. */

import { types } from 'node:util';
import { GaiosError, printable } from '@gaios/sm-base';
import { noteQuery } from '@gaios/sm-base/internal';

import { withShortStack } from '../base/errors.ts';
import type {
  MachineDatabase,
  ReadDatabase,
  Row,
  RunResult,
  SqlParameters,
  SqlValue,
} from '../base/machine-database.ts';
import { AS_ARRAYS, asArrays, NOTE_QUERY, packed } from '../base/machine-database.ts';
import { legacyObjectionTo } from './replay/sql-rules.ts';
import type { Binding } from './binding.ts';
import type { Cache } from './cache.ts';
import { CHANGE_NOTHING, type Source, type SqlFunctions } from './determinism.ts';
import { creatingWithCountedNames } from './drawn-names.ts';
import { allRows, firstColumn, firstRow, runOnly, type Method } from './methods.ts';
import { optimize } from './optimize.ts';
import { DEFINITIONS, StoredDates } from './stored-dates.ts';
import type { BatchDatabase, StrictBatches } from './strict-batches.ts';
import { NO_FEATURES, objectionTo, type SqlFeatures, type SqlRules } from './rules.ts';
import type { Summary } from './summary.ts';

/** The database as Gaios's own code uses it. It executes any SQL. */
export interface OwnDatabase extends MachineDatabase, BatchDatabase {
  execute<T>(method: Method<T>, sql: string, parameters: SqlParameters, isOfUser?: boolean): T;
  summarize(sql: string): readonly Summary[];
  /** Fails the operation or migration with this error, even if the user's code catches it. */
  abort(error: unknown): never;
  /** Resets `changes()` and the last rowid. */
  forget(): void;
  /** Writes the rows that wait for the commit, before a statement that may read them. */
  flush(): void;
  /** The same connection, for use outside a transaction. */
  readonly reads: ReadDatabase;
  readonly cache: Cache;
  readonly functions: SqlFunctions;
  readonly binding: Binding;
  /** Whether a deferred foreign key would fail the commit. It reads none of the user's tables. */
  hasDeferredViolations(): boolean;
  readonly batches: StrictBatches;
  /** Demands that the migration runs with foreign keys off. Call it only within `migrating`. */
  requireKeysOff(): void;
  readonly enforcesKeys: boolean;
  /** Fails the transaction, which then runs again with `needsSavepoint`. Call it only within `migrating`. */
  requireSavepoint(): never;
  readonly needsSavepoint: boolean;
}

/** Called before each statement that the rules allow. It may throw. */
export type StatementListener = (summary: Summary, parameters?: SqlParameters) => void;

/** Called when the user sets a savepoint. What it returns is called after each rollback to that savepoint. */
export type SavepointListener = () => () => void;

export interface PartRules {
  readonly isStrict: boolean;
  readonly features: SqlFeatures;
  /** The index in `migrations`, if the part is a step. */
  readonly step?: number;
  /** The last row id of the connection, if it is known. */
  readonly lastInsertRowid?: number | bigint;
}

interface Savepoint {
  readonly name: string;
  readonly restores: readonly (() => void)[];
}

/** The statements that `run`, `get`, `all` and `value` refuse in every release. */
const CONTROL = /^\s*(?:BEGIN|COMMIT|END|ROLLBACK|SAVEPOINT|RELEASE|ATTACH|DETACH|PRAGMA|VACUUM)\b/i;

/**
 * SQL that changes the schema and leaves no trace. Only after a change of the schema does a rollback drop the
 * statistics that ANALYZE has loaded.
 */
export const CHANGE_OF_SCHEMA = 'CREATE TEMP TABLE gaios_change (id); DROP TABLE temp.gaios_change';

export class UserDatabase implements MachineDatabase {
  readonly [NOTE_QUERY]: typeof noteQuery = noteQuery;
  readonly #own: OwnDatabase;
  readonly #rules: SqlRules;
  /** Code may keep this object, for example across an `await`. It can write only while this is set. */
  #isInTransaction = false;
  #before: StatementListener | undefined;
  #isMigration = false;
  #isStrict = false;
  #features = NO_FEATURES;
  #step: number | undefined;
  #storedDates: StoredDates | undefined;
  /** Counts the statements that may have changed the schema or its statistics. */
  #schemaChanges = 0;
  /** `changes()` still has the count from before this handler. Few handlers could see that, so it is reset only for those. */
  #hasOldChanges = false;
  #savepoints: Savepoint[] = [];
  #listeners: SavepointListener[] = [];

  constructor(own: OwnDatabase, rules: SqlRules) {
    this.#own = own;
    this.#rules = rules;
  }

  /** The same database without the checks, for Gaios's own SQL. Its savepoints need names that begin with `gaios_`. */
  static unrestricted(database: MachineDatabase): OwnDatabase {
    return (#own in database ? database.#own : database) as OwnDatabase;
  }

  /** Lets state outside the database follow the user's rollbacks, until the operation ends. */
  static onSavepoint(database: MachineDatabase, listener: SavepointListener): void {
    if (#listeners in database) database.#listeners.push(listener);
  }

  /**
   * Begins an operation or a migration. SQLite may still have savepoints of earlier ones, depending on how this replica
   * has batched them, so these are out of reach.
   */
  static begin(database: UserDatabase, kind: 'operation' | 'migration'): void {
    database.#isInTransaction = true;
    database.#hasOldChanges = false;
    database.#before = undefined;
    database.#isMigration = kind === 'migration';
    database.#isStrict = false;
    database.#features = NO_FEATURES;
    database.#storedDates = undefined;
    database.#savepoints = [];
    database.#listeners = [];
  }

  /** Begins a handler or a migration of a strict class. One operation may have several. */
  static beginPart(
    database: MachineDatabase,
    kind: 'operation' | 'migration',
    { isStrict, features, step, lastInsertRowid }: PartRules,
    before?: StatementListener,
  ): void {
    if (!(#own in database)) return;
    UserDatabase.begin(database, kind);
    database.#isStrict = isStrict;
    database.#features = isStrict ? features : NO_FEATURES;
    database.#step = step;
    database.#before = before;
    database.#hasOldChanges = lastInsertRowid === 0 && database.#own.cache.schema?.concernsChanges === false;
    if (!database.#hasOldChanges) database.#own.forget();
  }

  /** Ends an operation, a handler or a migration. */
  static end(database: MachineDatabase): void {
    if (#own in database) database.#isInTransaction = false;
  }

  get(sql: string, ...parameters: SqlParameters): Row | undefined {
    if (!this.#isInTransaction) return this.#own.reads.get(sql, ...packed(parameters));
    return this.#statement(firstRow, sql, parameters);
  }

  all(sql: string, ...parameters: SqlParameters): Row[] {
    if (!this.#isInTransaction) return this.#own.reads.all(sql, ...packed(parameters));
    return this.#statement(allRows, sql, parameters);
  }

  value(sql: string, ...parameters: SqlParameters): SqlValue | undefined {
    if (!this.#isInTransaction) return this.#own.reads.value(sql, ...packed(parameters));
    return this.#statement(firstColumn, sql, parameters);
  }

  array(sql: string, ...parameters: SqlParameters): unknown {
    return this.get(sql, ...asArrays(parameters));
  }

  arrays(sql: string, ...parameters: SqlParameters): unknown {
    return this.all(sql, ...asArrays(parameters));
  }

  transaction<T>(body: () => T): T {
    if (!this.#isInTransaction) throw ended();
    this.#requireNewMethods();
    const schemaChanges = this.#schemaChanges;
    this.#own.run('SAVEPOINT gaios_nested');
    try {
      return finished(body());
    } catch (error) {
      if (this.#schemaChanges > schemaChanges) this.#own.exec(CHANGE_OF_SCHEMA);
      this.#storedDates = undefined;
      this.#own.run('ROLLBACK TO gaios_nested');
      throw error;
    } finally {
      this.#own.run('RELEASE gaios_nested');
    }
  }

  run(sql: string, ...parameters: SqlParameters): RunResult {
    if (!this.#isInTransaction) throw ended();
    return this.#statement(runOnly, sql, parameters);
  }

  /**
   * Executes one or more statements. Each is checked at its turn, so a failure leaves the same changes as a failure of
   * SQLite does.
   */
  exec(sql: string): void {
    if (!this.#isInTransaction) throw ended();
    for (const summary of this.#own.summarize(sql)) {
      this.#check(summary, true);
      this.#before?.(summary);
      this.#agreeing(summary, () => this.#execute(summary));
    }
  }

  /** Gaios 0.4.0 lacks these methods. An entry that called one got a TypeError, and must get it again. A handler may store its text, so never reword it. */
  #requireNewMethods(): void {
    if (!this.#features.agreedSql)
      throw new TypeError(
        'transaction, array, arrays and Drizzle need a strict machine with the rules of Gaios 0.5.0. Upgrade all nodes, and then deploy a newly built release or a new version of the class',
      );
  }

  #statement<T>(method: Method<T>, sql: string, parameters: SqlParameters): T {
    const own = this.#own;
    const summary = this.#checkFirst(sql, parameters);
    const result = this.#agreeing(summary, () =>
      own.execute(method, sql, own.binding.parameters(parameters), true),
    );
    if (summary?.changeCount === 'set') this.#hasOldChanges = false;
    return result;
  }

  #agreeing<T>(summary: Summary | undefined, given: () => T): T {
    const { sql = '', definition } = summary ?? {};
    const statement =
      definition?.kind === 'table' && definition.isOfQuery && this.#features.countedColumnNames
        ? (): T => creatingWithCountedNames(this.#own, sql, definition.name, given)
        : given;
    const source = this.#features.agreedSql && summary !== undefined ? this.#sourceOf(summary) : undefined;
    try {
      return source === undefined ? statement() : this.#own.functions.during(source, statement);
    } catch (error) {
      throw withShortStack(error);
    }
  }

  /**
   * The agreed time and random numbers for one statement. Each statement has its own random stream, so that it can be
   * redone by itself.
   */
  #sourceOf({ sql, isAboutRows }: Summary): Source | undefined {
    const { nowMs = 0, streams } = this.#rules.typed?.agreedValues() ?? {};
    if (streams?.ofNextStatement === undefined) return undefined;
    const own = this.#own;
    const dates =
      this.#storedDates ?? own.cache.schema?.storedDates ?? new StoredDates(own.value(DEFINITIONS) as string);
    this.#storedDates = isAboutRows ? dates : undefined;
    const mayStore = (name: string, count: number): boolean => dates.mayStore(sql, isAboutRows, name, count);
    return { nowMs, random: streams.ofNextStatement(this.#step) as Source['random'], mayStore };
  }

  #execute({ sql, control, definition }: Summary): void {
    // A migration may be using temporary files, and SQLite would refuse to change that.
    if (control?.kind === 'pragma' && control.name === 'temp_store') return;
    const isOptimize = control?.kind === 'pragma' && control.name === 'optimize' && definition === undefined;
    if (isOptimize && this.#features.exactOptimize) return optimize(this.#own, control.value);
    if (control?.kind === 'release' || control?.kind === 'rollbackTo') {
      const index = this.#savepoints.findLastIndex(({ name }) => name === control.name);
      if (index < 0) throw refused(sql, 'this operation has set no savepoint with that name');
      this.#own.exec(sql);
      this.#savepoints.length = control.kind === 'release' ? index : index + 1;
      for (const restore of this.#savepoints[index]?.restores ?? []) restore();
      return;
    }
    this.#own.exec(sql);
    if (control?.kind === 'savepoint')
      this.#savepoints.push({ name: control.name, restores: this.#listeners.map((listener) => listener()) });
  }

  /** better-sqlite3 compiles the first statement, and throws if there is another. */
  #checkFirst(sql: string, parameters: SqlParameters): Summary | undefined {
    if ((parameters as readonly unknown[]).includes(AS_ARRAYS)) this.#requireNewMethods();
    const first = this.#own.summarize(sql)[0];
    if (first === undefined) return undefined;
    this.#check(first, false);
    this.#before?.(first, parameters);
    if (!first.isAboutRows) this.#own.cache.forgetSchema();
    return first;
  }

  #check(summary: Summary, isExec: boolean): void {
    const { sql, control, changed, named, read, mayRollBack } = summary;
    if (!summary.isAboutRows) this.#schemaChanges++;
    if (this.#hasOldChanges && (isExec || summary.changeCount === undefined)) {
      this.#hasOldChanges = false;
      this.#own.run(CHANGE_NOTHING);
    }
    if (summary.needsFlush) this.#own.flush();
    if (control === undefined && changed.length + named.length + read.length === 0 && !mayRollBack) return;
    const use = { isExec, isMigration: this.#isMigration, ...this.#rules };
    const objection = (this.#isStrict ? objectionTo : legacyObjectionTo)(summary, use);
    if (objection === undefined) return;
    const error = refused(sql, objection);
    const failsInReleases =
      control?.kind === 'begin' || control?.kind === 'vacuum' || (!isExec && CONTROL.test(sql));
    // Code that caught the error and went on would differ from a replica on which a release has executed the statement.
    if (!failsInReleases && !this.#isStrict) this.#own.abort(error);
    throw error;
  }
}

/**
 * Returns the result of a transaction, and throws if it is a promise or looks like one. It does not call `then`, which
 * would run a Drizzle query.
 */
const finished = <T>(result: T): T => {
  if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then !== 'function') return result;
  if (types.isPromise(result)) result.catch(() => {});
  throw new GaiosError(
    'INVALID_ARGUMENT',
    'a transaction must be synchronous; remove async and await, and end each query of Drizzle with .run(), .all(), .get() or .sync()',
  );
};

const ended = (): GaiosError =>
  new GaiosError(
    'TRANSACTION_ENDED',
    'the database can be changed only while a handler or a migration runs, and not in a view or after an await',
    { facts: { path: 'database' } },
  );

/** The maximum length of SQL in error messages. */
const QUOTED_MAX = 80;

export const refused = (sql: string, why: string): GaiosError => {
  const quoted = printable(sql.trim().replace(/\s+/g, ' ').slice(0, QUOTED_MAX));
  return new GaiosError('INVALID_ARGUMENT', `the SQL "${quoted}" is refused: ${why}`);
};
