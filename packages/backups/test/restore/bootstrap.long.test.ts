/** An empty node with `discover` beside the backups of its cluster, and a backup without a quorum. All on real folders. */

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SqliteStateMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { Node } from '../../../node/src/index.ts';
import { advised } from '../../../../test/advice/list.ts';
import { AGE_KEYS, writeKeyFile } from '../../../../test/support/age-keys.ts';
import { needs } from '../../../../test/support/needs.ts';
import { freePorts } from '../../../../test/support/ports.ts';
import { closeAll, closesLater } from '@gaios/test-harness/alone';
import { until } from '@gaios/test-harness/sockets';
import { emptyFolderIdentity, writeFolderIdentity } from '../../../storage-sqlite/src/folder/identity.ts';
import { BUCKET, KEYS, startS3 } from '@gaios/test-harness/s3-server';
import { gaios } from '@gaios/test-harness/command';

class List extends SqliteStateMachine {
  smId = 1;
  migrations = ['CREATE TABLE list (position INTEGER PRIMARY KEY) STRICT'];

  apply(database) {
    return database.run('INSERT INTO list DEFAULT VALUES').lastInsertRowid;
  }
}

const SECRET = 'the secret of this cluster';
let scratch: string;
let discover: string[];
let to: string;
let warnings: string[];
const lists: List[] = [];

beforeEach(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-bootstrap-'));
  closesLater(() => rmSync(scratch, { recursive: true, force: true }));
  closesLater(closeLists);
  const port = await freePorts(3);
  [discover, to, warnings] = [[0, 1, 2].map((at) => `127.0.0.1:${port + at}`), join(scratch, 'backups'), []];
  mkdirSync(to);
});
afterEach(closeAll);

const newList = (dataDir: string, Class = List) =>
  lists[lists.push(new Class({ directory: join(dataDir, 'machines') })) - 1];
const closeLists = () => lists.splice(0).forEach((list) => list.close());

const run = async (
  backups: object | undefined,
  { dataDir = mkdtempSync(join(scratch, 'data-')), ...more } = {},
) => {
  const node = await Node.run({
    discover: discover.slice(0, 1),
    replicas: 1,
    dataDir,
    secret: SECRET,
    synchronous: 'off',
    tuning: { silentAfterMs: 1_000 },
    logger: { log: (level, message) => void (level === 'warn' && warnings.push(message)) },
    stateMachines: () => [newList(dataDir)],
    backups: backups && { to, ...backups },
    ...more,
  });
  closesLater(() => node.close());
  return node;
};

const LOG = { logEveryMs: 100 };
const RESTORE = { ...LOG, restore: true };
const append = async (node: Node) => (await node.propose(0, Uint8Array.of(1), 1)).result;
const namesIn = (pattern: RegExp) => readdirSync(to).filter((name) => pattern.test(name));

/** Runs a cluster that appends after its first backup. Resolves with the length of the list. */
const live = async (backups: object, more = {}) => {
  const node = await run(backups, more);
  await until('a backup', () => node.status().backups?.last !== undefined);
  const length = await append(node);
  await node.close();
  return length;
};

/** Changes a byte of the checkpoint's own state. */
const damage = (backup: string) => {
  const names = readdirSync(join(to, backup), { recursive: true, encoding: 'utf8' });
  writeFileSync(
    join(
      to,
      backup,
      names.find((name) => name.endsWith('framework'))!,
    ),
    'damaged',
  );
};

test('only the backups of its own name, or a destination that cannot be read, stop a bootstrap', async () => {
  await live(LOG);
  await expect(run(LOG)).rejects.toMatchObject({ code: 'BACKUPS_EXIST', facts: { to } });
  expect(await live(RESTORE, { clusterName: 'other' })).toBe(1);
  expect(await live(RESTORE)).toBe(2);

  // Without records, nothing tells whose they are.
  for (const name of namesIn(/^cluster-/)) rmSync(join(to, name));
  await expect(run(LOG, { clusterName: 'third' })).rejects.toMatchObject({ code: 'BACKUPS_EXIST' });

  writeFileSync((to = join(scratch, 'file')), '');
  await expect(run(RESTORE)).rejects.toMatchObject({
    code: 'STORAGE_IO',
    message: expect.stringContaining('cannot be read'),
  });
}, 60_000);

test('no cluster is bootstrapped while the folder of the backups is missing', async () => {
  await live(LOG);
  renameSync(to, `${to}-unmounted`);
  for (const backups of [LOG, RESTORE])
    await expect(run(backups)).rejects.toMatchObject({ code: 'STORAGE_MISSING', facts: { to } });
  renameSync(`${to}-unmounted`, to);
  expect(await append(await run(RESTORE))).toBe(2);
});

