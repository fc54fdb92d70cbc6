/** Reads a file as text, in pieces. It never guesses an encoding, and never replaces a character. */

import { createReadStream } from 'node:fs';
// The TextDecoder of some versions of Node.js reads windows-1252 as Latin-1.
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding.js';
import { printable } from '@gaios/sm-base';
import { CliError } from '@gaios/cli-base/calls/internal';

/** A line of a text, or a row of an array or a database. */
export interface InputLocation {
  readonly line: number;
  readonly lineOfElement?: number;
  readonly format?: 'csv' | 'json' | 'sqlite';
  readonly names?: readonly string[];
  readonly cells?: readonly (string | null | undefined)[];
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
const locationText = ({ line, lineOfElement, format, names, cells }: InputLocation): string => {
  if (lineOfElement !== undefined) return `row ${line} (line ${lineOfElement})`;
  if (format !== 'sqlite') return `line ${line}`;
  return names && cells?.[0] ? `row ${line} (${names[0]} = ${cells[0].slice(0, 60)})` : `row ${line}`;
};

export const ENCODING_ADVICE =
  'Save the file as UTF-8, or name its encoding, as in --encoding windows-1252 or utf-16le. If it is a workbook, an archive or a binary dump, save it as CSV';

export const countLines = (text: string): number => text.match(/\r\n?|\n/g)?.length ?? 0;

/** As in the WHATWG Encoding Standard, a byte order mark overrules `encoding`. */
export async function* textOf(
  path: string,
  encoding: string | undefined,
  onBytes: (bytes: number) => void,
): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  const decode = (chunk?: Buffer): string => {
    try {
      return decoder?.decode(chunk, { stream: chunk !== undefined }) ?? '';
    } catch {
      // The error has no position. The piece may begin within a character.
      const [valid = ''] = /^\uFFFD*[^\uFFFD]*/.exec(new TextDecoder(decoder?.encoding).decode(chunk)) ?? [];
      throw new BadLine(
        line + countLines(valid),
        `${path} is not valid ${decoder?.encoding}. ${ENCODING_ADVICE}`,
      );
    }
  };
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? encoding, { fatal: true });
    const text = decode(chunk);
    line += countLines(text.endsWith('\r') ? text.slice(0, -1) : text);
    onBytes(chunk.length);
    yield text;
  }
  yield decode();
}
