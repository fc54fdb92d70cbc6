/** Copies of a pinned database file have the pinned state, however much is executed in the meantime. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from '@jest/globals';
import type { CheckpointFiles } from '@gaios/sm-base';
import { addMany, at, Bench, bytes, machineFolder, type Numbers } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

const FILLED = 3000;
const TEXT = 'x'.repeat(500);

const fill = (machine: Numbers): void => {
  for (let from = 1; from <= FILLED; from += 100) {
    const contexts = Array.from({ length: 100 }, (_, i) => at(from + i));
    machine.executeBatch(
      contexts.map((context) => bytes(`add ${TEXT}-${context.instanceId} 1`)),
      contexts,
    );
  }
};

/** Executes operations until `work` has finished. Returns its result and the last instance. */
const under = async <T>(machine: Numbers, from: number, work: () => Promise<T>): Promise<[T, number]> => {
  const during = { last: from, isOver: false };
  const execute = (): void => {
    if (during.isOver) return;
    during.last++;
    machine.execute(bytes(`add ${TEXT}-${during.last} 1`), at(during.last));
    setImmediate(execute);
  };
  execute();
  try {
    return [await work(), during.last];
  } finally {
    during.isOver = true;
  }
};

const kept = ({ directory, files, instanceId = -1 }: CheckpointFiles): Required<CheckpointFiles> => {
  const to = bench.folder();
  for (const file of files) cpSync(join(directory, file), join(to, file));
  return { directory: to, files, instanceId };
};

const walBytes = (directory: string): number =>
  statSync(join(machineFolder(directory), 'state-1.db-wal')).size;

test('a copy has the pinned state, and the following log leads to the same state', async () => {
  const directory = bench.folder();
  const donor = bench.open(directory);
  fill(donor);
  const hash = donor.stateHash(0);
  donor.pinCheckpointState(0, FILLED + 5);
  // This operation is between the pin and the copy.
  donor.execute(bytes('add key 1'), at(FILLED + 6));
  donor.lockCheckpointState(0, FILLED + 5);
  const [made, last] = await under(donor, FILLED + 6, async () => donor.getCheckpointState(0));
  const state = kept(made);
  donor.unlockCheckpointState(0);
  expect(state.instanceId).toBe(FILLED + 5);
  expect(last).toBeGreaterThan(FILLED + 6);
  const heir = bench.open();
  await heir.loadCheckpointState(0, state.directory, state.files, state.instanceId);
  expect(heir.stateHash(0)).toEqual(hash);
  heir.execute(bytes('add key 1'), at(FILLED + 6));
  for (let next = FILLED + 7; next <= last; next++) {
    heir.execute(bytes(`add ${TEXT}-${next} 1`), at(next));
  }
  expect(heir.stateHash(0)).toEqual(donor.stateHash(0));
});

test('the write-ahead log is moved into the file again after a copy, and after an unused pin', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory, undefined, { walBytesMax: 64 * 1024 });
  fill(machine);
  const copied: number[] = [];
  for (const isCopied of [true, false]) {
    const executed = machine.getCheckpointInstanceId(0) + 1;
    machine.pinCheckpointState(0, executed);
    expect(walBytes(directory)).toBe(0);
    const many = (from: number): void => {
      for (let next = from; next < from + 200; next++) {
        machine.execute(bytes(`add ${TEXT}-${next} 1`), at(next));
      }
    };
    many(executed + 1);
    const grown = walBytes(directory);
    expect(grown).toBeGreaterThan(256 * 1024);
    if (isCopied) copied.push((await machine.getCheckpointState(0)).instanceId ?? -1);
    machine.unlockCheckpointState(0);
    many(executed + 201);
    // The log was moved into the file, truncated, and started again.
    expect(walBytes(directory)).toBeLessThan(grown);
  }
  expect(copied).toEqual([FILLED]);
});

