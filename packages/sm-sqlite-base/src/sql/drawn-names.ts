/**
 * Replaces the names of columns that SQLite has drawn at random. If a view or subquery has several columns `id`, SQLite
 * calls the later ones `id:1` to `id:4`, and then draws the numbers (`sqlite3ColumnsFromExprList`). Gaios counts on from 5.
 */

import type Database from 'better-sqlite3';

import { quoted, type MachineDatabase, type Row } from '../base/machine-database.ts';

const COUNTED_MAX = 4;
const NUMBERED = /^(.*):(\d+)$/s;

/** Finds a text in the schema, apart from the definition of one table. */
const IN_SCHEMA = `SELECT 1 FROM (SELECT * FROM sqlite_schema UNION ALL SELECT * FROM sqlite_temp_schema)
  WHERE instr(sql, ?) AND name <> ? COLLATE NOCASE`;

/** The new name of each drawn one. A user may also call a column `port:8080`, but then `isWritten` finds the `:8080`. */
const replacementsOf = (
  names: readonly string[],
  isWritten: (suffix: string) => boolean,
): Map<string, string> => {
  const replacements = new Map<string, string>();
  const taken = new Set(names.map((name) => name.toLowerCase()));
  for (const name of names) {
    const [, stem, digits] = NUMBERED.exec(name) ?? [];
    if (stem === undefined || Number(digits) <= COUNTED_MAX || isWritten(`:${digits}`)) continue;
    let number = COUNTED_MAX + 1;
    while (taken.has(`${stem}:${number}`.toLowerCase())) number++;
    taken.add(`${stem}:${number}`.toLowerCase());
    replacements.set(name, `${stem}:${number}`);
  }
  return replacements;
};

/** The rows that a statement has returned, with the same names on every replica. */
export const withCountedNames = (statement: Database.Statement, rows: Row[]): Row[] => {
  const names = Object.keys(rows[0] ?? {});
  if (!names.some((name) => name.includes(':'))) return rows;
  const replacements = replacementsOf(
    names,
    (suffix) =>
      statement.source.includes(suffix) ||
      statement.database.prepare(IN_SCHEMA).get(suffix, '') !== undefined,
  );
  if (replacements.size === 0) return rows;
  return rows.map((row) =>
    Object.fromEntries(Object.entries(row).map(([name, value]) => [replacements.get(name) ?? name, value])),
  );
};

/** Runs `create`, which executes the `CREATE TABLE … AS SELECT` in `sql`, and renames the drawn columns of the new table. */
export const creatingWithCountedNames = <T>(
  own: MachineDatabase,
  sql: string,
  table: string,
  create: () => T,
): T => {
  const columns = (): string[] =>
    own.all('SELECT name FROM pragma_table_info(?)', table).map(({ name }) => name as string);
  // With IF NOT EXISTS, the table may be an old one.
  const before = columns();
  const result = create();
  const isWritten = (suffix: string): boolean =>
    sql.includes(suffix) || own.value(IN_SCHEMA, suffix, table) !== undefined;
  for (const [from, to] of replacementsOf(columns(), isWritten))
    if (!before.includes(from))
      own.exec(`ALTER TABLE ${quoted(table)} RENAME ${quoted(from)} TO ${quoted(to)}`);
  return result;
};
