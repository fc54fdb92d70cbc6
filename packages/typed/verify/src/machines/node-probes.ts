/** Rules for what nodes and handles do, each checked by one fixed schedule of a cluster. */

import { formatCursor, parseCursor } from '@gaios/handles/internal';
import type { TestCluster, TestClusterOptions } from '@gaios/testkit/cluster';
import { cutOff, endOf, expectEqual, Stage } from '@gaios/verify/harness/probe';
import type { CallError, Node } from 'gaios';
import { loadDuringCopy } from './overlap-probe.ts';
import { Subject } from './subject.ts';

interface Roles {
  readonly cluster: TestCluster;
  readonly leader: Node;
  readonly follower: Node;
  readonly machines: ReadonlyMap<number, Subject>;
}

const staged =
  (probe: (stage: Roles) => Promise<void>, options: TestClusterOptions = {}) =>
  (): Promise<void> =>
    new Stage<Subject>().run(
      () => new Subject(),
      options,
      ({ cluster, machines }) => {
        const leader = cluster.leaderOf(0) as Node;
        return probe({
          cluster,
          machines,
          leader,
          follower: cluster.nodes.find((node) => node !== leader) as Node,
        });
      },
    );

export const nodeProbes = {
  loadDuringCopy,

  schema: staged(async ({ cluster, leader }) => {
    expectEqual('the argument in the log', await cluster.complete(leader.machine(Subject).echo(' a ')), 'a');
  }),

  staleView: staged(async ({ cluster, follower }) => {
    // The first call of a machine needs the peers in any case.
    await cluster.complete(follower.machine(Subject).count());
    await cluster.complete(follower.machine(Subject).now());
    cutOff(cluster, follower.nodeId);
    const view = follower.machine(Subject).now({ timeoutMs: 200 });
    expectEqual(
      'a node that is cut off answers',
      typeof (await cluster.complete(endOf(() => view))),
      'string',
    );
  }),

  staleLiveView: staged(async ({ cluster, follower }) => {
    const subject = follower.machine(Subject);
    await cluster.complete(subject.count());
    await cluster.complete(subject.now());
    cutOff(cluster, follower.nodeId);
    const stop = new AbortController();
    const first = endOf(() => subject.live('now', { signal: stop.signal }).next());
    await cluster.advance(200);
    stop.abort();
    const { value } = Object(await cluster.complete(first)) as { readonly value?: unknown };
    expectEqual('the result that a watcher gets from a node that is cut off', value, undefined);
  }),

  slicedSnapshot: staged(
    async ({ cluster, leader, follower, machines }) => {
      const subject = leader.machine(Subject);
      await cluster.complete(subject.count());
      await cluster.waitForConvergence();
      // A state with a shared object is walked twice, so its second walk would meet the later commands.
      const shared = {};
      for (const { state } of machines.values()) state.shared = Array.from({ length: 2_000 }, () => shared);
      Object.assign(cluster.volume(leader.nodeId).options, { clock: cluster.clock, delayMs: () => 5 });
      const checkpoint = endOf(() => leader.checkpoint(0).then(() => 'made'));
      // They are chosen while the checkpoint waits for the disk.
      for (let count = 0; count < 5; count++) await cluster.complete(subject.count());
      expectEqual('a checkpoint among commands', await cluster.complete(checkpoint), 'made');
      await cluster.waitForConvergence();
      await cluster.restart(leader.nodeId);
      await cluster.waitForConvergence();
      const [restarted, steady] = [leader, follower].map(({ nodeId }) => machines.get(nodeId)?.stateHash());
      expectEqual('the hash of a replica that has loaded it', restarted, steady);
    },
    { node: { tuning: { executeSliceCount: 1 } } },
  ),

  ticks: staged(
    async ({ cluster, leader, machines }) => {
      const chosen = (): number => leader.status().groups[0]?.chosenUpTo ?? 0;
      await cluster.complete(leader.machine(Subject).arm(['a', cluster.clock.wallMs() + 7_000]));
      const before = chosen();
      await cluster.advance(6_000);
      expectEqual('instances while no timer is due', chosen() - before, 0);
      await cluster.advance(2_000);
      expectEqual('the timers of an idle machine', machines.get(leader.nodeId)?.state.fired, ['a']);
    },
    { node: { tuning: { compareIntervalMs: 0 } } },
  ),

  cursors: staged(async ({ cluster, leader, follower }) => {
    cutOff(cluster, follower.nodeId);
    const handle = leader.machine(Subject);
    const events = handle.watch();
    await cluster.complete(Promise.all([handle.announce(), handle.announce()]));
    const after = ((await cluster.complete(events.next())).value as { cursor: string }).cursor;
    const next = (cursor: string): Promise<unknown> =>
      endOf(async () => (await follower.machine(Subject).watch({ after: cursor }).next()).done);
    const lagging = next(after);
    await cluster.advance(200);
    cluster.heal();
    expectEqual('a cursor at a node that lags', await cluster.complete(lagging), false);
    const foreign = formatCursor({ ...parseCursor(after), gid: 1 });
    expectEqual('a cursor of another history', await cluster.complete(next(foreign)), 'FOREIGN_SESSION');
  }),

  idleWatcher: async (): Promise<void> => {
    let barriers = 0;
    const count = (name: string, by = 1): void => void (barriers += name === 'gaios_reads_total' ? by : 0);
    const probe = async ({ cluster, follower }: Roles): Promise<void> => {
      const events = follower.machine(Subject).watch();
      void events.next();
      await cluster.advance(10_000);
      await cluster.complete(Promise.resolve(events.return?.()));
      expectEqual('the node of an idle watcher repeats its barrier', barriers > 3, true);
    };
    await staged(probe, { node: { metrics: { count, gauge: () => {}, observe: () => {} } } })();
  },

  /** The client's node is cut off from the others, but not from the client. */
  cutOffWatcher: staged(
    async ({ cluster, leader, follower }) => {
      const client = await cluster.connect();
      const next = client.machine<Subject>(Subject.smId).watch().next();
      let hasEvent = false;
      next.then(
        () => (hasEvent = true),
        () => {},
      );
      await cluster.advance(500);
      cutOff(cluster, leader.nodeId);
      await cluster.complete(follower.machine(Subject).announce({ timeoutMs: 30_000 }));
      await cluster.advance(15_000);
      await cluster.complete(client.close());
      expectEqual('a watcher has moved on from a node that is cut off', hasEvent, true);
    },
    { clients: {} },
  ),

  effects: staged(async ({ cluster, leader }) => {
    const signals: AbortSignal[] = [];
    await cluster.complete(leader.machine(Subject).send());
    cluster.crash(leader.nodeId);
    const performer = (_: undefined, { signal }: { readonly signal: AbortSignal }): unknown =>
      signals.push(signal) === 1 ? new Promise(() => {}) : undefined;
    for (const node of cluster.nodes) node.perform(Subject, 'notify', performer, { timeoutMs: 100 });
    await cluster.advance(8_000);
    expectEqual(
      'which attempts of a new master abort',
      signals.map(({ aborted }) => aborted),
      [true, false],
    );
  }),

  /** The follower's command is executed, but it catches up only after its call has timed out. */
  lostAnswer: staged(async ({ cluster, leader, follower, machines }) => {
    const handle = follower.machine(Subject);
    await cluster.complete(handle.count());
    for (const nodeId of cluster.nodeIds)
      if (nodeId !== follower.nodeId) cluster.network.block(nodeId, follower.nodeId);
    const call = handle.count({ timeoutMs: 200 }).catch((error: unknown) => (error as CallError).outcome);
    const outcome = await cluster.complete(call);
    expectEqual(
      'the count and the outcome',
      [machines.get(leader.nodeId)?.state.count, outcome],
      [2, 'unknown'],
    );
  }),
} as const;
