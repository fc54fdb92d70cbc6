/** The part of an examination that needs the codec, and so runs on this thread: what Gaios keeps in a database. */

import { setImmediate as nextTurn } from 'node:timers/promises';

import { readingFile } from '../base/read-only.ts';
import { damageOfPosition } from '../database/position.ts';
import { damageOfHeader, damageOfRows } from '../tables/own-damage.ts';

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
  for (;;) {
    const step = signal?.aborted === true ? steps.throw(signal.reason) : steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
};
