/** One process of the floor (floor.ts). It follows or leads, as the benchmark asks. */

import { serveChild, type Handlers } from '../harness/serve-child.ts';
import { follow } from './follower.ts';
import { Journal } from './journal.ts';
import { Leader } from './leader.ts';
import { dial, listen } from './links.ts';
import { Executor, type Machine } from './executor.ts';

export interface FloorStart {
  readonly file: string;
  readonly groups: number;
  readonly syncs: boolean;
  /** The pre-shared key of TLS. */
  readonly key: Uint8Array;
}

interface LeaderStart extends FloorStart {
  readonly ports: readonly [voter: number, deferred: number];
}

/** What a suite's program can use in the leader's process. */
export interface Leading {
  readonly leader: Leader;
  readonly groups: number;
  /** Returns how many values this process has executed. */
  readonly executed: () => number;
}

class Counter implements Machine {
  count = 0;

  execute(): number {
    return ++this.count;
  }
}

const countersOf = (length: number): Counter[] => Array.from({ length }, () => new Counter());

/** `handlers` are the suite's own requests, which only the leader gets. */
export const serveFloor = (handlers: (leading: () => Leading) => Handlers): void => {
  let leading: Leading | undefined;
  serveChild({
    follow: ({ file, groups, syncs, key }: FloorStart): Promise<number> => {
      const journal = new Journal(file, syncs);
      return listen(key, (link) => follow(link, journal, new Executor(countersOf(groups))));
    },
    lead: async ({ file, groups, syncs, key, ports }: LeaderStart): Promise<void> => {
      const [voter, deferred] = await Promise.all([dial(key, ports[0]), dial(key, ports[1])]);
      const counters = countersOf(groups);
      const leader = new Leader({ voter, deferred }, new Journal(file, syncs), new Executor(counters));
      leading = { leader, groups, executed: () => counters.reduce((sum, { count }) => sum + count, 0) };
    },
    ...handlers(() => {
      if (leading === undefined) throw new Error('this process does not lead');
      return leading;
    }),
  });
};
