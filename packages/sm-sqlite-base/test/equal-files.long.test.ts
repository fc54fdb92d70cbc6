/**
 * The file of a checkpoint depends only on the executed operations, since replicas compare their files byte by byte.
 */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import type { CheckpointFiles } from '@gaios/sm-base';
import { SqliteStateMachine, type MachineDatabase, type Migration } from '../src/index.ts';
import { at, Bench, bytes } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => bench.end());

const PAGE_BYTES = 4096;
const OPERATIONS = 3000;
const IN_INSTANCE = 7;
const INSTANCES = Math.ceil(OPERATIONS / IN_INSTANCE);

/** Inserts and deletes rows of all lengths, so that pages are freed and reused. */
class Blobs extends SqliteStateMachine<number> {
  readonly smId = 7;
  readonly migrations: readonly Migration[] = [
    'CREATE TABLE blobs (id INTEGER PRIMARY KEY, blob BLOB)',
    'CREATE INDEX by_blob ON blobs (blob)',
  ];
  /** The number of operations that still have to throw. */
  failures = 0;

  protected override apply(database: MachineDatabase, value: Uint8Array): number {
    const [id = 0, length = 0] = Buffer.from(value).toString().split(' ').map(Number);
    const { changes } =
      length > 0
        ? database.run('INSERT OR REPLACE INTO blobs VALUES (?, ?)', id, Buffer.alloc(length, `${id}`))
        : database.run('DELETE FROM blobs WHERE id BETWEEN ? AND ?', id, id + 15);
    if (this.failures > 0 && this.failures-- > 0) throw new Error('as it was told');
    return changes;
  }
}

/** The operations are the same for all state machines. Every third one deletes rows. */
const operation = (index: number): Uint8Array =>
  bytes(`${(index * 7919) % 300} ${index % 3 === 0 ? 0 : (index * 104_729) % 9000}`);

const open = (directory = bench.folder()): Blobs => bench.keep(new Blobs({ directory }));

/** Executes the operations from `from` to `to`, with `batch` of them in each transaction. */
const execute = (machine: Blobs, from: number, to: number, batch: number): void => {
  for (let first = from; first < to; first += batch) {
    const indexes = Array.from({ length: Math.min(batch, to - first) }, (_, i) => first + i);
    machine.executeBatch(
      indexes.map(operation),
      indexes.map((index) => at(1 + Math.floor(index / IN_INSTANCE), index % IN_INSTANCE)),
    );
  }
};

const checkpointOf = async (
  machine: Blobs,
  { executedUpTo = INSTANCES, isPinned = true } = {},
): Promise<Required<CheckpointFiles>> => {
  if (isPinned) machine.pinCheckpointState(0, executedUpTo);
  machine.lockCheckpointState(0, executedUpTo);
  const { directory: made, files, instanceId = -1 } = await machine.getCheckpointState(0);
  const directory = bench.folder();
  for (const file of files) cpSync(join(made, file), join(directory, file));
  machine.unlockCheckpointState(0);
  return { directory, files, instanceId };
};

const contentOf = ({ directory }: CheckpointFiles): Buffer => readFileSync(join(directory, 'state.db'));

/** Returns the numbers of the pages that differ, from 1. */
const differing = (a: Buffer, b: Buffer): number[] => {
  const pages = Array.from({ length: Math.max(a.length, b.length) / PAGE_BYTES }, (_, page) => page);
  const of = (file: Buffer, page: number): Buffer =>
    file.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
  return pages.filter((page) => !of(a, page).equals(of(b, page))).map((page) => page + 1);
};

let steadyFile: Buffer | undefined;

const steady = async (): Promise<Buffer> => {
  if (steadyFile !== undefined) return steadyFile;
  const machine = open();
  execute(machine, 0, OPERATIONS, 1);
  return (steadyFile = contentOf(await checkpointOf(machine)));
};

test('the file is the same after restarts', async () => {
  const directory = bench.folder();
  for (let from = 0; from < OPERATIONS; from += 500) {
    const machine = open(directory);
    execute(machine, from, from + 500, 1);
    machine.close();
  }
  expect(differing(contentOf(await checkpointOf(open(directory))), await steady())).toEqual([]);
});

test('the file is the same after execution in other batches, one of which has failed at first', async () => {
  const expected = await steady();
  // The comparison includes free pages.
  expect(expected.readUInt32BE(36)).toBeGreaterThan(10);
  for (const batch of [10, 333, OPERATIONS]) {
    const machine = open();
    machine.failures = 1;
    expect(() => execute(machine, 0, OPERATIONS, batch)).toThrow('as it was told');
    execute(machine, 0, OPERATIONS, batch);
    expect(differing(contentOf(await checkpointOf(machine)), expected)).toEqual([]);
  }
});

test.each([true, false])(
  'the file is the same after loading a checkpoint of another replica (pinned: %s)',
  async (isPinned) => {
    const half = 210 * IN_INSTANCE;
    const donor = open();
    execute(donor, 0, half, 20);
    const state = await checkpointOf(donor, { executedUpTo: 210, isPinned });
    const heir = open();
    await heir.loadCheckpointState(0, state.directory, state.files, state.instanceId);
    execute(heir, half, OPERATIONS, 50);
    expect(differing(contentOf(await checkpointOf(heir, { isPinned })), await steady())).toEqual([]);
  },
);

test('the header does not contain the version of SQLite', async () => {
  const file = await steady();
  expect([24, 40, 92, 96].map((field) => file.readUInt32BE(field))).toEqual([1, 1, 1, 1]);
});
