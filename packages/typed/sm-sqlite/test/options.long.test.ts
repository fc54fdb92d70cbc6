/** What an entry does depends neither on the options of the process, nor on what the connection has done before. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { toSettings } from '../../../sm-sqlite-base/src/base/settings.ts';
import { openConnection } from '../../../sm-sqlite-base/src/database/connection.ts';
import { CONNECTION_OPTIONS } from '../../../sm-sqlite-base/src/sqlite-state-machine.ts';
import { eachOption } from '../../../sm-sqlite-base/test/support/each-option.ts';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { ReleasedLog, withSteps } from './support/released-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const TABLE =
  'CREATE TABLE t (a, b); CREATE INDEX by_a ON t (a); CREATE INDEX by_b ON t (b); INSERT INTO t VALUES (0, 0)';
const FILL =
  'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) INSERT INTO t SELECT i, 0 FROM n';
const noteType = (database) => database.run('INSERT INTO t VALUES (?, 1)', typeof database.value('SELECT 1'));

test('no option is left out', () => {
  const names = eachOption.flatMap(([, options]) => Object.keys(options));
  // `sharesCache` follows from `cacheBytes`.
  expect(['directory', 'sharesCache', ...names].toSorted()).toEqual(
    Object.keys(toSettings({ directory: 'a' })).toSorted(),
  );
});

describe.each(eachOption)('in a process with %s', (_, options) => {
  const Own = withSteps([], options);

  test('safeIntegers comes from the release in force, and changes at the switch', () => {
    const log = new ReleasedLog(bench, withSteps([TABLE]), Own);
    const expectType = (type) => {
      const n = type(1);
      expect(log.view('value', 'SELECT 1 AS n')).toBe(n);
      expect(log.call('each', 'SELECT 1 AS n')).toEqual([
        { n },
        [{ n }],
        n,
        { changes: 0, lastInsertRowid: type(0) },
      ]);
    };
    const Exact = withSteps([TABLE, noteType], { safeIntegers: true });
    expect(log.trial(Exact).error).toBeUndefined();
    expectType(Number);
    log.switchTo(Exact);
    log.restart();
    expectType(BigInt);
    log.switchTo(withSteps([TABLE, noteType, (database) => noteType(database)]));
    expectType(Number);
    expect(log.view('value', 'SELECT group_concat(a) FROM t WHERE b = 1')).toBe('bigint,number');
  });

  test("Gaios's own statements get numbers", () => {
    const { machine, directory } = new ReleasedLog(bench, Own);
    const { raw, writes, reads } = openConnection(`${directory}/other.db`, machine[CONNECTION_OPTIONS](0));
    const found = [
      raw.pragma('user_version', { simple: true }),
      writes.value('SELECT 0'),
      reads.value('SELECT 0'),
    ];
    raw.close();
    expect(found).toEqual([0, 0, 0]);
  });

  test('a checkpoint and a purge keep the state', async () => {
    const Class = withSteps([TABLE], options);
    const [log, other] = [new ReleasedLog(bench, Class), new ReleasedLog(bench, Class)];
    const { machine } = log;
    log.call('exec', FILL);
    await log.replica.purgeOfFiles.of(0).overwrite({ pause: () => undefined, hold: () => () => {} });
    machine.pinCheckpointState(0, log.instanceId);
    const { directory, files, instanceId } = await machine.getCheckpointState(0);
    await other.machine.loadCheckpointState(0, directory, files, instanceId);
    expect(other.machine.stateHash(0)).toEqual(machine.stateHash(0));
    expect(Number(other.view('value', 'SELECT count(*) FROM t'))).toBe(1001);
  });
});

const STATISTICS = "SELECT group_concat(tbl || ' ' || stat) FROM sqlite_stat1";

test.each(['PRAGMA optimize', 'PRAGMA main.optimize(0x10002)', 'SELECT * FROM pragma_optimize', 'ANALYZE'])(
  '%s does the same after views, a trial or a restart',
  (sql) => {
    const first = `${TABLE}; ANALYZE`;
    const Next = withSteps([first, `CREATE TABLE u (a UNIQUE); INSERT INTO u VALUES (1); ${sql}`]);
    const histories = [
      (log) => log.restart(),
      (log) => log.view('value', 'SELECT count(*) FROM t WHERE a = 1'),
      (log) => log.trial(Next),
      () => {},
    ];
    const found = histories.map((history) => {
      const log = new ReleasedLog(bench, withSteps([first]));
      log.call('exec', FILL);
      history(log);
      log.switchTo(Next);
      return log.view('value', STATISTICS);
    });
    expect([...new Set(found)]).toEqual([expect.stringContaining('u 1 1')]);
  },
);

test('the statistics of a handler that has failed change no query plan', () => {
  const log = new ReleasedLog(bench, withSteps([`${TABLE}; ANALYZE`]));
  log.call('exec', FILL);
  expect(log.call('exec', 'ANALYZE; SELECT missing')).toBe('failed');
  const plan = () => log.call('each', 'EXPLAIN QUERY PLAN SELECT * FROM t WHERE a = 1 AND b = 0')[0].detail;
  const before = plan();
  log.restart();
  expect(before).toBe(plan());
});
