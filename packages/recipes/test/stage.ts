/** A cluster with the recipes, in virtual time. */

import {
  LockMachine,
  MapMachine,
  QueueMachine,
  StrictLockMachine,
  StrictMapMachine,
  StrictQueueMachine,
} from '@gaios/recipes';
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
    clients: { authorize },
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
  // Without `previous`, they begin with version 2 even while upgrades are held.
  const classes = [StrictLockMachine, StrictQueueMachine, StrictMapMachine].map(
    (Recipe) => class extends Recipe {},
  );
  const stage = await start({
    stateMachines: () => classes.map((Recipe) => new Recipe()),
    clients: { authenticate: ({ token }) => ({ subject: token }), ...clients },
    node: { holdUpgrades: revision === 1 },
  });
  const { cluster, run } = stage;
  /** Replays the log, and holds no upgrade any more. */
  const restart = async () => {
    await run(cluster.stop(1));
    await run(cluster.boot(1, { holdUpgrades: false }));
    await cluster.advance(3_000);
  };
  return { ...stage, restart, signIn: (token: string) => cluster.connect({ token }) };
};
