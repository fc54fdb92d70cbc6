/**
 * With default options, leases hold while chrony corrects the time. This changes the rate of a clock by up to 83,333
 * ppm (`maxslewrate`).
 */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import type { VirtualClock } from '@gaios/testkit';
import { LOG, LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

const SLEW = 83_333 / 1_000_000;

let cluster: TestCluster;
afterEach(async () => {
  cluster.heal();
  await cluster.close();
});

/** Gives the clock of each node its own rate, in the order in which the nodes start. */
const slew = (clock: VirtualClock, rates: readonly number[]): void => {
  const left = [...rates];
  const viewOf = clock.view.bind(clock);
  clock.view = (options) => {
    const rate = left.shift() ?? 1;
    const view = viewOf(options);
    const monotonicMs = view.monotonicMs.bind(view);
    const setTimer = view.setTimer.bind(view);
    return Object.assign(view, {
      monotonicMs: () => monotonicMs() * rate,
      uptimeMs: () => monotonicMs() * rate,
      setTimer: (delayMs: number, callback: () => void) => setTimer(delayMs / rate, callback),
    });
  };
};

const masters = (): number[] => cluster.nodes.filter((node) => node.isMaster(0)).map(({ nodeId }) => nodeId);

test.each([
  ['all three are corrected', 1 - SLEW, 1 + SLEW, 1_000],
  ['one is corrected, and the timeout is 5 s', 1 - SLEW, 1, 5_000],
])(
  '%s: there is one master at a time, and no read by lease is stale',
  async (_what, first, others, electionTimeoutMs) => {
    for (const seed of [1, 2, 3]) {
      cluster = new TestCluster({
        seed,
        node: { tuning: { electionTimeoutMs } },
        stateMachines: () => [new LogMachine()],
      });
      slew(cluster.clock, [first, others, others]);
      await cluster.startAll();
      await cluster.until('a master', () => masters().length === 1);
      const [master = 0] = masters();
      if (master !== 1) await cluster.complete(cluster.node(master).transferMaster(0, 1));
      await cluster.until('node 1 to be master', () => masters().includes(1));
      await cluster.advance(3_000 + seed * 7);
      cluster.partition([[1], [2, 3]], { silent: true });
      while (masters().every((nodeId) => nodeId === 1)) await cluster.advance(1);
      expect(masters()).not.toContain(1);
      const [next = 0] = masters();
      await cluster.complete(cluster.node(next).propose(0, text('new'), LOG));
      const stale = cluster.node(1).read(0, LOG, undefined, { consistency: 'lease' });
      await expect(cluster.complete(stale)).rejects.toMatchObject({ code: 'NO_LEASE' });
      cluster.heal();
      await cluster.close();
    }
  },
);
