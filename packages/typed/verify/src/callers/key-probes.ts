/** The rules of derived keys, each checked by one fixed schedule of a cluster. */

import { packRelease } from '@gaios/releases/internal';
import type { TestCluster } from '@gaios/testkit/cluster';
import { endOf, expectEqual, onCluster } from '@gaios/verify/harness/probe';
import { groupOfKey, StrictMachine, unchecked, type MachineCallOptions, type Schema } from 'gaios';

const GROUPS = 2;
const ONE_VOTER = { voters: 1, groupCount: GROUPS } as const;

/** The keys of groups 0 and 1. */
const KEYS = [0, 1].map((groupIdx) =>
  ['a', 'b', 'c', 'd'].find((key) => groupOfKey(key, GROUPS) === groupIdx),
);
const [FIRST, SECOND] = KEYS as [string, string];

interface Pair {
  readonly from: string;
  readonly to: string;
}

const PAIR: Pair = { from: SECOND, to: FIRST };
const ONCE: MachineCallOptions = { idempotencyKey: 'once', timeoutMs: 2_000 };

class Counts extends StrictMachine {
  static readonly smId = 1;
  static readonly groups = GROUPS;
  override state = { count: 0 };
  add = this.command(unchecked<Pair>(), () => ++this.state.count, { key: ({ from }) => from });
  count = this.view(() => this.state.count);
}

class CountsByReceiver extends Counts {
  static readonly version = 2;
  static readonly previous = Counts;
  static readonly holdUpgrade = true;
  static readonly migrate = (old: Counts['state']): Counts['state'] => old;
  override add = this.command(unchecked<Pair>(), () => ++this.state.count, { key: ({ to }) => to });
}

const releaseOf = (field: keyof Pair, more = ''): Uint8Array =>
  packRelease({
    code: `const { StrictMachine, unchecked } = require('gaios');
    exports.Counts = class Counts extends StrictMachine {
      static smId = 1;
      static groups = ${GROUPS};
      state = { count: 0 };
      add = this.command(unchecked(), () => ++this.state.count, { key: (pair) => pair.${field} });
      count = this.view(() => this.state.count);
      ${more}
    };`,
  });

const add = (cluster: TestCluster, options: MachineCallOptions): Promise<unknown> =>
  endOf(() => cluster.complete(cluster.node(1).machine<typeof Counts>(1).add(PAIR, options)));

const countsOf = async (cluster: TestCluster): Promise<unknown> =>
  (await cluster.complete(cluster.node(1).allGroups<typeof Counts>(1).count())).map(({ result }) => result);

export const keyProbes = {
  wrongGroup: () =>
    onCluster({ ...ONE_VOTER, stateMachines: () => [new Counts()] }, async (cluster) => {
      const end = await endOf(() =>
        cluster.complete(cluster.node(1).machine(Counts, { key: FIRST }).add(PAIR)),
      );
      expectEqual('a command with the key of another group', end, 'WRONG_GROUP');
    }),

  /** The schema of the first command is slower, so the second finds its group first. */
  routedOrder: () => {
    let wait: (ms: number) => Promise<void>;
    const Slow: Schema<number> = {
      '~standard': {
        version: 1,
        vendor: 'probe',
        validate: (value) => wait(value as number).then(() => ({ value: value as number })),
      },
    };
    class Ordered extends Counts {
      next = this.command(Slow, () => ++this.state.count, { key: () => SECOND });
    }
    return onCluster({ ...ONE_VOTER, stateMachines: () => [new Ordered()] }, async (cluster) => {
      wait = (ms) => new Promise((resolve) => void cluster.clock.setTimer(ms, resolve));
      const handle = cluster.node(1).machine(Ordered);
      const counts = await cluster.complete(Promise.all([handle.next(100), handle.next(1)]));
      expectEqual('two commands without a key', counts, [1, 2]);
    });
  },

  repeatAfterNewKeys: () =>
    onCluster({ ...ONE_VOTER, machines: releaseOf('from') }, async (cluster) => {
      await add(cluster, ONCE);
      for (const release of [releaseOf('to'), releaseOf('to', 'other = this.view(() => 0);')]) {
        await cluster.deploy(release);
        await cluster.advance(2_000);
        await cluster.complete(cluster.node(1).machineAdmin(1).upgrade({ confirm: true }));
        await cluster.waitForRelease();
        const found = [await add(cluster, ONCE), await countsOf(cluster)];
        expectEqual('a repeat after a release with another key function', found, [1, [0, 1]]);
      }
      await add(cluster, { idempotencyKey: 'new' });
      expectEqual('a new command', await countsOf(cluster), [1, 1]);
    }),

  /** Group 1 would still execute a copy that another node has sent there under the old function. */
  halfSwitchedKeys: () => {
    let Class: new () => Counts = Counts;
    return onCluster({ ...ONE_VOTER, stateMachines: () => [new Class()] }, async (cluster) => {
      const upgrade = (groupIdx: number): Promise<number> =>
        cluster.complete(cluster.node(1).machineAdmin(1, { groupIdx }).upgrade());
      await countsOf(cluster);
      Class = CountsByReceiver;
      await cluster.restart(1);
      await upgrade(0);
      await add(cluster, ONCE);
      expectEqual('a command while one group has the old key function', await countsOf(cluster), [0, 0]);
      await upgrade(1);
      await add(cluster, ONCE);
      expectEqual('its repeat once all have the new one', await countsOf(cluster), [1, 0]);
    });
  },
} as const;
