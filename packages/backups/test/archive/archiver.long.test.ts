/** Whole clusters that archive their log, on virtual time, with a destination in memory. */

import { Writable } from 'node:stream';
import { expect, test } from '@jest/globals';
import type { TestClusterOptions } from '@gaios/testkit/cluster';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { LogArchive } from '../../src/archive/archive.ts';
import { LogCursor } from '../../src/archive/cursor.ts';
import { DESTINATION, type GivenDestination, type SeriesEntry } from '../../src/backups/series.ts';
import { archiveProblems } from '../../../operations/src/health/backups.ts';
import { summarizeBackups } from '../../../operations/src/console/backups.ts';
import { MemoryStore } from './memory-store.ts';

const SECOND = 1_000;
const DAY = 86_400_000;

const start = async (options: TestClusterOptions = {}, tuning = {}, settleMs = 15 * SECOND) => {
  const store = new MemoryStore();
  // So the tests can read each log from its beginning.
  store.remove = () => Promise.resolve();
  const entries: SeriesEntry[] = [];
  const warnings: string[] = [];
  const hooks = {};
  const destination: GivenDestination = {
    store,
    series: {
      list: () => Promise.resolve(entries),
      locationOf: (entry) => JSON.stringify(entry),
      remove: () => Promise.resolve(),
      sweep: () => Promise.resolve(),
    },
    receive: async (location, backUp) => {
      await hooks.beforeBackup?.();
      const result = await backUp(new Writable({ write: (_piece, _encoding, done) => done() }));
      entries.push(JSON.parse(location));
      return result;
    },
  };
  const node = {
    backups: { to: '/backups', logEveryMs: SECOND, [DESTINATION]: destination },
    tuning: { cleanLagMax: 1_000, ...tuning },
    logger: { log: (level: string, message: string) => void (level === 'warn' && warnings.push(message)) },
  };
  const { cluster } = await CheckpointCluster.start({ ...options, node });
  await cluster.advance(settleMs);
  const archive = new LogArchive(store, cluster.node(1).status().groups[0].gid);
  const write = async (count: number, groupIdx = 0, via = cluster.nodes.at(-1)!) => {
    let last = 0;
    for (let at = 0; at < count; at++)
      last = (await cluster.complete(via.propose(groupIdx, Buffer.alloc(200, 'x'), LOG))).instanceId;
    return last;
  };
  /** Follows a group from the beginning of its log. */
  const read = async (groupIdx = 0, life = 0) => {
    const cursor = new LogCursor({ groupIdx, life }, { instanceId: 0, checksum: 0 });
    for await (const name of archive.list()) cursor.take(await archive.read(name));
    return { ...cursor.point, completeMs: cursor.completeMs };
  };
  const status = (nodeId = 3) => cluster.node(nodeId).status().backups!.log!;
  return { cluster, store, entries, warnings, write, read, status, hooks };
};

test('an idle cluster writes nothing, and its present can be restored', async () => {
  const { cluster, store, entries, write, read, status } = await start();
  const last = await write(3);
  await cluster.advance(20 * SECOND);
  expect((await read()).instanceId).toBeGreaterThanOrEqual(last);
  store.requests = [];
  await cluster.advance(60 * SECOND);
  expect(new Set(store.requests)).toEqual(new Set(['list']));
  expect(store.requests.length).toBeLessThan(10);
  for (const nodeId of [1, 2, 3]) expect(status(nodeId).restorable!.ageMs).toBeLessThan(1.1 * SECOND);
  expect(status().restorable.archivedMs).toBe((await read()).completeMs);
  expect(entries).toHaveLength(1);
  expect(summarizeBackups([cluster.node(1).status().backups])!.log).toEqual({
    text: expect.stringMatching(
      /^The newest time that can be restored is \d{4}-.*Z, and nothing has changed since$/,
    ),
    isOverdue: false,
  });
});

