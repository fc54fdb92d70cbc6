/** Backups of a cluster on virtual time whose groups are created and destroyed meanwhile. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { directoryOf, readTar } from '@gaios/operations/internal';
import { CheckpointCluster, LOG, LogMachine } from '../../node/test/checkpoint-cluster.ts';
import { findCheckpoints } from '../src/checkpoint/find.ts';
import { readGroup } from '../src/checkpoint/read.ts';
import { startOf } from '../src/restore/destination.ts';
import { gaios } from './support.ts';

let world: CheckpointCluster;
let folder: string;

beforeEach(() => void (folder = fs.mkdtempSync(join(tmpdir(), 'gaios-churn-'))));

afterEach(async () => {
  await world.close();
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
  const imported = await gaios(['checkpoint', 'import', from, '--node', '1=127.0.0.1:1', '--out', out]);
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
    const founded = entries.filter(({ state, version }) => state !== 'destroyed' && version > 0);
    expect(groups.slice(0, 2)).toEqual([0, 1]);
    expect(founded.map(({ groupIdx }) => groupIdx)).toEqual(groups);
  }
}, 60_000);

test('a group that is destroyed before it is copied stays destroyed, also in a copy of the backup', async () => {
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
  const destroyedMs = cluster.clock.wallMs();
  for (const groupIdx of [1, 2]) await cluster.complete(cluster.node(3).destroyGroup(groupIdx));
  await cluster.complete(create(2));
  resume();
  expect((await cluster.complete(backup)).lacks).toEqual([]);
  const tar = saved(pieces, 'backup.tar');
  const { groups, entries } = await restore(tar, 'new');
  expect(groups).toEqual([0, 3]);
  expect(entries.map(({ state }) => state)).toEqual(['live', 'destroyed', 'destroyed', 'live']);

  const unpacked = await readTar(fs.createReadStream(tar), join(folder, 'unpacked'));
  const copy = join(folder, 'copy');
  expect(await gaios(['checkpoint', 'export', unpacked, '--to', copy])).toMatchObject({ code: 0 });
  // A restore to a time at which the groups still existed must start from an earlier backup.
  const start = await startOf({ location: copy }, await findCheckpoints(copy));
  expect(start.nowMs).toBeGreaterThanOrEqual(destroyedMs);
}, 60_000);
