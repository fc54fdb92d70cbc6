/** Removes the copies of deleted values that SQLite keeps in tables of its own. No query gets other rows afterwards. */

import { isOfStorage } from '@gaios/sm-sqlite-base/connection/internal';
import { quoted } from '@gaios/sm-sqlite-base/internal';
import type { MachineDatabase } from '@gaios/sm-sqlite-base';

/** Only FTS3, FTS4 and FTS5 have these shadow tables. */
const FULL_TEXT_INDEXES = `
SELECT list.name, iif(shadow.name = list.name || '_idx', 'fts5', 'fts3') AS kind
FROM pragma_table_list AS list, pragma_table_list AS shadow
WHERE list.schema = 'main' AND list.type = 'virtual' AND shadow.type = 'shadow'
  AND shadow.name IN (list.name || '_segdir', list.name || '_idx')
ORDER BY list.name`;

type FullTextIndex = { readonly name: string; readonly kind: 'fts3' | 'fts5' };

export const purgeDerivedTables = (database: MachineDatabase): void => {
  for (const { name, kind } of database.all(FULL_TEXT_INDEXES) as FullTextIndex[]) {
    const table = quoted(name);
    // A full-text index only notes a deletion, with its words. They go when the segments are merged.
    attempt(database, `INSERT INTO ${table} (${table}) VALUES ('optimize')`);
    if (kind !== 'fts5' || !needsRebuild(database, name)) continue;
    // The check fails unless the index matches its content, which alone makes a rebuild harmless.
    attempt(
      database,
      `INSERT INTO ${table} (${table}, rank) VALUES ('integrity-check', 1);
       INSERT INTO ${table} (${table}) VALUES ('rebuild')`,
    );
  }
  // ANALYZE copies samples from each index. The second statement reloads the statistics, as a restart would.
  if (database.value("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat4'") !== undefined)
    database.exec('DELETE FROM sqlite_stat4; ANALYZE sqlite_schema');
};

/**
 * FTS5 drops its delete markers only in a merge into the last level. In an index that has shrunk, `optimize` may end on an
 * earlier one. The structure record then ends with two zeros, which are the counts of a level without segments
 * (https://sqlite.org/fts5.html#structure_record_format).
 *
 * Replicas have different segments, so only some may rebuild, and that must change no row that they compare. It would
 * reset the version of an index that uses `secure-delete`, which writes no markers anyway.
 */
const needsRebuild = (database: MachineDatabase, name: string): boolean =>
  database.value(
    `SELECT 1 FROM ${quoted(`${name}_data`)}, ${quoted(`${name}_config`)}
     WHERE id = 10 AND substr(block, -2) = x'0000' AND k = 'version' AND v = 4`,
  ) !== undefined;

/** What the user has made of an index must not stall the group: it may have no content, or one that does not match. */
const attempt = (database: MachineDatabase, sql: string): void => {
  database.exec('SAVEPOINT gaios_purge');
  try {
    database.exec(sql);
  } catch (error) {
    if (isOfStorage(error)) throw error;
    database.exec('ROLLBACK TO gaios_purge');
  }
  database.exec('RELEASE gaios_purge');
};
