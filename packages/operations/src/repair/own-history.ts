/**
 * Tells whether a folder that was set aside is of the history that the cluster serves now. Any other may hold writes that the
 * cluster has lost, so only an operator's purge deletes it. What cannot be shown to be of this history counts as another.
 */

import { basename } from 'node:path';
import type { OperatedRuntime } from '@gaios/engine/internal';

type Parts = Pick<OperatedRuntime<never>, 'groups' | 'directory' | 'checkpoints'>;

export const isOfOwnHistory = (path: string, { groups, directory, checkpoints }: Parts): boolean => {
  const { entries } = directory.machine;
  const configurations = groups.all.map(({ view }) => view.configuration);
  const [, gid] = /^set-aside-gid-(\d+)/.exec(basename(path)) ?? [];
  if (gid !== undefined)
    return gid !== '0' && [...configurations, ...entries].some((each) => String(each.gid) === gid);
  const [, disk] = /^set-aside-([\da-f]{8})-\d+$/.exec(basename(path)) ?? [];
  // A database does not say which log it has executed.
  if (disk === undefined) return checkpoints.damagedFolders.has(path);
  // The name does not say whether the disk was given up before a repair or after it.
  const wasRepaired =
    configurations.some(({ formerEras = [] }) => formerEras.length > 0) ||
    entries.some(({ formerGids = [] }) => formerGids.length > 0);
  const { formerDisks = [] } = groups.at(0)?.view.configuration ?? {};
  return !wasRepaired && formerDisks.some((storageId) => storageId.startsWith(disk));
};
