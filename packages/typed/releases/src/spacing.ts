/**
 * Puts a space between the statements of compact code. V8 cannot tell the end of a `return` from a statement that begins right
 * there, and would put a breakpoint on the wrong one.
 *
 * Nothing but white space may be added: a database recognizes a migration that is a function by the rest of its text.
 */

interface MappedCode {
  readonly code: string;
  readonly map: string;
}

/** Matches after each line end of JavaScript, as a source map counts them. */
const LINE_END = /(?<=[\n\u2028\u2029]|\r(?!\n))/;

export const withSpaces = ({ code, map }: MappedCode): MappedCode => {
  const parsed = JSON.parse(map) as { readonly mappings: string };
  const mappings = parsed.mappings.split(';');
  const lines = code.split(LINE_END).map((line, index) => spaced(line, mappings[index] ?? ''));
  return {
    code: lines.map((line) => line.code).join(''),
    map: JSON.stringify({ ...parsed, mappings: lines.map((line) => line.map).join(';') }),
  };
};

/**
 * Puts a space after each semicolon of a line, and adjusts its source map. Each segment of a map is at the start of a
 * token, so a semicolon before it is not in a string.
 */
const spaced = (line: string, mappings: string): MappedCode => {
  const pieces: string[] = [];
  let [column, cut] = [0, 0];
  const map = mappings.replace(DISTANCE, (digits) => {
    const distance = decode(digits);
    column += distance;
    if (distance === 0 || line[column - 1] !== ';') return digits;
    pieces.push(line.slice(cut, column));
    cut = column;
    return encode(distance + 1);
  });
  return { code: [...pieces, line.slice(cut)].join(' '), map };
};

// The numbers of a source map are Base64 VLQ (ECMA-426): five bits in each digit, lowest first, and the sign in bit 0.

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** The first number of a segment: how many columns it is behind the previous one. It is never negative. */
const DISTANCE = /(?<=^|,)[g-z\d+/]*[A-Za-f]/g;

const decode = (digits: string): number =>
  Array.from(digits).reduceRight((sum, digit) => sum * 32 + (DIGITS.indexOf(digit) % 32), 0) / 2;

const encode = (distance: number): string => {
  let [digits, rest] = ['', distance * 2];
  for (; rest >= 32; rest = Math.floor(rest / 32)) digits += DIGITS.charAt(32 + (rest % 32));
  return digits + DIGITS.charAt(rest);
};
