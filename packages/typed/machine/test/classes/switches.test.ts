/** The rules of a `switch` entry, without a node. A release is here a class, and its bytes are only a name. */

import { Readable } from 'node:stream';
import { decodeValue, encodeValue } from '@gaios/codec';
import { decodeEntry, encodeEntry, replicaOf } from '@gaios/machine';
import { describe, expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { breakages, mendRuntime, unsupported } from './broken-runtime.ts';
import { random } from './by-hand.ts';
import { newFolder } from '@gaios/test-harness/kinds';
import { MemoryNumbers, SqliteNumbers, strictKinds } from '@gaios/test-harness/strict';

const classes = [];
const releaseOf = (Class) => {
  if (!classes.includes(Class)) classes.push(Class);
  const hash = `hash ${classes.indexOf(Class)}`;
  return { hash, bytes: Uint8Array.from(Buffer.from(hash)), classes: new Map([[1, Class]]) };
};
const loadRelease = (bytes) => releaseOf(classes[Number(Buffer.from(bytes).toString().slice(5))]);

const host = (Class, directory = newFolder()) => {
  const machine = new Class({ directory });
  const replica = replicaOf(machine);
  const failures = [];
  replica.loadRelease = loadRelease;
  replica.observer = { ...replica.observer, switchFailed: ({ message }) => failures.push(message) };
  let instanceId = machine.getCheckpointInstanceId(0) + 1;
  const execute = (entry) => {
    const value = encodeEntry({ version: replica.version(0), ...entry }, random);
    const context = { groupIdx: 0, instanceId: ++instanceId, batchIndex: 0, nowMs: 1_000 * instanceId };
    const reply = machine.executeBatch?.([value], [context])[0] ?? machine.execute(value, context);
    return reply.status === 'result' ? decodeValue(reply.value) : reply.status;
  };
  return {
    machine,
    replica,
    failures,
    execute,
    trial: (Next) => replica.trySwitch(0, { release: releaseOf(Next), to: 1_000, nowMs: 1 }),
    switchTo: (Next, more = {}) => {
      const { hash, bytes } = releaseOf(Next);
      return execute({ kind: 'switch', to: replica.version(0) + 2, hash, bytes, ...more });
    },
    call: (name, value?) => {
      const command = {
        kind: 'command',
        name,
        argument: encodeValue(value),
        session: '',
        number: 0,
        floor: 0,
      };
      return execute({ kind: 'commands', commands: [command] });
    },
    view: (name) => decodeValue(replica.view(0, { name, argument: encodeValue(undefined), gid: 1 }).value),
  };
};

const begun = (Class) => {
  const made = host(Class);
  expect(made.switchTo(Class)).toBe(true);
  return made;
};

const adding = (Base, fee) =>
  class Adding extends Base {
    add = this.command(unchecked(), (amount) => this.put('sum', this.numberOf('sum') + amount - fee));
  };

/** The class with one more migration, which runs `step`. */
const migrating = (Base, step, name = 'step') =>
  Base.prototype instanceof StrictSqliteMachine
    ? class extends Base {
        migrations = [
          ...this.migrations,
          (database) => step((key, n) => database.run('REPLACE INTO numbers VALUES (?, ?)', key, n)),
        ];
      }
    : class extends Base {
        static migrations = {
          ...Base.migrations,
          [name]: (old) => (step((key, number) => old.numbers.set(key, number)), old),
        };
      };

const recurse = () => recurse() + 1;

test('the format of the entry', () => {
  const entry = { kind: 'switch', version: 1, to: 2, hash: 'h', bytes: Uint8Array.of(7) };
  const value = encodeEntry(entry, random);
  expect(Buffer.from(value).toString('hex')).toBe(
    `ff474d030d${'11'.repeat(32)}830102a362746f02646861736861686562797465734107`,
  );
  expect(decodeEntry(value)).toMatchObject({ kind: 'switch', to: 2, revision: 2 });
});

test.each(Object.entries(breakages))(
  'a switch that stalled with %s has left no trace in the database',
  (_, breakage) => {
    const { switchTo, view, replica } = begun(SqliteNumbers);
    const Next = migrating(SqliteNumbers, (put) => put('migrated', 1));
    breakage();
    expect(() => switchTo(Next)).toThrow(unsupported);
    mendRuntime();
    expect([replica.version(0), replica.voidSwitch(0)]).toEqual([2, undefined]);
    expect([switchTo(Next), view('all')]).toEqual([true, { migrated: 1 }]);
  },
);

describe.each(strictKinds)('%s', (_, Numbers) => {
  const [Free, Fee] = [adding(Numbers, 0), adding(Numbers, 1)];

  test('each entry is executed by the release in force, whatever class the process has', () => {
    const { switchTo, call, view, replica } = host(adding(Numbers, 100));
    for (const Class of [Free, Fee, Free]) {
      expect(switchTo(Class, { label: 'commit' })).toBe(true);
      call('add', 10);
    }
    expect(view('all')).toEqual({ sum: 29 });
    expect(replica.history(0).map(({ to, release, label }) => [to, release, label])).toEqual([
      [2, releaseOf(Free).hash, 'commit'],
      [4, releaseOf(Fee).hash, 'commit'],
      [6, releaseOf(Free).hash, 'commit'],
    ]);
  });

  test('a switch that was overtaken, or whose number is not higher, is not executed', () => {
    const { switchTo, replica } = begun(Free);
    expect([switchTo(Fee, { version: 0 }), switchTo(Fee, { to: 2 })]).toEqual(['early', 'early']);
    expect(replica.version(0)).toBe(2);
  });

  test.each(Object.entries(breakages))('with %s, a switch stalls and is not void', (_name, breakage) => {
    const { switchTo, failures } = begun(Free);
    breakage();
    expect(() => switchTo(migrating(Fee, (put) => put('migrated', 1)))).toThrow(unsupported);
    expect(failures).toEqual([]);
  });

  test('a migration that throws voids the switch and leaves no trace; a corrected one runs', () => {
    const { switchTo, trial, call, view, replica, failures } = begun(Free);
    const Bad = migrating(Fee, (put) => {
      put('half', 1);
      throw new Error('a hold is open');
    });
    expect(trial(Bad).error).toContain('a hold is open');
    expect(switchTo(Bad)).toBe(false);
    expect(failures).toEqual([expect.stringContaining('a hold is open')]);
    expect(replica.voidSwitch(0)).toMatchObject({ to: 4, hash: releaseOf(Bad).hash });
    call('add', 10);
    expect(view('all')).toEqual({ sum: 10 });
    expect(switchTo(migrating(Fee, (put) => put('whole', 1)))).toBe(true);
    expect(view('all')).toEqual({ sum: 10, whole: 1 });
    expect(replica.voidSwitch(0)).toBeUndefined();
  });

  test('a trial changes nothing', () => {
    const { trial, view } = begun(Free);
    expect(trial(migrating(Fee, (put) => put('new', 1))).error).toBeUndefined();
    expect(view('all')).toEqual({});
  });

  test('a stack overflow in a migration stalls, and an error with its words is a verdict', () => {
    expect(() => begun(Free).switchTo(migrating(Fee, recurse))).toThrow(/call stack/);
    const Pretending = migrating(Fee, () => {
      throw new RangeError('Maximum call stack size exceeded');
    });
    expect(begun(Free).switchTo(Pretending)).toBe(false);
  });

  test('going back behind a migration needs a confirmation, and the migration never runs again', () => {
    const { switchTo, trial, view } = begun(Free);
    let runs = 0;
    const Migrated = migrating(Fee, (put) => put('runs', ++runs));
    switchTo(Migrated);
    expect(trial(Free).needsConfirmation).toContain('the release lacks');
    expect([switchTo(Free), switchTo(Free, { isConfirmed: true })]).toEqual([false, true]);
    expect(switchTo(Migrated)).toBe(true);
    expect(view('all')).toEqual({ runs: 1 });
  });

  test('a change of static groups is refused, even if it is confirmed', () => {
    const { switchTo, failures } = begun(Free);
    class Spread extends Free {
      static groups = 2;
    }
    expect(switchTo(Spread, { isConfirmed: true })).toBe(false);
    expect(failures[0]).toContain('the number of groups');
  });

  test('a member that is called in another way needs a confirmation', () => {
    class Other extends Numbers {
      add = this.view(() => 1);
    }
    expect(begun(Free).trial(Other).needsConfirmation).toContain('was a command with an argument');
  });

  test('the timers of a handler that was removed become dead letters', () => {
    class Timed extends Free {
      ring = this.timer(() => {});
      arm = this.command(() => this.ring.set('key', 1e12));
    }
    const { call, switchTo, replica } = begun(Timed);
    call('arm');
    switchTo(Free);
    expect(replica.status(0, 0)).toMatchObject({ timers: 0, deadLetters: 1 });
  });

  test('adoption takes only the class that is in force', () => {
    const { execute, replica, call, switchTo, view, failures } = host(Free);
    execute(replica.definition.rules.upgradeEntry(0, ['add']));
    call('add', 5);
    class Later extends Free {
      static version = 2;
    }
    class Edited extends Free {
      state = { ...this.state, more: 1 };
      migrations = [...(this.migrations ?? []), 'CREATE TABLE more (id)'];
    }
    expect([switchTo(Later), switchTo(Edited), switchTo(Free)]).toEqual([false, false, true]);
    expect(failures).toEqual([expect.stringContaining('has version 2'), expect.stringContaining(' adds ')]);
    expect(view('all')).toEqual({ sum: 5 });
    expect(replica.history(0).at(-1)).toMatchObject({ from: 1, isAdoption: true });
    expect(execute({ ...replica.definition.rules.upgradeEntry(3, []), to: 4 })).toBe('early');
  });

  test('a process that does not use releases stalls, and loads nothing', () => {
    const { replica, switchTo } = host(Free);
    replica.loadRelease = undefined;
    expect(() => switchTo(Free)).toThrow(/runs under a release/);
  });

  test('the history is bounded', () => {
    const { switchTo, replica } = begun(Free);
    for (let count = 0; count < 40; count++) switchTo(count % 2 === 0 ? Fee : Free);
    expect(replica.history(0)).toHaveLength(32);
    expect(replica.history(0).at(-1).to).toBe(82);
  });

  test('a class of the other kind is refused', () => {
    const Other = Numbers === MemoryNumbers ? SqliteNumbers : MemoryNumbers;
    expect(begun(Free).trial(Other).error).toContain('between memory and SQLite');
  });
});

describe('in memory', () => {
  const withState = (initial, migrations?) =>
    class Thing extends StrictMachine {
      static smId = 1;
      static migrations = migrations;
      state = initial();
      set = this.command(unchecked(), (fields) => void Object.assign(this.state, fields));
      all = this.view(() => this.state);
    };

  test('a snapshot carries the code', async () => {
    const { machine, switchTo } = begun(adding(MemoryNumbers, 0));
    switchTo(adding(MemoryNumbers, 3));
    const other = host(adding(MemoryNumbers, 100));
    await other.machine.loadSnapshot(0, Readable.from(machine.beginSnapshot().bytes));
    other.call('add', 10);
    expect(other.view('all')).toEqual({ sum: 7 });
  });

  test('new fields get their initial values, and fields that a release does not know are kept', () => {
    const First = withState(() => ({ a: 0 }));
    const { call, switchTo, view } = begun(First);
    switchTo(withState(() => ({ a: 0, limits: { daily: 1 } })));
    call('set', { a: 5, limits: { daily: 9 } });
    switchTo(First);
    switchTo(withState(() => ({ a: 0, limits: { daily: 1, weekly: 2 } })));
    expect(view('all')).toEqual({ a: 5, limits: { daily: 9, weekly: 2 } });
  });

  test('initial values get the time and the chance of the entry', () => {
    const [First, Next] = [
      withState(() => ({ since: Date.now() })),
      withState(() => ({ id: Math.random() })),
    ];
    const [one, other] = [begun(First), begun(First)];
    for (const each of [one, other]) each.switchTo(Next);
    expect(one.view('all')).toEqual({ since: 2_000, id: other.view('all').id });
  });

  test('the result of a migration replaces the state, but may not forget a field', () => {
    const { call, trial, switchTo, view } = begun(withState(() => ({ cents: 0, owner: '' })));
    call('set', { cents: 250, owner: 'ann' });
    const next = (migration) => withState(() => ({ euros: 0, owner: '', fees: 1 }), { euros: migration });
    expect(trial(next((old) => ({ euros: old.cents / 100 }))).error).toContain('has no owner');
    expect(trial(next(() => {})).error).toContain('"euros": it must return the new state');
    expect(trial(next((old) => ({ ...old, euros: () => {} }))).error).toContain('euros');
    switchTo(next(({ cents, ...old }) => ({ ...old, euros: cents / 100 })));
    expect(view('all')).toEqual({ euros: 2.5, owner: 'ann', fees: 1 });
  });

  test('a field of another type needs a migration', () => {
    const { trial } = begun(withState(() => ({ seats: [] })));
    expect(trial(withState(() => ({ seats: new Map() }))).error).toContain('state.seats is declared as Map');
    const migrations = { map: () => ({ seats: new Map() }) };
    expect(trial(withState(() => ({ seats: new Map() }), migrations)).error).toBeUndefined();
  });

  test('a new machine runs no migration, then or later', () => {
    const migrations = { double: (old) => ({ a: 2 * old.a }) };
    const { switchTo, view } = begun(withState(() => ({ a: 1 }), migrations));
    switchTo(withState(() => ({ a: 1, b: 0 }), migrations));
    expect(view('all')).toEqual({ a: 1, b: 0 });
  });
});

describe('on SQLite', () => {
  const withSteps = (...migrations) =>
    class Tables extends StrictSqliteMachine {
      static smId = 1;
      migrations = migrations;
      sql = this.command(unchecked(), (sql) => this.database.all(sql));
      exec = this.command(unchecked(), (sql) => this.database.exec(sql));
    };
  const PARENTS = 'CREATE TABLE parents (id INTEGER PRIMARY KEY AUTOINCREMENT)';

  test('the database carries the code', () => {
    const directory = newFolder();
    const first = host(SqliteNumbers, directory);
    first.switchTo(adding(SqliteNumbers, 3));
    first.machine.close();
    const again = host(adding(SqliteNumbers, 100), directory);
    again.call('add', 10);
    expect(again.view('all')).toEqual({ sum: 7 });
  });

  test('a new machine whose first step fails stays new', () => {
    const { switchTo, replica } = host(withSteps());
    expect(switchTo(withSteps(PARENTS, 'CREATE TABEL'))).toBe(false);
    expect(replica.inForce(0)).toBeUndefined();
    expect(switchTo(withSteps(PARENTS))).toBe(true);
  });

  test('a step that has run with another text is reported, also if it is a function', () => {
    const { trial } = begun(withSteps(PARENTS, (database) => database.exec('CREATE TABLE a (id)')));
    expect(trial(withSteps(PARENTS, (database) => database.exec('CREATE TABLE b (id)')))).toMatchObject({
      changedStep: 2,
      migrations: 2,
    });
    expect(trial(withSteps(PARENTS, (database) => database.exec('CREATE TABLE a (id)')))).toEqual({
      version: 2,
      migrations: 2,
    });
  });

  test('a table is rebuilt without its children being deleted, and a void switch leaves the keys on', () => {
    const first = `${PARENTS}; CREATE TABLE children (parent REFERENCES parents ON DELETE CASCADE)`;
    const rebuild =
      'PRAGMA foreign_keys = OFF; CREATE TABLE new (id INTEGER PRIMARY KEY, name); INSERT INTO new (id) SELECT id FROM parents; ' +
      'DROP TABLE parents; ALTER TABLE new RENAME TO parents';
    const { call, switchTo } = begun(withSteps(first));
    call('exec', 'INSERT INTO parents VALUES (1); INSERT INTO children VALUES (1)');
    expect(switchTo(withSteps(first, `${rebuild}; DELETE FROM parents`))).toBe(false);
    expect(call('exec', 'INSERT INTO children VALUES (2)')).toBe('failed');
    expect(switchTo(withSteps(first, rebuild))).toBe(true);
    expect(call('sql', 'SELECT parent, name FROM children JOIN parents ON id = parent')).toEqual([
      { parent: 1, name: null },
    ]);
  });

  test('a full AUTOINCREMENT, which rolls the whole transaction back, only voids the switch', () => {
    const { call, switchTo, trial } = begun(withSteps(PARENTS));
    call('exec', 'INSERT INTO parents VALUES (9223372036854775807)');
    const Next = withSteps(PARENTS, 'INSERT INTO parents DEFAULT VALUES');
    expect(trial(Next).error).toBeDefined();
    expect(switchTo(Next)).toBe(false);
  });
});
