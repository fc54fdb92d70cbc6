/** What `gaios dev` makes of the data under each kind of edit. No process is started. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
import { SnapshotStateMachine, StrictMachine, unchecked, type StateMachine } from 'gaios';
import { withReplay } from '@gaios/backups/restore/internal';
import { typedReplay } from '@gaios/plugin/replay/internal';
import { plugIn } from '../../../cli/src/typed-link.ts';
import { carryOver } from '../../src/dev/carry-over.ts';
import { withFolderOrBackup } from '../../src/log/folder.ts';
import { stateOf } from '../../src/log/inspect.ts';
import type { MachinesModule } from '../../src/module/types.ts';
import { loadHooks } from '../../src/plugin.ts';
import { CALL, newFolder, withNode } from '@gaios/test-harness/log-folders';
import { DOUBLE, pricesWith } from '@gaios/test-harness/prices';

type Class = new (options: { directory: string }) => StateMachine;

const { signal } = new AbortController();

// `loadMachines` would load the hooks, but this test makes its modules itself.
plugIn();
await loadHooks();

const moduleOf = (Class: Class) =>
  ({
    name: 'edited',
    names: [Class.name],
    typed: typedReplay,
    open: (directory: string) => {
      const machine = new Class({ directory });
      return {
        stateMachines: () => [machine],
        close: () => Promise.resolve((machine as SqliteMachine).close?.()),
      };
    },
  }) as unknown as MachinesModule;

/** Returns the state as the class then loads it, and what was said. `!` marks a loss. */
const carried = async (from: string, Class: Class) => {
  const to = newFolder();
  const changes = await withFolderOrBackup(from, signal, (folder) =>
    carryOver([folder], moduleOf(Class), to),
  );
  const state = await withFolderOrBackup(to, signal, (folder) => {
    const log = folder.group(0);
    const options = { folder, log, from: 0, to: log.meta.chosenUpTo, machine: undefined, warn: () => {} };
    return withReplay(options, moduleOf(Class), ({ machines }) =>
      Promise.resolve(structuredClone(stateOf(machines.get(1)!, 0))),
    );
  });
  const said = changes.map(({ text, isLoss }) => `${isLoss ? '! ' : ''}${text.replace(/^\w+: /, '')}`);
  return { state: JSON.parse(JSON.stringify(state)) as unknown, said };
};

const written = (Class: Class, command: unknown): string => {
  const folder = newFolder();
  beforeAll(
    () =>
      withNode(
        folder,
        async (node) => {
          await (node.machine(1) as unknown as { run(argument: unknown): Promise<void> }).run(command);
          await node.checkpoint(0, CALL);
        },
        { stateMachines: () => [new Class({ directory: join(folder, 'machines') })] },
      ),
    60_000,
  );
  return folder;
};

const inMemory = (initial: object, statics = {}): Class =>
  Object.assign(
    class Edited extends StrictMachine {
      static smId = 1;
      state: unknown = structuredClone(initial);
      run = this.command(unchecked(), (state) => void (this.state = state));
    },
    statics,
  );

const onSqlite = (steps: string[]): Class =>
  class Edited extends StrictSqliteMachine {
    static smId = 1;
    migrations = steps;
    run = this.command(unchecked<string>(), (sql) => this.database.exec(sql));
  };

