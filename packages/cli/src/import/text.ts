/** Reads a file as text, in pieces. It never guesses an encoding, and never replaces a character. */

import { isAscii } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { printable } from '@gaios/sm-base';
import { CliError } from '../failure.ts';

/** A line of a text, or a row of a database. */
export interface InputLocation {
  readonly line: number;
  readonly format?: 'csv' | 'json' | 'sqlite';
  readonly names?: readonly string[];
  readonly cells?: readonly unknown[];
}

/** Something in the file that the user has to correct. */
export class BadLine extends CliError {
  constructor(location: number | InputLocation, problem: string) {
    super(
      printable(`${locationText(typeof location === 'number' ? { line: location } : location)}: ${problem}`),
    );
  }
}

/** A number does not help to find a row in a database. Its first column is usually the key. */
const locationText = ({ line, format, names, cells }: InputLocation): string => {
  if (format !== 'sqlite') return `line ${line}`;
  return names && cells ? `row ${line} (${names[0]} = ${String(cells[0]).slice(0, 60)})` : `row ${line}`;
};

/** The encodings that a byte order mark reveals, by its first two bytes. */
const ENCODINGS: Readonly<Record<string, string>> = { efbb: 'utf-8', fffe: 'utf-16le', feff: 'utf-16be' };
/** The first bytes of gzip, zstd, xz, zip (as in .xlsx and .ods), .xls, Parquet and PostgreSQL's binary formats. */
const PACKED = /^(1f8b|28b52ffd|fd377a585a|504b0304|d0cf11e0|5041523115|5047444d50|5047434f50)/;
/** The first bytes of SQLite's write-ahead log, its index, and the rollback journal. */
const BESIDE_DATABASE = /^(377f068[23]|18e22d00|d9d505f9)/;
/**
 * Matches the encodings with one byte for each character. They accept any bytes, so they would garble UTF-8 without an
 * error.
 */
const SINGLE_BYTE = /^(windows-|iso-8859-|macintosh)/;

export const countLines = (text: string): number => text.match(/\r\n?|\n/g)?.length ?? 0;

export async function* textOf(
  path: string,
  encoding: string | undefined,
  onBytes: (bytes: number) => void,
): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  let wasAscii = true;
  const decode = (chunk?: Buffer): string => {
    try {
      // Without `stream`, some versions of Node.js read windows-1252 as Latin-1.
      return decoder?.decode(chunk, { stream: chunk !== undefined }) ?? '';
    } catch {
      const lenient = new TextDecoder(decoder?.encoding).decode(chunk);
      // The piece may begin within a character.
      const [valid = ''] = /^\uFFFD*[^\uFFFD]*/.exec(lenient) ?? [];
      const advice = 'save the file as UTF-8, or name its encoding, as in --encoding windows-1252';
      throw new BadLine(line + countLines(valid), `the text is not valid ${decoder?.encoding}: ${advice}`);
    }
  };
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    decoder ??= new TextDecoder(encodingOf(chunk, encoding), { fatal: true });
    if (wasAscii && !isAscii(chunk)) {
      wasAscii = false;
      if (SINGLE_BYTE.test(decoder.encoding) && looksLikeUtf8(chunk))
        throw new CliError(`the file looks like UTF-8, not ${decoder.encoding}: leave out --encoding`);
    }
    const text = decode(chunk);
    line += countLines(text.endsWith('\r') ? text.slice(0, -1) : text);
    onBytes(chunk.length);
    yield text;
  }
  yield decode();
}

/** The piece may end within a character, which proves nothing. */
const looksLikeUtf8 = (chunk: Buffer): boolean => {
  const text = new TextDecoder().decode(chunk, { stream: true });
  return /\P{ASCII}/u.test(text) && !text.includes('\uFFFD');
};

const encodingOf = (first: Buffer, given: string | undefined): string => {
  const start = first.toString('hex', 0, 5);
  if (PACKED.test(start))
    throw new CliError('the file is a workbook, an archive or a binary dump: save it as CSV, or unpack it');
  if (BESIDE_DATABASE.test(start))
    throw new CliError(
      'the file belongs to a SQLite database: name the database, without -wal, -shm or -journal',
    );
  if (/^(fffe0000|0000feff)/.test(start)) throw new CliError('the file is UTF-32: save it as UTF-8');
  const encoding = ENCODINGS[start.slice(0, 4)] ?? given;
  const zeros = [...first.subarray(0, 16).entries()].filter(([, byte]) => byte === 0);
  if (encoding === undefined && zeros.length > 0)
    throw new CliError(
      zeros.length > 1 && new Set(zeros.map(([at]) => at % 2)).size === 1
        ? 'the file is not UTF-8 text. If it is UTF-16, add --encoding utf-16le or utf-16be'
        : 'the file is binary. An import reads CSV, JSON Lines and SQLite databases that are not encrypted',
    );
  return encoding ?? 'utf-8';
};
