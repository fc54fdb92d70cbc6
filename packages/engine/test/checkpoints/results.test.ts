/** However a machine says that it has no state of its own, it gets its state from the checkpoint. */

import { expect, test } from '@jest/globals';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

test.each([undefined, -1, '0'])(
  'a machine whose instance is %p keeps its state over a restart',
  async (none) => {
    const make = () => Object.assign(new LogMachine(), { getCheckpointInstanceId: () => none });
    const world = await CheckpointCluster.start({ voters: 1 }, make);
    await world.propose(1, 50);
    await world.cleaned([1], 10);
    await world.cluster.stop(1);
    await world.boot(1);
    await world.propose(1, 1);
    expect(world.machine(1).log).toHaveLength(51);
    await world.close();
  },
);
