/** Finds broken foreign keys before the commit. SQLite's own check comes only then, which is too late to fail one call. */

import type Database from 'better-sqlite3';

export const DETECTOR_TABLE = `CREATE TEMP TABLE gaios_deferred (
  id INTEGER PRIMARY KEY,
  parent AS (gaios_parent(id)) REFERENCES gaios_deferred DEFERRABLE INITIALLY DEFERRED
); INSERT INTO temp.gaios_deferred VALUES (0)`;

/**
 * Returns a function that tells in constant time whether a deferred foreign key would fail the commit.
 *
 * SQLite counts the open violations, but better-sqlite3 cannot read that count. However, when a parent row is inserted,
 * SQLite looks for its children only if the count is not zero (`fkScanChildren` in fkey.c). The key of row 0 is computed
 * by a function, which so learns whether SQLite has looked.
 */
export const violationDetector = (database: Database.Database): (() => boolean) => {
  let hasLooked = false;
  database.function('gaios_parent', { deterministic: true, safeIntegers: false }, (id) => {
    hasLooked ||= id === 0;
    return null;
  });
  database.exec(DETECTOR_TABLE);
  const insert = database.prepare('INSERT INTO temp.gaios_deferred VALUES (1)');
  const remove = database.prepare('DELETE FROM temp.gaios_deferred WHERE id = 1');
  return () => {
    hasLooked = false;
    insert.run();
    const hasViolations = hasLooked;
    remove.run();
    return hasViolations;
  };
};
