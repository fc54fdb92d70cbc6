/** Runs an operator's SQL in a reader, on a snapshot of its own (docs/typed/data.md). */

import type { Database, Statement } from 'better-sqlite3';
import type { SqlQuery, SqlResult, SqlValue } from '@gaios/sm-base/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import {
  codeOf,
  messageOf,
  toGaiosError,
  openSnapshot,
  type ReaderSource,
  headOf,
  splitStatements,
} from '@gaios/sm-sqlite-base/connection/internal';

/** What each cell counts towards `bytesMax`, besides its text or bytes. */
const CELL_BYTES = 16;
const ONLY_READS = 'the statement is not a query. To change data, deploy a migration';
const WRITES = /^(insert|replace|update|delete|create|alter|drop) /;
/** Documents and chats put these in the place of straight quotes. To SQLite, they are letters. */
const CURLY_QUOTES = /[\u2018-\u201F]/;

/** `source` is that of a `SharedFile`. @throws GaiosError */
export const querySnapshot = (source: unknown, query: SqlQuery): SqlResult => {
  const { path, settings, owner } = source as ReaderSource;
  checkText(query.sql);
  let raw: Database | undefined;
  let otherwise: ErrorCode = 'STORAGE_IO';
  try {
    raw = openSnapshot(path, settings);
    refusePointers(raw);
    otherwise = 'INVALID_ARGUMENT';
    const statement = prepare(raw, query);
    otherwise = 'MACHINE_QUERY_FAILED';
    return resultOf(statement, query);
  } catch (error) {
    if (codeOf(error) === 'SQLITE_TOOBIG') throw tooLarge(query);
    // Some functions write, such as `optimize` of a full-text table.
    if (codeOf(error) === 'SQLITE_READONLY') throw invalid(ONLY_READS);
    throw toGaiosError(error, otherwise, { ...owner });
  } finally {
    raw?.close();
  }
};

/**
 * A read-only connection still runs ATTACH and VACUUM INTO, and a PRAGMA takes effect when it is compiled. So SQLite must
 * not even see those.
 */
const checkText = (sql: string): void => {
  if (sql.includes('\0')) throw invalid('the SQL contains a NUL character');
  const [statement, ...others] = splitStatements(sql);
  if (statement === undefined || others.length > 0) throw invalid('give exactly one statement of SQL');
  const curly = statement.tokens.find(({ text, isQuoted }) => !isQuoted && CURLY_QUOTES.test(text));
  if (curly !== undefined)
    throw invalid(`the SQL has a curly quote in ${curly.text}. Write 'text' and "name" with straight quotes`);
  const head = headOf(statement.tokens).replace(/^explain (query plan )?/, '');
  if (head.startsWith('pragma '))
    throw invalid(
      "a PRAGMA is not allowed. Select from its function instead, as in SELECT * FROM pragma_table_info('name')",
    );
  if (WRITES.test(head)) throw invalid(ONLY_READS);
  if (!/^(select|with|values) /.test(head))
    throw invalid(
      'the statement is not a query, which begins with SELECT, WITH or VALUES. To list the tables, run SELECT sql FROM sqlite_schema',
    );
};

/** With a bound argument, this function reads and sets addresses in memory. Only the same arity replaces a function. */
const refusePointers = (raw: Database): void => {
  const refuse = (): never => {
    throw invalid('the function fts3_tokenizer is not allowed');
  };
  raw.function('fts3_tokenizer', (_name) => refuse());
  raw.function('fts3_tokenizer', (_name, _address) => refuse());
};

const prepare = (raw: Database, { sql, parameters }: SqlQuery): Statement => {
  const statement = raw.prepare(sql);
  if (!statement.readonly || !statement.reader) throw invalid(ONLY_READS);
  // better-sqlite3 binds each number as a REAL, and 5.0 does not equal the '5' in a column of text.
  const bound = parameters.map((each) => (Number.isSafeInteger(each) ? BigInt(each as number) : each));
  try {
    return statement.raw().safeIntegers().bind(bound);
  } catch (error) {
    throw invalid(
      `give one parameter for each ? in the SQL, and use neither ?1 nor :name (${messageOf(error)})`,
    );
  }
};

const resultOf = (statement: Statement, query: SqlQuery): SqlResult => {
  const columns = statement.columns().map(({ name }) => name);
  const rows: SqlValue[][] = [];
  let bytes = bytesOf(columns);
  for (const row of statement.iterate() as Iterable<SqlValue[]>) {
    if (rows.length === query.rowsMax) return { columns, rows, hasMore: true };
    const rowBytes = bytesOf(row);
    if (rowBytes > query.bytesMax) throw tooLarge(query);
    bytes += rowBytes;
    if (bytes > query.bytesMax) return { columns, rows, hasMore: true };
    rows.push(row.map(narrowed));
  }
  return { columns, rows, hasMore: false };
};

const bytesOf = (row: readonly SqlValue[]): number =>
  row.reduce<number>(
    (sum, cell) =>
      sum + CELL_BYTES + (typeof cell === 'string' || ArrayBuffer.isView(cell) ? Buffer.byteLength(cell) : 0),
    0,
  );

const narrowed = (cell: SqlValue): SqlValue =>
  typeof cell === 'bigint' && Number.isSafeInteger(Number(cell)) ? Number(cell) : cell;

const invalid = (detail: string): GaiosError => new GaiosError('INVALID_ARGUMENT', detail);

const tooLarge = ({ bytesMax }: SqlQuery): GaiosError =>
  new GaiosError(
    'VALUE_TOO_LARGE',
    `a row is larger than ${bytesMax} bytes. Select less of it, for example with substr`,
    { facts: { bytesMax } },
  );
