/** Backups of a cluster whose groups are created and destroyed meanwhile. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { directoryOf, readTar } from '@gaios/backups/internal';
import { Node, StrictMachine, unchecked } from '../../../node/src/index.ts';
import { findCheckpoints, readGroup, startOf } from '@gaios/backups/restore/internal';
import { freePort } from '../../../../test/support/ports.ts';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { gaios } from '@gaios/test-harness/command';

let world: CheckpointCluster | undefined;
let folder: string;

beforeEach(() => void (folder = fs.mkdtempSync(join(tmpdir(), 'gaios-churn-'))));

afterEach(async () => {
  await world?.close();
  world = undefined;
  fs.rmSync(folder, { recursive: true });
});

const create = async (groupIdx) => {
  const node = world.cluster.node(3);
  await node.createGroup({ groupIdx, members: [1, 2, 3], kind: '' });
  await node.propose(groupIdx, Buffer.from('item'), LOG);
};

/** Imports a backup. Returns the groups with a checkpoint in the new cluster, and its directory. */
const restore = async (from, name) => {
  expect(await gaios(['checkpoint', 'verify', from])).toMatchObject({ code: 0 });
  const out = join(folder, name);
  const imported = await gaios([
    'checkpoint',
    'import',
    '--as',
    'production',
    from,
    '--node',
    '1=127.0.0.1:1',
    '--out',
    out,
  ]);
  expect(imported).toMatchObject({ code: 0 });
  const { checkpoints } = await findCheckpoints(join(out, 'node-1'));
  const entries = [...directoryOf(await readGroup(checkpoints[0])).values()];
  return { groups: checkpoints.map(({ groupIdx }) => groupIdx), entries };
};

const saved = (pieces, name) => {
  fs.writeFileSync(join(folder, name), Buffer.concat(pieces));
  return join(folder, name);
};

test('every backup is whole and can be restored while groups come and go', async () => {
  world = await CheckpointCluster.start({ groupCount: 2 });
  const { cluster } = world;
  for (const groupIdx of [0, 1]) await world.propose(1, 3, groupIdx);
  let isOver = false;
  const churn = [2, 3, 4].map(async (groupIdx) => {
    for (;;) {
      await create(groupIdx);
      if (isOver) return;
      await cluster.node(3).destroyGroup(groupIdx);
    }
  });
  const backups = [];
  for (let at = 0; at < 12; at++) {
    await cluster.advance(7 * at);
    const pieces = [];
    const to = new Writable({ write: (piece, _encoding, done) => done(void pieces.push(piece)) });
    expect((await cluster.complete(cluster.node(1).backup({ to }))).lacks).toEqual([]);
    backups.push(saved(pieces, `${at}.tar`));
  }
  isOver = true;
  await cluster.complete(Promise.all(churn));
  for (const [at, backup] of backups.entries()) {
    const { groups, entries } = await restore(backup, `new-${at}`);
    const bootstrapped = entries.filter(({ state, version }) => state !== 'destroyed' && version > 0);
    expect(groups.slice(0, 2)).toEqual([0, 1]);
    expect(bootstrapped.map(({ groupIdx }) => groupIdx)).toEqual(groups);
  }
}, 60_000);

test('a group that is destroyed before it is copied is in the backup, and then leaves the disks', async () => {
  // The checkpoint of group 0 is larger than the 8 MiB that the tar stream buffers.
  world = await CheckpointCluster.start(
    {},
    (_, groupIdx) => new LogMachine(LOG, groupIdx === 0 ? 9_000_000 : 0),
  );
  const { cluster } = world;
  await world.propose(1, 1);
  for (const groupIdx of [1, 2, 3]) await cluster.complete(create(groupIdx));
  const pieces = [];
  let resume;
  const to = new Writable({
    highWaterMark: 1,
    write: (piece, _encoding, done) => (pieces.push(piece) === 1 ? void (resume = done) : done()),
  });
  const backup = cluster.node(1).backup({ to });
  await cluster.until('the copy to begin', () => resume !== undefined);
  await cluster.advance(5_000);
  for (const groupIdx of [1, 2]) await cluster.complete(cluster.node(3).destroyGroup(groupIdx));
  await cluster.complete(create(2));
  const orphans = () =>
    [1, 2, 3].flatMap((id) =>
      cluster
        .volume(id)
        .paths()
        .filter((path) => /\.gone-.*manifest$/.test(path)),
    );
  expect(orphans()).toHaveLength(2);
  resume();
  expect((await cluster.complete(backup)).lacks).toEqual([]);
  expect((await restore(saved(pieces, 'backup.tar'), 'new')).groups).toEqual([0, 1, 2, 3]);
  await cluster.advance(1_000);
  expect(orphans()).toEqual([]);
}, 60_000);

