/** Rules for the client, its port and the recipes, each checked by one fixed schedule of a cluster. */

import type { CallError, Client } from '@gaios/client';
import { decodePayload } from '@gaios/proto';
import {
  LockMachine,
  Locks,
  MapMachine,
  Queue,
  QueueMachine,
  ReplicatedMap,
  type Lock,
} from '@gaios/recipes';
import type { TestCluster, TestClusterOptions } from '@gaios/testkit/cluster';
import { cutOff, endOf, expectEqual, onCluster } from '@gaios/verify/harness/probe';
import { Node } from 'gaios';
import { FAIL_OVER_MS } from './fail-over.ts';

interface Roles {
  readonly cluster: TestCluster;
  readonly leader: number;
  readonly follower: number;
}

const TOKEN = 'a token of enough bytes';
const TTL_MS = 5_000;
/** What is left of `TTL_MS` with the default bound on drift. */
const SAFE_MS = (TTL_MS * 0.91) / 1.09;

const staged =
  (probe: (stage: Roles) => Promise<void>, clients: TestClusterOptions['clients'] = {}) =>
  (): Promise<void> => {
    const stateMachines = () => [new LockMachine(), new MapMachine(), new QueueMachine()];
    return onCluster({ clients, stateMachines }, (cluster) => {
      const leader = (cluster.leaderOf(0) as Node).nodeId;
      return probe({ cluster, leader, follower: (leader % 3) + 1 });
    });
  };

const cutOffClients = (cluster: TestCluster): void =>
  cluster.nodeIds.forEach((each) => cluster.clientNetwork.block(each));

const acquire = (client: Client): Promise<Lock> => new Locks(client).acquire('lock', { ttlMs: TTL_MS });

/** Cuts off the holder, whose last confirmed request was first sent at `sentMs`. */
const expectLost = async (cluster: TestCluster, lock: Lock, sentMs: number): Promise<void> => {
  cutOffClients(cluster);
  await cluster.advance(sentMs + SAFE_MS - 20 - cluster.clock.monotonicMs());
  expectEqual('held shortly before its time is over', lock.isHeld(), true);
  await cluster.advance(40);
  expectEqual('lost when its time is over', lock.lost.aborted, true);
};

const slowGrant = async ({ cluster }: Roles): Promise<void> => {
  const client = await cluster.connect();
  // Otherwise the first request would only ask for the cursor of hand-overs.
  await cluster.complete((await cluster.complete(new Locks(client).acquire('other'))).release());
  const sentMs = cluster.clock.monotonicMs();
  cutOffClients(cluster);
  const acquiring = acquire(client);
  await cluster.advance(400);
  cluster.clientNetwork.heal();
  await expectLost(cluster, await cluster.complete(acquiring), sentMs);
};

/** The reply to the next command is lost, and the client stays cut off for this long. */
const loseReply = async (cluster: TestCluster, forMs: number): Promise<void> => {
  const { clientNetwork } = cluster;
  clientNetwork.delayMs = [20, 20];
  await cluster.advance(30);
  cutOffClients(cluster);
  await cluster.advance(forMs);
  for (const nodeId of cluster.nodeIds) clientNetwork.reset(nodeId);
  clientNetwork.heal();
};

const asksForReadIndex = (bytes: Uint8Array): boolean => {
  const payload = decodePayload(bytes);
  return payload.kind === 'messages' && payload.messages.some(({ message }) => message.kind.includes('Read'));
};

