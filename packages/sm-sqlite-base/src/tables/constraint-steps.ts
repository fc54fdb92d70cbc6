/**
 * Finds the statements of steps that change the constraints of a table, and so what the writes of unchanged code do. A constraint
 * that concerns only new tables and columns changes nothing, since no operation may use those before every node has them.
 */

import Database from 'better-sqlite3';
import { printable } from '@gaios/sm-base';

import { messageOf } from '../base/errors.ts';
import { quoted, type ReadDatabase } from '../base/machine-database.ts';
import type { Definition } from '../sql/summary.ts';
import { keywordAt, splitStatements, type Token } from '../sql/tokens.ts';

/** The step that has created the oldest table that a statement concerns, if there is one, and what the statement does. */
export type Effect = readonly [createdIn: number | undefined, does: string] | undefined;

/** A column of a foreign key. Names are in lower case. */
interface Key {
  readonly child: string;
  readonly column: string;
  readonly parent: string;
  /** Whether the key can make a write to the parent fail. */
  readonly restricts: boolean;
}

const KEYS = `SELECT lower(t.name) AS child, lower(k."from") AS "column", lower(k."table") AS parent,
    NOT (k.on_delete IN ('CASCADE', 'SET NULL') AND k.on_update IN ('CASCADE', 'SET NULL')) AS restricts
  FROM sqlite_schema AS t, pragma_foreign_key_list(t.name) AS k WHERE t.type = 'table'`;

const OBJECT =
  'SELECT lower(tbl_name) AS owner, sql FROM sqlite_schema WHERE type = ? AND name = ? COLLATE NOCASE';

export class ConstraintSteps {
  readonly #database: ReadDatabase;
  readonly #createdIn: (table: string) => number | undefined;
  /** The step that has added each column that is NULL in all rows, by `table.column`. */
  readonly #emptyColumns = new Map<string, number>();
  /** The step that has created each unique index. */
  readonly #indexes = new Map<string, number>();
  /** The foreign keys that have lost a table or their column, with the steps that have created the child and dropped the key. */
  readonly #droppedKeys: { readonly key: Key; readonly childAge: number; readonly index: number }[] = [];
  /** The foreign keys of new tables whose rows are known to refer to an older table. */
  readonly #usedKeys = new Set<string>();

  /** `createdIn` gives the step that has created a table, which is negative if the table is older than all steps. */
  constructor(database: ReadDatabase, createdIn: (table: string) => number | undefined) {
    this.#database = database;
    this.#createdIn = createdIn;
  }

  /** Call before each CREATE, DROP or ALTER of the step `index`. `at` is the index of the token after its name. */
  beforeStatement(
    { verb, kind, name }: Definition,
    { sql, tokens, at }: { readonly sql: string; readonly tokens: readonly Token[]; readonly at: number },
    index: number,
  ): Effect {
    if (kind === 'index')
      return verb === 'drop' ? this.#dropIndex(name) : this.#createIndex(name, tokens, index);
    if (kind !== 'table' || verb === 'create') return undefined;
    if (verb === 'drop') return this.#dropKeys((key) => key.child === name || key.parent === name, index);
    const [action, next] = [keywordAt(tokens, at), keywordAt(tokens, at + 1)];
    const column = tokens[at + (next === 'column' ? 2 : 1)]?.text ?? '';
    const changes: Effect = [this.#createdIn(name), `changes the constraints of ${printable(name)}`];
    if (action === 'rename') return undefined;
    if (action === 'alter' || next === 'constraint' || next === 'check') return changes;
    if (action === 'drop') {
      this.#emptyColumns.delete(`${name}.${column}`);
      this.#dropKeys((key) => key.child === name && key.column === column, index);
      return this.#checksOtherColumns(name, column) ? changes : undefined;
    }
    if (!hasAny(tokens, 'default', 'as')) this.#emptyColumns.set(`${name}.${column}`, index);
    return hasAny(tokens, 'check', 'not', 'references') && !fitsAnyRow(name, sql) ? changes : undefined;
  }

  /** Call after each step. */
  afterStep(): Effect[] {
    return this.#keys().map((key) => this.#firstUseOf(key));
  }

  /** Call after the last step. Returns the effect of each dropped foreign key, with the step that has dropped it. */
  afterLastStep(): (readonly [Effect, index: number])[] {
    return this.#droppedKeys.map(({ key, childAge, index }) => [this.#lossOf(key, childAge), index]);
  }

  /** A foreign key that has gone with both its tables changes nothing. */
  #lossOf({ child, parent, restricts }: Key, childAge: number): Effect {
    const parentAge = this.#createdIn(parent);
    const does = `drops a foreign key from ${printable(child)} to ${printable(parent)}`;
    if (parentAge !== undefined) return restricts ? [Math.max(childAge, parentAge), does] : undefined;
    return this.#keys().some((key) => key.child === child && key.parent === parent)
      ? [childAge, does]
      : undefined;
  }

