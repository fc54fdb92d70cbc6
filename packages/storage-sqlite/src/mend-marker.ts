/**
 * Writes a lost marker anew, for a folder that is the only copy. The old marker would have revealed the loss of the last
 * commits (folder/marker.ts). The new one can do so only if the node was closed in order, so no node does this by itself.
 */

import { GaiosError } from '@gaios/sm-base';
import { damaged, toStorageError } from './base/errors.ts';
import { bringBackLog, closeRefused, exists, folderPaths, type FolderPaths } from './folder/files.ts';
import { readFolderIdentity } from './folder/identity.ts';
import { FolderLock } from './folder/lock.ts';
import { createMarker, readMarker } from './folder/marker.ts';
import { Segments } from './journal/segments.ts';
import { offlineSettings } from './offline.ts';
import { isEmpty, openDatabase } from './tables/open-database.ts';
import { Tables } from './tables/tables.ts';

/** Returns false, and changes nothing, if the marker is intact. Throws like `OfflineFolder.open`. */
export function mendMarker(dataDir: string): boolean {
  const paths = folderPaths(dataDir);
  const { folder } = paths;
  let lock: FolderLock | undefined;
  try {
    if (!exists(paths.database))
      throw new GaiosError('STORAGE_MISSING', `${folder} has no database`, { facts: { folder } });
    lock = FolderLock.acquire(paths);
    if (isIntact(paths.marker)) return false;
    const owner = ownerOf(paths);
    if (owner === undefined) throw damaged('the database is empty', { folder });
    const { nodeId, storageId } = owner;
    const recorded = readFolderIdentity(paths.identity);
    createMarker(
      paths.marker,
      { nodeId, storageId },
      recorded?.storageId === storageId ? recorded.closedCommit : 0,
    );
    return true;
  } catch (error) {
    throw toStorageError(error, { folder });
  } finally {
    lock?.release();
  }
}

function isIntact(path: string): boolean {
  try {
    return readMarker(path) !== undefined;
  } catch (error) {
    if (error instanceof GaiosError && error.code === 'STORAGE_DAMAGED') return false;
    throw error;
  }
}

/** Undefined if the database has no tables. The folder must be locked. */
export function ownerOf(paths: FolderPaths): { nodeId: number; storageId: string } | undefined {
  bringBackLog(paths.wal);
  const database = openDatabase(paths.database, offlineSettings);
  const segments = new Segments(paths.folder, false);
  try {
    return isEmpty(database) ? undefined : new Tables(database, segments).store;
  } finally {
    segments.close();
    // Leaves SQLite's log as it is, for the checks of the next opening.
    closeRefused(database, paths.wal, { code: 'STORAGE_DAMAGED' });
  }
}
