/** A data folder or a backup as a source of logs. Whatever needs writing goes to a temporary folder. */

import { resolve } from 'node:path';
import type { StoredGroup } from '@gaios/sm-base';
import { decodeConcluded } from '@gaios/core';
import { ReadOnlyFolder } from '@gaios/storage-sqlite';
import { usableCheckpoints } from '@gaios/engine/internal';
import {
  backedUpGroup,
  findCheckpoints,
  LogFolder,
  type FolderGroup,
  type FoundCheckpoint,
} from '@gaios/backups/restore/internal';
import { withScratch } from '../temporary.ts';
import { skipsIn } from './skips.ts';

/** How much log is read at once. It is small, because Ctrl-C and a closed pipe are noticed only between two pages. */
const PAGE_BYTES = 256 * 1024;

/**
 * Opens a data folder read-only, and calls `act` with its logs. `backup` adds checkpoints from which the logs may
 * continue; if it is given, checkpoints of a replica that differs are not used. `others` are further data folders of
 * the cluster, whose skips count, too.
 * @throws GaiosError as `ReadOnlyFolder`
 */
export const withLogFolder = <T>(
  path: string,
  signal: AbortSignal,
  act: (folder: LogFolder) => Promise<T>,
  backup?: readonly FoundCheckpoint[],
  others: readonly string[] = [],
): Promise<T> =>
  withScratch(async (scratch) => {
    const storage = new ReadOnlyFolder(path, scratch());
    try {
      const found = await findCheckpoints(resolve(path));
      const checkpoints = [...found.checkpoints, ...(backup ?? [])]
        .filter(({ differs }) => !differs || backup === undefined)
        .toSorted((a, b) => a.manifest.instanceId - b.manifest.instanceId);
      const skips = await skipsIn([path, ...others]);
      const groups = storage
        .groups()
        .map((stored) => ({ skips, ...storedGroup(storage, stored, checkpoints) }));
      return await act(new LogFolder(found, groups, { kind: 'folder', signal, scratch }));
    } finally {
      storage.close();
    }
  });

/** Like `withLogFolder`, but also accepts a backup, which has a checkpoint of each group and an empty log after it. */
export const withFolderOrBackup = async <T>(
  path: string,
  signal: AbortSignal,
  act: (folder: LogFolder) => Promise<T>,
): Promise<T> => {
  const found = await findCheckpoints(resolve(path)).catch(() => undefined);
  if (found === undefined || found.isDataFolder || found.groups.length === 0)
    return withLogFolder(path, signal, act);
  const newest = new Map(found.checkpoints.map((each) => [each.groupIdx, each]));
  const groups = [...newest.values()].map(backedUpGroup);
  return withScratch((scratch) => act(new LogFolder(found, groups, { kind: 'backup', signal, scratch })));
};

const storedGroup = (
  storage: ReadOnlyFolder,
  { groupIdx, meta }: StoredGroup,
  found: readonly FoundCheckpoint[],
): FolderGroup => {
  const { configuration } = (meta.configuration.length > 0 && decodeConcluded(meta.configuration)) || {};
  const own = found.filter((each) => each.groupIdx === groupIdx);
  const usable = configuration === undefined ? [] : usableCheckpoints(own, { ...meta, configuration });
  return {
    groupIdx,
    meta,
    life: configuration?.life ?? 0,
    gid: configuration?.gid ?? 0,
    formerGids: (configuration?.formerEras ?? []).map(({ gid }) => gid),
    initialGroups: configuration?.initialGroups,
    checkpoints: own.filter((each) => usable.includes(each)),
    read: (from, to) => storage.read({ groupIdx, from, to, bytesMax: PAGE_BYTES }),
  };
};
