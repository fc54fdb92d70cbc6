/** How an opening handles a folder that was copied or moved (identity.ts). */

import { statSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import { wrongNode } from '../base/errors.ts';
import { exists } from './files.ts';
import type { FolderPaths } from './files.ts';
import { readMarker } from './marker.ts';
import { asideName, measure, readPlace, whyMoved, writePlace } from './identity.ts';
import type { Place } from './identity.ts';
import { moveDisks } from './set-aside.ts';

export interface PlacingOptions {
  readonly ifMoved?: 'replace' | 'refuse' | 'trust';
  readonly synchronous: string;
  /** The node that opens the folder. */
  readonly nodeId?: number;
}

/**
 * Afterwards the folder is in its place, trusted, or empty. Throws STORAGE_MOVED if it must be left alone, and
 * STORAGE_WRONG_NODE if it belongs to another node.
 */
export function findPlace(paths: FolderPaths, options: PlacingOptions): void {
  const { ifMoved = 'replace', synchronous, nodeId } = options;
  const durable = synchronous !== 'off';
  const place = readPlace(paths.place);
  if (place === undefined) return;
  if (place.leaving !== undefined || place.returning !== undefined) {
    moveDisks(paths, place, durable);
    return;
  }
  // A missing or empty database is reported by the next step of the opening.
  const isThere = exists(paths.database) && statSync(paths.database).size > 0;
  const why = isThere ? whyMoved(place, measure(paths.database)) : undefined;
  if (why === undefined || ifMoved === 'trust') return;
  const { folder } = paths;
  // A wrong path is more likely than a node that is meant to start anew in the folder of another one.
  const stored = storedNodeId(paths);
  if (nodeId !== undefined && stored !== undefined && stored !== nodeId) throw wrongNode(stored, nodeId);
  if (ifMoved === 'refuse') {
    const detail = `${folder}: ${why}; if it is the only copy and the latest, adopt it (gaios disk adopt)`;
    throw new GaiosError('STORAGE_MOVED', detail, { facts: { folder, why } });
  }
  const { storageId } = place;
  const leaving = { storageId, why, keptIn: asideName(folder, storageId) };
  const marked: Place = { ...place, leaving };
  writePlace(paths.place, marked, durable);
  moveDisks(paths, marked, durable);
}

/** Undefined if the marker does not tell. A copy may lack it, or have only half of it. */
function storedNodeId({ marker }: FolderPaths): number | undefined {
  try {
    return readMarker(marker)?.nodeId;
  } catch {
    return undefined;
  }
}
