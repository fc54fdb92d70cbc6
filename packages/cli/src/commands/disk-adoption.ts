/** Decides which disk of a data folder is to be adopted, and checks what the store cannot know. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { decodeConcluded } from '@gaios/core';
import { GaiosError, type StoredGroup } from '@gaios/sm-base';
import { checkAdoptable, describeDisk, OfflineFolder, type DiskReport } from '@gaios/storage-sqlite';
import { findCheckpoints } from '../checkpoint/find.ts';

export interface Adoption {
  readonly disk: DiskReport;
  /** Set if the disk was set aside: its subfolder. */
  readonly keptIn: string | undefined;
}

/** @throws GaiosError as `describeDisk`; DISK_NOT_MOVED, DISK_NOT_CLOSED, CHECKPOINT_NOT_FOUND */
export const planAdoption = async (folder: string, force: boolean): Promise<Adoption> => {
  const present = describeDisk(folder);
  const adoption = lastInUse(present.folder, { disk: present, keptIn: undefined });
  const { disk, keptIn } = adoption;
  if (keptIn === undefined && disk.place !== 'moved' && disk.replaced !== undefined) {
    const detail = `disk ${disk.replaced.storageId} cannot come back: ${whyFinal(disk.folder, disk)}`;
    throw new GaiosError('DISK_NOT_MOVED', detail, { facts: { folder: disk.folder } });
  }
  checkAdoptable(disk, { force, keptIn });
  // The first release left the checkpoints in the data folder when it set a disk aside.
  await checkCheckpoints(disk, existsSync(join(disk.folder, 'checkpoints')) ? disk.folder : present.folder);
  return adoption;
};

/** Goes back past disks that were never bound. Each start on a folder that looked moved has made one. */
const lastInUse = (folder: string, adoption: Adoption): Adoption => {
  const { replaced } = adoption.disk;
  if (replaced === undefined || whyFinal(folder, adoption.disk) !== undefined) return adoption;
  const { keptIn } = replaced;
  return lastInUse(folder, { disk: describeDisk(join(folder, keptIn)), keptIn });
};

/** Why the disk that `disk` replaced cannot come back; undefined if it can. */
const whyFinal = (folder: string, disk: DiskReport): string | undefined => {
  const kept = join(folder, disk.replaced?.keptIn ?? '');
  if (disk.replacedForDamage) return 'it was set aside because it is damaged';
  if (!existsSync(join(kept, 'gaios.marker'))) return `it is no longer in ${kept}`;
  return wasBound(disk) ? 'the disk that replaced it has been bound' : undefined;
};

/** As far as the disk's own log says. If only the other nodes know, they refuse the old disk, which does no harm. */
const wasBound = ({ folder, identity }: DiskReport): boolean =>
  groupsIn(folder).some(({ meta }) => {
    const concluded = meta.configuration.length === 0 ? undefined : decodeConcluded(meta.configuration);
    const { members = [], outgoing = [], formerDisks = [] } = concluded?.configuration ?? {};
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
  const detail = `the log of group ${groups.join(', ')} begins after a checkpoint that is missing or incomplete: copy the original's folder "checkpoints" into ${folder}`;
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
