/**
 * Finds the new steps of a schema that succeed, but most likely do not do what their author wants. It only reads, and changes
 * no outcome: steps that have run somewhere must also run on each new database.
 */

import type { Warning } from '@gaios/sm-base/internal';
import { printable } from '@gaios/sm-base';

import type { Migration } from '../base/machine-database.ts';
import { summarize, type Summary } from '../sql/summary.ts';
import type { OwnDatabase } from '../sql/user-database.ts';

/** A trigger or unique index. SQLite drops it with its table, and no query fails for its absence. */
interface Dependent {
  readonly kind: string;
  readonly name: string;
  /** The columns, if this is an index. See `UNIQUE_KEYS`. */
  readonly columns: string | undefined;
  /** The names that its table has had. A rebuild may rename the old table before it drops it. */
  readonly tables: Set<string>;
  /** The step that last dropped or altered that table. */
  step: number;
}

const DEPENDENTS = `SELECT type, name, lower(name) AS key FROM sqlite_schema
  WHERE tbl_name = ? COLLATE NOCASE AND (type = 'trigger' OR sql LIKE 'CREATE UNIQUE INDEX%')`;

/** The unique indexes that cover all rows of a table, with their columns and collations. An expression has no name. */
const UNIQUE_KEYS = `SELECT i.name, json_group_array(lower(c.name || ' ' || c.coll)) AS columns
  FROM pragma_index_list(?) AS i, pragma_index_xinfo(i.name) AS c
  WHERE i."unique" AND NOT i.partial AND c.key GROUP BY i.name HAVING count(c.name) = count(*)`;

/** A trigger may have the name of a table. */
const EXISTS = `SELECT name FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND (type = 'trigger') = (? = 'trigger')`;

export class StepChecks {
  readonly #isNew: boolean;
  /** The triggers and indexes of the tables that were dropped or altered, by kind and name in lower case. */
  readonly #dependents = new Map<string, Dependent>();
  /** The steps that are only a comment, with the tables that it would create and that no step has created. */
  readonly #comments = new Map<number, Set<string>>();
  readonly #others: Warning[] = [];
  /** The running step, counted from 1. */
  #step = 0;

  /** `isNew`: all steps run, on an empty database. */
  constructor(isNew: boolean) {
    this.#isNew = isNew;
  }

  beforeStep(own: OwnDatabase, step: Migration, number: number): void {
    this.#step = number;
    if (typeof step === 'string' && step.trim() !== '' && own.summarize(step).length === 0)
      this.#comments.set(number, tablesInComment(step));
  }

  beforeStatement(own: OwnDatabase, { definition }: Summary): void {
    if (definition === undefined || definition.verb === 'create') return;
    const { kind, name: dropped } = definition;
    if (kind === 'trigger' || kind === 'index') return void this.#dependents.delete(`${kind} ${dropped}`);
    for (const { type, name, key } of own.all(DEPENDENTS, dropped) as Record<
      'type' | 'name' | 'key',
      string
    >[]) {
      const tables = (this.#dependents.get(`${type} ${key}`)?.tables ?? new Set<string>()).add(dropped);
      const columns =
        type === 'index' ? uniqueKeys(own, dropped).find((each) => each.name === name)?.columns : undefined;
      this.#dependents.set(`${type} ${key}`, { kind: type, name, columns, tables, step: this.#step });
    }
  }

  afterStep(own: OwnDatabase): void {
    for (const tables of this.#comments.values())
      for (const table of tables) if (nameInSchema(own, 'table', table) !== undefined) tables.delete(table);
    // In a long history, a later step may give the name of a table to an unrelated one.
    if (!this.#isNew) return;
    for (const [key, each] of this.#dependents)
      if (tableThatLost(own, each) === undefined) this.#dependents.delete(key);
  }

  warn(text: string): void {
    this.#others.push({ message: `in step ${this.#step} of the migrations, ${text}` });
  }

  /** Call this after the last step, since a step may mend an earlier one. */
  warnings(own: OwnDatabase): Warning[] {
    const losses = [...this.#dependents.values()].flatMap((each) => {
      const table = tableThatLost(own, each);
      return table === undefined ? [] : lossOf(each, table);
    });
    const comments = [...this.#comments].flatMap(([step, tables]): Warning | [] => {
      if (tables.size > 0) return commentedSchema(step, [...tables]);
      // On a new database, a comment before other steps is history.
      return this.#isNew && step < this.#step ? [] : emptyStep(step);
    });
    return [...comments, ...losses, ...this.#others];
  }
}

const nameInSchema = (own: OwnDatabase, kind: string, name: string): string | undefined =>
  own.value(EXISTS, name, kind) as string | undefined;

/**
 * The unique indexes of a table. Returns none if a table of the user hides one of the pragma functions, since a check
 * must not fail a step.
 */
const uniqueKeys = (own: OwnDatabase, table: string): readonly Record<'name' | 'columns', string>[] =>
  ['pragma_index_list', 'pragma_index_xinfo'].some((name) => nameInSchema(own, 'table', name) !== undefined)
    ? []
    : (own.all(UNIQUE_KEYS, table) as Record<'name' | 'columns', string>[]);

/**
 * The table that has lost a trigger or an index. Undefined if that dependent still exists, another index does its work,
 * or its table is gone as well.
 */
const tableThatLost = (own: OwnDatabase, { kind, name, columns, tables }: Dependent): string | undefined => {
  if (nameInSchema(own, kind, name) !== undefined) return undefined;
  const table = [...tables]
    .map((each) => nameInSchema(own, 'table', each))
    .find((each) => each !== undefined);
  if (table === undefined || columns === undefined) return table;
  return uniqueKeys(own, table).some((each) => each.columns === columns) ? undefined : table;
};

const tablesInComment = (step: string): Set<string> =>
  new Set(
    // Line by line, since the comment may also have prose with a quote in it.
    Array.from(
      step.matchAll(/\bcreate\s+table\s[^(;\n]*\(/gi),
      ([head]) => summarize(head)[0]?.definition?.name ?? '',
    ),
  );

const lossOf = ({ kind, name, step }: Dependent, table: string): Warning => ({
  message: printable(
    `step ${step} of the migrations rebuilds ${table}, and loses its ${kind === 'index' ? 'unique index' : kind} ${name}. ` +
      `Add a step that creates it again. If you no longer want it, add the step DROP ${kind.toUpperCase()} IF EXISTS ${name}`,
  ),
});

const commentedSchema = (step: number, tables: readonly string[]): Warning => ({
  lacksTables: true,
  message: printable(
    `step ${step} of the migrations is only a comment, as after drizzle-kit pull, so it does not create the table ${tables[0]}. ` +
      'Remove the marks of the comment. If the step is already deployed, copy its statements into a new step instead',
  ),
});

const emptyStep = (step: number): Warning => ({
  message: `step ${step} of the migrations is only a comment, and will not run again if you fill it in later. Write its SQL now, or write SELECT 1 if it is meant to do nothing`,
});