describe('a state in memory', () => {
  const INITIAL = { count: 0, limits: { daily: 1 }, users: { admin: 1 } };
  const STATE = { count: 5, limits: { daily: 9 }, users: { ann: 2 } };
  const strict = written(inMemory(INITIAL), STATE);
  const nested = written(inMemory({ plans: { free: { limits: { calls: 1 } } } }), {
    plans: { free: { limits: { calls: 9 } } },
  });

  test.each([
    ['nothing', inMemory(INITIAL)],
    ['an initial value', inMemory({ ...INITIAL, count: 7 })],
    ['the version, without previous', inMemory(INITIAL, { version: 4 })],
  ])('stays as it is after a change of %s', async (_, Class) => {
    expect(await carried(strict, Class)).toEqual({ state: STATE, said: [] });
  });

  test('follows fields that are added, removed, or of another type', async () => {
    expect(
      await carried(strict, inMemory({ count: [], limits: { weekly: 3 }, users: { admin: 1 } })),
    ).toEqual({
      state: { count: [], limits: { weekly: 3 }, users: { ann: 2 } },
      said: [
        '! state.count has changed from number to array, so it was reset to its initial value',
        '! state.limits.daily was removed, so its value was dropped',
        'state.limits.weekly is new, so it was set to its initial value',
      ],
    });
  });

  test('gets a new field at any depth', async () => {
    const deep = (limits: object) => inMemory({ plans: { free: { limits } } });
    expect(await carried(nested, deep({ calls: 1, users: 3 }))).toEqual({
      state: { plans: { free: { limits: { calls: 9, users: 3 } } } },
      said: ['state.plans.free.limits.users was missing, so it was set to its initial value'],
    });
  });

  test('says that keys may be lost with another number of groups', async () => {
    expect((await carried(strict, inMemory(INITIAL, { groups: 2 }))).said).toEqual([
      expect.stringMatching(/^! the number of groups has changed/),
    ]);
  });

  test('is dropped for a class on SQLite', async () => {
    expect((await carried(strict, onSqlite([]))).said).toEqual([expect.stringMatching(/^! .* starts empty/)]);
  });
});

describe('a database', () => {
  const USERS = 'CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, age INTEGER)';
  const LOG =
    'CREATE TABLE log (text TEXT); CREATE TRIGGER logs AFTER INSERT ON users BEGIN INSERT INTO log VALUES (new.name); END';
  const ROWS = "INSERT INTO users VALUES (4, 'ann', 30), (9, 'ann', 40)";
  const users = [
    { id: 4, name: 'ann', age: 30 },
    { id: 9, name: 'ann', age: 40 },
  ];
  const log = [{ text: 'ann' }, { text: 'ann' }];
  const COPIED = 'its migrations were edited, so the rows were copied into the new tables';
  const strict = written(onSqlite([USERS, LOG]), ROWS);

  test('gets appended steps', async () => {
    expect(await carried(strict, onSqlite([USERS, LOG, 'UPDATE users SET age = age + 1']))).toEqual({
      state: { log, users: users.map((user) => ({ ...user, age: user.age + 1 })) },
      said: [],
    });
  });

  test('says if a step loses a trigger, whether it was appended or edited', async () => {
    const rebuild =
      'CREATE TABLE copy AS SELECT * FROM users; DROP TABLE users; ALTER TABLE copy RENAME TO users';
    for (const steps of [
      [USERS, LOG, rebuild],
      [USERS, `${LOG}; ${rebuild}`],
    ])
      expect((await carried(strict, onSqlite(steps))).said).toContainEqual(
        expect.stringContaining('rebuilds users, and loses its trigger'),
      );
  });

  test('keeps its rows when a step is edited, and fires no trigger for them', async () => {
    const edited = USERS.replace('name TEXT', 'NAME TEXT, email TEXT NOT NULL');
    expect(
      await carried(strict, onSqlite([edited, LOG, "CREATE TABLE kinds AS SELECT 'seed' AS kind"])),
    ).toEqual({
      state: {
        log,
        kinds: [{ kind: 'seed' }],
        users: users.map(({ id, name, age }) => ({ id, NAME: name, email: '', age })),
      },
      said: [COPIED, "users.email is new and has no default, so the old rows have '' in it"],
    });
  });

  test('says which tables, columns and rows an edit drops', async () => {
    const { state, said } = await carried(
      strict,
      onSqlite(['CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT UNIQUE)']),
    );
    expect(state).toEqual({ users: [{ id: 4, name: 'ann' }] });
    expect(said.toSorted()).toEqual([
      '! 1 of 2 rows of users were dropped: they violate its constraints',
      '! the table log was removed, so its rows were dropped: 2',
      '! users.age was removed, so its values were dropped',
      COPIED,
    ]);
  });
});

