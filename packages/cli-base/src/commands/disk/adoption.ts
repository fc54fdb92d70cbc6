/** Decides which disk of a data folder is to be adopted, and checks what the store cannot know. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { decodeConcluded, mayVote, type Configuration } from '@gaios/core';
import { GaiosError, type GroupMeta, type StoredGroup } from '@gaios/sm-base';
import { checkAdoptable, describeDisk, OfflineFolder, type DiskReport } from '@gaios/storage-sqlite';
import { findCheckpoints } from '@gaios/backups/restore/internal';

export interface Adoption {
  readonly disk: DiskReport;
  /** Set if the disk was set aside: its subfolder. */
  readonly keptIn: string | undefined;
}

interface Candidate extends Adoption {
  readonly groups: readonly StoredGroup[];
}

/** @throws GaiosError as `describeDisk`; DISK_NOT_MOVED, DISK_NOT_CLOSED, CHECKPOINT_NOT_FOUND */
export const planAdoption = async (folder: string, force: boolean): Promise<Adoption> => {
  const present = describeDisk(folder);
  const { disk, keptIn } = choose(candidatesFrom(present.folder, { disk: present, keptIn: undefined }));
  if (keptIn === undefined && disk.place !== 'moved' && disk.replaced !== undefined) {
    const why = whyFinal(disk.folder, disk) ?? 'the disk that replaced it is ahead of it';
    const detail = `disk ${disk.replaced.storageId} cannot come back: ${why}`;
    throw new GaiosError('DISK_NOT_MOVED', detail, { facts: { folder: disk.folder } });
  }
  checkAdoptable(disk, { force, keptIn });
  // The first release left the checkpoints in the data folder when it set a disk aside.
  await checkCheckpoints(disk, existsSync(join(disk.folder, 'checkpoints')) ? disk.folder : present.folder);
  return { disk, keptIn };
};

/** Newest first. Goes back past disks that were never bound; each start on a folder that looked moved has made one. */
const candidatesFrom = (folder: string, adoption: Adoption): Candidate[] => {
  const { disk } = adoption;
  const candidate = { ...adoption, groups: groupsIn(disk.folder) };
  if (disk.replaced === undefined || whyFinal(folder, disk) !== undefined) return [candidate];
  const { keptIn } = disk.replaced;
  return [candidate, ...candidatesFrom(folder, { disk: describeDisk(join(folder, keptIn)), keptIn })];
};

/**
 * A disk whose vote counts comes first, since a quorum may need it. If there is none, as on a node that only follows
 * the log, a disk gives way to an older one only if it is ahead of that in no group.
 */
const choose = (candidates: readonly Candidate[]): Candidate => {
  const latest = latestConfigurations(candidates);
  const voter = candidates.find(({ disk }) => latest.some((each) => mayVote(each, disk.identity)));
  return voter ?? candidates.reduceRight((older, newer) => (isAhead(newer, older) ? newer : older));
};

/** For each group that is bootstrapped, the configuration on the disk that has learned most. */
const latestConfigurations = (candidates: readonly Candidate[]): Configuration[] => {
  const groups = candidates
    .flatMap((each) => each.groups)
    .toSorted((a, b) => compareProgress(a.meta, b.meta));
  return [...new Map(groups.map(({ groupIdx, meta }) => [groupIdx, meta])).values()]
    .flatMap((meta) => configurationOf(meta) ?? [])
    .filter(({ version }) => version > 0);
};

const isAhead = (one: Candidate, other: Candidate): boolean =>
  one.groups.some(({ groupIdx, meta }) => {
    const { meta: others } = other.groups.find((each) => each.groupIdx === groupIdx) ?? {};
    return compareProgress(meta, others ?? { chosenUpTo: 0, promised: 0 }) > 0;
  });

type Progress = Pick<GroupMeta, 'chosenUpTo' | 'promised'>;

const compareProgress = (a: Progress, b: Progress): number =>
  a.chosenUpTo - b.chosenUpTo || a.promised - b.promised;

const configurationOf = ({ configuration }: GroupMeta): Configuration | undefined =>
  configuration.length === 0 ? undefined : decodeConcluded(configuration)?.configuration;

/** Why the disk that `disk` replaced cannot come back; undefined if it can. */
const whyFinal = (folder: string, disk: DiskReport): string | undefined => {
  const kept = join(folder, disk.replaced?.keptIn ?? '');
  if (disk.replacedForDamage) return 'it was set aside because it is damaged';
  if (!existsSync(join(kept, 'gaios.marker'))) return `it is no longer in ${kept}`;
  return wasBound(disk) ? 'the disk that replaced it has been bound' : undefined;
};

/**
 * Whether a disk was ever bound to a group, as far as its own log says. If only the other nodes know of the binding,
 * they refuse the old disk, which does no harm.
 */
const wasBound = ({ folder, identity }: DiskReport): boolean =>
  groupsIn(folder).some(({ meta }) => {
    const { members = [], outgoing = [], formerDisks = [] } = configurationOf(meta) ?? {};
    const bound = [...members, ...outgoing].map(({ storageId }) => storageId);
    return [...bound, ...formerDisks].includes(identity.storageId);
  });

/** A log whose beginning was deleted is of no use without a checkpoint that reaches up to it. */
const checkCheckpoints = async ({ folder }: DiskReport, checkpointsIn: string): Promise<void> => {
  const { checkpoints } = await findCheckpoints(checkpointsIn);
  const complete = checkpoints.filter(({ problems }) => problems.length === 0);
  const isCovered = ({ groupIdx, meta: { minChosen } }: StoredGroup): boolean =>
    minChosen <= 1 ||
    complete.some((each) => each.groupIdx === groupIdx && each.manifest.instanceId >= minChosen - 1);
  const groups = groupsIn(folder).flatMap((group) => (isCovered(group) ? [] : group.groupIdx));
  if (groups.length === 0) return;
  const detail = `the log of group ${groups.join(', ')} begins after a checkpoint that is missing or incomplete: copy the "checkpoints" folder of the original into ${folder}`;
  throw new GaiosError('CHECKPOINT_NOT_FOUND', detail, { facts: { folder, groups } });
};

const groupsIn = (folder: string): readonly StoredGroup[] => {
  const offline = OfflineFolder.open(folder);
  try {
    return offline.groups();
  } finally {
    offline.close();
  }
};
