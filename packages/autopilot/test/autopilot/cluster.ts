/** A cluster that manages itself, with a counter in each group. */

import { afterEach } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

export class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
  query() {
    return this.count;
  }
}

export class Counter2 extends Counter {
  static version = 2;
}

export const VALUE = Uint8Array.of(1);

export let cluster;
/** The messages of the nodes' warnings and errors. */
export let warnings;

afterEach(() => cluster.close());

export const start = async ({ node = {}, ...options } = {}) => {
  warnings = [];
  const log = (level, message) => (level === 'warn' || level === 'error') && warnings.push(message);
  cluster = await TestCluster.start({
    discover: true,
    groupCount: 3,
    stateMachines: () => [new Counter()],
    node: { logger: { log }, ...node, tuning: { heartbeatIntervalMs: 300, ...node.tuning } },
    ...options,
  });
};

/** Through a handle of the newest node. */
export const add = (groupIdx, options = {}, value = VALUE) =>
  cluster.complete(cluster.nodes.at(-1).stateMachine(1, { groupIdx }).propose(value, options));

export const votersOf = (groupIdx) =>
  cluster
    .leaderOf(groupIdx)
    .showMembership(groupIdx)
    .members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
