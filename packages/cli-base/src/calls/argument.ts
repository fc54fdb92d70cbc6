/** The argument of a call or a feed, from the command line or the standard input. */

import { addAbortSignal } from 'node:stream';
import type { CliIo } from '../io.ts';
import { usage } from './options.ts';

/** That of the body of a request. */
const BYTES_MAX = 2 * 1024 * 1024;

/** The text as it was written, since parsing would round a long number that the node refuses. Rejects with CliError. */
export const argumentOf = async (given: string | undefined, io: CliIo): Promise<string | undefined> => {
  if (given === undefined) return undefined;
  // `trim` also removes a byte order mark.
  const text = (given === '-' ? await readInput(io) : given).trim();
  try {
    JSON.parse(text);
    return text;
  } catch (error) {
    const advice = /^[[{"]/.test(text) ? '' : `; write a string with its quotes, as in '"text"'`;
    throw usage(`the argument is not valid JSON (${(error as Error).message})${advice}`);
  }
};

const readInput = async (io: CliIo): Promise<string> => {
  const input = io.input?.();
  if (input === undefined)
    throw usage('the argument - reads from standard input, which must be a pipe or a file');
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of addAbortSignal(io.signal, input) as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > BYTES_MAX) throw usage(`the argument is larger than ${BYTES_MAX} bytes`);
  }
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks));
  } catch {
    throw usage('the argument is not UTF-8: save the file in that encoding');
  }
};
