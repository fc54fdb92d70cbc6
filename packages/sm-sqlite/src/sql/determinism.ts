/**
 * Refuses SQL whose result differs between replicas: random numbers, the current time, and the history of a connection.
 * The date functions remain available for explicit times.
 */

import Database from 'better-sqlite3';
import { GaiosError } from '@gaios/sm-base';

/** `total_changes` counts from the opening of the connection, and cannot be reset. */
const REFUSED = [
  'random',
  'randomblob',
  'current_time',
  'current_date',
  'current_timestamp',
  'total_changes',
];

const DATES = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime', 'timediff'] as const;

/** The index of the argument with the time. Without this argument, a date function uses the current time. */
const firstTime = (name: string): number => (name === 'strftime' ? 1 : 0);

export const refuseChance = (database: Database.Database): void => {
  for (const name of REFUSED) {
    database.function(name, { varargs: true }, () => {
      throw notDeterministic(name);
    });
  }
  const plain = new PlainFunctions();
  for (const name of DATES) {
    database.function(name, { varargs: true, deterministic: true, safeIntegers: true }, (...args) => {
      const [first, ...others] = args.slice(firstTime(name));
      if (first === undefined || isOneOf(CLOCK, first) || others.some((each) => isOneOf(LOCAL, each)))
        throw notDeterministic(`${name} with the current time or the local time zone`);
      return plain.call(name, args);
    });
  }
};

/** Arguments that stand for the current time. */
const CLOCK = new Set(['now', 'subsec', 'subsecond']);
/** Modifiers that use the local time zone, and `now` as the second time of `timediff`. */
const LOCAL = new Set(['now', 'localtime', 'utc']);

export const FORGET_TABLE = 'CREATE TEMP TABLE gaios_forget (id INTEGER PRIMARY KEY)';

/**
 * Returns a function that resets `last_insert_rowid()`, `changes()` and `lastInsertRowid` to the values of a new
 * connection. Only an INSERT can reset the row id, so it writes into a temporary table if that is needed.
 */
export const forgetter = (database: Database.Database): (() => void) => {
  database.exec(FORGET_TABLE);
  const insert = database.prepare('REPLACE INTO temp.gaios_forget VALUES (0)');
  const changeNothing = database.prepare('DELETE FROM temp.gaios_forget WHERE 0');
  return () => {
    if (Number(changeNothing.run().lastInsertRowid) === 0) return;
    insert.run();
    changeNothing.run();
  };
};

/** Compares as SQLite does: a blob counts as text, and text ends at the first NUL. */
const isOneOf = (words: ReadonlySet<string>, arg: unknown): boolean =>
  words.has(String(arg).replace(/\0.*/s, '').trim().toLowerCase());

const notDeterministic = (called: string): GaiosError =>
  new GaiosError('NOT_DETERMINISTIC', `SQL calls ${called}, whose result differs between replicas`, {
    facts: { reason: 'called', called },
  });

/** Calls SQLite's original date functions, which ours replace. An in-memory database still has them. */
class PlainFunctions {
  #memory: Database.Database | undefined;
  readonly #statements = new Map<string, Database.Statement>();

  call(name: string, args: readonly unknown[]): unknown {
    const sql = `SELECT ${name}(${args.map(() => '?').join(', ')})`;
    let statement = this.#statements.get(sql);
    if (statement === undefined) {
      this.#memory ??= new Database(':memory:');
      statement = this.#memory.prepare(sql).pluck().safeIntegers();
      this.#statements.set(sql, statement);
    }
    return statement.get(...args);
  }
}
