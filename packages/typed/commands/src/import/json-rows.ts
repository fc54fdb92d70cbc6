/**
 * Splits JSON Lines and JSON arrays into rows, holding one row at a time. The library checks the grammar, and finds the
 * end of each row. The cells are cut from the text, so that numbers keep their digits.
 */

import { jsonParser, type Token } from 'stream-json/core/parser.js';
import { ROW_LENGTH_MAX, type Row } from './row.ts';
import { BadLine, countLines } from './text.ts';

export const JSON_TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]/g;

/** The header of a CSV file may begin with a bracket, as in `[id],[name]`. */
export const isArray = (start: string): boolean => /^\s*\[\s*[{[\]]/.test(start);
export const isJson = (start: string): boolean => /^\s*\{/.test(start) || isArray(start);

/** The parser reports no positions. So it gets parts that end at a brace, and a row ends where its last part does. */
const PARTS = /[^}]*\}|[^}]+/g;
const BEFORE_ROW = /^[\s,[\]]*/;

export const jsonReader = (
  countsRows: boolean,
  warn: (text: string) => void,
): ((piece?: string) => Iterable<Row>) => {
  const splitter = new Splitter(countsRows, warn);
  let lastLine = 0;
  return function* (piece) {
    if (piece === undefined) splitter.end();
    for (const part of piece?.match(PARTS) ?? []) {
      const text = splitter.add(part);
      if (text === undefined) continue;
      const { line, lineOfElement } = splitter.location;
      // Otherwise --from-line could not name each row.
      if (line === lastLine) throw new BadLine(line, `the line has a second object. ${FORMS}`);
      lastLine = line;
      yield { format: 'json', line, ...(lineOfElement && { lineOfElement }), ...membersOf(text) };
      splitter.next();
    }
  };
};

class Splitter {
  readonly #countsRows: boolean;
  readonly #warn: (text: string) => void;
  readonly #parse = jsonParser({ jsonStreaming: true, streamValues: false });
  /** The text since the last row, and the line where it begins. */
  #text = '';
  #line = 1;
  #rows = 0;
  #isInArray = false;
  /** How many objects and arrays of the current row are open. */
  #depth = 0;
  #hadBackslash = false;

  constructor(countsRows: boolean, warn: (text: string) => void) {
    this.#warn = warn;
    this.#countsRows = countsRows;
  }

  /** Where the current row begins. */
  get location(): Pick<Row, 'line' | 'lineOfElement'> {
    const line = this.#line + countLines(BEFORE_ROW.exec(this.#text)![0]);
    return this.#countsRows ? { line: this.#rows + 1, lineOfElement: line } : { line };
  }

  /** Returns the text of the row, if this part completes it. @throws BadLine */
  add(part: string): string | undefined {
    this.#text += part;
    if (this.#text.length > ROW_LENGTH_MAX) throw new BadLine(this.location, `the row is too long. ${FORMS}`);
    if (!this.#hadBackslash && part.includes('\\')) {
      this.#hadBackslash = true;
      const { line, lineOfElement = line } = this.location;
      if (mayBeDoubled(part)) this.#warn(`line ${lineOfElement}: ${DOUBLED}`);
    }
    // Files that were joined may have a byte order mark between two rows.
    const isWhole = this.#take(this.#depth === 0 ? part.trimStart() : part);
    return isWhole ? this.#text.slice(this.#text.indexOf('{')) : undefined;
  }

  next(): void {
    this.#line += countLines(this.#text);
    this.#text = '';
    this.#rows++;
  }

  /** @throws BadLine */
  end(): void {
    if (this.#depth > 0 || this.#isInArray) {
      const open = this.#depth > 0 ? 'the row' : 'the array';
      throw new BadLine(this.location, `${open} is not closed, so the file is cut off or not valid JSON`);
    }
    if (BEFORE_ROW.exec(this.#text)![0] !== this.#text)
      throw new BadLine(this.location, `the row is not an object. ${FORMS}`);
  }

  #take(part: string): boolean {
    let isWhole = false;
    for (const { name } of this.#tokensOf(part)) {
      if (this.#depth > 0 || name === 'startObject') {
        if (name === 'startObject' || name === 'startArray') this.#depth++;
        else if (name === 'endObject' || name === 'endArray') isWhole = --this.#depth === 0;
      } else if (name === (this.#isInArray ? 'endArray' : 'startArray')) this.#isInArray = !this.#isInArray;
      else throw new BadLine(this.location, `the row is not an object. ${FORMS}`);
    }
    return isWhole;
  }

  #tokensOf(part: string): readonly Token[] {
    try {
      const tokens = this.#parse(part);
      return typeof tokens === 'symbol' ? [] : tokens.values;
    } catch (error) {
      const why = (error as Error).message.replace(/^Parser (cannot parse input:|has) /, '');
      throw new BadLine(this.location, `the row is not valid JSON (${why})`);
    }
  }
}

const FORMS = 'The file must be an array of objects, or have one object on each line';

const DOUBLED =
  "if PostgreSQL's \\copy wrote this file, it has doubled every backslash, and the text is wrong. Use `psql -At -c 'SELECT …'` instead";

/** A path such as "C:\\temp" looks the same, so this is no reason to refuse a line. */
const mayBeDoubled = (line: string): boolean =>
  !line.replace(/\\\\(\\\\|["/bfnrt]|u[\da-fA-F]{4})/g, '').includes('\\');

/** `text` is a valid object. */
const membersOf = (text: string): Pick<Row, 'names' | 'cells'> => {
  const [names, cells]: [string[], string[]] = [[], []];
  let [depth, start] = [0, 1];
  for (const { 0: token, index } of text.matchAll(JSON_TOKENS)) {
    if (depth === 1 && (token === ':' || token === ',' || token === '}')) {
      const part = text.slice(start, index).trim();
      if (token === ':') names.push(JSON.parse(part) as string);
      else if (part !== '') cells.push(part);
      start = index + 1;
    }
    if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
  }
  return { names, cells };
};
