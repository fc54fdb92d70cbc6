/**
 * Implements the database interface on better-sqlite3. Compiled statements are cached by their SQL and never handed out,
 * so none is used after a checkpoint has replaced the database.
 */

import { randomBytes } from 'node:crypto';
import type Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';

import { Binding } from '../sql/binding.ts';
import { Cache } from '../sql/cache.ts';
import { violationDetector } from '../sql/deferred-keys.ts';
import { forgetter, SqlFunctions, type Source } from '../sql/determinism.ts';
import { GenericPlans } from '../sql/generic-plans.ts';
import { keepingDigits } from '../sql/large-integers.ts';
import { codeOf, isOfStorage, messageOf, toNativeError, withShortStack } from '../base/errors.ts';
import type {
  MachineDatabase,
  ReadDatabase,
  Row,
  RunResult,
  SqlParameters,
  SqlValue,
} from '../base/machine-database.ts';
import { ROLLS_BACK, type SqlRules } from '../sql/rules.ts';
import { summarize, type Summary } from '../sql/summary.ts';
import { refused, UserDatabase, type OwnDatabase } from '../sql/user-database.ts';
import { StrictBatches } from '../sql/strict-batches.ts';
import { allRows, firstColumn, firstRow, runOnly, type Method } from '../sql/methods.ts';
import { TemporaryStorage } from './temporary-storage.ts';
import { Transactions } from './transactions.ts';

/** Longer SQL is a script, which is rarely repeated. Its summary is not cached. */
const SUMMARIZED_LENGTH_MAX = 16 * 1024;

/** What the PRAGMAs of a migration can change. A rollback does not undo them. */
const SET_BY_MIGRATIONS = ['foreign_keys', 'legacy_alter_table', 'cache_size', 'busy_timeout'];

/** The highest `max_page_count`. */
const PAGES_MAX = 2 ** 32 - 2;

export class Statements {
  /** Called with the error of each statement that fails, even if the user's code catches it. */
  onError: (error: unknown) => void = () => {};
  readonly #database: Database.Database;
  readonly #max: number;
  readonly #kept = new Map<string, Database.Statement>();
  readonly #summaries = new Map<string, readonly Summary[]>();

  constructor(database: Database.Database, max: number) {
    this.#database = database;
    this.#max = max;
  }

  of(sql: string): Database.Statement {
    return this.#kept.get(sql) ?? this.#keep(this.#kept, sql, this.#database.prepare(sql));
  }

  drop(sql: string): void {
    this.#kept.delete(sql);
  }

  summarize(sql: string): readonly Summary[] {
    const kept = this.#summaries.get(sql);
    if (kept !== undefined) return kept;
    if (typeof sql !== 'string') throw new GaiosError('INVALID_ARGUMENT', 'SQL must be a string');
    const summaries = summarize(sql);
    return sql.length > SUMMARIZED_LENGTH_MAX ? summaries : this.#keep(this.#summaries, sql, summaries);
  }

  #keep<T>(cache: Map<string, T>, sql: string, value: T): T {
    // Removes the oldest. If it is used often, it soon comes back.
    if (cache.size >= this.#max) cache.delete(cache.keys().next().value ?? '');
    cache.set(sql, value);
    return value;
  }

  exec(sql: string): void {
    this.#database.exec(sql);
  }
}

/** Reads and writes within a transaction. It checks no SQL, so users' code gets a `UserDatabase` instead. */
export class OpenDatabase implements OwnDatabase {
  readonly #database: Database.Database;
  readonly #statements: Statements;
  readonly forget: () => void;
  readonly hasDeferredViolations: () => boolean;
  readonly reads: ReadDatabase;
  readonly cache: Cache;
  readonly batches: StrictBatches = new StrictBatches(this);
  readonly functions: SqlFunctions;
  readonly transactions: Transactions;
  readonly temporary: TemporaryStorage;
  readonly binding: Binding = new Binding();
  readonly #user: UserDatabase;
  readonly #typed: SqlRules['typed'];
  #fault: { readonly error: unknown } | undefined;
  #isInStep = false;
  /** The present step gets large INTEGERs as rounded numbers, as it did when it first ran. */
  #rounds = false;
  /** What the transaction of `migrating` has turned out to need. It runs again for each. */
  readonly #needs = new Set<'keys off' | 'savepoint'>();
  /** Set during a dry run. Throwing it rolls the transaction back. */
  #endOfDryRun: Error | undefined;