test('a group that is destroyed before its turn gives its checkpoint first', async () => {
  world = await CheckpointCluster.start();
  const { cluster } = world;
  for (const groupIdx of [1, 2, 3]) await cluster.complete(create(groupIdx));
  // The backup waits for the checkpoint of group 1.
  let resume;
  const { bytes } = world.machine(1, 1).beginSnapshot();
  const late = async function* () {
    await new Promise((resolve) => (resume = resolve));
    yield* bytes;
  };
  jest.spyOn(world.machine(1, 1), 'beginSnapshot').mockReturnValueOnce({ bytes: late(), abort() {} });
  const pieces = [];
  const to = new Writable({ write: (piece, _encoding, done) => done(void pieces.push(piece)) });
  const backup = cluster.node(1).backup({ to });
  await cluster.until('the checkpoint to begin', () => resume !== undefined);
  await cluster.advance(5_000);
  for (const groupIdx of [2, 3]) await cluster.complete(cluster.node(3).destroyGroup(groupIdx));
  await cluster.complete(create(3));
  resume();
  expect((await cluster.complete(backup)).lacks).toEqual([]);
  const { groups, entries } = await restore(saved(pieces, 'backup.tar'), 'new');
  expect(groups).toEqual([0, 1, 2, 3]);
  expect(entries.slice(2)).toMatchObject([
    { state: 'live', life: 1 },
    { state: 'live', life: 1 },
  ]);
}, 60_000);

test('a group that is being destroyed at the moment stays destroyed, also in a copy of the backup', async () => {
  world = await CheckpointCluster.start();
  const { cluster } = world;
  for (const groupIdx of [1, 2]) await cluster.complete(create(groupIdx));
  // The group drains until this call has ended.
  const machine = world.machine(3, 2);
  const execute = machine.execute.bind(machine);
  machine.execute = (...given) =>
    new Promise((resolve) => cluster.clock.setTimer(2_000, () => resolve(execute(...given))));
  const call = cluster.node(3).propose(2, Buffer.from('slow'), LOG, { timeoutMs: 10_000 });
  const destroyedMs = cluster.clock.wallMs() + 2_000;
  const destroyed = cluster.node(3).destroyGroup(2, { timeoutMs: 10_000 });
  await cluster.advance(100);
  const pieces = [];
  const to = new Writable({ write: (piece, _encoding, done) => done(void pieces.push(piece)) });
  const [{ lacks }] = await cluster.complete(Promise.all([cluster.node(1).backup({ to }), call, destroyed]));
  expect(lacks).toEqual([]);
  const tar = saved(pieces, 'backup.tar');
  const { groups, entries } = await restore(tar, 'new');
  expect(groups).toEqual([0, 1]);
  expect(entries.map(({ state }) => state)).toEqual(['live', 'live', 'destroyed']);

  const unpacked = await readTar(fs.createReadStream(tar), join(folder, 'unpacked'));
  const copy = join(folder, 'copy');
  expect(await gaios(['checkpoint', 'export', unpacked, '--to', copy])).toMatchObject({ code: 0 });
  // A restore to a time at which the group still existed must start from an earlier backup.
  const start = await startOf({ location: copy }, await findCheckpoints(copy));
  expect(start.nowMs).toBeGreaterThanOrEqual(destroyedMs);
}, 60_000);

