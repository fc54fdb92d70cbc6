/** The opening of a store: creates or reads its contents, and refuses a folder that is wrong or damaged. */

import { statSync } from 'node:fs';
import { GaiosError } from '@gaios/sm-base';
import type Database from 'better-sqlite3';
import { formatVersion } from '../base/format.ts';
import { emptyLog } from './wal-checkpoint.ts';
import { checkFormat, damaged, wrongNode } from '../base/errors.ts';
import { exists, syncPath } from '../folder/files.ts';
import type { FolderPaths } from '../folder/files.ts';
import { Flush } from './flush.ts';
import type { FlushedBuffer } from './flush.ts';
import type { Frames, BufferSlice } from '../journal/buffer.ts';
import { createJournalFiles, readJournal, secureJournal } from '../journal/journal.ts';
import type { JournalBytes } from '../journal/file.ts';
import type { SyncCalls } from '../journal/sync.ts';
import { lostMarker, readMarker } from '../folder/marker.ts';
import type { MarkerContent } from '../folder/marker.ts';
import { checkTables, createTables } from '../tables/open-database.ts';
import { Memtable } from './memtable.ts';
import type { Segments } from '../journal/segments.ts';
import type { EngineSizes } from '../base/sizes.ts';
import { Tables } from '../tables/tables.ts';

/** The node that opens the folder. */
export interface Opener {
  readonly nodeId: number;
  /** Used if the folder is empty. */
  readonly newStorageId: string;
  readonly synchronous: string;
}

export interface Found {
  readonly created: boolean;
  readonly tables: Tables;
  readonly segments: Segments;
  readonly boot: number;
  readonly lastCommit: number;
}

/** Checks everything that can be refused before SQLite touches the files. */
export function examine(paths: FolderPaths, nodeId: number): MarkerContent | undefined {
  const marker = readMarker(paths.marker);
  if (!marker) return undefined;
  const { folder } = paths;
  if (!exists(paths.database) || statSync(paths.database).size === 0) {
    const remedy = `If \`gaios disk check ${nodeId}\` says that the other nodes can do without this folder, start the node with an empty one. Otherwise keep the folder, and restore a backup (docs/recovery.md)`;
    const detail = `the database ${paths.database} is missing or empty. ${remedy}`;
    throw new GaiosError('STORAGE_MISSING', detail, { facts: { folder } });
  }
  if (marker.nodeId !== nodeId) throw wrongNode(marker.nodeId, nodeId);
  return marker;
}

export function create(
  database: Database.Database,
  { nodeId, newStorageId }: Opener,
  marker: MarkerContent | undefined,
  segments: Segments,
): Found {
  if (marker) throw damaged('the database is empty, but there is a marker file');
  const counts = { boot: 0, groupCount: 0, lastCommit: 0 };
  const store = { format: formatVersion, nodeId, storageId: newStorageId, ...counts };
  database.transaction(() => createTables(database, store))();
  return { created: true, tables: new Tables(database, segments), segments, boot: 0, lastCommit: 0 };
}

/** The contents of a store: the tables, and on top of them the memtable with what is still in the journal. */
export interface Read {
  readonly created: boolean;
  readonly tables: Tables;
  readonly memtable: Memtable;
  /** The frames from which the memtable was made, and the files from which they were read. */
  readonly frames: Frames;
  readonly journal: readonly JournalBytes[];
  readonly lastCommit: number;
}

export interface LoadParts {
  readonly segments: Segments;
  readonly sizes: EngineSizes;
  readonly calls: SyncCalls;
}

/** Afterwards, everything in the journal has moved into a segment and the index. */
export function load(
  database: Database.Database,
  opener: Opener,
  marker: MarkerContent | undefined,
  paths: FolderPaths,
  { segments, sizes, calls }: LoadParts,
): Found {
  const read = readAll(database, opener, marker, paths, segments);
  const { created, tables, memtable, frames, journal, lastCommit } = read;
  memtable.checkVotes(); // while nothing is changed yet
  if (frames.length > 0) {
    const sync = opener.synchronous === 'off' ? () => {} : calls.now;
    // After a killed process, the end of the journal may exist only in the kernel's memory. The index must not outlive
    // it.
    secureJournal(journal, sync);
    const buffer = { frames, upTo: lastCommit, ...intoAnother(tables, journal) };
    // One transaction for all groups. If only some were indexed before a failure, the copied segment would stay, and
    // the next opening would make another copy, even on a disk that is too full for one.
    const atOnce = { ...sizes, sliceGroupsMax: Infinity };
    const flush = new Flush({ tables, memtable, segments, sizes: atOnce }, buffer);
    for (const file of flush.run()) if (file !== undefined) sync(file.onTheSpot);
  }
  return { created, tables, segments, boot: created ? 0 : tables.store.boot, lastCommit };
}

