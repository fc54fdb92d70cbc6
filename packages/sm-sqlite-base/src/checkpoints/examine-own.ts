/** The part of an examination that needs the codec, and so runs on this thread: what Gaios keeps in a database. */

import { setImmediate as nextTurn } from 'node:timers/promises';

import { readingFile } from '../base/read-only.ts';
import { damageOfPosition } from '../database/position.ts';
import type { TypedDatabase } from '../sql/rules.ts';

/** The pages of the file must be sound. Rejects with SQLite's error, or the reason of the signal. */
export const examineOwnTables = async (
  path: string,
  { decodesRows, typed }: { readonly decodesRows: boolean; readonly typed: TypedDatabase | undefined },
  signal: AbortSignal | undefined,
): Promise<string | undefined> => {
  const steps = readingFile(path, function* (raw) {
    const found = damageOfPosition(raw) ?? typed?.damageOfHeader(raw);
    return found ?? (decodesRows && typed !== undefined ? yield* typed.damageOfRows(raw) : undefined);
  });
  return inTurns(steps, signal);
};

/** Runs the steps, each in a turn of its own. */
export const inTurns = async <T>(
  steps: Generator<unknown, T>,
  signal: AbortSignal | undefined,
): Promise<T> => {
  for (;;) {
    const step = signal?.aborted === true ? steps.throw(signal.reason) : steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
};
