/** Users' SQL cannot touch the transaction, the connection or the tables of Gaios. All other SQL works. */

import { afterEach, describe, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { featuresOf } from '@gaios/machine/internal';
import { SqliteStateMachine } from '../src/index.ts';
import { SqliteMachine } from '../src/sqlite-machine.ts';
import { UserDatabase } from '../../../sm-sqlite-base/src/sql/user-database.ts';
import { at, Bench, bytes } from '../../../sm-sqlite-base/test/support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

const SCHEMA = 'CREATE TABLE t (id INTEGER PRIMARY KEY, x)';

/** `run` executes each function as one operation of a batch. */
const scripted = (Base) =>
  class extends Base {
    static smId = 1;
    smId = 1;
    migrations = [SCHEMA];
    #bodies = [];
    #last = 0;

    apply(database, _value, { batchIndex }) {
      return this.#bodies[batchIndex](database);
    }

    run(...bodies) {
      this.#bodies = bodies;
      this.#last++;
      const contexts = bodies.map((_, index) => at(this.#last, index));
      return this.executeBatch(
        bodies.map(() => bytes('')),
        contexts,
      );
    }

    look(sql) {
      return this.read(0, (database) => database.value(sql));
    }
  };

/** A machine that has a table of Gaios, `gaios_events`, with one row. */
const open = (migrations = [], Base = SqliteMachine) => {
  const machine = bench.keep(new (scripted(Base))({ directory: bench.folder() }));
  machine.migrations.push(...migrations);
  return machine;
};
const OWN =
  'CREATE TABLE gaios_events (number INTEGER PRIMARY KEY, event); INSERT INTO gaios_events VALUES (1, 1)';
const opened = () => {
  const machine = open();
  machine.run((database) => UserDatabase.unrestricted(database).exec(OWN));
  return machine;
};

const REFUSAL = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('is refused: ') };
const errorOf = (body) => {
  try {
    body();
  } catch (error) {
    return { code: error.code, message: error.message };
  }
  return 'nothing';
};

/** Each way to execute a statement, after a change that must not stay. */
const expectRefused = (machine, sql) => {
  const digest = machine.digest(0);
  const ways = [
    ...['run', 'get', 'all', 'value', 'exec'].map((method) => (database) => database[method](sql)),
    (database) => database.exec(`SELECT ';'; ${sql}; SELECT 1`),
  ];
  for (const way of ways) {
    const operation = (database) => [database.run('INSERT INTO t VALUES (1, 1)'), way(database)];
    expect([sql, errorOf(() => machine.run(operation))]).toEqual([sql, REFUSAL]);
  }
  expect(machine.digest(0)).toEqual(digest);
};

const spellings = (sql) => [
  sql,
  sql.toLowerCase(),
  `-- a comment\n;\uFEFF/* another */${sql.replaceAll(' ', '/**/')}`,
];

test.each([
  'BEGIN IMMEDIATE',
  'COMMIT',
  'END TRANSACTION',
  'ROLLBACK',
  'ROLLBACK TRANSACTION "to"',
  'SAVEPOINT gaios_handler',
  'RELEASE unknown',
  'ROLLBACK TO unknown',
  "ATTACH ':memory:' AS other",
  'DETACH other',
  'VACUUM',
  'PRAGMA recursive_triggers = 1',
  'PRAGMA main."recursive_triggers"(1)',
  'EXPLAIN PRAGMA recursive_triggers = 1',
  'EXPLAIN QUERY PLAN PRAGMA recursive_triggers = 1',
  'PRAGMA user_version = 9',
  'PRAGMA application_id = 9',
  'PRAGMA defer_foreign_keys = 1',
  'PRAGMA journal_mode = DELETE',
  'PRAGMA writable_schema = 1',
  'SELECT * FROM t, pragma_optimize(65538)',
])('%s is refused in operations and reads', (statement) => {
  const machine = opened();
  for (const sql of spellings(statement)) {
    expectRefused(machine, sql);
    expect(errorOf(() => machine.look(sql))).toEqual(REFUSAL);
  }
  expect(machine.look('SELECT * FROM pragma_recursive_triggers')).toBe(0);
});

const NAMES = [
  'gaios_events',
  'GAIOS_Events',
  '"gaios_events"',
  '[gaios_events]',
  '`gaios_events`',
  "'gaios_events'",
];

/** `$` is the table of Gaios, `main.$` the same with or without its schema, and `$new` a name that Gaios may need. */
test.each([
  'INSERT INTO main.$ VALUES (2, 2)',
  'REPLACE INTO main.$ VALUES (1, 2) RETURNING 1',
  'WITH c AS (SELECT 2, 2) INSERT OR IGNORE INTO main.$ SELECT * FROM c',
  'UPDATE main.$ SET event = 2',
  'UPDATE OR REPLACE main.$ SET event = 2',
  'DELETE FROM main.$',
  'DROP TABLE main.$',
  'DROP TABLE IF EXISTS main.$',
  'ALTER TABLE main.$ RENAME TO mine',
  'ALTER TABLE main.$ ADD COLUMN x',
  'ALTER TABLE main.t RENAME TO $new',
  'ALTER TABLE t ADD COLUMN y REFERENCES $',
  'CREATE TABLE child (x REFERENCES $ ON DELETE RESTRICT)',
  'CREATE TABLE IF NOT EXISTS main.$new (x)',
  'CREATE VIRTUAL TABLE $new USING fts5(x)',
  'CREATE TEMP TABLE $ (number, event)',
  'CREATE TABLE temp.$ (number, event)',
  'CREATE TEMPORARY VIEW IF NOT EXISTS $ AS SELECT 1',
  'CREATE UNIQUE INDEX mine ON $ (event)',
  'CREATE TRIGGER mine BEFORE INSERT ON main.$ BEGIN SELECT RAISE(IGNORE); END',
  'CREATE TEMP TRIGGER mine AFTER UPDATE OF event ON main.$ BEGIN SELECT 1; END',
  'CREATE TRIGGER mine AFTER INSERT ON t BEGIN SELECT CASE WHEN 1 THEN 2 END; DELETE FROM $; END',
])('%s is refused', (form) => {
  const machine = opened();
  for (const [index, name] of NAMES.entries()) {
    const schema = ['main.', '', '"main" . '][index % 3];
    const named = form
      .replace('$new', name.replace('_', '_new_'))
      .replace('$', name)
      .replace('main.', schema);
    const sql = spellings(named)[Math.floor(index / 2)];
    // SQLite itself would execute it.
    new Database(':memory:').exec(`${SCHEMA}; ${OWN}; ${sql}`).close();
    expectRefused(machine, sql);
  }
});

test.each([
  'SELECT * FROM gaios_machine',
  'SELECT 1 FROM t JOIN main.gaios_machine',
  'SELECT 1 FROM t JOIN t AS u USING (id, x), (SELECT 1, 2), (t AS v, "gaios_machine")',
  'SELECT (1, 2, 3, 4, 5, 6, 7) IN gaios_machine',
  'CREATE VIEW mine AS SELECT instance_id FROM gaios_machine',
  'UPDATE gaios_machine SET instance_id = 0',
  'DROP TABLE temp.gaios_forget',
])('%s is refused in a machine on bytes, too', (sql) => {
  expectRefused(open([], SqliteStateMachine), sql);
});

test('a machine on bytes may have other tables with the prefix, and a query may read those of Gaios', () => {
  const machine = open([OWN], SqliteStateMachine);
  expect(machine.run((database) => database.run('DELETE FROM gaios_events').changes)).toEqual([1]);
  expect(machine.look('SELECT sm_id FROM gaios_machine')).toBe(1);
});

test.each([
  'COMMIT',
  'PRAGMA case_sensitive_like = 1',
  'DELETE FROM gaios_machine',
  'CREATE TABLE gaios_header (x)',
  'CREATE VIEW v AS SELECT 1; CREATE TRIGGER mine INSTEAD OF DELETE ON v BEGIN DELETE FROM gaios_timers; END',
])('a migration with %s is refused, and leaves nothing', (sql) => {
  for (const step of [sql, (database) => database.exec(sql)]) {
    const machine = open([step]);
    expect(errorOf(() => machine.digest(0))).toEqual(REFUSAL);
    machine.migrations.pop();
    expect(machine.digest(0)).toEqual(open().digest(0));
  }
});

const catching = (call) => (database) => errorOf(() => call(database)).code;

test('catching the refusal of SQL that 0.2.0 executes does not let the operation go on', () => {
  for (const sql of ['DELETE FROM gaios_events', 'PRAGMA recursive_triggers = 1', 'COMMIT'])
    expect(errorOf(() => opened().run(catching((database) => database.exec(sql))))).toEqual(REFUSAL);
});

test('the refusal of SQL that fails in 0.2.0 can still be caught', () => {
  const calls = [
    (database) => database.run('COMMIT'),
    ...['BEGIN', 'VACUUM', 'RELEASE unknown'].map((sql) => (database) => database.exec(sql)),
  ];
  expect(opened().run(...calls.map(catching))).toEqual(calls.map(() => 'INVALID_ARGUMENT'));
});

const ROLLBACK_CLAUSES = [
  ['SELECT 1', 'INSERT OR ROLLBACK INTO t VALUES (1, 1)'],
  ['CREATE TABLE u (x UNIQUE ON CONFLICT ROLLBACK)', 'INSERT INTO u VALUES (1)'],
  [
    "CREATE TRIGGER once BEFORE INSERT ON t WHEN (SELECT 1 FROM t) BEGIN SELECT RAISE(ROLLBACK, 'no'); END",
    'INSERT INTO t VALUES (NULL, 1)',
  ],
];

test.each(ROLLBACK_CLAUSES)(
  'after %s, %s works until it rolls back, and then nothing stays',
  (schema, sql) => {
    const machine = open([schema]);
    const digest = machine.digest(0);
    const insert = (database) => database.run(sql).changes;
    const goOn = (database) => [catching(insert)(database), errorOf(() => database.exec('DROP TABLE t'))];
    expect(errorOf(() => machine.run(insert, goOn))).toEqual({
      code: 'MACHINE_APPLY_FAILED',
      message: expect.stringContaining('write ABORT instead'),
    });
    expect(machine.digest(0)).toEqual(digest);
    expect(machine.run(insert)).toEqual([1]);
  },
);

const HARMLESS = [
  "INSERT INTO t (x) VALUES ('savepoint'), ('; COMMIT; --'), ('DELETE FROM gaios_events'), ('gaios_events')",
  'SELECT 1 /* ; COMMIT */ -- ; DROP TABLE gaios_events',
  'CREATE TABLE u (begin, end, savepoint, release, rollback, pragma, "commit", "into" gaios_type, gaios_events)',
  'CREATE TRIGGER mine AFTER UPDATE OF x ON t BEGIN UPDATE t SET x = CASE WHEN 1 THEN 2 END; SELECT 1; END',
  'SELECT 1 FROM (SELECT 1 AS rollback, 2 AS gaios_id) JOIN t ON gaios_id WHERE 0 OR rollback',
  'SELECT x, gaios_machine FROM (SELECT 1 x, 2 gaios_machine) ORDER BY x, gaios_machine',
  "SELECT 1, 2 IS DISTINCT FROM 'gaios_machine', 3 IN ('gaios_machine')",
  'ALTER TABLE t RENAME x TO gaios_x',
  'ALTER TABLE t RENAME TO my_gaios_table',
  'INSERT INTO t SELECT * FROM gaios_events WHERE 1 ON CONFLICT DO UPDATE SET x = 1',
  "SELECT * FROM pragma_table_info('t')",
  'EXPLAIN COMMIT',
  'ANALYZE',
];

test.each([...HARMLESS, 'CREATE INDEX gaios_by_x ON t (x)'])('%s works', (sql) => {
  for (const method of ['run', 'exec'])
    expect(errorOf(() => opened().run((database) => database[method](sql)))).toBe('nothing');
});

test('the PRAGMAs with which scripts often begin work in a migration', () => {
  const machine = open([
    `PRAGMA foreign_keys = OFF; PRAGMA journal_mode = WAL; PRAGMA busy_timeout = 5000; PRAGMA defer_foreign_keys = ON;
     CREATE TABLE child (id REFERENCES t); INSERT INTO child VALUES (1); INSERT INTO t VALUES (1, 1);
     PRAGMA foreign_key_check; PRAGMA user_version = 7; PRAGMA optimize`,
  ]);
  expect(
    machine.look('SELECT foreign_keys || user_version FROM pragma_foreign_keys, pragma_user_version'),
  ).toBe('12');
});

test('a savepoint is out of reach of the next operation, however they are batched', () => {
  const set = (database) => database.exec('SAVEPOINT s; INSERT INTO t (x) VALUES (1)');
  const undo = catching((database) => database.exec('ROLLBACK TO s'));
  const [together, apart] = [opened(), opened()];
  expect(together.run(set, undo)).toEqual([...apart.run(set), ...apart.run(undo)]);
  expect([together, apart].map((machine) => machine.look('SELECT count(*) FROM t'))).toEqual([1, 1]);
});

describe('strict rules', () => {
  const strictly = (sql) =>
    opened().run((database) => {
      const strict = new UserDatabase(UserDatabase.unrestricted(database), { ownsPrefix: true });
      UserDatabase.beginPart(strict, 'operation', { isStrict: true, features: featuresOf(2) });
      return errorOf(() => strict.exec(sql));
    })[0];

  test.each([
    'SAVEPOINT s',
    'COMMIT',
    'PRAGMA foreign_keys = ON',
    'DELETE FROM gaios_events',
    'CREATE INDEX gaios_by_x ON t (x)',
    'UPDATE OR ROLLBACK t SET x = 1',
    ...ROLLBACK_CLAUSES.flat().filter((sql) => sql.includes('ROLLBACK')),
  ])('refuse %s, and the operation can go on', (sql) => {
    expect(strictly(sql)).toEqual(REFUSAL);
  });

  test.each(HARMLESS)('allow %s', (sql) => {
    expect(strictly(sql)).toBe('nothing');
  });
});
