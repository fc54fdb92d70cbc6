/** Looks for damage in the pages and indexes of a database that nobody writes, such as that of a checkpoint. */

import { open } from 'node:fs/promises';
import { GaiosError, printable } from '@gaios/sm-base';

import { toGaiosError } from '../base/errors.ts';
import { PAGE_BYTES } from '../base/settings.ts';
import { verifyTwice, type Verdict } from '../database/damage.ts';
import { APPLICATION_ID, FORMAT } from '../database/schema.ts';
import { inThread, readInThread } from '../database/thread.ts';
import type { TypedDatabase } from '../sql/rules.ts';
import { EXAMINATION, OWN_FUNCTIONS } from './examination.ts';
import { examineOwnTables } from './examine-own.ts';
import { CHECKPOINT_FILE } from '../database/folder.ts';

/**
 * Matches the errors with which SQLite could not read the file at all. Any other error comes from what is in the file.
 */
const COULD_NOT_LOOK =
  /^(SQLITE_(IOERR|CANTOPEN|FULL|NOMEM|BUSY|LOCKED|PERM|PROTOCOL|READONLY)|E[A-Z_]+$|unknown$)/;

const DESCRIPTION_LENGTH_MAX = 200;

export interface ExamineOptions {
  /** What a load will demand of the database. */
  readonly expected?: { readonly groupIdx: number; readonly smId: number; readonly instanceId: number };
  /** Whether to also decode the rows in the tables of Gaios, which a load does not do. */
  readonly decodesRows?: boolean;
  /** Finds damage in the tables of a typed machine. */
  readonly typed?: TypedDatabase | undefined;
  /** Aborts the examination, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Resolves with a description of the damage, or undefined if there is none. Nothing that SQL can do to a database is
 * damage. A changed value that no index covers cannot be noticed. The file stays as it is, and others may read it, too.
 * Rejects with `STORAGE_IO` or `STORAGE_FULL` if the file could not be read.
 */
export const examineDatabase = (path: string, options?: ExamineOptions): Promise<string | undefined> =>
  examine(path, true, options);

/** Accepts a database that Gaios did not create, for a caller that has a better error for that. */
export const examineAnyDatabase = (path: string): Promise<string | undefined> => examine(path, false);

/**
 * Whether a file with this first page is the database of a `SqliteStateMachine`, even a damaged one, and not a file that
 * a user's own machine has given the same name. A checkpoint sets some fields even in a page of zeros (pin.ts).
 */
export const isMachineDatabase = (page: Buffer): boolean =>
  page.length === PAGE_BYTES &&
  (page.readUInt32BE(68) === APPLICATION_ID ||
    page.includes('CREATE TABLE gaios_machine') ||
    (page[27] === 1 && page[99] === 1 && page.every((byte, at) => byte === 0 || at < 100)));

/** Whether the file of a checkpoint with this name and first page is the database of a `SqliteStateMachine`. */
export const isDatabase = (name: string, page: Buffer): boolean =>
  name === CHECKPOINT_FILE && isMachineDatabase(page);

/** Builds all indexes anew from their tables. Rejects with `CHECKPOINT_DAMAGED` or `STORAGE_…`. */
export const rebuildIndexes = async (path: string): Promise<void> => {
  const { code, message } = await inThread(path, `${OWN_FUNCTIONS} database.exec('REINDEX');`);
  if (code === undefined) return;
  if (COULD_NOT_LOOK.test(code))
    throw toGaiosError(Object.assign(new Error(message), { code }), 'STORAGE_IO', {});
  throw new GaiosError('CHECKPOINT_DAMAGED', `its indexes cannot be rebuilt: ${message}. Use another backup`);
};

const examine = async (
  path: string,
  mustBeOurs: boolean,
  { expected, decodesRows = false, typed, signal }: ExamineOptions = {},
): Promise<string | undefined> => {
  const row = expected && [FORMAT, expected.groupIdx, expected.smId, expected.instanceId].join();
  const look = async (): Promise<Verdict> => {
    const verdict = await checkHeader(path, mustBeOurs);
    return verdict === undefined ? readInThread(path, EXAMINATION, row, signal) : { verdict };
  };
  try {
    const { verdict, code = '', message = '' } = await verifyTwice(path, look);
    if (verdict === 'ok')
      return mustBeOurs ? await examineOwnTables(path, { decodesRows, typed }, signal) : undefined;
    if (COULD_NOT_LOOK.test(code)) throw Object.assign(new Error(message), { code });
    const lines = (verdict ?? message).replace('*** in database main ***\n', '').split('\n');
    return printable(lines.slice(0, 2).join('; ').slice(0, DESCRIPTION_LENGTH_MAX));
  } catch (error) {
    signal?.throwIfAborted();
    const failure = toGaiosError(error, 'STORAGE_IO', { path });
    const isLocked = Reflect.get(failure, 'code') === 'STORAGE_LOCKED';
    throw isLocked ? toGaiosError(new Error(failure.message), 'STORAGE_IO', { path }) : failure;
  }
};

/** Finds what SQLite would accept: an empty file, a cut within the last page, and a format that it only reads. */
const checkHeader = async (path: string, mustBeOurs: boolean): Promise<string | undefined> => {
  const file = await open(path, 'r');
  try {
    const { size } = await file.stat();
    const header = Buffer.alloc(100);
    for (let at = 0, count = 1; at < header.length && count > 0; at += count)
      count = (await file.read(header, at, header.length - at, at)).bytesRead;
    const isOurs = header.readUInt32BE(68) === APPLICATION_ID;
    if (!isOurs && !mustBeOurs) return undefined;
    if (size === 0) return 'the file is empty';
    if (size % PAGE_BYTES !== 0) return 'the file ends within a page';
    return isOurs && header.readUInt8(18) <= 2 ? undefined : 'the header of the file is not valid';
  } finally {
    await file.close();
  }
};
