/** How an opening handles a folder that was copied or moved (identity.ts). */

import { statSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import { wrongNode } from '../base/errors.ts';
import { exists } from './files.ts';
import type { FolderPaths } from './files.ts';
import { readMarker } from './marker.ts';
import { asideName, measure, readFolderIdentity, whyMoved, writeFolderIdentity } from './identity.ts';
import type { FolderIdentity } from './identity.ts';
import { moveDisks } from './set-aside.ts';

export interface MovedFolderOptions {
  readonly ifMoved?: 'replace' | 'refuse' | 'trust';
  readonly synchronous: string;
  /** The node that opens the folder. */
  readonly nodeId?: number;
}

/**
 * Afterwards the folder is in its place, trusted, or empty. Throws STORAGE_MOVED if it must be left alone, and
 * STORAGE_WRONG_NODE if it belongs to another node.
 */
export function handleMovedFolder(paths: FolderPaths, options: MovedFolderOptions): void {
  const { ifMoved = 'replace', synchronous, nodeId } = options;
  const durable = synchronous !== 'off';
  const recorded = readFolderIdentity(paths.identity);
  if (recorded === undefined) return;
  if (recorded.leaving !== undefined || recorded.returning !== undefined) {
    moveDisks(paths, recorded, durable);
    return;
  }
  // A missing or empty database is reported by the next step of the opening.
  const isThere = exists(paths.database) && statSync(paths.database).size > 0;
  const why = isThere ? whyMoved(recorded, measure(paths.database)) : undefined;
  if (why === undefined || ifMoved === 'trust') return;
  const { folder } = paths;
  // A wrong path is more likely than a node that is meant to start anew in the folder of another one.
  const stored = storedNodeId(paths);
  if (nodeId !== undefined && stored !== undefined && stored !== nodeId) throw wrongNode(stored, nodeId);
  if (ifMoved === 'refuse') {
    const detail = `${folder}: ${why}; if it is the only copy and the latest, adopt it (gaios disk adopt)`;
    throw new GaiosError('STORAGE_MOVED', detail, { facts: { folder, why } });
  }
  const { storageId } = recorded;
  const leaving = { storageId, why, keptIn: asideName(folder, storageId) };
  const marked: FolderIdentity = { ...recorded, leaving };
  writeFolderIdentity(paths.identity, marked, durable);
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
