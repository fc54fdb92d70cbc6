/** The SQL of a strict machine's handlers: which errors fail only the call, how numbers are bound, and who may write. */

import { types } from 'node:util';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { SqliteMachine } from '../src/sqlite-machine.ts';
import { Statements } from '../../../sm-sqlite-base/src/database/statements.ts';
import { at, Bench, bytes } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => {
  jest.restoreAllMocks();
  bench.end();
});

const NOTES = 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT)';
const IDS = 'CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT, data)';
const LAST_ID = 'INSERT INTO ids (id) VALUES (9223372036854775807)';
const LINES = 'CREATE TABLE lines (note REFERENCES notes DEFERRABLE INITIALLY DEFERRED)';
const note = (database) => database.run("INSERT INTO notes (text) VALUES ('x')").lastInsertRowid;
const begun = (steps, revision = 2, options = {}) =>
  new StrictLog(bench, [[NOTES, ...steps]], options).upgrade(revision);
const plainWith = (steps) =>
  class Plain extends SqliteMachine {
    static smId = 1;
    migrations = steps;
  };

describe.each([1, 2])('under revision %d', (revision) => {
  test.each([
    [
      'a full-text index that lacks a row',
      "CREATE VIRTUAL TABLE search USING fts5(text, content = 'notes')",
      "INSERT INTO search (search, rowid, text) VALUES ('delete', 1, 'x')",
      /malformed/,
    ],
    ['a full AUTOINCREMENT', `${IDS}; ${LAST_ID}`, 'INSERT INTO ids (data) VALUES (1)', /run out of ids/],
    ['an AUTOINCREMENT that the handler fills', IDS, `${LAST_ID}, (NULL)`, /run out of ids/],
    ['a deferred key', LINES, 'INSERT INTO lines VALUES (99)', /FOREIGN KEY .* lines/],
    [
      'a deferred key of a temporary table',
      'SELECT 1',
      'CREATE TEMP TABLE t (id PRIMARY KEY, up REFERENCES t DEFERRABLE INITIALLY DEFERRED); INSERT INTO t VALUES (1, 2)',
      /FOREIGN KEY/,
    ],
    [
      'a deferred key that only SQLite regards as broken',
      LINES,
      'INSERT INTO lines VALUES (1); CREATE TABLE copy (id INTEGER PRIMARY KEY, text); INSERT INTO copy SELECT * FROM notes; DROP TABLE notes; ALTER TABLE copy RENAME TO notes',
      /FOREIGN KEY/,
    ],
    ['a value that is too big', 'SELECT 1', 'INSERT INTO notes VALUES (9, zeroblob(2e9))', /too big/],
    ['an overflow', 'SELECT 1', 'SELECT abs(-9223372036854775808)', /overflow/],
    [
      'a trigger that quotes errors of the machine',
      "CREATE TRIGGER no AFTER DELETE ON notes BEGIN SELECT RAISE(ABORT, 'Out of memory'); END",
      'DELETE FROM notes',
      /Out of memory/,
    ],
  ])('%s fails only its call', (_, schema, sql, message) => {
    const bad = (database) => [note(database), database.exec(sql)];
    for (const isChecking of [false, true]) {
      const log = begun([schema], revision, { isChecking });
      const entries = [log.entry(note), log.entry(bad, note, bad), log.entry(note)];
      expect(log.batch(entries)).toEqual([1, 'failed', 2, 'failed', 3]);
      expect(log.failures.map((each) => each.message)).toEqual(
        [0, 1].map(() => expect.stringMatching(message)),
      );
      expect(log.replica.outcomes.entries).toBe(4);
    }
  });
});

test('a handler cannot go on after a full AUTOINCREMENT', () => {
  const log = begun([IDS, LAST_ID]);
  const catching = (database) => errorOf(() => database.run('INSERT INTO ids (data) VALUES (1)')).code;
  expect(log.batch([log.entry((database) => [note(database), catching(database)], note)])).toEqual([
    'failed',
    1,
  ]);
});

