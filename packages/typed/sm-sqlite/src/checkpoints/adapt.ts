/**
 * Fits the database of a checkpoint to a class whose migrations were edited in any way, for `gaios dev`. Steps that
 * were appended run on the data. After any other edit, the rows are copied into a database with the new schema.
 */

import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type Database from 'better-sqlite3';
import { adaptStore, isNew, type Adapted, type MachineReplica } from '@gaios/machine';
import { fittedClassOf, NO_ENTRY, SeededRandom } from '@gaios/machine/internal';
import type { Warning } from '@gaios/sm-base/internal';
import { printable } from '@gaios/sm-base';
import { featuresOf, SQL_REVISION, watchingQueries } from '@gaios/machine/internal';
import {
  openConnection,
  type Connection,
  messageOf,
  migrate,
  UserDatabase,
} from '@gaios/sm-sqlite-base/connection/internal';
import { type ConnectionOptions, CHECKPOINT_FILE, quoted } from '@gaios/sm-sqlite-base/internal';
import type { MachineDatabase, Migration } from '@gaios/sm-sqlite-base';

import { createStrictTables, SqliteStore } from '../tables/sqlite-store.ts';

/** Returns a folder beside `directory` with the adapted checkpoint. @throws GaiosError MACHINE_SCHEMA_FAILED */
export const adaptCheckpoint = (
  directory: string,
  given: ConnectionOptions,
  replica: MachineReplica,
  adapted: Adapted,
): string => {
  const folder = `${directory}-adapted`;
  const [path, rebuiltPath] = [join(folder, CHECKPOINT_FILE), join(folder, 'rebuilt')];
  mkdirSync(folder);
  copyFileSync(join(directory, CHECKPOINT_FILE), path);
  // Each replica adapts by itself, and must get the same rows.
  const source = { nowMs: 0, random: (): SeededRandom => new SeededRandom(NO_ENTRY, `${source.nowMs}`) };
  const using = <T>(file: string, body: (connection: Connection) => T): T => {
    const connection = openConnection(file, { ...given, migrations: undefined });
    try {
      return connection.writes.functions.during(source, () => body(connection));
    } finally {
      connection.raw.close();
    }
  };
  const old = using(path, (connection) => ({
    header: inTransaction(connection, (database) => new SqliteStore(database).readHeader()),
    done: Number(connection.raw.pragma('user_version', { simple: true })),
    schema: schemaOf(connection.raw),
  }));
  source.nowMs = old.header.nowMs;
  const target = fittedClassOf(replica, old.header);
  if (target === undefined) return folder;
  const { migrations } = target.machine as { readonly migrations: readonly Migration[] };
  // A machine that has executed nothing gets its schema as every new one does.
  const steps = isNew(old.header) ? [] : migrations;
  const run = ({ raw, writes }: Connection, count = steps.length): readonly Warning[] =>
    migrate(
      raw,
      writes,
      { migrations: steps.slice(0, count), options: given.settings },
      { ...given.owner },
      { features: featuresOf(SQL_REVISION), watchingQueries },
    );
  const tellOf = (warnings: readonly Warning[]): void => {
    for (const { message } of warnings) adapted(message, false);
  };
  const isRebuilt = using(rebuiltPath, (rebuilt) => {
    const ofEditedSteps = run(rebuilt, old.done);
    if (old.done <= steps.length && schemaOf(rebuilt.raw) === old.schema) return false;
    tellOf([...ofEditedSteps, ...run(rebuilt)]);
    const tell: Adapted = isNew(old.header) ? () => {} : adapted;
    tell('its migrations were edited, so the rows were copied into the new tables', false);
    copyRows(rebuilt.raw, path, tell);
    return true;
  });
  if (isRebuilt) renameSync(rebuiltPath, path);
  if (isNew(old.header)) return folder;
  using(path, (connection) => {
    tellOf(run(connection));
    inTransaction(connection, (database) => {
      createStrictTables(UserDatabase.unrestricted(database));
      adaptStore(new SqliteStore(database), target, adapted);
    });
  });
  return folder;
};