test('the status names no time from before the first backup', async () => {
  const { cluster, status, hooks } = await start({ voters: 1 }, {}, 0);
  let begunMs = Infinity;
  hooks.beforeBackup = async () => {
    await new Promise((resolve) => cluster.clock.setTimer(300, resolve));
    begunMs = cluster.clock.wallMs();
  };
  await cluster.until('a time in the status', () => status(1).restorable !== undefined);
  expect(status(1).restorable.archivedMs).toBeGreaterThanOrEqual(begunMs);
});

test('one piece in each interval has all groups, and another node goes on when its writer dies', async () => {
  const { cluster, store, write, read } = await start({ groupCount: 8 });
  const busy = async (seconds: number) => {
    const lasts = [];
    for (const endMs = cluster.clock.monotonicMs() + seconds * SECOND; cluster.clock.monotonicMs() < endMs;) {
      for (let groupIdx = 0; groupIdx < 8; groupIdx++) lasts[groupIdx] = await write(1, groupIdx);
      await cluster.advance(400);
    }
    return lasts;
  };
  store.requests = [];
  await busy(5);
  expect(store.requests.filter((each) => each === 'put').length).toBeLessThanOrEqual(6);
  expect(store.requests.length).toBeLessThanOrEqual(6 * 2);

  const writer = Number(store.pieces.at(-1)!.at(-1));
  cluster.crash(writer);
  await cluster.waitForLeaders();
  const lasts = await busy(1);
  const doneMs = cluster.clock.wallMs();
  await cluster.advance(3 * SECOND);
  for (const [groupIdx, last] of lasts.entries()) {
    const { instanceId, completeMs } = await read(groupIdx);
    expect([instanceId >= last, completeMs >= doneMs - 400]).toEqual([true, true]);
  }
});

test('nodes hold their log while the destination is away', async () => {
  const { cluster, store, entries, write, read, status } = await start();
  store.state = 'away';
  const last = await write(60);
  await cluster.advance(10 * SECOND);
  expect(cluster.node(3).status().notices).toEqual(['the log cannot be archived: no route']);
  expect(status().restorable!.ageMs).toBeGreaterThan(9 * SECOND);
  expect(archiveProblems(cluster.nodes.map((node) => node.status()))).toEqual([
    'no node can archive the log: no route',
  ]);
  store.state = 'up';
  await cluster.advance(10 * SECOND);
  expect((await read()).instanceId).toBeGreaterThanOrEqual(last);
  expect(entries).toHaveLength(1);
  expect(cluster.node(3).status()).toMatchObject({ notices: [] });
  await expect(cluster.complete(cluster.node(3).readLog(0, last - 50, last))).rejects.toMatchObject({
    code: 'INSTANCE_NOT_FOUND',
  });
});

test.each([{ cleanLagMax: 10 }, { cleanLagBytes: 2_000 }])(
  'beyond %j, the archive has a gap, and a backup follows',
  async (tuning) => {
    const { cluster, store, entries, warnings, write, read, status } = await start({}, tuning);
    store.state = 'away';
    await write(60);
    await cluster.advance(5 * SECOND);
    store.state = 'up';
    await cluster.until('the gap is known', () => [1, 2, 3].some((each) => status(each).hasGap === true));
    await cluster.advance(5 * SECOND);
    await expect(read()).rejects.toThrow('has a gap');
    expect(warnings).toContainEqual(expect.stringContaining('the log archive has a gap'));
    expect(entries.map(({ isExtra }) => isExtra)).toEqual([undefined, true]);
    expect(status()).toEqual({ everyMs: SECOND, restorable: expect.anything() });
    expect(status().restorable!.ageMs).toBeLessThan(3 * SECOND);
  },
);

test('a backup causes no gap, although the nodes keep no log for their peers', async () => {
  const { entries } = await start({}, { cleanLagMax: 0 }, 60 * SECOND);
  expect(entries.map(({ isExtra }) => isExtra)).toEqual([undefined]);
});

