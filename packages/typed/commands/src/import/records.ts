/** Splits CSV and JSON into rows of cells. A cell stays text, so that no number is rounded on the way. */

import { Parser, type CsvError } from 'csv-parse';
import { CliError } from '@gaios/cli-base/calls/internal';
import { isArray, isJson, jsonReader } from './json-rows.ts';
import { ROW_LENGTH_MAX, type Row } from './row.ts';
import { BadLine, countLines, ENCODING_ADVICE } from './text.ts';

export interface CsvOptions {
  readonly delimiter?: string;
  readonly null?: string;
}

/** A name without case and separators, so that `created_at` and `Created At` find `createdAt`. */
export const folded = (name: string): string =>
  name
    .normalize()
    .replace(/[\s_-]/g, '')
    .toLowerCase();

/** Reads the next piece of text, or the end. */
type Reader = (text: string | undefined) => Iterable<Row> | Promise<Iterable<Row>>;

/** Yields the rows of each piece of text. They throw a BadLine only after all rows before that line. */
export async function* rowsOf(
  pieces: AsyncIterable<string>,
  options: CsvOptions,
  warn: (text: string) => void,
): AsyncGenerator<Iterable<Row>> {
  let read: Reader | undefined;
  for await (const text of pieces) {
    if (read === undefined && SQL.test(text.replace(SQL_COMMENTS, ''))) throw new CliError(IS_DUMP);
    read ??= isJson(text) ? jsonReader(isArray(text), warn) : csvReader(text, options, warn);
    yield await read(text);
  }
  if (read !== undefined) yield await read(undefined);
}

/** What numbers the rows of a text. An array may have all its rows on one line. */
export const unitOf = async (pieces: AsyncIterable<string>): Promise<'line' | 'row'> => {
  for await (const text of pieces) return isArray(text) ? 'row' : 'line';
  return 'line';
};

