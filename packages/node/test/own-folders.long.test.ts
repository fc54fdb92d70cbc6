/** A node deletes no folder only because its name looks like one of Gaios's. */

import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { SqliteStateMachine } from '@gaios/sm-sqlite';
import { Node } from 'gaios';
import { freePort } from '../../../test/support/ports.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';

afterEach(closeAll);

class List extends SqliteStateMachine {
  migrations = ['CREATE TABLE list (position INTEGER PRIMARY KEY) STRICT'];

  constructor(smId, directory) {
    super({ directory });
    this.smId = smId;
  }

  apply(database) {
    return database.run('INSERT INTO list DEFAULT VALUES').lastInsertRowid;
  }
}

const prepare = async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'gaios-folders-'));
  closesLater(() => rmSync(dataDir, { recursive: true, force: true }));
  const at = (path) => join(dataDir, path);
  const write = (path) => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), 'mine');
  };
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${await freePort()}` }];
  const warned = [];
  const run = async (directoriesOf) => {
    const node = await Node.run({
      nodeId: 1,
      nodes,
      dataDir,
      synchronous: 'off',
      logger: { log: (_level, _message, facts) => warned.push(...(facts?.paths ?? [])) },
      stateMachines: (groupIdx, _kind, life) =>
        directoriesOf(groupIdx, life).map((name, index) => {
          const list = new List(index + 1, at(`machines/${name}`));
          closesLater(() => list.close());
          return list;
        }),
    });
    closesLater(() => node.close());
    return node;
  };
  const missing = (paths) => paths.filter((path) => !existsSync(at(path)));
  return { at, write, warned, run, missing };
};

test('a purge deletes the states of groups that have ended, and names what it cannot judge', async () => {
  const { at, write, warned, run, missing } = await prepare();
  // The second machine's folder looks like that of an earlier incarnation of group 1.
  const node = await run((groupIdx, life) => [`${groupIdx}-${life}`, '1-0']);
  const create = async (groupIdx) => {
    await node.createGroup({ groupIdx, kind: '', members: [1] });
    await node.propose(groupIdx, Uint8Array.of(1), 2);
  };
  mkdirSync(at('machines/2-empty'));
  for (const groupIdx of [1, 2]) {
    await create(groupIdx);
    await node.destroyGroup(groupIdx);
    await until('its folder is gone', () => !existsSync(at(`machines/${groupIdx}-1`)));
  }
  await create(1);

  const dead = [
    '1-1/group-1-sm-1',
    '2-0/group-2-sm-7',
    '2-1/group-2-sm-7-set-aside-1',
    '1-1-set-aside-1798000000000/group-1-sm-1',
  ];
  for (const path of dead)
    cpSync(at('machines/0-0/group-0-sm-1'), at(`machines/${path}`), { recursive: true });
  const own = ['2-0/notes', '2-0/group-2-sm-8/notes', '3-4-set-aside-5/notes', '2024-01/notes'];
  for (const path of own) write(`machines/${path}`);

  const { unpurged } = await node.purge();
  expect(unpurged).toEqual(
    ['1-0/group-1-sm-2', '2-0/group-2-sm-8', '2-0/notes', '3-4-set-aside-5/notes'].map((path) => ({
      nodeId: 1,
      path: at(`machines/${path}`),
    })),
  );
  expect(warned).toEqual(unpurged.map(({ path }) => path));
  expect(readdirSync(at('machines')).toSorted()).toEqual([
    '0-0',
    '1-0',
    '1-2',
    '2-0',
    '2-empty',
    '2024-01',
    '3-4-set-aside-5',
  ]);
  expect(readdirSync(at('machines/2-0')).toSorted()).toEqual(['group-2-sm-8', 'notes']);
  const live = ['1-0/group-0-sm-2', '1-0/group-1-sm-2', '1-2/group-1-sm-1'];
  expect(missing([...own, ...live].map((path) => `machines/${path}`))).toEqual([]);
}, 90_000);

test("a start and a purge leave an operator's copies alone", async () => {
  const { write, run, missing } = await prepare();
  await (await run(() => [])).close();
  const own = [
    'set-aside-2024-01/notes',
    'checkpoints/set-aside-gid-7.bak/notes',
    'machines/lists/group-0-sm-1/state-1.db.bak',
    'machines/lists/group-0-sm-1/copy-of-monday/state-1.db',
  ];
  const ours = [
    'set-aside-0123abcd-1/gaios.db',
    'checkpoints/set-aside-gid-7/0/manifest',
    'machines/lists/group-0-sm-1/copy-rebuilt.db-wal',
    'machines/lists/group-0-sm-1/copy-on-write',
  ];
  for (const path of [...own, ...ours]) write(path);
  expect(await (await run(() => ['lists'])).purge()).toEqual({ nodeIds: [1] });
  expect(missing([...own, ...ours])).toEqual(ours);
}, 90_000);
