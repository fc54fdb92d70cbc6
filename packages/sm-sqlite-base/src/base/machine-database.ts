/**
 * The database interface for users' code. It uses no types of better-sqlite3, since these are in a separate package
 * that users need not install.
 */

/** The values that SQLite stores. It has no booleans and dates. */
export type SqlValue = null | number | bigint | string | Uint8Array;

/** The values for `?`, one by one or in one array, or an object with the values for `:name`. */
export type SqlParameters =
  readonly SqlValue[] | readonly [readonly SqlValue[]] | readonly [Readonly<Record<string, SqlValue>>];

/** More parameters than this travel in one array. */
const SPREAD_MAX = 64;
/** Two markers, and the two objects that better-sqlite3 needs to see that there is one too many. */
const UNPACKED_MAX = 4;

/**
 * The same parameters as a short list. Call this before you spread them: the arguments of a call lie on the stack, so each
 * layer would take as much of it again, and an overflow stalls the group.
 */
export const packed = (parameters: SqlParameters): SqlParameters => {
  if (parameters.length <= SPREAD_MAX) return parameters;
  const staysOutside = (each: unknown): boolean => typeof each === 'symbol' || isPlainObject(each);
  const all = parameters as readonly unknown[];
  const values = all
    .filter((each) => !staysOutside(each))
    .flatMap((each) => (Array.isArray(each) ? Array.from(each) : [each]));
  return [...all.filter(staysOutside).slice(0, UNPACKED_MAX), values] as SqlValue[];
};

/** Whether a value is a plain object, from any realm. better-sqlite3 refuses other objects, such as a Date. */
export const isPlainObject = (value: unknown): value is object => {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

/** A name as SQL takes it. */
export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Precedes the parameters of a query whose rows come back as arrays. */
export const AS_ARRAYS = Symbol('as arrays');

export const asArrays = (parameters: SqlParameters): SqlParameters =>
  [AS_ARRAYS, ...packed(parameters)] as SqlValue[];

/** The key under which a database offers `noteQuery` to `gaios/drizzle`. Registered, since each release has its own adapter. */
export const NOTE_QUERY: unique symbol = Symbol.for('gaios.noteQuery');

/** The columns of a row by name. */
export type Row = Readonly<Record<string, SqlValue>>;

export interface RunResult {
  /** The number of rows inserted, updated or deleted. */
  readonly changes: number;
  /** The rowid of the last row that the current operation has inserted, in any statement; 0 if there is none. */
  readonly lastInsertRowid: number | bigint;
}

/**
 * The database as a query sees it. SQL that could write is refused with `INVALID_ARGUMENT`. Returned blobs are copies.
 */
export interface ReadDatabase {
  /** The first row; undefined if there is none. */
  get(sql: string, ...parameters: SqlParameters): Row | undefined;
  /** All rows of a query. */
  all(sql: string, ...parameters: SqlParameters): Row[];
  /** The first column of the first row; undefined if there is none. */
  value(sql: string, ...parameters: SqlParameters): SqlValue | undefined;
}

/**
 * The database as operations and migrations see it. SQL that touches the transaction or the tables of Gaios is refused.
 */
export interface MachineDatabase extends ReadDatabase {
  /** Executes one statement. Pass a value for each `?`, an array of those values, or one object with a value for each `:name`. */
  run(sql: string, ...parameters: SqlParameters): RunResult;
  /** Executes one or more statements without parameters. */
  exec(sql: string): void;
}

/** An object whose properties are values of SQLite. Unlike `Row`, it fits an interface. */
type Columns<R> = object & { readonly [K in keyof R]: SqlValue };

/**
 * The database of a `StrictSqliteMachine`. A type argument, as in `all<{ name: string }>(sql)`, says what a query returns.
 * It is not checked against the SQL.
 */
// Not in `ReadDatabase`: with generic methods, a loop that passes a column of one query to the next needs an annotation.
export interface StrictDatabase extends MachineDatabase {
  get<R extends Columns<R> = Row>(sql: string, ...parameters: SqlParameters): NoInfer<R> | undefined;
  all<R extends Columns<R> = Row>(sql: string, ...parameters: SqlParameters): NoInfer<R>[];
  value<V extends SqlValue = SqlValue>(sql: string, ...parameters: SqlParameters): NoInfer<V> | undefined;
  /** All rows, each as an array. Unlike `all`, it keeps columns that have the same name, as in a join. */
  arrays<R extends SqlValue[] = SqlValue[]>(sql: string, ...parameters: SqlParameters): NoInfer<R>[];
  /** The first row as an array; undefined if there is none. */
  array<R extends SqlValue[] = SqlValue[]>(sql: string, ...parameters: SqlParameters): NoInfer<R> | undefined;
  /**
   * Runs `body`, and undoes its SQL if it throws, but not its events, timers, effects or messages. A handler is a
   * transaction already, so you need this only to catch an error and go on. Calls may nest.
   */
  transaction<T>(body: () => T): T;
}

/**
 * A step of your schema, as SQL or as a function. Never change a step that you have deployed; append a new one.
 *
 * In a `StrictSqliteMachine`, a new step runs at the same point of the log on every replica, so it may change any data.
 *
 * In a `SqliteStateMachine`, each node runs a new step when it restarts, and so at a different point of the log. There, a
 * step that reads or changes existing rows or constraints is refused. Write it as `{ version, step }` (docs/sqlite-state-machine.md, "Steps that change rows").
 */
export type Migration = string | ((database: MachineDatabase) => void);
