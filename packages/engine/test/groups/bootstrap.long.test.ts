/**
 * The directory of groups begins with all existing groups, no matter which node needs it first and what its options
 * say.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { GaiosError, GroupInfo } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const NEWCOMER = 4;

let cluster: TestCluster;

const start = async (groupCount: number): Promise<void> => {
  cluster = await TestCluster.start({ groupCount, stateMachines: () => [new Counter()] });
};

afterEach(() => cluster.close());

test('a group that lacks a voter is bootstrapped when the voter comes, even if there is a directory by then', async () => {
  cluster = new TestCluster({ groupCount: 2, stateMachines: () => [new Counter()] });
  const boots = [cluster.boot(1), cluster.boot(2), cluster.boot(3, { groupCount: 1 })];
  await cluster.complete(Promise.all(boots));
  await cluster.complete(create(1, 7));
  await cluster.restart(3);
  await propose(1, 'bootstrapped');
  expect(await logOf(1)).toEqual(['bootstrapped']);
});

/** Adds a member of group 0 only, whose options name no other group. */
const join = async (): Promise<void> => {
  await cluster.addNode(NEWCOMER, { groupCount: 1 });
  await cluster.complete(cluster.node(1).addMember(0, NEWCOMER, cluster.addressOf(NEWCOMER)));
};

const create = (nodeId: number, groupIdx: number): Promise<GroupInfo> =>
  cluster.node(nodeId).createGroup({ groupIdx, members: [1, 2, 3], kind: '' });

const codeOf = (promise: Promise<unknown>): Promise<string> =>
  cluster.complete(
    promise.then(
      () => 'done',
      ({ code }: GaiosError) => code,
    ),
  );

const propose = (groupIdx: number, value: string): Promise<unknown> =>
  cluster.complete(cluster.node(1).propose(groupIdx, text(value), COUNTER));

const logOf = async (groupIdx: number): Promise<unknown> =>
  (await cluster.complete(cluster.node(2).read(groupIdx, COUNTER, 'log'))).result;

test.each<[string, number[]]>([
  ['all are up', []],
  ['a node is down', [3]],
])(
  'a node that knows only group 0 cannot create a group in the place of an existing one: %s',
  async (_, down) => {
    await start(3);
    await propose(2, 'kept');
    await join();
    for (const nodeId of down) cluster.crash(nodeId);
    expect(await codeOf(create(NEWCOMER, 2))).toBe('GROUP_EXISTS');
    expect(await logOf(2)).toEqual(['kept']);
  },
);

test('the first two calls may come from nodes that know different groups', async () => {
  await start(3);
  await propose(2, 'kept');
  await join();
  const first = [codeOf(create(NEWCOMER, 2)), codeOf(create(1, 7)), codeOf(create(NEWCOMER, 1))];
  expect(await Promise.all(first)).toEqual(['GROUP_EXISTS', 'done', 'GROUP_EXISTS']);
  expect(await logOf(2)).toEqual(['kept']);
});

test('a node that knows only group 0 cannot replace a group that was added by a larger groupCount', async () => {
  await start(1);
  for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
  await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId, { groupCount: 2 }))));
  await cluster.until('the second group to run', () =>
    cluster.nodes.every((node) => node.status().groups[1]?.state === 'running'),
  );
  await propose(1, 'kept');
  await join();
  expect(await codeOf(create(NEWCOMER, 1))).toBe('GROUP_EXISTS');
  expect(await logOf(1)).toEqual(['kept']);
});

const isReady = (node): boolean => node.readiness().ready;
const runAll = (count: number) => (): boolean =>
  cluster.nodes.every((node) => node.status().groups.length === count && isReady(node));

const raise = async (nodeId: number, groupCount: number): Promise<void> => {
  await cluster.complete(cluster.stop(nodeId));
  await cluster.complete(cluster.boot(nodeId, { groupCount }));
};

test.each<[string, () => Promise<unknown>]>([
  ['nothing', async () => {}],
  [
    'a lost disk',
    async () => {
      cluster.crash(2);
      cluster.loseDisk(2);
      await cluster.complete(cluster.boot(2, { bootstrap: false }));
    },
  ],
  ['the bootstrap of the directory', () => cluster.complete(create(1, 2))],
  ['a node that has joined', join],
])(
  'a raised groupCount creates the groups, and every node of the rolling restart gets ready: after %s',
  async (_, event) => {
    cluster = await TestCluster.start({
      stateMachines: () => [new Counter()],
      node: { groupKinds: ['bank'] },
    });
    await event();
    for (const nodeId of [1, 2, 3]) {
      await cluster.until('all to be ready', () => cluster.nodes.every(isReady));
      await raise(nodeId, 4);
      await cluster.until('all to run four groups', runAll(4));
      await propose(3, `after ${nodeId}`);
    }
    expect(await logOf(3)).toEqual(['after 1', 'after 2', 'after 3']);
  },
);

