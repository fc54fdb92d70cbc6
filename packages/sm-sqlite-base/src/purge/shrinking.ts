/**
 * Rebuilds a database without its free pages, in a separate thread. Unlike VACUUM, VACUUM INTO keeps all row ids, so each
 * replica may do it at any instance, or not at all. SQLite does not document that, so the thread checks it.
 *
 * The thread cannot open a database that the node has locked. It gets a sparse copy with only the pages that are in use.
 */

import { open } from 'node:fs/promises';
import { GaiosError, type Slices } from '@gaios/sm-base';

import { withProgress } from '../base/progress.ts';
import { checkRoom } from '../base/room.ts';
import { PAGE_BYTES } from '../base/settings.ts';
import { offsetOf, writeAll, type DatabaseFile } from '../database/database-file.ts';
import { removeDatabase, syncPath } from '../database/folder.ts';
import { inThread } from '../database/thread.ts';
import { readFreelist } from './pages.ts';
import { STEP_PAGES } from './zeroing.ts';

const FREE_BYTES_MIN = 4 * 2 ** 20;
/** The size of a database that can be rebuilt within a fraction of a second. */
const QUICK_BYTES_MAX = 32 * 2 ** 20;

/**
 * VACUUM INTO reorders `sqlite_schema`, and omits `sqlite_sequence` once no table uses it. A handler could see either, so
 * both are restored. New row ids would run from 1 without a gap, so equal bounds prove equal ids.
 */
const REBUILD = `
  database.prepare('VACUUM INTO ?').run(argument);
  database.prepare('ATTACH ? AS rebuilt').run(argument);
  database.unsafeMode().exec('PRAGMA rebuilt.journal_mode = off');
  const hasSequence = (schema) =>
    database.prepare('SELECT 1 FROM ' + schema + ".sqlite_schema WHERE name = 'sqlite_sequence'").get();
  if (hasSequence('main') && !hasSequence('rebuilt')) database.exec(\`
    CREATE TABLE rebuilt.gaios_sequence (id INTEGER PRIMARY KEY AUTOINCREMENT);
    DROP TABLE rebuilt.gaios_sequence;
    INSERT INTO rebuilt.sqlite_sequence (rowid, name, seq) SELECT rowid, name, seq FROM main.sqlite_sequence\`);
  database.exec(\`
    PRAGMA writable_schema = on;
    UPDATE rebuilt.sqlite_schema SET rowid = -rowid;
    UPDATE rebuilt.sqlite_schema AS copy
      SET rowid = (SELECT rowid FROM main.sqlite_schema WHERE type = copy.type AND name = copy.name);
    PRAGMA writable_schema = reset\`);
  const bounds = (schema, table) => ['min', 'max'].map((bound) => database
    .prepare('SELECT ' + bound + '(_rowid_) FROM ' + schema + '.' + table).pluck().safeIntegers().get()).join();
  const changed = database
    .prepare("SELECT quote(name) FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'shadow') AND NOT wr AND name <> 'sqlite_schema'")
    .pluck().all().find((table) => bounds('main', table) !== bounds('rebuilt', table));
  return changed === undefined ? 'ok' : 'the row ids of ' + changed + ' would change';`;

const usedBytesOf = (file: DatabaseFile): number =>
  (file.count('page_count') - file.count('freelist_count')) * PAGE_BYTES;

/** Whether a rebuild would halve the file, and be too short to notice. */
export const shrinksQuickly = (file: DatabaseFile): boolean =>
  usedBytesOf(file) <= QUICK_BYTES_MAX &&
  file.count('freelist_count') * PAGE_BYTES >= Math.max(FREE_BYTES_MIN, usedBytesOf(file));

/** Leaves a synced database at `to`. The database must have no open transaction, and must not change meanwhile. */
export const rebuild = async (file: DatabaseFile, to: string, slices: Slices): Promise<void> => {
  if (file.move().busy !== 0) throw new GaiosError('UNAVAILABLE', 'another process is reading the database');
  await checkRoom(to, 2 * usedBytesOf(file), 'shrinking the database');
  const source = `${to}-source`;
  try {
    await copyUsedPages(file, source, slices);
    const { verdict, message } = await withProgress(inThread(source, REBUILD, to), slices);
    if (verdict !== 'ok')
      throw new GaiosError('STORAGE_IO', `the database was not shrunk: ${verdict ?? message}`);
  } finally {
    await removeDatabase(source);
  }
  await withProgress(syncPath(to), slices);
};

const copyUsedPages = async (file: DatabaseFile, to: string, slices: Slices): Promise<void> => {
  const pageCount = file.count('page_count');
  const unused = readFreelist(file, pageCount);
  const page = Buffer.alloc(PAGE_BYTES);
  const copy = await open(to, 'w');
  try {
    await copy.truncate(pageCount * PAGE_BYTES);
    for (let number = 1, copied = 0; number <= pageCount; number++) {
      if (unused[number] === PAGE_BYTES) continue;
      writeAll(copy.fd, file.readPage(number, page), offsetOf(number), to);
      if (++copied % STEP_PAGES === 0) await slices.pause();
    }
  } finally {
    await copy.close();
  }
};
