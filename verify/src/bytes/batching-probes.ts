/** T12 for a `StateMachine`: a follower executes in batches only while nobody on its node waits for the results. */

import { StateMachine } from '@gaios/sm-base';
import type { Node } from 'gaios/engine';
import { expectEqual, onCluster } from '../harness/probe.ts';

const VALUES = 30;
/** Longer than a leader takes to announce an instance and a follower may wait, and shorter than the time between two comparisons. */
const SETTLE_MS = 40;

class Counter extends StateMachine {
  readonly smId = 1;
  count = 0;

  execute(): void {
    this.count++;
  }

  override query(): number {
    return this.count;
  }
}

const drain = async (items: AsyncIterable<unknown>): Promise<void> => {
  for await (const _ of items);
};

interface Case {
  readonly isBatched?: boolean;
  readonly announceDelayMs?: number;
  /** Begins to observe the follower, until the signal aborts. */
  readonly observe?: (node: Node, signal: AbortSignal) => Promise<unknown>;
}

const CASES: Readonly<Record<string, Case>> = {
  'no observer': { isBatched: true },
  'a live query': {
    observe: (node, signal) => drain(node.stateMachine(1, { groupIdx: 0 }).live(null, { signal })),
  },
  '`announceDelayMs: 0`': { announceDelayMs: 0 },
};

const lagOf = (node: Node): number => {
  const { chosenUpTo = NaN, executedUpTo = NaN } = node.status().groups[0] ?? {};
  return chosenUpTo - executedUpTo;
};

const valueBatches = async (): Promise<void> => {
  for (const [what, { isBatched = false, announceDelayMs, observe }] of Object.entries(CASES)) {
    const tuning = announceDelayMs === undefined ? {} : { announceDelayMs };
    await onCluster(
      { voters: 2, stateMachines: () => [new Counter()], node: { tuning } },
      async (cluster) => {
        const leader = cluster.leaderOf(0)!;
        const follower = cluster.nodes.find((node) => node !== leader)!;
        const add = (): Promise<unknown> => cluster.complete(leader.propose(0, Uint8Array.of(1), 1));
        const end = new AbortController();
        await add();
        observe?.(follower, end.signal).catch(() => {});
        // The read with which a live query begins must not be what ends the batches.
        await cluster.advance(1_500);
        let lagMax = 0;
        for (let count = 0; count < VALUES; count++) {
          await add();
          lagMax = Math.max(lagMax, lagOf(follower));
        }
        expectEqual(`whether a follower with ${what} executes in batches`, lagMax > 1, isBatched);
        await cluster.advance(SETTLE_MS);
        expectEqual('the instances that wait after the last value', lagOf(follower), 0);
        end.abort();
      },
    );
  }
};

export const batchingProbes = { valueBatches } as const;
