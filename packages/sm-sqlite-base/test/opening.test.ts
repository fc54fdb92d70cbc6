/** Opening and refusing databases, migrations, full disks, and removing groups. */

import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { Numbers } from './support/numbers.ts';
import { addMany, at, Bench, bytes, failureOf, FIRST_STEPS, machineFolder } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

/** The disk fails during the first operation. */
class Unreadable extends Numbers {
  protected override apply(...operation: Parameters<Numbers['apply']>): number | string {
    if (this.applied++ === 0) throw malformed;
    return super.apply(...operation);
  }
}

const change = (directory: string, sql: string): void => {
  const database = new Database(join(machineFolder(directory), 'state-1.db'));
  database.exec(sql);
  database.close();
};

test('invalid options are refused with a list of all violations', async () => {
  const options = { directory: '', walBytesMax: 1, cacheBytes: 0.5, databaseBytesMax: 10 };
  const { code, facts } = await failureOf(() => new Numbers(options));
  expect(code).toBe('INVALID_OPTIONS');
  expect(facts['violations']).toHaveLength(4);
  const forgotten = await failureOf(() => new Numbers(...([] as unknown as [typeof options])));
  expect(forgotten).toMatchObject({
    code: 'INVALID_OPTIONS',
    facts: { violations: ['directory: must be a path'] },
  });
});

test('a directory whose ~ was not expanded is refused', async () => {
  const { facts } = await failureOf(() => new Numbers({ directory: '~/machines' }));
  expect(facts['violations']).toEqual([expect.stringContaining('begins with ~')]);
});

test('a schema is migrated in one transaction', async () => {
  const directory = bench.folder();
  const first = bench.open(directory);
  addMany(first, 1, 10);
  first.close();
  const broken = [...FIRST_STEPS, 'CREATE TABLE more (x)', 'CREATE TABLE done (again)'];
  const failure = await failureOf(() => bench.open(directory, broken).getCheckpointInstanceId(0));
  expect(failure.code).toBe('MACHINE_SCHEMA_FAILED');
  expect(failure.facts).toMatchObject({ step: 4, groupIdx: 0, smId: 7 });
  const whole = [...FIRST_STEPS, 'CREATE TABLE more (x)', 'CREATE INDEX by_at ON done (at)'];
  const second = bench.open(directory, whole);
  expect(second.count()).toBe(10);
  expect(second.getCheckpointInstanceId(0)).toBe(9);
  second.close();
  const older = await failureOf(() => bench.open(directory).getCheckpointInstanceId(0));
  expect(older.code).toBe('MACHINE_DATABASE_NEWER');
  expect(older.facts).toMatchObject({ version: 4, versionKnown: 2 });
});

test.each([
  ['another application', 'PRAGMA application_id = 1', 'MACHINE_DATABASE_FOREIGN'],
  ['another machine', 'UPDATE gaios_machine SET sm_id = 8', 'MACHINE_DATABASE_FOREIGN'],
  ['another group', 'UPDATE gaios_machine SET group_idx = 1', 'MACHINE_DATABASE_FOREIGN'],
  ['no row', 'DELETE FROM gaios_machine', 'MACHINE_DATABASE_FOREIGN'],
  ['a newer format', 'UPDATE gaios_machine SET format = 2', 'MACHINE_DATABASE_NEWER'],
  ['a newer schema', 'PRAGMA user_version = 3', 'MACHINE_DATABASE_NEWER'],
])('a database of %s is refused', async (_what, sql, code) => {
  const directory = bench.folder();
  const first = bench.open(directory);
  addMany(first, 1, 3);
  first.close();
  change(directory, sql);
  const failure = await failureOf(() => bench.open(directory).getCheckpointInstanceId(0));
  expect(failure.code).toBe(code);
  expect(failure.facts).toMatchObject({ groupIdx: 0, smId: 7 });
});

test('a file that is not a database is refused and stays unchanged', async () => {
  const directory = bench.folder();
  mkdirSync(machineFolder(directory), { recursive: true });
  const file = join(machineFolder(directory), 'state-1.db');
  writeFileSync(file, Buffer.alloc(10_000, 'x'));
  const failure = await failureOf(() => bench.open(directory).getCheckpointInstanceId(0));
  expect(failure.code).toBe('STORAGE_DAMAGED');
  expect(statSync(file).size).toBe(10_000);
});

/** SQLite reports this if a read fails with EIO. */
const malformed = new Database.SqliteError('database disk image is malformed', 'SQLITE_CORRUPT');

test('a temporary read error during the opening of a database is harmless', () => {
  const directory = bench.folder();
  const first = bench.open(directory);
  addMany(first, 1, 3);
  first.close();
  let failures = 1;
  const unreadable = (): void => {
    if (failures-- > 0) throw malformed;
  };
  expect(bench.open(directory, [...FIRST_STEPS, unreadable]).count()).toBe(3);
});

