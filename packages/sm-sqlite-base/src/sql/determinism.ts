/**
 * Replaces the SQL functions whose result differs between replicas: random numbers, the current time, and the history of a
 * connection. A statement gets time and random numbers from its `Source`. Without one, these functions fail.
 */

import Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';

interface Stream {
  bytes(count: number): Buffer;
}

export interface Source {
  readonly nowMs: number;
  /** Starts the statement's stream from its beginning. */
  readonly random: () => Stream;
  /** Whether a call of this date function with `count` arguments may come from the schema (stored-dates.ts). */
  readonly mayStore?: (name: string, count: number) => boolean;
}

const KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };

const DATES = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime', 'timediff'] as const;

/** A rule of execution, and so not an option. */
const RANDOM_BYTES_MAX = 16 * 1024 * 1024;

export class SqlFunctions {
  /** The source of the running statement, once a function has needed it. */
  used: Source | undefined;
  #source: Source | undefined;
  #stream: Stream | undefined;
  readonly #plain = new PlainFunctions();

  constructor(database: Database.Database) {
    // SQLite itself keeps a function out of indexes and generated columns unless it is `deterministic`.
    const options = { varargs: true };
    // It counts from the opening of the connection, and cannot be reset.
    database.function('total_changes', options, () => {
      throw notDeterministic('total_changes');
    });
    database.function('random', options, () => this.#randomBytes('random', 8).readBigInt64BE());
    database.function('randomblob', options, (count) => this.#randomBytes('randomblob', Number(count)));
    for (const [keyword, name] of Object.entries(KEYWORDS))
      database.function(keyword, options, () => this.#plain.call(name, [timeOf(this.#use(keyword))]));
    for (const name of DATES)
      database.function(
        name,
        { ...options, deterministic: true, safeIntegers: true },
        (...args) =>
          (name === 'date' ? plainDay(args) : undefined) ??
          this.#plain.call(name, this.#withTime(name, args)),
      );
  }

  during<T>(source: Source | undefined, statement: () => T): T {
    const { used } = this;
    const outer = this.#source;
    const stream = this.#stream;
    this.#source = source;
    this.used = this.#stream = undefined;
    try {
      return statement();
    } finally {
      this.used = used;
      this.#source = outer;
      this.#stream = stream;
    }
  }

  #use(called: string): Source {
    if (this.#source === undefined) throw notDeterministic(called);
    return (this.used = this.#source);
  }

  #randomBytes(name: string, count: number): Buffer {
    this.#stream ??= this.#use(name).random();
    if (count > RANDOM_BYTES_MAX)
      throw new GaiosError('INVALID_ARGUMENT', `randomblob gives at most ${RANDOM_BYTES_MAX} bytes`);
    return this.#stream.bytes(count >= 1 ? Math.trunc(count) : 1);
  }

  /** Puts the source's time wherever SQLite would read the clock. */
  #withTime(name: string, args: readonly unknown[]): readonly unknown[] {
    const start = name === 'strftime' ? 1 : 0;
    if (args.length === start + 1 && isFixedTime(args[start])) return args;
    const end = name === 'timediff' ? 2 : start + 1;
    const [times, modifiers] = [args.length > start ? args.slice(start, end) : ['now'], args.slice(end)];
    const isLocal = (each: unknown): boolean => isOneOf(LOCAL, each);
    if (!isOneOf(CLOCK, times[0]) && !CLOCK.has(wordOf(times[1])) && !args.slice(start + 1).some(isLocal))
      return args;
    const source = this.#use(`${name} with the current time or the local time zone`);
    if (modifiers.some(isLocal)) throw notDeterministic(`${name} with the local time zone`);
    if (source.mayStore?.(name, args.length) === true) throw stored(name);
    const given = times.map((each) => (CLOCK.has(wordOf(each)) ? timeOf(source) : each));
    if (name !== 'timediff' && wordOf(times[0]).startsWith('subsec')) modifiers.push('subsec');
    return [...args.slice(0, start), ...given, ...modifiers];
  }
}

const timeOf = ({ nowMs }: Source): string => new Date(nowMs).toISOString();

/** A time in UTC whose day needs no calendar: each month has it, and no fraction rounds up to the next one. */
const PLAIN_TIME =
  /^[1-9]\d{3}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])(?:[T ](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,3})?Z?)?$/;

