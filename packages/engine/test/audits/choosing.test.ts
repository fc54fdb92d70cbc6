/** An operator chooses a state, although nodes lag or die. */

import { encodePayload } from '@gaios/proto';
import { afterEach, expect, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(() => world.close());

const node = (nodeId: number) => world.cluster.node(nodeId);
const group = (nodeId: number) => node(nodeId).status().groups[0];

/** Node 3 is down, and has missed log that the others have deleted. */
const start = async () => {
  world = await CheckpointCluster.start();
  await world.cluster.stop(3);
  await world.propose(1, 50);
  await world.cleaned([1, 2], 30);
  return world.cluster;
};

test('no node takes part in keeping a replica that needs a checkpoint', async () => {
  const cluster = await start();
  cluster.volume(3).bytesMax = 0;
  await world.boot(3);
  await cluster.until('node 3 to ask', () => world.said(3, 'needsCheckpoint').length > 0);
  const refusal = { code: 'UNAVAILABLE', message: expect.stringContaining('choose another node') };
  await expect(cluster.complete(node(1).reloadState(0, 3))).rejects.toMatchObject(refusal);
  await expect(cluster.complete(node(3).keepState(0))).rejects.toMatchObject(refusal);
  await world.propose(1, 1);
});

test('if the kept node dies, the status names the way out, and that works', async () => {
  const cluster = await start();
  await cluster.complete(node(2).reloadState(0, 1));
  cluster.crash(1);
  await world.boot(3);
  await cluster.advance(10_000);
  expect(group(2)).toMatchObject({
    condition: 'loading',
    stall: { advice: expect.stringMatching(/^If node 1 cannot .*gaios fork resolve --group 0 --keep NODE/) },
  });
  expect(advised('kept node gone', group(2).stall.advice)).toContain('resolve');
  await cluster.complete(node(2).keepState(0));
  await cluster.until('node 3 to run', () => group(3).state === 'running');
  await world.propose(3, 1);
  expect(world.machine(3).log).toHaveLength(51);
});

test('a resolved fork does not end the hold of a receiver that is not a member', async () => {
  world = await CheckpointCluster.start({ groupCount: 2 });
  const { cluster } = world;
  await world.propose(1, 5, 1);
  const transport = cluster.network.transport();
  await cluster.addNode(4, { ports: { transport } });
  await cluster.complete(node(1).addMember(0, 4, cluster.addressOf(4)));
  const { gid } = node(2).showMembership(1);
  const message = {
    kind: 'InstalledCheckpoint',
    groupIdx: 1,
    gid,
    transfer: 1,
    chosenUpTo: 3,
    caughtUp: false,
  };
  transport.send(2, 'consensus', encodePayload({ kind: 'checkpoint', message }));
  const isHeld = () =>
    node(2)
      .status()
      .groups[1].checkpoints.holds?.some(({ holder }) => holder === 'receiver') === true;
  await cluster.until('node 2 to hold its log', isHeld);
  // The hold outlasts the receiver's process. A running node 4 might fetch a real checkpoint, which would end it.
  cluster.crash(4);
  await cluster.complete(node(2).keepState(1));
  await world.propose(2, 1, 1);
  await cluster.advance(2_000);
  expect(isHeld()).toBe(true);
});
