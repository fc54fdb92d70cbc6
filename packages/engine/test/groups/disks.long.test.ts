/**
 * Groups that were destroyed and created again. Their new incarnation survives new disks, restarts, and calls that were meant
 * for the old one.
 */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import type { GaiosError } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

const NODES = [1, 2, 3];
/** One of the initial groups, until it is destroyed. */
const GROUP = 1;

let world: CheckpointCluster;

afterEach(async () => {
  world.cluster.heal();
  await world.close();
});

const create = (nodeId: number, groupIdx = GROUP): Promise<unknown> =>
  world.cluster.complete(world.cluster.node(nodeId).createGroup({ groupIdx, members: NODES, kind: '' }));

const start = async (): Promise<void> => {
  world = await CheckpointCluster.start({ groupCount: 2 });
  await world.cluster.complete(world.cluster.node(1).destroyGroup(GROUP));
  await create(1);
};

const allRun = (): Promise<void> =>
  world.cluster.until('both groups to run everywhere', () =>
    world.cluster.nodes.every((node) => {
      const { groups } = node.status();
      return groups.length === 2 && groups.every(({ state }) => state === 'running');
    }),
  );

/** The new disk is filled from a checkpoint, since the others have deleted the log before it. */
const replaceDisk = async (nodeId: number): Promise<void> => {
  const { cluster } = world;
  cluster.loseDisk(nodeId);
  const others = NODES.filter((id) => id !== nodeId);
  const [other = 0] = others;
  const before = cluster.node(other).getNowInstanceId(GROUP);
  await world.propose(other, 60, GROUP);
  await world.cleaned(others, before, GROUP);
  await world.boot(nodeId);
  await allRun();
  await cluster.waitForConvergence();
};

test('a group survives when all nodes get new disks, one after the other, and restart', async () => {
  await start();
  for (const nodeId of NODES) await replaceDisk(nodeId);
  const { cluster } = world;
  for (const nodeId of NODES) cluster.crash(nodeId);
  await cluster.startAll();
  await allRun();
  await world.propose(1, 1, GROUP);
  await cluster.waitForConvergence();
  for (const nodeId of NODES) expect(world.machine(nodeId, GROUP).log).toHaveLength(181);
});

test('a voter on a new disk keeps what it has accepted over a restart', async () => {
  await start();
  await replaceDisk(3);
  const { cluster } = world;
  const propose = (nodeId: number, value: string): Promise<unknown> =>
    cluster.complete(cluster.node(nodeId).propose(GROUP, text(value), LOG));
  cluster.partition([[1], [2, 3]]);
  await propose(2, 'of nodes 2 and 3');
  cluster.crash(2);
  cluster.crash(3);
  cluster.heal();
  await cluster.complete(cluster.boot(3));
  await propose(1, 'of nodes 1 and 3');
  expect(world.machine(1, GROUP).log.slice(-2)).toEqual(['of nodes 2 and 3', 'of nodes 1 and 3']);
});

test.each([false, true])(
  'a new disk gets all existing groups, even if the options name fewer (with a directory: %s)',
  async (hasDirectory) => {
    world = await CheckpointCluster.start({ groupCount: 3 });
    const { cluster } = world;
    await world.propose(1, 1, 2);
    if (hasDirectory) await create(1, 7);
    cluster.loseDisk(3);
    const node = await cluster.complete(cluster.boot(3, { groupCount: 1 }));
    await cluster.until('node 3 to run all groups', () => {
      const { groups } = node.status();
      return groups.length === (hasDirectory ? 4 : 3) && groups.every(({ state }) => state === 'running');
    });
    // The new group would take the place of the existing one.
    await expect(create(3, 2)).rejects.toMatchObject({ code: 'GROUP_EXISTS' });
    expect(world.machine(3, 2).log).toHaveLength(1);
  },
);

test('a new disk gets a checkpoint from the leader of a group even if its options name none of the other members', async () => {
  world = await CheckpointCluster.start({ groupCount: 2 });
  const { cluster } = world;
  // Once there is a directory, a node that leaves a group deletes its log.
  await create(1, 9);
  for (const nodeId of [4, 5]) {
    await cluster.addNode(nodeId);
    const address = cluster.addressOf(nodeId);
    for (const groupIdx of [0, GROUP])
      await cluster.complete(cluster.node(3).addMember(groupIdx, nodeId, address));
  }
  for (const nodeId of [1, 2]) await cluster.complete(cluster.node(3).removeMember(GROUP, nodeId));
  await world.propose(3, 60, GROUP);
  await world.cleaned([3, 4, 5], 10, GROUP);
  cluster.loseDisk(3);
  const node = await world.boot(3);
  await cluster.until('the new disk to be bound', () =>
    node.status().groups.every(({ state }) => state === 'running'),
  );
  await cluster.waitForConvergence();
  expect(world.machine(3, GROUP).log).toHaveLength(60);
});

test('a group is not bootstrapped on a disk that has to be emptied, but on the next one', async () => {
  world = await CheckpointCluster.start();
  const { cluster } = world;
  await cluster.complete(cluster.node(2).removeMember(0, 1));
  const added = cluster.node(2).addMember(0, 1, cluster.addressOf(1));
  await cluster.advance(1_000);
  const created = cluster.node(2).createGroup({ groupIdx: GROUP, members: [1], kind: '' });
  await cluster.advance(3_000);
  // If the group were bootstrapped on this disk, no other node would have anything of it.
  const { reasons } = cluster.node(1).readiness({ forRestart: true });
  cluster.loseDisk(1);
  await world.boot(1);
  await cluster.complete(Promise.all([added, created]));
  await world.propose(1, 1, GROUP);
  expect(reasons).toMatchObject([{ code: 'GROUP_NOT_RUNNING', groupIdx: 0 }]);
});

test('a late destroyGroup does not destroy the next incarnation of the group', async () => {
  world = await CheckpointCluster.start({ groupCount: 2 });
  const { cluster } = world;
  // The first call creates the directory.
  await create(1, 9);
  const [slow = 0, quick = 0] = NODES.filter((id) => id !== cluster.leaderOf(0)?.nodeId);
  cluster.network.filter = ({ from, payload }) => {
    const decoded = from === slow ? decodePayload(payload) : undefined;
    if (decoded?.kind !== 'messages') return true;
    return decoded.messages.every(({ message }) => message.kind !== 'SendNewValue');
  };
  const late = cluster.node(slow).destroyGroup(GROUP, { timeoutMs: 30_000 });
  const ended = late.then(
    () => 'done',
    ({ code }: GaiosError) => code,
  );
  await cluster.advance(100);
  await cluster.complete(cluster.node(quick).destroyGroup(GROUP));
  await create(quick);
  await world.propose(quick, 10, GROUP);
  cluster.network.filter = undefined;
  expect(await cluster.complete(ended)).toBe('UNKNOWN_GROUP');
  await world.propose(quick, 1, GROUP);
  expect(world.machine(quick, GROUP).log).toHaveLength(11);
});
