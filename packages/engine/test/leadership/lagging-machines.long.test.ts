/** Replicas whose machines are slower than the log: who leads, and who is ready. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { decodePayload } from '@gaios/proto';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

let cluster: TestCluster;
/** By node: how long an operation takes, ms. */
let delayMs: (nodeId: number) => number;
/** The leaders of group 0 since the start, as node 3 has seen them. */
let leaders: number[];

class Counter extends StateMachine {
  readonly smId = 1;
  readonly #nodeId: number;
  #count = 0;

  constructor(nodeId: number) {
    super();
    this.#nodeId = nodeId;
  }

  execute(): unknown {
    const ms = delayMs(this.#nodeId);
    if (ms === 0) return ++this.#count;
    return new Promise((resolve) => cluster.clock.setTimer(ms, () => resolve(++this.#count)));
  }
}

/** Node 1 leads at first, and node 2 is next in rank. */
const start = async (node: TestClusterOptions['node'] = {}): Promise<void> => {
  delayMs = () => 0;
  cluster = await TestCluster.start({ stateMachines: (_, nodeId) => [new Counter(nodeId)], node });
  await cluster.advance(1_000);
  if (cluster.leaderOf(0)?.nodeId !== 1) await cluster.complete(cluster.leaderOf(0)!.transferMaster(0, 1));
  leaders = [];
  cluster.node(3).on('leaderChange', ({ leader }) => void (leader !== 0 && leaders.push(leader)));
};

afterEach(() => cluster.close());

/** Ten writes a second, for which nobody waits. A slow node would keep its own writes out of the log. */
const load = async (ms: number, writer = 3): Promise<void> => {
  for (let at = 0; at < ms; at += 100) {
    cluster
      .node(writer)
      .propose(0, Buffer.from('+'), 1)
      .catch(() => {});
    await cluster.advance(100);
  }
};

const slow = (...nodeIds: number[]): void =>
  void (delayMs = (nodeId) => (nodeIds.includes(nodeId) ? 400 : 0));

const reasons = (nodeId: number, options = {}): string[] =>
  cluster
    .node(nodeId)
    .readiness(options)
    .reasons.map(({ code }) => code);

describe('a follower that lags', () => {
  test('is not ready until it has caught up', async () => {
    await start();
    slow(2);
    await load(5_000);
    expect([reasons(2), reasons(2, { forTraffic: true })]).toEqual([['MACHINE_LAGS'], ['MACHINE_LAGS']]);
    expect([reasons(1), reasons(1, { forRestart: true }), reasons(2, { forRestart: true })]).toEqual([
      [],
      [],
      [],
    ]);
    slow();
    await load(1_500);
    expect([reasons(2), reasons(2, { forTraffic: true }), leaders]).toEqual([[], [], []]);
  });

  test.each(['stop', 'crash'] as const)(
    'is passed over at a %s of the leader, whatever its priority',
    async (end) => {
      await start();
      await cluster.stop(2);
      await cluster.stop(3);
      await cluster.complete(Promise.all([cluster.boot(2), cluster.boot(3, { masterPriority: () => 5 })]));
      await cluster.waitForLeaders();
      if (cluster.leaderOf(0)?.nodeId !== 1)
        await cluster.complete(cluster.leaderOf(0)!.transferMaster(0, 1));
      cluster.node(3).on('leaderChange', ({ leader }) => void (leader !== 0 && leaders.push(leader)));
      slow(2);
      await load(5_000);
      leaders = [];
      await cluster[end](1);
      await cluster.until('node 3 is master', () => cluster.node(3).isMaster(0), 3_000);
      expect(leaders).toEqual([3]);
    },
  );

  test('is refused as the target of a transfer, and is no successor for a restart', async () => {
    await start();
    slow(2, 3);
    await load(5_000, 1);
    const refusal = { code: 'TRANSFER_FAILED', message: expect.stringContaining('node 2 lag behind') };
    await expect(cluster.complete(cluster.node(1).transferMaster(0, 2))).rejects.toMatchObject(refusal);
    expect(reasons(1, { forRestart: true })).toEqual(['NO_SUCCESSOR']);
  });
});

describe('a leader that lags', () => {
  test.each([
    ['the voter with the highest priority, although another answers sooner', [1], 3],
    ['a voter with a lower priority if only that one is current', [1, 3], 2],
  ])('yields to %s', async (_whom, lagging, successor) => {
    await start();
    await cluster.stop(2);
    await cluster.complete(cluster.boot(2, { masterPriority: 0 }));
    cluster.network.setLink(3, 1, { delayMs: [50, 50] });
    slow(...lagging);
    await load(6_000, successor);
    expect(leaders).toEqual([successor]);
  });

  test('yields to the voter that is current, and does not ask for the group again', async () => {
    await start({ balanceMasters: true });
    slow(1, 2);
    await load(5_000);
    expect([leaders, cluster.node(3).isMaster(0)]).toEqual([[3], true]);
    await load(25_000);
    expect(leaders).toEqual([3]);
  });

  test('yields before it has become master, if it was chosen before its lag was known', async () => {
    await start();
    slow(2);
    for (let count = 0; count < 100; count++)
      await cluster.complete(cluster.node(1).propose(0, Buffer.from('+'), 1));
    await cluster.stop(1);
    await cluster.until('node 3 is master', () => cluster.node(3).isMaster(0), 4_000);
    expect(leaders).toEqual([2, 3]);
  });

  test('stays if all lag alike, and then every node takes traffic', async () => {
    await start();
    slow(1, 2, 3);
    // Only a burst gets into the log before the node knows how slow it is.
    for (let count = 0; count < 60; count++)
      cluster
        .node(3)
        .propose(0, Buffer.from('+'), 1)
        .catch(() => {});
    await load(6_000);
    expect([1, 2, 3].map((nodeId) => reasons(nodeId))).toEqual([1, 2, 3].map(() => ['MACHINE_LAGS']));
    expect([1, 2, 3].flatMap((nodeId) => reasons(nodeId, { forTraffic: true }))).toEqual([]);
    expect(reasons(1, { forRestart: true })).toEqual([]);
    await cluster.advance(25_000);
    expect([leaders, reasons(1)]).toEqual([[], []]);
  });

  test('does not get the lead back if leading is what makes a node lag', async () => {
    await start();
    delayMs = (nodeId) => (cluster.leaderOf(0)?.nodeId === nodeId ? 400 : 0);
    await load(25_000);
    expect(leaders.toSorted((a, b) => a - b)).toEqual([2, 3]);
  });

  test('stays beside nodes that do not know the question', async () => {
    await start();
    cluster.network.filter = ({ payload }) => decodePayload(payload).kind !== 'lag';
    slow(1);
    await load(6_000);
    expect([leaders, reasons(1), reasons(1, { forTraffic: true })]).toEqual([[], ['MACHINE_LAGS'], []]);
  });
});

test('one long operation is no lag, and a short backlog is none either', async () => {
  await start();
  const seen = new Set<string>();
  let pauses = 1;
  delayMs = (nodeId) => (nodeId !== 1 ? 0 : pauses-- > 0 ? 8_000 : 5);
  for (let round = 0; round < 120; round++) {
    await load(100);
    for (const code of reasons(1)) seen.add(code);
  }
  expect([leaders, [...seen]]).toEqual([[], []]);
});
