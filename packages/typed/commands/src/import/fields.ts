/**
 * Decides by the JSON Schema of a field how its cells are read. A value that the field takes stays as it is, so that an import
 * stores what a call would store. Only what the field would refuse is converted, and nothing is rounded.
 */

import { converters, number, withExactNumbers, type CellOptions, type Converted } from './cells.ts';
import type { Row } from './row.ts';

export interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly pattern?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

/** Converts a cell to the value of its field. It returns undefined to leave the field out. */
export type CellReader = (cell: Row['cells'][number]) => Converted | undefined;

/** `schemas` are the alternatives for the field. */
export const cellReader = (
  format: Row['format'],
  schemas: readonly Schema[],
  isOptional: boolean,
  options: CellOptions,
): CellReader => {
  const [types, literals] = [new Set(schemas.flatMap(typesOf)), new Set(schemas.flatMap(literalsOf))];
  const field = { types, literals, isOptional };
  const read = readers[format](field, { ...options, takesTime: timeTest(schemas, options) });
  return (cell) => {
    if (cell === undefined && format === 'sqlite') return { problem: NOT_TEXT };
    const json = read(cell);
    return typeof json === 'string' ? withExactNumbers(json) : json;
  };
};

const NOT_TEXT =
  'has bytes that are not valid text. Correct it, or select CAST(column AS BLOB) or hex(column) with --query';

interface Field {
  /** JSON Schema's types, the keys of `converters`, and `any`. */
  readonly types: ReadonlySet<string>;
  readonly literals: ReadonlySet<unknown>;
  readonly isOptional: boolean;
}

const literalsOf = (schema: Schema): readonly unknown[] =>
  'const' in schema ? [schema.const] : (schema.enum ?? []);

const typesOf = (schema: Schema): readonly string[] => {
  const [literals, [tag = ''] = []] = [literalsOf(schema), schema.required];
  if (literals.length > 0)
    return literals.map((each) => (each === null ? 'null' : typeof each === 'string' ? 'enum' : typeof each));
  if (tag.startsWith('$') && tag in converters) return [tag];
  const types = [schema.type ?? 'any'].flat();
  return types.map((type) => (type === 'string' && schema.format === 'date-time' ? schema.format : type));
};

/** Schemas differ in whether a time may have an offset, or no zone. If no pattern tells, ISO 8601 is left to the node. */
const timeTest = (schemas: readonly Schema[], { utc }: CellOptions): ((text: string) => boolean) => {
  const iso = utc ? /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/ : /^\d{4}-\d\d-\d\dT.*(Z|:\d\d|\.\d+)$/;
  const alternatives = schemas
    .filter(({ format }) => format === 'date-time')
    .map((schema) => [schema, ...(schema.allOf ?? [])].flatMap(({ pattern }) => regExpOf(pattern) ?? []))
    .map((patterns) => (patterns.length > 0 ? patterns : [iso]));
  return (text) => alternatives.some((patterns) => patterns.every((each) => each.test(text)));
};

const regExpOf = (pattern: string | undefined): RegExp | undefined => {
  try {
    return pattern === undefined ? undefined : new RegExp(pattern);
  } catch {
    return undefined;
  }
};

const OPENINGS: Readonly<Record<string, string>> = { object: '{', array: '[' };

const fromText = ({ types, literals }: Field, options: CellOptions): ((text: string) => Converted) => {
  const takesText = types.has('string') || types.has('any');
  // As in `z.json()`, whose strings have quotes.
  const isJson = ['object', 'array', 'number', 'boolean'].every((type) => types.has(type));
  const candidates = Object.entries(converters).filter(
    ([type]) => types.has(type) && (!takesText || type in OPENINGS),
  );
  if (candidates.length === 0) return (given) => JSON.stringify(given);
  return (given) => {
    const text = given.trim();
    let first: Converted | undefined;
    for (const [type, convert] of literals.has(given) ? [] : candidates) {
      // Any JSON would pass as an object, also text that merely has quotes or digits.
      if (takesText && !isJson && text[0] !== OPENINGS[type]) continue;
      const json = convert(text, options);
      if (typeof json === 'string') return json;
      first ??= json;
    }
    return (takesText && !isJson) || first === undefined ? JSON.stringify(given) : first;
  };
};

/** Reads a number of JSON or SQLite, which has a decimal point whatever the options say. */
const fromNumber = (field: Field, given: CellOptions): ((json: string) => Converted) => {
  const options = { ...given, decimal: '.' };
  const convert = fromText(field, options);
  if (!field.types.has('number') && !field.types.has('integer')) return convert;
  return (json) => {
    const exact = number(json, options);
    return typeof exact === 'string' ? exact : convert(json);
  };
};

const isNumber = (json: string): boolean => /^[-\d]/.test(json);

const fromCsv = (field: Field, options: CellOptions): CellReader => {
  const { types, literals, isOptional } = field;
  const convert = fromText(field, options);
  if (types.has('any')) options.warn("is sent as text, because the command's schema does not give its type");
  const takesEmpty = types.has('string') || types.has('any') || literals.has('');
  return (cell) => {
    if (cell || (cell === '' && takesEmpty)) return convert(cell);
    if (types.has('null') || types.has('any')) return 'null';
    if (isOptional) return undefined;
    if (cell === null || !takesEmpty) return { problem: 'has no value, but the schema requires one' };
    options.warn('is not nullable, so its empty cells become empty strings');
    return '""';
  };
};

const fromJson = (field: Field, options: CellOptions): CellReader => {
  const [{ types }, ofText, ofNumber] = [field, fromText(field, options), fromNumber(field, options)];
  return (cell) => {
    const json = cell as string;
    if (types.has('any')) return json;
    if (json.startsWith('"')) return types.has('string') ? json : ofText(JSON.parse(json) as string);
    return isNumber(json) ? ofNumber(json) : json;
  };
};

const NO_TIME =
  "is a number, which may count seconds, milliseconds or days. Convert it with --query, as in datetime(column, 'unixepoch'), and add --utc";

/** SQLite keeps booleans as numbers, and times and JSON as text. So its text and its NULL are read as in CSV. */
const fromSqlite = (field: Field, options: CellOptions): CellReader => {
  const { types } = field;
  if (types.has('any'))
    return (cell) =>
      /^-?\d+$/.test(cell!) && !Number.isSafeInteger(Number(cell)) ? `{"$bigint":"${cell}"}` : cell!;
  const [ofText, ofNumber] = [fromCsv(field, options), fromNumber(field, options)];
  const isTime = [...types].every((type) => ['$date', 'date-time', 'null'].includes(type));
  return (cell) => {
    const json = cell as string;
    if (isNumber(json)) return isTime ? { problem: NO_TIME } : ofNumber(json);
    if (!json.startsWith('{')) return ofText(JSON.parse(json) as string | null);
    return types.has('$buffer') ? json.replace('$bytes', '$$buffer') : json;
  };
};

const readers = { csv: fromCsv, json: fromJson, sqlite: fromSqlite };
