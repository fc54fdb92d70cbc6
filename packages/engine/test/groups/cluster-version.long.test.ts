/** The cluster version: the rules of a release begin in a group once all nodes run it. */

import { expect, jest, test } from '@jest/globals';
import { decodePayload, encodePayload } from '@gaios/proto';
import { List, MACHINE } from '@gaios/test-harness/list';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { keepClusterVersion, speakAsLastRelease } from '../../../../verify/src/harness/last-release.ts';
import { ClusterVersions } from '../../src/group/cluster-versions.ts';
import type { Group } from '../../src/group/group.ts';
import { decodeRecord, NodeRecordKeeper } from '../../src/identity/node-record.ts';

const OPTIONS = { groupCount: 2, stateMachines: () => [new List()] };

const versionsOf = (cluster: TestCluster) => [
  ...new Set(cluster.nodes.flatMap((node) => node.status().groups.map((group) => group.clusterVersion))),
];

const startMixed = async (oldNodes: number[], options: TestClusterOptions = {}) => {
  const cluster = new TestCluster({ ...OPTIONS, ...options });
  const old = new Set(oldNodes);
  speakAsLastRelease(cluster.network, (nodeId) => old.has(nodeId));
  await cluster.startAll();
  await cluster.waitForLeaders();
  const upgrade = async (nodeId: number) => {
    if (cluster.isRunning(nodeId)) await cluster.stop(nodeId);
    old.delete(nodeId);
    await cluster.complete(cluster.boot(nodeId));
  };
  return { cluster, old, upgrade };
};

const started = jest.spyOn(ClusterVersions.prototype, 'started');

/** Asks the replica of group 1 on the node that has started last. */
const requireVersion = (cluster: TestCluster) => {
  const [group] = started.mock.calls.findLast(([{ groupIdx }]) => groupIdx === 1)!;
  return cluster.complete((group as Group).requireClusterVersion(3, 'a test', { timeoutMs: 5000 }));
};

test.each([1, 3])('a new cluster of %d nodes has the new version from its first instance', async (voters) => {
  const cluster = await TestCluster.start({ ...OPTIONS, voters });
  await cluster.advance(4000);
  // The second instance is the one by which the leader becomes ready. Balancing would add a third after five seconds.
  for (const group of cluster.nodes.flatMap((node) => node.status().groups))
    expect(group).toMatchObject({ clusterVersion: 3, chosenUpTo: 2 });
});

test('a learner that has never come does not hold a new cluster back', async () => {
  const cluster = new TestCluster({ ...OPTIONS, learners: 1 });
  await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId))));
  await cluster.advance(5000);
  expect(versionsOf(cluster)).toEqual([3]);
});

test('data of cluster version 1 gets the version of the last release, although a member is dead', async () => {
  const upgrade = keepClusterVersion(1);
  const cluster = await TestCluster.start({ ...OPTIONS, learners: 1 });
  await cluster.advance(5000);
  for (const nodeId of [1, 2, 3, 4]) await cluster.stop(nodeId);
  upgrade();
  await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId))));
  await cluster.advance(10_000);
  expect(versionsOf(cluster)).toEqual([2]);
  await cluster.complete(cluster.boot(4));
  await cluster.advance(10_000);
  expect(versionsOf(cluster)).toEqual([3]);
});

test('a new folder that can go back to 0.12.0 tells that release to admit no peer in plain text', async () => {
  const encode = jest.spyOn(NodeRecordKeeper.prototype, 'takeDue');
  const { cluster } = await startMixed([2]);
  await cluster.advance(5000);
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('a'), MACHINE));
  const stored = encode.mock.results.flatMap(({ value }) =>
    value ? [decodeRecord(value as Uint8Array)] : [],
  );
  encode.mockRestore();
  expect(stored.at(-1)?.past).toMatchObject({ isUpgraded: true });
});