test('a damaged newest piece counts as a gap', async () => {
  const { cluster, store, entries, write } = await start({ voters: 1 });
  store.files.set(store.pieces.at(-1)!, Buffer.from('rubbish'));
  await cluster.restart(1);
  await write(1);
  await cluster.advance(5 * SECOND);
  expect(entries.map(({ isExtra }) => isExtra)).toEqual([undefined, true]);
});

test('a purge promises no expiry while the destination has a backup from before a restore', async () => {
  const { cluster, entries } = await start({ voters: 1 });
  entries.unshift({ ...entries[0], gid: entries[0].gid + 1 });
  const result = await cluster.complete(cluster.node(1).purge());
  expect(result).toHaveProperty('oldestBackup');
  expect(result).not.toHaveProperty('backupsExpireMs');
});

test('a purge leaves no gap, says when its data expires, and does not wait for a destination that hangs', async () => {
  const { cluster, store, write, read } = await start();
  await write(3);
  const { backupsExpireMs } = await cluster.complete(cluster.node(2).purge());
  expect(backupsExpireMs).toBe((Math.floor(cluster.clock.wallMs() / DAY) + 7) * DAY);
  const last = await write(1);
  await cluster.advance(5 * SECOND);
  expect((await read()).instanceId).toBeGreaterThanOrEqual(last);

  store.state = 'hangs';
  await write(3);
  await cluster.complete(cluster.node(2).purge(), 10 * SECOND);
  await expect(cluster.complete(cluster.node(2).readLog(0, last + 1, last + 1))).rejects.toMatchObject({
    code: 'INSTANCE_NOT_FOUND',
  });
  await cluster.stop(1);
});

test('a group that the writer does not run is archived from its first entry until it is destroyed', async () => {
  const { cluster, store, write, read } = await start();
  const writer = Number(store.pieces.at(-1)!.at(-1));
  const member = cluster.nodes.find(({ nodeId }) => nodeId !== writer)!;
  await cluster.complete(member.createGroup({ groupIdx: 5, members: [member.nodeId], kind: '' }));
  const last = await write(3, 5, member);
  await cluster.advance(40 * SECOND);
  const destroyedMs = cluster.clock.wallMs();
  await cluster.complete(member.destroyGroup(5));
  await cluster.advance(5 * SECOND);
  const { instanceId, completeMs } = await read(5, 1);
  expect(instanceId).toBeGreaterThanOrEqual(last);
  expect(destroyedMs - completeMs).toBeLessThan(1.1 * SECOND);
  expect(store.pieces.at(-1)).toMatch(new RegExp(`node${writer}$`));
});

test('a node that has left group 0 writes no piece, and deletes the log of its other groups once that is copied', async () => {
  const { cluster, store, write, read } = await start({ groupCount: 2 });
  await cluster.complete(cluster.node(1).removeMember(0, 3, { force: true }));
  await cluster.advance(10 * SECOND);
  const before = store.pieces.length;
  const last = await write(60, 1);
  await cluster.advance(20 * SECOND);
  expect((await read(1)).instanceId).toBeGreaterThanOrEqual(last);
  expect(store.pieces.slice(before).filter((name) => name.endsWith('node3'))).toEqual([]);
  await expect(cluster.complete(cluster.node(3).readLog(1, last - 50, last))).rejects.toMatchObject({
    code: 'INSTANCE_NOT_FOUND',
  });
});

test('a backup has a group whose only member has left group 0', async () => {
  const { cluster, write } = await start();
  await cluster.complete(cluster.node(3).createGroup({ groupIdx: 5, members: [3], kind: '' }));
  await write(3, 5);
  await cluster.complete(cluster.node(1).removeMember(0, 3, { force: true }));
  await cluster.advance(10 * SECOND);
  const to = new Writable({ write: (_piece, _encoding, done) => done() });
  const { checkpoints } = await cluster.complete(cluster.node(1).backup({ to }));
  expect(checkpoints).toMatchObject([{ groupIdx: 0 }, { groupIdx: 5, from: 'node 3' }]);
});

