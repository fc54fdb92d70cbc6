/** Turns a received checkpoint into a database that can be opened. It is copied to a side file and checked there. */

import { constants } from 'node:fs';
import { copyFile, lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { GaiosError, type Slices } from '@gaios/sm-base';

import { openConnection, type OpeningOptions } from '../database/connection.ts';
import { codeOf, messageOf, toGaiosError, type Facts } from '../base/errors.ts';
import { withProgress } from '../base/progress.ts';
import { checkRoom } from '../base/room.ts';
import { CHECKPOINT_FILE, removeDatabase, syncPath, type MachineFolder } from '../database/folder.ts';
import { examineAnyDatabase } from './examine.ts';

/** A step that is slower than this no longer counts as progress, since its disk may hang. */
const BYTES_PER_MS_MIN = 1_000;

export interface Received {
  readonly directory: string;
  readonly files: readonly string[];
  readonly instanceId: number;
  /** The cluster version of the group at that instance, if it is known. */
  readonly clusterVersion?: number | undefined;
}

/**
 * Prepares `folder.incoming`: a synced database of this state machine at the given instance, with the steps that wait
 * for no version, and without a write-ahead log. Rejects with `MACHINE_CHECKPOINT_REFUSED` (see `facts.reason`),
 * `MACHINE_DATABASE_FOREIGN`, `MACHINE_DATABASE_NEWER`, `MACHINE_SCHEMA_FAILED`, `STORAGE_FULL` or `STORAGE_IO`, and
 * removes the file in this case.
 */
export const prepareIncoming = async (
  folder: MachineFolder,
  received: Received,
  options: OpeningOptions,
  slices?: Slices,
): Promise<void> => {
  const facts = { ...options.owner, directory: received.directory, instanceId: received.instanceId };
  const { incoming } = folder;
  try {
    await removeDatabase(incoming);
    const { source, size } = await fileOf(received, facts);
    const step = (work: Promise<void>): Promise<void> => withProgress(work, slices, size / BYTES_PER_MS_MIN);
    await step(copyIn(source, incoming, size));
    await step(verifyPages(incoming, facts));
    // Otherwise SQLite might sync the whole copy on the node's thread.
    await step(syncPath(incoming));
    checkInstance(incoming, received, options, facts);
    await syncPath(incoming);
  } catch (error) {
    await removeDatabase(incoming).catch(() => undefined);
    // Another attempt with the same checkpoint would fail in the same way.
    if (codeOf(error) === 'STORAGE_DAMAGED') throw refused('damaged', messageOf(error), facts);
    throw toGaiosError(error, 'STORAGE_IO', facts);
  }
};

const fileOf = async (
  { directory, files }: Received,
  facts: Facts,
): Promise<{ source: string; size: number }> => {
  const [file] = files;
  if (files.length !== 1 || file !== CHECKPOINT_FILE) {
    const detail = `the checkpoint contains ${files.join(', ') || 'no files'}, instead of ${CHECKPOINT_FILE}, so it was made by another kind of state machine`;
    throw refused('files', detail, facts);
  }
  const source = join(directory, file);
  const stats = await lstat(source);
  if (!stats.isFile()) throw refused('files', `${file} is not a regular file`, facts);
  return { source, size: stats.size };
};

const copyIn = async (source: string, incoming: string, size: number): Promise<void> => {
  await copyFile(source, incoming, constants.COPYFILE_FICLONE_FORCE).catch(async () => {
    await checkRoom(incoming, size, 'loading the checkpoint');
    await copyFile(source, incoming);
  });
};

/** Opens the database like the state machine does, which also checks its owner and migrates the schema. */
const checkInstance = (
  path: string,
  { instanceId, clusterVersion }: Received,
  options: OpeningOptions,
  facts: Facts,
): void => {
  const { raw, writes } = openConnection(path, { ...options, mustExist: true, rounds: clusterVersion === 1 });
  try {
    const found = writes.transactions.position.completeUpTo;
    if (found !== instanceId) {
      const detail = `the checkpoint is of instance ${found} instead of ${instanceId}`;
      throw refused('instance', detail, { ...facts, found });
    }
    // Moves the changes of the migrations into the file. `close` would do this, too, but would not report a full disk.
    raw.pragma('wal_checkpoint(TRUNCATE)');
  } finally {
    raw.close();
  }
};

const verifyPages = async (path: string, facts: Facts): Promise<void> => {
  const damage = await examineAnyDatabase(path);
  if (damage !== undefined) throw refused('damaged', damage, facts);
};

const refused = (reason: 'files' | 'damaged' | 'instance', detail: string, facts: Facts): GaiosError =>
  new GaiosError('MACHINE_CHECKPOINT_REFUSED', detail, { facts: { ...facts, reason } });
