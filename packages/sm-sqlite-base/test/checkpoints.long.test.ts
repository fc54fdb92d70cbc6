/** Databases are copied while operations go on, and are replaced by such copies, completely or not at all. */

import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { EXECUTED_BEFORE, GaiosError, type CheckpointFiles } from '@gaios/sm-base';
import Database from 'better-sqlite3';
import { builtProgram } from '../../../test/support/built-program.ts';
import {
  addMany,
  at,
  Bench,
  bytes,
  failureOf,
  FIRST_STEPS,
  machineFolder,
  type Numbers,
} from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

/** Makes a checkpoint and keeps its files, like a node does. */
const checkpointOf = async (machine: Numbers, meanwhile?: () => void): Promise<Required<CheckpointFiles>> => {
  // Each instance has one operation here.
  machine.lockCheckpointState(0, machine.count());
  try {
    const making = machine.getCheckpointState(0);
    meanwhile?.();
    const { directory: made, files, instanceId = -1 } = await making;
    const directory = bench.folder();
    for (const file of files) cpSync(join(made, file), join(directory, file));
    return { directory, files, instanceId };
  } finally {
    machine.unlockCheckpointState(0);
  }
};

const fill = (machine: Numbers, from: number, to: number): void => {
  const text = 'x'.repeat(60);
  for (let instanceId = from; instanceId <= to; instanceId += 100) {
    const contexts = Array.from({ length: 100 }, (_, i) => at(instanceId + i));
    machine.executeBatch(
      contexts.map((context) => bytes(`add ${text}-${context.instanceId} 1`)),
      contexts,
    );
  }
};

test('a copy without a pin has the state and the instance of its start, and the following log leads to the same state', async () => {
  const directory = bench.folder();
  const donor = bench.open(directory, undefined, { backupSliceBytes: 4096 });
  fill(donor, 1, 3000);
  let next = 3001;
  let going = true;
  const write = (): void => {
    if (!going) return;
    addMany(donor, next, next++);
    setImmediate(write);
  };
  const state = await checkpointOf(donor, () => setImmediate(write));
  going = false;
  const { instanceId } = state;
  expect(instanceId).toBe(3000);
  expect(next).toBeGreaterThan(3010);
  const last = donor.count();
  const heir = bench.open();
  addMany(heir, 1, 5);
  await heir.loadCheckpointState(0, state.directory, state.files, instanceId);
  expect(heir.getCheckpointInstanceId(0)).toBe(instanceId);
  heir.applied = 0;
  addMany(heir, instanceId + 1, last);
  expect(heir.applied).toBe(last - instanceId);
  expect(heir.stateHash(0)).toEqual(donor.stateHash(0));
});

test('a load tells of its progress, and keeps the old state if it is aborted', async () => {
  const donor = bench.open();
  addMany(donor, 1, 10);
  const { directory, files, instanceId } = await checkpointOf(donor);
  const heir = bench.open();
  const load = (pause) => heir.loadCheckpointState(0, directory, files, instanceId, { pause });
  await expect(load(() => Promise.reject(new GaiosError('ABORTED')))).rejects.toMatchObject({
    code: 'ABORTED',
  });
  expect(heir.count()).toBe(0);
  let pauses = 0;
  await load(() => void pauses++);
  expect(pauses).toBeGreaterThanOrEqual(3);
  expect(heir.count()).toBe(10);
});

test('a copy without further operations has the instance of the lock', async () => {
  const donor = bench.open();
  addMany(donor, 1, 10);
  donor.lockCheckpointState(0, 500);
  const { instanceId } = await checkpointOf(donor);
  expect(instanceId).toBe(500);
});

test('a copy made within an instance has the previous instance, and the rest comes from the log', async () => {
  const donor = bench.open();
  addMany(donor, 1, 4);
  donor.executeBatch([bytes('add p 1'), bytes('add p 2')], [at(5, 0), at(5, 1)]);
  donor.lockCheckpointState(0, 4);
  const { directory, files, instanceId = -1 } = await donor.getCheckpointState(0);
  expect(instanceId).toBe(4);
  expect(donor.execute(bytes('add p 4'), at(5, 2))).toBe(7);
  const heir = bench.open();
  await heir.loadCheckpointState(0, directory, files, instanceId);
  donor.unlockCheckpointState(0);
  const values = ['add p 1', 'add p 2', 'add p 4'].map(bytes);
  expect(heir.executeBatch(values, [at(5, 0), at(5, 1), at(5, 2)])).toEqual([
    EXECUTED_BEFORE,
    EXECUTED_BEFORE,
    7,
  ]);
  expect(heir.stateHash(0)).toEqual(donor.stateHash(0));
});

