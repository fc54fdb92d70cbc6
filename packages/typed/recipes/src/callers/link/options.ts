/** Checks what the recipes are given, which in plain JavaScript may be anything. The machines check the values they get. */

import type { CallError, MachineCallOptions } from '@gaios/handles/internal';
import { failure } from './errors.ts';

/** A timer with a longer delay fires at once. */
export const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export const invalid = (detail: string): CallError => failure('INVALID_ARGUMENT', detail);

/** @throws CallError INVALID_ARGUMENT */
export const checkText = (what: string, value: unknown): void => {
  if (typeof value !== 'string') throw invalid(`${what} must be a string`);
};

/**
 * A misspelt `ttlMs`, or a number in place of the options, must not be ignored.
 * @throws CallError INVALID_ARGUMENT
 */
export const checked = <Options extends object>(
  options: Options,
  ...known: (keyof Options & string)[]
): Options => {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw invalid(`options must be an object; there are ${known.join(', ')}`);
  if ('aborted' in options) throw invalid('pass a signal as { signal }');
  const unknown = Object.keys(options).find((name) => !(known as string[]).includes(name));
  if (unknown !== undefined)
    throw invalid(
      `"${unknown.slice(0, 80).replace(/[^ -~]/g, '?')}" is not an option; the options are ${known.join(', ')}`,
    );
  const { signal, timeoutMs = 1 } = options as MachineCallOptions;
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw invalid('signal must be an AbortSignal');
  if (!(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS))
    throw invalid(`timeoutMs must be a number from 1 to ${TIMEOUT_MAX_MS}`);
  return options;
};

/** The options of every call. */
export const CALL = ['timeoutMs', 'signal'] as const;
/** Those of a call that is one command. */
export const COMMAND = [...CALL, 'idempotencyKey'] as const;

export interface PageOptions extends MachineCallOptions {
  /** The last key or name of the page before. */
  readonly after?: string | undefined;
  /** Default and at most 1,000. A page with large values has fewer. */
  readonly limit?: number | undefined;
}

/** The argument of a view that lists a prefix, and the options of its call. */
export const pageCall = (
  prefix: string,
  options: PageOptions,
): [Pick<PageOptions, 'after' | 'limit'> & { prefix: string }, MachineCallOptions] => {
  const { after, limit, ...call } = checked(options, 'after', 'limit', ...CALL);
  return [{ prefix, after, limit }, call];
};
