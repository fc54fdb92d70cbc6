/** The schedule of backups on virtual time, with a destination in memory. */

import { beforeEach, expect, test } from '@jest/globals';
import { GaiosError } from '@gaios/sm-base';
import { VirtualClock } from '../../../testkit/src/ports/virtual-clock.ts';
import { Schedule } from '../../src/backups/schedule.ts';
import { backupNameOf, type SeriesEntry } from '../../src/backups/series.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const GID = 7;

let clock: VirtualClock;
let startMs: number;
let shared: SeriesEntry[];
let unfinished: Set<SeriesEntry>;
let made: number[];
let world: { takesMs: number; failure?: Error; isUnreachable?: boolean; room?: number };
let running: Set<Schedule>;

beforeEach(async () => {
  clock = new VirtualClock();
  await clock.advance(100 * HOUR - (clock.wallMs() % HOUR));
  startMs = clock.wallMs();
  unfinished = new Set();
  [shared, made, world, running] = [[], [], { takesMs: MINUTE }, new Set()];
});

const start = (nodeId: number, options = {}, entries = shared, archiver?) => {
  const closing = new AbortController();
  const events: string[] = [];
  const schedule: Schedule = new Schedule({
    options: { to: 'there', everyMs: HOUR, keep: 3, ...options },
    nodeId,
    clock,
    archiver,
    mark: { check: () => Promise.resolve(), isRefusing: false },
    signal: closing.signal,
    telemetry: { emit: (name) => void events.push(name) },
    cluster: () => ({ historyId: GID, nodeIds: [1, 2, 3] }),
    series: {
      list: () =>
        world.isUnreachable
          ? Promise.reject(new Error('no route'))
          : Promise.resolve(entries.toSorted((a, b) => a.atMs - b.atMs)),
      locationOf: (entry) => JSON.stringify(entry),
      remove: (entry) =>
        Promise.resolve(void (entries.includes(entry) && entries.splice(entries.indexOf(entry), 1))),
      sweep: async (isAbandoned) => {
        for (const entry of unfinished) if (await isAbandoned(entry)) unfinished.delete(entry);
      },
    },
    isPeerBackingUp: async () => {
      // All nodes that look at this moment have begun to ask before one gets its answer.
      await new Promise<void>((resolve) => clock.defer(resolve));
      return [...running].some((peer) => peer !== schedule && peer.isBackingUp);
    },
    backUp: async (to, partial) => {
      if (world.failure !== undefined && !partial) throw world.failure;
      if (entries.length >= (world.room ?? Infinity)) throw new Error('no space');
      await new Promise<void>((resolve) => void clock.setTimer(world.takesMs, resolve));
      entries.push(JSON.parse(to));
      made.push(nodeId);
      return { checkpoints: [], lacks: [] };
    },
  });
  running.add(schedule);
  schedule.start();
  const stop = () => {
    running.delete(schedule);
    closing.abort();
    void schedule.stop();
  };
  return { schedule, events, stop, ageSeconds: () => schedule.gauges[0][1] };
};

/** The minute in which each whole backup was begun. */
const minutes = (entries = shared) =>
  entries
    .filter(({ isPartial, gid }) => !isPartial && gid === GID)
    .map(({ atMs }) => (atMs - startMs) / MINUTE);

const stalled = new GaiosError('GROUP_STALLED', 'group 1 cannot be backed up', { facts: { groups: [1] } });

test('nodes that share a destination make one backup in each interval, and keep the newest', async () => {
  const nodes = [1, 2, 3].map((nodeId) => start(nodeId));
  await clock.advance(4 * HOUR + 30 * MINUTE);
  expect(made).toEqual([1, 1, 1, 1, 1]);
  expect(minutes()).toEqual([120, 180, 240]);
  expect(nodes.map((node) => node.ageSeconds())).toEqual([1_800, 1_800, 1_800]);
});

test('the next node stands in for one that is down, and a restart makes no second backup', async () => {
  const [first] = [1, 2, 3].map((nodeId) => start(nodeId));
  await clock.advance(30 * MINUTE);
  first.stop();
  await clock.advance(HOUR);
  start(1);
  await clock.advance(HOUR);
  expect([made, minutes()]).toEqual([
    [1, 2, 1],
    [0, 70, 120],
  ]);
});

