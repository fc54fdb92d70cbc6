/**
 * A folder without backups proves that there are none only if it is the real destination. While its volume is not mounted, the
 * folder is missing, or is an empty mount point.
 */

import { accessSync, constants, existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { GaiosError, printable } from '@gaios/sm-base';
import { isWithin } from '../api/backup-options.ts';

interface Places {
  /** If it is given, a folder that is missing or read-only is in doubt, too. Otherwise only `fstab` counts. */
  readonly dataDir?: string;
  /** The file that lists the volumes of this computer. */
  readonly fstab?: string;
}

/** For a folder in which no backups were found. @throws GaiosError STORAGE_MISSING */
export const checkMounted = (to: string, { dataDir, fstab = '/etc/fstab' }: Places): void => {
  const why = whyInDoubt(resolve(to), dataDir === undefined ? undefined : resolve(dataDir), fstab);
  if (why === undefined) return;
  const detail = `no cluster is bootstrapped, because the backups of one may be on a volume that is not mounted: ${why}`;
  throw new GaiosError('STORAGE_MISSING', printable(detail), { facts: { to } });
};

const whyInDoubt = (folder: string, dataDir: string | undefined, fstab: string): string | undefined => {
  let nearest = folder;
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  const real = realpathSync(nearest);
  const unmounted = mountPointsIn(fstab).find((point) => isWithin(real, point) && isOnParentsVolume(point));
  if (unmounted !== undefined) return `${fstab} has a volume for ${unmounted}. Mount it`;
  if (dataDir === undefined) return undefined;
  // A new volume lacks the folder, too. But the volume of the data says nothing about that of the backups.
  if (nearest !== folder && (isWithin(dataDir, nearest) || isOnParentsVolume(real)))
    return `${folder} is missing. Mount its volume. If this is the first start of a new cluster, create the folder`;
  if (!isWritable(nearest))
    return `this node cannot write to ${nearest}. Mount its volume, or give the folder to the user of this node`;
  return undefined;
};

const isOnParentsVolume = (path: string): boolean => statSync(path).dev === statSync(dirname(path)).dev;

/** Leaves out the root, and folders that are bound to a second place, which may be on the same volume. */
const mountPointsIn = (fstab: string): string[] =>
  (existsSync(fstab) ? readFileSync(fstab, 'utf8') : '').split('\n').flatMap((line) => {
    const [source = '', point = '', , options = ''] = line.trim().split(/\s+/);
    const isVolume = !source.startsWith('#') && /^\/./.test(point) && !/\br?bind\b/.test(options);
    return isVolume ? resolve(point.replaceAll('\\040', ' ')) : [];
  });

const isWritable = (path: string): boolean => {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
};
