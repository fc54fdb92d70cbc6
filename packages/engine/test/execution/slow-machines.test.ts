/** Slow state machines yield to the event loop. Time is virtual: a machine is slow by moving the clock. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine, type Node } from '../../../node/src/index.ts';
import { text } from '@gaios/test-harness/machines';

/** A callback may use two slices of 10 ms, and begin one more call in each. */
const HELD_MS_MAX = 30;
/** The first batch has 16 operations, whatever they cost. */
const FIRST_BATCH_MS = 32;

let cluster: TestCluster;
let spentMs = 0;
/** The most time that machines took between two callbacks of the event loop. */
let heldMs = 0;
let readings = 0;

class Slow extends StateMachine {
  readonly smId = 1;
  count = 0;
  costMs = 2;

  execute(): unknown {
    spentMs += this.costMs;
    return ++this.count;
  }

  override query(): unknown {
    spentMs += 2;
    return this.count;
  }
}

const inBatches = (machine: Slow, fixedMs = 0, sizes: number[] = []): Slow =>
  Object.assign(machine, {
    executeBatch(values: readonly Uint8Array[]) {
      spentMs += fixedMs;
      sizes.push(values.length);
      return values.map(() => machine.execute());
    },
  });

const start = async (machine: (groupIdx: number) => Slow, groupCount = 1): Promise<Node> => {
  cluster = await TestCluster.start({
    voters: 1,
    groupCount,
    stateMachines: (groupIdx) => [machine(groupIdx)],
    node: { timeoutMs: 60_000 },
  });
  const { clock } = cluster;
  const [monotonicMs, step] = [clock.monotonicMs.bind(clock), clock.step.bind(clock)];
  let beforeMs = 0;
  spentMs = heldMs = readings = 0;
  clock.monotonicMs = () => {
    readings++;
    return monotonicMs() + spentMs;
  };
  clock.step = (untilMs) => {
    heldMs = Math.max(heldMs, spentMs - beforeMs);
    beforeMs = spentMs;
    return step(untilMs);
  };
  return cluster.node(1);
};

const write = (node: Node, count: number, groupIdx = 0) =>
  node.batchPropose(
    groupIdx,
    Array.from({ length: count }, () => text('x')),
    1,
  );
const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

afterEach(() => cluster.close());

test.each([
  ['one by one', () => new Slow(), HELD_MS_MAX],
  ['in batches', () => inBatches(new Slow()), FIRST_BATCH_MS + HELD_MS_MAX],
  [
    'with promises',
    () =>
      new (class extends Slow {
        override execute(): unknown {
          return Promise.resolve().then(() => super.execute());
        }
      })(),
    HELD_MS_MAX,
  ],
])('operations that are executed %s yield, also in the replay at a start', async (_how, make, limitMs) => {
  let machine = new Slow();
  const node = await start(() => (machine = make()));
  const results = await cluster.complete(write(node, 300));
  expect(results.map(({ result }) => result)).toEqual(upTo(300));
  await cluster.stop(1);
  await cluster.complete(cluster.boot(1));
  expect(machine.count).toBe(300);
  expect(heldMs).toBeLessThanOrEqual(limitMs);
});

test('queries yield, and a stream of them does not keep operations waiting', async () => {
  const node = await start(() => new Slow());
  let isWritten = false;
  const read = async (): Promise<void> => {
    for (let left = 50; left > 0; left--) {
      await node.read(0, 1, undefined, { consistency: 'local' });
      if (isWritten) return;
    }
    throw new Error('the operations starve');
  };
  const written = write(node, 20).then(() => (isWritten = true));
  // Enough of them that some are always waiting. Virtual time, and so the disk, moves only between the waves.
  await cluster.until('the operations are being executed', () => spentMs > 0);
  await cluster.complete(Promise.all([written, ...upTo(100).map(read)]));
  expect(heldMs).toBeLessThanOrEqual(HELD_MS_MAX);
});

test('groups share the time, and take turns', async () => {
  const machines = upTo(20).map(() => new Slow());
  const node = await start((groupIdx) => machines[groupIdx], machines.length);
  const all = Promise.all(machines.map((_, groupIdx) => write(node, 50, groupIdx)));
  await cluster.until('a group is done', () => machines.some(({ count }) => count === 50));
  expect(Math.min(...machines.map(({ count }) => count))).toBeGreaterThanOrEqual(35);
  await cluster.complete(all);
  expect(heldMs).toBeLessThanOrEqual(HELD_MS_MAX);
});

test.each(['executeForCheckpoint', 'executeBatchForCheckpoint'])(
  '%s yields in all groups together',
  async (name) => {
    let replayed = 0;
    const replay = (given: unknown): void => {
      const count = Array.isArray(given) ? given.length : 1;
      replayed += count;
      spentMs += 2 * count;
    };
    const node = await start(() => Object.assign(new Slow(), { costMs: 0, [name]: replay }), 10);
    await cluster.complete(Promise.all(upTo(10).map((each) => write(node, 100, each - 1))));
    await cluster.until('all is replayed', () => replayed === 1000);
    expect(heldMs).toBeLessThanOrEqual(2 * FIRST_BATCH_MS + HELD_MS_MAX);
  },
);

test('batches do not shrink because each has a high fixed cost', async () => {
  const sizes: number[] = [];
  const node = await start(() => inBatches(Object.assign(new Slow(), { costMs: 0.01 }), 60, sizes));
  for (let round = 0; round < 3; round++) await cluster.complete(write(node, 1000));
  expect(sizes.at(-1)).toBe(1000);
});

test('quick operations do not cost a reading of the clock each', async () => {
  const node = await start(() => Object.assign(new Slow(), { costMs: 0.001 }));
  await cluster.complete(write(node, 1000));
  expect(readings).toBeLessThan(150);
});