export const clientProbes = {
  // Node 4 has only group 0 on its disk. After its restart, it knows the leader, but its read barrier is lost.
  groupNotStarted: (): Promise<void> =>
    onCluster({ clients: {}, groupCount: 2, stateMachines: () => [new MapMachine()] }, async (cluster) => {
      await cluster.addNode(4);
      await cluster.complete(cluster.node(1).addLearner(0, 4, cluster.addressOf(4)));
      await cluster.advance(1_000);
      cluster.network.filter = ({ from, payload }) => from !== 4 || !asksForReadIndex(payload);
      await cluster.restart(4);
      await cluster.until('node 4 knows the leader', () => cluster.node(4).status().groups[0]?.leader !== 0);
      const map = new ReplicatedMap(await cluster.connect({ via: [4] }), { groupIdx: 1 });
      expectEqual('the groups of node 4', cluster.node(4).status().groups.length, 1);
      expectEqual('a call in group 1', await endOf(() => cluster.complete(map.get('key'))), undefined);
      cluster.network.filter = undefined;
    }),

  // A single node restarts with a higher `groupCount`. Its disk is slow, so a call arrives before group 1 is created.
  groupNotCreated: (): Promise<void> =>
    onCluster({ clients: {}, voters: 1, stateMachines: () => [new MapMachine()] }, async (cluster) => {
      await cluster.stop(1);
      // `Node.run` waits three election timeouts for the group, so the first write takes longer.
      const slowUntilMs = cluster.clock.monotonicMs() + 3_500;
      cluster.disk(1).delayMs = () => Math.max(100, slowUntilMs - cluster.clock.monotonicMs());
      const node = await cluster.complete(cluster.boot(1, { groupCount: 2 }));
      await cluster.until('the node leads', () => node.status().groups[0]?.leader === 1);
      const map = new ReplicatedMap(await cluster.connect(), { groupIdx: 1 });
      expectEqual('the groups of the node', node.status().groups.length, 1);
      expectEqual('a call in group 1', await endOf(() => cluster.complete(map.get('key'))), undefined);
    }),

  // The disk is slow, so the read comes before the key's timer has fired.
  lateExpiry: (): Promise<void> =>
    onCluster({ voters: 1, stateMachines: () => [new MapMachine()] }, async (cluster) => {
      const map = new ReplicatedMap(cluster.node(1));
      await cluster.complete(map.set('key', 1, { expiresAt: cluster.clock.wallMs() + 1_000 }));
      cluster.disk(1).delayMs = () => 500;
      await cluster.advance(1_000);
      expectEqual('a key after its date', await cluster.complete(map.get('key')), undefined);
      expectEqual('the number of stored keys', (await cluster.complete(map.usage())).keys, 1);
    }),

  routing: staged(async ({ cluster, leader, follower }) => {
    const map = new ReplicatedMap(await cluster.connect({ via: [follower] }));
    await cluster.complete(map.set('key', 1));
    await cluster.advance(100);
    const asked = new Set<number>();
    cluster.clientNetwork.observe = ({ nodeId }) => asked.add(nodeId);
    await cluster.complete(map.set('key', 2));
    expectEqual('the nodes that a client of a follower asks', [...asked], [leader]);
  }),

  silentLeader: staged(async ({ cluster, leader }) => {
    const map = new ReplicatedMap(await cluster.connect({ via: [leader] }));
    await cluster.complete(map.set('key', 1));
    // Its peers still hear it, so they cannot tell the client that it is down.
    cluster.clientNetwork.block(leader);
    const end = await cluster.complete(endOf(() => map.set('key', 2, { timeoutMs: FAIL_OVER_MS })));
    expectEqual('a command after the leader was silently cut off', end, 2);
  }),

  token: staged(
    async ({ cluster }) => {
      for (const token of [undefined, `not ${TOKEN}`]) {
        const end = await endOf(() => cluster.connect({ token }).then(() => 'welcomed'));
        expectEqual(`a client with the token ${token}`, end, 'UNAUTHENTICATED');
      }
    },
    { token: TOKEN },
  ),

  authorize: staged(
    async ({ cluster }) => {
      const map = new ReplicatedMap(await cluster.connect());
      expectEqual('a forbidden command', await cluster.complete(endOf(() => map.set('key', 1))), 'FORBIDDEN');
      expectEqual('what it has set', await cluster.complete(map.get('key')), undefined);
    },
    { authorize: ({ kind }) => kind === 'view' },
  ),

  addedCall: staged(
    async ({ cluster }) => {
      const map = new ReplicatedMap(await cluster.connect());
      const end = await cluster.complete(endOf(() => map.increment('key')));
      expectEqual('a counter for a client that may not set', end, 'FORBIDDEN');
    },
    { authorize: ({ name }) => name !== 'set' },
  ),

  lostReply: staged(async ({ cluster, leader }) => {
    const { clientNetwork, clock } = cluster;
    const map = new ReplicatedMap(await cluster.connect({ via: [leader] }));
    await cluster.complete(map.set('key', 1));
    clientNetwork.observe = ({ to }) => {
      if (to === 'node') return;
      clientNetwork.observe = undefined;
      clock.defer(() => clientNetwork.reset(leader));
    };
    expectEqual('the version after an answer was lost', await cluster.complete(map.set('key', 2)), 2);
  }),

  undecided: staged(async ({ cluster, leader }) => {
    const map = new ReplicatedMap(await cluster.connect({ via: [leader] }));
    await cluster.complete(map.set('key', 1));
    cutOff(cluster, leader, { silent: true });
    const outcome = map.set('key', 2, { timeoutMs: 200 }).catch((error: CallError) => error.outcome);
    expectEqual('the outcome of a command that was proposed', await cluster.complete(outcome), 'unknown');
  }),

  unanswered: staged(async ({ cluster, leader }) => {
    const map = new ReplicatedMap(await cluster.connect({ via: [leader] }));
    await cluster.complete(map.set('key', 1));
    cluster.clientNetwork.delayMs = [20, 20];
    const end = map
      .set('key', 2, { timeoutMs: 500 })
      .catch(({ outcome, retryable }: CallError) => `${outcome}, retryable: ${retryable}`);
    await loseReply(cluster, 1_000);
    expectEqual('a command that got no answer', await cluster.complete(end), 'unknown, retryable: false');
  }),

  portOff: staged(async ({ cluster, follower }) => {
    cluster.crash(follower);
    const node = await cluster.complete(cluster.boot(follower, { clients: undefined }));
    expectEqual('the port of a node without the option', node.clientUrl, undefined);
  }),

  // The other options are invalid, too, so that nothing listens even if the address is let through.
  exposure: async (): Promise<void> => {
    const starting = Node.run({ nodeId: -1, nodes: [], clients: { address: '127.0.0.1:7300' } });
    const isRefused = await starting.catch((error: Error) => error.message.includes('clients.token'));
    expectEqual('a port without a token is refused', isRefused, true);
  },

  watchersMax: (): Promise<void> => {
    let admitted = 0;
    const probe = async ({ cluster, leader }: Roles): Promise<void> => {
      const map = new ReplicatedMap(await cluster.connect({ via: [leader] }));
      const { cursor: after } = await cluster.complete(map.range(''));
      // Watchers behind the same cursor would share one request.
      for (let count = 0; count < 1_030; count++)
        void map
          .watch('', { after: after.replace(/\d+$/, `${count}`) })
          .next()
          .catch(() => {});
      // Those that are refused ask again after that.
      await cluster.advance(2);
      expectEqual('the watchers of one connection', admitted, 1_024);
    };
    return staged(probe, { authorize: ({ kind }) => (admitted += Number(kind === 'watch')) >= 0 })();
  },

  slowGrant: staged(slowGrant),

  slowRenewal: staged(async ({ cluster }) => {
    const client = await cluster.connect();
    const lock = await cluster.complete(acquire(client));
    const sentMs = cluster.clock.monotonicMs() + SAFE_MS / 3;
    cutOffClients(cluster);
    await cluster.advance(SAFE_MS / 3 + 200);
    cluster.clientNetwork.heal();
    await cluster.advance(100);
    await expectLost(cluster, lock, sentMs);
  }),

  // The clock of a paused process goes on, and its timers do not.
  pausedHolder: staged(async ({ cluster }) => {
    const client = await cluster.connect();
    const clock = { monotonicMs: () => cluster.clock.monotonicMs(), setTimer: () => ({ cancel: () => {} }) };
    const lock = await cluster.complete(acquire({ ...client, timing: { ...client.timing, clock } }));
    await cluster.advance(SAFE_MS);
    expectEqual('held after a pause', lock.isHeld(), false);
  }),

  deadWaiter: staged(async ({ cluster, leader }) => {
    const locks = new Locks(cluster.node(leader));
    const first = await cluster.complete(locks.acquire('lock'));
    const client = await cluster.connect();
    await cluster.complete(client.machine(LockMachine).acquire({ name: 'lock', ttlMs: 100 }));
    new Locks(client).acquire('lock', { ttlMs: 500 }).catch(() => {});
    await cluster.advance(50);
    cutOffClients(cluster);
    await cluster.advance(700);
    await cluster.complete(first.release());
    expectEqual('the holder after two dead waiters', await cluster.complete(locks.holder('lock')), undefined);
  }),

  twoClaims: staged(async ({ cluster, leader }) => {
    const locks = new Locks(cluster.node(leader));
    const [first, second] = await cluster.complete(Promise.all([locks.acquire('a'), locks.acquire('b')]));
    expectEqual('the later of two claims in one moment has a higher token', second.token > first.token, true);
  }),

  lostClaim: staged(async ({ cluster, leader }) => {
    const locks = new Locks(await cluster.connect({ via: [leader], timeoutMs: 500 }));
    await cluster.complete((await cluster.complete(locks.acquire('other'))).release());
    cluster.clientNetwork.delayMs = [20, 20];
    const acquiring = endOf(async () =>
      (await locks.acquire('lock', { ttlMs: 300_000, timeoutMs: 5_000 })).isHeld(),
    );
    await loseReply(cluster, 1_500);
    expectEqual('the only user of a lock, after its reply was lost', await cluster.complete(acquiring), true);
  }),

  lostJob: staged(async ({ cluster, leader }) => {
    const queue = new Queue(await cluster.connect({ via: [leader], timeoutMs: 500 }), 'jobs');
    for (const body of ['first', 'only once']) await cluster.complete(queue.add(body, { attemptsMax: 1 }));
    await cluster.complete((await cluster.complete(queue.take())).finish());
    cluster.clientNetwork.delayMs = [20, 20];
    const taking = endOf(async () => (await queue.take({ visibilityMs: 500, timeoutMs: 5_000 })).body);
    await loseReply(cluster, 1_500);
    expectEqual('a job whose only delivery was lost', await cluster.complete(taking), 'only once');
  }),

  deadWorker: staged(async ({ cluster, leader }) => {
    new Queue(await cluster.connect(), 'jobs').take({ visibilityMs: 500 }).catch(() => {});
    await cluster.advance(100);
    cutOffClients(cluster);
    const queue = new Queue(cluster.node(leader), 'jobs');
    await cluster.complete(queue.add('only once', { attemptsMax: 1 }));
    const taking = endOf(async () => (await queue.take({ timeoutMs: 6_000 })).body);
    expectEqual('a job that went to a waiter who had died', await cluster.complete(taking), 'only once');
  }),

  foreignWatcher: staged(
    async ({ cluster }) => {
      const [own, other] = [
        await cluster.connect({ token: 'own' }),
        await cluster.connect({ token: 'other' }),
      ];
      const handOvers = other.machine(QueueMachine).watch('handOvers', { argument: { client: '' } });
      let overheard: unknown;
      void handOvers.next().then(
        ({ value }) => (overheard = value),
        () => {},
      );
      const queue = new Queue(own, 'jobs');
      const taking = queue.take();
      await cluster.advance(100);
      await cluster.complete(Promise.all([queue.add('secret'), taking]));
      await cluster.advance(100);
      expectEqual('the hand-over that another subject gets', overheard, undefined);
    },
    { authenticate: ({ token = '' }) => ({ subject: token }) },
  ),

  revivedJob: staged(async ({ cluster, leader }) => {
    const queue = new Queue(cluster.node(leader), 'jobs');
    const add = (): Promise<number> =>
      cluster.complete(queue.add(1, { deduplicationId: 'same', attemptsMax: 1 }));
    const id = await add();
    await cluster.complete((await cluster.complete(queue.take())).fail());
    await cluster.complete(queue.revive(id));
    expectEqual('a duplicate of a revived job', await add(), id);
  }),

  bulk: staged(async ({ cluster, leader }) => {
    const client = await cluster.connect({ via: [leader] });
    const lock = await cluster.complete(new Locks(client).acquire('lock', { ttlMs: 1_000 }));
    cluster.clientNetwork.bytesPerMs = 100;
    const map = new ReplicatedMap(client);
    await cluster.complete(
      Promise.all(Array.from({ length: 10 }, () => map.set('key', new Uint8Array(10_000)))),
    );
    expectEqual('a lock after a second of bulk on its connection', lock.isHeld(), true);
  }),
} as const;