describe('a database with virtual tables', () => {
  const NOTES = 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT)';
  const EDITED = NOTES.replace('TEXT', 'TEXT, author TEXT');
  const INDEXES = {
    external: "fts5(text, content = 'notes', content_rowid = 'id')",
    external4: 'fts4(text, content="notes")',
    bare: "fts5(text, content='')",
    bare4: 'fts4(text, content="")',
    own: 'fts5(text)',
  };
  const stepsOf = (indexes: Record<string, string>) => [
    ...Object.entries(indexes).map(([name, module]) => `CREATE VIRTUAL TABLE ${name} USING ${module}`),
    "CREATE VIRTUAL TABLE words USING fts5vocab(own, 'row'); CREATE VIRTUAL TABLE boxes USING rtree(id, low, high)",
    'CREATE TABLE hits (name TEXT, id INTEGER)',
  ];
  const from = written(
    onSqlite([NOTES, ...stepsOf(INDEXES)]),
    `INSERT INTO notes VALUES (4, 'hello one'), (9, 'hello two'); INSERT INTO boxes VALUES (1, 2, 3);
    ${Object.keys(INDEXES)
      .map((name) => `INSERT INTO ${name} (rowid, text) SELECT id, text FROM notes;`)
      .join('')}`,
  );

  /** A second edit appends a step, which writes down what each index finds. */
  const searched = async (notes, indexes) => {
    const steps = [notes, ...stepsOf(indexes)];
    const to = newFolder();
    const changes = await withFolderOrBackup(from, signal, (folder) =>
      carryOver([folder], moduleOf(onSqlite(steps)), to),
    );
    const searches = Object.keys(indexes).map(
      (name) => `INSERT INTO hits SELECT '${name}', rowid FROM ${name} WHERE ${name} MATCH 'hello';`,
    );
    // The state is read table by table, which FTS4 refuses without content.
    const { state } = await carried(to, onSqlite([...steps, `${searches.join('')} DROP TABLE bare4`]));
    const idsIn = (index) => state.hits.filter(({ name }) => name === index).map(({ id }) => id);
    return {
      hits: Object.fromEntries(Object.keys(indexes).map((name) => [name, idsIn(name).join()])),
      boxes: state.boxes,
      losses: changes.filter(({ isLoss }) => isLoss).map(({ text }) => text),
    };
  };

  test('finds each row once in every kind of index, also in a new one', async () => {
    expect(await searched(EDITED, { ...INDEXES, added: INDEXES.external })).toEqual({
      hits: { external: '4,9', external4: '4,9', bare: '4,9', bare4: '4,9', own: '4,9', added: '4,9' },
      boxes: [{ id: 1, low: 2, high: 3 }],
      losses: [],
    });
  });

  test('says what is lost with an index that has no content, and only with that', async () => {
    const { bare4, own } = INDEXES;
    const bare = "fts5(text, content='', tokenize='porter')";
    expect(await searched(NOTES, { bare, bare4, own })).toMatchObject({
      hits: { bare: '', bare4: '4,9', own: '4,9' },
      losses: [
        'Edited: the index bare was changed, and does not keep its texts, so its entries were dropped',
      ],
    });
  });
});

test('a machine on bytes keeps its state when its version is taken back', async () => {
  const ofVersion = (version: number): Class =>
    class Edited extends SnapshotStateMachine {
      static version = version;
      smId = 1;
      state = 0;
      execute = () => ++this.state;
      beginSnapshot = () => ({ bytes: Readable.from([Uint8Array.of(this.state)]), abort() {} });
      loadSnapshot = async (_, bytes) => void ([this.state] = await buffer(bytes));
    };
  const [folder, Second] = [newFolder(), ofVersion(2)];
  const write = async (node) => void (await node.propose(0, Uint8Array.of(), 1, { ...CALL, minVersion: 2 }));
  await withNode(folder, write, { stateMachines: () => [new Second({ directory: folder })] });
  expect(await carried(folder, ofVersion(1))).toEqual({ state: 1, said: [] });
}, 60_000);

test('a step may join the version that is in force', async () => {
  const [folder, to, Second] = [newFolder(), newFolder(), pricesWith(2)];
  const machine = new Second({ directory: join(folder, 'machines') });
  const write = async (node) =>
    void (await node.propose(0, Uint8Array.of(10), 1, { ...CALL, minVersion: 2 }));
  await withNode(folder, write, { stateMachines: () => [machine] });
  machine.close();
  const edited = moduleOf(pricesWith(2, { version: 2, step: DOUBLE }));
  await withFolderOrBackup(folder, signal, (each) => carryOver([each], edited, to));
  const framework = readdirSync(to, { recursive: true, encoding: 'utf8' }).find((name) =>
    name.endsWith('framework'),
  );
  // Otherwise the nodes that start from this checkpoint would refuse the step.
  expect(readFileSync(join(to, framework), 'latin1')).toContain('"versionSteps":2');
}, 60_000);