test('a cluster that is lost before its first backup is restored from its log, or from its predecessor', async () => {
  class WithoutBackups extends List {
    getCheckpointState() {
      throw new Error('not yet');
    }
  }
  const dataDir = join(scratch, 'young');
  const young = await run(undefined, { dataDir });
  await append(young);
  await young.close();
  closeLists();
  const failing = await run(LOG, { dataDir, stateMachines: () => [newList(dataDir, WithoutBackups)] });
  await until('a failure', () => failing.status().backups?.failure !== undefined);
  await failing.close();
  expect(namesIn(/Z-gid/)).toEqual([]);
  const before = namesIn(/^/);
  const restored = await run(RESTORE);
  expect(restored.status().backups).toMatchObject({ last: {}, restoredUpToMs: expect.any(Number) });
  expect(warnings).toContainEqual(expect.stringMatching(/^all nodes were lost.* up to 20/));
  await restored.close();
  for (const name of namesIn(/Z-gid/)) rmSync(join(to, name), { recursive: true });
  expect(await live({ ...RESTORE, keep: 1 })).toBe(2);
  expect(await live({ ...RESTORE, keep: 1 })).toBe(3);
  expect(namesIn(/^/)).toEqual(expect.arrayContaining(before));
}, 60_000);

test('a damaged backup gives way to an earlier one, and never to an earlier cluster', async () => {
  await live(LOG);
  const [old] = namesIn(/Z-gid/);
  const node = await run({ ...RESTORE, everyMs: 1_000 });
  const own = () => namesIn(/Z-gid.*\d$/).filter((name) => name !== old);
  await until('two backups', () => own().length >= 2);
  expect(await append(node)).toBe(2);
  await node.close();
  const all = namesIn(/Z-gid/).filter((name) => name !== old);
  cpSync(to, `${to}-copy`, { recursive: true });
  damage(all.at(-1)!);
  expect(await live(RESTORE)).toBe(3);
  expect(warnings).toContainEqual(expect.stringContaining(`${all.at(-1)} cannot be restored`));

  to = `${to}-copy`;
  all.forEach(damage);
  await expect(run(RESTORE)).rejects.toThrow('This node cannot restore them');
}, 60_000);

test('a log with a damaged piece is restored up to that piece', async () => {
  const node = await run(LOG);
  for (const _ of [1, 2]) {
    await append(node);
    const nowMs = Date.now();
    await until('the archive', () => (node.status().backups?.log?.restorable?.atMs ?? 0) > nowMs);
  }
  const folder = join(to, namesIn(/^log-/)[0], '000000000');
  await node.close();
  writeFileSync(join(folder, readdirSync(folder).at(-1)!), 'damaged');
  expect(await live(RESTORE)).toBeGreaterThanOrEqual(2);
  expect(warnings).toContainEqual(expect.stringContaining('cannot go that far'));
}, 60_000);

test('two clusters that have written at the same time need a person', async () => {
  await live({});
  const [name] = namesIn(/Z-gid/);
  cpSync(join(to, name), join(to, name.replace(/^\d{4}(.*gid)\d+/, '2999$17')), { recursive: true });
  await expect(run({ restore: true })).rejects.toThrow('gid 7 wrote there at the same time');
}, 60_000);

test('no node restores beside a busy cluster, and a restore beside an idle one hides none of its later writes', async () => {
  const [node, hidden] = [await run(RESTORE), { discover: discover.slice(1, 2) }];
  await until('a backup', () => node.status().backups?.last !== undefined);
  const load = setInterval(() => void append(node), 100);
  const refused = run(RESTORE, hidden).finally(() => clearInterval(load));
  await expect(refused).rejects.toThrow('is still writing');
  await sleep(1_000);
  await live(RESTORE, hidden);
  await sleep(2_000);
  await append(node);
  await node.close();
  await expect(run(RESTORE)).rejects.toThrow('wrote there at the same time');
}, 60_000);

test('a restore refuses machines that the node would go on with, and leaves the folder empty', async () => {
  await live(LOG);
  const [dataDir, list] = [join(scratch, 'a'), new List({ directory: join(scratch, 'list') })];
  await expect(run(RESTORE, { dataDir, stateMachines: () => [list] })).rejects.toThrow(
    'must create new machines',
  );
  expect(await live(RESTORE, { dataDir })).toBe(2);
}, 60_000);

