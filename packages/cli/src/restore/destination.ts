/** Finds, in the destination of scheduled backups, the log archive and the backup that lead to a point in time. */

import { rm, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { GaiosError, printable } from '@gaios/sm-base';
import { backupNameOf, groupBy, isS3, LogArchive, openArchiveStore } from '@gaios/operations/internal';
import type { PieceName } from '@gaios/operations/internal';
import { fetchBackup, portsOf, wholeBackupsIn, type FetchFlags, type Listed } from '../checkpoint/fetch.ts';
import { findCheckpoints, type Found } from '../checkpoint/find.ts';
import { readGroup } from '../checkpoint/read.ts';
import { s3Of } from '../checkpoint/s3-options.ts';
import { CliError, usageError } from '../failure.ts';
import type { CliIo } from '../io.ts';
import { timeText } from '../log/decode.ts';
import { isUpTo, untilOf, type Limits } from './point-in-log.ts';

/** The log archive and the backups that a destination has of one cluster. */
export interface History {
  readonly archive: LogArchive;
  readonly newest: PieceName;
  /** The complete backups, oldest first. There is at least one. */
  readonly backups: readonly Listed[];
}

/** The backup from which a restore begins. */
export interface Start {
  readonly entry: Listed;
  readonly found: Found;
  /** The latest agreed time of its checkpoints. */
  readonly nowMs: number;
}

interface Question {
  readonly needsLog: boolean;
  readonly atMs: number | undefined;
  readonly untilMs?: number | undefined;
}

/** Matches the path of one cluster's archive, or of one scheduled backup, inside a destination. */
const INSIDE = /^(.*\/)(?:log-gid(\d+)|([\dT-]+Z-gid\d+-node[\w-]+)(?:\.tar)?)\/?$/;

/**
 * Finds the archive and the backups of one cluster, or returns undefined if there is no archive. `given` is a
 * destination, the archive of one cluster in it, or one of its backups. If it is a backup, the archive is looked for
 * only if `needsLog` is set. If the destination has several clusters, the times from `atMs` to `untilMs` select one.
 * @throws GaiosError CHECKPOINT_INCOMPLETE if the archive has lost all its pieces
 */
export const findHistory = async (
  given: string,
  { needsLog, atMs, untilMs = atMs }: Question,
  flags: FetchFlags,
  io: CliIo,
): Promise<History | undefined> => {
  const [, to = given, gid, name] = INSIDE.exec(isS3(given) ? given : resolve(given)) ?? [];
  if (given === '-' || (name !== undefined && !needsLog)) return undefined;
  if (isS3(to) ? to.endsWith('.tar') : !(await stat(to).catch(() => undefined))?.isDirectory())
    return undefined;
  const [s3, ports] = [s3Of(to, flags, io), portsOf(flags, io)];
  const named = (await wholeBackupsIn(to, s3, ports)).filter(
    (each) => (gid ?? `${each.gid}`) === `${each.gid}` && (name ?? backupNameOf(each)) === backupNameOf(each),
  );
  const clusters: (Omit<History, 'newest'> & { readonly newest: PieceName | undefined })[] = [];
  for (const [each, backups] of groupBy(named, (entry) => entry.gid)) {
    const archive = new LogArchive(openArchiveStore(to, s3, ports), each);
    clusters.push({ archive, backups, newest: await archive.newest() });
  }
  if (clusters.every(({ newest }) => newest === undefined)) {
    for (const { archive, backups } of clusters)
      if ((await archive.listStarts()).length > 0) throw emptyArchive(archive, backups.at(-1)!);
    return undefined;
  }
  const living = clusters.find(
    ({ backups, newest }) => atMs !== undefined && backups[0]!.atMs <= atMs && atMs <= (newest?.atMs ?? 0),
  );
  // `living` has a log at that time. But an idle cluster writes no log, so any cluster whose life overlaps with that of
  // `living` may have run then, too.
  const [one, other] = clusters.filter(
    ({ backups, newest }) =>
      living === undefined ||
      (backups[0]!.atMs <= untilMs! &&
        Math.max(backups.at(-1)!.atMs, newest?.atMs ?? 0) >= living.backups[0]!.atMs),
  );
  if (other === undefined) return one as History;
  const lines = clusters.map(({ archive, backups, newest }) =>
    newest === undefined
      ? backups.at(-1)!.location
      : `${to.replace(/\/?$/, '/')}log-gid${archive.gid}  (${timeText(backups[0]!.atMs)} to ${timeText(newest.atMs)})`,
  );
  const problem = `${printable(to)} has the backups of ${clusters.length} clusters. Name one of these in its place:`;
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
  const history = await findHistory(given, { needsLog: false, atMs: undefined }, flags, io).catch(() => {});
  if (history !== undefined)
    io.err(
      `warning: this is the backup alone, but the log goes on until ${timeText(history.newest.atMs)}. For later data, add --at\n`,
    );
  return folder;
};

export const noHistory = (given: string, advice = ''): CliError =>
  usageError(
    `${printable(given)} has no log: give the destination of a cluster with the option backups.logEveryMs${advice}`,
  );

/** Fetches the newest backup that has nothing from after the point. If there is none, `orOldest` takes the oldest. */
export const startFor = async (
  { backups }: History,
  limits: Limits & { readonly orOldest: boolean },
  { flags, io, scratch }: { flags: FetchFlags; io: CliIo; scratch: () => string },
): Promise<Start> => {
  for (let at = backups.length - 1; ; at--) {
    const entry = backups[at]!;
    if (at > 0 && entry.atMs > (limits.untilTime ?? Infinity)) continue;
    const folder = scratch();
    const found = await findCheckpoints(await fetchBackup(entry.location, flags, io, () => folder));
    const [damaged] = found.unusable;
    if (damaged !== undefined) {
      const earlier = backups[at - 1];
      const advice = earlier
        ? `. To start from the backup before it, name ${earlier.location} and a time`
        : '';
      const detail = `${entry.location}, group ${damaged.groupIdx}: ${damaged.why}${advice}`;
      throw new GaiosError('CHECKPOINT_DAMAGED', detail);
    }
    let [nowMs, isEarly] = [0, true];
    for (const checkpoint of found.checkpoints) {
      const { state } = await readGroup(checkpoint);
      nowMs = Math.max(nowMs, state.nowMs);
      isEarly &&= isUpTo(state, untilOf(limits, checkpoint.groupIdx));
    }
    if (isEarly || (at === 0 && limits.orOldest)) return { entry, found, nowMs };
    if (at === 0) {
      const detail = `no backup is that old. The earliest time that can be restored is ${timeText(nowMs)}`;
      throw new GaiosError('CHECKPOINT_NOT_FOUND', detail, { facts: { earliestMs: nowMs } });
    }
    await rm(folder, { recursive: true });
  }
};
