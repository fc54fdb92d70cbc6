/**
 * An error of the disk fails the operation even if `apply` catches all errors, for example because of a UNIQUE
 * constraint.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { SqliteStateMachine, type MachineDatabase } from '../src/index.ts';
import { DatabaseFile } from '../src/database/database-file.ts';
import { at, bytes } from './support/numbers.ts';

const folders: string[] = [];
const folder = (): string => {
  const made = mkdtempSync(join(tmpdir(), 'gaios-full-'));
  folders.push(made);
  return made;
};
afterEach(() => {
  jest.restoreAllMocks();
  for (const each of folders.splice(0)) rmSync(each, { recursive: true, force: true });
});

class Names extends SqliteStateMachine<string | number> {
  readonly smId = 9;
  readonly migrations = [
    'CREATE TABLE names (name TEXT PRIMARY KEY) STRICT',
    'CREATE TABLE calls (count INTEGER NOT NULL) STRICT',
    'INSERT INTO calls VALUES (0)',
  ];
  sql = 'INSERT INTO names VALUES (?)';

  protected override apply(database: MachineDatabase, value: Uint8Array): string | number {
    const name = Buffer.from(value).toString();
    if (name === 'count') {
      database.run('UPDATE calls SET count = count + 1');
      return Number(database.value('SELECT count FROM calls'));
    }
    try {
      database.run(this.sql, ...(this.sql.includes('), (') ? [name, `${name}!`] : [name]));
      return 'taken';
    } catch {
      // This is a result, since it would be the same on every replica.
      return 'somebody has that name';
    }
  }

  look(sql: string): unknown {
    return this.read(0, (database) => database.value(sql));
  }
}

const LONG = 'x'.repeat(200_000);

test('operations after one that failed on a full disk are not executed again with each attempt', () => {
  const directory = folder();
  const full = new Names({ directory, databaseBytesMax: 100_000 });
  const values = ['count', LONG, 'count'].map(bytes);
  const contexts = [at(1, 0), at(1, 1), at(1, 2)];
  // Retries until there is room, like the executor does.
  for (let attempt = 0; attempt < 5; attempt++)
    expect(() => full.executeBatch(values, contexts)).toThrow('full');
  full.close();
  const roomy = new Names({ directory });
  const results = roomy.executeBatch(values, contexts);
  roomy.close();
  expect(results).toEqual([1, 'taken', 2]);
});

test('an operation that fails on a full disk is retried, and has no other result than on other replicas', () => {
  const full = new Names({ directory: folder(), databaseBytesMax: 100_000 });
  full.sql = 'INSERT INTO names VALUES (?), (?)';
  expect(() => full.execute(bytes(LONG), at(1))).toThrow(expect.objectContaining({ code: 'STORAGE_FULL' }));
  full.close();
});

test('if the disk fails after the commit while the file is pinned, the operation is not executed again', () => {
  const machine = new Names({ directory: folder() });
  machine.execute(bytes('count'), at(1));
  machine.pinCheckpointState(0, 1);
  jest.spyOn(DatabaseFile.prototype, 'committed').mockImplementationOnce(() => {
    throw Object.assign(new Error('EIO: i/o error, stat'), { code: 'EIO' });
  });
  expect(() => machine.execute(bytes('count'), at(2))).toThrow('EIO');
  machine.execute(bytes('count'), at(2));
  expect(machine.look('SELECT count FROM calls')).toBe(2);
  machine.close();
});
