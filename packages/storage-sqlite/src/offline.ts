/**
 * A data folder as the operator's tools see it while no node runs on it: locked, checked like at every opening, and
 * unchanged. No boot is counted, and the journal stays where it is. (When SQLite closes the database, it moves the
 * contents of its own log into it, as always. The contents stay the same.)
 */

import { GaiosError } from '@gaios/sm-base';
import type { Identity, LogRecord, ReadRange, StoredGroup } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { checkPlatform, toStorageError } from './base/errors.ts';
import { bringBackLog, closeRefused, exists, folderPaths } from './folder/files.ts';
import type { FolderPaths } from './folder/files.ts';
import { FolderLock } from './folder/lock.ts';
import { lostMarker, readMarker } from './folder/marker.ts';
import { wasQuarantined } from './folder/quarantine.ts';
import { openDatabase } from './tables/open-database.ts';
import { examine, readAll } from './engine/recovery.ts';
import type { Memtable } from './engine/memtable.ts';
import { measure, readFolderIdentity, whyMoved, type ReplacedDisk } from './folder/identity.ts';
import { checkFiles, confirmCorruption } from './folder/confirm-corruption.ts';
import { Segments } from './journal/segments.ts';
import type { Tables } from './tables/tables.ts';

/** The page size matters only when a file is created, which never happens here. */
export const offlineSettings = { synchronous: 'full', pageBytes: 4096, fileBytesMax: undefined } as const;

export class OfflineFolder {
  readonly folder: string;
  readonly identity: Identity;
  readonly lastCommit: number;
  /** Why the folder seems to have been copied or moved; undefined if it does not. */
  readonly moved: string | undefined;
  /** The disk that this one replaced, if any is known. Its contents are kept. */
  readonly replaced: ReplacedDisk | undefined;
  readonly #lock: FolderLock;
  readonly #database: Database.Database;
  readonly #tables: Tables;
  readonly #memtable: Memtable;
  readonly #segments: Segments;

  private constructor(
    folder: string,
    lock: FolderLock,
    database: Database.Database,
    parts: {
      readonly tables: Tables;
      readonly memtable: Memtable;
      readonly segments: Segments;
      readonly lastCommit: number;
    },
  ) {
    const { nodeId, storageId, boot } = parts.tables.store;
    this.folder = folder;
    this.identity = { nodeId, storageId, boot };
    this.lastCommit = parts.lastCommit;
    this.moved = movedFrom(folder);
    this.replaced = readFolderIdentity(folderPaths(folder).identity)?.replaced;
    this.#lock = lock;
    this.#database = database;
    this.#tables = parts.tables;
    this.#memtable = parts.memtable;
    this.#segments = parts.segments;
  }

  /**
   * Throws STORAGE_LOCKED, STORAGE_MISSING, STORAGE_NEWER_FORMAT, STORAGE_OLDER_FORMAT, STORAGE_DAMAGED or STORAGE_IO.
   */
  static open(dataDir: string): OfflineFolder {
    checkPlatform();
    const paths = folderPaths(dataDir);
    const { folder } = paths;
    let lock: FolderLock | undefined;
    try {
      checkNotInterrupted(paths);
      // Checked before locking, which would leave a lock file in a folder that is not ours.
      if (!exists(paths.marker) && !exists(paths.database)) {
        throw new GaiosError('STORAGE_MISSING', `${folder} is not a data folder`, { facts: { folder } });
      }
      const locked = (lock = FolderLock.acquire(paths));
      bringBackLog(paths.wal);
      return confirmCorruption(
        () => checkFiles([paths.database, paths.wal]),
        () => OfflineFolder.#openLocked(paths, locked),
      );
    } catch (error) {
      lock?.release();
      throw toStorageError(error, { folder });
    }
  }

  static #openLocked(paths: FolderPaths, lock: FolderLock): OfflineFolder {
    const { folder } = paths;
    const segments = new Segments(folder, false);
    let database: Database.Database | undefined;
    try {
      const nodeId = readMarker(paths.marker)?.nodeId;
      if (nodeId === undefined) throw lostMarker(paths.marker, 'missing');
      const marker = examine(paths, nodeId);
      database = openDatabase(paths.database, offlineSettings);
      const read = readAll(database, { nodeId }, marker, paths, segments);
      return new OfflineFolder(folder, lock, database, { ...read, segments });
    } catch (error) {
      const refused = toStorageError(error, { folder });
      segments.close();
      if (database) closeRefused(database, paths.wal, refused);
      throw refused;
    }
  }

  groups(): StoredGroup[] {
    return this.#memtable.groups();
  }

  /** See `LogStorage.nodeRecord`. */
  nodeRecord(): Uint8Array {
    return this.#memtable.nodeRecord ?? this.#tables.node().record;
  }

  /** See `LogStorage.read`. @throws GaiosError STORAGE_DAMAGED */
  read(range: ReadRange): LogRecord[] {
    try {
      return this.#memtable.read(range);
    } catch (error) {
      throw toStorageError(error, { groupIdx: range.groupIdx });
    }
  }

  close(): void {
    try {
      this.#segments.close();
      this.#database.close();
    } finally {
      this.#lock.release();
    }
  }
}

/**
 * Throws if a disk was being moved when its node ended. Only an opening of the store completes the moves of
 * folder/set-aside.ts.
 */
function checkNotInterrupted({ folder, identity, marker }: FolderPaths): void {
  const { storageId, leaving, returning } = readFolderIdentity(identity) ?? {};
  // A damaged disk waits in its place for the next opening, and may be inspected meanwhile.
  const isLeaving = leaving !== undefined && !wasQuarantined(leaving);
  const isBetweenDisks = (leaving !== undefined || storageId === '') && !exists(marker);
  if (returning === undefined && !isLeaving && !isBetweenDisks) return;
  const detail =
    returning === undefined
      ? `setting aside the disk in ${folder} was interrupted: start its node, which completes it, then stop the node and try again`
      : `the adoption of ${folder} was interrupted: start its node, which completes it`;
  throw new GaiosError('STORAGE_MISSING', detail, { facts: { folder } });
}

function movedFrom(folder: string): string | undefined {
  const { identity: path, database } = folderPaths(folder);
  const known = readFolderIdentity(path);
  return known === undefined ? undefined : whyMoved(known, measure(database));
}
