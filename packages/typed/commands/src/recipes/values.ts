/** Reads and prints users' values as the client port spells them, so that they look the same as in `gaios call`. */

import { printable } from '@gaios/sm-base';
import { parseArgument, toJson } from '@gaios/services/json/internal';
import { argumentOf, CliError, type CallFlags, type CliIo } from '@gaios/cli-base/calls/internal';

const CELL_LENGTH_MAX = 100;

export const valueOf = async (given: string, io: CliIo): Promise<unknown> =>
  parseArgument((await argumentOf(given, io)) ?? '');

export const jsonOf = (value: unknown, indent?: number): string =>
  JSON.stringify(toJson(value), undefined, indent);

/** For a table, where one long value would widen every row. */
export const cellOf = (value: unknown): string | undefined => {
  if (value === undefined) return undefined;
  const text = jsonOf(value);
  return text.length > CELL_LENGTH_MAX ? `${text.slice(0, CELL_LENGTH_MAX)}…` : text;
};

/** Prints the answer with `--json`, and else the text. */
export const print = (answer: object, text: string, { json }: CallFlags, io: CliIo): void =>
  io.out(json ? `${jsonOf(answer)}\n` : text);

/** Prints a rejection as `gaios call` does, and returns the error that ends the command. */
export const rejected = (code: string, why: string, { json }: CallFlags, io: CliIo): CliError => {
  if (json) io.out(`${jsonOf({ rejection: { code } })}\n`);
  else io.err(`rejected: ${code}: ${printable(why)}\n`);
  return new CliError('', { exit: 'rejected' });
};
