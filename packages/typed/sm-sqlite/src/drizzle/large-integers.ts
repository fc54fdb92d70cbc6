/**
 * Makes Drizzle's results fit 64-bit integers. The rows of a relation arrive as JSON text, in which `JSON.parse` would round
 * them. And Drizzle's timestamps throw on the bigints that the option `safeIntegers` gives.
 */

import { Column, is, SQL } from 'drizzle-orm';
import type { SQLiteSession } from 'drizzle-orm/sqlite-core';

import type { MachineDialect, RelationalSelection } from './dialect.ts';
import { keepsDigitsOfResults } from './unrun-queries.ts';

interface Decoder {
  readonly columnType?: string;
  mapFromDriverValue(value: unknown): unknown;
}

/** Changes how the session decodes the rows of each query that it prepares. */
export const keepDigitsInSession = (
  session: Pick<SQLiteSession<'sync', unknown, never, never>, 'prepareQuery'>,
  dialect: MachineDialect,
): void => {
  const prepareQuery = session.prepareQuery.bind(session);
  session.prepareQuery = (query, fields, method, isInArrayMode, mapRows, ...rest) => {
    const selection = dialect.selections.get(query);
    // Drizzle decodes by this very list, which it has made for this one query.
    selection?.forEach((item, at) => (selection[at] = withTimestampOfBigInt(item, dialect)));
    const mapExactly: typeof mapRows =
      selection === undefined || mapRows === undefined
        ? mapRows
        : (rows, mapValue) => {
            if (keepsDigitsOfResults(dialect))
              for (const row of rows) parseRelationsOfRow(row, selection, dialect);
            return mapRows(rows, mapValue);
          };
    const decoded = fields?.map((item) => withTimestampOfBigInt(item, dialect));
    return prepareQuery(query, decoded, method, isInArrayMode, mapExactly, ...rest);
  };
};

/** The same item of a selection. If it is decoded as a timestamp, it also takes a bigint. */
const withTimestampOfBigInt = <Item extends { readonly field: object }>(
  item: Item,
  dialect: MachineDialect,
): Item => {
  const { field } = item;
  const decoder = decoderOfSelected(field);
  if (decoder?.columnType !== 'SQLiteTimestamp') return item;
  const mapFromDriverValue = (value: unknown): unknown =>
    decoder.mapFromDriverValue(
      typeof value === 'bigint' && keepsDigitsOfResults(dialect) ? Number(value) : value,
    );
  // A column has to stay a column, since Drizzle finds the missing side of an outer join by its table.
  const own: unknown = is(field, Column)
    ? Object.create(field, { mapFromDriverValue: { value: mapFromDriverValue } })
    : new SQL([]).mapWith(mapFromDriverValue);
  return { ...item, field: own };
};

/** A selected field is a column, SQL, SQL with an alias, or a subquery. */
const decoderOfSelected = (field: object): Decoder | undefined => {
  if (is(field, Column)) return field;
  type Decoded = { readonly decoder?: Decoder };
  const other = field as Decoded & { readonly sql?: Decoded; readonly _?: { readonly sql?: Decoded } };
  return other.decoder ?? other.sql?.decoder ?? other._?.sql?.decoder;
};

/** Replaces the JSON of each relation in a row with its rows, at any depth. Drizzle parses only what is still a text. */
const parseRelationsOfRow = (
  row: unknown[],
  selection: RelationalSelection,
  dialect: MachineDialect,
): void => {
  for (const [at, { isJson, selection: inner }] of selection.entries()) {
    let related = row[at];
    if (!isJson || related === null) continue;
    if (typeof related === 'string') {
      // 2^53 has 16 digits.
      if (!/\d{16}/.test(related)) continue;
      related = row[at] = parseJsonWithBigInts(related);
    }
    const rows = (dialect.listsOfRows.has(inner) ? related : [related]) as unknown[][];
    for (const each of rows) parseRelationsOfRow(each, inner, dialect);
  }
};

/** Parses the text twice, the second time with its large integers in quotes. Node.js 20 gives a reviver no source text. */
const parseJsonWithBigInts = (text: string): unknown => {
  let isInString = false;
  const quoted = text.replace(/\\.|"|-?\d[\d.e+-]*/gi, (token) => {
    if (token === '"') isInString = !isInString;
    const isLarge = !isInString && /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
    return isLarge ? `"${token}"` : token;
  });
  const merged = (rounded: unknown, exact: unknown): unknown => {
    if (typeof rounded === 'number') return typeof exact === 'string' ? BigInt(exact) : rounded;
    if (typeof rounded !== 'object' || rounded === null) return rounded;
    const [target, source] = [rounded, exact] as [Record<string, unknown>, Record<string, unknown>];
    for (const key of Object.keys(target)) target[key] = merged(target[key], source[key]);
    return target;
  };
  return merged(JSON.parse(text), JSON.parse(quoted));
};