const SQL_COMMENTS = /^(\s|--.*|\/\*[^]*?\*\/;?)+/;
/** How the dumps of SQLite, PostgreSQL and MySQL begin. */
const SQL =
  /^(PRAGMA \w+ ?=|BEGIN( TRANSACTION)?;\s|START TRANSACTION;|SET (NAMES \w+;|\w+ ?=)|\\(un)?restrict |(CREATE|DROP) (TABLE|DATABASE|SCHEMA) [^,]*[(;]|INSERT INTO [^,]*\()/;
const IS_DUMP =
  'the file is a SQL dump, which only its own database can read. Load a dump of SQLite with `sqlite3 new.db < dump.sql`, ' +
  'and import from new.db with --table. For other databases, write each table as CSV (docs/typed/data.md, "From Postgres")';

interface CsvRecord {
  readonly record: string[];
  readonly raw: string;
}

/** A stream that fails drops the records in its buffer, so this parser keeps them outside. */
class CollectingParser extends Parser {
  readonly records: CsvRecord[] = [];

  override push(record: CsvRecord | null): boolean {
    if (record !== null) this.records.push(record);
    return true;
  }
}

const NOT_TEXT = "If the file has PostgreSQL's text format, export it again with `csv header`";

const BYTE_ORDER_MARK = '\uFEFF';
const JOINED =
  'the line begins with a byte order mark, so another file was appended here. Delete the line if it is a header, or import the files one by one';

/** The header of an appended file may spell the names in another way, or have them in another order. */
const sameNamesAs = (header: readonly string[]): ((record: readonly string[]) => boolean) => {
  const names = new Set(header.map(folded));
  return (record) =>
    record.every((cell) => names.has(folded(cell))) && new Set(record.map(folded)).size === names.size;
};

const csvReader = (start: string, options: CsvOptions, warn: (text: string) => void): Reader => {
  // A schema without types would take such names, and the cells below them.
  if (/.*/.exec(start.trimStart())?.[0].includes('\0'))
    throw new BadLine(1, `the header has a NUL character. ${ENCODING_ADVICE}`);
  // Excel's hint.
  const [, hint] = /^"?sep=(.)"?[\r\n]/i.exec(start) ?? [];
  const delimiter = options.delimiter ?? hint ?? delimiterOf(start);
  const parser = new CollectingParser({
    delimiter,
    raw: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    max_record_size: ROW_LENGTH_MAX,
  }).on('error', () => {});
  let names: readonly string[] | undefined;
  let [next, headerLine, hasRows] = [1, 0, false];
  let isHeader: (record: readonly string[]) => boolean;
  function* rows(error: CsvError | null | undefined): Generator<Row> {
    for (const each of parser.records.splice(0)) {
      const { record, raw } = each;
      const line = next;
      next += 1 + (raw.includes('"') ? countLines(record.join()) : 0);
      const isBlank = record.every((cell) => cell.trim() === '');
      if (names === undefined && (isBlank || (line === 1 && hint !== undefined))) continue;
      if (raw.startsWith(BYTE_ORDER_MARK)) throw new BadLine(line, JOINED);
      if (names === undefined) {
        [names, headerLine, isHeader] = [record, line, sameNamesAs(record)];
        yield { format: 'csv', line, names, cells: [], delimiter };
      } else if (record.length !== names.length) {
        if (isBlank) continue;
        const title =
          hasRows || record.length < names.length ? '' : `If line ${headerLine} is a title, delete it. `;
        const advice = `${title}Put a cell in quotes if it contains ${JSON.stringify(delimiter)} or a line break`;
        throw new BadLine(line, `expected ${names.length} cells, but found ${record.length}. ${advice}`);
      } else {
        if (!isBlank && isHeader(record)) {
          if (names.length > 1) throw new BadLine(line, 'the header is repeated here: delete this line');
          warn('a row is the same as the header, and was taken as data');
        }
        hasRows ||= !isBlank;
        yield { format: 'csv', line, names, cells: cellsOf(each, line, delimiter, options), delimiter };
      }
    }
    if (!error) return;
    if (/^\n?\uFEFF/.test(String(error['raw']))) throw new BadLine(next, JOINED);
    const problem = error.code === 'CSV_MAX_RECORD_SIZE' ? 'the row is too long, or a quote' : 'a quote';
    const advice = 'If a cell contains a quote, put the whole cell in quotes, and write that quote as ""';
    throw new BadLine(
      next,
      `${problem} is misplaced or not closed. ${advice}${delimiter === '\t' ? `. ${NOT_TEXT}` : ''}`,
    );
  }
  return (text) =>
    new Promise((resolve) => {
      const done = (error?: unknown): void => resolve(rows(error as CsvError | undefined));
      if (text === undefined) parser.end(done);
      else parser.write(text, done);
    });
};

const delimiterOf = (start: string): string => {
  const [header = ''] = /\S.*/.exec(start.replace(/"[^"]*"/g, 'x')) ?? [];
  const count = (delimiter: string): number => header.split(delimiter).length;
  return [',', ';', '\t', '|'].reduce((best, each) => (count(each) > count(best) ? each : best));
};

/**
 * The cells of a CSV record. Only quotes tell PostgreSQL's NULL from text, so this looks for them in the raw line. The
 * parser's `cast` would report them, but is several times slower.
 */
const cellsOf = (
  { record, raw }: CsvRecord,
  line: number,
  delimiter: string,
  options: CsvOptions,
): Row['cells'] => {
  const mayBeEscaped = options.delimiter === undefined && (delimiter === '\t' || record.length === 1);
  let at = 0;
  return record.map((cell) => {
    const isQuoted = raw[at] === '"';
    at += cell.length + 1 + (isQuoted ? cell.split('"').length + 1 : 0);
    if (isQuoted) return cell;
    if (cell === options.null) return null;
    if (mayBeEscaped && /\\[\\Nbfnrtv]/.test(cell)) {
      throw new BadLine(line, `a backslash may be an escape. ${NOT_TEXT}. Otherwise add --delimiter tab`);
    }
    if (options.null !== undefined) return cell;
    if (cell !== '\\N' && cell !== 'NULL') return cell === '' ? undefined : cell;
    const advice = `if ${cell} is text, add --null ''. If it means null, add --null '${cell}'`;
    throw new BadLine(line, `${advice}, and check the rows before it: their empty cells were read as null`);
  });
};
