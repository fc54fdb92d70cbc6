/** Checks what the recipes are given, which in plain JavaScript may be anything. The machines check the values they get. */

import { CallError, GaiosError, type MachineCallOptions } from '@gaios/machine/caller';

/** A timer with a longer delay fires at once. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export const invalid = (detail: string): CallError =>
  new CallError(new GaiosError('INVALID_ARGUMENT', detail), 'not-executed');

/** @throws CallError INVALID_ARGUMENT */
export const checkText = (what: string, value: unknown): void => {
  if (typeof value !== 'string') throw invalid(`${what} must be a string`);
};

/**
 * A misspelt `ttlMs`, or a number in place of the options, must not be ignored.
 * @throws CallError INVALID_ARGUMENT
 */
export const checked = <Options extends MachineCallOptions>(
  options: Options,
  ...known: (keyof Options & string)[]
): Options => {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw invalid(`options must be an object; there are ${known.join(', ')}`);
  if ('aborted' in options) throw invalid('pass a signal as { signal }');
  const unknown = Object.keys(options).find((name) => !(known as string[]).includes(name));
  if (unknown !== undefined)
    throw invalid(
      `"${unknown.slice(0, 80).replace(/[^ -~]/g, '?')}" is no option; there are ${known.join(', ')}`,
    );
  const { signal, timeoutMs = 1 } = options;
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw invalid('signal must be an AbortSignal');
  if (!(typeof timeoutMs === 'number' && timeoutMs >= 1 && timeoutMs <= TIMEOUT_MAX_MS))
    throw invalid(`timeoutMs must be a number from 1 to ${TIMEOUT_MAX_MS}`);
  return options;
};

/** The options of every call. */
export const CALL = ['timeoutMs', 'signal'] as const;
