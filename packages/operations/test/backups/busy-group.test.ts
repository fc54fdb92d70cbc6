/** A backup of a group that goes on making checkpoints while the backup copies another. */

import { Writable } from 'node:stream';
import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster, LOG, LogMachine } from '../../../node/test/checkpoint-cluster.ts';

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
