/** SQL has the same results on every replica, whatever its better-sqlite3, the layout of its pages and SQLite's own chance. */

import { afterEach, describe, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

describe('half of an emoji', () => {
  const CUT = 'a\u{1F600}'.slice(0, 2);
  const write = (database) => {
    database.run('INSERT INTO t VALUES (?), (?), (:named)', CUT, [CUT], { named: CUT });
    database.run(`INSERT INTO t VALUES ('${CUT}')`);
    database.exec(`INSERT INTO t VALUES ('${CUT}')`);
  };
  const stored = (log) => log.value('SELECT group_concat(DISTINCT hex(text)) FROM t');
  const found = (database) =>
    database.value(`SELECT count(*) FROM t WHERE text = ? AND text = '${CUT}'`, CUT);

  test.each([[[4, 4]], [[1, 4]]])(
    'is stored as U+FFFD and found again, after the revisions %j',
    ([first, last]) => {
      const log = new StrictLog(bench, [['CREATE TABLE t (text)'], [write]]).upgrade(first).upgrade(last);
      log.call(write);
      expect([stored(log), log.call(found), log.view(found)]).toEqual(['61EFBFBD', 10, 10]);
      log.restart();
      log.call(write);
      expect([stored(log), log.view(found)]).toEqual(['61EFBFBD', 15]);
    },
  );

  test('is left to better-sqlite3 in old entries, also after the trial of an upgrade', () => {
    const log = new StrictLog(bench, [['CREATE TABLE t (text)'], []]).upgrade(3);
    log.rehearse(4);
    log.call(write);
    expect(stored(log)).toBe(new Database(':memory:').prepare('SELECT hex(?)').pluck().get(CUT));
  });
});

test('a DataView is a blob', () => {
  const view = new DataView(Uint8Array.of(1, 2, 3).buffer, 1);
  const log = new StrictLog(bench, [[]]).upgrade(4);
  expect(log.call((database) => database.value('SELECT hex(?)', view))).toBe('0203');
});

describe('columns with the same name', () => {
  const JOIN = 'SELECT * FROM t a, t b, t c, t d, t e, t f, t g';
  const COUNTED = ['id', 'id:1', 'id:2', 'id:3', 'id:4', 'id:5', 'id:6'];
  const SCHEMA = `CREATE TABLE t (id); INSERT INTO t VALUES (1); CREATE VIEW joined AS ${JOIN};
    CREATE TABLE ports ("port:4", "port:8080"); INSERT INTO ports VALUES (1, 2)`;
  const namesIn = (sql) => (database) => [database.get(sql), ...database.all(sql)].map(Object.keys);

  test.each([
    ['SELECT * FROM joined', COUNTED],
    [`SELECT * FROM (${JOIN})`, COUNTED],
    ['SELECT 1 AS "id:5", * FROM joined', ['id:5', ...COUNTED.slice(0, 5), 'id:6', 'id:7']],
    ['SELECT *, 1 AS "port:443" FROM ports', ['port:4', 'port:8080', 'port:443']],
  ])('are counted in %s', (sql, names) => {
    const log = new StrictLog(bench, [[SCHEMA]]).upgrade(3);
    expect([...log.call(namesIn(sql)), ...log.view(namesIn(sql))]).toEqual([names, names, names, names]);
  });

  test('are counted in a table that is created from a query', () => {
    const step = `CREATE TABLE Copy AS SELECT * FROM joined, ports; CREATE TABLE IF NOT EXISTS ports AS SELECT 1`;
    const log = new StrictLog(bench, [[SCHEMA, step]]).upgrade(4);
    log.call((database) => database.run(`CREATE TABLE later AS ${JOIN}`));
    const columns = (table) =>
      log.value(`SELECT group_concat(name) FROM pragma_table_info('${table}')`).split(',');
    const ports = ['port:4', 'port:8080'];
    expect(['copy', 'ports', 'later'].map(columns)).toEqual([[...COUNTED, ...ports], ports, COUNTED]);
  });
});

describe('PRAGMA optimize', () => {
  const rows = (count) =>
    `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count})`;
  const add = (count) =>
    `${rows(count)} INSERT INTO jobs (user, text) SELECT 'u' || i, printf('%.300c', 'x') FROM n`;
  const FIRST = `CREATE TABLE jobs (id INTEGER PRIMARY KEY, user, text); CREATE INDEX by_user ON jobs (user); ${add(1_000)}; ANALYZE`;
  const statisticsAfter = async (step, { revision = 4, shrinks = false } = {}) => {
    const log = new StrictLog(bench, [[FIRST], [step]]).upgrade(3);
    log.call(`${add(5_000)}; UPDATE jobs SET text = NULL WHERE id <= 1000`);
    if (shrinks)
      await log.replica.purgeOfFiles.of(0).shrink({ pause: () => undefined, hold: () => () => {} });
    return log.upgrade(revision).value("SELECT stat FROM sqlite_stat1 WHERE tbl = 'jobs'");
  };

  test.each(['PRAGMA optimize(0x10002)', 'PRAGMA main.optimize', 'SELECT * FROM pragma_optimize'])(
    'counts the rows, with and without a shrink: %s',
    async (step) => {
      const found = [await statisticsAfter(step), await statisticsAfter(step, { shrinks: true })];
      expect(found).toEqual(['6000 2', '6000 2']);
    },
  );

  test('does nothing if its argument says so, and is left to SQLite in old entries', async () => {
    expect(await statisticsAfter('PRAGMA optimize(-1); PRAGMA optimize = 0')).toBe('1000 1');
    expect(await statisticsAfter('PRAGMA optimize', { revision: 3 })).toBe('1000 1');
  });
});
