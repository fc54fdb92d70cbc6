/**
 * Makes a backup from the checkpoints in a folder, unchanged. A running node may delete a checkpoint before it is copied,
 * when it has made newer ones. Then the newest takes its place.
 */

import { GaiosError } from '@gaios/sm-base';
import type { BackupSource, Sources } from '@gaios/backups/internal';
import {
  examine,
  findCheckpoints,
  findGroup,
  infoOf,
  meant,
  newest,
  openFound,
  orDeleted,
  type FoundCheckpoint,
  type Selection,
  type Workplace,
} from '@gaios/backups/restore/internal';

export interface FolderSource extends Sources {
  /** The checkpoint that was last given for each group. */
  readonly given: ReadonlyMap<number, FoundCheckpoint>;
}

/** @throws GaiosError CHECKPOINT_NOT_FOUND; STORAGE_IO */
export const folderSource = async (
  folder: string,
  selection: Selection,
  place: Workplace,
): Promise<FolderSource> => {
  const found = await findCheckpoints(folder);
  const selected = meant(found, selection).map(({ groupIdx }) => groupIdx);
  const given = new Map<number, FoundCheckpoint>();
  const listed = new Map(found.contents?.groups.map((group) => [group.groupIdx, group]));
  const absent = (groupIdx: number): GaiosError => {
    const advice =
      'make one with `gaios checkpoint create`, or use `gaios backup` if other nodes run the group';
    const detail = listed.get(groupIdx)?.problem ?? `${folder} has no checkpoint of it: ${advice}`;
    return new GaiosError('CHECKPOINT_INCOMPLETE', detail);
  };
  const source: BackupSource = {
    name: folder,
    groups: [...new Set([...found.groups, ...listed.keys()])].map((groupIdx) => {
      const { kind } = listed.get(groupIdx) ?? {};
      return { groupIdx, gid: 0, state: 'running', ...(kind !== undefined && { kind }) };
    }),
    checkpoint: async (groupIdx) => {
      const now = await findGroup(found.root, groupIdx);
      if (now.checkpoints.length === 0 || listed.get(groupIdx)?.problem !== undefined) throw absent(groupIdx);
      const [checkpoint] = newest(now, { ...selection, groups: [groupIdx] });
      given.set(groupIdx, checkpoint!);
      return infoOf(checkpoint!);
    },
    open: async (groupIdx, _id, asked) => {
      const checkpoint = given.get(groupIdx)!;
      const examined =
        asked.examine && checkpoint.problems.length === 0
          ? await examine(checkpoint, place).catch(orDeleted(checkpoint))
          : undefined;
      return { ...openFound(checkpoint), examined };
    },
  };
  const isAll = selection.groups === undefined && selection.id === undefined;
  const { destroyed } = found.contents ?? {};
  return { sources: [source], absent, destroyed, only: isAll ? undefined : selected, given };
};