test('beside a full AUTOINCREMENT, an error that reads like a stack overflow fails only its call', () => {
  const log = begun([IDS, LAST_ID]);
  const quoting = (database) => {
    note(database);
    throw new RangeError('Maximum call stack size exceeded');
  };
  const entry = log.entry(quoting, 'INSERT INTO ids (data) VALUES (1)', note);
  expect(log.batch([entry])).toEqual(['failed', 'failed', 1]);
});

test('a full disk stalls, also beside a full AUTOINCREMENT', () => {
  const log = begun([IDS, LAST_ID], 2, { databaseBytesMax: 500_000 });
  const large = (database) => errorOf(() => database.run('INSERT INTO ids VALUES (1, zeroblob(1000000))'));
  const entries = [log.entry('INSERT INTO ids (data) VALUES (1)', large)];
  for (const _ of [1, 2]) expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_FULL');
  log.restart({ databaseBytesMax: undefined });
  expect(log.batch(entries)).toEqual(['failed', 'nothing']);
});

test.each(
  [
    new Database.SqliteError('out of memory', 'SQLITE_NOMEM'),
    new Database.SqliteError('disk I/O error', 'SQLITE_IOERR_READ'),
    new Database.SqliteError('database disk image is malformed', 'SQLITE_CORRUPT'),
    new Error('Out of memory'),
  ].map((error) => [error.message, error]),
)('"%s" stalls, even if the handler catches it', (_, error: Error) => {
  const log = begun([IDS]);
  jest.spyOn(Statements.prototype, 'exec').mockImplementationOnce(() => {
    throw error;
  });
  const entries = [log.entry(note, (database) => errorOf(() => database.exec('SELECT 1')))];
  expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_IO');
  expect(log.batch(entries)).toEqual([1, 'nothing']);
});

test('a ROLLBACK clause from before the class was strict fails only its call', () => {
  const steps = [NOTES, 'CREATE TABLE once (x UNIQUE ON CONFLICT ROLLBACK)'];
  const log = new StrictLog(bench, [steps], { Plain: plainWith(steps) });
  log.batch([{ kind: 'tick' }]);
  const once = 'INSERT INTO once VALUES (1)';
  expect(log.upgrade().batch([log.entry(note, once, once, note)])).toEqual([1, undefined, 'failed', 2]);
});

test('the error of a statement has the line of the handler, and its class', () => {
  const log = begun([]);
  log.call((database) => database.run('DELETE FROM nodes'));
  const [{ cause }] = log.failures;
  expect([types.isNativeError(cause), cause.name, cause.code]).toEqual([true, 'SqliteError', 'SQLITE_ERROR']);
  // Node.js keeps ten frames.
  expect(cause.stack.split('\n').slice(0, 11).join()).toMatch(/strict-handlers\.test\.ts:\d+/);
});

describe('deferred keys', () => {
  test('cost no scan while they hold, and may be broken within a handler', () => {
    const log = begun([LINES]);
    const prepared = jest.spyOn(Statements.prototype, 'of');
    const scans = () => prepared.mock.calls.filter(([sql]) => sql.includes('foreign_key_check')).length;
    expect(log.call((database) => database.run('INSERT INTO lines VALUES (1)') && note(database))).toBe(1);
    expect(scans()).toBe(0);
    expect([log.call('DELETE FROM notes'), scans()]).toEqual(['failed', 1]);
  });

  test('are all checked under revision 1, even if the handler has changed no row', () => {
    const log = begun([], 1);
    // The parent's column is not unique, which SQLite notices only when it uses the key.
    const breaks = 'CREATE TABLE lines (x REFERENCES notes (text) DEFERRABLE INITIALLY DEFERRED)';
    expect(log.call(breaks)).toBe('failed');
    log.revise();
    expect(log.call(breaks)).toBeUndefined();
  });
});