test('a damaged database is refused and stays unchanged', async () => {
  const directory = bench.folder();
  const first = bench.open(directory);
  addMany(first, 1, 3);
  first.close();
  const file = join(machineFolder(directory), 'state-1.db');
  const damaged = readFileSync(file).fill(0xff, 4096);
  writeFileSync(file, damaged);
  const failure = await failureOf(() => bench.open(directory).getCheckpointInstanceId(0));
  expect(failure.code).toBe('STORAGE_DAMAGED');
  expect(readFileSync(file).equals(damaged)).toBe(true);
});

test('a read error during an operation is not reported as damage, and the operation can be retried', async () => {
  const machine = bench.keep(new Unreadable({ directory: bench.folder() }));
  const failure = await failureOf(() => machine.execute(bytes('add a 1'), at(1)));
  expect(failure).toMatchObject({ code: 'STORAGE_IO', facts: { cause: 'SQLITE_CORRUPT' } });
  expect(machine.execute(bytes('add a 1'), at(1))).toBe(1);
});

test('a database that is already open is refused', async () => {
  const directory = bench.folder();
  const first = bench.open(directory);
  addMany(first, 1, 3);
  expect((await failureOf(() => bench.open(directory).getCheckpointInstanceId(0))).code).toBe(
    'STORAGE_LOCKED',
  );
  addMany(first, 4, 5);
  expect(first.count()).toBe(5);
});

test('a full disk rolls back the batch, which can be executed when there is room', async () => {
  const directory = bench.folder();
  const small = bench.open(directory, undefined, { databaseBytesMax: 60 * 1024 });
  let instanceId = 0;
  const fill = (): void => {
    for (;;) small.execute(bytes(`add key-${instanceId + 1} 1`), at(++instanceId));
  };
  const failure = await failureOf(fill);
  expect(failure.code).toBe('STORAGE_FULL');
  expect(failure.facts).toMatchObject({ groupIdx: 0, smId: 7, instanceId });
  expect(small.count()).toBe(instanceId - 1);
  const again = bytes(`add key-${instanceId} 1`);
  expect((await failureOf(() => small.execute(again, at(instanceId)))).code).toBe('STORAGE_FULL');
  // Queries still work.
  expect(small.query('key-1', { groupIdx: 0, instanceId })).toBe(1);
  small.close();
  const large = bench.open(directory);
  expect(large.execute(again, at(instanceId))).toBe(1);
});

test('all calls fail after close', async () => {
  const machine = bench.open();
  addMany(machine, 1, 2);
  machine.close();
  for (const body of [
    () => machine.execute(bytes('add a 1'), at(3)),
    () => machine.getCheckpointInstanceId(0),
    () => machine.getCheckpointState(0),
    () => machine.query('a', { groupIdx: 0, instanceId: 2 }),
  ]) {
    expect((await failureOf(body)).code).toBe('STORAGE_CLOSED');
  }
});

test('close leaves one file', () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 50);
  machine.close();
  expect(readdirSync(machineFolder(directory))).toEqual(['state-1.db']);
});

test('setAsideGroup renames the whole folder to a new name each time, and the group starts with an empty state', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  for (const number of [1, 2]) {
    addMany(machine, 1, 5);
    const kept = await machine.setAsideGroup(0);
    expect(kept).toBe(`${machineFolder(directory)}-set-aside-${number}`);
    expect(existsSync(join(kept, 'state-1.db'))).toBe(true);
    expect(machine.getCheckpointInstanceId(0)).toBe(0);
    expect(machine.count()).toBe(0);
  }
  await machine.removeGroup(0);
  expect(readdirSync(directory)).toEqual(['group-0-sm-7-set-aside-1', 'group-0-sm-7-set-aside-2']);
});

test('removeGroup deletes the state, and a new group with the same index starts with an empty one', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 5);
  machine.execute(bytes('add a 1'), at(1, 0, 1));
  await machine.removeGroup(0);
  expect(readdirSync(directory)).toEqual(['group-1-sm-7']);
  expect(machine.getCheckpointInstanceId(0)).toBe(0);
  expect(machine.execute(bytes('add key-1 10'), at(1))).toBe(10);
  expect(machine.count(1)).toBe(1);
});

test('removeGroup reports a failure of the disk with a code for which the node calls it again', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  rmSync(directory, { recursive: true });
  symlinkSync(directory, directory);
  await expect(machine.removeGroup(0)).rejects.toMatchObject({
    code: 'STORAGE_IO',
    facts: { cause: 'ELOOP' },
  });
  unlinkSync(directory);
  await machine.removeGroup(0);
});

test('a group can be removed while its checkpoint is copied, without affecting the next group with the same index', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 5);
  machine.lockCheckpointState(0, 5);
  const copied = machine.getCheckpointState(0);
  await Promise.all([
    expect(copied).rejects.toMatchObject({ code: 'STORAGE_CLOSED' }),
    machine.removeGroup(0),
  ]);
  machine.unlockCheckpointState(0);
  expect(readdirSync(directory)).toEqual([]);
  expect(bench.open(directory).getCheckpointInstanceId(0)).toBe(0);
});