  constructor(database: Database.Database, statements: Statements, rules: SqlRules) {
    this.#database = database;
    this.#statements = statements;
    this.functions = new SqlFunctions(database);
    this.#user = new UserDatabase(this, rules);
    this.#typed = rules.typed;
    this.transactions = new Transactions(database);
    this.temporary = new TemporaryStorage(database, rules);
    const forget = forgetter(database);
    this.forget = () => {
      forget();
      this.transactions.record(forget, undefined, []);
    };
    // In a machine on bytes, the name of the detector's table may be the user's.
    const detect = rules.ownsPrefix ? violationDetector(database) : (): boolean => false;
    this.hasDeferredViolations = () => this.#do(detect);
    const reads = new ReadOnlyDatabase(this.transactions, statements, this.binding, (sql, read) =>
      this.#locally(sql, read),
    );
    this.reads = reads;
    this.cache = reads.cache;
    this.#readBinding();
  }

  get fault(): { readonly error: unknown } | undefined {
    return this.#fault;
  }

  get enforcesKeys(): boolean {
    return !this.#needs.has('keys off');
  }

  get needsSavepoint(): boolean {
    return this.#needs.has('savepoint');
  }

  /** As `rounds`, for the rest of the present step. */
  roundIntegers(): void {
    this.#rounds = true;
  }

