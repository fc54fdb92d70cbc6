/** What keeps a log or a checkpoint, and what a node that restarts often still gets done. */

import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { afterEach, expect, jest, test } from '@jest/globals';
import { EXAMINER } from '@gaios/sm-base/internal';
import { MemoryFiles } from '../../../testkit/src/index.ts';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(() => world.close());

const node = (nodeId = 1) => world.cluster.node(nodeId);
const holds = (nodeId = 1) => node(nodeId).status().groups[0].checkpoints.holds ?? [];
const start = async (tuning, options = {}, make?) => {
  world = await CheckpointCluster.start(
    { ...options, node: { tuning: { checkpointEveryInstances: 0, ...tuning } } },
    make,
  );
};
const checkpoint = async (groupIdx = 0) => world.cluster.complete(node().checkpoint(groupIdx));

test('the status says who holds the log, and what ends that', async () => {
  await start({ holdLogCount: 3 });
  node().pauseLogCleaner();
  await world.propose(1, 10);
  const { instanceId } = await checkpoint();
  await world.cluster.advance(1_000);
  expect(holds()).toEqual(
    expect.arrayContaining([
      { holder: 'reserve', logFrom: instanceId - 2, until: expect.stringContaining('holdLogCount') },
      { holder: 'operator', logFrom: 1, until: expect.stringContaining('continueLogCleaner') },
    ]),
  );
  node().continueLogCleaner();
  await world.cluster.advance(15_000);
  expect([holds().map(({ holder }) => holder), world.minChosen(1)]).toEqual([['reserve'], instanceId - 2]);
});

test('a node that always restarts within cleanSettleMs still deletes its log', async () => {
  await start({ cleanSettleMs: 3_600_000, checkpointKeep: 1 });
  for (let life = 0; life < 2; life++) {
    await world.propose(1, 10);
    const { instanceId } = await checkpoint();
    await world.cluster.advance(1_000);
    expect(holds().map(({ holder }) => holder)).toContain('start');
    expect(world.minChosen(1)).toBeLessThan(instanceId);
    await world.cluster.restart(1, 'kept');
    await world.cluster.advance(15_000);
    expect(world.minChosen(1)).toBe(instanceId + 1);
  }
});

test.each([1, 2])(
  'a restart keeps the last checked checkpoint beyond checkpointKeep: %d',
  async (checkpointKeep) => {
    let mayExamine = true;
    const examiner = {
      open: () => {},
      watch: () => {},
      examineCheckpoint: () => (mayExamine ? Promise.resolve() : Promise.reject(new Error('no room'))),
    };
    await start({ checkpointKeep }, { voters: 1 }, () =>
      Object.assign(new LogMachine(), { [EXAMINER]: () => examiner }),
    );
    const stored = () =>
      node()
        .listCheckpoints(0)
        .map(({ instanceId }) => instanceId);
    const make = async () => {
      await world.propose(1, 3);
      const { instanceId } = await checkpoint();
      await world.cluster.advance(1_000);
      return instanceId;
    };
    const made = [await make()];
    mayExamine = false;
    while (made.length <= checkpointKeep) made.push(await make());
    await world.cluster.restart(1, 'kept');
    await world.cluster.advance(1_000);
    expect(stored()).toEqual(made);

    mayExamine = true;
    made.push(await make());
    expect(stored()).toEqual(made.slice(-checkpointKeep));
  },
);

test('a restart does not put off a timed checkpoint', async () => {
  await start({ checkpointEveryMs: 60_000 }, { voters: 1 });
  await world.propose(1, 1);
  await world.cluster.advance(40_000);
  await world.cluster.restart(1, 'kept');
  await world.cluster.advance(15_000);
  expect(node().listCheckpoints(0)).toEqual([]);
  await world.cluster.advance(10_000);
  expect(node().listCheckpoints(0)).toHaveLength(1);
});

/** The disk of node 1's log hangs when its machine begins a snapshot. */
const hanging = (nodeId) =>
  new (class extends LogMachine {
    override beginSnapshot() {
      if (nodeId === 1 && this.log.length > 10) world.cluster.disk(1).hang();
      return super.beginSnapshot();
    }
  })();

test('a checkpoint gets its name only when the log records its instance', async () => {
  await start({ checkpointEveryInstances: 15 }, {}, hanging);
  for (let count = 0; count < 20; count++) await world.propose(2, 1).catch(() => {});
  await world.cluster.advance(3_000);
  expect(node().status().groups[0].checkpoints).toMatchObject({ making: true, stored: [] });
  world.cluster.disk(1).resume();
  await world.cluster.until('the checkpoint', () => node().listCheckpoints(0).length > 0);
  world.cluster.crash(1);
});

