/** An INTEGER keeps its digits, except in the operations that a release has executed with rounded ones. */

import { afterEach, expect, test } from '@jest/globals';
import { contextOf } from '@gaios/sm-base/internal';
import { SqliteStateMachine } from '../src/index.ts';
import { Bench, bytes } from '../../../sm-sqlite-base/test/support/numbers.ts';
import { StrictLog } from './support/strict-log.ts';

const bench = new Bench();
afterEach(() => bench.end());

const TABLE = 'CREATE TABLE users (id INTEGER PRIMARY KEY, age INTEGER, photo BLOB) STRICT';
const ID = 2n ** 53n + 1n;

class Users extends SqliteStateMachine {
  smId = 1;
  migrations = [TABLE];
  body;
  apply(database) {
    return this.body(database, (sql) => this.look(sql));
  }
  look(sql) {
    return this.read(0, (database) => database.value(sql));
  }
}

test.each([
  [1, Number(ID)],
  [2, ID],
])('an operation of cluster version %d reads a large id as %s', (clusterVersion, id) => {
  const users = bench.keep(new Users({ directory: bench.folder() }));
  users.body = (database, look) => [
    database.run('INSERT INTO users VALUES (?, 7, NULL)', ID).lastInsertRowid,
    database.value('SELECT id FROM users'),
    { ...database.get('UPDATE users SET age = age + 1 RETURNING id, age') },
    look('SELECT id FROM users'),
  ];
  const context = contextOf(0, { instanceId: 1, batchIndex: 0, nowMs: 1, clusterVersion });
  expect(users.execute(bytes(''), context)).toEqual([id, id, { id, age: 8 }, id]);
  expect([users.look('SELECT id FROM users'), users.look('SELECT age FROM users')]).toEqual([ID, 8]);
});

test('commands and views get a bigint only for an INTEGER that a number cannot hold', () => {
  const log = new StrictLog(bench, [[TABLE]]).upgrade(4);
  const ids = [-(2n ** 63n), -(2n ** 53n), -(2 ** 53) + 1, 2 ** 53 - 1, 2n ** 53n, ID, 2n ** 63n - 1n];
  for (const id of ids) log.call((database) => database.run("INSERT INTO users VALUES (?, 7, x'01')", id));
  const read = (database) => [
    database.all('SELECT id, age FROM users ORDER BY id'),
    database.array('SELECT id, 1e18, length(photo), NULL FROM users WHERE id = ?', ID),
  ];
  const expected = [ids.map((id) => ({ id, age: 7 })), [ID, 1e18, 1, null]];
  expect([log.call(read), log.view(read)]).toEqual([expected, expected]);
});

test('a step keeps the digits, with a version or without', () => {
  const seen = [];
  const step = (database) => void seen.push(database.value(`SELECT ${ID}`));
  class Migrated extends Users {
    static version = 2;
    migrations = [TABLE, step, { version: 2, step }];
    body = () => {};
  }
  const users = bench.keep(new Migrated({ directory: bench.folder() }));
  users.execute(bytes(''), contextOf(0, { instanceId: 1, batchIndex: 0, nowMs: 1, version: 2 }));
  expect(seen).toEqual([ID, ID]);
});

test.each([
  [1, Number(ID)],
  [2, ID],
  [3, ID],
  [undefined, ID],
])(
  'a plain step reads a large id in a checkpoint of cluster version %s as %s',
  async (clusterVersion, id) => {
    const old = bench.keep(new Users({ directory: bench.folder() }));
    old.body = (database) => database.run('INSERT INTO users VALUES (?, 7, NULL)', ID);
    old.execute(bytes(''), contextOf(0, { instanceId: 1, batchIndex: 0, nowMs: 1 }));
    const seen = [];
    class Migrated extends Users {
      migrations = [TABLE, (database) => void seen.push(database.value('SELECT id FROM users'))];
    }
    const users = bench.keep(new Migrated({ directory: bench.folder() }));
    old.lockCheckpointState(0, 1);
    const { directory, files } = await old.getCheckpointState(0);
    await users.loadCheckpointState(0, directory, files, 1, undefined, clusterVersion);
    old.unlockCheckpointState(0);
    expect(seen.at(-1)).toBe(id);
  },
);
