/** Gaios does its own work once for an entry, a batch or a schema. What it remembers for that must never be stale. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { MemoryTable } from '../../machine/src/memory/memory-table.ts';
import { SqliteStore } from '../src/tables/sqlite-store.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { statementsOf } from './support/statements.ts';
import { errorOf, sessionOn, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => {
  jest.restoreAllMocks();
  bench.end();
});

const NOTES = 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT)';
const note = (database) => database.run("INSERT INTO notes (text) VALUES ('x')").lastInsertRowid;
const edit = (database) => database.run("UPDATE notes SET text = 'y'").changes;
const begun = (steps = [], revision = 2, options = {}) =>
  new StrictLog(bench, [[NOTES, ...steps]], options).upgrade(revision);

const sessionsOf = (log) =>
  log
    .view((database) => database.all('SELECT last FROM gaios_sessions ORDER BY used'))
    .map(({ last }) => last);

const checkpointOf = ({ machine }, instanceId) => {
  machine.pinCheckpointState(0, instanceId);
  return machine.getCheckpointState(0);
};

test('one more command in an entry costs three statements besides its own', () => {
  const log = begun();
  const entry = sessionOn(log, 1);
  const [one, eleven] = [1, 11].map((count) =>
    statementsOf(() => log.batch([entry(...Array(count).fill(edit))])),
  );
  expect((eleven.length - one.length) / 10).toBe(1 + 3);
  expect(eleven.filter((sql) => sql.includes('sqlite_schema'))).toEqual([]);
});

test.each([
  [undefined, 2],
  [1, 4],
])('under the cluster version %s, an idempotency key costs %i statements', (clusterVersion, count) => {
  const log = begun();
  let [number, instanceId] = [10, 10];
  const run = (length, nowMs = 1) => {
    const entry = log.entry(...Array(length).fill(edit));
    const commands = entry.commands.map((each) => ({ ...each, idempotency: [`${++number}`, 'print'] }));
    const [values, [context]] = log.encoded([{ ...entry, commands }]);
    const contexts = [{ ...context, instanceId: ++instanceId, nowMs, clusterVersion }];
    const statements = statementsOf(() => log.machine.executeBatch(values, contexts));
    return statements.filter((sql) => sql.includes('gaios_rows')).length;
  };
  const bytes = () => log.replica.read(0, (store) => store.table('idempotency keys of subjects').get(''));
  run(2, 1);
  const perKey = bytes() / 2;
  // Each is later than the first key, which therefore stays known as the oldest.
  run(1, 1_000_000);
  expect((run(11, 1_000_000) - run(1, 1_000_000)) / 10).toBe(count);
  log.restart();
  expect(bytes()).toBe(15 * perKey);
  // The old keys expire within this entry.
  run(5, 1e12);
  expect(bytes()).toBe(5 * perKey);
});

test('after a batch, neither reads nor the next entry read the header again', () => {
  const log = begun();
  log.call(note);
  const statements = statementsOf(() => [log.value('SELECT 1'), log.call(note), log.value('SELECT 1')]);
  expect(statements.filter((sql) => sql.includes('FROM gaios_header'))).toEqual([]);
});

test('within a batch, each entry has the header of the one before, and does not read it', () => {
  const log = begun();
  log.call(note);
  const opens = [1, 2, 3].flatMap((nonce) => {
    log.nonce = nonce;
    return log.encoded([{ ...log.entry(), kind: 'open' }])[0];
  });
  const [, contexts] = log.encoded(opens.map(() => log.entry()));
  const statements = statementsOf(() => log.machine.executeBatch(opens, contexts));
  expect(statements.filter((sql) => sql.includes('FROM gaios_header'))).toEqual([]);
  log.restart();
  expect(log.replica.header(0).sessions).toBe(3);
});

test.each([
  ['all', 1, 4],
  ['all but one', 0, 5],
])('a command that confirms %s of the replies frees their bytes', (_, ahead, count) => {
  const log = begun();
  const entry = sessionOn(log, 1, (last) => Math.max(1, last + ahead));
  for (const length of [10, 200, 3_000]) log.batch([entry(() => 'x'.repeat(length))]);
  const statements = statementsOf(() => log.batch([entry(() => 'y')]));
  expect(statements.filter((sql) => /gaios_(sessions|replies)/.test(sql))).toHaveLength(count);
  const bytes = log.value('SELECT total(length(value)) FROM gaios_replies');
  expect(bytes).toBe(ahead === 1 ? 2 : 3_005);
  expect([log.value('SELECT bytes FROM gaios_sessions'), log.replica.header(0).sessionBytes]).toEqual([
    bytes,
    bytes,
  ]);
});

test('no statement that sorts has a parameter for which SQLite would compile it in each run', () => {
  const log = begun();
  const statements = statementsOf(() =>
    log.replica.read(0, (store) => {
      const table = store.table('any');
      return [
        table.first(1),
        table.lastRank(),
        store.oldestSession('me'),
        store.timersNamed('any'),
        store.countTimersDue(0, 1),
      ];
    }),
  );
  statements.push(...statementsOf(() => begun()).filter((sql) => sql.includes('INTO gaios_rows')));
  expect(statements.length).toBeGreaterThan(5);
  expect(statements.filter((sql) => /(=|LIMIT) [?:]/.test(sql))).toEqual([]);
});

describe('the first row of a table', () => {
  const tableOf = (database) => new SqliteStore(database).table('any');
  const put = (key, rank) => (database) => tableOf(database).put(key, key, rank);
  const first = (database) => tableOf(database).first(1);
  const firstOf = (log) => log.replica.read(0, (store) => store.table('any').first(1));

  test('is not read again while rows come and go behind it', () => {
    const log = begun();
    log.batch([log.entry(put('a', 1), first)]);
    const change = log.entry(put('b', 2), first, (database) => tableOf(database).delete('b'), first);
    const statements = statementsOf(() => [log.batch([change]), firstOf(log)]);
    expect(statements.filter((sql) => sql.includes('ORDER BY rank'))).toEqual([]);
  });

  test('is the same as in memory after any changes', () => {
    const [log, twin] = [begun(), new MemoryTable()];
    let seed = 1;
    const draw = (count) => (seed = (seed * 48_271) % (2 ** 31 - 1)) % count;
    for (let step = 0; step < 400; step++) {
      const [key, rank] = [['a', 'b', '\ud800'][draw(3)], [0, 1, 2.5, Infinity, undefined][draw(5)]];
      const change = (table) => (
        rank === undefined ? table.delete(key) : table.put(key, step, rank),
        table.first(1)
      );
      const expected = change(twin);
      expect([log.call((database) => change(tableOf(database))), firstOf(log)]).toEqual([expected, expected]);
    }
  });

  test('is forgotten with a failed batch, and with a trial', () => {
    const log = new StrictLog(
      bench,
      [[NOTES], [(database) => void [put('trial', 0)(database), first(database)]]],
      {
        databaseBytesMax: 500_000,
      },
    ).upgrade();
    log.call(put('kept', 5));
    const fills = (database) => database.run('INSERT INTO notes VALUES (9, zeroblob(1000000))');
    expect(errorOf(() => log.batch([log.entry(put('lost', 1), first, fills)])).code).toBe('STORAGE_FULL');
    expect(firstOf(log)).toEqual(['kept']);
    log.rehearse();
    expect(firstOf(log)).toEqual(['kept']);
  });

  test('is that of a loaded checkpoint', async () => {
    const [log, other] = [begun(), begun()];
    log.call(put('a', 1));
    expect(firstOf(other)).toEqual([]);
    const { directory, files } = await checkpointOf(log, 2);
    await other.machine.loadCheckpointState(0, directory, files, 2);
    expect(firstOf(other)).toEqual(['a']);
  });
});

test('a change of a header that is not written reaches no entry', () => {
  const log = begun();
  const header = log.replica.header(0);
  header.timersSet = header.strict.advances = 7;
  log.call(note);
  expect(log.replica.header(0)).toMatchObject({ timersSet: 0, strict: { advances: 0 } });
});

test('the header of a failed batch stays forgotten if the next batch writes none', () => {
  const log = begun([], 2, { databaseBytesMax: 500_000 });
  const entries = [log.entry(note), log.entry('INSERT INTO notes VALUES (9, zeroblob(1000000))')];
  expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_FULL');
  log.batch([{ ...log.entry(note), version: 9 }]);
  expect(log.replica.header(0).nowMs).toBe(1000);
});

test('reads see the header of the last batch that has succeeded, or of a loaded checkpoint', async () => {
  const [log, other] = [begun([], 2, { databaseBytesMax: 500_000 }), begun()];
  const times = () => [log, other].map(({ replica }) => replica.header(0).nowMs);
  expect(times()).toEqual([1000, 1000]);
  log.call(note);
  const entries = [log.entry(note), log.entry('INSERT INTO notes VALUES (9, zeroblob(1000000))')];
  expect(errorOf(() => log.batch(entries)).code).toBe('STORAGE_FULL');
  expect(times()).toEqual([2000, 1000]);
  const { directory, files } = await checkpointOf(log, 2);
  await other.machine.loadCheckpointState(0, directory, files, 2);
  expect(times()).toEqual([2000, 2000]);
});

test('each handler begins without a last row id and without changes', () => {
  const log = begun();
  const look = (database) => database.value("SELECT last_insert_rowid() || ' ' || changes()");
  expect(log.batch([log.entry(note, look, edit, look)])).toEqual([1, '0 0', 1, '0 0']);
});

describe('changes() does not show the handler before', () => {
  const TRIGGER = 'CREATE TRIGGER seen BEFORE DELETE ON notes BEGIN UPDATE notes SET text = changes(); END';
  const TWO = "INTO notes VALUES (7, 'new'), (1, 'taken')";

  test.each([
    ['after a query', [], ['SELECT 1'], 0],
    ['after a write', [], ['DELETE FROM notes WHERE id = 1'], 1],
    [
      'after a write with a common table',
      [],
      ['WITH one AS (SELECT 1) DELETE FROM notes WHERE id IN one'],
      1,
    ],
    ['after a write that cannot be compiled', [], ['DELETE FROM nothing'], 0],
    ['after a write that fails', [], [`INSERT ${TWO}`], 0],
    ['after a write that fails halfway', [], [`INSERT OR FAIL ${TWO}`], 1],
    ['through a view', ['CREATE VIEW seen AS SELECT changes()'], [], 0, 'SELECT * FROM seen'],
    ['through a new view', [], ['CREATE VIEW seen AS SELECT changes()'], 0, 'SELECT * FROM seen'],
    ['in a trigger', [TRIGGER], ['DELETE FROM notes WHERE id = 1'], '0', 'SELECT text FROM notes'],
  ])('%s', (...[, steps, statements, expected, query = 'SELECT changes()']) => {
    const log = begun(['INSERT INTO notes (id) VALUES (1), (2), (3)', ...steps], 5);
    const look = (database) => {
      for (const sql of statements) errorOf(() => database.run(sql));
      return database.value(query);
    };
    expect(log.batch([log.entry(edit, look)])).toEqual([3, expected]);
  });
});

describe.each([1, 2])('under revision %d', (revision) => {
  const LINES = 'TABLE lines (id INTEGER PRIMARY KEY, up REFERENCES lines DEFERRABLE INITIALLY DEFERRED)';
  const orphan = (database) => database.run('INSERT INTO lines VALUES (1, 99)').changes;

  test.each([
    ['exec', `CREATE ${LINES}`],
    ['run', `/* SELECT */ CREATE ${LINES}`],
    ['run', `CREATE TEMP ${LINES}`],
    ['run', 'ALTER TABLE plain ADD COLUMN up REFERENCES plain DEFERRABLE INITIALLY DEFERRED'],
  ])('a deferred key is checked as soon as a handler has added it with %s("%s")', (method, sql) => {
    const log = begun(['CREATE TABLE plain (id INTEGER PRIMARY KEY)'], revision);
    const add = (database) => void database[method](sql);
    const bad = sql.includes('plain')
      ? (database) => database.run('INSERT INTO plain VALUES (1, 99)')
      : orphan;
    expect(log.batch([log.entry(note, add, bad), log.entry(bad)])).toEqual([
      1,
      undefined,
      'failed',
      'failed',
    ]);
    expect(log.call(bad)).toBe('failed');
    expect(log.failures.map(({ message }) => message)).toEqual(
      Array(3).fill(expect.stringMatching(/FOREIGN KEY/)),
    );
  });

  test('a deferred key is still checked after its removal was rolled back', () => {
    const log = begun([`CREATE ${LINES}`], revision);
    const drop = (database) => [database.run('DROP TABLE lines'), database.run('not SQL')];
    expect(log.batch([log.entry(drop, orphan)])).toEqual(['failed', 'failed']);
    expect(log.call(orphan)).toBe('failed');
  });

  test('a full-text index that a handler has created is written before each handler ends', () => {
    const log = begun([], revision);
    const create = (database) => void database.run('CREATE VIRTUAL TABLE search USING fts5(text)');
    const flushes = (...bodies) =>
      statementsOf(() => log.batch([log.entry(...bodies)])).filter((sql) => sql.includes('gaios_flush'))
        .length;
    expect([flushes(note), flushes(note, create, note), flushes(note)]).toEqual([0, 2, 1]);
  });

  test('sessions keep their replies and their order of use', () => {
    const log = begun([], revision);
    const [first, second] = [sessionOn(log, 1), sessionOn(log, 2)];
    const entries = [second(note, note), first(note, note, note)];
    expect(log.batch(entries)).toEqual([1, 2, 3, 4, 5]);
    expect(sessionsOf(log)).toEqual([2, 3]);
    log.restart();
    expect(log.batch([entries[0]])).toEqual([1, 2]);
    expect(sessionsOf(log)).toEqual([3, 2]);
    expect(log.value('SELECT count(*) FROM notes')).toBe(5);
  });

  test('the file does not depend on the batches', async () => {
    const fileOf = async (size) => {
      const log = begun([], revision);
      const sessions = [1, 2, 3].map((nonce) => sessionOn(log, nonce));
      const entries = Array.from({ length: 60 }, (_, index) => {
        const body =
          index === 20 ? 'CREATE VIRTUAL TABLE search USING fts5(text)' : "INSERT INTO search VALUES ('a b')";
        return sessions[index % 3](...Array(1 + (index % 4)).fill(note), body);
      });
      const [values, contexts] = log.encoded(entries);
      for (let from = 0; from < entries.length; from += size)
        log.machine.executeBatch(values.slice(from, from + size), contexts.slice(from, from + size));
      expect(log.value('SELECT count(*) FROM search')).toBe(39);
      return readFileSync(join((await checkpointOf(log, 5)).directory, 'state.db'));
    };
    const expected = await fileOf(1);
    for (const size of [7, 60]) expect((await fileOf(size)).equals(expected)).toBe(true);
  });
});

test.each([
  [1, 3],
  [2, 1],
])('under revision %d, an entry with three commands writes its session %d times', (revision, writes) => {
  const log = begun([], revision);
  const entry = sessionOn(log, 1);
  const statements = statementsOf(() => log.batch([entry(note, note, note)]));
  expect(statements.filter((sql) => sql.startsWith('REPLACE INTO gaios_sessions'))).toHaveLength(writes);
});