describe('a whole number as a parameter', () => {
  const SEED = (database) => database.run('INSERT INTO notes (text) VALUES (?)', 8);
  const find = (database) => database.value('SELECT text FROM notes WHERE text = ?', 8);
  const kinds = (database) => [
    database.value('SELECT 100 / ?', 8),
    database.get('SELECT typeof(:n) AS kind', { n: 8 }).kind,
    database.all('SELECT typeof(?) || typeof(?) AS kinds', 0.5, 2 ** 53)[0].kinds,
    find(database),
  ];
  const everywhere = (log) => {
    const before = [log.call(kinds), log.view(kinds)];
    log.restart();
    return [...before, log.view(kinds), log.call(kinds)];
  };
  const fourTimes = (value) => [value, value, value, value];

  test('is an INTEGER in a machine that began under revision 2', () => {
    const log = new StrictLog(bench, [[NOTES, SEED], []]).upgrade(2).upgrade(2);
    expect(everywhere(log)).toEqual(fourTimes([12, 'integer', 'realreal', '8']));
  });

  test('is an INTEGER in such a machine also on a node that still has a class that is not strict', () => {
    const log = new StrictLog(bench, [[NOTES, SEED]], { Plain: plainWith([NOTES]) });
    log.batch([{ ...log.upgradeEntry(2), from: 0 }]);
    expect(everywhere(log)).toEqual(fourTimes([12, 'integer', 'realreal', '8']));
  });

  test('stays a REAL in a machine that began under revision 1', () => {
    const log = new StrictLog(bench, [[NOTES, SEED], []]);
    log.rehearse(2);
    log.upgrade(1).revise();
    expect(everywhere(log.upgrade(2))).toEqual(fourTimes([12.5, 'real', 'realreal', '8.0']));
  });

  test('stays a REAL in a machine that was not strict at first', () => {
    const log = new StrictLog(bench, [[NOTES, SEED]], { Plain: plainWith([NOTES, SEED]) });
    log.batch([{ kind: 'tick' }]);
    expect(everywhere(log.upgrade(2))).toEqual(fourTimes([12.5, 'real', 'realreal', '8.0']));
  });
});

describe('a database that was kept', () => {
  const INSERT = "INSERT INTO notes (text) VALUES ('late') RETURNING id";
  const writes = (database) =>
    ['run', 'exec', 'get', 'all', 'value'].map((method) => errorOf(() => database[method](INSERT)).code);
  const REFUSED = ['TRANSACTION_ENDED', 'TRANSACTION_ENDED', ...Array(3).fill('INVALID_ARGUMENT')];

  test('cannot write after an await, in a view, or in the handler of another machine', async () => {
    const [log, other] = [begun([]), begun([])];
    let kept;
    let late = Promise.resolve([]);
    const handler = async (database) => {
      kept = database;
      note(database);
      await Promise.resolve();
      return writes(database);
    };
    expect(log.call((database) => (late = handler(database)))).toBe('failed');
    expect(await late).toEqual(REFUSED);
    expect(log.view(() => writes(kept))).toEqual(REFUSED);
    expect(other.call(() => writes(kept))).toEqual(REFUSED);
    expect(log.value('SELECT count(*) FROM notes')).toBe(0);
  });

  test('cannot write between two handlers of an entry', () => {
    const log = begun([]);
    let kept, between;
    log.replica.observer.failed = () => (between = writes(kept));
    log.batch([log.entry((database) => (kept = database).exec('SELECT typo'), note)]);
    expect(between).toEqual(REFUSED);
  });

  test('belongs to the transaction of the handler that uses it', () => {
    const log = begun([]);
    let kept;
    log.call((database) => void (kept = database));
    expect(log.call(() => [note(kept), kept.exec('SELECT typo')])).toBe('failed');
    expect(log.call(() => note(kept))).toBe(1);
  });

  test('cannot write after the await of an apply', async () => {
    const machine = bench.open();
    machine.apply = async (database) =>
      database.exec(await Promise.resolve('INSERT INTO done (at) VALUES (1)'));
    expect(errorOf(() => machine.execute(bytes(''), at(1))).code).toBe('INVALID_ARGUMENT');
    await new Promise(setImmediate);
    expect(machine.count()).toBe(0);
  });
});