test('the only voter keeps its log if it finds a checkpoint above what the log records as chosen', async () => {
  await start({}, { voters: 1 }, hanging);
  await world.propose(1, 5);
  const older = await checkpoint();
  await world.propose(1, 10);
  await checkpoint();
  world.cluster.crash(1);
  world.cluster.disk(1).resume();
  await world.boot(1);
  await world.cluster.until('the log to be executed', () => world.machine(1).log.length === 15);
  expect(world.minChosen(1)).toBeLessThanOrEqual(older.instanceId + 1);
  world.cluster.crash(1);
});

test('a small checkpoint does not wait for a large one', async () => {
  const tuning = { checkpointSendBytes: 1 << 20, checkpointSendsMax: 1, checkpointReceivesMax: 1 };
  const large = randomBytes(6 << 20);
  class Large extends LogMachine {
    override beginSnapshot() {
      return { bytes: Readable.from([large]), abort() {} };
    }
    override async loadSnapshot() {}
  }
  await start(tuning, { groupCount: 4 }, (_, groupIdx) =>
    groupIdx === 1 || groupIdx === 2 ? new Large() : new LogMachine(),
  );
  for (const groupIdx of [0, 1, 2, 3]) {
    await world.cluster.complete(node().propose(groupIdx, Uint8Array.of(65), 7));
    await checkpoint(groupIdx);
  }
  await world.cluster.advance(15_000);
  world.cluster.loseDisk(3);
  await world.boot(3);
  await world.cluster.until(
    'all are installed',
    () => world.said(3, 'checkpointInstalled').length === 4,
    60_000,
  );
  expect(
    world
      .said(3, 'checkpointInstalled')
      .slice(0, 2)
      .map(({ groupIdx }) => groupIdx)
      .toSorted((a, b) => a - b),
  ).toEqual([0, 3]);
});

test('the checkpoints of a lost log go to one folder, also those of a group that the new cluster lacks', async () => {
  await start({}, { voters: 1, groupCount: 2 });
  const { cluster } = world;
  await cluster.complete(node().createGroup({ groupIdx: 5, members: [1], kind: '' }));
  const ids = [];
  for (const groupIdx of [0, 1, 5]) ids.push(`${groupIdx}/${(await checkpoint(groupIdx)).id}`);
  const aside = `/checkpoints/set-aside-gid-${node().status().groups[0].gid}`;
  await cluster.stop(1);
  const survivor = cluster.volume(1);
  cluster.loseDisk(1);
  survivor.copyTo(cluster.volume(1));
  await world.boot(1);
  await cluster.advance(5_000);
  const paths = cluster.volume(1).paths();
  expect(paths.filter((path) => path.endsWith('/manifest')).toSorted()).toEqual(
    ids.map((id) => `${aside}/${id}/manifest`),
  );
});

test.each([1, 2])(
  'a node that ends after it has moved %i of those checkpoints gathers the rest there',
  async (count) => {
    await start({}, { voters: 1, groupCount: 2 });
    const { cluster } = world;
    await cluster.complete(node().createGroup({ groupIdx: 5, members: [1], kind: '' }));
    const ids = [];
    for (const groupIdx of [0, 1, 5]) ids.push(`${groupIdx}/${(await checkpoint(groupIdx)).id}`);
    const aside = `/checkpoints/set-aside-gid-${node().status().groups[0].gid}`;
    await cluster.stop(1);
    const survivor = cluster.volume(1);
    cluster.loseDisk(1);
    survivor.copyTo(cluster.volume(1));
    const rename = Reflect.get(MemoryFiles.prototype, 'rename');
    let moves = 0;
    const spy = jest.spyOn(MemoryFiles.prototype, 'rename').mockImplementation(function (from, to) {
      return to.startsWith(aside) && ++moves > count ? new Promise(() => {}) : rename.call(this, from, to);
    });
    await world.boot(1);
    await cluster.advance(5_000);
    expect(moves).toBe(count + 1);
    cluster.crash(1);
    spy.mockRestore();
    await world.boot(1);
    await cluster.advance(5_000);
    const paths = cluster.volume(1).paths();
    expect(paths.filter((path) => path.endsWith('/manifest')).toSorted()).toEqual(
      ids.map((id) => `${aside}/${id}/manifest`),
    );
  },
);
