/** Reads the folders of the survivors. They are all locked meanwhile, and none is changed. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isCheckpointId } from '@gaios/checkpoint';
import { decodeBatch, GaiosError, type LogRecord, type StoredGroup } from '@gaios/sm-base';
import { decodeConcluded, type ConcludedConfiguration } from '@gaios/core';
import { decodeRecord, lacks } from '@gaios/engine/internal';
import { OfflineFolder } from '@gaios/storage-sqlite';
import { chainChecksum } from '@gaios/engine/internal';
import type { GroupSight, Survivor } from '@gaios/operations/internal';
import { INSTANCE_MAX } from '../parse.ts';
import { differenceAfter, differenceBefore } from './chain.ts';

/** Size of one page of a log, bytes. Bounds the memory. */
const PAGE_BYTES = 8 * 2 ** 20;

/** @throws GaiosError as `OfflineFolder.open`, STORAGE_DAMAGED, REPAIR_FOLDERS */
export const withSurvivors = <T>(
  folders: readonly string[],
  use: (survivors: readonly Survivor[]) => T,
): T => {
  const open: OfflineFolder[] = [];
  try {
    for (const folder of folders) open.push(OfflineFolder.open(folder));
    checkNodes(open);
    return use(survey(open));
  } finally {
    for (const each of open) each.close();
  }
};

const checkNodes = (open: readonly OfflineFolder[]): void => {
  for (const [index, { identity, folder }] of open.entries()) {
    const other = open.slice(0, index).find((each) => each.identity.nodeId === identity.nodeId);
    if (other === undefined) continue;
    throw new GaiosError(
      'REPAIR_FOLDERS',
      `${other.folder} and ${folder} both belong to node ${identity.nodeId}`,
      {
        facts: { nodeId: identity.nodeId, folders: [other.folder, folder] },
      },
    );
  }
};

/** Whether its node was shown a rollback. A repair of group 0 ends that, even if it has left the mark. */
const isMarked = (folder: OfflineFolder, groups: readonly StoredGroup[]): boolean => {
  const rollback = decodeRecord(folder.nodeRecord()).past?.rolledBack;
  const zero = groups.find(({ groupIdx }) => groupIdx === 0);
  const { formerEras = [] } = (zero && concludedOf(folder, zero)?.configuration) ?? {};
  return rollback !== undefined && formerEras.every(({ gid }) => gid !== rollback.clusterId);
};

/** Whether another of the folders remembers more of this disk than it has. Its node need not have heard of that. */
const isShownUp = (folder: OfflineFolder, open: readonly OfflineFolder[]): boolean => {
  const { storageId, boot } = folder.identity;
  // Each opening counts as a commit in the files, but not for the peers.
  const commits = Math.max(0, folder.lastCommit - boot);
  const runs = [
    ...(decodeRecord(folder.nodeRecord()).past?.runs ?? []),
    { boot: boot + 1, startedMs: 0, commits },
  ];
  return open
    .flatMap((other) => decodeRecord(other.nodeRecord()).disks ?? [])
    .some((seen) => seen.storageId === storageId && lacks(runs, commits, seen));
};

const survey = (open: readonly OfflineFolder[]): Survivor[] => {
  const stored = open.map((folder) => ({ folder, groups: folder.groups() }));
  const ends = endsOf(stored.flatMap(({ groups }) => groups));
  return stored.map(({ folder, groups }) => ({
    folder: folder.folder,
    identity: folder.identity,
    ...(folder.moved === undefined ? {} : { moved: folder.moved }),
    ...setAsideIn(folder),
    copyId: decodeRecord(folder.nodeRecord()).past?.copyId,
    ...((isMarked(folder, groups) || isShownUp(folder, open)) && { isRolledBack: true as const }),
    groups: new Map(groups.map((each) => [each.groupIdx, sightOf(folder, each, ends.get(each.groupIdx)!)])),
  }));
};

const setAsideIn = ({ folder, replaced }: OfflineFolder): Pick<Survivor, 'setAside'> => {
  const setAside = replaced && join(folder, replaced.keptIn);
  return setAside !== undefined && existsSync(setAside) ? { setAside } : {};
};

