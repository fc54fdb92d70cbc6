/**
 * Reads a data folder without creating, changing or locking anything in it, so it may be evidence, or on a read-only
 * mount. SQLite cannot promise that for a database with a write-ahead log, so it gets a copy of the index. The journal
 * and the segments, which hold the values, are read in place.
 */

import { chmodSync, copyFileSync } from 'node:fs';
import { GaiosError, type LogRecord, type ReadRange, type StoredGroup } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { checkPlatform, toStorageError } from './base/errors.ts';
import type { Memtable } from './engine/memtable.ts';
import { examine, readAll } from './engine/recovery.ts';
import { exists, folderPaths, hiddenName, type FolderPaths } from './folder/files.ts';
import { checkUnlocked } from './folder/lock.ts';
import { lostMarker, readMarker } from './folder/marker.ts';
import { Segments } from './journal/segments.ts';
import { openDatabase } from './tables/open-database.ts';

/** The copy need not survive a crash. The page size matters only when a file is created. */
const settings = { synchronous: 'off', pageBytes: 4096, fileBytesMax: undefined } as const;

export class ReadOnlyFolder {
  readonly #paths: FolderPaths;
  readonly #segments: Segments;
  readonly #memtable: Memtable;
  #database: Database.Database | undefined;

  /**
   * `scratch`: an empty folder elsewhere, which the caller removes after `close`.
   * Throws STORAGE_LOCKED, STORAGE_MISSING, STORAGE_NEWER_FORMAT, STORAGE_OLDER_FORMAT, STORAGE_DAMAGED or STORAGE_IO.
   */
  constructor(dataDir: string, scratch: string) {
    checkPlatform();
    this.#paths = folderPaths(dataDir);
    this.#segments = new Segments(this.#paths.folder, false);
    try {
      this.#memtable = this.#load(folderPaths(scratch));
    } catch (error) {
      this.close();
      throw this.#explained(error, { folder: this.#paths.folder });
    }
  }

  groups(): StoredGroup[] {
    return this.#reading({}, () => this.#memtable.groups());
  }

  /** See `LogStorage.read`. @throws GaiosError STORAGE_DAMAGED, STORAGE_LOCKED, STORAGE_IO */
  read(range: ReadRange): LogRecord[] {
    return this.#reading({ groupIdx: range.groupIdx }, () => this.#memtable.read(range));
  }

  close(): void {
    this.#segments.close();
    this.#database?.close();
  }

  #load(copies: FolderPaths): Memtable {
    const paths = this.#paths;
    const { folder } = paths;
    if (!exists(paths.marker) && !exists(paths.database))
      throw new GaiosError('STORAGE_MISSING', `${folder} is not a data folder`, { facts: { folder } });
    checkUnlocked(paths);
    const nodeId = readMarker(paths.marker)?.nodeId;
    if (nodeId === undefined) throw lostMarker(paths.marker, 'missing');
    const marker = examine(paths, nodeId);
    copy(paths.database, copies.database);
    const wal = [hiddenName(paths.wal), paths.wal].find(exists);
    if (wal !== undefined) copy(wal, copies.wal);
    this.#database = openDatabase(copies.database, settings);
    const { memtable } = readAll(this.#database, { nodeId }, marker, paths, this.#segments);
    checkUnlocked(paths);
    return memtable;
  }

  #reading<T>(facts: Readonly<Record<string, unknown>>, read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw this.#explained(error, facts);
    }
  }

  /**
   * Nothing keeps a node from starting meanwhile. Every value has a checksum, so what that node changes is never read
   * as a wrong value, but it looks like damage.
   */
  #explained(error: unknown, facts: Readonly<Record<string, unknown>>): GaiosError {
    const failure = toStorageError(error, facts);
    if (failure.code === 'STORAGE_DAMAGED') checkUnlocked(this.#paths);
    return failure;
  }
}

function copy(from: string, to: string): void {
  copyFileSync(from, to);
  chmodSync(to, 0o600);
}
