/**
 * Groups that are created and destroyed while nodes crash, and many of them at once (docs/membership.md, "Groups at run
 * time").
 */

import { afterEach, describe, expect, test } from '@jest/globals';
import { GaiosError, type GroupInfo } from '../../../node/src/index.ts';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

let cluster: TestCluster;

const start = async (options: TestClusterOptions = {}): Promise<void> => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], ...options });
};

type Told = 'done' | 'not-executed' | 'unknown';

/** The outcome of a call. */
const toldOf = (call: Promise<unknown>): Promise<Told> =>
  call.then(
    () => 'done',
    (error: unknown) => {
      if (!(error instanceof GaiosError)) throw error;
      return error.outcome === 'not-executed' ? 'not-executed' : 'unknown';
    },
  );

/** The outcome of a call, or `unknown` if its process must have crashed before it could answer. */
const settledTold = (told: Promise<Told>): Promise<Told> => {
  const gone = new Promise<Told>((resolve) => {
    cluster.clock.setTimer(16_000, () => resolve('unknown'));
  });
  return cluster.complete(Promise.race([told, gone]));
};

const bootMissing = async (): Promise<void> => {
  for (const id of cluster.nodeIds) if (!cluster.isRunning(id)) await cluster.complete(cluster.boot(id));
};

const stateOf = (groupIdx: number): string[] => [
  ...new Set(
    cluster.nodes.map((node) => {
      const info = node.showGroups().find((each) => each.groupIdx === groupIdx);
      return `${info?.state} ${info?.life} ${info?.version === 0 ? 'waiting' : 'bootstrapped'} ${info?.drained?.join()}`;
    }),
  ),
];

const isEmpty = (nodeId: number, groupIdx: number): boolean => {
  const { meta, records } = cluster.disk(nodeId).peek(groupIdx);
  return meta === undefined && records.length === 0;
};

/**
 * Waits until all nodes agree on whether the group exists. If it does, it must run on all of them. If not, nothing of
 * it may be left.
 */
const expectSettled = async (groupIdx: number): Promise<'live' | 'none'> => {
  await bootMissing();
  const runs = (): boolean =>
    cluster.nodes.every((node) => {
      const status = node.status().groups.find((each) => each.groupIdx === groupIdx);
      return status?.state === 'running' && cluster.isRunning(status.leader);
    });
  const isGone = (): boolean =>
    cluster.nodes.every(
      (node) =>
        node.status().groups.every((each) => each.groupIdx !== groupIdx) && isEmpty(node.nodeId, groupIdx),
    );
  const isSettled = (): boolean => {
    const [state = '', ...others] = stateOf(groupIdx);
    if (others.length > 0) return false;
    if (state.startsWith('live')) return state.includes(' bootstrapped') && runs();
    return (state.startsWith('destroyed') || state.startsWith('undefined')) && isGone();
  };
  await cluster.until(`group ${groupIdx} is settled`, isSettled);
  await cluster.advance(500);
  if (!stateOf(groupIdx)[0]?.startsWith('live')) return 'none';
  await cluster.complete(cluster.node(1).propose(groupIdx, text('it serves'), COUNTER));
  await cluster.waitForConvergence();
  return 'live';
};

afterEach(async () => {
  cluster.heal();
  await cluster.close();
});

/** When to crash, in ms after the call: during its first commits, and later. */
const MOMENTS = [0.4, 1.1, 1.9, 2.8, 4, 6, 9, 15, 30, 60];

describe('a crash', () => {
  test.each([
    ['of the node that was asked', (): number[] => [1]],
    ['of the leader of the directory', (): number[] => [cluster.leaderOf(0)?.nodeId ?? 1]],
    ['of a member', (): number[] => [3]],
    ['of all nodes', (): number[] => [1, 2, 3]],
  ])('%s while a group is created leaves either no group or a complete one', async (_, victims) => {
    const ends = new Set<string>();
    await start();
    let groupIdx = 10;
    for (const moment of MOMENTS) {
      const underWay = groupIdx % 2 === 0 ? 'lost' : 'kept';
      groupIdx++;
      const call = toldOf(
        cluster.node(1).createGroup({ groupIdx, members: [1, 2, 3], kind: 'k' }, { timeoutMs: 15_000 }),
      );
      await cluster.advance(moment);
      for (const id of victims()) cluster.crash(id, underWay);
      await cluster.advance(50);
      const end = await expectSettled(groupIdx);
      ends.add(end);
      const ended = { 'not-executed': 'none', done: 'live', unknown: end };
      expect(end).toBe(ended[await settledTold(call)]);
    }
    expect(ends).toContain('live');
  });

  test.each([
    ['of the node that was asked', (): number[] => [1]],
    ['of the leader of the directory', (): number[] => [cluster.leaderOf(0)?.nodeId ?? 1]],
    ['of a member', (): number[] => [3]],
    ['of all nodes', (): number[] => [1, 2, 3]],
  ])('%s while a group is destroyed and created again leaves nothing half done', async (_, victims) => {
    await start();
    const groupIdx = 9;
    const ends = new Set<string>();
    const create = (): Promise<GroupInfo> =>
      cluster.node(2).createGroup({ groupIdx, members: [1, 2, 3], kind: 'k' }, { timeoutMs: 15_000 });
    for (const moment of MOMENTS) {
      const isThere = stateOf(groupIdx)[0]?.startsWith('live') ?? false;
      if (!isThere) await cluster.complete(create());
      await cluster.complete(cluster.node(2).propose(groupIdx, text('x'), COUNTER));
      const destroyed = cluster.node(1).destroyGroup(groupIdx, { timeoutMs: 15_000 });
      const call = toldOf(moment > 5 ? destroyed.then(create) : destroyed);
      await cluster.advance(moment);
      for (const id of victims()) cluster.crash(id, moment % 2 > 1 ? 'lost' : 'kept');
      await cluster.advance(50);
      const end = await expectSettled(groupIdx);
      ends.add(end);
      const told = await settledTold(call);
      const isDone = told === 'done';
      expect(end).toBe(isDone ? (moment > 5 ? 'live' : 'none') : end);
    }
    expect(ends).toContain('none');
  });
});

