/** The types of commands and their handlers, and `runCommand`, which finds and runs a command. */

import type { NodeApi } from 'gaios';

import { CommandFailure } from '../store/failures.ts';
import type { Lanes } from '../store/lanes.ts';
import type { ReadLevel, ReadMode } from '../store/read-level.ts';
import { ErrorReply, type Reply } from '../resp/reply.ts';
import type { Asker, Store } from '../store/store.ts';

/** A connection, as commands and CLIENT LIST see it. */
export interface Client {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAtMs: number;
  readonly lanes: Lanes;
  readonly reads: ReadMode;
  name: string;
  libName: string;
  libVersion: string;
  lastCommand: string;
  lastCommandAtMs: number;
  /** Closes the connection after the replies to all earlier commands. */
  quit(): void;
}

/** The server, as commands see it. */
export interface ServerContext {
  readonly node: NodeApi;
  readonly store: Store;
  readonly now: () => number;
  readonly startedAtMs: number;
  readonly respPort: number;
  /** The largest value that the node accepts, bytes. */
  readonly operationBytesMax: number;
  readonly clients: ReadonlyMap<number, Client>;
  /** The default read level of connections. */
  readonly readLevel: ReadLevel;
  /** Whether the server supports the level `lease`. */
  readonly leaseReads: boolean;
  readonly stats: { connections: number; commands: number };
}

export interface Call extends Asker {
  /** The words of the command. The first one is its name, as the client wrote it. */
  readonly args: readonly Buffer[];
  readonly client: Client;
  readonly server: ServerContext;
  /** On the clock of `server.now`. */
  readonly arrivedAtMs: number;
}

/** A handler may return undefined and have the store answer the call later. That saves most commands a promise. */
export type Handler = (call: Call) => Reply | Promise<Reply> | undefined;

export interface Subcommand {
  /** Number of words, as in Redis: a negative number is a minimum. */
  readonly arity: number;
  readonly run: Handler;
}

export interface Command extends Subcommand {
  readonly name: string;
  readonly flags: readonly string[];
  /**
   * Position of the first key, position of the last key (from the end if negative), and step. All 0 if there are no
   * keys.
   */
  readonly keys: readonly [number, number, number];
  readonly group: 'string' | 'generic' | 'server' | 'connection';
  readonly summary: string;
  readonly subcommands?: Readonly<Record<string, Subcommand>>;
}

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');

export const text = (bytes: Buffer | undefined): string => bytes?.toString('latin1') ?? '';
export const lower = (bytes: Buffer | undefined): string => text(bytes).toLowerCase();

const arityFits = (arity: number, words: number): boolean => (arity < 0 ? words >= -arity : words === arity);

const wrongArity = (name: string): ErrorReply =>
  new ErrorReply(`ERR wrong number of arguments for '${name}' command`);

/** Redis quotes the arguments of an unknown command up to this many characters. */
const QUOTED_MAX = 128;

const unknownCommand = (args: readonly Buffer[]): ErrorReply => {
  let quoted = '';
  for (const arg of args.slice(1)) {
    if (quoted.length >= QUOTED_MAX) break;
    quoted += `'${text(arg.subarray(0, QUOTED_MAX - quoted.length))}' `;
  }
  const name = text(args[0]?.subarray(0, QUOTED_MAX));
  return new ErrorReply(`ERR unknown command '${name}', with args beginning with: ${quoted}`);
};

const subcommandOf = (
  command: Command,
  args: readonly Buffer[],
): { name: string; found: Subcommand } | ErrorReply => {
  const found =
    Object.hasOwn(command.subcommands ?? {}, lower(args[1])) && command.subcommands?.[lower(args[1])];
  if (found) return { name: `${command.name}|${lower(args[1])}`, found };
  const word = text(args[1]?.subarray(0, QUOTED_MAX));
  return new ErrorReply(`ERR unknown subcommand '${word}'. Try ${command.name.toUpperCase()} HELP.`);
};

const find = (
  table: ReadonlyMap<string, Command>,
  args: readonly Buffer[],
): { name: string; found: Subcommand } | ErrorReply => {
  const command = table.get(lower(args[0]));
  if (command === undefined) return unknownCommand(args);
  const { name } = command;
  if (!arityFits(command.arity, args.length)) return wrongArity(name);
  if (command.subcommands === undefined || args.length === 1) return { name, found: command };
  const subcommand = subcommandOf(command, args);
  if (subcommand instanceof ErrorReply || arityFits(subcommand.found.arity, args.length)) return subcommand;
  return wrongArity(subcommand.name);
};

/** Finds the command, runs it, and answers the call. Never throws. */
export const runCommand = (table: ReadonlyMap<string, Command>, call: Call): void => {
  const command = find(table, call.args);
  if (command instanceof ErrorReply) return call.answer(command);
  call.client.lastCommand = command.name;
  try {
    const reply = command.found.run(call);
    if (reply instanceof Promise) {
      void reply.then(
        (value) => call.answer(value),
        (error: unknown) => call.fail(error),
      );
    } else if (reply !== undefined) call.answer(reply);
  } catch (error) {
    call.fail(error);
  }
};

export const replyOf = (error: unknown): ErrorReply =>
  error instanceof CommandFailure ? error.reply : new ErrorReply(`ERR internal error: ${String(error)}`);
