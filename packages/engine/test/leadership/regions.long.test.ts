/** Clusters that span regions, with the default tuning: who leads, and how many round trips a call takes. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

const GROUPS = [0, 1, 2, 3, 4, 5];
const VALUE = Buffer.from('+');

type Priority = number | ((groupIdx: number) => number);
type RoundTripMs = (from: number, to: number) => number;

class Counter extends StateMachine {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(): number {
    return this.#count;
  }
}

let cluster: TestCluster;
let priorities: readonly Priority[];

const boot = (nodeId: number): Promise<unknown> =>
  cluster.boot(nodeId, { masterPriority: priorities[nodeId - 1] });

const leaders = (): number[] => GROUPS.map((groupIdx) => cluster.leaderOf(groupIdx)?.nodeId ?? 0);

const writeAll = (nodeId: number): Promise<unknown> =>
  cluster.complete(Promise.all(GROUPS.map((groupIdx) => cluster.node(nodeId).propose(groupIdx, VALUE, 1))));

const create = (roundTripMs: RoundTripMs, given: readonly Priority[]): void => {
  priorities = given;
  const stateMachines = (): Counter[] => [new Counter()];
  cluster = new TestCluster({ voters: given.length, groupCount: GROUPS.length, stateMachines });
  for (const from of cluster.nodeIds) {
    for (const to of cluster.nodeIds) {
      const ms = roundTripMs(from, to) / 2;
      cluster.network.setLink(from, to, { delayMs: [ms, 1.05 * ms] });
    }
  }
};

const start = async (roundTripMs: RoundTripMs, given: readonly Priority[]): Promise<void> => {
  create(roundTripMs, given);
  await cluster.complete(Promise.all(cluster.nodeIds.map(boot)));
  await cluster.waitForLeaders();
  await cluster.advance(3_000);
};

const restart = async (nodeId: number): Promise<void> => {
  await cluster.stop(nodeId);
  await cluster.complete(boot(nodeId));
  await writeAll(nodeId);
  await cluster.advance(2_000);
};

afterEach(() => cluster.close());

const oneRack: RoundTripMs = () => 0.2;
const oneFarNode: RoundTripMs = (from, to) => (from === 3 || to === 3 ? 150 : 2);
/** 150 ms between nodes 1 and 2, 225 ms between 1 and 3, and 300 ms between 2 and 3. */
const threeContinents: RoundTripMs = (from, to) => 75 * (from + to - 1);

describe.each([
  ['one rack', oneRack],
  ['two regions', oneFarNode],
  ['three continents', threeContinents],
])('in %s', (_where, roundTripMs) => {
  test('a rolling restart hands no group to the node with the lowest priority', async () => {
    await start(roundTripMs, [10, 10, 0]);
    expect(leaders()).not.toContain(3);
    await restart(1);
    expect(leaders()).toEqual(GROUPS.map(() => 2));
    await restart(2);
    expect(leaders()).toEqual(GROUPS.map(() => 1));
  });

  test('a node with the lowest priority wins no first election by having started earlier', async () => {
    create(roundTripMs, [10, 10, 0]);
    await cluster.complete(boot(3));
    await cluster.advance(3_000);
    await cluster.complete(Promise.all([1, 2].map(boot)));
    await writeAll(3);
    expect(leaders()).not.toContain(3);
  });

  test('after a crash, the best node that is left leads, and no call fails', async () => {
    await start(roundTripMs, [10, 10, 0]);
    cluster.crash(1);
    await writeAll(3);
    expect(leaders()).toEqual(GROUPS.map(() => 2));
  });

  test('leaders stay, and a read sees the write before it, on whichever node', async () => {
    await start(roundTripMs, [10, 10, 10]);
    // The nodes first balance their leaders.
    await cluster.advance(30_000);
    const before = leaders();
    let changes = 0;
    for (const node of cluster.nodes) node.on('leaderChange', () => void changes++);
    const caller = async (nodeId: number): Promise<void> => {
      for (let call = 0; call < 15; call++) {
        const written = await cluster.node(nodeId).propose(0, VALUE, 1);
        const seen = await cluster.node(1 + (call % 3)).read(0, 1);
        expect(seen.result).toBeGreaterThanOrEqual(written.result as number);
      }
    };
    await cluster.complete(Promise.all([1, 2, 3, 1, 2, 3].map(caller)));
    expect([changes, leaders()]).toEqual([0, before]);
  });
});

test('a hand-over follows the priorities of each group', async () => {
  await start(oneRack, [10, (groupIdx) => (groupIdx < 3 ? 5 : 0), (groupIdx) => (groupIdx < 3 ? 0 : 5)]);
  await cluster.stop(1);
  await writeAll(2);
  expect(leaders()).toEqual([2, 2, 2, 3, 3, 3]);
});

test('a node that restarts with the default priority no longer counts with its former one', async () => {
  await start(oneRack, [10, 5, 0]);
  priorities = [10, 5, 10];
  await restart(3);
  await restart(1);
  expect(leaders()).toEqual(GROUPS.map(() => 3));
});

test('a node with the lowest priority leads if no other can', async () => {
  await start(oneRack, [10, 0, 0]);
  await cluster.stop(1);
  await writeAll(2);
  expect(new Set(leaders())).toEqual(new Set([2, 3]));
});

test('a leader that is removed hands over to the voter with the highest priority', async () => {
  await start(oneRack, [10, 0, 5]);
  await cluster.complete(cluster.node(3).removeMember(1, 1));
  expect(leaders()[1]).toBe(3);
});

test.each([50, 1_000])('at %d reads a second, a read at a follower takes one round trip', async (rate) => {
  await start(() => 100, [10, 0, 0]);
  const timed = async (): Promise<number> => {
    const beganMs = cluster.clock.monotonicMs();
    await cluster.node(2).read(0, 1);
    return (cluster.clock.monotonicMs() - beganMs) / 100;
  };
  const reads: Promise<number>[] = [];
  while (reads.length < 300) {
    reads.push(timed());
    await cluster.advance(1_000 / rate);
  }
  const roundTrips = (await cluster.complete(Promise.all(reads))).toSorted((a, b) => a - b);
  expect(roundTrips[150]).toBeLessThan(1.15);
});
