/** Files that match their hashes but cannot be loaded: no backup takes them, and no command calls them intact. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { CheckpointWriter } from '@gaios/checkpoint';
import { backUpTo } from '@gaios/backups/internal';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../node/src/index.ts';
import { examineCheckpoint } from '../../../node/src/internal.ts';
import { findCheckpoints, pathOf } from '@gaios/backups/restore/internal';
import { folderSource } from '../../../cli-base/src/checkpoint/folder-source.ts';
import { openStore } from '@gaios/test-harness/checkpoint-folders';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { gaios } from '@gaios/test-harness/command';
import Database from 'better-sqlite3';

jest.setTimeout(120_000);

class Users extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE users (name TEXT); CREATE INDEX by_name ON users (name)'];
  add = this.command(unchecked(), (name) => void this.database.run('INSERT INTO users VALUES (?)', name));
}

class Notes extends StrictMachine {
  static smId = 2;
  state = { notes: [] };
  add = this.command(unchecked(), (note) => void this.state.notes.push(note));
}

const root = fs.mkdtempSync(join(tmpdir(), 'gaios-damage-'));
const at = (...names) => join(root, ...names);
const nowhere = () => new Writable({ write: (_piece, _encoding, done) => done() });
const NODE = ['--as', 'production', '--node', '1=a:7001'];
let live;

beforeAll(async () => {
  const stateMachines = (id) => () => [new Users({ directory: at(`databases-${id}`) }), new Notes()];
  const options = (id) => ({ timeoutMs: 30_000, stateMachines: stateMachines(id) });
  live = await LiveNodes.start({ ids: [1, 2], groupCount: 1, options });
  for (const smId of [1, 2]) await live.node(1).machine(smId).add('melon');
  await live.node(1).backup({ to: at('intact') });
});
afterAll(async () => {
  await live.close();
  fs.rmSync(root, { recursive: true });
});

/** Pages of type 10 belong to an index. */
const flipIndex = (bytes) => {
  let found = -1;
  do found = bytes.indexOf('melon', found + 1);
  while (bytes[found - (found % 4096)] !== 10);
  bytes[found] ^= 1;
  return bytes;
};

/** A data folder with the checkpoint of the intact backup, in which one file was changed before it was hashed. */
const forge = async (name, smId, change) => {
  const [checkpoint] = (await findCheckpoints(at('intact'))).checkpoints;
  const { manifest, folder } = checkpoint;
  fs.mkdirSync(at(name, 'checkpoints'), { recursive: true });
  const writer = await CheckpointWriter.begin(await openStore(at(name)), 0);
  for (const file of manifest.files) {
    const bytes = fs.readFileSync(join(folder, pathOf(file)));
    if (file.smId === 0) await writer.addFramework([bytes]);
    else {
      writer.addMachine(file.smId, manifest.instanceId);
      await writer.addFile(file.smId, file.path, [file.smId === smId ? change(bytes) : bytes]);
    }
  }
  await writer.finish(manifest);
  return at(name);
};

const withSql = (sql) => (bytes) => {
  fs.writeFileSync(at('changed.db'), bytes);
  new Database(at('changed.db')).exec(sql).close();
  return fs.readFileSync(at('changed.db'));
};

test.each([
  ['index', 1, flipIndex, /sm-1\/state\.db.*index by_name/],
  ['page', 1, (bytes) => bytes.fill(0, 8192, 12_288), /sm-1\/state\.db/],
  [
    'header',
    1,
    (bytes) => bytes.fill(0, 0, 4096).fill(1, 27, 28).fill(1, 99, 100),
    /sm-1\/state\.db.*header/,
  ],
  ['position', 1, withSql('UPDATE gaios_machine SET complete_up_to = 64'), /sm-1\/state\.db.*instance/],
  [
    'snapshot',
    2,
    (bytes) => bytes.fill(0xff, bytes.indexOf('melon'), bytes.indexOf('melon') + 1),
    /sm-2\/snapshot/,
  ],
])('every command refuses a damaged %s, and names the file', async (name, smId, change, named) => {
  const data = await forge(name, smId, change);
  for (const args of [
    ['checkpoint', 'verify', data],
    ['checkpoint', 'export', data, '--to', at('refused')],
    ['checkpoint', 'export', data, '--to', '-'],
    ['checkpoint', 'import', data, ...NODE, '--out', at('refused')],
    ['export', smId, '--from', join(data, 'checkpoints'), '--to', at('refused')],
  ]) {
    const { code, out, err } = await gaios(args, { output: nowhere() });
    expect({ args, code, said: out + err }).toEqual({ args, code: 1, said: expect.stringMatching(named) });
    expect(fs.existsSync(at('refused'))).toBe(false);
  }
});

test.each([
  ['snapshot', 2, () => Buffer.from('84010141ff00', 'hex')],
  ['database', 1, () => Buffer.alloc(4096)],
])("a user's own format is not taken for a damaged %s", async (name, smId, change) => {
  const data = await forge(`own-${name}`, smId, change);
  expect(await gaios(['checkpoint', 'verify', data])).toMatchObject({ code: 0 });
});

test('a backup turns to another source', async () => {
  const found = [
    await folderSource(await forge('first', 1, flipIndex), {}),
    await folderSource(at('intact'), {}),
  ];
  const sources = { ...found[0], sources: found.flatMap((each) => each.sources) };
  const options = { signal: new AbortController().signal, nowMs: 0, examine: examineCheckpoint };
  const { checkpoints } = await backUpTo({ to: at('second') }, () => Promise.resolve(sources), options);
  expect(checkpoints).toMatchObject([{ from: at('intact') }]);
  expect(await gaios(['checkpoint', 'verify', at('second')])).toMatchObject({ code: 0 });
});

test('the owner of an only backup can have its indexes rebuilt, and the backup stays as it is', async () => {
  const data = await forge('only', 1, flipIndex);
  const args = ['checkpoint', 'import', data, ...NODE, '--out', at('new')];
  expect((await gaios(args)).err).toContain('--rebuild-indexes');
  const imported = await gaios([...args, '--rebuild-indexes']);
  expect(imported).toMatchObject({
    code: 0,
    err: expect.stringMatching(/indexes of .*state\.db were rebuilt/),
  });
  expect(await gaios(['checkpoint', 'verify', at('new', 'node-1')])).toMatchObject({ code: 0 });
  const [{ folder }] = (await findCheckpoints(at('new', 'node-1'))).checkpoints;
  const database = new Database(join(folder, 'sm-1', 'state.db'));
  expect(database.prepare("SELECT count(*) FROM users WHERE name = 'melon'").pluck().get()).toBe(1);
  database.close();
  expect((await gaios(['checkpoint', 'verify', data])).out).toContain('index by_name');
});

test('nodes that all have the same damaged index make no backup, wherever it is to go', async () => {
  for (const id of [1, 2]) await live.node(id).readBarrier(0);
  for (const id of [1, 2]) await live.stop(id);
  for (const id of [1, 2]) {
    const path = at(`databases-${id}`, 'group-0-sm-1', 'state-1.db');
    fs.writeFileSync(path, flipIndex(fs.readFileSync(path)));
  }
  await Promise.all([1, 2].map((id) => live.resume(id)));
  await live.node(1).machine(2).add('later');
  for (const to of [at('refused'), '-']) {
    const ran = await live.run(['backup', '--to', to], { output: nowhere() });
    expect(ran).toMatchObject({ code: 1, err: expect.stringMatching(/index by_name.*docs\/recovery\.md/) });
  }
  for (const to of [at('refused'), nowhere()])
    await expect(live.node(1).backup({ to })).rejects.toThrow('index by_name');
});
