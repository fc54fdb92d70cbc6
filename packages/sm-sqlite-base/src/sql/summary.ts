/**
 * Finds what SQL would do to the transaction, the connection and the tables of Gaios. Only the text counts, and not the
 * schema, which differs between replicas during an upgrade. Triggers and views are judged by the text that creates them.
 */

import { headOf, keywordAt, splitStatements, type SqlStatement, type Token } from './tokens.ts';

export const OWN_PREFIX = 'gaios_';

export type Control =
  | { readonly kind: 'begin' | 'end' | 'vacuum' | 'attach' }
  | { readonly kind: 'savepoint' | 'release' | 'rollbackTo'; readonly name: string }
  | { readonly kind: 'pragma'; readonly name: string; readonly value: string | undefined };

/** The head of a CREATE, DROP or ALTER. */
export interface Definition {
  readonly verb: 'create' | 'drop' | 'alter';
  readonly kind: 'table' | 'view' | 'index' | 'trigger';
  /** The name in lower case. */
  readonly name: string;
  /** The name is followed by AS and a query. */
  readonly isOfQuery: boolean;
}

export interface Summary {
  readonly sql: string;
  /** What the statement controls, or undefined for a statement about rows or the schema. */
  readonly control: Control | undefined;
  /** The tables and views with `OWN_PREFIX` that it creates, changes, drops, or ties an index, trigger or key to. */
  readonly changed: readonly string[];
  /** The indexes and triggers with `OWN_PREFIX` that it creates or drops. */
  readonly named: readonly string[];
  /** The tables with `OWN_PREFIX` that it selects from. */
  readonly read: readonly string[];
  /** Whether the statement may show a row that is written only at the commit. */
  readonly needsFlush: boolean;
  /** What a plain statement does with `changes()`. Undefined if the statement may read it. */
  readonly changeCount: 'kept' | 'set' | undefined;
  readonly definition: Definition | undefined;
  /** The table of a DROP TABLE or a DELETE. */
  readonly deletesFrom: string | undefined;
  /** Whether the statement has `OR ROLLBACK`, `ON CONFLICT ROLLBACK` or `RAISE(ROLLBACK, …)`. */
  readonly mayRollBack: boolean;
  /** Whether the statement only reads or writes rows, and so leaves the schema as it is. */
  readonly isAboutRows: boolean;
}

/**
 * Summarizes each statement of the SQL. For invalid SQL the summary is a guess, which does no harm, since SQLite does
 * not execute it.
 */
export const summarize = (sql: string): readonly Summary[] => splitStatements(sql).map(summaryOf);

const summaryOf = ({ sql, tokens: all }: SqlStatement): Summary => {
  const explain = /^explain (query plan )?/.exec(headOf(all))?.[0].match(/ /g)?.length ?? 0;
  const tokens = all.slice(explain);
  const control = controlOf(tokens);
  const sources = sourcesOf(tokens);
  const { definition, tables, others } = definedBy(tokens);
  return {
    sql,
    // EXPLAIN executes nothing, but most PRAGMAs take effect when they are compiled.
    control: explain > 0 && control?.kind !== 'pragma' ? undefined : (control ?? optimizing(sources)),
    changed: [...tables, ...targetsOf(tokens)].filter(isOwn),
    named: others.filter(isOwn),
    read: sources.filter(isOwn),
    needsFlush: namesLateRows(sql),
    changeCount: concernsChanges(sql) ? undefined : CHANGE_COUNTS.get(keywordAt(all, 0)),
    definition: explain > 0 ? undefined : definition,
    deletesFrom: headOf(tokens).startsWith('drop table ') ? tables[0] : deletedFrom(tokens),
    mayRollBack: tokens.some((_, index) => isRollbackClause(tokens, index)),
    isAboutRows: /^(select|values|with|insert|replace|update|delete)$/.test(keywordAt(tokens, 0)),
  };
};

/** The tables and views that a statement reads or writes, also in the body of a trigger. It may name other words, too. */
export const tablesUsedBy = (tokens: readonly Token[]): string[] => [
  ...targetsOf(tokens),
  ...sourcesOf(tokens),
];

/** Whether SQL names a table whose row is written only at the commit, or `dbstat`, which shows the sizes of rows. */
export const namesLateRows = (sql: string): boolean =>
  /\b(?:gaios_(?:header|journal|machine)|dbstat)\b/i.test(sql);

/** Whether SQL may call `changes()`, or may set that count although it fails, as `OR FAIL` does. */
export const concernsChanges = (sql: string): boolean => /\b(?:changes|fail)\b/i.test(sql);

const CHANGE_COUNTS = new Map<string, Summary['changeCount']>([
  ['select', 'kept'],
  ...['insert', 'replace', 'update', 'delete'].map((verb) => [verb, 'set'] as const),
]);

const isOwn = (name: string): boolean => name.startsWith(OWN_PREFIX);

