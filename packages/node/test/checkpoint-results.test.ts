/** A node refuses a machine that does not name its instance properly, since it would go on without its state. */

import { expect, test } from '@jest/globals';
import { CheckpointCluster, LogMachine } from './checkpoint-cluster.ts';

const naming = (result: () => unknown, smId?: number) =>
  Object.assign(new LogMachine(smId), { getCheckpointInstanceId: result });

test.each([
  ['undefined', () => undefined],
  ['NaN', () => NaN],
  ['1.5', () => 1.5],
  ['string', () => '0'],
  ['bigint', () => 0n],
  ['promise', () => Promise.resolve(0)],
])('getCheckpointInstanceId must not return %s', async (got, result) => {
  const error = {
    code: 'INVALID_ARGUMENT',
    message: expect.stringMatching(`getCheckpointInstanceId must return an integer.*${got}`),
  };
  await expect(CheckpointCluster.start({ voters: 1 }, () => naming(result))).rejects.toMatchObject(error);
  const world = await CheckpointCluster.start({ voters: 1 });
  expect(() => world.cluster.node(1).addStateMachine(0, naming(result, 9))).toThrow(
    expect.objectContaining(error),
  );
  await world.close();
});

test('-1, as in phxpaxos, stands for no state', async () => {
  const world = await CheckpointCluster.start({ voters: 1 }, () => naming(() => -1));
  await world.propose(1, 2);
  expect(world.machine(1).log).toEqual(['v1', 'v2']);
  await world.close();
});
