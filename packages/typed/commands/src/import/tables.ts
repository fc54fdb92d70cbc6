/** Reads the rows of a SQLite file, one at a time. Each cell becomes tagged JSON, with all digits of an integer. */

import type Database from 'better-sqlite3';
import { printable } from '@gaios/sm-base';
import { CliError, usageError } from '@gaios/cli-base/calls/internal';
import { openDatabase, removeCopy } from './database-file.ts';
import { ROW_LENGTH_MAX, type Row } from './row.ts';
import { StoredText } from './stored-text.ts';
import { BadLine } from './text.ts';

export interface TableOptions {
  readonly table?: string;
  readonly query?: string;
}

interface Parts {
  /** Where a copy of the file may be kept meanwhile. */
  readonly copy: string;
  readonly onBytes: (bytes: number) => void;
}

type Value = null | bigint | number | string | Buffer;

const PIECE_ROWS = 1000;
const TABLES = `SELECT name FROM pragma_table_list WHERE schema = 'main' AND type <> 'shadow' AND name NOT GLOB 'sqlite_*'
  ORDER BY name`;

/** Yields pieces as `rowsOf` does. All rows come from one snapshot. */
export async function* rowsOfDatabase(
  path: string,
  options: TableOptions,
  parts: Parts,
): AsyncGenerator<Iterable<Row>> {
  let database: Database.Database | undefined;
  let values: IterableIterator<Value[]> | undefined;
  let stored: StoredText | undefined;
  try {
    database = await openDatabase(path, parts.copy).catch((cause: Error) => {
      throw new CliError(printable(`cannot read the SQLite database ${path}: ${cause.message}`), { cause });
    });
    const statement = statementOf(database, options);
    const names = statement.columns().map(({ name }) => name);
    const all = (values = statement.raw().safeIntegers().iterate() as IterableIterator<Value[]>);
    const text = (stored = new StoredText(statement));
    let [line, isDone] = [0, false];
    const piece = function* (): Generator<Row> {
      for (let count = 0; count < PIECE_ROWS && !isDone; count++) {
        const next = nextOf(all, ++line);
        if (next === undefined) isDone = true;
        else yield rowOf(line, names, next, text, parts);
      }
    };
    for (;;) {
      yield piece();
      if (isDone) return;
    }
  } finally {
    values?.return?.();
    stored?.close();
    database?.close();
    removeCopy(parts.copy);
  }
}

const statementOf = (database: Database.Database, { table, query }: TableOptions): Database.Statement => {
  const tables = (): string => printable(database.prepare(TABLES).pluck().all().join(', ')) || 'none';
  if ((table ?? query) === undefined)
    throw usageError(
      `the file is a SQLite database: name one of its tables with --table. It has ${tables()}`,
    );
  let statement: Database.Statement;
  try {
    // An index that covers all columns would change the order.
    statement = database.prepare(query ?? `SELECT * FROM "${table?.replaceAll('"', '""')}" NOT INDEXED`);
    if (statement.reader && statement.readonly) return statement.bind();
  } catch (cause) {
    throw usageError(`${printable((cause as Error).message)}. The SQLite database has ${tables()}`, cause);
  }
  throw usageError('--query takes a SELECT');
};

const nextOf = (values: Iterator<Value[], undefined>, line: number): Value[] | undefined => {
  try {
    return values.next().value;
  } catch (error) {
    throw new BadLine({ line, format: 'sqlite' }, `SQLite cannot read it: ${(error as Error).message}`);
  }
};

const rowOf = (
  line: number,
  names: readonly string[],
  values: Value[],
  text: StoredText,
  { onBytes }: Parts,
): Row => {
  const lengths = values.map((each) => (typeof each === 'string' || Buffer.isBuffer(each) ? each.length : 8));
  const length = lengths.reduce((sum, each) => sum + each);
  if (length > ROW_LENGTH_MAX)
    throw new BadLine(
      { line, format: 'sqlite' },
      'it is too large for a call. Leave out the large column with --query',
    );
  onBytes(length);
  const cells = values.map((value, at) =>
    typeof value === 'string' && text.wasReplaced(value, line, at) ? undefined : jsonOf(value),
  );
  return { format: 'sqlite', line, names, cells };
};

const jsonOf = (value: Value): string => {
  if (Buffer.isBuffer(value)) return `{"$bytes":"${value.toString('base64')}"}`;
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'number') return JSON.stringify(value);
  if (!Number.isFinite(value)) return `{"$number":"${value}"}`;
  // With an exponent, a large real cannot pass for an exact integer.
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return value.toExponential();
  return Object.is(value, -0) ? '-0' : String(value);
};
