/** Settings that an operator can change while a node runs, and the values that they refuse. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { GaiosError, StateMachine } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

/** Answers no queries. */
class Mute extends StateMachine {
  readonly smId = 2;
  override execute(): void {}
}

let cluster: TestCluster;

const start = async (): Promise<TestCluster> => {
  cluster = await TestCluster.start({ stateMachines: () => [new Counter(), new Mute()] });
  return cluster;
};

const leader = () => cluster.leaderOf(0)!;

/** The instances of proposals that are made in one turn. */
const instancesOf = async (count: number): Promise<number[]> => {
  const calls = Array.from({ length: count }, () => leader().propose(0, text('x'), COUNTER));
  return (await cluster.complete(Promise.all(calls))).map(({ instanceId }) => instanceId);
};

const codeOf = (act: () => unknown): string => {
  try {
    act();
  } catch (error) {
    return error instanceof GaiosError ? error.code : 'another error';
  }
  return 'none';
};

afterEach(async () => {
  await cluster.close();
});

describe('settings at run time', () => {
  test('setBatchCount limits the number of proposals in an instance', async () => {
    await start();
    expect(new Set(await instancesOf(12)).size).toBe(1);
    leader().setBatchCount(0, 3);
    const instances = await instancesOf(12);
    expect(new Set(instances).size).toBe(4);
  });

  test('setBatchDelayMs delays a batch unless it is full', async () => {
    await start();
    const { clock } = cluster;
    leader().setBatchDelayMs(0, 200);
    leader().setBatchCount(0, 3);
    const before = clock.monotonicMs();
    await instancesOf(3);
    expect(clock.monotonicMs() - before).toBeLessThan(200);
    const between = clock.monotonicMs();
    await instancesOf(2);
    expect(clock.monotonicMs() - between).toBeGreaterThanOrEqual(200);
  });

  test('with setBatchDelayMs, the calls of one turn fill up a batch that waits', async () => {
    await start();
    const { clock } = cluster;
    leader().setBatchDelayMs(0, 200);
    leader().setBatchCount(0, 20);
    const before = clock.monotonicMs();
    const waiting = Array.from({ length: 12 }, () => leader().propose(0, text('x'), COUNTER));
    await cluster.advance(10);
    const later = await instancesOf(28);
    const [first] = await Promise.all(waiting);
    expect(later.map((id) => id - first.instanceId)).toEqual([...Array(8).fill(0), ...Array(20).fill(1)]);
    expect(clock.monotonicMs() - before).toBeLessThan(200);
  });

  test('setTimeoutMs sets the timeout of calls that name none', async () => {
    await start();
    const node = leader();
    for (const id of cluster.nodeIds) if (id !== node.nodeId) cluster.crash(id);
    node.setTimeoutMs(300);
    const before = cluster.clock.monotonicMs();
    const call = node.propose(0, text('x'), COUNTER);
    await expect(cluster.complete(call)).rejects.toMatchObject({ name: 'GaiosError' });
    const took = cluster.clock.monotonicMs() - before;
    expect(took).toBeGreaterThanOrEqual(300);
    expect(took).toBeLessThan(400);
  });

  test('values out of bounds and unknown groups are refused', async () => {
    await start();
    const node = cluster.node(1);
    expect(codeOf(() => node.setBatchCount(0, 0))).toBe('INVALID_ARGUMENT');
    expect(codeOf(() => node.setBatchDelayMs(0, -1))).toBe('INVALID_ARGUMENT');
    expect(codeOf(() => node.setTimeoutMs(Number.NaN))).toBe('INVALID_ARGUMENT');
    expect(codeOf(() => node.setMaxPending(9, 1))).toBe('UNKNOWN_GROUP');
    expect(node.getMyNodeId()).toBe(1);
  });

  test('a machine without `query` cannot be read', async () => {
    await start();
    await expect(cluster.complete(cluster.node(1).read(0, 2, 'x'))).rejects.toMatchObject({
      code: 'NOT_QUERYABLE',
    });
  });
});

test.each([
  [1, 40],
  [2, 30],
])('a slow disk that takes %d commits at once is given as many', async (commitsAtOnce, lastMs) => {
  cluster = await TestCluster.start({ voters: 1, diskMs: [20, 20] });
  cluster.disk(1).commitsAtOnce = commitsAtOnce;
  const { clock } = cluster;
  // After this, the first entry of the new leader is on disk, too.
  await cluster.complete(cluster.node(1).propose(0, text('x'), 0));
  await cluster.advance(100);
  const beganMs = clock.monotonicMs();
  const propose = async (): Promise<number> => {
    await cluster.node(1).propose(0, text('x'), 0);
    return clock.monotonicMs() - beganMs;
  };
  const first = propose();
  await cluster.advance(10);
  expect(await cluster.complete(Promise.all([first, propose()]))).toEqual([20, lastMs]);
});
