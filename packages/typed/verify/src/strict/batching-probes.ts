/** T12: a follower executes in batches only while nobody on its node could notice, and never waits for long. */

import { StrictMachine } from '@gaios/machine';
import { expectEqual, onCluster } from '@gaios/verify/harness/probe';
import type { Node } from 'gaios';

const COMMANDS = 30;
/** Longer than a leader takes to announce an instance and a follower may wait, and shorter than the time between two comparisons. */
const SETTLE_MS = 40;

class Counter extends StrictMachine<{ event: number }> {
  static readonly smId = 1;
  state = { count: 0 };
  add = this.command(() => this.emit(++this.state.count));
  count = this.view(() => this.state.count);
  even = this.feed((count) => count % 2 === 0);
}

const drain = async (items: AsyncIterable<unknown>): Promise<void> => {
  for await (const _ of items);
};

/** Each begins to observe a follower, until the signal aborts. */
const OBSERVERS: Readonly<Record<string, (node: Node, signal: AbortSignal) => unknown>> = {
  nobody: () => {},
  'a reader': (node) => node.machine(Counter).count(),
  'a watcher': (node, signal) => drain(node.machine(Counter).watch({ signal })),
  'a watcher of a feed': (node, signal) => drain(node.machine(Counter).watch('even', { signal })),
  'a live view': (node, signal) => drain(node.machine(Counter).live('count', { signal })),
  'a listener': (node) => node.on('executed', () => {}),
  'a caller of waitFor': (node, signal) => node.waitFor({ groupIdx: 0, executedUpTo: 1_000 }, { signal }),
};

const lagOf = (node: Node): number => {
  const { chosenUpTo = NaN, executedUpTo = NaN } = node.status().groups[0] ?? {};
  return chosenUpTo - executedUpTo;
};

export const batchingProbes = {
  followerBatches: async (): Promise<void> => {
    for (const [who, observe] of Object.entries(OBSERVERS))
      await onCluster({ voters: 2, stateMachines: () => [new Counter()] }, async (cluster) => {
        const leader = cluster.leaderOf(0) as Node;
        const follower = cluster.nodes.find((node) => node !== leader) as Node;
        const add = (): Promise<void> => cluster.complete(leader.machine(Counter).add());
        const end = new AbortController();
        await add();
        await cluster.advance(1_500);
        Promise.resolve(observe(follower, end.signal)).catch(() => {});
        // The read with which a watcher begins must not be what ends the batches.
        await cluster.advance(who === 'a reader' ? 100 : 1_100);
        let lagMax = 0;
        for (let count = 0; count < COMMANDS; count++) {
          await add();
          lagMax = Math.max(lagMax, lagOf(follower));
        }
        expectEqual(`whether a follower with ${who} executes in batches`, lagMax > 1, who === 'nobody');
        await cluster.advance(SETTLE_MS);
        expectEqual('the instances that wait after the last command', lagOf(follower), 0);
        end.abort();
      });
  },
} as const;
