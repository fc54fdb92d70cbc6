/** Converts the text of a cell to tagged JSON (docs/clients.md) of one type. Text that has two readings is refused. */

import { JSON_TOKENS } from './json-rows.ts';

export interface CellOptions {
  /** The decimal separator. By default it is a point, but `1.234` then counts as ambiguous. */
  readonly decimal?: string | undefined;
  readonly utc?: true;
  /** Whether the field takes this text as a time. */
  readonly takesTime?: (text: string) => boolean;
  readonly warn: (text: string) => void;
}

/** JSON, or what is wrong with the text. */
export type Converted = string | { readonly problem: string };
type Convert = (text: string, options: CellOptions) => Converted;

const digitsOf = (number: string): string => number.replace(/e.*|\D/gi, '').replace(/^0+/, '');

/** It is JSON as it is, and no double rounds it. */
const SHORT_INTEGER = /^(?:0|-?[1-9]\d{0,14})$/;

export const number: Convert = (given, { decimal }) => {
  if (SHORT_INTEGER.test(given)) return given;
  if (/^(NaN|-?Infinity)$/.test(given)) return `{"$number":"${given}"}`;
  if (decimal === undefined && /^[+-]?[1-9]\d{0,2}\.\d{3}$/.test(given))
    return { problem: 'is ambiguous: add --decimal . or remove the thousands separators' };
  const text = decimal === ',' ? given.replaceAll('.', '?').replace(',', '.') : given;
  if (!/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text))
    return {
      problem: "is not a number. Remove units and thousands separators; a decimal comma needs --decimal ','",
    };
  const value = Number(text);
  const json = Object.is(value, -0) ? '-0' : String(value);
  if (text.length <= 15 && !/e/i.test(text)) return json;
  const digits = digitsOf(text).replace(/(?<!0)0+$/, '');
  const isKept = [value.toExponential(), value.toPrecision(Math.min(100, digits.length || 1))].some(
    (each) => digitsOf(each) === digits,
  );
  const advice = 'use a bigint or a string in the schema, or round it in the file';
  return isKept ? json : { problem: `would be rounded to ${value}: ${advice}` };
};

/** A number of at most 15 digits, without an exponent, is always kept. */
const MAY_BE_ROUNDED = /\d[\d.]{15}|\de/i;
const STRINGS_AND_NUMBERS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gi;

/** Refuses JSON with a number at any depth that the node would round, as it does with a fraction in a call. */
export const withExactNumbers = (json: string): Converted => {
  if (json.startsWith('"') || !MAY_BE_ROUNDED.test(json)) return json;
  for (const [token] of json.matchAll(STRINGS_AND_NUMBERS)) {
    const exact = token.startsWith('"') ? token : number(token, { decimal: '.', warn: () => {} });
    if (typeof exact === 'string') continue;
    return token === json
      ? exact
      : { problem: `has the number ${token.slice(0, 60)}, which ${exact.problem}` };
  }
  return json;
};

/** A spreadsheet that writes 1.23457E+11 has already dropped digits. */
const integer: Convert = (text, options) =>
  /\de/i.test(text) ? { problem: 'may have been rounded: write all its digits' } : number(text, options);

const TIMESTAMP =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(\.\d+)?)? ?(Z|UTC|([+-])([01]\d)(?::?([0-5]\d))?(?::([0-5]\d))?)?)?$/i;

/** The time in UTC, unless the field takes the text, or its offset. */
const timestamp: Convert = (text, { utc, takesTime }) => {
  if (takesTime?.(text) === true) return JSON.stringify(text);
  const [, day, time, seconds = ':00', fraction = '', zone, sign, ...offset] = TIMESTAMP.exec(text) ?? [];
  const local = `${day}T${time ?? '00:00'}${seconds}`;
  const ms = Date.parse(`${local}Z`);
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(local))
    return { problem: 'is not a date such as 2030-01-31 or 2030-01-31 12:00:00+01' };
  if (time !== undefined && zone === undefined && !utc)
    return { problem: 'has no time zone. If it is in UTC, add --utc' };
  const offsetMs =
    offset.reduce((sum, part) => sum * 60 + Number(part ?? 0), 0) * (sign === '-' ? -1e3 : 1e3);
  const withOffset = `${local}${fraction}${sign}${offset[0]}:${offset[1] ?? '00'}`;
  if (offsetMs !== 0 && offsetMs % 60_000 === 0 && takesTime?.(withOffset) === true) return `"${withOffset}"`;
  return `"${offsetMs === 0 ? local : new Date(ms - offsetMs).toISOString().slice(0, -5)}${fraction}Z"`;
};

const FINER_THAN_DATE =
  "has microseconds, but a Date keeps only milliseconds. Use z.iso.datetime() in the schema, or export date_trunc('milliseconds', column) AS column";

const date: Convert = (text, options) => {
  const json = timestamp(text, { ...options, takesTime: () => false });
  if (typeof json !== 'string') return json;
  if (/\.\d{3}0*[1-9]/.test(json)) return { problem: FINER_THAN_DATE };
  return `{"$date":${json.replace(/(\.\d{3})\d+/, '$1')}}`;
};

const bytes =
  (tag: string): Convert =>
  (text) =>
    /^\\x[\da-f]*$/i.test(text) && text.length % 2 === 0
      ? `{"${tag}":"${Buffer.from(text.slice(2), 'hex').toString('base64')}"}`
      : { problem: 'is not bytes in hex, such as \\x00ff' };

/** Keeps the text, so that `withExactNumbers` sees all digits. An object that looks like a tag stays an object. */
const json: Convert = (text) => {
  try {
    JSON.parse(text);
  } catch {
    return { problem: "is not valid JSON. Export PostgreSQL's arrays with to_json(column)" };
  }
  if (!/"(\$|\\u0024)/.test(text)) return text;
  return text.replace(JSON_TOKENS, (each) => (each === '{' ? '{"$object":{' : each === '}' ? '}}' : each));
};

const boolean: Convert = (text) => {
  if (/^(t|true|y|yes|1)$/i.test(text)) return 'true';
  return /^(f|false|n|no|0)$/i.test(text) ? 'false' : { problem: 'is neither true nor false' };
};

/** The converters of cells, by JSON Schema's type or format, or by tag. A union tries them in this order. */
export const converters: Readonly<Record<string, Convert>> = {
  object: json,
  array: json,
  integer,
  number,
  $bigint: (text) =>
    /^[+-]?\d+$/.test(text) ? `{"$bigint":"${text.replace('+', '')}"}` : { problem: 'is not an integer' },
  boolean,
  'date-time': timestamp,
  $date: date,
  $bytes: bytes('$bytes'),
  $buffer: bytes('$buffer'),
};