test('a raised groupCount needs only a majority, and may come with an empty disk', async () => {
  await start(1);
  cluster.crash(1);
  cluster.loseDisk(1);
  await cluster.complete(cluster.boot(1, { groupCount: 2 }));
  await cluster.until('all to run two groups', runAll(2));
  cluster.crash(3);
  await raise(1, 100);
  await cluster.until('both to run all groups', runAll(100));
  await propose(99, 'kept');
  expect(await logOf(99)).toEqual(['kept']);
});

test('a node that has missed the creation and the end of a group does not create it again', async () => {
  await start(1);
  cluster.crash(3);
  await raise(1, 2);
  await cluster.until('both to run two groups', runAll(2));
  await cluster.complete(cluster.node(1).destroyGroup(1));
  await cluster.complete(cluster.boot(3, { groupCount: 2 }));
  await cluster.advance(10_000);
  expect(cluster.node(3).showGroups()[1]).toMatchObject({ state: 'destroyed', life: 1 });
});

/** The virtual time that `Node.run` takes. */
const startMs = async (nodeId: number, options: object): Promise<number> => {
  const beganMs = cluster.clock.monotonicMs();
  const boot = cluster.boot(nodeId, options).then(() => cluster.clock.monotonicMs() - beganMs);
  return cluster.complete(boot);
};

test.each([1, 3])(
  'with %i voters, a program can use the new groups as soon as it has its node',
  async (voters) => {
    cluster = await TestCluster.start({ voters, groupCount: 2 });
    await cluster.stop(1);
    const program = async (): Promise<unknown> => {
      const node = await cluster.boot(1, { groupCount: 4 });
      node.addStateMachine(3, new Counter());
      return node.status().groups.length;
    };
    expect(await cluster.complete(program())).toBe(4);
  },
);

test('a start does not wait for the old nodes to get the code of the new groups', async () => {
  const stateMachines = (groupIdx: number) => {
    if (groupIdx > 0) throw new Error('no such group');
    return [];
  };
  cluster = await TestCluster.start({ stateMachines });
  await cluster.stop(3);
  expect(await startMs(3, { groupCount: 3, stateMachines: () => [] })).toBeLessThan(500);
  expect(cluster.node(3).status().groups).toHaveLength(3);
});

test('a start does not wait for a group that is destroyed, or runs elsewhere', async () => {
  await start(1);
  await cluster.complete(create(1, 1));
  await cluster.complete(cluster.node(1).destroyGroup(1));
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 2, members: [2], kind: '' }));
  await cluster.stop(1);
  const usualMs = await startMs(1, { groupCount: 1 });
  await cluster.stop(1);
  expect(await startMs(1, { groupCount: 3 })).toBeLessThanOrEqual(usualMs);
});

test('without a quorum, the start does not wait for the new groups, but readBarrier and waitFor do', async () => {
  await start(1);
  await propose(0, 'kept');
  for (const nodeId of [1, 2, 3]) await cluster.stop(nodeId);
  expect(await startMs(1, { groupCount: 2 })).toBeLessThan(100);
  const node = cluster.node(1);
  expect(await codeOf(node.readBarrier(1, { timeoutMs: 100 }))).toBe('UNKNOWN_GROUP');
  expect(await codeOf(node.readBarrier(1, { signal: AbortSignal.abort() }))).toBe('ABORTED');
  const waits = Promise.all([node.readBarrier(1), node.waitFor({ groupIdx: 1, leader: true })]);
  const boots = [2, 3].map((nodeId) => cluster.boot(nodeId, { groupCount: 2 }));
  expect(await codeOf(Promise.all([waits, ...boots]))).toBe('done');
});

test('groups that cannot be created are named once', async () => {
  const warnings: unknown[] = [];
  const logger = { log: (level, message) => void (level === 'warn' && warnings.push(message)) };
  cluster = await TestCluster.start({ voters: 1, node: { logger, tuning: { groupsMax: 2 } } });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 7, members: [1], kind: '' }));
  await raise(1, 2);
  await cluster.advance(10_000);
  expect(warnings).toEqual([expect.stringContaining('cannot be created')]);
});

test.each([1, 2, 3])(
  'if node %i alone has a higher groupCount at the first start, that number holds',
  async (higher) => {
    cluster = new TestCluster({ stateMachines: () => [new Counter()] });
    const boot = (nodeId: number) => cluster.boot(nodeId, { groupCount: nodeId === higher ? 2 : 1 });
    await cluster.complete(Promise.all([1, 2, 3].map(boot)));
    await cluster.until('all to run two groups', runAll(2));
    await propose(1, 'kept');
    expect(await logOf(1)).toEqual(['kept']);
  },
);
