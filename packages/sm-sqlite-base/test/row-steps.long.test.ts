/** Which steps of a `SqliteStateMachine` may run when a node restarts. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { MIGRATIONS } from '@gaios/sm-base/internal';
import { at, Bench, bytes, failureOf, FIRST_STEPS, machineFolder, Numbers } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

const DEPLOYED = [
  ...FIRST_STEPS,
  `CREATE TABLE parents (id INTEGER PRIMARY KEY, name TEXT);
   CREATE TABLE children (parent REFERENCES parents ON DELETE CASCADE);
   CREATE VIEW totals AS SELECT sum(number) AS total FROM numbers;
   CREATE TRIGGER adopt AFTER INSERT ON parents BEGIN INSERT INTO children VALUES (new.id); END;
   CREATE TABLE seats (seat, buyer, price CHECK (price > seat), note CHECK (note <> ''));
   CREATE UNIQUE INDEX one_buyer ON seats (seat); CREATE INDEX by_buyer ON seats (buyer);
   CREATE TABLE owners (id INTEGER PRIMARY KEY); INSERT INTO owners VALUES (1);
   CREATE TABLE pets (name, owner REFERENCES owners);
   CREATE TABLE visits (owner REFERENCES owners ON DELETE CASCADE ON UPDATE CASCADE);
   CREATE VIEW sales AS SELECT * FROM seats;
   CREATE TRIGGER sell INSTEAD OF INSERT ON sales BEGIN INSERT INTO seats (seat) VALUES (new.seat); END`,
];

/** A database that has executed an operation. `parents` is empty. */
const deployed = (): string => {
  const directory = bench.folder();
  const machine = bench.open(directory, DEPLOYED);
  machine.execute(bytes('add a 10'), at(1));
  machine.close();
  return directory;
};

const filesIn = (directory: string) =>
  readdirSync(machineFolder(directory)).map((name) => [
    name,
    readFileSync(join(machineFolder(directory), name)),
  ]);

const REFUSED = Object.entries({
  UPDATE: ['UPDATE numbers SET number = number * 2'],
  'INSERT under another spelling': [`INSERT INTO main."NUMBERS" VALUES ('b', 1)`],
  'DELETE from a table that is still empty': ['DELETE FROM parents'],
  'WITH before a write': ['WITH two AS (SELECT 2) UPDATE OR IGNORE numbers SET number = (SELECT * FROM two)'],
  'a filled column': ['ALTER TABLE numbers ADD COLUMN twice INT; UPDATE numbers SET twice = 2 * number'],
  'CREATE TABLE AS': ['CREATE TABLE copied AS SELECT * FROM numbers'],
  'a copy through an old view': ['CREATE TABLE sums (total); INSERT INTO sums SELECT * FROM totals'],
  'a copy through a new view': [
    'CREATE VIEW v AS SELECT * FROM numbers',
    'CREATE TABLE c AS SELECT * FROM v',
  ],
  'a rebuild': [
    'CREATE TABLE next (id INTEGER PRIMARY KEY); INSERT INTO next SELECT id FROM done; DROP TABLE done; ALTER TABLE next RENAME TO done',
  ],
  'a copy from a renamed table': ['ALTER TABLE done RENAME TO old; CREATE TABLE c AS SELECT * FROM old'],
  'a table that is made again': ['DROP TABLE done', 'CREATE TABLE done (id INTEGER PRIMARY KEY, at, text)'],
  'a column that is made again': ['ALTER TABLE done DROP COLUMN at; ALTER TABLE done ADD at DEFAULT 0'],
  'columns that change places': ['ALTER TABLE done RENAME at TO x; ALTER TABLE done RENAME text TO at'],
  'a DROP TABLE that cascades': ['DROP TABLE parents'],
  'a new trigger': ['CREATE TRIGGER t AFTER UPDATE OF number ON numbers BEGIN DELETE FROM done; END'],
  'a dropped trigger': ['DROP TRIGGER adopt'],
  'a seed that fires a trigger': [
    'CREATE TABLE n (x); CREATE TRIGGER t AFTER INSERT ON n BEGIN DELETE FROM done; END; INSERT INTO n VALUES (1)',
  ],
  'a seed into a table that exists': [
    'CREATE TABLE IF NOT EXISTS parents (id); INSERT INTO parents (id) VALUES (1)',
  ],
  'an index of old texts': [
    "CREATE VIRTUAL TABLE f USING fts5(text, content = 'done'); INSERT INTO f (f) VALUES ('rebuild')",
  ],
  'an index of old texts in FTS4': [
    `CREATE VIRTUAL TABLE f USING "FTS4"(text, CONTENT=done); INSERT INTO f (f) VALUES ('rebuild')`,
  ],
  'an index of old texts, with a shortened option': [
    "CREATE VIRTUAL TABLE f USING fts5(text, cont = [done]); INSERT INTO f (f) VALUES ('rebuild')",
  ],
  'the words of an index of old texts': [
    "CREATE VIRTUAL TABLE f USING fts5(text, content = 'done'); CREATE VIRTUAL TABLE v USING fts5vocab(f, row)",
    'CREATE TABLE words AS SELECT term FROM v',
  ],
  'a unique index': ['CREATE UNIQUE INDEX IF NOT EXISTS main.i ON "SEATS" (buyer)'],
  'a unique index on a new column with a default': [
    'ALTER TABLE seats ADD row DEFAULT 1; CREATE UNIQUE INDEX i ON seats (buyer, row)',
  ],
  'a unique index on an expression of a new column': [
    'ALTER TABLE seats ADD hall; CREATE UNIQUE INDEX i ON seats (coalesce(hall, buyer))',
  ],
  'a dropped unique index': ['DROP INDEX IF EXISTS ONE_BUYER'],
  'a CHECK of an old column': ['ALTER TABLE seats ADD COLUMN x CHECK (buyer > 0)'],
  'a CHECK that the default violates': ['ALTER TABLE seats ADD x DEFAULT 0 CHECK (x > 0)'],
  'a column that needs a value': ['ALTER TABLE seats ADD x NOT NULL'],
  'a generated column with a foreign key': ['ALTER TABLE seats ADD x AS (buyer) REFERENCES owners'],
  'a dropped CHECK': ['ALTER TABLE seats DROP COLUMN price'],
  'a dropped column with a foreign key': ['ALTER TABLE pets DROP owner'],
  'a dropped child': ['DROP TABLE pets'],
  'a dropped parent': ['DROP TABLE visits; DROP TABLE owners'],
  'a seed that refers to an old row': ['CREATE TABLE n (x REFERENCES owners)', 'INSERT INTO n VALUES (1)'],
  'a new trigger of a view': ['CREATE TRIGGER t INSTEAD OF DELETE ON sales BEGIN DELETE FROM seats; END'],
  'a dropped trigger of a view': ['DROP TRIGGER sell'],
  'a dropped view with a trigger': ['DROP VIEW sales; CREATE VIEW sales AS SELECT * FROM seats'],
  'a function that finds no row yet': [
    (database) => database.all('SELECT id FROM parents').forEach(() => database.run('DELETE FROM done')),
  ],
  'a function that catches the refusal': [
    (database) => {
      try {
        database.run('DELETE FROM numbers');
      } catch {}
    },
  ],
});

