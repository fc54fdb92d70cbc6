/**
 * The directory of groups begins with all existing groups, no matter which node needs it first and what its options
 * say.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { GaiosError, GroupInfo } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '../../../node/test/machines.ts';

const NEWCOMER = 4;

let cluster: TestCluster;

const start = async (groupCount: number): Promise<void> => {
  cluster = await TestCluster.start({ groupCount, stateMachines: () => [new Counter()] });
};

afterEach(() => cluster.close());

test('a group that lacks a voter is founded when the voter comes, even if there is a directory by then', async () => {
  cluster = new TestCluster({ groupCount: 2, stateMachines: () => [new Counter()] });
  const boots = [cluster.boot(1), cluster.boot(2), cluster.boot(3, { groupCount: 1 })];
  await cluster.complete(Promise.all(boots));
  await cluster.complete(create(1, 7));
  await cluster.restart(3);
  await propose(1, 'founded');
  expect(await logOf(1)).toEqual(['founded']);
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
