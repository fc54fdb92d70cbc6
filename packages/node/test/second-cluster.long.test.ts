/** A node with fixed `nodes` that has had a peer, or has checkpoints, bootstraps no second cluster. */

import { Readable } from 'node:stream';
import { afterEach, expect, test } from '@jest/globals';
import { SnapshotStateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

class Counter extends SnapshotStateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
  beginSnapshot() {
    return { bytes: Readable.from([Uint8Array.of(this.count)]), abort() {} };
  }
  async loadSnapshot(_groupIdx, bytes) {
    for await (const piece of bytes) this.count = piece[0];
  }
}

let cluster: TestCluster;
afterEach(() => cluster.close());

const add = async (nodeId = 1) =>
  (await cluster.complete(cluster.node(nodeId).propose(0, Uint8Array.of(1), 1))).result;
const start = async (options) => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter()], ...options });
  await add();
};
/** Without the `bootstrap` that a `TestCluster` gives a single voter. */
const restart = (nodeId, more = {}) => {
  cluster.crash(nodeId, 'kept');
  return cluster.complete(cluster.boot(nodeId, { bootstrap: undefined, ...more }));
};
const grow = (options = {}) => cluster.complete(cluster.node(1).addMember(0, 2, 'memory:2', options));
const gidOf = (nodeId) => cluster.node(nodeId).status().groups[0].gid;
const noticesOf = (nodeId) => cluster.node(nodeId).status().notices.join('\n');
const outgrown = { code: 'INVALID_OPTIONS', message: expect.stringContaining('`bootstrap: false`') };

test('a single node grows only once it would not bootstrap again, and then rejoins after a loss', async () => {
  await start({ voters: 1 });
  await restart(1);
  await cluster.addNode(2);
  await cluster.addNode(3);
  await expect(grow()).rejects.toMatchObject(outgrown);
  await expect(grow({ force: true })).rejects.toMatchObject(outgrown);
  expect(cluster.node(1).showMembership(0).members).toHaveLength(1);

  await restart(1, { bootstrap: false });
  await grow();
  await cluster.complete(cluster.node(1).addMember(0, 3, 'memory:3'));
  cluster.loseDisk(1);
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `memory:${nodeId}` }));
  await restart(1, { bootstrap: false, nodes });
  await cluster.advance(10_000);
  expect(await add()).toBe(2);
});

test('`bootstrap: true` is as careful as the default', async () => {
  await start({ voters: 1 });
  const spelledOut = { bootstrap: true, ports: { trustsBootstrap: undefined } };
  await restart(1, spelledOut);
  await cluster.addNode(2);
  await expect(grow()).rejects.toMatchObject(outgrown);
  await cluster.complete(cluster.node(1).checkpoint(0));
  loseLog(1);
  await restart(1, spelledOut);
  expect([gidOf(1), noticesOf(1)]).toEqual([0, expect.stringContaining('the checkpoints of a cluster')]);
});

test('a single node of a TestCluster grows without a restart, and bootstraps no second cluster', async () => {
  await start({ voters: 1 });
  await cluster.addNode(2);
  await grow();
  cluster.loseDisk(1);
  await cluster.restart(1);
  await cluster.advance(10_000);
  expect([0, gidOf(2)]).toContain(gidOf(1));
});

test.each([
  ['`bootstrap: false`', { bootstrap: false }],
  ['both voters in `nodes`', { nodes: [1, 2].map((nodeId) => ({ nodeId, address: `memory:${nodeId}` })) }],
])('a node that has grown already starts only with other options, such as %s', async (_, options) => {
  await start({ voters: 1 });
  await cluster.addNode(2);
  await grow();
  await expect(restart(1)).rejects.toMatchObject(outgrown);
  await restart(1, options);
  expect(await add()).toBe(2);
});

test('the only voter restarts beside the learners of its options, but makes none a voter', async () => {
  await start({ voters: 1, learners: 1 });
  await restart(1);
  expect(await add()).toBe(2);
  const change = cluster.node(1).changeAllGroups({ kind: 'promote', nodeId: 2 });
  expect(await cluster.complete(change)).toMatchObject([{ error: outgrown }]);
});

test('the only voter bootstraps beside empty or absent learners, but not beside one that has data', async () => {
  await start({ voters: 1, learners: 2 });
  await cluster.complete(cluster.node(2).readBarrier(0));
  const gid = gidOf(2);
  for (const nodeId of [1, 3]) cluster.loseDisk(nodeId);
  await restart(1);
  expect(noticesOf(1)).toContain('node 2 has the log of a cluster that exists');
  await expect(add()).rejects.toMatchObject({ code: expect.stringMatching(/NO_QUORUM|TIMEOUT/) });
  expect([0, gid]).toContain(gidOf(1));

  for (const nodeId of [1, 2]) cluster.loseDisk(nodeId);
  for (const nodeId of [2, 1]) await restart(nodeId);
  expect(await add()).toBe(1);
});

const loseLog = (nodeId) => {
  const files = cluster.volume(nodeId);
  cluster.loseDisk(nodeId);
  files.copyTo(cluster.volume(nodeId));
};

test.each([1, 3])(
  '%i nodes that have lost their logs bootstrap nothing beside a checkpoint',
  async (voters) => {
    await start({ voters });
    const { id } = await cluster.complete(cluster.node(1).checkpoint(0));
    for (const nodeId of cluster.nodeIds) loseLog(nodeId);
    for (const nodeId of cluster.nodeIds) await restart(nodeId);
    await cluster.advance(10_000);
    expect(cluster.nodeIds.map(gidOf)).toEqual(cluster.nodeIds.map(() => 0));
    await expect(add()).rejects.toMatchObject({ code: 'NO_QUORUM' });
    expect(noticesOf(1)).toContain('its data folder has the checkpoints of a cluster');
    expect(cluster.volume(1).paths()).toContain(`/checkpoints/0/${id}/manifest`);
  },
);

test('a node that has lost only its log joins its cluster, and the notice goes', async () => {
  await start();
  await cluster.complete(cluster.node(1).checkpoint(0));
  loseLog(1);
  await restart(1);
  await cluster.advance(10_000);
  expect([await add(), noticesOf(1)]).toEqual([2, '']);
});
