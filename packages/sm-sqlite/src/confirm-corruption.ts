/**
 * SQLite may report SQLITE_CORRUPT for a database that it merely could not read, and hides the EIO of the system. So a
 * database counts as damaged only if its files can be read to the end and SQLite reports the same again.
 *
 * This check is impossible while a database is in use: the file may be large, and closing a second descriptor would
 * drop SQLite's locks. In this case SQLITE_CORRUPT counts as an error of the disk (errors.ts).
 */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { GaiosError } from '@gaios/sm-base';

import { codeOf, messageOf, toGaiosError, type Facts } from './errors.ts';

const PIECE_BYTES = 2 ** 20;

/** `attempt` opens the database, and closes it before it throws. @throws GaiosError, or the first error of `attempt` */
export const confirmCorruption = <T>(path: string, facts: Facts, attempt: () => T): T => {
  try {
    return attempt();
  } catch (error) {
    if (!isCalledCorrupt(error)) throw error;
  }
  try {
    for (const each of [path, `${path}-wal`]) readThrough(each);
    return attempt();
  } catch (error) {
    if (!isCalledCorrupt(error)) throw toGaiosError(error, 'STORAGE_IO', facts);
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
 * Does the same for a possibly large copy that is not in use. Rejects with the system's error if the file is
 * unreadable.
 */
export const verifyTwice = async (path: string, attempt: () => Promise<Verdict>): Promise<Verdict> => {
  const first = await attempt();
  if (first.verdict === 'ok') return first;
  const handle = await open(path, 'r');
  try {
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    while ((await handle.read(piece)).bytesRead > 0);
  } finally {
    await handle.close();
  }
  return attempt();
};

const readThrough = (path: string): void => {
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return;
  const descriptor = openSync(path, 'r');
  try {
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    while (readSync(descriptor, piece) > 0);
  } finally {
    closeSync(descriptor);
  }
};

/** Looks at the error itself and at its cause, since it may already be converted to a `GaiosError`. */
const isCalledCorrupt = (error: unknown): boolean => {
  const cause: unknown = error instanceof Error ? error.cause : undefined;
  return [error, cause].some((each) => codeOf(each) === 'SQLITE_CORRUPT');
};