test('copies differ only in the changed pages and a few others', async () => {
  const donor = bench.open();
  fill(donor, 1, 20_000);
  const before = await checkpointOf(donor);
  const rows = 50;
  for (let row = 1; row <= rows; row++) {
    donor.execute(bytes(`add ${'x'.repeat(60)}-${row * 397} 1`), at(20_000 + row));
  }
  const after = await checkpointOf(donor);
  const [a, b] = [before, after].map(({ directory, files }) => readFileSync(join(directory, files[0] ?? '')));
  if (a === undefined || b === undefined) throw new Error('no copies');
  let differ = 0;
  for (let from = 0; from < b.length; from += 4096) {
    if (!a.subarray(from, from + 4096).equals(b.subarray(from, from + 4096))) differ++;
  }
  expect(b.length).toBeGreaterThan(2 ** 20);
  // A page for each row, the page with the position, and one or two of the table `done`.
  expect(differ).toBeLessThanOrEqual(rows + 5);
  expect(differ).toBeGreaterThan(rows / 2);
});

test('a copy is removed when it is unlocked, and the remains of a crash when the state machine is opened', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 10);
  await checkpointOf(machine);
  // The next copy waits for the removal.
  await checkpointOf(machine);
  machine.close();
  const folder = machineFolder(directory);
  mkdirSync(join(folder, 'copy'), { recursive: true });
  writeFileSync(join(folder, 'copy', 'state.db'), 'half');
  writeFileSync(join(folder, 'incoming.db'), 'half');
  writeFileSync(join(folder, 'incoming.db-wal'), 'half');
  expect(bench.open(directory).count()).toBe(10);
  expect(readdirSync(folder).filter((name) => !name.startsWith('state-1.db'))).toEqual([]);
});

test('only one copy is made at a time, and a failed copy leaves nothing', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 10);
  machine.lockCheckpointState(0, 10);
  const making = machine.getCheckpointState(0);
  expect((await failureOf(() => machine.getCheckpointState(0))).code).toBe('INVALID_ARGUMENT');
  await making;
  machine.unlockCheckpointState(0);
  // The database is closed before the first page is copied.
  const cut = failureOf(() => machine.getCheckpointState(0));
  machine.close();
  expect((await cut).code).toMatch(/^STORAGE_/);
  const again = bench.open(directory);
  expect((await checkpointOf(again)).instanceId).toBe(10);
});

test('if a copy cannot be written, it rejects, and the state machine continues', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 10);
  // The database stays open when its folder is renamed.
  const folder = machineFolder(directory);
  renameSync(folder, `${folder}-away`);
  writeFileSync(folder, 'no folder');
  machine.lockCheckpointState(0, 10);
  const failure = await failureOf(() => machine.getCheckpointState(0));
  machine.unlockCheckpointState(0);
  expect(failure.code).toBe('STORAGE_IO');
  expect(failure.facts).toMatchObject({ groupIdx: 0, smId: 7 });
  addMany(machine, 11, 12);
  rmSync(folder);
  renameSync(`${folder}-away`, folder);
  expect((await checkpointOf(machine)).instanceId).toBe(12);
});

const changed = (state: CheckpointFiles, sql: string): void => {
  const database = new Database(join(state.directory, 'state.db'));
  database.pragma('journal_mode = delete');
  database.exec(sql);
  database.close();
};

test.each<
  readonly [string, string, string | undefined, (state: CheckpointFiles) => Partial<CheckpointFiles> | void]
>([
  ['no file', 'MACHINE_CHECKPOINT_REFUSED', 'files', () => ({ files: [] })],
  ['another name', 'MACHINE_CHECKPOINT_REFUSED', 'files', () => ({ files: ['../state.db'] })],
  ['one file too many', 'MACHINE_CHECKPOINT_REFUSED', 'files', () => ({ files: ['state.db', 'more'] })],
  [
    'a symbolic link',
    'MACHINE_CHECKPOINT_REFUSED',
    'files',
    ({ directory }) => {
      renameSync(join(directory, 'state.db'), join(directory, 'elsewhere'));
      symlinkSync(join(directory, 'elsewhere'), join(directory, 'state.db'));
    },
  ],
  ['another instance', 'MACHINE_CHECKPOINT_REFUSED', 'instance', () => ({ instanceId: 199 })],
  [
    'a damaged page',
    'MACHINE_CHECKPOINT_REFUSED',
    'damaged',
    ({ directory }) => {
      const file = join(directory, 'state.db');
      const content = readFileSync(file);
      content.fill(0xff, 4 * 4096, 5 * 4096);
      writeFileSync(file, content);
    },
  ],
  [
    'half a file',
    'MACHINE_CHECKPOINT_REFUSED',
    'damaged',
    ({ directory }) => {
      const file = join(directory, 'state.db');
      const content = readFileSync(file);
      writeFileSync(file, content.subarray(0, 4096 * Math.floor(content.length / 8192)));
    },
  ],
  [
    'a file that is not a database',
    'MACHINE_CHECKPOINT_REFUSED',
    'damaged',
    ({ directory }) => writeFileSync(join(directory, 'state.db'), Buffer.alloc(8192, 'x')),
  ],
  [
    'another application',
    'MACHINE_DATABASE_FOREIGN',
    undefined,
    (state) => changed(state, 'PRAGMA application_id = 9'),
  ],
  [
    'another machine',
    'MACHINE_DATABASE_FOREIGN',
    undefined,
    (state) => changed(state, 'UPDATE gaios_machine SET sm_id = 9'),
  ],
  [
    'a newer schema',
    'MACHINE_DATABASE_NEWER',
    undefined,
    (state) => changed(state, 'PRAGMA user_version = 3'),
  ],
  [
    'an empty file',
    'MACHINE_DATABASE_FOREIGN',
    undefined,
    ({ directory }) => writeFileSync(join(directory, 'state.db'), ''),
  ],
  ['a missing folder', 'STORAGE_IO', undefined, () => ({ directory: '/nonexistent/gaios' })],
])('a checkpoint with %s is refused, and the old state stays in use', async (_what, code, reason, spoil) => {
  const donor = bench.open();
  fill(donor, 1, 200);
  const state = await checkpointOf(donor);
  expect(state.instanceId).toBe(200);
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 20);
  const { directory: from, files, instanceId } = { ...state, ...spoil(state) };
  const failure = await failureOf(() => machine.loadCheckpointState(0, from, files, instanceId));
  expect(failure.code).toBe(code);
  expect(failure.facts['reason']).toBe(reason);
  expect(failure.facts).toMatchObject({ groupIdx: 0, smId: 7 });
  expect(readdirSync(machineFolder(directory)).filter((name) => !name.startsWith('state-1.db'))).toEqual([]);
  addMany(machine, 21, 25);
  expect(machine.count()).toBe(25);
  machine.close();
  expect(bench.open(directory).count()).toBe(25);
});

