/** The position, the header and the session journal are written once for each commit. No SQL may notice that. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeValue } from '@gaios/codec';
import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { Bench } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { statementsOf } from './support/statements.ts';
import { errorOf, sessionOn, StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const begun = (steps = []) =>
  new StrictLog(bench, [['CREATE TABLE notes (id INTEGER PRIMARY KEY, text)', ...steps]], {
    databaseBytesMax: 900_000,
  }).upgrade(5);
const notes = (database) => database.run("INSERT INTO notes (text) VALUES ('a'), ('b'), ('c')").changes;
const commit = ({ machine }) => machine.getCheckpointInstanceId(0);
const ROWS = 'SELECT hex(header) || hex(substr(records, 1, 4)) FROM gaios_header, "GAIOS_JOURNAL"';

test('a command in a session takes three statements of Gaios, and a commit four', () => {
  const log = begun();
  const entry = sessionOn(log, 1, (last) => last + 1);
  const call = () => log.batch([entry(() => 'done')]);
  call();
  expect(statementsOf(call).map((sql) => sql.split(' ')[0])).toEqual(['DELETE', 'SAVEPOINT', 'RELEASE']);
  expect(statementsOf(() => commit(log)).filter((sql) => !sql.startsWith('PRAGMA'))).toHaveLength(4);
});

test.each([
  ['a query', [], (database) => database.value(ROWS)],
  ['a write', [], (database) => database.run(`INSERT INTO notes (text) ${ROWS}`)],
  ['exec', [], (database) => database.exec(`INSERT INTO notes (text) ${ROWS}`)],
  ['a view of SQL', [`CREATE VIEW own AS ${ROWS}`], (database) => database.value('SELECT * FROM own')],
  [
    'a trigger',
    [`CREATE TRIGGER copy AFTER INSERT ON notes BEGIN UPDATE notes SET text = (${ROWS}); END`],
    notes,
  ],
  [
    'a new view',
    [],
    (database) => [database.run(`CREATE VIEW own AS ${ROWS}`), database.value('SELECT * FROM own')],
  ],
  [
    'a query of changes() after no write',
    [],
    (database) => database.array(`SELECT changes(), last_insert_rowid(), (${ROWS})`),
  ],
  [
    'a query of changes() after a write',
    [],
    (database) => [notes(database), database.array(`SELECT changes(), last_insert_rowid(), (${ROWS})`)],
  ],
  [
    'a query after a rollback',
    [],
    (database) => [
      errorOf(() => database.transaction(() => [database.value(ROWS), database.run('not SQL')])).code,
      database.value(ROWS),
    ],
  ],
])('%s sees the same rows of Gaios, whenever the replica has committed', async (_, steps, body) => {
  const outcomeOf = async (afterBatch) => {
    const log = begun(steps);
    const entry = sessionOn(log, 1);
    const results = [notes, notes, body, notes].flatMap(
      (each) => [log.batch([entry(each)]), afterBatch(log)][0],
    );
    const seen = log.value(`SELECT instance_id || (${ROWS}) FROM gaios_machine`);
    // This failure makes the connection redo what waits.
    errorOf(() => log.call('INSERT INTO notes (text) VALUES (zeroblob(1e6))'));
    log.machine.pinCheckpointState(0, 6);
    const { directory } = await log.machine.getCheckpointState(0);
    expect(results).not.toContain('failed');
    // SQLite counts some commits in the first 100 bytes.
    return [results, seen, readFileSync(join(directory, 'state.db')).subarray(100).toString('base64')];
  };
  expect(await outcomeOf(() => {})).toEqual(await outcomeOf(commit));
});

test('a name that only contains that of such a table causes no write and no commit', () => {
  const log = begun(['CREATE VIEW states AS SELECT 1 AS dbStatus']);
  log.call(notes);
  const statements = statementsOf(() =>
    log.call((database) => database.value('SELECT dbStatus FROM states')),
  );
  expect(statements.filter((sql) => /COMMIT|gaios_header/.test(sql))).toEqual([]);
});

test('the largest header without refused names needs no overflow page', () => {
  const largest = (fields) =>
    Object.fromEntries(Object.keys(fields).map((name) => [name, Number.MAX_SAFE_INTEGER]));
  const { limits, strict, ...rest } = begun().replica.header(0);
  const header = {
    ...largest(rest),
    limits: largest({ ...limits, idempotencyTtlMs: 0, idempotencyBytesMax: 0, subjectPercentMax: 0 }),
    strict: { ...largest(strict), release: 'f'.repeat(64) },
    isPurged: true,
    minGaiosVersion: '0.10.0',
  };
  const database = new Database(':memory:');
  database.exec('CREATE TABLE header (id INTEGER PRIMARY KEY, format, header) WITHOUT ROWID');
  database.prepare('INSERT INTO header VALUES (0, 6, ?)').run(encodeValue(header));
  expect(database.pragma('page_count', { simple: true })).toBe(2);
  database.close();
});