/** Group 0 lends a cent to a job's group. That passes it to itself, and then back. */
class Lender extends StrictMachine {
  static smId = 1;
  state = { lent: new Set(), faults: [] };
  lend = this.command(unchecked(), (groupIdx) => {
    this.state.lent.add(groupIdx);
    this.pass.send({ groupIdx, path: [groupIdx, 0] }, { groupIdx });
  });
  take = this.internal(({ groupIdx, path: [next, ...path] }) => {
    if (next !== undefined) this.pass.send({ groupIdx, path }, { groupIdx: next });
    else if (!this.state.lent.delete(groupIdx)) this.state.faults.push(`group ${groupIdx} has paid twice`);
  });
  pass = this.message(
    () => Lender,
    'take',
    () => {},
  );
  books = this.view(() => ({ lent: [...this.state.lent], faults: [...this.state.faults] }));
}

/** Runs one job after the other, each in a group of its own. Destroys the group when its cent is back. */
const runJobs = (node, members, wait) => {
  const stop = new AbortController();
  const ended = (async () => {
    for (let job = 0; !stop.signal.aborted; job++) {
      const groupIdx = 1 + (job % 3);
      await node.createGroup({ groupIdx, members, kind: '' });
      await node.machine(Lender).lend(groupIdx);
      while ((await node.machine(Lender).books()).lent.includes(groupIdx)) await wait(20);
      await node.destroyGroup(groupIdx);
    }
  })();
  return () => {
    stop.abort();
    return ended;
  };
};

const runAlone = async (dataDir, port, more = {}) =>
  Node.run({
    nodeId: 1,
    nodes: [{ nodeId: 1, address: `127.0.0.1:${port}` }],
    dataDir,
    stateMachines: () => [new Lender()],
    synchronous: 'off',
    timeoutMs: 60_000,
    ...more,
  });

/** In the restored cluster, each cent must come back, and only once. */
const expectBalanced = async (backup, name) => {
  const [port, out] = [await freePort(), join(folder, name)];
  const args = [
    'checkpoint',
    'import',
    '--as',
    'production',
    backup,
    '--node',
    `1=127.0.0.1:${port}`,
    '--out',
    out,
  ];
  expect(await gaios(args)).toMatchObject({ code: 0 });
  const node = await runAlone(join(out, 'node-1'), port);
  try {
    const books = () => node.machine(Lender).books();
    for (let tries = 0; tries < 1_000 && (await books()).lent.length > 0; tries++) await sleep(20);
    expect(await books()).toEqual({ lent: [], faults: [] });
  } finally {
    await node.close();
  }
};

test('backups lose and repeat no message while groups come and go', async () => {
  world = await CheckpointCluster.start({}, () => new Lender());
  const { cluster } = world;
  const wait = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
  const stop = runJobs(cluster.node(3), [1, 2, 3], wait);
  const backups = [];
  for (let at = 0; at < 8; at++) {
    await cluster.advance(100 + 13 * at);
    const pieces = [];
    const to = new Writable({ write: (piece, _encoding, done) => done(void pieces.push(piece)) });
    expect((await cluster.complete(cluster.node(1).backup({ to }))).lacks).toEqual([]);
    backups.push(saved(pieces, `${at}.tar`));
  }
  await cluster.complete(stop());
  for (const [at, backup] of backups.entries()) await expectBalanced(backup, `new-${at}`);
}, 120_000);

test('gaios backup finishes while groups with messages come and go', async () => {
  const [port, adminPort] = [await freePort(), await freePort()];
  const [secret, admin] = ['a secret of more than sixteen bytes', `127.0.0.1:${adminPort}`];
  fs.writeFileSync(join(folder, 'secret'), secret);
  const node = await runAlone(join(folder, 'data'), port, { secret, adminAddress: admin });
  const stop = runJobs(node, [1], sleep);
  const backups = ['a', 'b', 'c'].map((name) => join(folder, name));
  try {
    for (const to of backups) {
      await sleep(100);
      const ran = await gaios([
        'backup',
        '--admin',
        admin,
        '--secret-file',
        join(folder, 'secret'),
        '--to',
        to,
      ]);
      expect(ran).toMatchObject({ code: 0 });
    }
  } finally {
    await stop();
    await node.close();
  }
  for (const [at, backup] of backups.entries()) await expectBalanced(backup, `new-${at}`);
}, 120_000);