const inTransaction = <T>({ raw, writes }: Connection, body: (database: MachineDatabase) => T): T =>
  raw.transaction(() => writes.step(body))();

const OF_THE_USER = "name NOT GLOB 'sqlite_*' AND name NOT GLOB 'gaios_*'";

const texts = (raw: Database.Database, sql: string, ...parameters: string[]): string[] =>
  raw
    .prepare(sql)
    .pluck()
    .all(...parameters) as string[];

const schemaOf = (raw: Database.Database): string =>
  texts(raw, `SELECT sql FROM sqlite_schema WHERE ${OF_THE_USER} ORDER BY name`).join(';');

/** Names do not depend on case in SQL. */
const among = (names: readonly string[], name: string): boolean =>
  names.some((each) => each.toLowerCase() === name.toLowerCase());

const copyRows = (raw: Database.Database, oldPath: string, adapted: Adapted): void => {
  const tablesIn = (schema: string): string[] =>
    texts(
      raw,
      `SELECT name FROM pragma_table_list WHERE schema = ? AND type IN ('table', 'virtual') AND ${OF_THE_USER}`,
      schema,
    );
  // What triggers and foreign keys did to the rows is in the old tables already.
  const triggers = raw
    .prepare("SELECT name, sql FROM sqlite_schema WHERE type = 'trigger'")
    .raw()
    .all() as string[][];
  for (const [name = ''] of triggers) raw.exec(`DROP TRIGGER ${quoted(name)}`);
  raw.pragma('foreign_keys = 0');
  raw.prepare('ATTACH ? AS old').run(oldPath);
  for (const sql of texts(
    raw,
    "SELECT sql FROM old.sqlite_schema WHERE name GLOB 'gaios_*' AND name <> 'gaios_machine'",
  ))
    raw.exec(sql);
  for (const name of texts(
    raw,
    "SELECT name FROM old.sqlite_schema WHERE type = 'table' AND name GLOB 'gaios_*'",
  ))
    raw.exec(`REPLACE INTO main.${name} SELECT * FROM old.${name}`);
  const tables = tablesIn('main');
  for (const table of tablesIn('old')) {
    const [before, after] = [kindOf(raw, 'old', table), kindOf(raw, 'main', table)];
    if (after === 'external' || after === 'computed' || before === 'computed') continue;
    if (before === 'external' && !among(tables, table)) continue;
    if (before === 'contentless' || after === 'contentless') {
      copyIndex(raw, table, adapted);
      continue;
    }
    const count = countOf(raw, `old.${quoted(table)}`);
    if (among(tables, table)) copyTable(raw, table, count, adapted);
    else if (count > 0)
      adapted(`the table ${printable(table)} was removed, so its rows were dropped: ${count}`, true);
  }
  for (const table of tables)
    if (kindOf(raw, 'main', table) === 'external') rebuildIndex(raw, table, adapted);
  if (texts(raw, "SELECT schema FROM pragma_table_list WHERE name = 'sqlite_sequence'").length === 2)
    raw.exec(`DELETE FROM main.sqlite_sequence WHERE name IN (SELECT name FROM old.sqlite_sequence);
      INSERT INTO main.sqlite_sequence SELECT * FROM old.sqlite_sequence`);
  raw.exec('DETACH old');
  for (const [, sql = ''] of triggers) raw.exec(sql);
};

const definitionOf = (raw: Database.Database, schema: string, table: string): string =>
  texts(
    raw,
    `SELECT sql FROM ${schema}.sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE`,
    table,
  )[0] ?? '';

/** The tables in which a virtual table keeps its data. */
const shadowsOf = (raw: Database.Database, schema: string, table: string): string[] =>
  texts(raw, "SELECT name FROM pragma_table_list WHERE schema = ? AND type = 'shadow'", schema).filter(
    (name) => among([table], name.replace(/_[a-z]+$/, '')),
  );

/**
 * Where the rows of a table are. A full-text index may take its texts from an `external` table, or be `contentless`. A
 * `computed` table, such as the vocabulary of an index, stores nothing.
 */