  #createIndex(name: string, tokens: readonly Token[], index: number): Effect {
    // With IF NOT EXISTS, nothing happens.
    if (keywordAt(tokens, 1) !== 'unique' || this.#database.get(OBJECT, 'index', name) !== undefined)
      return undefined;
    const on = tokens.findIndex((_, at) => keywordAt(tokens, at) === 'on');
    const table = tokens[on + 1]?.text ?? '';
    const tableAge = this.#createdIn(table);
    if (tableAge === undefined) return undefined;
    // NULL equals nothing, so one column that nobody has filled keeps all rows distinct.
    const ages = itemsOfList(tokens)
      .map((item) => (isFolded(item) ? item.slice(2, 3) : item))
      .filter((item) => /^(|asc|desc|collate)$/.test(item[1]?.text ?? ''))
      .map(([column]) => this.#emptyColumns.get(`${table}.${column?.text}`) ?? tableAge);
    this.#indexes.set(name, index);
    return [Math.max(tableAge, ...ages), `adds a unique index to ${printable(table)}`];
  }

  #dropIndex(name: string): Effect {
    const { owner = '', sql = '' } = (this.#database.get(OBJECT, 'index', name) ?? {}) as Record<
      string,
      string
    >;
    if (!sql.startsWith('CREATE UNIQUE ')) return undefined;
    return [this.#indexes.get(name) ?? this.#createdIn(owner), `drops a unique index of ${printable(owner)}`];
  }

  #dropKeys(isDropped: (key: Key) => boolean, index: number): undefined {
    for (const key of this.#keys().filter(isDropped))
      this.#droppedKeys.push({ key, childAge: this.#createdIn(key.child) ?? Infinity, index });
    return undefined;
  }

  /** A row that a step has put into a new table can keep a row of an older table from being deleted. */
  #firstUseOf({ child, column, parent }: Key): Effect {
    const [childAge = -1, parentAge = Infinity] = [this.#createdIn(child), this.#createdIn(parent)];
    const name = `${child}.${column}`;
    if (childAge <= parentAge || this.#usedKeys.has(name)) return undefined;
    const used = `SELECT 1 FROM ${quoted(child)} WHERE ${quoted(column)} IS NOT NULL`;
    if (this.#database.get(used) === undefined) return undefined;
    this.#usedKeys.add(name);
    return [parentAge, `adds rows with a foreign key to ${printable(parent)}`];
  }

  /** Whether a column has a CHECK that names another column. The check goes when its column is dropped. */
  #checksOtherColumns(table: string, column: string): boolean {
    const sql = (this.#database.get(OBJECT, 'table', table)?.['sql'] ?? '') as string;
    const columns = itemsOfList(splitStatements(sql)[0]?.tokens ?? []);
    const own = columns.find(([name]) => name?.text === column) ?? [];
    const check = own.findIndex((_, at) => keywordAt(own, at) === 'check');
    const words = new Set(check < 0 ? [] : own.slice(check + 1).map(({ text }) => text));
    return columns.some((other) => other !== own && words.has(other[0]?.text ?? ''));
  }

  #keys(): Key[] {
    return this.#database.all(KEYS) as unknown as Key[];
  }
}

/** Whether an item of an index is a column in `lower`, `upper` or `trim`, which turn NULL into NULL. */
const isFolded = (item: readonly Token[]): boolean =>
  item.length === 4 && /^(lower|upper|trim)$/.test(keywordAt(item, 0)) && keywordAt(item, 1) === '(';

const hasAny = (tokens: readonly Token[], ...keywords: readonly string[]): boolean =>
  tokens.some((_, at) => keywords.includes(keywordAt(tokens, at)));

/**
 * Whether the constraints of an added column hold for every row that is written without it. SQLite decides that on a table with
 * one row and no other column of the user. It refuses a constraint that names another column, or that the default violates.
 */
const fitsAnyRow = (table: string, addColumn: string): boolean => {
  const scratch = new Database(':memory:');
  try {
    scratch.exec(`CREATE TABLE ${quoted(table)} AS SELECT NULL AS gaios_column`).exec(addColumn);
    return true;
  } catch (error) {
    // The step itself reports that better.
    return messageOf(error).includes('syntax error');
  } finally {
    scratch.close();
  }
};

/** The items of the first list in parentheses, such as the columns of a table or an index. */
const itemsOfList = (tokens: readonly Token[]): Token[][] => {
  const items: Token[][] = [];
  let depth = 0;
  for (const [at, token] of tokens.entries()) {
    const keyword = keywordAt(tokens, at);
    if (keyword === ')' && --depth === 0) break;
    if ((keyword === '(' && depth++ === 0) || (keyword === ',' && depth === 1)) items.push([]);
    else items.at(-1)?.push(token);
  }
  return items;
};
