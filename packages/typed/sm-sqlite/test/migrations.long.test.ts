/** The PRAGMAs of migrations, above all those with which a table is rebuilt. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { SqliteMachine } from '../src/sqlite-machine.ts';
import { Bench, FIRST_STEPS } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const SCHEMA = `CREATE TABLE authors (id INTEGER PRIMARY KEY, name TEXT);
  CREATE TABLE shelves (id INTEGER PRIMARY KEY, name TEXT);
  CREATE TABLE books (author REFERENCES authors ON DELETE CASCADE, shelf REFERENCES Shelves ON DELETE SET NULL)`;
const ROWS = `INSERT INTO authors VALUES (1, 'a'), (2, 'b'); INSERT INTO shelves VALUES (1, 's');
  INSERT INTO books VALUES (1, 1), (2, 1)`;
const BOOKS = "SELECT count(*) || ' books, ' || count(shelf) || ' shelved' FROM books";
const ALL_BOOKS = '2 books, 2 shelved';

const rebuild = (table, where = 'true') => `
  CREATE TABLE "new_${table}" (id INTEGER PRIMARY KEY, name TEXT NOT NULL);--> statement-breakpoint
  INSERT INTO "new_${table}" SELECT * FROM "${table}" WHERE ${where};
  DROP TABLE \`${table}\`;
  ALTER TABLE "new_${table}" RENAME TO "${table}";`;
const BOTH = rebuild('authors') + rebuild('shelves');
const OFF = 'PRAGMA foreign_keys=OFF;';
const ON = 'PRAGMA foreign_keys=ON;';

const REBUILDS = Object.entries({
  'the manual of SQLite': `PRAGMA foreign_keys = 0; ${BOTH} PRAGMA foreign_key_check; ${ON}`,
  Drizzle: `${OFF} ${rebuild('authors')} ${ON} ${rebuild('shelves')}`,
  Prisma: `PRAGMA defer_foreign_keys=ON; ${OFF} ${BOTH} ${ON} PRAGMA defer_foreign_keys=OFF;`,
  'an older Prisma': `${OFF} ${BOTH} PRAGMA foreign_key_check("authors"); ${ON}`,
  'a function that catches errors': (database) => {
    errorOf(() => database.exec("PRAGMA main.foreign_keys('no')"));
    database.exec(BOTH);
  },
});

const filled = (steps, revision = 2, options = {}) => {
  const log = new StrictLog(bench, [[SCHEMA], steps], options).upgrade(revision);
  log.call(ROWS);
  return log;
};
const failing = (text) => ({ code: 'MACHINE_MIGRATION_FAILED', message: expect.stringContaining(text) });

describe.each(REBUILDS)('a rebuild in the manner of %s', (_, step) => {
  test('keeps the children, and keys are on for the commands of the same batch', () => {
    const log = filled([step]);
    log.rehearse();
    const remove = (id) => (database) => {
      database.run('DELETE FROM authors WHERE id = ?', id);
      return database.value(BOOKS);
    };
    const entries = [log.entry(remove(1)), log.upgradeEntry(), log.entry(remove(3), remove(2))];
    const one = '1 books, 1 shelved';
    expect(log.batch(entries)).toEqual([one, undefined, one, '0 books, 0 shelved']);
    expect(log.call('INSERT INTO authors VALUES (5, NULL)')).toBe('failed');
  });

  test('is not proposed under revision 1, but once revision 2 is there', () => {
    const log = filled([step], 1);
    expect(errorOf(() => log.rehearse(1))).toEqual(failing('rows of books'));
    log.rehearse(2);
    expect(log.upgrade(2).value(BOOKS)).toBe(ALL_BOOKS);
  });

  test('replays as it ran under revision 1', () => {
    expect(filled([step], 1).upgrade(1).value(BOOKS)).toBe('0 books, 0 shelved');
  });

  test('is refused in a class that is not strict, unless the database is new', () => {
    const directory = bench.folder();
    const open = (steps, folder = directory) => bench.open(folder, [...FIRST_STEPS, SCHEMA, ROWS, ...steps]);
    const booksOf = (machine) => {
      try {
        return machine.read(0, (database) => database.value(BOOKS));
      } finally {
        machine.close();
      }
    };
    expect(booksOf(open([]))).toBe(ALL_BOOKS);
    expect(errorOf(() => booksOf(open([step]))).message).toContain('step 5 of migrations is refused');
    expect(booksOf(open([]))).toBe(ALL_BOOKS);
    expect(booksOf(open([step], bench.folder()))).toBe('0 books, 0 shelved');
  });
});

test('a new machine keeps the rows that an earlier step has inserted', () => {
  const log = new StrictLog(bench, [[SCHEMA, ROWS, OFF + BOTH]]);
  log.rehearse();
  expect(log.upgrade().value(BOOKS)).toBe(ALL_BOOKS);
});

test('the step that makes a machine strict may rebuild a table', () => {
  class Plain extends SqliteMachine {
    static smId = 1;
    migrations = [SCHEMA, ROWS];
  }
  const log = new StrictLog(bench, [[SCHEMA, ROWS, OFF + BOTH]], { Plain });
  log.batch([{ kind: 'tick' }]);
  expect(log.upgrade().value(BOOKS)).toBe(ALL_BOOKS);
});

test('revision 1 allows the rebuild of a table without children, and refuses a DELETE of parents', () => {
  expect(errorOf(() => filled([`${OFF} DROP TABLE books; ${BOTH}`], 1).rehearse(1))).toBe('nothing');
  const remove = `${OFF} WITH one AS (SELECT 1) DELETE FROM main.shelves WHERE id IN one`;
  expect(errorOf(() => filled([remove], 1).rehearse(1))).toEqual(failing('rows of books'));
});

test.each([
  [OFF + rebuild('authors', 'id = 1'), 'FOREIGN KEY constraint failed in the table books'],
  [`${OFF} ${ON} DELETE FROM authors`, 'ON DELETE and ON UPDATE did nothing'],
  [
    'PRAGMA defer_foreign_keys = ON; INSERT INTO books VALUES (9, 9); PRAGMA defer_foreign_keys = OFF',
    'FOREIGN KEY constraint failed in the table books',
  ],
  [`${OFF} DELETE FROM authors; PRAGMA foreign_key_check; DELETE FROM books`, 'in the table books'],
  [`${OFF} ${BOTH} SELECT typo`, 'no such column'],
  ['PRAGMA user_version = 9', 'would have no effect'],
  ['PRAGMA page_size = 512', 'would have no effect'],
  [async (database) => database.exec(await Promise.resolve('DROP TABLE books')), 'must be synchronous'],
  [
    () => {
      throw Object.assign(new Error('no file with rows'), { code: 'ENOENT' });
    },
    'no file with rows',
  ],
])('%s fails, and leaves the rows and the keys as they were', async (step, text) => {
  const log = filled([step]);
  const before = log.machine.stateHash(0);
  const command = log.entry('INSERT INTO books VALUES (9, 9)');
  expect(errorOf(() => log.rehearse())).toEqual(failing(text));
  expect(errorOf(() => log.upgrade())).toEqual(failing(text));
  await Promise.resolve();
  expect(log.machine.stateHash(0)).toEqual(before);
  expect(log.batch([command])).toEqual(['failed']);
});

test('a new machine takes steps that were released with an idle PRAGMA, or as an async function', () => {
  const steps = [`PRAGMA user_version = 9; ${SCHEMA}`, (database) => Promise.resolve(database.exec(ROWS))];
  expect(new StrictLog(bench, [steps]).upgrade().value(BOOKS)).toBe(ALL_BOOKS);
});

test('a rebuild that the disk interrupts runs again after a restart, and earlier replies are kept', () => {
  const large = `${OFF} ${BOTH} UPDATE shelves SET name = hex(zeroblob(500000))`;
  const log = filled([large], 2, { databaseBytesMax: 500_000 });
  const add = log.entry((database) => database.run('INSERT INTO books VALUES (1, 1)').lastInsertRowid);
  const entries = [add, log.upgradeEntry()];
  expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_FULL');
  expect(log.batch([add]).map(Number)).toEqual([3]);
  log.restart({ databaseBytesMax: undefined });
  expect(log.replica.version(0)).toBe(1);
  log.batch(entries.slice(1));
  expect([log.replica.version(0), log.value(BOOKS)]).toEqual([2, '3 books, 3 shelved']);
});

test.each([1, 2])('under revision %d, neither a trial nor an upgrade changes the connection', (revision) => {
  const step = `CREATE VIEW names AS SELECT name FROM authors; ALTER TABLE authors RENAME TO writers; ${OFF}
    PRAGMA legacy_alter_table = ON; PRAGMA cache_size = 1; PRAGMA busy_timeout = 9; PRAGMA defer_foreign_keys = ON`;
  const log = filled([step], revision);
  const settings = () =>
    log.view((database) =>
      database.get(`SELECT * FROM pragma_foreign_keys, pragma_legacy_alter_table, pragma_cache_size,
        pragma_busy_timeout, pragma_defer_foreign_keys`),
    );
  const before = settings();
  log.rehearse(revision);
  expect(settings()).toEqual(before);
  log.upgrade(revision);
  expect([settings(), Number(log.value('SELECT count(*) FROM names'))]).toEqual([before, 2]);
});

test('legacy_alter_table ends with its step', () => {
  const log = filled([
    'CREATE VIEW names AS SELECT name FROM authors; PRAGMA legacy_alter_table = ON',
    'ALTER TABLE authors RENAME TO writers',
  ]);
  expect(Number(log.upgrade().value('SELECT count(*) FROM names'))).toBe(2);
});

test("a trial's statistics do not change the plans of queries", () => {
  const schema = 'CREATE TABLE t (a, b); CREATE INDEX by_a ON t (a); CREATE INDEX by_b ON t (b); ANALYZE';
  const log = new StrictLog(bench, [[schema], ['ANALYZE']]).upgrade();
  log.call('WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 99) INSERT INTO t SELECT i, 0 FROM n');
  const plan = (a) =>
    log.view(
      (database) => database.get(`EXPLAIN QUERY PLAN SELECT * FROM t WHERE a = ${a} AND b = 0`).detail,
    );
  const before = plan(1);
  log.rehearse();
  expect(plan(2)).toBe(before);
  log.upgrade();
  expect(plan(3)).not.toBe(before);
});
