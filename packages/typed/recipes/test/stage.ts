/** A cluster with the recipes, in virtual time. */

import { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';
import { stopWritingOldRules, writeOldRules } from '@gaios/test-harness/old-data';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

export const recipes = () => [new LockMachine(), new QueueMachine(), new MapMachine()];

export const upTo = (count: number) => Array.from({ length: count }, (_, index) => index);

export const start = async (options: TestClusterOptions = {}) => {
  /** The commands that clients have sent, by name. */
  const commands: string[] = [];
  const authorize = ({ kind, name }) => (kind === 'command' && commands.push(name), true);
  const cluster = await TestCluster.start({
    voters: 1,
    stateMachines: recipes,
    clients: { authorize, countersAndExpiry: true },
    node: { development: false },
    ...options,
  });
  const { clientNetwork } = cluster;
  return {
    cluster,
    commands,
    run: <T>(promise: Promise<T>, limitMs?: number) => cluster.complete(promise, limitMs),
    failureOf: (promise: Promise<unknown>) =>
      cluster.complete(
        promise.then(
          () => ({}),
          (error) => error,
        ),
      ),
    sleep: (ms: number) => new Promise<void>((resolve) => void cluster.clock.setTimer(ms, resolve)),
    cutOff: (name: string) => cluster.nodeIds.forEach((nodeId) => clientNetwork.block(nodeId, name)),
    /** What was under way is lost. */
    reconnect: (name: string) => {
      for (const nodeId of cluster.nodeIds) clientNetwork.reset(nodeId, name);
      clientNetwork.heal();
    },
  };
};

/** Version 2 under this revision of the rules. Each token is its own subject. */
export const startUnder = async (revision: number, clients = {}) => {
  if (revision === 1) writeOldRules();
  const stage = await start({
    clients: { authenticate: ({ token }) => ({ subject: token }), ...clients },
  });
  const { cluster, run } = stage;
  /** Replays the log, and goes on under the newest rules. */
  const restart = async () => {
    await run(cluster.stop(1));
    stopWritingOldRules();
    await run(cluster.boot(1));
    await cluster.advance(3_000);
  };
  return { ...stage, restart, signIn: (token: string) => cluster.connect({ token }) };
};
