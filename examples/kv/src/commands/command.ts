/** The types of commands and their handlers, and `runCommand`, which finds and runs a command. */

import type { NodeApi } from 'gaios/engine';

import { ARGUMENT_OVERHEAD_BYTES, TRANSACTION_BYTES_MAX } from '../resp/limits.ts';
import { CommandFailure } from '../store/failures.ts';
import type { Lanes } from '../store/lanes.ts';
import type { ReadLevel, ReadMode } from '../store/read-level.ts';
import { ErrorReply, type Protocol, type Reply } from '../resp/reply.ts';
import type { Asker, CommandStore } from '../store/store.ts';

/** The commands of a connection between MULTI and EXEC. */
export interface Multi {
  readonly queued: { readonly command: Command; readonly run: Handler; readonly args: readonly Buffer[] }[];
  /** Memory that they use. */
  bytes: number;
  /** One was refused, so EXEC will execute none. */
  isAborted: boolean;
}

/** A connection, as commands and CLIENT LIST see it. */
export interface Client {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAtMs: number;
  readonly lanes: Lanes;
  readonly reads: ReadMode;
  protocol: Protocol;
  isAuthenticated: boolean;
  multi: Multi | undefined;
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
  readonly store: CommandStore;
  readonly now: () => number;
  readonly startedAtMs: number;
  readonly respHost: string;
  readonly respPort: number;
  readonly password: string | undefined;
  /** The largest value that the node accepts, bytes. */
  readonly operationBytesMax: number;
  readonly clients: ReadonlyMap<number, Client>;
  /** The default read level of connections. */
  readonly readLevel: ReadLevel;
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
  /** As in Redis. `no_auth` allows the command before AUTH, and `no_multi` refuses it after MULTI. */
  readonly flags: readonly string[];
  /**
   * Position of the first key, position of the last key (from the end if negative), and step. All 0 if there are no
   * keys.
   */
  readonly keys: readonly [number, number, number];
  readonly group: 'string' | 'generic' | 'server' | 'connection' | 'transactions';
  readonly summary: string;
  readonly subcommands?: Readonly<Record<string, Subcommand>>;
}

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');

export const text = (bytes: Buffer | undefined): string => bytes?.toString('latin1') ?? '';
export const lower = (bytes: Buffer | undefined): string => text(bytes).toLowerCase();

const arityFits = (arity: number, words: number): boolean => (arity < 0 ? words >= -arity : words === arity);

export const wrongArity = (name: string): ErrorReply =>
  new ErrorReply(`ERR wrong number of arguments for '${name}' command`);

export const keysOf = (command: Command, words: readonly Buffer[]): Buffer[] => {
  const [first, last, step] = command.keys;
  const end = last < 0 ? words.length + last : last;
  return first === 0 ? [] : words.filter((_, at) => at >= first && at <= end && (at - first) % step === 0);
};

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

interface Found {
  /** With that of the subcommand, if there is one. */
  readonly name: string;
  readonly command: Command;
  readonly found: Subcommand;
}

const subcommandOf = (command: Command, args: readonly Buffer[]): Found | ErrorReply => {
  const found =
    Object.hasOwn(command.subcommands ?? {}, lower(args[1])) && command.subcommands?.[lower(args[1])];
  if (found) return { name: `${command.name}|${lower(args[1])}`, command, found };
  const word = text(args[1]?.subarray(0, QUOTED_MAX));
  return new ErrorReply(`ERR unknown subcommand '${word}'. Try ${command.name.toUpperCase()} HELP.`);
};

const find = (table: ReadonlyMap<string, Command>, args: readonly Buffer[]): Found | ErrorReply => {
  const command = table.get(lower(args[0]));
  if (command === undefined) return unknownCommand(args);
  const { name } = command;
  if (!arityFits(command.arity, args.length)) return wrongArity(name);
  if (command.subcommands === undefined || args.length === 1) return { name, command, found: command };
  const subcommand = subcommandOf(command, args);
  if (subcommand instanceof ErrorReply || arityFits(subcommand.found.arity, args.length)) return subcommand;
  return wrongArity(subcommand.name);
};

/** Finds the command, runs it, and answers the call. Never throws. */
export const runCommand = (table: ReadonlyMap<string, Command>, call: Call): void => {
  const { client } = call;
  const named = find(table, call.args);
  if (named instanceof ErrorReply) return call.answer(abort(client.multi, named));
  const { command } = named;
  client.lastCommand = named.name;
  if (!client.isAuthenticated && !command.flags.includes('no_auth')) return call.answer(NO_AUTH);
  if (client.multi === undefined || NOT_QUEUED.has(command.name)) runHandler(named.found.run, call);
  else call.answer(enqueue(client.multi, named, call.args));
};

const NO_AUTH = new ErrorReply('NOAUTH Authentication required.');
const NOT_IN_MULTI = new ErrorReply('ERR Command not allowed inside a transaction');
const MULTI_TOO_LARGE = new ErrorReply(`ERR the transaction is larger than ${TRANSACTION_BYTES_MAX} bytes`);
const NOT_QUEUED = new Set(['multi', 'exec', 'discard', 'watch', 'quit']);

const abort = (multi: Multi | undefined, error: ErrorReply): ErrorReply => {
  if (multi !== undefined) multi.isAborted = true;
  return error;
};

const enqueue = (multi: Multi, { command, found }: Found, args: readonly Buffer[]): Reply => {
  if (command.flags.includes('no_multi')) return abort(multi, NOT_IN_MULTI);
  const bytes = args.reduce((sum, { length }) => sum + length + ARGUMENT_OVERHEAD_BYTES, multi.bytes);
  if (bytes > TRANSACTION_BYTES_MAX) return abort(multi, MULTI_TOO_LARGE);
  multi.bytes = bytes;
  // Copies, because an argument retains the whole chunk in which it arrived.
  multi.queued.push({ command, run: found.run, args: args.map((each) => Buffer.from(each)) });
  return 'QUEUED';
};

/** Runs a handler, and answers the call. Never throws. */
export const runHandler = (run: Handler, call: Call): void => {
  try {
    const reply = run(call);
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