/** For each group, the instances at which the log of some folder ends. */
const endsOf = (stored: readonly StoredGroup[]): Map<number, Set<number>> => {
  const found = new Map<number, Set<number>>();
  for (const { groupIdx, meta } of stored) {
    const ends = found.get(groupIdx) ?? new Set([0]);
    found.set(groupIdx, ends.add(meta.chosenUpTo));
  }
  return found;
};

const sightOf = (folder: OfflineFolder, stored: StoredGroup, ends: ReadonlySet<number>): GroupSight => {
  const { groupIdx, meta } = stored;
  const chain = chainOf(folder, stored, ends);
  const concluded = concludedOf(folder, stored);
  const tail = [...recordsOf(folder, groupIdx, meta.chosenUpTo + 1, INSTANCE_MAX)];
  const ballotMax = tail.reduce(
    (highest, { ballot }) => Math.max(highest, ballot),
    Math.max(meta.promised, concluded?.ballot ?? 0, chain.ballotMax),
  );
  const checkpointAt = newestCheckpoint(folder.folder, groupIdx);
  return { ...chain, meta, concluded, ballotMax, tail, checkpointAt };
};

/** Goes by the folder names. The node itself checks whether a checkpoint is intact. */
const newestCheckpoint = (folder: string, groupIdx: number): number => {
  const path = join(folder, 'checkpoints', String(groupIdx));
  const names = existsSync(path) ? readdirSync(path).filter(isCheckpointId) : [];
  return Number(names.toSorted().at(-1)?.split('-')[0] ?? 0);
};

const concludedOf = (
  { folder }: OfflineFolder,
  { groupIdx, meta }: StoredGroup,
): ConcludedConfiguration | undefined => {
  if (meta.configuration.length === 0) return undefined;
  const concluded = decodeConcluded(meta.configuration);
  if (concluded !== undefined) return concluded;
  throw new GaiosError('STORAGE_DAMAGED', 'a stored configuration cannot be read', {
    facts: { folder, groupIdx },
  });
};

const chainOf = (
  folder: OfflineFolder,
  { groupIdx, meta }: StoredGroup,
  ends: ReadonlySet<number>,
): Pick<GroupSight, 'chainAt' | 'isWhole' | 'ballotMax' | 'lastMs'> => {
  const { minChosen, chosenUpTo, checksum } = meta;
  // Checksums that begin with 0 at the first instance of this log, as if nothing came before it.
  const own: Point[] = [{ instanceId: minChosen - 1, sum: 0, bytes: 0 }];
  let [sum, bytes, ballotMax, last] = [0, 0, 0, minChosen - 1];
  let lastValue: Uint8Array | undefined;
  for (const record of recordsOf(folder, groupIdx, minChosen, chosenUpTo)) {
    const { instanceId, value, ballot } = record;
    if (instanceId !== last + 1) break;
    last = instanceId;
    lastValue = value;
    ballotMax = Math.max(ballotMax, ballot);
    sum = chainChecksum(sum, value);
    bytes += value.length;
    if (ends.has(instanceId)) own.push({ instanceId, sum, bytes });
  }
  const isComplete = last === chosenUpTo;
  // If the beginning of the log was deleted, compute the checksum before it from the stored one at the end.
  const before = minChosen === 1 || !isComplete ? 0 : differenceBefore(sum ^ checksum, bytes);
  const chainAt = new Map(
    own
      .filter(({ instanceId }) => ends.has(instanceId))
      .map((point) => [point.instanceId, (point.sum ^ differenceAfter(before, point.bytes)) >>> 0]),
  );
  const isWhole = isComplete && (minChosen > 1 || sum === checksum);
  const lastMs = isWhole && lastValue !== undefined ? decodeBatch(lastValue).timeMs : 0;
  return { chainAt, isWhole, ballotMax, ...(lastMs > 0 && { lastMs }) };
};

interface Point {
  readonly instanceId: number;
  readonly sum: number;
  readonly bytes: number;
}

/** Reads the records page by page. */
export function* recordsOf(
  folder: OfflineFolder,
  groupIdx: number,
  from: number,
  to: number,
): Generator<LogRecord> {
  for (let next = from; next <= to;) {
    const page = folder.read({ groupIdx, from: next, to, bytesMax: PAGE_BYTES });
    const last = page.at(-1);
    if (last === undefined) return;
    yield* page;
    next = last.instanceId + 1;
  }
}