/** The result of `date(column)` for most rows. Asking SQLite takes three times as long. */
const plainDay = (args: readonly unknown[]): string | undefined => {
  const time = args[0];
  return args.length === 1 && typeof time === 'string' && PLAIN_TIME.test(time)
    ? time.slice(0, 10)
    : undefined;
};

/** A number, or a text that begins with a digit, as the values of a column do. */
const isFixedTime = (arg: unknown): boolean =>
  typeof arg === 'string' ? /^\d/.test(arg) : typeof arg === 'bigint' || typeof arg === 'number';

/** Arguments that stand for the current time. */
const CLOCK = new Set(['now', 'subsec', 'subsecond']);
/** Modifiers that use the local time zone, and `now` as the second time of `timediff`. */
const LOCAL = new Set(['now', 'localtime', 'utc']);

export const FORGET_TABLE = 'CREATE TEMP TABLE gaios_forget (id INTEGER PRIMARY KEY)';
/** Resets `changes()`. */
export const CHANGE_NOTHING = 'DELETE FROM temp.gaios_forget WHERE 0';

/**
 * Returns a function that resets `last_insert_rowid()`, `changes()` and `lastInsertRowid` to the values of a new
 * connection. Only an INSERT can reset the row id, so it writes into a temporary table if that is needed.
 */
export const forgetter = (database: Database.Database): (() => void) => {
  database.exec(FORGET_TABLE);
  const insert = database.prepare('REPLACE INTO temp.gaios_forget VALUES (0)');
  const changeNothing = database.prepare(CHANGE_NOTHING);
  return () => {
    if (Number(changeNothing.run().lastInsertRowid) === 0) return;
    insert.run();
    changeNothing.run();
  };
};

/** Runs writes that insert no row id, and leaves `changes()` as it was. Only a statement that changes as many rows can set that. */
export const keepingChanges = (database: Database.Database, writes: () => void): void => {
  const changes = database.prepare('SELECT changes()').pluck().get();
  writes();
  database.exec('DELETE FROM temp.gaios_forget');
  const times = 'WITH RECURSIVE times AS (SELECT 1 UNION ALL SELECT 1 FROM times LIMIT ?)';
  database
    .prepare(`${times} REPLACE INTO temp.gaios_forget SELECT last_insert_rowid() FROM times`)
    .run(changes);
};

/** Compares as SQLite does: a blob counts as text, and text ends at the first NUL. */
const wordOf = (arg: unknown): string => String(arg).replace(/\0.*/s, '').toLowerCase();

const isOneOf = (words: ReadonlySet<string>, arg: unknown): boolean => words.has(wordOf(arg).trim());

const stored = (called: string): GaiosError =>
  new GaiosError(
    'NOT_DETERMINISTIC',
    `an index, generated column or CHECK calls ${called}(), and must not depend on the current time. If 'now' is meant for another call of ${called}(), write CURRENT_TIMESTAMP in its place`,
    { facts: { reason: 'called', called } },
  );

const notDeterministic = (called: string): GaiosError =>
  new GaiosError('NOT_DETERMINISTIC', `SQL calls ${called}, whose result differs between replicas`, {
    facts: { reason: 'called', called },
  });

/** Calls SQLite's original date functions, which ours replace. An in-memory database still has them. */
class PlainFunctions {
  #memory: Database.Database | undefined;
  /** By the function's name, and the number of its arguments. */
  readonly #statements: Record<string, Database.Statement[]> = {};

  call(name: string, args: readonly unknown[]): unknown {
    const statement = ((this.#statements[name] ??= [])[args.length] ??= this.#prepare(name, args));
    return statement.get(...args);
  }

  #prepare(name: string, args: readonly unknown[]): Database.Statement {
    this.#memory ??= new Database(':memory:');
    return this.#memory
      .prepare(`SELECT ${name}(${args.map(() => '?').join(', ')})`)
      .pluck()
      .safeIntegers();
  }
}
