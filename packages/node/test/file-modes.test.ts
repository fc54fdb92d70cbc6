/** Other users of the computer cannot read the data. */

import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { Node } from '../src/index.ts';
import { SqliteStateMachine } from '@gaios/sm-sqlite';

const VALUE = 'a-private-number-4242';
let root;
beforeEach(() => chmodSync((root = mkdtempSync(join(tmpdir(), 'gaios-modes-'))), 0o755));
afterEach(() => rmSync(root, { recursive: true, force: true }));

class Cards extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE cards (number BLOB) STRICT'];
  apply(database, value) {
    return database.run('INSERT INTO cards VALUES (?)', value).changes;
  }
}

const modeOf = (name) => statSync(join(root, name)).mode & 0o777;
const isOpen = (name) => name === '.' || ((modeOf(name) & 0o005) !== 0 && isOpen(dirname(name)));
const all = () => readdirSync(root, { recursive: true, encoding: 'utf8' });
const withValue = () =>
  all().filter(
    (name) => statSync(join(root, name)).isFile() && readFileSync(join(root, name)).includes(VALUE),
  );

const store = async () => {
  const cards = new Cards({ directory: join(root, 'elsewhere') });
  const node = await Node.run({
    nodeId: 1,
    nodes: await localAddresses([1]),
    dataDir: join(root, 'data'),
    synchronous: 'off',
    logger: { log() {} },
    stateMachines: () => [cards],
  });
  await node.propose(0, Buffer.from(VALUE), 1);
  await node.checkpoint(0);
  await node.close();
  cards.close();
  expect(withValue().length).toBeGreaterThan(2);
};

test('an empty folder is closed', async () => {
  mkdirSync(join(root, 'data'), { mode: 0o755 });
  await store();
  expect([modeOf('data') & 0o007, withValue().filter(isOpen)]).toEqual([0, []]);
});

test('a folder with other things stays open, but the data is closed, also that of an earlier release', async () => {
  mkdirSync(join(root, 'data'));
  chmodSync(join(root, 'data'), 0o755);
  writeFileSync(join(root, 'data/index.html'), 'for all');
  await store();
  expect(withValue().filter(isOpen)).toEqual([]);
  for (const name of all()) chmodSync(join(root, name), 0o755);
  await store();
  expect([modeOf('data'), modeOf('data/index.html'), withValue().filter(isOpen)]).toEqual([0o755, 0o755, []]);
});

test('the files of a program keep their modes, even if their names look like ours', async () => {
  const own = ['data', 'data/gaios.yaml', 'data/machines', 'data/machines/counter.js'];
  const aside = 'data/machines/0-1-set-aside-5';
  mkdirSync(join(root, aside), { recursive: true });
  for (const name of [own[1], own[3]]) writeFileSync(join(root, name), '');
  for (const name of all()) chmodSync(join(root, name), 0o755);
  await store();
  expect([...own, aside].map(modeOf)).toEqual([0o755, 0o755, 0o755, 0o755, 0o750]);
  expect(withValue().filter(isOpen)).toEqual([]);
});