/**
 * Chooses the segment into which the journal is flushed. If part of the journal is in segments, it is copied into a new
 * one, so that nothing is overwritten too early.
 */
function intoAnother(tables: Tables, journal: readonly JournalBytes[]): Pick<FlushedBuffer, 'into'> {
  const read = journal.flatMap(({ segment }) => segment ?? []);
  const written = tables.segmentRows().map(({ segment }) => segment);
  return read.length === 0 ? {} : { into: { segment: Math.max(...read, ...written) + 1, position: 0 } };
}

/** Checks everything and changes nothing. */
export function readAll(
  database: Database.Database,
  { nodeId }: Pick<Opener, 'nodeId'>,
  marker: MarkerContent | undefined,
  paths: FolderPaths,
  segments: Segments,
): Read {
  checkTables(database);
  const tables = new Tables(database, segments);
  const { store } = tables;
  checkFormat(store.format);
  if (marker && (marker.storageId !== store.storageId || marker.nodeId !== store.nodeId)) {
    throw damaged('the marker file belongs to another database');
  }
  if (store.nodeId !== nodeId) throw wrongNode(store.nodeId, nodeId);
  // The first opening was cut off before it created the marker, and thus before it acknowledged anything.
  const created = !marker && store.boot <= 1 && store.groupCount === 0;
  if (!marker && !created) throw lostMarker(paths.marker, 'missing');
  return { created, tables, ...readFrames(tables, paths, segments, marker?.commit ?? 0) };
}

/** Throws unless everything up to `acknowledged` is there. */
function readFrames(
  tables: Tables,
  paths: FolderPaths,
  segments: Segments,
  acknowledged: number,
): Pick<Read, 'memtable' | 'frames' | 'journal' | 'lastCommit'> {
  const { salt, foldedCommit, nextSegment: segment, nextPosition: position } = tables.journal;
  const bounds = { salt: Buffer.from(salt, 'hex'), foldedCommit, acknowledged };
  const tails = segments.tails({ segment, position });
  const { frames, files: journal } = readJournal(paths.journal, tails, bounds);
  const inTables = tables.lastCommit;
  const inJournal = frames.at(-1)?.commit ?? foldedCommit;
  const lastCommit = Math.max(inTables, inJournal);
  const { folder } = paths;
  if (lastCommit < acknowledged) {
    throw damaged(`acknowledged commits are lost: expected ${acknowledged}, found ${lastCommit}`, {
      folder,
      lastCommit,
      acknowledged,
    });
  }
  // While there is no salt, no opening has used the journal yet, and only the tables count.
  if (salt !== '' && inTables > inJournal) {
    throw damaged('the end of the journal is lost', { folder, inTables, inJournal });
  }
  const memtable = new Memtable(tables);
  const slices: BufferSlice[] = [];
  let length = 0;
  for (const frame of frames) {
    const slice = { ...frame.slice, bufferAt: length };
    memtable.apply({ ...frame, slice });
    slices.push(slice);
    length += frame.length;
  }
  return { memtable, frames: { slices, length }, journal, lastCommit };
}

/**
 * Counts the boot, durably on return. From then on the journal files may be overwritten. Returns the number of the
 * commit that counts the boot.
 */
export function beginBoot(
  database: Database.Database,
  found: Found,
  paths: FolderPaths,
  options: { readonly salt: Buffer; readonly synchronous: string },
): number {
  const durable = options.synchronous !== 'off';
  const { tables } = found;
  const lastCommit = found.lastCommit + 1;
  found.segments.removeOthers(new Set(tables.segmentRows().map(({ segment }) => segment)));
  createJournalFiles(paths.journal, durable);
  tables.transaction(() => {
    tables.putStore({ format: formatVersion, boot: found.boot + 1, lastCommit });
    tables.putJournal({ salt: options.salt.toString('hex'), foldedCommit: lastCommit });
  });
  emptyLog(database);
  if (durable) for (const path of [paths.wal, paths.folder]) syncPath(path);
  return lastCommit;
}
