/** The part of Drizzle that writes SQL, extended to refuse the statements that would be wrong in a machine. */

import { getTableColumns, getTableName, is, Many, Param, SQL } from 'drizzle-orm';
import type { BuildRelationalQueryResult, Column, QueryWithTypings, Table, UpdateSet } from 'drizzle-orm';
import { SQLiteSyncDialect } from 'drizzle-orm/sqlite-core';
import type { SQLiteDialectConfig, SQLiteInsertConfig, SQLiteTable } from 'drizzle-orm/sqlite-core';
import type { StrictDatabase } from '@gaios/sm-sqlite-base';

/** The most parameters that SQLite allows in a statement. */
const PARAMETERS_MAX = 32_766;

/** The columns and relations of a relational query, in the order of its result. */
export type RelationalSelection = BuildRelationalQueryResult['selection'];

export class MachineDialect extends SQLiteSyncDialect {
  /** Drizzle is turning a query into text and parameters. */
  isWritingSql = false;
  /** Drizzle calls `$onUpdate` even for a column that is given a value. It drops that result, so the call may read the clock. */
  isCallingOnUpdate = false;
  /** What each relational query selects, by its SQL and by the text and parameters that are made of it. */
  readonly selections: WeakMap<object, RelationalSelection> = new WeakMap();
  /** The selections of the relations that give a list of rows. Any other relation gives one row. */
  readonly listsOfRows: WeakSet<RelationalSelection> = new WeakSet();
  readonly #database: () => StrictDatabase;

  constructor(database: () => StrictDatabase, config: SQLiteDialectConfig | undefined) {
    super(config);
    this.#database = database;
  }

  /** The database of the running handler or migration. Undefined in a field of the machine. */
  get running(): StrictDatabase | undefined {
    const database = this.#database;
    try {
      return database();
    } catch {
      return undefined;
    }
  }

  /** Drizzle spreads the parameters of a query onto the stack, and an overflow would stall the group. */
  override escapeParam(index: number): string {
    if (index < PARAMETERS_MAX) return '?';
    throw new RangeError(
      `a statement can have at most ${PARAMETERS_MAX} parameters. Split the list or the rows among several statements`,
    );
  }

  override sqlToQuery(sql: SQL, invokeSource?: 'indexes'): QueryWithTypings {
    const outer = this.isWritingSql;
    this.isWritingSql = true;
    try {
      const query = super.sqlToQuery(sql, invokeSource);
      const selection = this.selections.get(sql);
      if (selection !== undefined) this.selections.set(query, selection);
      return query;
    } finally {
      this.isWritingSql = outer;
    }
  }

  override buildRelationalQuery(
    config: Parameters<SQLiteSyncDialect['buildRelationalQuery']>[0],
  ): ReturnType<SQLiteSyncDialect['buildRelationalQuery']> {
    const built = super.buildRelationalQuery(config);
    this.selections.set(built.sql, built.selection);
    if (is(config.nestedQueryRelation, Many)) this.listsOfRows.add(built.selection);
    return built;
  }

  override buildInsertQuery(config: SQLiteInsertConfig): SQL {
    if (Array.isArray(config.values) && this.running === undefined)
      for (const row of config.values)
        refuseFrozenDefaults(config.table, row, (column) =>
          (column.default ?? null) === null ? (column.defaultFn ?? column.onUpdateFn) : undefined,
        );
    return super.buildInsertQuery(config);
  }

  override buildUpdateSet(table: SQLiteTable, set: UpdateSet): SQL {
    if (this.running === undefined) refuseFrozenDefaults(table, set, (column) => column.onUpdateFn);
    this.isCallingOnUpdate = true;
    try {
      return super.buildUpdateSet(table, set);
    } finally {
      this.isCallingOnUpdate = false;
    }
  }
}

/**
 * Refuses a statement that is built in a field and relies on `$defaultFn` or `$onUpdate`. Drizzle calls those when it
 * builds the statement, so all rows would get that one result.
 */
const refuseFrozenDefaults = (
  table: Table,
  row: Readonly<Record<string, unknown>>,
  functionOf: (column: Column) => (() => unknown) | undefined,
): void => {
  for (const [key, column] of Object.entries(getTableColumns(table))) {
    const [given, compute] = [row[key], functionOf(column)];
    if (
      (is(given, Param) ? given.value : given) === undefined &&
      compute !== undefined &&
      !is(compute(), SQL)
    )
      throw new TypeError(
        `a prepared statement would give every row the same ${getTableName(table)}.${key}, because Drizzle calls $defaultFn and $onUpdate only once for it. Pass that column's value as an argument, or build the query in the handler`,
      );
  }
};
