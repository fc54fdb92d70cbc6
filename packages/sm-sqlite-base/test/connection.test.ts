/** State that SQLite keeps per connection, and not in the database, is reset for each operation. */

import { afterEach, expect, test } from '@jest/globals';
import { SqliteStateMachine, type MachineDatabase, type Migration } from '../src/index.ts';
import { at, Bench, bytes } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

const SCHEMA = `
  CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE, n INTEGER DEFAULT 0);
  CREATE TABLE notes (id INTEGER PRIMARY KEY, rowid_before INTEGER, changes_before INTEGER);
  CREATE TRIGGER note BEFORE UPDATE ON t BEGIN
    INSERT INTO notes VALUES (NULL, last_insert_rowid(), changes());
  END`;
const HISTORY = 'SELECT last_insert_rowid() AS id, changes() AS changes';

/** An operation is SQL with one statement per line. Its result is the list of their results. */
class Lines extends SqliteStateMachine<readonly unknown[]> {
  readonly smId = 7;
  readonly migrations: readonly Migration[];

  constructor(directory: string, migrations: readonly Migration[] = [SCHEMA]) {
    super({ directory });
    this.migrations = migrations;
  }

  protected override apply(database: MachineDatabase, value: Uint8Array): readonly unknown[] {
    const lines = Buffer.from(value).toString().split('\n');
    return lines.map((sql) => {
      if (/^SELECT|RETURNING/.test(sql)) return database.all(sql);
      return sql.startsWith('SAVEPOINT') ? database.exec(sql) : database.run(sql);
    });
  }

  override stateHash(groupIdx: number): Uint8Array {
    return this.digest(groupIdx);
  }
}

const open = (directory = bench.folder(), migrations?: readonly Migration[]): Lines =>
  bench.keep(new Lines(directory, migrations));

const ran = (changes: number, lastInsertRowid: number): object => ({ changes, lastInsertRowid });

/** Operations with their expected results, which must not depend on earlier operations. */
const OPERATIONS: readonly (readonly [string, readonly unknown[]])[] = [
  ["INSERT INTO t (name) VALUES ('a'), ('b'), ('c')", [ran(3, 3)]],
  [HISTORY, [[{ id: 0, changes: 0 }]]],
  ["INSERT INTO t (name) VALUES ('a') ON CONFLICT (name) DO UPDATE SET n = n + 1", [ran(1, 0)]],
  ["INSERT OR IGNORE INTO t (name) VALUES ('a')", [ran(0, 0)]],
  [`UPDATE t SET n = 2\n${HISTORY}`, [ran(3, 0), [{ id: 0, changes: 3 }]]],
  [
    `INSERT INTO t (name) VALUES ('d') RETURNING id\n${HISTORY}\nUPDATE t SET n = 3 WHERE id = 1`,
    [[{ id: 4 }], [{ id: 4, changes: 1 }], ran(1, 4)],
  ],
  [
    `SAVEPOINT s; INSERT INTO t (name) VALUES ('e'); ROLLBACK TO s; RELEASE s\nDELETE FROM t WHERE id = 2`,
    [undefined, ran(1, 5)],
  ],
  ['DELETE FROM t WHERE id = 99', [ran(0, 0)]],
];

const values = OPERATIONS.map(([sql]) => bytes(sql));
const contexts = OPERATIONS.map((_, index) => at(index + 1));
const expected = OPERATIONS.map(([, result]) => result);

test('an operation has the same result in a batch with others and after a restart', () => {
  const together = open();
  expect(together.executeBatch(values, contexts)).toEqual(expected);
  const directory = bench.folder();
  const alone = values.map((value, index) => {
    const machine = open(directory);
    const result = machine.execute(value, at(index + 1));
    machine.close();
    return result;
  });
  expect(alone).toEqual(expected);
  // This includes what triggers have recorded.
  expect(open(directory).stateHash(0)).toEqual(together.stateHash(0));
});

test.each(['fts5', 'fts4'])(
  'the digest of a full-text index (%s) does not depend on how it was filled',
  (module) => {
    const schema = `CREATE VIRTUAL TABLE texts USING ${module}(text)`;
    const texts = ['one two', 'two three', 'three four'];
    const inserts = texts.map((text) => bytes(`INSERT INTO texts VALUES ('${text}')`));
    const positions = inserts.map((_, index) => at(index + 1));
    const directory = bench.folder();
    for (const [index, insert] of inserts.entries()) {
      const machine = open(directory, [schema]);
      machine.execute(insert, at(index + 1));
      machine.close();
    }
    const [together, other] = [open(undefined, [schema]), open(undefined, [schema])];
    together.executeBatch(inserts, positions);
    other.executeBatch(inserts.slice(1), positions.slice(1));
    expect(open(directory, [schema]).stateHash(0)).toEqual(together.stateHash(0));
    expect(other.stateHash(0)).not.toEqual(together.stateHash(0));
  },
);

test('a step of the schema has the same result whether it runs together with others or later', () => {
  const steps = [
    `${SCHEMA}; INSERT INTO t (name) VALUES ('a')`,
    `CREATE TABLE seen AS SELECT * FROM (${HISTORY})`,
  ];
  const directory = bench.folder();
  const first = open(directory, steps.slice(0, 1));
  first.stateHash(0);
  first.close();
  expect(open(directory, steps).stateHash(0)).toEqual(open(undefined, steps).stateHash(0));
});
