/** What a purge leaves in the file of a database: nothing of deleted rows, and all of the others. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CONTENTS, inSlices } from '@gaios/sm-base';
import { afterEach, expect, test } from '@jest/globals';
import { share } from '../../../../test/support/share.ts';
import { reject } from '../../../node/src/index.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const NO_PAUSES = { pause: () => undefined, hold: () => () => {} };

const open = (...steps) => {
  const directory = bench.folder();
  const log = new StrictLog(bench, [steps], { directory, pinnedWalBytesMax: 262_144 }).upgrade();
  const folder = join(directory, 'group-0-sm-1');
  const overwrite = (slices = NO_PAUSES) => log.replica.purgeOfFiles.of(0).overwrite(slices);
  const entry = () => log.batch([{ kind: 'purge', ageMs: 0, events: 0, version: 1 }]);
  return {
    log,
    overwrite,
    files: () => log.replica.purgeOfFiles.of(0),
    bytes: () => readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0),
    hash: () => inSlices(log.machine[CONTENTS](0).present(), undefined),
    purge: async () => {
      expect(entry()).toEqual([true]);
      await overwrite();
    },
    /** A restart moves the write-ahead log into the file. Reading the file would drop the locks of an open database. */
    has: (text) => {
      log.machine.close();
      const found = readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(text));
      log.restart();
      return found;
    },
  };
};

const NOTES = 'CREATE TABLE notes (name TEXT, text TEXT); CREATE INDEX by_name ON notes (name)';

/** Rows of all sizes and in no order, so that pages split and merge. Two in three are to be erased. */
const fill = (count) => `
  WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ${count})
  INSERT INTO notes (rowid, name, text)
  SELECT n * 7919 % 100003, (n * 104729 % 9973) || iif(n % 3, 'erased', 'kept'),
    replace(hex(zeroblob(iif(n % 100, n % 40, 2000))), '00', iif(n % 3, 'erased', 'kept')) FROM numbers`;

const rowsOf = (log) =>
  log.view((database) => database.all('SELECT rowid, name, length(text) FROM notes ORDER BY 1'));
const verdictOf = (log) => log.value('SELECT * FROM pragma_integrity_check');

test('the copies that moved cells have left are removed, and do not come back from the cache', async () => {
  const { log, purge, has } = open(NOTES);
  log.call(fill(2_000));
  log.call("DELETE FROM notes WHERE name LIKE '%erased'");
  expect(has('erased')).toBe(true);
  const rows = rowsOf(log);
  log.value('SELECT count(*) FROM notes INDEXED BY by_name WHERE name NOT NULL');

  await purge();
  expect(rowsOf(log)).toEqual(rows);
  log.call("UPDATE notes SET name = replace(name, 'kept', 'KEPT'), text = upper(text)");
  expect(has('erased')).toBe(false);
  expect([verdictOf(log), rowsOf(log).length]).toEqual(['ok', 666]);
});

test('the samples of ANALYZE are removed', async () => {
  const { log, purge, has } = open(NOTES);
  log.call(`${fill(100)}; ANALYZE; DELETE FROM notes WHERE name LIKE '%erased'`);
  expect(log.value("SELECT count(*) FROM sqlite_stat4 WHERE instr(sample, 'erased')")).toBeGreaterThan(0);
  await purge();
  expect(has('erased')).toBe(false);
});

test('a restart between two steps ends the overwriting, and nothing is lost', async () => {
  const { log, overwrite } = open(NOTES);
  log.call(fill(6_000));
  const rows = rowsOf(log);
  const pause = () => log.restart();
  await expect(overwrite({ ...NO_PAUSES, pause })).rejects.toMatchObject({ code: 'STORAGE_CLOSED' });
  await overwrite();
  log.restart();
  expect([verdictOf(log), rowsOf(log)]).toEqual(['ok', rows]);
});

const rejected = (sql) => (database) => (database.exec(sql), reject('UNDONE'));
const repeated = (word, count) => `replace(hex(zeroblob(${count})), '00', '${word}')`;

test.each([
  ['free pages', 0],
  ['the ends of overflow pages', 40],
])('what a rejected command has left in %s is removed', async (_, laterRows) => {
  const { log, purge, has } = open(NOTES);
  log.call("INSERT INTO notes VALUES ('a', zeroblob(100000)); DELETE FROM notes");
  log.restart();
  const insert = `INSERT INTO notes VALUES ('b', ${repeated('erased', 10_000)})`;
  const later = Array.from({ length: laterRows }, () => "INSERT INTO notes VALUES ('c', zeroblob(4100))");
  log.batch([log.entry(rejected(`${insert}; DELETE FROM notes; ${insert}`), ...later)]);
  expect(has('erased')).toBe(true);
  await purge();
  expect([has('erased'), verdictOf(log), rowsOf(log).length]).toEqual([false, 'ok', laterRows]);
});

