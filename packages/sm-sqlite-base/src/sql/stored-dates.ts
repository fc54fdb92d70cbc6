/**
 * Keeps the current time out of indexes, generated columns and checks. With an index on `date(day)`, a row whose `day` is
 * 'now' would get an entry that SQLite cannot find again.
 *
 * SQLite tells only its own functions where they are called. So a date function may not read the clock if the statement
 * can write to a table that has such a call with as many arguments. Only the text counts, since plans differ between versions.
 */

import { headOf, keywordAt, splitStatements, type Token } from './tokens.ts';

export const DEFINITIONS = `SELECT json_group_array(json_array(type, lower(tbl_name), sql))
  FROM (SELECT * FROM sqlite_schema UNION ALL SELECT * FROM sqlite_temp_schema) WHERE sql NOT NULL`;

interface Definition {
  readonly type: string;
  readonly table: string;
  readonly tokens: readonly Token[];
}

export class StoredDates {
  readonly #json: string;
  /** By function and number of arguments: the tables and views from which a write can lead to such a call. */
  readonly #tables = new Map<string, ReadonlySet<string>>();

  /** Takes the result of `DEFINITIONS`. A function cannot query the database while a statement runs. */
  constructor(json: string) {
    this.#json = json;
  }

  mayStore(sql: string, isAboutRows: boolean, name: string, count: number): boolean {
    if (!isAboutRows && /^(create (unique )?index|alter|reindex) /.test(headOf(tokensOf(sql)))) return true;
    const key = `${name} ${count}`;
    const tables = this.#tables.get(key) ?? this.#find(name, count);
    this.#tables.set(key, tables);
    const tokens = tables.size === 0 ? [] : tokensOf(sql);
    const writes = tokens.some((_, index) => /^(into|update|delete|drop)$/.test(keywordAt(tokens, index)));
    return writes && tokens.some(({ text }) => tables.has(text));
  }

  #find(name: string, count: number): ReadonlySet<string> {
    const rows = JSON.parse(this.#json) as [string, string, string][];
    const all = rows.map(([type, table, sql]): Definition => ({ type, table, tokens: tokensOf(sql) }));
    const found = new Set(all.filter((each) => stores(each, name, count)).map(({ table }) => table));
    // The loop also visits what it adds.
    for (const reached of found)
      for (const { type, table, tokens } of all)
        for (const [index, { text }] of tokens.entries()) {
          if (type === 'trigger' && text === reached) found.add(table);
          if (table === reached && keywordAt(tokens, index - 1) === 'references') found.add(text);
        }
    return found;
  }
}

const tokensOf = (sql: string): readonly Token[] => splitStatements(sql)[0]?.tokens ?? [];

const stores = ({ type, tokens }: Definition, name: string, count: number): boolean => {
  const open: { readonly after: string | undefined; count: number }[] = [];
  const isStored = (): boolean =>
    type === 'index' || (type === 'table' && open.some(({ after }) => after === 'as' || after === 'check'));
  return tokens.some((_, index) => {
    const [keyword, inner] = [keywordAt(tokens, index), open.at(-1)];
    if (keyword === '(') open.push({ after: tokens[index - 1]?.text, count: 1 });
    if (keyword === ',' && inner !== undefined) inner.count++;
    if (keyword !== ')' || open.pop()?.after !== name) return false;
    const isEmpty = /^([(*]|all|distinct)$/.test(keywordAt(tokens, index - 1));
    return (isEmpty ? 0 : inner?.count) === count && isStored();
  });
};