test("a peer's unfinished backup stays while that peer is at work, however old it is", async () => {
  world.takesMs = 100 * HOUR;
  const slow = start(1, { keep: 1 });
  await clock.advance(MINUTE);
  unfinished.add({ atMs: startMs, gid: GID, nodeId: 1, isPartial: false });
  world.takesMs = MINUTE;
  start(2, { keep: 1 });
  await clock.advance(3 * HOUR);
  expect([made.includes(2), unfinished.size]).toEqual([true, 1]);
  slow.stop();
  await clock.advance(HOUR);
  expect(unfinished.size).toBe(0);
});

test('nodes with folders of their own each make all backups', async () => {
  const folders = [[], [], []];
  for (const [at, folder] of folders.entries()) start(at + 1, {}, folder);
  await clock.advance(2 * HOUR - MINUTE);
  expect(folders.map((folder) => minutes(folder))).toEqual([
    [0, 60],
    [10, 70],
    [20, 80],
  ]);
});

test('a backup that takes longer than a turn does not shorten the time that is covered', async () => {
  world.takesMs = 25 * MINUTE;
  for (const nodeId of [1, 2, 3]) start(nodeId);
  await clock.advance(4 * HOUR - MINUTE);
  expect([made, minutes()]).toEqual([
    [1, 1, 1, 1],
    [60, 120, 180],
  ]);
});

test('a node waits for a peer at most half an interval, and the first backup of the interval stays', async () => {
  world.takesMs = 50 * MINUTE;
  start(1);
  await clock.advance(0);
  world.takesMs = MINUTE;
  start(2);
  await clock.advance(HOUR - MINUTE);
  expect([made, minutes()]).toEqual([[2, 1], [0]]);
});

test('the second backup of an interval stays, too, if the log archive has a gap between the two', async () => {
  const late = backupNameOf({ atMs: startMs + HOUR, gid: GID, nodeId: 0, isPartial: false });
  const archiver = {
    status: { everyMs: 1_000 },
    backupBegins: () => Promise.resolve(),
    backupsAre: () => Promise.resolve(),
    prune: () => Promise.resolve(),
    startOf: (name) =>
      name.endsWith('node1') && name < late
        ? { sequence: 2, gap: '' }
        : { sequence: name < late ? 9 : 20, gap: '-gap7-node1' },
  };
  world.takesMs = 50 * MINUTE;
  start(1, { keep: 1 }, shared, archiver);
  await clock.advance(0);
  world.takesMs = MINUTE;
  start(2, { keep: 1 }, shared, archiver);
  await clock.advance(HOUR - MINUTE);
  expect(shared.map(({ nodeId }) => nodeId)).toEqual([2, 1]);
  await clock.advance(30 * MINUTE);
  expect(minutes()).toEqual([60]);
});

test('the archive is kept for a backup that was begun in the last `keep` intervals, since it may be under way', async () => {
  let mayBeUnderWay;
  const archiver = {
    status: { everyMs: 1_000 },
    backupBegins: () => Promise.resolve(),
    backupsAre: () => Promise.resolve(),
    prune: (_complete, given) => Promise.resolve(void (mayBeUnderWay = given)),
    startOf: () => undefined,
  };
  start(1, { keep: 2 }, shared, archiver);
  await clock.advance(2 * HOUR + 30 * MINUTE);
  const nameAt = (minute) =>
    backupNameOf({ atMs: startMs + minute * MINUTE, gid: GID, nodeId: 2, isPartial: false });
  expect([59, 60, 140, 200].map((minute) => mayBeUnderWay(nameAt(minute)))).toEqual([
    false,
    true,
    true,
    false,
  ]);
});

test.each([
  ['cannot be reached', { isUnreachable: true }],
  ['can be listed, but not written', { failure: new Error('no space') }],
])('after a time in which the destination %s, only one node backs up', async (_, outage) => {
  world.takesMs = 8 * MINUTE;
  const nodes = [1, 2, 3].map((nodeId) => start(nodeId, { keep: 2 }));
  await clock.advance(30 * MINUTE);
  Object.assign(world, outage);
  await clock.advance(2 * HOUR - MINUTE);
  world = { takesMs: 8 * MINUTE };
  await clock.advance(30 * MINUTE);
  expect([made.length, minutes()]).toEqual([2, [0, expect.any(Number)]]);
  expect(nodes.flatMap(({ schedule }) => schedule.notices)).toEqual([]);
});

const entryAt = (minute: number, nodeId: number): SeriesEntry => ({
  atMs: startMs + minute * MINUTE,
  gid: GID,
  nodeId,
  isPartial: false,
});