test('the version rises with the last node, and lasts through a checkpoint and a restart', async () => {
  const { cluster, upgrade } = await startMixed([1, 2, 3]);
  for (const nodeId of [1, 2]) await upgrade(nodeId);
  await cluster.advance(10_000);
  expect(versionsOf(cluster)).toEqual([2]);
  await expect(requireVersion(cluster)).rejects.toMatchObject({
    code: 'NOT_DEPLOYED',
    outcome: 'not-executed',
    facts: { nodeIds: [3] },
    message: expect.stringMatching(/a test needs .* node 3 runs an older version\. Finish the upgrade/),
  });

  await cluster.stop(3);
  await cluster.advance(10_000);
  expect(versionsOf(cluster)).toEqual([2]);
  await expect(requireVersion(cluster)).rejects.toThrow('node 3 does not answer');

  await upgrade(3);
  await cluster.advance(5000);
  expect(versionsOf(cluster)).toEqual([3]);
  await cluster.complete(cluster.node(1).checkpoint(1));
  await upgrade(1);
  expect(versionsOf(cluster)).toEqual([3]);
});

test('an old learner keeps the old version, too', async () => {
  const { cluster, upgrade } = await startMixed([4], { learners: 1 });
  await cluster.advance(10_000);
  await cluster.stop(4);
  await cluster.advance(10_000);
  expect(versionsOf(cluster)).toEqual([2]);
  await upgrade(4);
  await cluster.advance(5000);
  expect(versionsOf(cluster)).toEqual([3]);
});

test('a call that needs the new version raises it, if it comes right after the last start', async () => {
  const { cluster, upgrade } = await startMixed([3]);
  await upgrade(3);
  await requireVersion(cluster);
  expect(cluster.node(3).status().groups[1].clusterVersion).toBe(3);
});

test('a group that is created while a node is down has the version of its cluster', async () => {
  const { cluster, upgrade } = await startMixed([3]);
  const create = async (groupIdx: number) => {
    await cluster.stop(3);
    await cluster.complete(cluster.node(1).createGroup({ groupIdx, kind: '' }));
    await cluster.complete(cluster.node(1).readBarrier(groupIdx));
    await cluster.advance(2000);
    return cluster
      .node(1)
      .status()
      .groups.find((group) => group.groupIdx === groupIdx)!;
  };
  expect((await create(2)).clusterVersion).toBe(2);
  await upgrade(3);
  await cluster.advance(10_000);
  expect(await create(3)).toMatchObject({ clusterVersion: 3, chosenUpTo: 2 });
});

test('a node that goes back after the upgrade is refused, and is told what to do', async () => {
  const { cluster, old, upgrade } = await startMixed([]);
  await cluster.stop(3);
  old.add(3);
  await cluster.complete(cluster.boot(3));
  await cluster.advance(5000);
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('a'), MACHINE));
  await cluster.advance(5000);
  const local = () => cluster.complete(cluster.node(3).read(0, MACHINE, undefined, { consistency: 'local' }));
  expect((await local()).result).toEqual([]);
  expect(cluster.node(1).status().notices).toContainEqual(
    expect.stringMatching(/^node 3 is refused here: its version of Gaios is too old.* upgrade it/),
  );

  await upgrade(3);
  await cluster.advance(5000);
  expect((await local()).result).toEqual(['a']);
  expect(cluster.node(1).status().notices).toEqual([]);
});

test('a node of 0.11.0 or earlier is refused even before the upgrade is finished', async () => {
  const { cluster, upgrade } = await startMixed([2]);
  const carry = cluster.network.carry.bind(cluster.network);
  const spy = jest.spyOn(cluster.network, 'carry').mockImplementation((transport, to, sent) => {
    const decoded = decodePayload(sent.payload);
    if (transport.self?.nodeId !== 3 || decoded.kind !== 'pair') return carry(transport, to, sent);
    const message = { ...decoded.message, wireVersion: undefined };
    return carry(transport, to, { ...sent, payload: encodePayload({ kind: 'pair', message }) });
  });
  await cluster.advance(10_000);
  await cluster.complete(cluster.node(1).propose(0, Buffer.from('a'), MACHINE));
  expect(versionsOf(cluster)).toEqual([2]);
  expect(cluster.node(1).status().notices).toContainEqual(
    expect.stringMatching(/^node 3 is refused here: its version of Gaios is too old.* upgrade it/),
  );

  spy.mockRestore();
  await upgrade(3);
  await cluster.advance(5000);
  expect(cluster.node(1).status().notices.join()).not.toContain('refused');
});
