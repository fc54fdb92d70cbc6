import { afterEach, expect, test } from '@jest/globals';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';
import { PlacementCluster, upTo } from './placement-cluster.ts';
import { carryWholePayloads } from '@gaios/test-harness/whole-payloads';

let world: PlacementCluster;

afterEach(() => world.close());

test('a replica that returns does not vote as the member that it once was, not even after a restart', async () => {
  world = await PlacementCluster.start({ voters: 2 });
  const { cluster } = world;
  const { signal } = new AbortController();
  const place = (at: number, voters: number[], learners: number[] = []): Promise<unknown> =>
    world.complete(
      world.admin(at).post('/placement/members', { group: 1, voters, learners }, { signal, timeoutMs: 0 }),
    );
  // At the start of this log, node 1 is a quorum by itself.
  await world.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
  const large = 'x'.repeat(1 << 20);
  for (const _ of upTo(6)) await world.append(1, large);
  await place(1, [2]);
  await cluster.until('node 1 has left', () => world.groupsAt(1).length === 1);
  await world.append(1, 'without node 1');
  const learned = (): number => cluster.disk(1).peek(1).meta?.chosenUpTo ?? 0;
  let pages = 0;
  carryWholePayloads(cluster.network);
  cluster.network.filter = ({ from, payload }) => from === 1 || payload.length < large.length || pages++ < 1;
  await place(2, [2], [1]);
  await cluster.until('node 1 has the start of the log', () => learned() > 0);
  const start = learned();
  expect(cluster.node(1).showMembership(1).members).toMatchObject([{ nodeId: 1, role: 'voter' }]);
  for (const isRestarted of [false, true]) {
    if (isRestarted) await cluster.restart(1);
    cluster.partition([[1], [2]]);
    await cluster.advance(5_000);
    const proposed = cluster.node(1).propose(1, text('a second history'), LOG);
    await expect(world.complete(proposed)).rejects.toMatchObject({ outcome: 'not-executed' });
    expect(learned()).toBe(start);
  }
  cluster.network.filter = undefined;
  cluster.heal();
  await cluster.advance(3_000);
  await place(2, [1]);
  await world.append(1, 'back');
  expect(((await world.logAt(1, 1)) as string[]).slice(6)).toEqual(['without node 1', 'back']);
});

test('a node stays ready while a replica returns to it, but not while it rebuilds a voter', async () => {
  world = await PlacementCluster.start({ voters: 3 });
  const { cluster } = world;
  const { signal } = new AbortController();
  const place = (voters: number[], learners: number[] = []): Promise<unknown> =>
    world.complete(
      world.admin(2).post('/placement/members', { group: 1, voters, learners }, { signal, timeoutMs: 0 }),
    );
  const state = () => cluster.node(1).status().groups[1]?.state;
  const reasons = () =>
    [{}, { forTraffic: true }, { forRestart: true }].flatMap(
      (options) => cluster.node(1).readiness(options).reasons,
    );
  await world.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  await place([2, 3]);
  await cluster.until('node 1 has left', () => state() === undefined);

  // A move that is interrupted after its first step leaves this behind: a learner whose disk is not bound.
  await cluster.stop(1);
  await place([2, 3], [1]);
  await world.complete(cluster.boot(1));
  for (const isRestarted of [false, true]) {
    if (isRestarted) await cluster.restart(1);
    await cluster.advance(5_000);
    expect([state(), reasons()]).toEqual(['joining', []]);
  }

  await place([1, 2, 3]);
  cluster.loseDisk(1);
  await world.complete(cluster.boot(1));
  await cluster.until(
    'node 1 rebuilds group 1 alone',
    () => state() === 'joining' && cluster.node(1).status().groups[0].state === 'running',
  );
  expect(reasons()).toContainEqual(expect.objectContaining({ code: 'GROUP_NOT_RUNNING', groupIdx: 1 }));
});

test('a move turns to another node if the one that it asks lags', async () => {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  class Lagging extends LogMachine {
    execute(...args) {
      return held.then(() => super.execute(...args));
    }
  }
  world = await PlacementCluster.start({
    stateMachines: (_, nodeId) => [nodeId === 1 ? new Lagging() : new LogMachine()],
    node: { tuning: { executeSilenceMs: 3_600_000 } },
  });
  const { cluster } = world;
  await world.add([4]);
  await world.complete(cluster.node(2).createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  await world.complete(cluster.node(2).propose(0, text('held at node 1'), LOG));
  const drained = world.drain([3]);
  const hasMoved = () => world.lines.some((line) => line.includes('group 1 has its replicas on 1, 2, 4'));
  expect(await cluster.clock.runUntil(hasMoved, 100_000)).toBe(true);
  release();
  await world.complete(drained);
});

test.each([
  ['/placement/members', { group: 0, voters: [7], learners: [] }, 'UNKNOWN_MEMBER'],
  ['/placement/members', { group: 0, voters: ['1'], learners: [] }, 'INVALID_ARGUMENT'],
  ['/placement/members', { group: 0, voters: [1] }, 'INVALID_ARGUMENT'],
  ['/placement/members', { group: 0, voters: [], learners: [1] }, 'NO_VOTERS'],
  ['/placement/master', { group: 5, nodeId: 1 }, 'UNKNOWN_GROUP'],
  ['/placement/directory', { force: true }, 'INVALID_ARGUMENT'],
])('%s refuses %j', async (path, fields, code) => {
  world = await PlacementCluster.start({ voters: 1 });
  const posted = world.admin(1).post(path, fields, { signal: new AbortController().signal, timeoutMs: 0 });
  await expect(world.complete(posted)).rejects.toMatchObject({ code });
});
