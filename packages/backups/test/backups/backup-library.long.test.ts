/** `node.backup` and the option `backups`, with real nodes in this process. */

import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Node, type NodeOptions } from '../../../node/src/index.ts';
import { localAddresses } from '@gaios/test-harness/socket-nodes';
import { until } from '@gaios/test-harness/sockets';
import { List, MACHINE } from '@gaios/test-harness/list';
import { LiveNodes } from '@gaios/test-harness/live-nodes';
import { temporaryFolder } from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const CALL = { timeoutMs: 30_000 };
/** More than one answer of a peer holds. */
const LARGE = 'x'.repeat(600_000);

let live: LiveNodes;
let directory: string;
const at = (...names: string[]) => join(directory, ...names);

beforeEach(() => void (directory = temporaryFolder()));

afterEach(async () => {
  await live.close();
  fs.rmSync(directory, { recursive: true });
});

/** Group 5 runs on the last node alone. */
const start = async (ids: number[], options: Partial<NodeOptions> = {}) => {
  live = await LiveNodes.start({ ids, options: () => ({ stateMachines: () => [new List()], ...options }) });
  const last = live.node(ids.at(-1)!);
  await last.createGroup({ groupIdx: 5, members: [last.nodeId], kind: '' }, CALL);
  await last.propose(5, Buffer.from(LARGE), MACHINE, CALL);
};

test('a node backs up the groups that it does not run, too, and fails if their nodes are down', async () => {
  await start([1, 2, 3]);
  const to = new PassThrough();
  const [bytes, result] = await Promise.all([buffer(to), live.node(1).backup({ to })]);
  expect(result).toMatchObject({
    checkpoints: [{ from: 'node 1' }, { from: 'node 1' }, { groupIdx: 5, from: 'node 3' }],
    lacks: [],
  });
  const nodes = await localAddresses([1]);
  const args = [
    'checkpoint',
    'import',
    '--as',
    'production',
    '-',
    '--node',
    `1=${nodes[0].address}`,
    '--out',
    at('new'),
  ];
  expect(await gaios(args, { input: Readable.from([bytes]) })).toMatchObject({ code: 0 });
  await using restored = await Node.run({
    nodeId: 1,
    nodes,
    dataDir: at('new', 'node-1'),
    stateMachines: () => [new List()],
  });
  expect((await restored.read(5, MACHINE, '', CALL)).result).toEqual([LARGE]);

  // The checkpoint that was lent is not kept for ever.
  for (let i = 0; i < 2; i++) await live.node(3).checkpoint(5, CALL);
  await until('its removal', () =>
    live
      .node(3)
      .listCheckpoints(5)
      .every(({ id }) => id !== result.checkpoints[2].id),
  );

  await live.stop(3);
  const failed = new PassThrough().resume();
  await expect(live.node(1).backup({ to: failed })).rejects.toMatchObject({
    code: 'CHECKPOINT_INCOMPLETE',
    message: expect.stringMatching(/^group 5 cannot be backed up.*node 3/),
  });
  expect([failed.destroyed, failed.writableEnded]).toEqual([true, false]);
  expect(await live.node(1).backup({ to: at('partial'), partial: true })).toMatchObject({
    lacks: [{ groupIdx: 5 }],
  });
});

test('a reader that has stopped does not keep the node from closing', async () => {
  await start([1]);
  let isWriting = false;
  const backup = live
    .node(1)
    .backup({ to: new Writable({ write: () => void (isWriting = true) }) })
    .catch((error) => error);
  await until('the first write', () => isWriting);
  await live.stop(1);
  expect(await backup).toMatchObject({ code: 'CLOSED' });
});

test('a schedule keeps its folder tidy, touches nothing else in it, and its newest backup is found', async () => {
  const other = '2020-01-01T00-00-00Z-gid1-node1';
  fs.mkdirSync(at('monday'));
  await start([1], { backups: { to: directory, everyMs: 1_000, keep: 2 } });
  const node = live.node(1);
  const remains = `2020-01-01T00-00-00Z-gid${node.showMembership(0).gid}-node1.part`;
  for (const name of [other, remains]) fs.mkdirSync(at(name));
  const made: string[] = [];
  node.on('backupMade', ({ to }) => void made.push(to));
  const isTidy = () =>
    String(fs.readdirSync(directory).map((name) => at(name))) ===
    String([at(other), ...made.slice(-2), at('monday')]);
  await until('three backups', () => made.length >= 3 && isTidy());
  await live.stop(1);
  expect(await gaios(['checkpoint', 'verify', directory])).toMatchObject({
    code: 1,
    err: expect.stringContaining('2 clusters'),
  });
  fs.rmdirSync(at(other));
  expect(await gaios(['checkpoint', 'verify', directory])).toMatchObject({
    code: 0,
    out: expect.stringMatching(/group 5 .*intact/),
    err: expect.stringContaining(made.at(-1)!),
  });
});

test('a node whose turn has come waits for a peer that is at work, also just after its start', async () => {
  const requests: string[] = [];
  const s3 = createServer(({ method, headers }, response) => {
    requests.push(`${/Credential=(\w+)/.exec(String(headers.authorization))![1]} ${method}`);
    // An upload never gets its answer.
    if (method === 'GET') response.end('<ListBucketResult></ListBucketResult>');
    if (method === 'HEAD') response.writeHead(404).end();
  });
  await once(s3.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(s3.address() as AddressInfo).port}`;
  const everyMs = new Map([[2, 1_000]]);
  const backupsOf = (id: number) => ({
    to: 's3://bucket',
    everyMs: everyMs.get(id),
    s3: { endpoint, accessKeyId: `node${id}`, secretAccessKey: 'key' },
  });
  try {
    live = await LiveNodes.start({ options: (id) => (everyMs.has(id) ? { backups: backupsOf(id) } : {}) });
    await until('node 2 is at work', () => requests.includes('node2 POST'));
    everyMs.set(1, 40_000);
    await live.restart(1);
    const ofFirst = () => requests.filter((each) => each.startsWith('node1'));
    await until('three requests of node 1', () => ofFirst().length >= 3);
    expect(ofFirst().slice(0, 3)).toEqual(['node1 GET', 'node1 GET', 'node1 GET']);
  } finally {
    s3.close().closeAllConnections();
  }
});

test('status and console show the last good backup, also after a restart, and a schedule that fails', async () => {
  const backups = { to: at('all'), everyMs: 366 * 86_400_000 };
  live = await LiveNodes.start({ ids: [1], options: () => ({ stateMachines: () => [new List()], backups }) });
  const lastOf = () => live.node(1).status().backups!.last;
  await until('a backup', () => lastOf() !== undefined);
  const to = at('all', fs.readdirSync(at('all'))[0]);
  await live.restart(1);
  await until('it is found again', () => lastOf() !== undefined);
  const line = expect.stringMatching(new RegExp(`The last good backup is \\d+ s old: ${to}$`, 'm'));
  expect((await live.run(['status'])).out).toEqual(line);
  const [node] = JSON.parse((await live.run(['status', '--json'])).out).nodes;
  expect(node.backups).toMatchObject({ ...backups, last: { to, nodeId: 1 } });
  const overview = await fetch(`http://${live.adminOf(1)}/console/overview`);
  expect(await overview.json()).toMatchObject({ backups: { text: line, isOverdue: false } });

  fs.writeFileSync((backups.to = at('file')), '');
  await live.restart(1);
  await until('a failure', () => live.node(1).status().backups!.failure !== undefined);
  expect((await live.run(['status'])).out).toMatch(
    /No complete backup is known.*the scheduled backup failed/s,
  );
});