  /**
   * Runs one operation or one step of the schema. Resets `changes()` and the last rowid first, since a replica may have
   * restarted after the previous operation.
   *
   * If the disk failed or the transaction was ended, throws the error even if the user's code has caught it. Otherwise
   * the replicas would get different results, and later statements would be committed separately.
   *
   * `rounds` is for what Gaios 0.11.0 may have run too, which read large INTEGERs as rounded numbers.
   */
  step<T>(
    body: (database: MachineDatabase) => T,
    kind: 'operation' | 'migration' = 'operation',
    rounds = false,
  ): T {
    this.forget();
    UserDatabase.begin(this.#user, kind);
    this.#isInStep = true;
    this.#rounds = rounds;
    try {
      const result = body(this.#user);
      this.#check();
      if (!this.#database.inTransaction)
        throw new GaiosError('INVALID_ARGUMENT', 'the code of the state machine has ended the transaction');
      if (this.#endOfDryRun !== undefined) throw this.#endOfDryRun;
      return result;
    } finally {
      this.#fault = undefined;
      this.#isInStep = this.#rounds = false;
      UserDatabase.end(this.#user);
    }
  }

  migrating<T>(transaction: () => T): T {
    this.transactions.commit();
    this.transactions.requireCommit();
    try {
      return this.#attempt(transaction);
    } finally {
      this.#needs.clear();
      this.#readBinding();
    }
  }

  #attempt<T>(transaction: () => T): T {
    const known = this.#needs.size;
    try {
      return this.#restoring(SET_BY_MIGRATIONS, () => {
        if (!this.enforcesKeys) this.#database.pragma('foreign_keys = 0');
        this.cache.forgetSchema();
        return this.temporary.withResetConnection(
          this.#endOfDryRun === undefined ? 'files' : 'memory',
          transaction,
        );
      });
    } catch (error) {
      if (this.#needs.size === known) throw error;
      return this.#attempt(transaction);
    }
  }

  requireSavepoint(): never {
    this.#check();
    this.#needs.add('savepoint');
    this.abort(new GaiosError('INVALID_ARGUMENT', 'a migration cannot be undone without a savepoint'));
  }

  requireKeysOff(): void {
    if (!this.enforcesKeys) return;
    this.#needs.add('keys off');
    this.abort(new GaiosError('INVALID_ARGUMENT', 'foreign keys cannot be turned off within a transaction'));
  }

  dryRun(transaction: () => unknown): void {
    this.transactions.commit();
    const end = (this.#endOfDryRun = new GaiosError('INVALID_ARGUMENT', 'the dry run has ended'));
    try {
      this.#restoring(['max_page_count'], () => {
        this.#database.exec(`PRAGMA cache_spill = off; PRAGMA max_page_count = ${PAGES_MAX}`);
        transaction();
      });
    } catch (error) {
      if (error !== end) throw error;
    } finally {
      this.#endOfDryRun = undefined;
      this.#database.exec('PRAGMA cache_spill = on');
    }
  }

  flush(): void {
    // A redo would run the statement that follows without these rows.
    this.transactions.requireCommit();
    this.#do(() => this.transactions.flush());
  }

  hasAutoincrement(): boolean {
    return this.value("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'") !== undefined;
  }

  get(sql: string, ...parameters: SqlParameters): Row | undefined {
    return this.execute(firstRow, sql, parameters);
  }

  all(sql: string, ...parameters: SqlParameters): Row[] {
    return this.execute(allRows, sql, parameters);
  }

  value(sql: string, ...parameters: SqlParameters): SqlValue | undefined {
    return this.execute(firstColumn, sql, parameters);
  }

  run(sql: string, ...parameters: SqlParameters): RunResult {
    return this.execute(runOnly, sql, parameters);
  }

  exec(sql: string): void {
    this.cache.forgetSchema();
    this.transactions.requireCommit();
    this.#do(() => this.#statements.exec(this.binding.sql(sql)));
  }

  summarize(sql: string): readonly Summary[] {
    return this.#statements.summarize(sql);
  }

  abort(error: unknown): never {
    this.#fault ??= { error };
    throw error;
  }

  execute<T>(method: Method<T>, given: string, parameters: SqlParameters, isOfUser = false): T {
    const sql = this.binding.sql(given);
    this.#check();
    try {
      const statement = this.#statements.of(sql);
      const result =
        isOfUser && !this.#rounds
          ? keepingDigits(method, statement, parameters)
          : method(statement, parameters);
      const { used } = this.functions;
      // With RETURNING, a query writes. And SQLite regards savepoints as read-only.
      if (method === runOnly || !statement.readonly)
        this.transactions.record(
          used === undefined ? method : this.#withSource(used, method),
          statement,
          parameters,
        );
      return result;
    } catch (thrown) {
      return this.#failed(thrown);
    } finally {
      this.#dropIfTimed(sql);
    }
  }

  /** A redo must get the time and the random numbers that the statement had. */
  #withSource<T>(source: Source, method: Method<T>): Method<T> {
    return (statement, parameters) => this.functions.during(source, () => method(statement, parameters));
  }

  /** Outside the log, SQL sees this node's clock and random numbers, as JavaScript does. */
  #locally<T>(sql: string, read: (isInLog: boolean, rounds: boolean) => T): T {
    return this.functions.during(this.#isInStep ? undefined : new LocalSource(), () => {
      try {
        return read(this.#isInStep, this.#rounds);
      } finally {
        this.#dropIfTimed(sql);
      }
    });
  }

