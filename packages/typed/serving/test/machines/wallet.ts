/** A wallet whose code a test changes node by node, and a cluster that runs it. */

import { join } from 'node:path';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterEach } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { newFolder } from '@gaios/test-harness/kinds';

export class StrictWallet extends StrictMachine {
  static smId = 1;
  state = { cents: 2_000, filler: [] };
  pay = this.command(unchecked(), (cents) => void (this.state.cents -= cents + this.fee()));
  do = this.command(unchecked(), (what) => this.act(what));
  fill = this.command(
    unchecked(),
    (megabytes) => void (this.state.filler = new Uint8Array(megabytes * 2 ** 20)),
  );
  balance = this.view(() => this.state.cents);
  alarm = this.timer(() => {});
  mail = this.effect();
  fee() {
    return 0;
  }
  act() {}
}

export const withFee = (Base) =>
  class extends Base {
    fee() {
      return 75;
    }
  };

const made = [];
afterEach(() => {
  for (const machine of made.splice(0)) machine.close?.();
});

/** `classOf`: what each node runs at first. */
export const startWallets = async (classOf, { node, ...options } = {}) => {
  const folder = newFolder();
  const [code, machines, events, counts] = [new Map(), new Map(), [], new Map()];
  const logger = { log: (_, message, facts) => message.includes('replicas differ') && events.push(facts) };
  const count = (name) => counts.set(name, (counts.get(name) ?? 0) + 1);
  const cluster = await TestCluster.start({
    stateMachines: (_, nodeId) => {
      machines.get(nodeId)?.close?.();
      const Class = code.get(nodeId) ?? classOf(nodeId);
      made.push(machines.set(nodeId, new Class({ directory: join(folder, `${nodeId}`) })).get(nodeId));
      return made.slice(-1);
    },
    node: { logger, metrics: { count, gauge() {}, observe() {} }, ...node },
    ...options,
  });
  const group = (nodeId) => cluster.node(nodeId).status().groups[0];
  const at = (nodeId) => cluster.node(nodeId).machine(1);
  const done = (promise) => cluster.complete(promise);
  return {
    cluster,
    code,
    machines,
    events,
    group,
    at,
    done,
    reloads: () => counts.get('gaios_fork_reloads_total') ?? 0,
    balances: () => cluster.nodes.map(({ nodeId }) => machines.get(nodeId).state.cents),
    /** As each running node sees them. */
    forks: () =>
      cluster.nodes.map(({ nodeId }) =>
        (group(nodeId).forks ?? [])
          .map((fork) => `${fork.nodeId} ${fork.cause} ${fork.reaction}`)
          .toSorted()
          .join(),
      ),
    isReady: (nodeId) => cluster.node(nodeId).readiness().ready,
    /** Restarts a node, with other code if `Class` is given. */
    deploy: async (nodeId, Class) => {
      if (cluster.isRunning(nodeId)) await cluster.stop(nodeId);
      if (Class !== undefined) code.set(nodeId, Class);
      await done(cluster.boot(nodeId));
    },
    resolve: async (keep, others) => {
      for (const nodeId of others) await done(cluster.node(nodeId).reloadState(0, keep));
      await done(cluster.node(keep).keepState(0));
      await cluster.advance(10_000);
    },
  };
};

export const NONE = ['', '', ''];
export const everywhere = (fork) => [fork, fork, fork];
