/** A backup of a group that goes on making checkpoints while the backup copies another. */

import { Writable } from 'node:stream';
import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster, LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;

afterEach(() => world.close());

test('the backup gets the checkpoint that it has made, and the node removes it afterwards', async () => {
  // The checkpoint of group 0 is larger than the 8 MiB that the tar stream buffers.
  world = await CheckpointCluster.start(
    { voters: 1, groupCount: 2 },
    (_, groupIdx) => new LogMachine(LOG, groupIdx === 0 ? 10_000_000 : 0),
  );
  const { cluster } = world;
  const node = cluster.node(1);
  const stored = () => node.listCheckpoints(1).map(({ id }) => id);
  for (const groupIdx of [0, 1]) await world.propose(1, 3, groupIdx);
  let resume;
  const to = new Writable({
    highWaterMark: 1,
    write: (_piece, _encoding, done) => (resume === undefined ? void (resume = done) : done()),
  });
  const backup = node.backup({ to });
  await cluster.until('the copy to begin', () => resume !== undefined);
  const [chosen] = stored();
  await world.propose(1, 100, 1);
  resume();
  expect((await cluster.complete(backup)).checkpoints[1].id).toBe(chosen);
  await cluster.until('it to be removed', () => !stored().includes(chosen));
});

/** Begins a backup on node 1 that stops in the copy of group 0. */
const stuckBackup = async () => {
  world = await CheckpointCluster.start(
    { groupCount: 2 },
    (_, groupIdx) => new LogMachine(LOG, groupIdx === 0 ? 9_000_000 : 0),
  );
  const { cluster } = world;
  // Node 1 has to read group 2 from node 2.
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 2, members: [2], kind: '' }));
  for (const groupIdx of [0, 1]) await world.propose(1, 3, groupIdx);
  let isStuck = false;
  const to = new Writable({ highWaterMark: 1, write: () => void (isStuck = true) });
  cluster
    .node(1)
    .backup({ to })
    .catch(() => {});
  await cluster.until('the copy to begin', () => isStuck);
};

const holders = (nodeId, groupIdx) =>
  (world.cluster.node(nodeId).status().groups[groupIdx].checkpoints.holds ?? []).map(({ holder }) => holder);

test('a long backup renews its holds, and they end when its node dies', async () => {
  await stuckBackup();
  await world.cluster.advance(150_000);
  expect([holders(1, 1), holders(2, 2)]).toEqual([
    expect.arrayContaining(['backup']),
    expect.arrayContaining(['backup']),
  ]);
  world.cluster.crash(1);
  await world.cluster.advance(5_000);
  expect(holders(2, 2)).not.toContain('backup');
});
