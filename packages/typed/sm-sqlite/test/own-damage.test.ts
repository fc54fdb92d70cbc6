/** Damage in what Gaios keeps in a database, what only looks like damage, and the end of an examination. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { encodeValue } from '@gaios/codec';
import { emptyHeader } from '@gaios/machine';
import { examinerOf } from '@gaios/sm-base/internal';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { examineTypedDatabase } from '../src/typed-database.ts';
import { SqliteMachine } from '../src/sqlite-machine.ts';
import { createStrictTables } from '../src/tables/sqlite-store.ts';

class Empty extends SqliteMachine {
  static smId = 1;
  migrations = [];
}

let directory, path, machine;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'gaios-own-'));
  path = join(directory, 'group-0-sm-1', 'state-1.db');
  const first = new Empty({ directory });
  first.getCheckpointInstanceId(0);
  first.close();
  machine = new Empty({ directory });
});
afterEach(() => {
  machine.close();
  rmSync(directory, { recursive: true });
});

const header = (format, value) =>
  `INSERT INTO gaios_header VALUES (0, ${format}, x'${Buffer.from(encodeValue(value)).toString('hex')}')`;

const examinerAfter = (sql) => {
  const raw = new Database(path);
  createStrictTables({ value: (query) => raw.prepare(query).get(), exec: (text) => raw.exec(text) });
  raw.exec(sql).close();
  return examinerOf(machine, 0);
};

test.each([
  ['impossible position', 'UPDATE gaios_machine SET instance_id = 64'],
  ['cannot be decoded', "INSERT INTO gaios_header VALUES (0, 1, x'ff')"],
  ['has no nowMs', header(1, { oowMs: 0 })],
  ['does not fit its revision', header(33, emptyHeader())],
  ['has no column used_ms', 'ALTER TABLE gaios_sessions RENAME used_ms TO tsed_ms'],
])('a database is set aside when it is opened: %s', (fault, sql) => {
  const { damage, keptIn } = examinerAfter(sql).open();
  expect(damage).toContain(path);
  expect(damage).toContain(fault);
  expect(keptIn).toMatch(/set-aside-1$/);
});

test('tables of a newer format are no damage', async () => {
  const examiner = examinerAfter(
    `${header(33, { revision: 32 })}; INSERT INTO gaios_rows VALUES ('', 0, 0, x'ff', x'ff')`,
  );
  expect(examiner.open()).toBeUndefined();
  expect(await examiner.examine()).toBeUndefined();
});

test.each([
  ['MACHINE_DATABASE_FOREIGN', 'PRAGMA application_id = 1'],
  ['MACHINE_DATABASE_NEWER', 'UPDATE gaios_machine SET format = 3'],
])('%s leaves the file as it is, and names it and a remedy', (code, sql) => {
  const examiner = examinerAfter(sql);
  const before = readFileSync(path);
  const message = expect.stringContaining(`${path} may be damaged: move the folder`);
  expect(() => examiner.open()).toThrow(expect.objectContaining({ code, message }));
  expect(readFileSync(path).equals(before)).toBe(true);
});

test('an examination that is given up ends its thread without `terminate`, which can crash the process', async () => {
  const terminate = jest.spyOn(Worker.prototype, 'terminate');
  const giveUp = new AbortController();
  const listen = jest.spyOn(giveUp.signal, 'addEventListener');
  const examined = examineTypedDatabase(path, { signal: giveUp.signal });
  while (listen.mock.calls.length === 0) await nextTurn();
  giveUp.abort();
  await expect(examined).rejects.toMatchObject({ name: 'AbortError' });
  expect(terminate).not.toHaveBeenCalled();
});

test('after a false alarm, SQLite no longer has the wrong page in its cache', async () => {
  const examiner = examinerAfter('CREATE TABLE last (x); INSERT INTO last VALUES (7)');
  const read = () => machine.read(0, (database) => database.value('SELECT x FROM last'));
  const intact = readFileSync(path);
  examiner.open();
  writeFileSync(path, Buffer.from(intact).fill(0, intact.length - 4096));
  expect(read).toThrow('malformed');
  writeFileSync(path, intact);
  expect(await examiner.examine()).toBeUndefined();
  expect(read()).toBe(7);
});

test('examinations that follow each other share a thread', async () => {
  const post = jest.spyOn(Worker.prototype, 'postMessage');
  post.mockClear();
  for (let count = 0; count < 3; count++) expect(await examineTypedDatabase(path)).toBeUndefined();
  const threads = post.mock.contexts.filter((_, at) => post.mock.calls[at][0] !== undefined);
  expect([threads.length, new Set(threads).size]).toEqual([3, 1]);
});