test('a start repeats a restore that was killed, or completes its last step', async () => {
  await live({});
  const [early, late] = ['early', 'late'].map((name) => join(scratch, name));
  mkdirSync(join(early, 'gaios.restore/new.part/node-1'), { recursive: true });
  expect(await live({ restore: true }, { dataDir: early })).toBe(1);

  const built = 'gaios.restore/new/node-1';
  mkdirSync(join(late, 'gaios.restore/new'), { recursive: true });
  renameSync(early, join(late, built));
  writeFolderIdentity(join(late, 'gaios.place'), { ...emptyFolderIdentity, returning: built }, false);
  renameSync(join(late, built, 'gaios.marker'), join(late, 'gaios.marker'));
  expect(await live({}, { dataDir: late })).toBe(2);
  expect(existsSync(join(late, 'gaios.restore'))).toBe(false);
}, 60_000);

test('encrypted backups are restored as the refusal says, and empty nodes join', async () => {
  const backups = { encryptTo: AGE_KEYS[0].publicKey };
  const dataDir = join(scratch, 'lost');
  const lost = await run(undefined, { dataDir, groupCount: 2 });
  await append(lost);
  await lost.close();
  closeLists();
  await live(backups, { dataDir, groupCount: 2 });
  await expect(run({ ...backups, restore: true })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
  const { message } = await run({ restore: true }).catch((error) => error);
  const given = {
    KEY_FILE: writeKeyFile(scratch, AGE_KEYS[0]),
    '1=ADDRESS': '1=127.0.0.1:1',
    NEW: join(scratch, 'new'),
  };
  expect(await gaios(advised('all nodes lost', message).map((word) => given[word] ?? word))).toMatchObject({
    code: 0,
  });

  const three = { discover, replicas: 3, groupCount: 2 };
  const first = await run(backups, { ...three, dataDir: join(given.NEW, 'node-1') });
  const others = await Promise.all([run(backups, three), run(backups, three)]);
  await first.close();
  expect(await append(others[0])).toBe(2);
}, 60_000);

needs('weed')(
  'backups in S3 are found and restored',
  async () => {
    const server = await startS3();
    closesLater(() => server.stop());
    const s3 = { endpoint: server.endpoint, ...KEYS };
    to = `s3://${BUCKET}/shop`;
    await live({ ...LOG, s3 });
    await expect(run({ s3 })).rejects.toMatchObject({ code: 'BACKUPS_EXIST' });
    expect(await live({ ...RESTORE, s3 })).toBe(2);
  },
  90_000,
);

test('a node without a quorum writes a partial backup of all that it has executed', async () => {
  const nodes = discover.slice(0, 2).map((address, at) => ({ nodeId: at + 1, address }));
  const manual = {
    discover: undefined,
    replicas: undefined,
    nodes,
    groupCount: 2,
    adminAddress: '127.0.0.1:0',
  };
  const [left, gone] = await Promise.all(nodes.map(({ nodeId }) => run(undefined, { ...manual, nodeId })));
  await left.propose(1, Uint8Array.of(1), 1);
  await append(left);
  await gone.close();
  await until('no quorum', () => left.status().groups.every(({ quorumWaitsFor }) => quorumWaitsFor));

  await expect(left.backup({ to, checkpointTimeoutMs: 100 })).rejects.toThrow('cannot be backed up');
  expect(warnings).toContainEqual(expect.stringContaining('--partial'));
  writeFileSync(join(scratch, 'secret'), SECRET);
  const admin = ['--admin', left.adminAddress!, '--secret-file', join(scratch, 'secret')];
  const saved = await gaios(['backup', ...admin, '--partial', '--to', to]);
  expect(saved).toMatchObject({ code: 0, out: expect.stringContaining('the last writes may be missing') });
  const { lacks } = await left.backup({ to: `${to}-again`, partial: true });
  expect(lacks).toMatchObject([0, 1].map((groupIdx) => ({ groupIdx, id: expect.any(String) })));
  await left.close();

  const restore = [
    'checkpoint',
    'import',
    '--as',
    'production',
    to,
    '--node',
    `1=${discover[0]}`,
    '--out',
    join(scratch, 'new'),
  ];
  expect((await gaios(restore)).err).toContain('add --partial');
  expect(await gaios([...restore, '--partial'])).toMatchObject({ code: 0 });
  const restored = await run(undefined, { dataDir: join(scratch, 'new/node-1'), groupCount: 2 });
  expect([await append(restored), (await restored.propose(1, Uint8Array.of(1), 1)).result]).toEqual([2, 2]);
}, 60_000);
