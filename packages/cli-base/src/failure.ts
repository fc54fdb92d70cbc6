/** Failures of a command: an exit code for scripts, and a message for people. */

import { getSystemErrorMap } from 'node:util';
import { GaiosError, printable } from '@gaios/sm-base';
import { ReplayError } from '@gaios/backups/util/internal';
import type { CliIo } from './io.ts';

export const exitCodes = {
  ok: 0,
  /** The command was refused or failed; `code` of the error says why. */
  failed: 1,
  /** The command line is invalid; nothing was done. */
  usage: 2,
  /** No node could be reached. */
  unreachable: 3,
  /** The machine has rejected the call, which the command has already said. */
  rejected: 4,
  /** A machine's command may have been executed. */
  unknown: 5,
  /** `gaios lock`: the lock was not free in time. Few programs use this code and the next. */
  notAcquired: 75,
  /** `gaios lock`: the lock was lost while the program ran. */
  lockLost: 76,
  /** `gaios lock`: the program cannot be started. This code and the next are the shell's. */
  cannotRun: 126,
  notFound: 127,
  /** Ctrl-C or SIGTERM; 130 is the shell's convention. */
  interrupted: 130,
} as const;

/** `told`: the command failed, and its normal output has already said why. */
export type ExitName = keyof typeof exitCodes | 'told';

export interface CliErrorOptions {
  readonly exit?: ExitName;
  /** The code of the underlying `GaiosError`, if there is one. */
  readonly code?: string;
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly outcome?: string;
  readonly cause?: unknown;
}

/** An expected failure: the user sees its message, without a stack trace. */
export class CliError extends Error {
  readonly exit: ExitName;
  readonly code: string | undefined;
  readonly facts: Readonly<Record<string, unknown>>;
  readonly outcome: string | undefined;

  constructor(message: string, options: CliErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'CliError';
    this.exit = options.exit ?? 'failed';
    this.code = options.code;
    this.facts = options.facts ?? {};
    this.outcome = options.outcome;
  }
}

/** A node has done nothing, because its version of Gaios does not know the request. */
export class TooOldError extends CliError {
  constructor(address: string, path: string) {
    super(`${address} runs an older release that does not have ${path}: upgrade that node`);
  }
}

/** A request has ended without its result, because of Ctrl-C or a lost connection. */
export class CutOffError extends CliError {
  /** The message without its advice, for a command that has better advice. */
  readonly what: string;

  constructor(what: string, cause: unknown) {
    super(`${what}. Check the state with \`gaios status\`, and repeat the command`, { cause });
    this.what = what;
  }
}

export const usageError = (message: string, cause?: unknown): CliError =>
  new CliError(message, { exit: 'usage', cause });

/** The error for a failure that the output already shows. After JSON, it prints no message. */
export const reported = ({ json }: { readonly json?: true }, message: string): CliError =>
  json ? new CliError('', { exit: 'told' }) : new CliError(message);

/**
 * The error for a file with credentials that cannot be read. The message of Node.js would quote the path, which may be
 * the secret itself, given by mistake.
 */
export const unreadable = (what: string, cause: unknown): CliError => {
  const { errno = 0, code = 'the file cannot be read' } = cause as NodeJS.ErrnoException;
  const why = getSystemErrorMap().get(errno)?.join(': ') ?? code;
  return usageError(`${what}: ${why}; give the path of a readable file`);
};

/** A program that the command has run has failed, and its exit code becomes that of the command. */
export class ProgramFailure extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`the program has ended with the exit code ${exitCode}`);
    this.exitCode = exitCode;
  }
}

/** Prints the error, as JSON if `json` is set, and returns the exit code. */
export const tellFailure = (error: unknown, io: CliIo, json: boolean): number => {
  if (error instanceof ProgramFailure) return error.exitCode;
  const failure = asCliError(error);
  const exit = io.signal.aborted && failure.exit === 'failed' ? 'interrupted' : failure.exit;
  const { message, code, facts, outcome } = failure;
  if (exit === 'told') return exitCodes.failed;
  if (exit === 'rejected') return exitCodes.rejected;
  if (json) {
    io.out(
      `${JSON.stringify({ error: { ...(code && { code }), message, facts, ...(outcome && { outcome }) } })}\n`,
    );
  } else {
    // An error with a code may quote a state machine or a file. Only the command's own messages have several lines.
    io.err(`error: ${code === undefined ? message : printable(`${code}: ${message}`)}${factsLine(facts)}\n`);
  }
  return exitCodes[exit];
};

const asCliError = (error: unknown): CliError => {
  if (error instanceof CliError) return error;
  if (error instanceof ReplayError) {
    const { message, isUsage, facts, cause } = error;
    return new CliError(message, { exit: isUsage ? 'usage' : 'failed', facts, cause });
  }
  if (error instanceof GaiosError) {
    const { code, facts, outcome, message } = error;
    return new CliError(message, {
      code,
      facts,
      cause: error,
      ...(outcome === undefined ? {} : { outcome }),
    });
  }
  if (error instanceof Error && error.name === 'AbortError') return new CliError('interrupted');
  // This is a bug in Gaios, so print the whole stack trace.
  return new CliError(error instanceof Error ? (error.stack ?? error.message) : String(error), {
    cause: error,
  });
};

/** Longer facts appear only with `--json`. */
const FACT_LENGTH_MAX = 60;

const factsLine = (facts: Readonly<Record<string, unknown>>): string => {
  const parts = Object.entries(facts)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .filter(({ length }) => length <= FACT_LENGTH_MAX);
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
};
