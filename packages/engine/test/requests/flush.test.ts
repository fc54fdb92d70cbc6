/** `Node.flush`. The virtual clock runs no deferred callback by itself, so a turn ends here only if it is flushed. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine, type Node } from '../../../node/src/index.ts';

let cluster: TestCluster;
let leader: Node;
let whileExecuting: (machine: Count, value: Uint8Array) => void;

class Count extends StateMachine<number> {
  readonly smId = 1;
  #count = 0;

  execute(value: Uint8Array): Promise<number> {
    whileExecuting(this, value);
    return Promise.resolve(++this.#count);
  }

  override query(): number {
    return this.#count;
  }
}

beforeEach(async () => {
  whileExecuting = () => {};
  // With the lease, a read needs nothing but the end of the turn.
  cluster = new TestCluster({ stateMachines: () => [new Count()], node: { leaseReads: true } });
  await cluster.startAll();
  await cluster.waitForLeaders();
  await cluster.advance(2_000);
  leader = cluster.leaderOf(0)!;
});
afterEach(() => cluster.close());

const microtasks = (): Promise<undefined> => new Promise((resolve) => setImmediate(() => resolve(undefined)));

/** Whether a read is answered without a round of the node's event loop. */
const isAnswered = async (read: Promise<unknown>): Promise<boolean> =>
  (await Promise.race([read, microtasks()])) !== undefined;

test('starts a read that would wait for the end of the turn', async () => {
  const read = leader.read(0, 1, undefined);
  expect(await isAnswered(read)).toBe(false);
  leader.flush();
  expect(await isAnswered(read)).toBe(true);
});

test('works once in a round of the event loop, so that a loop of reads cannot block it', async () => {
  const flushedRead = (): Promise<boolean> => {
    const read = leader.read(0, 1, undefined);
    leader.flush();
    return isAnswered(read);
  };
  expect([await flushedRead(), await flushedRead()]).toEqual([true, false]);
  await cluster.advance(1);
  expect(await flushedRead()).toBe(true);
});

test('a long loop of flushed reads does not take ever more turns in a round', async () => {
  const rounds = [0];
  const nextRound = (): void => {
    if (rounds.unshift(0) < 50) cluster.clock.setTimer(0, nextRound);
  };
  const loop = async (): Promise<void> => {
    for (let reads = 0; reads < 200 && rounds.length < 50; reads++) {
      const read = leader.read(0, 1, undefined);
      leader.flush();
      await read;
      rounds[0] = (rounds[0] ?? 0) + 1;
    }
  };
  nextRound();
  await cluster.complete(loop());
  expect(Math.max(...rounds)).toBeLessThan(5);
});

test('from within a state machine executes nothing twice', async () => {
  const executed = new Map<Count, number[]>();
  whileExecuting = (machine, value) => {
    executed.set(machine, [...(executed.get(machine) ?? []), ...value]);
    void leader.read(0, 1, undefined);
    leader.flush();
  };
  const values = [1, 2, 3].map((byte) => Uint8Array.of(byte));
  const results = await cluster.complete(leader.batchPropose(0, values, 1));
  expect(results.map(({ result }) => result)).toEqual([1, 2, 3]);
  await cluster.advance(1_000);
  expect([...executed.values()]).toEqual(cluster.nodes.map(() => [1, 2, 3]));
});

test('does not throw at a closed node', async () => {
  await cluster.complete(leader.close());
  expect(() => leader.flush()).not.toThrow();
});
