/** The part of an examination that needs the codec, and so runs on this thread: what Gaios keeps in a database. */

import { setImmediate as nextTurn } from 'node:timers/promises';

import { readingFile } from '../base/read-only.ts';
import { damageOfPosition } from '../database/position.ts';
import { damageOfHeader, damageOfRows, undecodableValue } from '../tables/own-damage.ts';

/** The pages of the file must be sound. Rejects with SQLite's error, or the reason of the signal. */
export const examineOwnTables = async (
  path: string,
  decodesRows: boolean,
  signal: AbortSignal | undefined,
): Promise<string | undefined> => {
  const steps = readingFile(path, function* (raw) {
    const found = damageOfPosition(raw) ?? damageOfHeader(raw);
    return found ?? (decodesRows ? yield* damageOfRows(raw) : undefined);
  });
  return inTurns(steps, signal);
};

/** Describes a reply, event or payload that cannot be decoded. Rejects as `examineOwnTables` does. */
export const findUndecodable = (path: string, signal: AbortSignal | undefined): Promise<string | undefined> =>
  inTurns(readingFile(path, undecodableValue), signal);

const inTurns = async <T>(steps: Generator<unknown, T>, signal: AbortSignal | undefined): Promise<T> => {
  for (;;) {
    const step = signal?.aborted === true ? steps.throw(signal.reason) : steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
};
