/**
 * Reads the text of an argument before it is parsed. `JSON.parse` would change some numbers without a word, and in Node.js
 * 20 a reviver does not get their text. It would also build a million objects before any limit is checked.
 */

import { VALUE_BYTES_MAX, VALUE_DEPTH_MAX } from '@gaios/codec';
import { GaiosError } from '@gaios/sm-base';

/** With this many digits, any language prints a double so that it is read back the same. */
const DOUBLE_DIGITS = 17;
/** No number changes that has this many characters, and an exponent of at most two digits. */
const SAFE_LENGTH = 15;
/** The levels of JSON for one level of a `$map`. */
const TAG_DEPTH = 3;
const SHOWN_MAX = 40;

/** Without sign, point, exponent, and the zeros at both ends. */
const digitsOf = (literal: string): string => {
  const digits = (literal.split(/e/i, 1)[0] as string).replace(/[-.]/g, '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  return digits.slice(0, end).replace(/^0+/, '');
};

/** A fraction is rounded to the nearest double, as everywhere. */
const isKept = (literal: string, value: number): boolean => {
  if (value !== 0 && Math.abs(value) <= Number.MAX_SAFE_INTEGER) return true;
  if (!Number.isFinite(value)) return false;
  const hasExponent = /e/i.test(literal);
  if (value !== 0 && hasExponent && literal.length <= DOUBLE_DIGITS) return true;
  const digits = digitsOf(literal);
  if (digits === digitsOf(String(value))) return true;
  return value !== 0 && hasExponent && digits.length <= DOUBLE_DIGITS;
};

const checkNumber = (literal: string): void => {
  const value = Number(literal);
  // What is no number is left to the parser.
  if (Number.isNaN(value) || isKept(literal, value)) return;
  const shown = literal.length > SHOWN_MAX ? `${literal.slice(0, SHOWN_MAX)}…` : literal;
  const orBigint = /^-?\d+$/.test(literal) ? `, or as {"$bigint": "${shown}"}` : '';
  const detail = `the number ${shown} would become ${value} in JavaScript; send it as a string${orBigint}`;
  throw new GaiosError('INVALID_ARGUMENT', detail);
};

export const tooDeep = (): GaiosError =>
  new GaiosError('VALUE_TOO_LARGE', `the argument has more than ${VALUE_DEPTH_MAX} levels of nesting`);

class Scanner {
  /** The first key of an object may be a tag such as `$map`, whose JSON is longer and deeper than its value. */
  mayHaveTags = false;
  readonly #text: string;
  #at = 0;
  #depth = 0;
  /** The encoded argument has at least this many. */
  #bytes = 0;
  /** By depth: whether the open object may be a tag. Its own strings and the pairs of a `$map` then do not count. */
  readonly #isTag: boolean[] = [];
  #isAtFirstKey = false;

  constructor(text: string) {
    this.#text = text;
  }

  scan(): void {
    const text = this.#text;
    while (this.#at < text.length) {
      const character = text[this.#at++] as string;
      if (character === '"') this.#string();
      else if (character === '[' || character === '{') this.#open(character === '{');
      else if (character === ',') this.#isTag[this.#depth] = this.#isAtFirstKey = false;
      else if (character === ']' || character === '}') this.#depth = Math.max(0, this.#depth - 1);
      else if (character === '-' || isDigit(character)) this.#number();
      if (this.#bytes > VALUE_BYTES_MAX) {
        const detail = `the argument is too large: the limit is ${VALUE_BYTES_MAX} bytes`;
        throw new GaiosError('VALUE_TOO_LARGE', detail, {
          facts: { path: 'argument', limit: VALUE_BYTES_MAX },
        });
      }
    }
  }

  #open(isObject: boolean): void {
    const mayBePair = !isObject && this.#depth > 0 && this.#isTag[this.#depth - 1] === true;
    if (!mayBePair) this.#bytes++;
    if (++this.#depth > (VALUE_DEPTH_MAX + 1) * (this.mayHaveTags ? TAG_DEPTH : 1)) throw tooDeep();
    this.#isTag[this.#depth] = false;
    this.#isAtFirstKey = isObject;
  }

  #string(): void {
    const text = this.#text;
    let at = this.#at;
    if (this.#isAtFirstKey && (text[at] === '$' || text.startsWith('\\u0024', at))) {
      this.mayHaveTags = this.#isTag[this.#depth] = true;
      // The brace of a tag is not encoded.
      this.#bytes--;
    }
    this.#isAtFirstKey = false;
    let bytes = 1;
    for (; at < text.length && text[at] !== '"'; bytes++)
      at += text[at] !== '\\' ? 1 : text[at + 1] === 'u' ? 6 : 2;
    if (this.#isTag[this.#depth] !== true) this.#bytes += bytes;
    this.#at = at + 1;
  }

  #number(): void {
    const text = this.#text;
    const start = this.#at - 1;
    let end = this.#at;
    while (isDigit(text[end]) || text[end] === '.') end++;
    let isSafe = end - start <= SAFE_LENGTH;
    if (text[end] === 'e' || text[end] === 'E') {
      end += text[end + 1] === '-' || text[end + 1] === '+' ? 2 : 1;
      const exponent = end;
      while (isDigit(text[end])) end++;
      isSafe &&= end - exponent <= 2;
    }
    if (!isSafe) checkNumber(text.slice(start, end));
    this.#at = end;
    this.#bytes++;
  }
}

const isDigit = (character = ''): boolean => character >= '0' && character <= '9';

/**
 * Returns whether the text may have tags. It need not be valid JSON.
 * @throws GaiosError INVALID_ARGUMENT, VALUE_TOO_LARGE
 */
export const scanJson = (text: string): boolean => {
  const scanner = new Scanner(text);
  scanner.scan();
  return scanner.mayHaveTags;
};