test.each(REFUSED)('%s is refused, and no file changes', async (_, steps) => {
  const directory = deployed();
  const before = filesIn(directory);
  const all = [...DEPLOYED, 'CREATE INDEX by_number ON numbers (number)', ...steps];
  const refusing = bench.open(directory, all);
  expect(await failureOf(() => refusing.count())).toMatchObject({
    code: 'MACHINE_SCHEMA_FAILED',
    facts: { step: all.length },
  });
  expect(() => refusing.count()).toThrow('{ version: N, step: … }');
  expect(filesIn(directory)).toEqual(before);
  expect(bench.open(directory, DEPLOYED).count()).toBe(1);
});

test.each(REFUSED)('%s runs on a new database, which then opens as it is', (_, steps) => {
  const directory = bench.folder();
  for (let start = 0; start < 2; start++) {
    const machine = bench.open(directory, [...DEPLOYED, ...steps]);
    expect(machine.getCheckpointInstanceId(0)).toBe(0);
    machine.close();
  }
});

test.each(
  Object.entries({
    'tables, indexes and columns': [
      'CREATE TABLE n (x REFERENCES parents ON UPDATE CASCADE); CREATE INDEX i ON done (at)',
      "ALTER TABLE done ADD COLUMN note TEXT DEFAULT 'from numbers'; ANALYZE; DROP INDEX i",
    ],
    'seeds in a new table, also by a later step': [
      "CREATE TABLE settings (name, owner REFERENCES parents); INSERT INTO settings (name) VALUES ('numbers')",
      (database) =>
        database.run('UPDATE settings SET name = ?', database.value('SELECT count(*) FROM settings')),
      'CREATE TABLE more AS SELECT * FROM settings',
    ],
    'constraints of new tables and columns': [
      'CREATE TABLE n (x CHECK (x > 0)); CREATE UNIQUE INDEX i ON n (x); ALTER TABLE seats ADD email',
      'CREATE UNIQUE INDEX j ON seats (buyer, email COLLATE NOCASE); DROP INDEX i',
      'ALTER TABLE seats ADD stock INT NOT NULL DEFAULT 0 CHECK (stock >= 0)',
      'ALTER TABLE seats ADD owner REFERENCES owners ON DELETE CASCADE; ALTER TABLE seats ADD twice AS (2 * seat)',
    ],
    'a unique index on a new column in lower case': [
      'ALTER TABLE seats ADD email; CREATE UNIQUE INDEX i ON seats (lower(email))',
    ],
    'a unique index that exists': ['CREATE UNIQUE INDEX IF NOT EXISTS one_buyer ON seats (seat)'],
    'drops that no write notices': ['DROP INDEX by_buyer; ALTER TABLE seats DROP note; DROP TABLE visits'],
    'a drop of both ends of a foreign key': ['DROP TABLE visits; DROP TABLE pets', 'DROP TABLE owners'],
    'a view': ['DROP VIEW totals; CREATE VIEW totals AS SELECT count(*) FROM numbers'],
    'triggers of a new table': [
      `CREATE TABLE n (x); INSERT INTO n VALUES (1);
       CREATE TRIGGER a AFTER INSERT ON n BEGIN DELETE FROM parents; END;
       CREATE TRIGGER b AFTER DELETE ON n BEGIN DELETE FROM parents; END`,
    ],
    'a full-text table of its own': ["CREATE VIRTUAL TABLE f USING fts5(body); INSERT INTO f VALUES ('a')"],
    'virtual tables with columns that are named like old tables': [
      "CREATE VIRTUAL TABLE f USING fts5(content, numbers); INSERT INTO f (f, rank) VALUES ('automerge', 8)",
      "CREATE VIRTUAL TABLE g USING fts4(done, totals, notindexed=done); INSERT INTO g VALUES ('a', 'b')",
      'CREATE VIRTUAL TABLE r USING rtree(id, parents, children); INSERT INTO r VALUES (1, 2, 3)',
    ],
    'new names, and what is no longer used': [
      'ALTER TABLE done RENAME COLUMN at TO at_ms; ALTER TABLE done DROP COLUMN text',
      'DROP TABLE children; DROP TABLE parents; DROP TABLE IF EXISTS never',
    ],
    'a look at the schema': [
      (database) =>
        database.get("SELECT 1 FROM pragma_table_info('done'), sqlite_schema AS s WHERE s.name = 'numbers'"),
    ],
  }),
)('%s may be added', (_, steps) => {
  expect(bench.open(deployed(), [...DEPLOYED, ...steps]).count()).toBe(1);
  // A node without a database passes the entry from before these steps.
  const count = DEPLOYED.length;
  const declared = { instanceId: 0, version: 1, versionSteps: 0, steps: count, checkedSteps: count };
  const empty = bench.open(bench.folder(), [...DEPLOYED, ...steps]);
  expect(() => empty[MIGRATIONS]().run(0, declared)).not.toThrow();
});

