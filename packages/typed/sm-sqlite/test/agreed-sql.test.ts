/** The time and random numbers in SQL. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { examineTypedDatabase } from '../src/typed-database.ts';
import { SqliteMachine } from '../src/sqlite-machine.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { ReleasedLog, withSteps } from './support/released-log.ts';
import { errorOf, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => {
  jest.restoreAllMocks();
  bench.end();
});

class TimedLog extends StrictLog {
  encoded(entries) {
    const [values, contexts] = super.encoded(entries);
    return [values, contexts.map((each) => ({ ...each, nowMs: Date.parse('2001-02-03T04:05:06.789Z') }))];
  }
}
const begun = (schema: string, options = {}, revision = 3) =>
  new TimedLog(bench, [[schema], []], options).upgrade(revision);

const SCHEMA = `CREATE TABLE t (at DEFAULT CURRENT_TIMESTAMP, n DEFAULT (hex(random())), s, b);
  CREATE TRIGGER stamp AFTER INSERT ON t BEGIN
    UPDATE t SET s = unixepoch(), b = hex(randomblob(100)) WHERE rowid = new.rowid;
  END`;
const INSERT = 'INSERT INTO t DEFAULT VALUES';
const insert = (database) => database.run(INSERT).changes;
const rowsOf = (database) => database.all('SELECT * FROM t ORDER BY rowid');

test('each function gives the agreed time', () => {
  const expected = {
    CURRENT_DATE: '2001-02-03',
    CURRENT_TIME: '04:05:06',
    "datetime('NOW', '+1 day')": '2001-02-04 04:05:06',
    "time('subsec')": '04:05:06.789',
    "unixepoch('now', 'subsec')": 981173106.789,
    "strftime('%Y %f')": '2001 06.789',
    'date(julianday())': '2001-02-03',
    "date(CAST('now' AS BLOB))": '2001-02-03',
    "timediff('2001-02-03', 'subsec')": '-0000-00-00 04:05:06.789',
    "date(' now')": null,
    'typeof(unixepoch()) || typeof(random())': 'integerinteger',
    'length(randomblob(-1)) + length(randomblob(NULL)) + length(randomblob(70.5))': 72,
  };
  const log = begun('');
  expect(log.call((database) => database.get(`SELECT ${Object.keys(expected).join()}`))).toEqual(expected);
  for (const call of ["date('now', 'localtime')", 'total_changes()', 'randomblob(1e9)'])
    expect(log.call(`SELECT ${call}`)).toBe('failed');
});

test("date() gives what SQLite's own function gives", () => {
  const days = ['0000', '0300', '1000', '1582', '2024', '9999'].flatMap((year) =>
    ['00', '01', '02', '10', '12', '13'].flatMap((month) =>
      ['00', '01', '10', '28', '29', '31', '32'].map((day) => `${year}-${month}-${day}`),
    ),
  );
  const times = [
    '',
    '\n',
    'x',
    ' 00:00:00',
    'T23:59:59.999Z',
    ' 23:59:59.9999',
    ' 24:00:00',
    ' 23:59:60',
    ' 00:10:00+02:00',
  ];
  const texts = JSON.stringify(days.flatMap((day) => times.map((time) => day + time)));
  const sql = "SELECT date(value) AS day, date(value, '+1 day') AS next FROM json_each(?)";
  expect(begun('').call((database) => database.all(sql, texts))).toEqual(
    new Database(':memory:').prepare(sql).all(texts),
  );
});

test('replicas agree on defaults and triggers, whatever they check and whichever views they serve', () => {
  const [rows, others] = [false, true].map((isChecking) => {
    const log = begun(`${SCHEMA}; ${INSERT}`, { isChecking });
    log.nonce++;
    if (isChecking) log.value('SELECT random()');
    log.batch([log.entry(insert, `${INSERT}; ${INSERT}`)]);
    return log.view(rowsOf);
  });
  expect(others).toEqual(rows);
  expect(rows).toMatchObject(Array.from({ length: 4 }, () => ({ at: '2001-02-03 04:05:06', s: 981173106 })));
  expect(new Set(rows.flatMap(({ n, b }) => [n, b])).size).toBe(8);
});

test('the random numbers of an entry never change, since logs replay with them', () => {
  expect(begun('').call((database) => database.value("SELECT random() || ' ' || hex(randomblob(4))"))).toBe(
    '4158619904104376189 29E79ADB',
  );
});

test('a statement that is redone after a rollback gets the same values', () => {
  const log = begun(`${SCHEMA}; CREATE TABLE ids (id INTEGER PRIMARY KEY AUTOINCREMENT);
    INSERT INTO ids VALUES (9223372036854775807)`);
  const rows = log.call((database) => (insert(database), insert(database), rowsOf(database)));
  expect(log.call('INSERT INTO ids VALUES (NULL)')).toBe('failed');
  expect(log.view(rowsOf)).toEqual(rows);
});

test("a view sees the node's clock", () => {
  jest.spyOn(Date, 'now').mockReturnValue(5_000);
  expect(begun('').value('SELECT unixepoch()')).toBe(5);
});

test('after ANALYZE, no plan is kept that may depend on the time', () => {
  const log = begun(SCHEMA);
  const prepare = jest.spyOn(Database.prototype, 'prepare');
  const plansOf = (sql: string) => {
    for (let round = 0; round < 3; round++) log.call((database) => database.all(sql));
    return prepare.mock.calls.filter(([each]) => each === sql).length;
  };
  expect(plansOf('SELECT 1 FROM t WHERE s > unixepoch() UNION SELECT date()')).toBe(1);
  log.call('ANALYZE');
  expect(plansOf('SELECT 2 FROM t WHERE s > unixepoch() UNION SELECT date()')).toBe(3);
});

test('a class fails as it did until an upgrade names revision 3, whose format Gaios 0.4.0 refuses', () => {
  const log = begun(SCHEMA, {}, 2);
  const outcome = () => [log.call(insert), log.value('SELECT format FROM gaios_header')];
  expect(outcome()).toEqual(['failed', 3]);
  log.upgrade(3).restart();
  expect(outcome()).toEqual([1, 4]);
});

test('a release of API level 1 fails as it did', () => {
  const old = (steps) => Object.assign(withSteps(steps), { level: 1 });
  const log = new ReleasedLog(bench, old([SCHEMA]), withSteps([SCHEMA]));
  expect([log.call('exec', INSERT), log.switchTo(old([SCHEMA, INSERT]))]).toEqual(['failed', false]);
  expect(log.trial(withSteps([SCHEMA, INSERT])).error).toBeUndefined();
  expect([log.switchTo(withSteps([SCHEMA, INSERT])), log.call('exec', INSERT)]).toEqual([true, undefined]);
});

test('a step draws the same numbers if the earlier steps have run as those of an older class', () => {
  class Plain extends SqliteMachine {
    static smId = 1;
    migrations = [SCHEMA];
  }
  const [rows, others] = [{ Plain }, {}].map((options) => {
    const log = new TimedLog(bench, [[SCHEMA, INSERT, INSERT]], options);
    log.batch([{ ...log.upgradeEntry(3), version: 0, from: 0 }]);
    return log.view(rowsOf);
  });
  expect(others).toEqual(rows);
  expect(new Set(rows.map(({ n }) => n)).size).toBe(2);
});

test.each([false, true])(
  'a method that Gaios 0.4.0 lacks fails as it did, with safeIntegers: %s',
  (safeIntegers) => {
    const log = begun('', { safeIntegers }, 2);
    const outcomes = () => [
      log.call((database) => database.transaction(() => 'a')),
      log.call((database) => database.array("SELECT 'a'")),
      log.call((database) => database.arrays("SELECT 'a'")),
    ];
    expect(outcomes()).toEqual(['failed', 'failed', 'failed']);
    log.upgrade(3);
    expect(outcomes()).toEqual(['a', ['a'], [['a']]]);
  },
);

test('a CHECK on the time does not make a checkpoint look damaged', async () => {
  const log = begun("CREATE TABLE t (due CHECK (due > CURRENT_DATE)); INSERT INTO t VALUES ('2002-01-01')");
  log.machine.close();
  const file = readdirSync(log.directory, { recursive: true, encoding: 'utf8' }).find((name) =>
    /\.(sqlite|db)$/.test(name),
  );
  expect(await examineTypedDatabase(join(log.directory, file))).toBeUndefined();
});

const INDEXED = 'CREATE TABLE t (a); CREATE INDEX i ON T ("DATE"(coalesce(a, 1)))';
const NOW = "INSERT INTO t VALUES ('now')";

test.each([
  ['CREATE TABLE t (a)', 'CREATE INDEX i ON t (a + random())'],
  ['', 'CREATE TABLE t (a, b AS (CURRENT_TIMESTAMP))'],
  ['CREATE TABLE t (a, b AS (unixepoch()) STORED)', NOW],
  ["CREATE TABLE t (a, b AS (strftime('%Y', a)))", NOW],
  ['CREATE TABLE t (a CHECK (date(a) NOT NULL))', NOW],
  ["CREATE TABLE t (a); CREATE INDEX i ON t (a) WHERE a > date('now', '-1 day')", NOW],
  [INDEXED, NOW],
  ['', `SELECT 1; ${INDEXED}; ${NOW}`],
  [`CREATE TABLE t (a); ${NOW}`, 'CREATE INDEX i ON t (date(a))'],
  [
    `${INDEXED}; CREATE TABLE u (a); CREATE TRIGGER g AFTER INSERT ON u BEGIN ${NOW}; END`,
    'INSERT INTO u VALUES (1)',
  ],
  [
    `CREATE TABLE u (a PRIMARY KEY); CREATE TABLE t (a REFERENCES u ON UPDATE CASCADE, b AS (date(a)) STORED);
    INSERT INTO u VALUES (1); INSERT INTO t VALUES (1)`,
    "UPDATE u SET a = 'now'",
  ],
])('refuses what SQLite refuses: %s; %s', (schema, sql) => {
  expect(errorOf(() => new Database(':memory:').exec(schema).exec(sql)).message).toContain(
    'non-deterministic',
  );
  const { message } = begun(schema).call((database) => errorOf(() => database.exec(sql)));
  expect(message).toMatch(/non-deterministic|must not depend on the current time/);
});

test('an index on a date leaves the time to queries, other calls and other tables', () => {
  const log = begun(`${INDEXED}; CREATE TABLE u (a DEFAULT (date('now')))`);
  log.call(`INSERT INTO u DEFAULT VALUES;
    INSERT INTO t VALUES (date()), (datetime('now')), (date(CURRENT_TIMESTAMP)), (date('now', '+1 hour'))`);
  expect(log.call((database) => database.value("SELECT count(*) FROM t WHERE date(a) = date('now')"))).toBe(
    4,
  );
});
