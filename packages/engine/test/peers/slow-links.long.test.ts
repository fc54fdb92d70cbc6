/** Links on which a large message takes longer than nodes wait for an answer. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine } from '../../../node/src/index.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

let cluster: TestCluster;
afterEach(() => cluster.close());

class Sizes extends StateMachine<number> {
  readonly smId = 1;
  execute(value: Uint8Array): number {
    return value.length;
  }
}

/**
 * Delays messages on bulk connections to `receivers` by their size. A message behind more than `queueMax` bytes is
 * dropped.
 */
const slowDown = (bytesPerMs: number, receivers: readonly number[], queueMax = Infinity): void => {
  const { network, clock } = cluster;
  const make = network.transport.bind(network);
  network.transport = () => {
    const transport = make();
    const send = transport.send.bind(transport);
    const freeMs = new Map<number, number>();
    transport.send = (to, channel, payload) => {
      if (channel !== 'bulk' || !receivers.includes(to)) return send(to, channel, payload);
      const waitMs = Math.max(0, (freeMs.get(to) ?? 0) - clock.monotonicMs());
      if (waitMs * bytesPerMs > queueMax) return;
      const delayMs = waitMs + payload.length / bytesPerMs;
      freeMs.set(to, clock.monotonicMs() + delayMs);
      clock.setTimer(delayMs, () => send(to, channel, payload));
    };
    return transport;
  };
};

test.each([
  ['1 Gbit/s, 1 ms', 125_000, 1],
  ['100 Mbit/s, 1 ms', 12_500, 1],
  ['1 Gbit/s, 40 ms', 125_000, 40],
])(
  'after a leader crashed with many large values in flight, the next one fetches them over %s',
  async (_name, bytesPerMs, delayMs) => {
    const valueBytes = 600 * KiB;
    cluster = new TestCluster({ stateMachines: () => [new Sizes()] });
    slowDown(bytesPerMs, [1, 2, 3]);
    cluster.network.setBehaviour({ delayMs: [delayMs, delayMs] });
    await cluster.startAll();
    await cluster.waitForLeaders();
    await cluster.advance(2_000);
    const leader = cluster.leaderOf(0)!;
    const [other = leader] = cluster.nodes.filter((node) => node !== leader);
    // The others accept the values, but the leader does not hear it, as if it crashed at this moment.
    cluster.network.filter = ({ to }) => to !== leader.nodeId;
    for (let at = 0; at < 40; at++)
      leader.propose(0, new Uint8Array(valueBytes), 1, { timeoutMs: 30_000 }).catch(() => {});
    await cluster.advance((27 * valueBytes) / bytesPerMs + 2 * delayMs);
    cluster.crash(leader.nodeId);
    cluster.network.filter = undefined;
    const proposed = other.propose(0, new Uint8Array(1), 1, { timeoutMs: 60_000 });
    expect((await cluster.complete(proposed, 90_000)).result).toBe(1);
  },
);

// Sizes and waits are a tenth of the defaults.
test.each([0.5, 1.25, 3])(
  'a node that is behind catches up even if a value takes %d times as long as the node waits',
  async (times) => {
    const [values, waitMs] = [30, 400];
    cluster = new TestCluster({
      stateMachines: () => [new Sizes()],
      node: {
        tuning: { retryMaxMs: waitMs, retryMinMs: 30, pageBytes: 100 * KiB, learnWindowBytes: 400 * KiB },
      },
    });
    // Drop the newest messages beyond thirteen of the largest values, as the transport does.
    slowDown(MiB / (waitMs * times), [3], 13 * MiB);
    await cluster.startAll();
    await cluster.waitForLeaders();
    await cluster.advance(2_000);
    cluster.crash(3);
    const first = cluster.node(1);
    for (let at = 0; at < values; at++)
      await cluster.complete(first.propose(0, new Uint8Array(MiB), 1, { timeoutMs: 30_000 }));
    const target = first.getNowInstanceId(0) - 1;
    await cluster.complete(cluster.boot(3));
    const sinceMs = cluster.clock.monotonicMs();
    const isThere = (): boolean => (cluster.node(3).status().groups[0]?.executedUpTo ?? 0) >= target;
    const neededMs = values * waitMs * times;
    await cluster.clock.runUntil(isThere, 20 * neededMs);
    expect(cluster.clock.monotonicMs() - sinceMs).toBeLessThan(3 * neededMs);
  },
);

test('a large value travels only once, although small ones follow while it is on its way', async () => {
  cluster = new TestCluster({ stateMachines: () => [new Sizes()] });
  slowDown(125_000, [2]);
  await cluster.startAll();
  await cluster.waitForLeaders();
  const leader = cluster.leaderOf(0);
  // Node 1 relies on node 2, but node 3 has the value much sooner.
  if (leader?.nodeId !== 1) await cluster.complete(leader!.transferMaster(0, 1));
  const propose = (bytes: number): Promise<unknown> =>
    cluster.complete(cluster.node(1).propose(0, new Uint8Array(bytes), 1));
  await propose(1);
  let bytesSent = 0;
  cluster.network.filter = ({ to, payload }) => {
    if (to === 2) bytesSent += payload.length;
    return true;
  };
  await propose(5 * MiB);
  for (let count = 0; count < 5; count++) await propose(1);
  await cluster.advance(1_000);
  expect(bytesSent).toBeGreaterThan(5 * MiB);
  expect(bytesSent).toBeLessThan(6 * MiB);
});

test('a proposal that arrives during the commit of another one does not wait for the answer to that', async () => {
  const [linkMs, diskMs] = [50, 5];
  cluster = new TestCluster({ stateMachines: () => [new Sizes()], diskMs: [diskMs, diskMs] });
  cluster.network.setBehaviour({ delayMs: [linkMs, linkMs] });
  await cluster.startAll();
  await cluster.waitForLeaders();
  await cluster.advance(2_000);
  const leader = cluster.leaderOf(0)!;
  const propose = (): Promise<unknown> => leader.propose(0, new Uint8Array(1), 1);
  // The steps of a settled group need an instance before them.
  await cluster.complete(propose());
  const beganMs = cluster.clock.monotonicMs();
  const first = propose();
  await cluster.advance(diskMs / 2);
  await cluster.complete(Promise.all([first, propose()]));
  expect(cluster.clock.monotonicMs() - beganMs).toBeLessThan(3 * linkMs);
});