test('a backup soon takes another source if its request for a checkpoint is lost', async () => {
  const { cluster, write } = await start();
  await cluster.complete(cluster.node(3).createGroup({ groupIdx: 5, members: [2, 3], kind: '' }));
  await write(3, 5);
  cluster.network.filter = ({ to, payload }) => to !== 2 || !Buffer.from(payload).includes('idleMs');
  const to = new Writable({ write: (_piece, _encoding, done) => done() });
  const { checkpoints } = await cluster.complete(cluster.node(1).backup({ to }), 20 * SECOND);
  expect(checkpoints).toMatchObject([{ groupIdx: 0 }, { groupIdx: 5, from: 'node 3' }]);
});

test('a node that is cut off does not claim that the present can be restored', async () => {
  const { cluster, write, status } = await start();
  cluster.partition([[1], [2, 3]]);
  await cluster.advance(5 * SECOND);
  await write(1);
  await cluster.advance(10 * SECOND);
  expect(status(1).restorable!.ageMs).toBeGreaterThan(5 * SECOND);
  expect(status(3).restorable!.ageMs).toBeLessThan(2 * SECOND);
});

test('nodes that stop one after the other copy the rest of the log', async () => {
  const { cluster, write, read } = await start();
  await write(3);
  await cluster.stop(1);
  const last = await write(3);
  const doneMs = cluster.clock.wallMs();
  for (const nodeId of [2, 3]) await cluster.stop(nodeId);
  const { instanceId, completeMs } = await read();
  expect([instanceId >= last, completeMs >= doneMs]).toEqual([true, true]);
});

test.each([
  ['a piece', (store: MemoryStore) => store.pieces.at(-3)],
  [
    'the start of the backup',
    (store: MemoryStore) => [...store.files.keys()].find((path) => path.includes('.from-')),
  ],
])('if %s is deleted, a new backup follows', async (_, victimOf) => {
  const { cluster, store, entries, write, status } = await start({ voters: 1 });
  for (let round = 0; round < 4; round++) await write(1).then(() => cluster.advance(SECOND));
  store.files.delete(victimOf(store));
  await cluster.advance(310 * SECOND);
  expect(entries.map(({ isExtra }) => isExtra)).toEqual([undefined, true]);
  expect(status(1)).toEqual({ everyMs: SECOND, restorable: expect.anything() });
});

test('a resolved fork is a gap, and a backup follows', async () => {
  const { cluster, entries, warnings, write, read } = await start();
  const last = await write(3);
  await cluster.complete(cluster.node(2).keepState(0));
  await cluster.advance(10 * SECOND);
  await expect(read()).rejects.toMatchObject({ facts: { isGap: true, instanceId: last } });
  expect(warnings).toContainEqual(expect.stringContaining('a fork of group 0 was resolved'));
  expect(entries.map(({ isExtra }) => isExtra)).toEqual([undefined, true]);
});

test('idle groups are left out of the pieces, but not out of the last one before a stop', async () => {
  const { cluster, store, write, read } = await start({ groupCount: 40 });
  const formats = (count: number) => store.pieces.slice(-count).map((path) => store.files.get(path)[11]);
  for (let round = 0; round < 4; round++) await write(1, 1).then(() => cluster.advance(SECOND));
  expect(formats(3)).toEqual([2, 2, 2]);
  const writer = Number(store.pieces.at(-1)!.at(-1));
  cluster.crash(writer);
  await cluster.waitForLeaders();
  const [last, doneMs] = [await write(1, 2), cluster.clock.wallMs()];
  await cluster.advance(5 * SECOND);
  expect((await read(2)).instanceId).toBeGreaterThanOrEqual(last);
  expect((await read(39)).completeMs).toBeGreaterThanOrEqual(doneMs);
  await cluster.stop(cluster.nodes[0].nodeId);
  expect(formats(1)).toEqual([1]);
});