const controlOf = (tokens: readonly Token[]): Control | undefined => {
  const first = keywordAt(tokens, 0);
  const name = tokens.at(-1)?.text ?? '';
  switch (first) {
    case 'begin':
    case 'vacuum':
      return { kind: first };
    case 'commit':
    case 'end':
      return { kind: 'end' };
    case 'attach':
    case 'detach':
      return { kind: 'attach' };
    case 'savepoint':
    case 'release':
      return { kind: first, name };
    case 'rollback':
      return indexOf(tokens, 'to') < 0 ? { kind: 'end' } : { kind: 'rollbackTo', name };
    case 'pragma': {
      const at = afterSchema(tokens, 1);
      return { kind: 'pragma', name: tokens[at]?.text ?? '', value: tokens[at + 2]?.text };
    }
    default:
      return undefined;
  }
};

/** The only PRAGMA that writes and can also be selected from. */
const optimizing = (sources: readonly string[]): Control | undefined =>
  sources.includes('pragma_optimize') ? { kind: 'pragma', name: 'optimize', value: undefined } : undefined;

const DEFINITION =
  /^(create|drop|alter) (?:temp |temporary |unique |virtual )?(table|view|index|trigger) (?:if (?:not )?exists )?/;

/** What a CREATE, DROP or ALTER is about. */
const definedBy = (
  tokens: readonly Token[],
): { definition?: Definition; tables: string[]; others: string[] } => {
  const [head, verb, kind] = DEFINITION.exec(headOf(tokens)) ?? [];
  if (head === undefined) return { tables: [], others: [] };
  const at = afterSchema(tokens, head.split(' ').length - 1);
  const name = nameAt(tokens, at);
  const definition = { verb, kind, name, isOfQuery: keywordAt(tokens, at + 1) === 'as' } as Definition;
  if (kind === 'index' || kind === 'trigger') {
    const on = indexOf(tokens, 'on');
    return { definition, tables: on < 0 ? [] : [nameAt(tokens, on + 1)], others: [name] };
  }
  const isRenamed = keywordAt(tokens, at + 1) === 'rename' && keywordAt(tokens, at + 2) === 'to';
  return { definition, tables: isRenamed ? [name, nameAt(tokens, at + 3)] : [name], others: [] };
};

/** The tables that are written, also in the body of a trigger, or referenced. No name can be one of these keywords. */
const targetsOf = (tokens: readonly Token[]): string[] =>
  tokens.flatMap((_, index) => {
    const [keyword, next] = [keywordAt(tokens, index), keywordAt(tokens, index + 1)];
    if (keyword === 'into' || keyword === 'references') return nameAt(tokens, index + 1);
    if (keyword === 'update') return nameAt(tokens, index + (next === 'or' ? 3 : 1));
    return keyword === 'delete' && next === 'from' ? nameAt(tokens, index + 2) : [];
  });

const deletedFrom = (tokens: readonly Token[]): string | undefined => {
  const at = ['delete', 'with'].includes(keywordAt(tokens, 0)) ? indexOf(tokens, 'delete') : -1;
  return at < 0 ? undefined : nameAt(tokens, at + 2);
};

const ENDS_FROM = new Set([
  'select',
  'values',
  'where',
  'group',
  'having',
  'order',
  'limit',
  'returning',
  ';',
]);

/** The tables in FROM clauses and after IN. */
const sourcesOf = (tokens: readonly Token[]): string[] => {
  const sources: string[] = [];
  const outer: boolean[] = [];
  let [isInFrom, isAtTable] = [false, false];
  for (const index of tokens.keys()) {
    const keyword = keywordAt(tokens, index);
    const wasAtTable: boolean = isAtTable;
    if (wasAtTable || keywordAt(tokens, index - 1) === 'in') sources.push(nameAt(tokens, index));
    const isFrom = keyword === 'join' || (keyword === 'from' && keywordAt(tokens, index - 1) !== 'distinct');
    if (keyword === '(') outer.push(isInFrom);
    if (keyword === '(') isInFrom = wasAtTable;
    else if (keyword === ')') isInFrom = outer.pop() ?? false;
    else isInFrom = isFrom || (isInFrom && !ENDS_FROM.has(keyword));
    isAtTable = isFrom || (isInFrom && (keyword === ',' || keyword === '('));
  }
  return sources;
};

/** A column may be called `rollback`, so the words before it count. */
const isRollbackClause = (tokens: readonly Token[], index: number): boolean =>
  keywordAt(tokens, index + 2) === 'rollback' &&
  /^(insert or|update or|on conflict|raise \()$/.test(
    `${keywordAt(tokens, index)} ${keywordAt(tokens, index + 1)}`,
  );

const indexOf = (tokens: readonly Token[], keyword: string): number =>
  tokens.findIndex((_, index) => keywordAt(tokens, index) === keyword);

/** Skips `main.` and the like. */
const afterSchema = (tokens: readonly Token[], index: number): number =>
  keywordAt(tokens, index + 1) === '.' ? index + 2 : index;

const nameAt = (tokens: readonly Token[], index: number): string =>
  tokens[afterSchema(tokens, index)]?.text ?? '';
