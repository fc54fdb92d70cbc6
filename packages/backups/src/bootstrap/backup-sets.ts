/** What a destination has of a cluster whose nodes are all lost (docs/backups.md, "When all nodes are lost"). */

import { GaiosError } from '@gaios/sm-base';
import { reasonOf } from '@gaios/engine/internal';
import type { BackupSchedule } from '../api/backup-types.ts';
import { LogArchive } from '../archive/archive.ts';
import { MARK_NAME } from '../archive/encryption-mark.ts';
import { Pieces } from '../archive/pieces.ts';
import type { ArchiveStore } from '../archive/store.ts';
import { timeText } from '../util/time-text.ts';
import { nameHashOf, recordsIn } from '../archive/cluster-records.ts';
import { isWhole, type Series, type SeriesEntry } from '../backups/series.ts';

/** The backups and the archived log of one gid. */
export interface BackupSet {
  readonly gid: number;
  /** Also the partial ones, oldest first. */
  readonly backups: readonly (SeriesEntry & { readonly location: string })[];
  readonly pieces: Pieces | undefined;
  /** The times of the oldest backup, and of the last write. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** If this cluster was restored: the time up to which it has the writes of its predecessor, by that cluster's clocks. */
  readonly restoredUpToMs: number | undefined;
}

export interface LostCluster extends Pick<BackupSchedule, 'to' | 'restore'> {
  readonly clusterName: string;
  readonly series: Series;
  readonly store: ArchiveStore;
}

/** By how much the clocks of a cluster and of its successor may differ. */
const CLOCKS_MS = 60_000;
/** How long after its last entry a piece of the log may be written. */
const PIECE_MS = 2_000;

/**
 * Resolves with the backup set of each gid that the cluster has had, the latest first. Those without a record count as
 * this cluster's, since they may be from before it had `discover`. Rejects with BACKUPS_EXIST if there are some that a node
 * must not restore, and as the destination does.
 */
export const findBackupSets = async (cluster: LostCluster): Promise<BackupSet[]> => {
  const { restore } = cluster;
  const { all, isEncrypted } = await surveyBackups(cluster);
  const [latest, ...earlier] = all;
  if (latest === undefined) return [];
  if (isEncrypted)
    throw refusal(cluster, latest, 'They are encrypted, so no node can read them', { isEncrypted });
  if (restore !== true)
    throw refusal(
      cluster,
      latest,
      'To have the nodes restore them, set `backups.restore` (--backups-restore)',
    );
  const { firstMs, restoredUpToMs = Infinity } = latest;
  // Writes that the restore has missed need no allowance for the clocks.
  const limitMs = Math.min(firstMs + CLOCKS_MS, Math.max(firstMs, restoredUpToMs + PIECE_MS));
  const rival = earlier.find(({ lastMs }) => lastMs > limitMs);
  if (rival === undefined) return all;
  const why = `The cluster with the gid ${rival.gid} wrote there at the same time, until ${timeText(rival.lastMs)}, so you must choose`;
  throw refusal(cluster, latest, why);
};

/**
 * Rejects with BACKUPS_EXIST if somebody has written to the destination since it had the sets `before`. The cluster then
 * still runs, and only `discover` does not show it.
 */
export const checkAbandoned = async (cluster: LostCluster, before: readonly BackupSet[]): Promise<void> => {
  const isUnchanged = (now: BackupSet): boolean =>
    before.some(
      ({ gid, lastMs, pieces }) =>
        gid === now.gid && lastMs === now.lastMs && pieces?.newest.sequence === now.pieces?.newest.sequence,
    );
  const live = (await findBackupSets(cluster)).find((each) => !isUnchanged(each));
  if (live === undefined) return;
  const { to, clusterName } = cluster;
  const detail =
    `the cluster "${clusterName}" is still writing to ${to}, so this node does not restore it. ` +
    'To join that cluster, let `discover` name its nodes. For a separate cluster, use another destination or `clusterName`';
  throw new GaiosError('BACKUPS_EXIST', detail, {
    facts: { to, gid: live.gid, lastMs: live.lastMs, isEncrypted: false },
  });
};

interface Survey {
  /** The latest first. */
  readonly all: BackupSet[];
  readonly isEncrypted: boolean;
}

/** What the destination has of the cluster, whether or not a node could restore it. Rejects as the destination does. */
export const surveyBackups = (cluster: LostCluster): Promise<Survey> =>
  survey(cluster).catch((cause: unknown) => {
    if (!(cause instanceof GaiosError)) throw cause;
    const detail = `no cluster is bootstrapped, because ${cluster.to} may have the backups of one, and cannot be read: ${reasonOf(cause)}`;
    throw new GaiosError(cause.code, detail, { facts: cause.facts, cause });
  });

const survey = async ({ clusterName, series, store }: LostCluster): Promise<Survey> => {
  const [names, entries] = [await store.list(''), await series.list()];
  const archived = names.flatMap((name) => /^log-gid(\d+)$/.exec(name)?.[1] ?? []).map(Number);
  const all: (BackupSet & { readonly sequence: number })[] = [];
  for (const gid of new Set([...entries.map((entry) => entry.gid), ...archived])) {
    const records = recordsIn(names).filter((record) => record.gid === gid);
    const own = records.find(({ nameHash }) => nameHash === nameHashOf(clusterName));
    if (own === undefined && records.length > 0) continue;
    const backups = entries.flatMap((entry) =>
      entry.gid === gid ? { ...entry, location: series.locationOf(entry) } : [],
    );
    const pieces = await Pieces.of(new LogArchive(store, gid));
    const times = [...backups, ...(pieces ? [pieces.newest] : [])].map(({ atMs }) => atMs);
    const [firstMs, lastMs] = [Math.min(...times), Math.max(...times)];
    const { sequence = 0, restoredUpToMs } = own ?? {};
    if (times.length > 0) all.push({ gid, backups, pieces, firstMs, lastMs, restoredUpToMs, sequence });
  }
  all.sort((a, b) => b.sequence - a.sequence || b.lastMs - a.lastMs);
  return { all, isEncrypted: names.includes(MARK_NAME) };
};

/** The error of a node that bootstraps no cluster beside this backup set. `why` is a sentence. */
export const refusal = (
  { to, clusterName }: LostCluster,
  { gid, backups, pieces, lastMs }: BackupSet,
  why: string,
  { isEncrypted = false, cause }: { readonly isEncrypted?: boolean; readonly cause?: unknown } = {},
): GaiosError => {
  const newest = backups.findLast(isWhole);
  const source =
    newest && pieces ? `${to.replace(/\/?$/, '/')}log-gid${gid}` : (newest ?? backups.at(-1))?.location;
  const flags = `${isEncrypted ? ' --decrypt-with KEY_FILE' : ''}${newest ? '' : ' --partial'}`;
  const sentences = [
    `all nodes of the cluster "${clusterName}" are empty, but ${to} has backups or a log archive, last written at ${timeText(lastMs)}`,
    why,
    'If a data folder is left, start its node first',
    source !== undefined &&
      `To restore by hand, run \`gaios checkpoint import ${source}${flags} --as production --node 1=ADDRESS --out NEW\`, and start one node on NEW/node-1`,
    'To begin without the data, name another destination (docs/backups.md, "When all nodes are lost")',
  ];
  const detail = sentences.filter((each) => each !== false).join('. ');
  return new GaiosError('BACKUPS_EXIST', detail, { facts: { to, gid, lastMs, isEncrypted }, cause });
};