test('a checkpoint with an older schema is migrated', async () => {
  const donor = bench.open();
  addMany(donor, 1, 30);
  const state = await checkpointOf(donor);
  const heir = bench.open(bench.folder(), [...FIRST_STEPS, 'CREATE TABLE more (x)']);
  await heir.loadCheckpointState(0, state.directory, state.files, state.instanceId);
  expect(heir.count()).toBe(30);
});

test('a checkpoint is not installed if the disk becomes full during its migration', async () => {
  const donor = bench.open();
  fill(donor, 1, 2000);
  const { directory, files, instanceId } = await checkpointOf(donor);
  const numbers = await builtProgram(new URL('support/numbers.ts', import.meta.url));
  // The limit for file sizes leaves room for the new table in the write-ahead log, but not in the database.
  const script = `
    const { FIRST_STEPS, Numbers } = await import(${JSON.stringify(numbers)});
    const steps = [...FIRST_STEPS, 'CREATE TABLE more AS SELECT zeroblob(300000) AS blob'];
    const heir = new Numbers({ directory: ${JSON.stringify(bench.folder())} }, steps);
    const load = () => heir.loadCheckpointState(0, ...${JSON.stringify([directory, files, instanceId])});
    const outcome = await load().then(() => 'loaded', ({ facts }) => facts.cause);
    console.log(outcome, heir.count());`;
  const argv = ['--input-type=module', '--eval', script];
  const shell = `trap '' XFSZ; ulimit -f 800; exec "$0" "$@"`;
  const output = execFileSync('/bin/sh', ['-c', shell, process.execPath, ...argv], { encoding: 'utf8' });
  expect(output).toMatch(/^SQLITE_(FULL|IOERR_WRITE) 0$/m);
});

test('a crash at any step of a replacement leaves the old or the new state', async () => {
  const donor = bench.open();
  addMany(donor, 1, 60);
  const state = await checkpointOf(donor);
  const directory = bench.folder();
  const machine = bench.open(directory);
  addMany(machine, 1, 20);
  // Copy the files while the database is open, as they are after a crash.
  const before = bench.folder();
  cpSync(machineFolder(directory), machineFolder(before), { recursive: true });
  await machine.loadCheckpointState(0, state.directory, state.files, state.instanceId);
  machine.close();
  expect(readdirSync(machineFolder(directory))).toEqual(['state-2.db']);
  const file = join(machineFolder(directory), 'state-2.db');

  const afterCrash = (name: string): number => {
    const crashed = bench.folder();
    cpSync(machineFolder(before), machineFolder(crashed), { recursive: true });
    cpSync(file, join(machineFolder(crashed), name));
    const found = bench.open(crashed);
    const count = found.count();
    addMany(found, count + 1, 70);
    expect(found.count()).toBe(70);
    const others = readdirSync(machineFolder(crashed)).filter(
      (each) => !/^state-\d\.db(?:-wal)?$/.test(each),
    );
    expect(others).toEqual([]);
    found.close();
    return count;
  };
  expect(afterCrash('incoming.db')).toBe(20);
  expect(afterCrash('state-2.db')).toBe(60);
  expect(existsSync(join(machineFolder(before), 'state-1.db-wal'))).toBe(true);
});
