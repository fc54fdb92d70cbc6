/**
 * A folder whose damage may have destroyed a vote counts as a lost disk (docs/recovery.md): its contents are set
 * aside, and the node begins with an empty disk. Damage that cannot have hit a vote, namely to the value of a chosen
 * instance, is repaired instead (`Overlay.mend`).
 *
 * Folders are set aside only at an opening. If damage is found later, the folder is marked for the next opening.
 */

import type { GaiosError } from '@gaios/sm-base';
import { mayBeOurs } from '../base/errors.ts';
import { exists } from './files.ts';
import type { FolderPaths } from './files.ts';
import { readMarker } from './marker.ts';
import { asideName, emptyPlace, readPlace, writePlace } from './identity.ts';
import type { ReplacedDisk } from './identity.ts';
import { moveDisks } from './set-aside.ts';

export interface CondemningOptions {
  readonly nodeId: number;
  /** What to do with a folder that may have lost votes: begin with an empty disk (default), or refuse. */
  readonly ifDamaged?: 'replace' | 'refuse';
  readonly synchronous: string;
}

const whyDamaged = 'what it holds is damaged';

/** Whether the disk was given up for damage, and not because its folder had moved. */
export function wasCondemned({ why }: ReplacedDisk): boolean {
  return why.startsWith(whyDamaged);
}

/** Whether the votes count as lost, so that the node has to start with an empty disk. */
export function isCondemned(error: GaiosError, { ifDamaged }: CondemningOptions): boolean {
  return error.code === 'STORAGE_DAMAGED' && ifDamaged !== 'refuse' && !mayBeOurs(error);
}

/** Returns true if the folder is empty now. No file in it may be open. */
export function setAsideDamaged(paths: FolderPaths, options: CondemningOptions, error: GaiosError): boolean {
  if (!isCondemned(error, options)) return false;
  const storageId = ownStorageId(paths, options.nodeId);
  if (storageId === undefined) return false;
  condemn(paths, options, storageId, error);
  moveDisks(paths, readPlace(paths.place)!, options.synchronous !== 'off');
  return true;
}

/** Marks the folder to be set aside at its next opening. */
export function condemn(
  paths: FolderPaths,
  { synchronous }: CondemningOptions,
  storageId: string,
  error: GaiosError,
): ReplacedDisk {
  const place = readPlace(paths.place) ?? { ...emptyPlace, storageId };
  const why = `${whyDamaged}: ${error.message}`;
  const leaving = place.leaving ?? { storageId, why, keptIn: asideName(paths.folder, storageId) };
  writePlace(paths.place, { ...place, leaving }, synchronous !== 'off');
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