test('a burst of backups around the end of an interval does not displace the older one', async () => {
  shared.push(entryAt(-300, 1), entryAt(-3, 1), entryAt(-2, 2), entryAt(-1, 3));
  start(1, { keep: 2 });
  await clock.advance(30 * MINUTE);
  expect(minutes()).toEqual([-300, 0]);
  await clock.advance(HOUR);
  expect(minutes()).toEqual([0, 60]);
});

test('after the interval was made longer, old backups go one at a time', async () => {
  shared.push(entryAt(-30, 1), entryAt(-20, 1), entryAt(-10, 1));
  start(1);
  await clock.advance(30 * MINUTE);
  expect(minutes()).toEqual([-20, -10, 0]);
});

test('the status has the last good backup, after a restart and whichever node made it, and the failure', async () => {
  const first = start(1);
  expect(first.schedule.status).toEqual({ to: 'there', everyMs: HOUR });
  await clock.advance(30 * MINUTE);
  first.stop();
  const { schedule } = start(2);
  await clock.advance(MINUTE);
  const last = { to: JSON.stringify(entryAt(0, 1)), nodeId: 1, atMs: startMs };
  expect(schedule.status).toEqual({ to: 'there', everyMs: HOUR, last: { ...last, ageMs: 31 * MINUTE } });
  world.isUnreachable = true;
  await clock.advance(HOUR);
  expect(schedule.status).toMatchObject({ last: { ...last, ageMs: 91 * MINUTE }, failure: 'no route' });
});

test('while backups fail, none is deleted, their age grows, and the status says why', async () => {
  const node = start(1);
  await clock.advance(2 * HOUR + 30 * MINUTE);
  world.failure = stalled;
  await clock.advance(5 * HOUR);
  expect([minutes(), shared.length]).toEqual([[0, 60, 120], 3]);
  expect(node.ageSeconds()).toBe(5.5 * 3_600);
  expect(node.schedule.notices).toEqual([expect.stringContaining('group 1 cannot be backed up')]);
  world.failure = undefined;
  await clock.advance(10 * MINUTE);
  expect([minutes().length, node.schedule.notices, node.events.at(-1)]).toEqual([3, [], 'backupMade']);
  expect(node.ageSeconds()).toBeLessThanOrEqual(600);
});

test('on a full volume, a lower `keep` frees the surplus, and backups go on', async () => {
  world.room = 3;
  const full = start(1, { keep: 7 });
  await clock.advance(4 * HOUR + 30 * MINUTE);
  expect([minutes(), full.schedule.status.failure]).toEqual([[0, 60, 120], 'no space']);
  full.stop();
  const { events } = start(1, { keep: 2 });
  await clock.advance(2 * MINUTE);
  expect([minutes(), events]).toEqual([[120, 270], ['backupMade']]);
});

test('partial backups are made on request, once in an interval, and neither count nor displace whole ones', async () => {
  const node = start(1, { partial: true });
  await clock.advance(30 * MINUTE);
  world.failure = stalled;
  await clock.advance(5 * HOUR);
  expect(made).toHaveLength(6);
  expect(shared.map(({ isPartial }) => isPartial)).toEqual([false, true, true, true]);
  expect(node.ageSeconds()).toBe(5.5 * 3_600);
  world.failure = undefined;
  await clock.advance(4 * HOUR);
  expect(shared.map(({ isPartial }) => isPartial)).toEqual([false, false, false]);
});

test('the backups of another cluster, and those from the future, neither count nor are deleted', async () => {
  const foreign = [
    { atMs: startMs - HOUR, gid: 8, nodeId: 1, isPartial: false },
    { atMs: startMs, gid: 8, nodeId: 1, isPartial: false },
    { atMs: startMs + 1_000 * HOUR, gid: GID, nodeId: 2, isPartial: false },
  ];
  shared.push(...foreign);
  start(1, { keep: 1 });
  await clock.advance(2 * HOUR + 30 * MINUTE);
  expect(shared).toEqual([...foreign, expect.objectContaining({ atMs: startMs + 2 * HOUR })]);
});

test('the age is infinite until a backup is known, so that restarts do not hide a destination that never worked', async () => {
  world.isUnreachable = true;
  const node = start(1);
  await clock.advance(MINUTE);
  expect([node.ageSeconds(), node.events]).toEqual([Infinity, ['backupFailed']]);
});