test('under any load, the copy has the bytes of one at rest, and the write-ahead log keeps its bound', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory, undefined, { pinnedWalBytesMax: 65_536, backupSliceBytes: 10_000 });
  const copy = async (): Promise<Buffer> =>
    readFileSync(join((await machine.getCheckpointState(0)).directory, 'state.db'));
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  const atRest = await copy();
  machine.unlockCheckpointState(0);

  machine.pinCheckpointState(0, FILLED);
  addMany(machine, FILLED + 1, FILLED + 200);
  expect(walBytes(directory)).toBeLessThanOrEqual(65_536);
  const [underLoad] = await under(machine, FILLED + 200, copy);
  expect(underLoad.equals(atRest)).toBe(true);
});

test('a second pin is taken while the first one is copied', async () => {
  const machine = bench.open();
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  const first = machine.getCheckpointState(0);
  addMany(machine, FILLED + 1, FILLED + 10);
  machine.pinCheckpointState(0, FILLED + 10);
  addMany(machine, FILLED + 11, FILLED + 20);
  // The first copy is no longer needed, but is complete nevertheless.
  expect((await first).instanceId).toBe(FILLED);
  // This removes only the first copy, and keeps the second pin.
  machine.unlockCheckpointState(0);
  expect((await machine.getCheckpointState(0)).instanceId).toBe(FILLED + 10);
  machine.unlockCheckpointState(0);
});

test('the latest pin outlasts the ends of two checkpoints that were given up', async () => {
  const machine = bench.open();
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  await machine.getCheckpointState(0);
  machine.pinCheckpointState(0, FILLED + 1);
  machine.unlockCheckpointState(0);
  machine.pinCheckpointState(0, FILLED + 2);
  const hash = machine.stateHash(0);
  machine.execute(bytes('add key 1'), at(FILLED + 3));
  machine.unlockCheckpointState(0);
  const state = kept(await machine.getCheckpointState(0));
  machine.unlockCheckpointState(0);
  const heir = bench.open();
  await heir.loadCheckpointState(0, state.directory, state.files, state.instanceId);
  expect([state.instanceId, heir.stateHash(0)]).toEqual([FILLED + 2, hash]);
});

test('without its pin, a state with a part of the next instance does not pass for the pinned one', async () => {
  const machine = bench.open();
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  await machine.getCheckpointState(0);
  machine.execute(bytes('add key 1'), at(FILLED + 1));
  await expect(machine.getCheckpointState(0)).rejects.toThrow('could not be kept');
  machine.execute(bytes('add key 1'), at(FILLED + 2));
  expect((await machine.getCheckpointState(0)).instanceId).toBe(FILLED + 1);
  machine.unlockCheckpointState(0);
});

test('releasing a pin does not affect the copy of an earlier one', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory, undefined, { walBytesMax: 64 * 1024 });
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  const first = machine.getCheckpointState(0);
  const copy = join(machineFolder(directory), 'copy', 'state.db');
  // Wait until the copy has removed older files: removing these twice would be harmless.
  while (!existsSync(copy)) await new Promise(setImmediate);
  machine.pinCheckpointState(0, FILLED);
  machine.unlockCheckpointState(0);
  const state = kept(await first);
  expect(state.instanceId).toBe(FILLED);
  machine.unlockCheckpointState(0);
  addMany(machine, FILLED + 1, FILLED + 1000);
  // The file is no longer pinned.
  expect(walBytes(directory)).toBeLessThan(512 * 1024);
});

test('the database is still locked after a copy', async () => {
  const directory = bench.folder();
  const machine = bench.open(directory);
  fill(machine);
  machine.pinCheckpointState(0, FILLED);
  await machine.getCheckpointState(0);
  machine.unlockCheckpointState(0);
  const path = join(machineFolder(directory), 'state-1.db');
  // Only another process is subject to the locks.
  const script = `
    const Database = require('better-sqlite3');
    try {
      new Database(${JSON.stringify(path)}, { timeout: 0 }).prepare('SELECT count(*) FROM done').get();
      process.stdout.write('opened');
    } catch (error) {
      process.stdout.write(error.code);
    }`;
  const cwd = fileURLToPath(new URL('..', import.meta.url));
  expect(execFileSync(process.execPath, ['-e', script], { cwd }).toString()).toBe('SQLITE_BUSY');
});
