/** A majority bootstraps a group that is created at run time, from the disks that group 0 has on record. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const GROUP = 7;

let cluster;

afterEach(() => cluster.close());

const start = async (options = {}) => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], ...options });
};
const create = (members, timeoutMs = 10_000) =>
  cluster.node(1).createGroup({ groupIdx: GROUP, members, kind: '' }, { timeoutMs });
const propose = (nodeId, value) =>
  cluster.complete(cluster.node(nodeId).propose(GROUP, text(value), COUNTER));
const logAt = async (nodeId) =>
  (await cluster.complete(cluster.node(nodeId).read(GROUP, COUNTER, 'log'))).result;
const statusAt = (nodeId) =>
  cluster
    .node(nodeId)
    .status()
    .groups.find(({ groupIdx }) => groupIdx === GROUP);
const disksOf = (groupIdx, nodeId) =>
  cluster
    .node(nodeId)
    .showMembership(groupIdx)
    .members.map(({ storageId }) => storageId);

test('the voter that has missed the bootstrap makes a majority with either of the others', async () => {
  await start();
  cluster.crash(3);
  await cluster.complete(create([1, 2, 3]));
  expect(disksOf(GROUP, 1)).toEqual(disksOf(0, 1));
  // At once: the other voter must know enough as soon as the call has ended.
  cluster.crash(1);
  await cluster.complete(cluster.boot(3));
  await cluster.until('the group runs', () => statusAt(3)?.state === 'running');
  await propose(3, 'a');
  expect(await logAt(2)).toEqual(['a']);
});

test('when the call has ended, a voter that is only slow runs the group, too', async () => {
  await start();
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, members: [1], kind: '' }));
  for (const nodeId of [1, 2]) cluster.network.setLink(nodeId, 3, { delayMs: [150, 150] });
  await cluster.complete(create([1, 2, 3]));
  expect(statusAt(3)).toMatchObject({ state: 'running' });
});

test('a voter that comes with another disk does not count, and is bound by those that do', async () => {
  await start({ voters: 5 });
  for (const nodeId of [4, 5]) cluster.crash(nodeId);
  await cluster.advance(3_000);
  await cluster.complete(create([3, 4, 5], 1_000).catch(() => {}));
  cluster.loseDisk(4);
  await cluster.complete(cluster.boot(4));
  await cluster.until('the new disk runs the group', () => statusAt(4) !== undefined);
  await cluster.advance(10_000);
  expect([statusAt(3).gid, statusAt(4).gid]).toEqual([0, 0]);

  await cluster.complete(cluster.boot(5));
  await cluster.until('all run', () => [3, 4, 5].every((nodeId) => statusAt(nodeId)?.state === 'running'));
  await cluster.waitForConvergence();
  expect(disksOf(GROUP, 4)).toEqual(disksOf(0, 4).slice(2));
});