const TABLES = ['plain', 'indexed', 'keyed'].map((name) => `${name}_rows`);
const MIXED = `CREATE TABLE plain_rows (id, text); CREATE TABLE indexed_rows (id INTEGER PRIMARY KEY, text);
  CREATE INDEX by_text ON indexed_rows (text); CREATE TABLE keyed_rows (id PRIMARY KEY, text) WITHOUT ROWID`;

/** Returns a function that makes up a command, which writes one of the words. A third of them reject. */
const randomCommands = (seed) => {
  let state = seed * 7_919;
  const below = (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
  const oneOf = (choices) => choices[below(choices.length)];
  return (...words) => {
    const [table, some] = [oneOf(TABLES), `abs(id) % 7 = ${below(7)}`];
    const text = repeated(oneOf(words), `1 + abs(id) % ${oneOf([10, 300, 1_200, 3_000])}`);
    const ids = Array.from({ length: 30 }, () => (below(9_000) - 900) * oneOf([1, 2 ** 30 + 1]));
    const insert = `REPLACE INTO ${table} SELECT id, ${text} FROM (SELECT value AS id FROM json_each('[${ids.join()}]'))`;
    const sql = oneOf([
      insert,
      insert,
      `UPDATE ${table} SET text = ${text} WHERE ${some}`,
      `UPDATE ${table} SET text = replace(text, 'kept', 'KEPT') WHERE ${some}`,
      `DELETE FROM ${table} WHERE ${some}`,
      `CREATE TABLE copy AS SELECT * FROM ${table} WHERE ${some}; DROP TABLE copy`,
    ]);
    return below(3) === 0 ? rejected(sql) : sql;
  };
};

test.each(Array.from({ length: share(2, 60) }, (_, at) => at + 1))(
  'after random SQL, and while more of it runs, a purge removes what was deleted and nothing else (seed %i)',
  async (seed) => {
    const [purged, twin] = [open(MIXED), open(MIXED)];
    const call = (command) => [purged, twin].map(({ log }) => log.call(command));
    const next = randomCommands(seed);
    for (let count = 0; count < 150; count++) call(next('erased', 'kept'));
    for (const table of TABLES) call(`DELETE FROM ${table} WHERE text LIKE 'erased%'`);
    call(rejected(`INSERT INTO plain_rows VALUES (0, ${repeated('erased', 50_000)})`));
    let pauses = 0;
    const pause = () => {
      pauses++;
      for (let count = 0; count <= seed % 5; count++) call(next('kept'));
    };
    await purged.overwrite({ ...NO_PAUSES, pause });
    expect(pauses).toBeGreaterThan(1);
    for (let count = 0; count < 5; count++) call(next('kept'));
    expect(purged.has('erased')).toBe(false);
    // The seeds are known to leave remains only with the default cache.
    expect(twin.has('erased') || 'cacheBytes' in Bench.options).toBe(true);
    expect([verdictOf(purged.log), purged.hash()]).toEqual(['ok', twin.hash()]);
  },
);

test('shrinking frees the space, and keeps the rows, their ids and the next ids', async () => {
  const { log, files, bytes, has, hash } = open(
    `CREATE TABLE notes (name, text); CREATE TABLE "it's" (id INTEGER PRIMARY KEY AUTOINCREMENT);
     CREATE VIRTUAL TABLE search USING fts5 (text)`,
  );
  log.call(
    `${fill(2_000)}; INSERT INTO notes VALUES ('erased', zeroblob(6e6)); INSERT INTO "it's" VALUES (41)`,
  );
  log.call(add(5, 'kept'));
  expect(files().shrinksQuickly).toBe(false);
  log.call(`DELETE FROM notes WHERE name LIKE '%erased'; DELETE FROM "it's"`);
  expect(files().shrinksQuickly).toBe(true);
  const before = [rowsOf(log), hash()];

  await files().shrink(NO_PAUSES);
  expect(bytes()).toBeLessThan(500_000);
  expect([rowsOf(log), hash()]).toEqual(before);
  expect(
    log.call((database) => Number(database.value(`INSERT INTO "it's" VALUES (NULL) RETURNING id`))),
  ).toBe(42);
  expect([has('erased'), verdictOf(log), found(log, 'kept')]).toEqual([false, 'ok', [5]]);
});

test.each([
  [
    'all kinds of objects',
    `CREATE VIRTUAL TABLE search USING fts4 (text); CREATE VIEW names AS SELECT name FROM notes;
     CREATE TRIGGER notes AFTER INSERT ON notes BEGIN SELECT 1; END;
     CREATE TABLE old (a PRIMARY KEY, b UNIQUE) WITHOUT ROWID; ALTER TABLE old RENAME TO later; ANALYZE`,
  ],
  [
    'a dropped AUTOINCREMENT table',
    'CREATE TABLE old (id INTEGER PRIMARY KEY AUTOINCREMENT); DROP TABLE old',
  ],
])('a replica that has shrunk lists the same schema as one that has not, with %s', async (_, step) => {
  const [shrunk, twin] = [open(NOTES, step), open(NOTES, step)];
  await shrunk.files().shrink(NO_PAUSES);
  const look = ({ log }) => [
    log.view((database) => database.all('SELECT rowid, name, sql FROM sqlite_schema')),
    log.machine.stateHash(0),
    verdictOf(log),
  ];
  expect(look(shrunk)).toEqual(look(twin));
});

test('a command during the shrinking ends it, and is not lost', async () => {
  const { log, files } = open(NOTES);
  log.call(fill(6_000));
  const pause = () => void log.call('DELETE FROM notes WHERE rowid = 7919');
  await expect(files().shrink({ ...NO_PAUSES, pause })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  log.restart();
  expect(rowsOf(log)).toHaveLength(5_999);
});

const add = (id, text) => `INSERT INTO search (rowid, text) VALUES (${id}, '${text}')`;
const remove = (id) => `DELETE FROM search WHERE rowid = ${id}`;
const removeWords = (id, text) =>
  `INSERT INTO search (search, rowid, text) VALUES ('delete', ${id}, '${text}')`;
const found = (log, word) =>
  log
    .view((database) => database.all('SELECT rowid AS id FROM search WHERE search MATCH ?', word))
    .map(({ id }) => Number(id));

/** Several pages of an index. */
const LONG = Array.from({ length: 3_000 }, (_, at) => `w${at}`).join(' ');

/** A small index that was once larger. It has more levels than it needs, so `optimize` keeps what notes a deletion. */
const growAndShrink = (log, adding, removing) => {
  const optimize = "INSERT INTO search (search) VALUES ('optimize')";
  for (const sql of [
    adding(9, LONG),
    adding(1, 'kept'),
    adding(2, 'kept'),
    optimize,
    removing(9, LONG),
    optimize,
  ])
    expect(log.call(sql)).toBeUndefined();
};

test.each([
  ['FTS5', 'fts5 (text)', add, remove],
  [
    'FTS5 with secure-delete',
    "fts5 (text); INSERT INTO search (search, rank) VALUES ('secure-delete', 1)",
    add,
    remove,
  ],
  ['FTS4', 'fts4 (text)', add, remove],
  ['FTS5 without content', "fts5 (text, content = '', contentless_delete = 1)", add, remove],
  [
    'FTS5 without content, with secure-delete',
    "fts5 (text, content = ''); INSERT INTO search (search, rank) VALUES ('secure-delete', 1)",
    add,
    removeWords,
  ],
  [
    'FTS5 on a table',
    "fts5 (text, content = 'notes')",
    (id, text) => `INSERT INTO notes (rowid, text) VALUES (${id}, '${text}'); ${add(id, text)}`,
    (id, text) => `DELETE FROM notes WHERE rowid = ${id}; ${removeWords(id, text)}`,
  ],
])('%s keeps no deleted word, purge after purge', async (_, definition, adding, removing) => {
  const { log, purge, has, hash } = open(NOTES, `CREATE VIRTUAL TABLE search USING ${definition}`);
  growAndShrink(log, adding, removing);
  for (const text of ['zerased', 'yerased', 'xerased']) {
    log.call(adding(100, text));
    expect(found(log, text)).toEqual([100]);
    log.call(removing(100, text));
    const before = hash();
    await purge();
    // What a purge does to an index depends on its segments, which differ between replicas.
    expect([text, has(text), hash()]).toEqual([text, false, before]);
  }
  expect([verdictOf(log), found(log, 'kept')]).toEqual(['ok', [1, 2]]);
});

test.each([
  ['only some rows of its table', "content = 'notes'"],
  ['a table that is gone', "content = 'gone'"],
  ['no content', "content = ''"],
])('an index with %s finds the same rows after a purge', async (_, option) => {
  const { log, purge } = open(NOTES, `CREATE VIRTUAL TABLE search USING fts5 (text, ${option})`);
  log.call("INSERT INTO notes (rowid, text) VALUES (100, 'kept')");
  growAndShrink(log, add, removeWords);
  log.call(removeWords(2, 'kept'));
  await purge();
  expect(found(log, 'kept')).toEqual([1]);
});

test('an index that SQLite cannot open does not stall the group', async () => {
  const { log, purge } = open(NOTES, "CREATE VIRTUAL TABLE search USING fts4 (content='notes')");
  log.call('DROP TABLE notes');
  log.restart();
  await purge();
  expect(log.call((database) => Number(database.value('SELECT 1')))).toBe(1);
});