const kindOf = (
  raw: Database.Database,
  schema: string,
  table: string,
): 'own' | 'external' | 'contentless' | 'computed' => {
  const definition = definitionOf(raw, schema, table);
  if (!definition.startsWith('CREATE VIRTUAL')) return 'own';
  if (shadowsOf(raw, schema, table).length === 0) return 'computed';
  const content = /\bcontent\s*=\s*([^\s,)]*)/i.exec(definition)?.[1];
  if (content === undefined) return 'own';
  return /^(|''|""|``|\[\])$/.test(content) ? 'contentless' : 'external';
};

/** A contentless index cannot give its rows back, so its data is copied as it is. */
const copyIndex = (raw: Database.Database, table: string, adapted: Adapted): void => {
  if (definitionOf(raw, 'old', table) !== definitionOf(raw, 'main', table))
    return adapted(
      `the index ${printable(table)} was changed, and does not keep its texts, so its entries were dropped`,
      true,
    );
  // Otherwise SQLite lets only the index itself write these tables.
  raw.unsafeMode(true);
  for (const name of shadowsOf(raw, 'main', table).map(quoted))
    raw.exec(`DELETE FROM main.${name}; INSERT INTO main.${name} SELECT * FROM old.${name}`);
  raw.unsafeMode(false);
};

const rebuildIndex = (raw: Database.Database, table: string, adapted: Adapted): void => {
  try {
    raw.exec(`INSERT INTO main.${quoted(table)} (${quoted(table)}) VALUES ('rebuild')`);
  } catch (error) {
    adapted(printable(`the index ${table} cannot be rebuilt, so it is empty: ${messageOf(error)}`), true);
  }
};

const countOf = (raw: Database.Database, table: string): number =>
  Number(raw.prepare(`SELECT count(*) FROM ${table}`).pluck().get());

interface Column {
  readonly name: string;
  readonly type: string;
  /** NOT NULL, without a default, and not the row id. */
  readonly isRequired: number;
}

const COLUMNS = `SELECT name, type, "notnull" AND dflt_value IS NULL AND NOT (pk AND upper(type) = 'INTEGER') AS isRequired
  FROM pragma_table_xinfo(?, ?) WHERE hidden = 0`;

const copyTable = (raw: Database.Database, table: string, count: number, adapted: Adapted): void => {
  const [before = [], after = []] = ['old', 'main'].map(
    (schema) => raw.prepare(COLUMNS).all(table, schema) as Column[],
  );
  const namesOf = (columns: readonly Column[]): string[] => columns.map(({ name }) => name);
  const shown = (column: string): string => printable(`${table}.${column}`);
  const values = after.flatMap(({ name, type, isRequired }): [string, string][] => {
    if (among(namesOf(before), name)) return [[quoted(name), quoted(name)]];
    if (!isRequired) return [];
    const empty = /CHAR|CLOB|TEXT/i.test(type) ? "''" : /BLOB/i.test(type) ? "x''" : '0';
    if (count > 0)
      adapted(`${shown(name)} is new and has no default, so the old rows have ${empty} in it`, false);
    return [[quoted(name), empty]];
  });
  for (const { name } of before)
    if (count > 0 && !among(namesOf(after), name))
      adapted(`${shown(name)} was removed, so its values were dropped`, true);
  // Handlers may have given out row ids. If a column is the row id, its value comes later and counts.
  const hasRowIds =
    texts(raw, 'SELECT schema FROM pragma_table_list WHERE name = ? COLLATE NOCASE AND NOT wr', table)
      .length === 2;
  const all = hasRowIds ? [['_rowid_', '_rowid_'], ...values] : values;
  const name = quoted(table);
  let why = 'they violate its constraints';
  try {
    raw.exec(`DELETE FROM main.${name}`);
    raw.exec(`INSERT OR IGNORE INTO main.${name} (${all.map(([column]) => column).join()})
      SELECT ${all.map(([, value]) => value).join()} FROM old.${name}`);
  } catch (error) {
    why = messageOf(error);
  }
  const lost = count - countOf(raw, `main.${name}`);
  if (lost > 0) adapted(printable(`${lost} of ${count} rows of ${table} were dropped: ${why}`), true);
};
