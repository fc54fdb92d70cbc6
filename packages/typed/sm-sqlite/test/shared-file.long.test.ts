/** The database of a released machine, which readers share: locks, pins, loads, and the bound of the write-ahead log. */

import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeValue, encodeValue } from '@gaios/codec';
import { encodeEntry, replicaOf } from '@gaios/machine';
import { sharedFileOf } from '@gaios/sm-base/internal';
import { afterEach, expect, jest, test } from '@jest/globals';
import { followFakeTimers } from '../../../../test/support/fake-timers.ts';

followFakeTimers();
const { unchecked } = await import('../../../node/src/index.ts');
const { READER_GRACE_MS } = await import('../../../sm-sqlite-base/src/base/settings.ts');
const { openSnapshot } = await import('../../../sm-sqlite-base/src/database/connection.ts');
const { walBytesOf } = await import('../../../sm-sqlite-base/src/database/reader-admission.ts');
const { StrictSqliteMachine } = await import('../src/index.ts');
const { snapshotViews } = await import('../src/snapshot-views.ts');
const { at, Bench, failureOf } = await import('../../../sm-sqlite-base/test/support/numbers.ts');

const bench = new Bench();
afterEach(() => {
  jest.useRealTimers();
  bench.end();
});

let meanwhile = () => {};

class Notes extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE notes (text TEXT)'];
  add = this.command(unchecked(), (text) => void this.database.run('INSERT INTO notes VALUES (?)', text));
  sql = this.view(unchecked(), ([sql, ...parameters]) => this.database.value(sql, ...parameters));
  twice = this.view(() => {
    const first = this.database.value('SELECT count(*) FROM notes');
    meanwhile();
    return [first, this.database.value('SELECT count(*) FROM notes')];
  });
}

class Renamed extends Notes {
  migrations = [...this.migrations, 'ALTER TABLE notes RENAME TO texts'];
  twice = this.view(() => this.database.value("SELECT 'texts: ' || count(*) FROM texts"));
}

class Exact extends Notes {
  constructor(options) {
    super({ ...options, safeIntegers: true });
  }
}

const CLASSES = [Notes, Renamed, Exact];
const loadRelease = (bytes, hash) => ({ hash, bytes, classes: new Map([[1, CLASSES[bytes[0]]]]) });

const open = (options = {}, directory = bench.folder()) => {
  const machine = bench.keep(new Notes({ directory, ...options }));
  const replica = replicaOf(machine);
  replica.loadRelease = loadRelease;
  let instanceId = machine.getCheckpointInstanceId(0) + 1;
  const execute = (entry) => {
    const value = encodeEntry({ version: replica.version(0), ...entry }, { nextInteger: () => 7 });
    machine.executeBatch([value], [at(++instanceId)]);
  };
  const switchTo = (index) =>
    execute({ kind: 'switch', to: index + 1, hash: `${index}`, bytes: Uint8Array.of(index) });
  if (replica.version(0) === 0) switchTo(0);
  const file = sharedFileOf(machine, 0);
  const views = snapshotViews(loadRelease);
  return {
    machine,
    directory,
    file,
    switchTo,
    add: (count = 1) => {
      const command = { kind: 'command', name: 'add', session: '', number: 0, floor: 0 };
      for (let each = 0; each < count; each++)
        execute({ kind: 'commands', commands: [{ ...command, argument: encodeValue('x'.repeat(3_000)) }] });
    },
    pin: () => {
      machine.pinCheckpointState(0, instanceId);
      return instanceId;
    },
    /** A reader that stays until it is told to leave. */
    reader: () => {
      const evict = jest.fn();
      const leave = file.enter(evict);
      const snapshot = leave && openSnapshot(file.source.path, file.source.settings);
      return leave && { evict, leave: () => (snapshot.close(), leave()) };
    },
    view: (name, argument?, version?) => {
      const leave = file.enter(() => {});
      try {
        const { status, value } = views(file.source, {
          name,
          argument: encodeValue(argument),
          gid: 1,
          version,
        });
        return status === 'result' ? decodeValue(value) : status;
      } finally {
        leave();
      }
    },
  };
};

