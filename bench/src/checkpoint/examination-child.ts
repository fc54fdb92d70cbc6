/** The CPU time of examining a database, beside that of reading all its rows. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { examineTypedDatabase } from '@gaios/sm-sqlite/internal';
import Database from 'better-sqlite3';
import { serveChild } from '../harness/serve-child.ts';

/**
 * The databases to examine, as SQL. Each case adds to the one before it, except the last, which has no column that
 * throws.
 */
const CASES = {
  table: '',
  index: 'CREATE INDEX by_name ON users (name)',
  throwing: "ALTER TABLE users ADD kind TEXT AS (note ->> 'kind')",
  search: `ALTER TABLE users DROP kind; CREATE VIRTUAL TABLE search USING fts5(name, content = users, content_rowid = id);
    INSERT INTO search (search) VALUES ('rebuild')`,
};

/** The names are not in the order of the row ids, as is usual. */
const fill = (rows: number): string => `PRAGMA application_id = ${Buffer.from('GaSM').readUInt32BE()};
  CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT, note TEXT);
  WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
  INSERT INTO users SELECT i, 'user' || (i * 2654435761 % 4294967296), printf('%.100c', 'x') FROM n`;

/** Runs `work`, and returns the CPU time that all threads have used meanwhile. */
const cpuSeconds = async (work: () => unknown): Promise<number> => {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
};

const examine = async ({
  folder,
  rows,
}: {
  readonly folder: string;
  readonly rows: number;
}): Promise<{ readonly values: Record<string, number>; readonly note: string }> => {
  const path = join(folder, 'state.db');
  const using = (work: (database: Database.Database) => void): void => {
    const database = new Database(path).exec('PRAGMA synchronous = off');
    work(database);
    database.close();
  };
  const readRows = (database: Database.Database): void => {
    for (const row of database.prepare('SELECT id, name, note FROM users').raw().iterate()) void row;
  };
  using((database) => database.exec(fill(rows)));
  const [values, notes]: [Record<string, number>, string[]] = [{}, []];
  for (const [name, sql] of Object.entries(CASES)) {
    using((database) => database.exec(sql));
    const read = await cpuSeconds(() => using(readRows));
    const examined = await cpuSeconds(async () => {
      const damage = await examineTypedDatabase(path);
      if (damage !== undefined) throw new Error(damage);
    });
    values[`checkpoint/examine/${name}`] = examined / read;
    const megabytes = Math.round(statSync(path).size / 1e6);
    notes.push(`${name}: ${megabytes} MB in ${examined.toFixed(2)} s, its rows read in ${read.toFixed(2)} s`);
  }
  return { values, note: notes.join('; ') };
};

serveChild({ examine }, () => Promise.resolve());