test('a new database may have a unique index that the group has run before cluster version 3', () => {
  const machine = bench.open(bench.folder(), [...DEPLOYED, 'CREATE UNIQUE INDEX i ON seats (buyer)']);
  const steps = DEPLOYED.length;
  const declare = (counts) =>
    void machine[MIGRATIONS]().run(0, { instanceId: 0, version: 1, versionSteps: 0, ...counts });
  declare({ steps });
  declare({ steps: steps + 1, checkedSteps: steps + 1 });
  expect(() => declare({ steps, checkedSteps: steps })).toThrow('adds a unique index to seats');
});

class Third extends Numbers {
  static version = 3;
}

test.each([
  [[{ version: 4, step: '' }], 'write `static version = 4`'],
  [[{ version: 1, step: '' }], 'an integer of at least 2'],
  [[{ version: '2', step: '' }], 'an integer of at least 2'],
  [[3, 2].map((version) => ({ version, step: '' })), 'an integer of at least 3'],
  [[{ version: 2, sql: '' }], 'must be SQL, a function, or { version, step }'],
])('%j is invalid', (steps, text) => {
  const machine = bench.keep(new Third({ directory: bench.folder() }, [...FIRST_STEPS, ...steps] as never));
  expect(() => machine.count()).toThrow(text);
});

test('without a node, the steps run before the first operation of their version, also within a batch', () => {
  const steps = [2, 3].map((version) => ({
    version,
    step: `UPDATE numbers SET number = number * ${version}`,
  }));
  const machine = bench.keep(new Third({ directory: bench.folder() }, [...FIRST_STEPS, ...steps] as never));
  const contexts = [1, 1, 2, 3, 3].map((version, index) => ({ ...at(index + 1), version }));
  const values = contexts.map(() => bytes('add a 1'));
  expect(machine.executeBatch(values, contexts)).toEqual([1, 2, 5, 16, 17]);
});
