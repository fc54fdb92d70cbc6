/**
 * A folder whose damage may have destroyed a vote counts as a lost disk (docs/recovery.md): its contents are set
 * aside, and the node begins with an empty disk. Damage that cannot have hit a vote, namely to the value of a chosen
 * instance, is repaired instead (`Memtable.repair`).
 *
 * Folders are set aside only at an opening. If damage is found later, the folder is marked for the next opening.
 */

import type { GaiosError } from '@gaios/sm-base';
import { mayBeOurs } from '../base/errors.ts';
import { exists } from './files.ts';
import type { FolderPaths } from './files.ts';
import { readMarker } from './marker.ts';
import { asideName, emptyFolderIdentity, readFolderIdentity, writeFolderIdentity } from './identity.ts';
import type { ReplacedDisk } from './identity.ts';
import { moveDisks } from './set-aside.ts';

export interface QuarantineOptions {
  readonly nodeId: number;
  /** What to do with a folder that may have lost votes: begin with an empty disk (default), or refuse. */
  readonly ifDamaged?: 'replace' | 'refuse';
  readonly synchronous: string;
}

const whyDamaged = 'what it holds is damaged';

const whyGivenUp = 'its node has given it up';

/** Whether the disk was given up for damage or by its node, and not because its folder had moved. */
export function wasQuarantined({ why }: ReplacedDisk): boolean {
  return why.startsWith(whyDamaged) || why.startsWith(whyGivenUp);
}

/** Whether the votes count as lost, so that the node has to start with an empty disk. */
export function needsQuarantine(error: GaiosError, { ifDamaged }: QuarantineOptions): boolean {
  return error.code === 'STORAGE_DAMAGED' && ifDamaged !== 'refuse' && !mayBeOurs(error);
}

/** Returns true if the folder is empty now. No file in it may be open. */
export function setAsideDamaged(paths: FolderPaths, options: QuarantineOptions, error: GaiosError): boolean {
  if (!needsQuarantine(error, options)) return false;
  const storageId = ownStorageId(paths, options.nodeId);
  if (storageId === undefined) return false;
  quarantine(paths, options, storageId, error);
  moveDisks(paths, readFolderIdentity(paths.identity)!, options.synchronous !== 'off');
  return true;
}

/** Marks the folder to be set aside at its next opening, for damage or for the reason that its node gives. */
export function quarantine(
  paths: FolderPaths,
  { synchronous }: Pick<QuarantineOptions, 'synchronous'>,
  storageId: string,
  cause: GaiosError | string,
): ReplacedDisk {
  const recorded = readFolderIdentity(paths.identity) ?? { ...emptyFolderIdentity, storageId };
  const why = typeof cause === 'string' ? `${whyGivenUp}: ${cause}` : `${whyDamaged}: ${cause.message}`;
  const leaving = recorded.leaving ?? { storageId, why, keptIn: asideName(paths.folder, storageId) };
  writeFolderIdentity(paths.identity, { ...recorded, leaving }, synchronous !== 'off');
  return leaving;
}

/** Undefined if it is unclear whose folder this is. Then the operator has to find out. */
function ownStorageId(paths: FolderPaths, nodeId: number): string | undefined {
  if (!exists(paths.marker)) return undefined;
  try {
    const marker = readMarker(paths.marker);
    return marker?.nodeId === nodeId ? marker.storageId : undefined;
  } catch {
    return undefined;
  }
}
