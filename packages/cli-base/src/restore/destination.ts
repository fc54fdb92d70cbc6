/** Finds, in the destination of scheduled backups, the log archive and the backup that lead to a point in time. */

import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { GaiosError, printable } from '@gaios/sm-base';
import {
  backupNameOf,
  isS3,
  LogArchive,
  openArchiveStore,
  Pieces,
  PrivateKeys,
} from '@gaios/backups/internal';
import { groupBy } from '@gaios/operations/client/internal';
import { findCheckpoints, type History, type Listed } from '@gaios/backups/restore/internal';
import {
  fetchBackup,
  isArchiveName,
  isListingDenied,
  portsOf,
  wholeBackupsIn,
  type FetchFlags,
} from '../checkpoint/fetch.ts';
import { s3Of } from '../checkpoint/s3-options.ts';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { timeText } from '../table.ts';

export interface FoundHistory extends History {
  /** Lists the destination again. */
  stillHas(backup: Listed): Promise<boolean>;
}

interface Question {
  readonly needsLog: boolean;
  /** The last time that is asked for. */
  readonly untilMs?: number | undefined;
}

interface Cluster {
  readonly archive: LogArchive;
  readonly backups: readonly Listed[];
  readonly pieces: Pieces | undefined;
}

/** Matches the path of one cluster's archive, or of one scheduled backup, inside a destination. */
const INSIDE = /^(.*\/)(?:log-gid(\d+)|([\dT-]+Z-gid\d+-node[\w-]+)(?:\.tar)?)\/?$/;

/**
 * Finds the archive and the backups of one cluster, or returns undefined if there is no archive. `given` is a
 * destination, the archive of one cluster in it, or one of its backups. If it is a backup, the archive is looked for
 * only if `needsLog` is set.
 * @throws GaiosError CHECKPOINT_INCOMPLETE if the archive has lost all its pieces; the errors of the destination
 */
export const findHistory = async (
  given: string,
  { needsLog, untilMs = Infinity }: Question,
  flags: FetchFlags,
  io: CliIo,
): Promise<FoundHistory | undefined> => {
  const [, to = given, gid, name] = INSIDE.exec(isS3(given) ? given : resolve(given)) ?? [];
  if (given === '-' || (name !== undefined && !needsLog)) return undefined;
  if (isS3(to) ? isArchiveName(to) : !(await isFolder(to))) return undefined;
  const [s3, ports] = [s3Of(to, flags, io), portsOf(flags, io)];
  const all = await wholeBackupsIn(to, s3, ports).catch((error: unknown) => {
    if (needsLog || !isListingDenied(to, error)) throw error;
    return [];
  });
  const named = all.filter(
    (each) => (gid ?? `${each.gid}`) === `${each.gid}` && (name ?? backupNameOf(each)) === backupNameOf(each),
  );
  const clusters: Cluster[] = [];
  for (const [each, backups] of groupBy(named, (entry) => entry.gid)) {
    const archive = new LogArchive(openArchiveStore(to, s3, ports), each, {
      decryptWith: new PrivateKeys(flags.decryptWith),
    });
    clusters.push({ archive, backups, pieces: await Pieces.of(archive) });
  }
  if (clusters.every(({ pieces }) => pieces === undefined)) {
    for (const { archive, backups } of clusters)
      if ((await archive.listStarts()).length > 0) throw emptyArchive(archive, backups.at(-1)!);
    return undefined;
  }
  const stillHas: FoundHistory['stillHas'] = async ({ location }) =>
    (await wholeBackupsIn(to, s3, ports)).some((each) => each.location === location);
  return { ...chooseCluster(clusters, to, untilMs, io), stillHas };
};

/** @throws GaiosError STORAGE_IO */
const isFolder = (path: string): Promise<boolean> =>
  stat(path).then(
    (stats) => stats.isDirectory(),
    (cause: NodeJS.ErrnoException) => {
      if (cause.code === 'ENOENT') return false;
      throw new GaiosError('STORAGE_IO', `cannot read ${path}: ${cause.message}`, { cause });
    },
  );

/**
 * The only cluster that has a backup from before `untilMs`. The end of a log does not rule a cluster out: an idle
 * cluster writes nothing, so it looks like one that is gone.
 * @throws CliError if the user has to choose
 */
