/** Hosts whose writes are short, whose temp folder is read-only, or which are out of descriptors for a moment. */

import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { MachineFolder } from '../src/database/folder.ts';
import { SqliteStateMachine, type MachineDatabase } from '../src/index.ts';
import { addMany, at, Bench, bytes, failureOf } from './support/numbers.ts';

const bench = new Bench();
afterEach(() => {
  jest.restoreAllMocks();
  bench.end();
});

type Write = (buffer: Uint8Array, offset: number, length: number, position: number) => Promise<unknown>;

/** Each write through a file handle takes at most this many of the bytes. */
const shortenWrites = async (taken: (length: number) => number): Promise<void> => {
  const handle = await open(process.execPath);
  const prototype = Object.getPrototypeOf(handle) as { write: Write };
  await handle.close();
  const { write } = prototype;
  jest.spyOn(prototype, 'write').mockImplementation(function (
    this: unknown,
    buffer,
    offset,
    length,
    position,
  ) {
    return write.call(this, buffer, offset, taken(length), position);
  });
};

const pinnedCopy = async (): Promise<Buffer> => {
  const machine = bench.open();
  addMany(machine, 1, 300);
  machine.pinCheckpointState(0, 300);
  const { directory, files } = await machine.getCheckpointState(0);
  return readFileSync(join(directory, ...files));
};

test('short writes change nothing in a copy', async () => {
  const whole = await pinnedCopy();
  await shortenWrites((length) => Math.ceil(length / 2));
  expect((await pinnedCopy()).equals(whole)).toBe(true);
});

test('a write that takes nothing fails the copy', async () => {
  await shortenWrites(() => 0);
  expect(await failureOf(pinnedCopy)).toMatchObject({ code: 'STORAGE_IO' });
});

/** SQLite removes the name of a temporary file at once, but keeps it open. Only Linux shows that. */
const temporaryFiles = (): string[] =>
  (existsSync('/proc/self/fd') ? readdirSync('/proc/self/fd') : [])
    .map((name) => `/proc/self/fd/${name}`)
    .flatMap((path) => (existsSync(path) ? [readlinkSync(path)] : []))
    .filter((target) => target.includes('etilqs_'));

test('a large update opens no temporary file', () => {
  class Sql extends SqliteStateMachine<string[]> {
    readonly smId = 1;
    readonly migrations = ['CREATE TABLE rows (id INTEGER PRIMARY KEY, text TEXT NOT NULL UNIQUE)'];
    protected apply(database: MachineDatabase, value: Uint8Array): string[] {
      database.exec(Buffer.from(value).toString());
      return temporaryFiles();
    }
  }
  const before = temporaryFiles();
  const machine = bench.keep(new Sql({ directory: bench.folder() }));
  const fill = `WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT 5000)
    INSERT INTO rows SELECT id, printf('%200d', id) FROM n`;
  expect(machine.execute(bytes(fill), at(1))).toEqual(before);
  expect(machine.execute(bytes("UPDATE rows SET text = text || 'x'"), at(2))).toEqual(before);
});

test('an opening that runs out of descriptors leaves the database unlocked', async () => {
  const machine = bench.open();
  jest.spyOn(MachineFolder.prototype, 'removeLeftovers').mockImplementationOnce(() => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
  });
  expect(await failureOf(() => machine.getCheckpointInstanceId(0))).toMatchObject({ code: 'STORAGE_IO' });
  expect(machine.getCheckpointInstanceId(0)).toBe(0);
});
