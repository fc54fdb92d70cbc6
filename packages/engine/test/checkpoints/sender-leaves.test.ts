/** The node that sends a checkpoint is removed from the group, and stays connected for other groups. */

import { afterEach, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { CheckpointCluster } from '@gaios/test-harness/checkpoint-cluster';

const GROUP = 1;
/** After this time without a word from its sender, a receiver asks it again. */
const SILENCE_MS = 15_000;

let world: CheckpointCluster;

afterEach(() => world.close());

test.each([
  ['SendFile', SILENCE_MS / 2],
  ['TakeCheckpoint', SILENCE_MS * 1.5],
])('the receiver turns to another sender, after %s was lost', async (lost, withinMs) => {
  world = await CheckpointCluster.start({ learners: 1 });
  const { cluster } = world;
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: GROUP, members: [1, 2, 3], kind: '' }));
  await world.propose(1, 30, GROUP);
  await world.cleaned([1, 2, 3], 1, GROUP);
  let sender = 0;
  let isLosing = true;
  cluster.network.filter = ({ from, to, payload }) => {
    const { message } = decodePayload(payload);
    if (message?.kind === 'TakeCheckpoint') sender ||= to;
    return !(isLosing && message?.kind === lost && [from, to].includes(sender));
  };
  const added = cluster.node(1).addLearner(GROUP, 4, cluster.addressOf(4), { timeoutMs: 1_000 });
  await cluster.complete(added.catch(() => {}));
  await cluster.until('a sender is chosen', () => sender > 0);
  await cluster.complete(cluster.node((sender % 3) + 1).removeMember(GROUP, sender));
  await cluster.until('it has left', () => cluster.node(sender).status().groups.length === 1);
  isLosing = false;
  await cluster.until('it is installed', () => world.said(4, 'checkpointInstalled').length > 0, withinMs);
  expect(world.said(4, 'checkpointFailed')).toContainEqual(
    expect.objectContaining({ peer: sender, reason: 'gone' }),
  );
});
