/**
 * When a machine's database counts as damaged: only if its files can be read to the end, and SQLite reports corruption
 * again (`confirmCorruption` of the log's storage says why).
 *
 * This check is impossible while a database is in use: the file may be large, and closing a second descriptor would
 * drop SQLite's locks. In this case SQLITE_CORRUPT counts as an error of the disk (errors.ts).
 */

import { createReadStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { GaiosError } from '@gaios/sm-base';
import { checkFiles, confirmCorruption } from '@gaios/storage-sqlite';

import { codeOf, messageOf, toGaiosError, type Facts } from '../base/errors.ts';

/** `attempt` opens the database, and closes it before it throws. @throws GaiosError */
export const openUnlessDamaged = <T>(path: string, facts: Facts, attempt: () => T): T => {
  try {
    return confirmCorruption(() => checkFiles([path, `${path}-wal`]), attempt);
  } catch (error) {
    const cause: unknown = error instanceof Error ? error.cause : undefined;
    if (![error, cause].some((each) => codeOf(each) === 'SQLITE_CORRUPT'))
      throw toGaiosError(error, 'STORAGE_IO', facts);
    throw new GaiosError('STORAGE_DAMAGED', messageOf(error), { facts, cause: error });
  }
};

/** The result of checking the pages: `ok`, or the first fault, which may be an unreadable page. */
export interface Verdict {
  readonly verdict?: string;
  readonly code?: string;
  readonly message?: string;
}

/**
 * Does the same for a possibly large copy that is not in use, without blocking the event loop. Rejects with the system's
 * error if the file is unreadable.
 */
export const verifyTwice = async (path: string, attempt: () => Promise<Verdict>): Promise<Verdict> => {
  const first = await attempt();
  if (first.verdict === 'ok') return first;
  await finished(createReadStream(path, { highWaterMark: 2 ** 20 }).resume());
  return attempt();
};