/** Only another process is subject to the locks. */
const inOtherProcess = (path: string, sql: string): string => {
  const script = `
    try {
      new (require('better-sqlite3'))(process.argv[1], { timeout: 0 }).exec(process.argv[2]);
      process.stdout.write('opened');
    } catch (error) {
      process.stdout.write(error.code);
    }`;
  const cwd = fileURLToPath(new URL('..', import.meta.url));
  return execFileSync(process.execPath, ['-e', script, path, sql], { cwd }).toString();
};

const READ = 'SELECT count(*) FROM sqlite_schema';
const AS_RELEASE_0_3 = `PRAGMA locking_mode = exclusive; ${READ}`;

test('the exclusive lock stays until the first reader, and other nodes stay out afterwards', async () => {
  const { machine, directory, file, add, pin, reader } = open();
  const { path } = file.source;
  expect(inOtherProcess(path, READ)).toBe('SQLITE_BUSY');
  const first = reader();
  expect(inOtherProcess(path, READ)).toBe('opened');
  // Each of these closes a descriptor of the file, which could drop the locks of the process.
  pin();
  await machine.getCheckpointState(0);
  first.leave();
  add();
  expect(inOtherProcess(path, AS_RELEASE_0_3)).toBe('SQLITE_BUSY');
  expect(inOtherProcess(join(path, '../lock'), READ)).toBe('SQLITE_BUSY');
  expect((await failureOf(() => open({}, directory))).code).toBe('STORAGE_LOCKED');
  const withoutRelease = bench.keep(new Notes({ directory }));
  expect((await failureOf(() => withoutRelease.getCheckpointInstanceId(0))).code).toBe('STORAGE_LOCKED');
  machine.close();
  expect(readdirSync(join(path, '..')).toSorted()).toEqual(['copy', 'lock', 'state-1.db']);
  expect(inOtherProcess(path, AS_RELEASE_0_3)).toBe('opened');
});

test('a node without releases keeps a released one out, which then holds no lock', async () => {
  const directory = bench.folder();
  const old = bench.keep(new Notes({ directory }));
  expect(sharedFileOf(old, 0)).toBeUndefined();
  expect((await failureOf(() => open({}, directory))).code).toBe('STORAGE_LOCKED');
  old.close();
  expect(open({}, directory).view('twice')).toEqual([0, 0]);
});

test('a node starts although a reader of its last process is still there', () => {
  const first = open();
  first.add(3);
  const left = first.reader();
  first.machine.close();
  expect(left.evict).toHaveBeenCalled();
  const second = open({}, first.directory);
  second.add();
  expect(second.view('twice')).toEqual([4, 4]);
  left.leave();
});

test('a view has one snapshot and the release in it, while commands and a switch go on', () => {
  const { add, view, switchTo } = open();
  add(2);
  meanwhile = () => (add(), switchTo(1));
  expect(view('twice', undefined, 1)).toEqual([2, 2]);
  meanwhile = () => {};
  expect(view('twice', undefined, 1)).toBe('early');
  expect(view('twice', undefined, 2)).toBe('texts: 3');
});

test('SQL in a reader has the rules and bindings of the node, and cannot write', () => {
  const { view, switchTo } = open({ safeIntegers: true });
  expect(view('sql', ['SELECT 1'])).toBe(1);
  switchTo(2);
  expect(view('sql', ['SELECT typeof(?)', 8])).toBe('integer');
  expect(view('sql', ['SELECT 9007199254740993'])).toBe(9_007_199_254_740_993n);
  expect(() => view('sql', ['SELECT total_changes()'])).toThrow('differs between replicas');
  for (const sql of ["INSERT INTO notes VALUES ('a') RETURNING text", 'COMMIT'])
    expect(() => view('sql', [sql])).toThrow('not read-only');
});