  /**
   * Drops the statement that has just run from the cache, if its plan may depend on the time. After ANALYZE, SQLite evaluates
   * `date('now')` to choose a plan. A replica that kept this plan could later visit rows in another order than one that
   * has restarted.
   */
  #dropIfTimed(sql: string): void {
    if (this.functions.used !== undefined && this.cache.schema?.hasStatistics !== false)
      this.#statements.drop(sql);
  }

  #readBinding(): void {
    this.#typed?.loadBinding(this, this.binding);
  }

  #restoring<T>(pragmas: readonly string[], body: () => T): T {
    const settings = pragmas.map(
      (name) => `PRAGMA ${name} = ${String(this.#database.pragma(name, { simple: true }))}`,
    );
    try {
      return body();
    } finally {
      this.#database.exec(settings.join(';'));
    }
  }

  #check(): void {
    if (this.#fault !== undefined) throw this.#fault.error;
  }

  #do<T>(statement: () => T): T {
    this.#check();
    try {
      return statement();
    } catch (thrown) {
      return this.#failed(thrown);
    }
  }

  #failed(thrown: unknown): never {
    // The failed statement may have written a part, so it can neither be redone nor left out.
    this.transactions.requireCommit();
    this.#statements.onError(thrown);
    const error = toNativeError(thrown);
    if (!this.#isInStep) throw error;
    if (isOfStorage(error)) this.abort(error);
    if (!this.#database.inTransaction) this.abort(withAdvice(error));
    throw error;
  }
}

/**
 * Adds advice to a constraint's error that has ended the transaction. Only the user's ROLLBACK clause can cause that.
 */
const withAdvice = (cause: unknown): unknown => {
  const code = codeOf(cause);
  if (!code.startsWith('SQLITE_CONSTRAINT')) return cause;
  return Object.assign(new Error(`${messageOf(cause)}: ${ROLLS_BACK}`, { cause }), { code });
};

/** Reads the clock only on demand, since Gaios also queries the database while it executes a batch. */
class LocalSource implements Source {
  #nowMs: number | undefined;

  get nowMs(): number {
    return (this.#nowMs ??= Date.now());
  }

  random(): ReturnType<Source['random']> {
    return { bytes: randomBytes };
  }
}

type AroundRead = <T>(sql: string, read: (isInLog: boolean, rounds: boolean) => T) => T;

/** A view of the open database that only reads. */
class ReadOnlyDatabase implements ReadDatabase {
  readonly cache: Cache;
  readonly #statements: Statements;
  readonly #transactions: Transactions;
  readonly #binding: Binding;
  readonly #around: AroundRead;
  readonly #plans: GenericPlans;

  constructor(transactions: Transactions, statements: Statements, binding: Binding, around: AroundRead) {
    this.cache = new Cache(transactions, this);
    this.#plans = new GenericPlans(this.cache);
    this.#transactions = transactions;
    this.#statements = statements;
    this.#binding = binding;
    this.#around = around;
  }

  get(sql: string, ...parameters: SqlParameters): Row | undefined {
    return this.#do(firstRow, sql, parameters);
  }

  all(sql: string, ...parameters: SqlParameters): Row[] {
    return this.#do(allRows, sql, parameters);
  }

  value(sql: string, ...parameters: SqlParameters): SqlValue | undefined {
    return this.#do(firstColumn, sql, parameters);
  }

  #do<T>(method: Method<T>, given: string, parameters: SqlParameters): T {
    const sql = this.#binding.sql(given);
    try {
      this.#transactions.restore();
      const values = this.#binding.parameters(parameters);
      return this.#around(sql, (isInLog, rounds) => {
        const written = this.#reading(sql);
        const statement = isInLog ? written : this.#plans.choose(written, values);
        return rounds ? method(statement, values) : keepingDigits(method, statement, values);
      });
    } catch (error) {
      this.#statements.onError(error);
      throw withShortStack(toNativeError(error));
    }
  }

  #reading(sql: string): Database.Statement {
    // SQLite regards most statements that control the connection as read-only, and applies some when it compiles them.
    const summary = this.#statements.summarize(sql)[0];
    const statement = summary?.control === undefined ? this.#statements.of(sql) : undefined;
    if (statement?.readonly !== true) throw refused(sql, 'it is not read-only; use SELECT');
    if (summary?.needsFlush === true) this.#transactions.flush();
    return statement;
  }
}
