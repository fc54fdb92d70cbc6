/** Things that happen in the middle of a turn, between two groups. The query of a third one makes them happen. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { bounded, StateMachine, type Node } from '../../../node/src/index.ts';

class Count extends StateMachine<number> {
  readonly smId = 1;
  #count = 0;

  execute(): number {
    return ++this.#count;
  }

  override query(action: unknown): number {
    (action as (() => void) | undefined)?.();
    return this.#count;
  }
}

const value = new Uint8Array(1);
const patiently = { timeoutMs: 60_000 };
const options = { groupCount: 3, stateMachines: () => [new Count()], node: { balanceMasters: false } };

let cluster: TestCluster;
afterEach(() => cluster.close());

/** Returns node 1, which leads all groups. */
const start = async (): Promise<Node> => {
  await cluster.startAll();
  await cluster.waitForLeaders();
  await cluster.advance(2_000);
  for (let groupIdx = 0; groupIdx < options.groupCount; groupIdx++) {
    const leader = cluster.leaderOf(groupIdx)!;
    if (leader.nodeId !== 1) await cluster.complete(leader.transferMaster(groupIdx, 1));
  }
  await cluster.advance(2_000);
  return cluster.node(1);
};

const inTurnOfGroup1 = (node: Node, action: () => unknown): void =>
  void node.read(1, 1, action, { consistency: 'local', ...patiently });

test('a second proposal in the turn of a step does not wait for the answer to the first', async () => {
  const linkMs = 50;
  cluster = new TestCluster({ ...options, diskMs: [5, 5] });
  cluster.network.setBehaviour({ delayMs: [linkMs, linkMs] });
  const node = await start();
  await cluster.complete(node.propose(0, value, 1));
  await cluster.advance(2_000);
  const beganMs = cluster.clock.monotonicMs();
  const first = node.propose(0, value, 1);
  const second = new Promise((resolve) => inTurnOfGroup1(node, () => resolve(node.propose(0, value, 1))));
  await cluster.complete(Promise.all([first, second]));
  expect(cluster.clock.monotonicMs() - beganMs).toBeLessThan(3 * linkMs);
});

/** The clock of the first node that starts. Its callbacks can be held back, and its time can stand still. */
class HeldClock {
  holds = false;
  frozenMs: number | undefined;
  readonly deferred: (() => void)[] = [];
  readonly timers: (() => void)[] = [];

  constructor({ clock }: TestCluster) {
    const view = clock.view.bind(clock);
    clock.view = () => {
      clock.view = view;
      const own = view();
      own.monotonicMs = () => this.frozenMs ?? clock.monotonicMs();
      own.defer = (run) => (this.holds ? void this.deferred.push(run) : clock.defer(run));
      own.setTimer = (ms, run) => clock.setTimer(ms, () => (this.holds ? void this.timers.push(run) : run()));
      return own;
    };
  }
}

test('a lease that was checked before a pause does not vouch for a bounded read after it', async () => {
  cluster = new TestCluster(options);
  const held = new HeldClock(cluster);
  const node = await start();
  // One turn: group 0 checks its lease for a peer, the process pauses, and group 2 takes a read index.
  held.holds = true;
  cluster
    .node(2)
    .read(0, 1, undefined)
    .catch(() => {});
  await cluster.until('node 1 is asked for an index', () => held.deferred.length > 0);
  held.frozenMs = cluster.clock.monotonicMs();
  inTurnOfGroup1(node, () => (held.frozenMs = undefined));
  node.read(2, 1, undefined, patiently).catch(() => {});
  // During the pause, another leader writes to group 2.
  cluster.network.filter = ({ from, to }) => from !== 1 && to !== 1;
  await cluster.complete(cluster.node(2).propose(2, value, 1, patiently));
  await cluster.advance(10_000);
  held.holds = false;
  for (const run of held.deferred) run();
  const read = node.read(2, 1, undefined, { consistency: bounded(100), ...patiently });
  for (const run of held.timers) cluster.clock.setTimer(0, run);
  cluster.network.filter = undefined;
  expect((await cluster.complete(read)).result).toBe(1);
});