test('a pin beside a reader gives the same bytes as one without, and evicts nobody', async () => {
  const copies = [];
  for (const hasReader of [false, true]) {
    const { machine, add, pin, reader } = open();
    add(100);
    const other = hasReader ? reader() : undefined;
    add(100);
    const pinned = pin();
    add(10);
    const copying = machine.getCheckpointState(0);
    await new Promise(setImmediate);
    add(10);
    const { directory, instanceId } = await copying;
    expect(instanceId).toBe(pinned);
    expect(other?.evict.mock.calls ?? []).toEqual([]);
    copies.push(readFileSync(join(directory, 'state.db')));
    other?.leave();
  }
  expect(copies[0].equals(copies[1])).toBe(true);
});

test('a pin beside a reader keeps its bytes when the reader leaves and the write-ahead log begins anew', async () => {
  const copies = [];
  for (const later of [0, 100]) {
    const { machine, file, add, pin, reader } = open({ pinnedWalBytesMax: 65_536 });
    const other = reader();
    add(200);
    pin();
    other.leave();
    add(later);
    expect(walBytesOf(file.source.path) <= 65_536).toBe(later > 0);
    copies.push(readFileSync(join((await machine.getCheckpointState(0)).directory, 'state.db')));
  }
  expect(copies[0].equals(copies[1])).toBe(true);
});

test('at the limit of the write-ahead log, no reader is admitted, and those that stay are evicted', () => {
  jest.useFakeTimers();
  const { file, add, reader } = open({ readerWalBytesMax: 1_000_000 });
  const [quick, slow] = [reader(), reader()];
  while (walBytesOf(file.source.path) <= 1_000_000) add();
  expect(reader()).toBeUndefined();
  jest.advanceTimersByTime(READER_GRACE_MS - 1);
  quick.leave();
  expect(slow.evict).not.toHaveBeenCalled();
  jest.advanceTimersByTime(1);
  expect([quick, slow].map(({ evict }) => evict.mock.calls.length)).toEqual([0, 1]);
  expect(reader()).toBeUndefined();
  slow.leave();
  const next = reader();
  expect(walBytesOf(file.source.path)).toBe(0);
  next.leave();
});

test('readers that follow each other without a gap do not let the write-ahead log grow', () => {
  const { file, add, reader } = open({ walBytesMax: 65_536 });
  for (let round = 0; round < 50; round++) {
    const one = reader();
    add();
    one.leave();
  }
  expect(walBytesOf(file.source.path)).toBeLessThan(3 * 65_536);
});

test('a load admits no reader, and evicts those of the old file', async () => {
  const { machine, file, add, pin, reader } = open();
  const instanceId = pin();
  const kept = bench.folder();
  cpSync((await machine.getCheckpointState(0)).directory, kept, { recursive: true });
  add(5);
  const old = reader();
  const loading = machine.loadCheckpointState(0, kept, ['state.db'], instanceId);
  expect(reader()).toBeUndefined();
  await loading;
  expect(old.evict).toHaveBeenCalledTimes(1);
  expect([file.isReplaced, reader()]).toEqual([true, undefined]);
  old.leave();
  const next = sharedFileOf(machine, 0);
  const leave = next.enter(() => {});
  const reply = snapshotViews(loadRelease)(next.source, {
    name: 'twice',
    argument: encodeValue(undefined),
    gid: 1,
  });
  expect(decodeValue(reply.value)).toEqual([0, 0]);
  leave();
});

test('the first reader waits for a hash that is under way', async () => {
  const { machine, add, reader } = open();
  add(200);
  const admitted = [];
  const pause = () => Promise.resolve(void admitted.push(reader()));
  await machine.stateHash(0, { pause, hold: pause });
  expect(new Set(admitted)).toEqual(new Set([undefined]));
  reader().leave();
});

test.each([{ raeder: true }, { reader: 'yes' }, true])('a view refuses the options %j', (options) => {
  class Mistaken extends Notes {
    report = this.view(() => 1, options);
  }
  expect(() => new Mistaken({ directory: bench.folder() })).toThrow('only the options { reader: true }');
});