test('a vote for a destroyed group that arrives late does not keep the next group from being bootstrapped', async () => {
  await start();
  const groupIdx = 9;
  const create = (): Promise<GroupInfo> =>
    cluster.node(3).createGroup({ groupIdx, members: [1, 2, 3], kind: 'k' }, { timeoutMs: 15_000 });
  const lead = async (index: number, to: number): Promise<void> => {
    const leader = cluster.leaderOf(index);
    if (leader?.nodeId !== to) await cluster.complete(leader!.transferMaster(index, to));
  };
  const propose = (): Promise<unknown> =>
    cluster.complete(cluster.node(1).propose(groupIdx, text('x'), COUNTER));
  await cluster.complete(create());
  await lead(0, 3);
  await lead(groupIdx, 1);
  await propose();
  // The vote of node 2 is on its way for so long that node 3 is asked instead, and the group is destroyed.
  cluster.network.setLink(2, 1, { delayMs: [200, 200] });
  await propose();
  const proposedMs = cluster.clock.monotonicMs();
  await cluster.complete(cluster.node(3).destroyGroup(groupIdx));
  expect(cluster.clock.monotonicMs() - proposedMs).toBeLessThan(150);
  await cluster.complete(create());
}, 60_000);

test('two hundred groups are created under load, and most are destroyed while a node is down', async () => {
  await start();
  let acknowledged = 0;
  const load = new AbortController();
  const client = async (nodeId: number): Promise<void> => {
    while (!load.signal.aborted) {
      await cluster.node(nodeId).propose(0, text('load'), COUNTER);
      acknowledged++;
    }
  };
  const clients = [1, 2, 3].map((id) => client(id));
  const all = Array.from({ length: 200 }, (_, i) => i + 1);
  const beganMs = cluster.clock.monotonicMs();
  const infos = await cluster.complete(
    Promise.all(
      all.map((groupIdx) =>
        cluster.node(1 + (groupIdx % 3)).createGroup({ groupIdx, members: [1, 2, 3], kind: 'k' }),
      ),
    ),
  );
  // In virtual time: elections by rank, two round trips, and a few commits.
  expect(cluster.clock.monotonicMs() - beganMs).toBeLessThan(3_000);
  expect(new Set(infos.map(({ gid }) => gid)).size).toBe(200);
  const values = all.map((groupIdx) =>
    cluster.node(1 + (groupIdx % 3)).propose(groupIdx, text('x'), COUNTER),
  );
  await cluster.complete(Promise.all(values));
  const leaders = new Set(all.map((groupIdx) => cluster.leaderOf(groupIdx)?.nodeId));
  expect(leaders.size).toBe(3);
  load.abort();
  await cluster.complete(Promise.all(clients));
  expect(acknowledged).toBeGreaterThan(30);
  cluster.crash(3);
  await cluster.complete(
    Promise.all(all.slice(0, 150).map((groupIdx) => cluster.node(1).destroyGroup(groupIdx))),
    120_000,
  );
  await cluster.complete(cluster.boot(3));
  const isRid = (): boolean =>
    cluster.nodes.every(
      (node) => node.status().groups.length === 51 && all.slice(0, 150).every((i) => isEmpty(node.nodeId, i)),
    );
  await cluster.until('node 3 has deleted them, too', isRid);
  await cluster.waitForLeaders();
  await cluster.waitForConvergence();
}, 60_000);

test('masters are balanced while groups are created and destroyed', async () => {
  await start({ node: { balanceMasters: true, tuning: { balanceAfterMs: 500 } } });
  const all = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  cluster.crash(3);
  const made = all.map((groupIdx) =>
    cluster.node(1).createGroup({ groupIdx, members: [1, 2, 3], kind: 'k' }, { timeoutMs: 60_000 }),
  );
  await cluster.complete(cluster.boot(3));
  await cluster.complete(Promise.all(made));
  await cluster.complete(cluster.node(2).destroyGroup(4));
  await cluster.stop(3);
  await cluster.complete(cluster.boot(3));
  const shares = (): number[] =>
    [1, 2, 3].map(
      (id) =>
        cluster
          .node(id)
          .status()
          .groups.filter(({ leader }) => leader === id).length,
    );
  // A group that is being handed over has no leader for a moment.
  await cluster.until(
    'every group has a leader, and each node its share',
    () => shares().reduce((sum, share) => sum + share) === 9 && Math.min(...shares()) >= 2,
  );
  expect(Math.max(...shares())).toBeLessThanOrEqual(5);
});