const chooseCluster = (clusters: readonly Cluster[], to: string, untilMs: number, io: CliIo): History => {
  const [one, other] =
    clusters.length === 1 ? clusters : clusters.filter(({ backups }) => backups[0]!.atMs <= untilMs);
  const several = `${printable(to)} has the backups of ${clusters.length} clusters`;
  if (one?.pieces !== undefined && other === undefined) {
    if (clusters.length > 1)
      io.err(`warning: ${several}. Only those of gid ${one.archive.gid} go back that far\n`);
    return { pieces: one.pieces, backups: one.backups };
  }
  const lines = clusters.map(({ archive, backups, pieces }) =>
    pieces === undefined
      ? backups.at(-1)!.location
      : `${to.replace(/\/?$/, '/')}log-gid${archive.gid}  (${timeText(backups[0]!.atMs)} to ${timeText(pieces.newest.atMs)})`,
  );
  const problem = `${several}. Name one of these in its place:`;
  throw new CliError([problem, ...lines.map((line) => `  ${printable(line)}`)].join('\n'));
};

/** The error for an archive that has recorded the start of a backup, but has no piece. */
const emptyArchive = ({ gid }: LogArchive, { atMs, location }: Listed): GaiosError =>
  new GaiosError(
    'CHECKPOINT_INCOMPLETE',
    `all pieces of the log in log-gid${gid} are missing. The last time that can be restored is ${timeText(atMs)}, ` +
      `by naming the backup ${location} and no time`,
    { facts: { restorableMs: atMs } },
  );

/**
 * Like `fetchBackup`, for a command that reads the log only with `--at`. It warns if the destination also has a log.
 */
export const fetchWithoutLog: typeof fetchBackup = async (given, flags, io, scratch) => {
  const folder = await fetchBackup(given, flags, io, scratch);
  // Errors are ignored, since the backup is usable even if the archive is not.
  const history = await findHistory(given, { needsLog: false }, flags, io).catch(() => {});
  if (history !== undefined)
    io.err(
      `warning: this is the backup alone, but the log goes on until ${timeText(history.pieces.newest.atMs)}. For later data, add --at\n`,
    );
  return folder;
};

/**
 * Like `fetchBackup`, for a place in which `findHistory` has found nothing.
 * @throws GaiosError CHECKPOINT_INCOMPLETE if it is a destination that has lost its log archive
 */
export const fetchUnarchived: typeof fetchBackup = async (given, flags, io, scratch) => {
  let newest: string | undefined;
  const folder = await fetchBackup(given, flags, io, scratch, (location) => (newest = location));
  if (newest === undefined || (await findCheckpoints(folder)).contents?.hasLog !== true) return folder;
  throw lostArchive(given, newest);
};

export const lostArchive = (given: string, newest: string): GaiosError =>
  new GaiosError(
    'CHECKPOINT_INCOMPLETE',
    `the cluster has archived its log, but ${given} has no such archive (a folder named log-gid…). For the backup alone, name ${newest}`,
  );

/** The error for a place in which `findHistory` has found nothing. It says what the place has instead. */
export const noHistory = async (
  given: string,
  flags: FetchFlags,
  io: CliIo,
  advice = '',
): Promise<CliError> => usageError(`${printable(given)} ${await whyNoHistory(given, flags, io)}${advice}`);

const whyNoHistory = async (given: string, flags: FetchFlags, io: CliIo): Promise<string> => {
  const noLog = 'has no log: give the destination of a cluster with the option backups.logEveryMs';
  if (given === '-' || isArchiveName(given)) return noLog;
  const missing = 'does not exist, or is empty: check the name of the destination';
  if (!isS3(given) && !(await isFolder(given))) return (await stat(given).catch(() => {})) ? noLog : missing;
  const names = await openArchiveStore(given, s3Of(given, flags, io), portsOf(flags, io)).list('');
  if (names.length === 0) return missing;
  if (names.some((name) => /^log-gid\d+$|^\d{9}$/.test(name)))
    return 'has a log, but no complete backup from which it continues. The first backup may still be to come: see `gaios status`';
  return noLog;
};
