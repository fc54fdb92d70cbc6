/**
 * The empty files that say whose backups a destination has. The names of backups have only a gid, which changes with each
 * restore and repair. So a cluster with the option `discover` records its name, and its place among the clusters before it.
 */

import { createHash } from 'node:crypto';
import type { ArchiveStore } from './store.ts';

export interface ClusterRecord {
  /** Higher than that of every cluster that was there before. Times would depend on clocks. */
  readonly sequence: number;
  readonly gid: number;
  readonly nameHash: string;
  /** The cluster was bootstrapped from backups, which had the writes up to this time. */
  readonly restoredUpToMs?: number | undefined;
}

const RECORD = /^cluster-(\d{1,9})-gid(\d{1,16})-([\da-f]{16})(?:-upto(\d{1,16}))?$/;

/** A cluster's name may be too long for a file, or have any character. */
export const nameHashOf = (clusterName: string): string =>
  createHash('sha256').update(clusterName).digest('hex').slice(0, 16);

/** The records among the names in a destination. */
export const recordsIn = (names: readonly string[]): ClusterRecord[] =>
  names.flatMap((name) => {
    const [, sequence, gid, nameHash, upTo] = RECORD.exec(name) ?? [];
    if (nameHash === undefined) return [];
    const restoredUpToMs = upTo === undefined ? undefined : Number(upTo);
    return { sequence: Number(sequence), gid: Number(gid), nameHash, restoredUpToMs };
  });

/** Resolves with the cluster's record, which it writes if there is none. Several nodes may do that at once. */
export const recordCluster = async (
  store: ArchiveStore,
  clusterName: string,
  { gid, restoredUpToMs }: Pick<ClusterRecord, 'gid' | 'restoredUpToMs'>,
): Promise<ClusterRecord> => {
  const [records, nameHash] = [recordsIn(await store.list('')), nameHashOf(clusterName)];
  const own = records.find((each) => each.gid === gid && each.nameHash === nameHash);
  if (own !== undefined) return own;
  const sequence = 1 + Math.max(0, ...records.map((each) => each.sequence));
  const upTo = restoredUpToMs === undefined ? '' : `-upto${Math.floor(restoredUpToMs)}`;
  await store.put(`cluster-${sequence}-gid${gid}-${nameHash}${upTo}`, new Uint8Array(0));
  return { sequence, gid, nameHash, restoredUpToMs };
};
