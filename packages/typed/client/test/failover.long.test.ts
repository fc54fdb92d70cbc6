import { describe, expect, test } from '@jest/globals';
import { decodeClientFrame } from '@gaios/proto/client';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Journal, stateMachines, upTo } from '@gaios/test-harness/journal';

const start = async (options: TestClusterOptions = {}) => {
  const cluster = await TestCluster.start({ stateMachines, clients: {}, ...options });
  const leader = cluster.leaderOf(0)!.nodeId;
  const others = cluster.nodeIds.filter((nodeId) => nodeId !== leader);
  /** The nodes to which requests have gone, one for each frame. */
  const asked: number[] = [];
  cluster.clientNetwork.observe = ({ to, nodeId, frame }) => {
    if (to === 'node' && decodeClientFrame(frame).requests.length > 0) asked.push(nodeId);
  };
  const client = await cluster.connect({ via: [others[0]] });
  const journal = client.machine<Journal>(1);
  await cluster.complete(journal.echo(0));
  await cluster.advance(20);
  return { cluster, leader, others, asked, client, journal };
};
type Scene = Awaited<ReturnType<typeof start>>;

const faults: Record<string, (scene: Scene) => unknown> = {
  crashes: ({ cluster, leader }) => cluster.crash(leader),
  closes: ({ cluster, leader }) => cluster.node(leader).close(),
  'is silently cut off from the client': ({ cluster, leader }) => cluster.clientNetwork.block(leader),
  'is silently cut off from its peers': ({ cluster, leader, others }) =>
    cluster.partition([[leader], others], { silent: true }),
  'is silently cut off from everybody': ({ cluster, leader, others }) => {
    cluster.partition([[leader], others], { silent: true });
    cluster.clientNetwork.block(leader);
  },
};

describe('a client', () => {
  test.each(Object.keys(faults))('goes on within three seconds when its node %s', async (name) => {
    const scene = await start();
    const { cluster, journal } = scene;
    const seen: unknown[] = [];
    const watching = (async () => {
      for await (const { event } of journal.watch()) if (seen.push(event) === 200) break;
    })();
    const calls = Promise.all(upTo(200).map((n) => journal.append(n)));
    await cluster.until('some have run', () => seen.length > 0);
    void faults[name](scene);
    const [lengths] = await cluster.complete(Promise.all([calls, watching, journal.entries()]), 3_000);
    expect(lengths).toEqual(upTo(200).map((n) => n + 1));
    expect(seen).toEqual(upTo(200));
  });
});

test('finds the leader from the address of a follower, and sends the calls of a turn in one frame', async () => {
  const { cluster, journal, asked, leader } = await start();
  asked.length = 0;
  await cluster.complete(Promise.all(upTo(30).flatMap((n) => [journal.append(n), journal.mirror(n)])));
  expect(asked).toEqual([leader]);
});

test('follows the leader when it moves, and keeps the order of calls', async () => {
  const { cluster, journal, asked, leader, others } = await start();
  const calls: Promise<unknown>[] = [];
  const moving = cluster.node(leader).transferMaster(0, others[1]);
  for (const n of upTo(300)) {
    calls.push(journal.append(n));
    await cluster.advance(2);
  }
  await cluster.complete(Promise.all([moving, ...calls]), 50);
  expect(asked.at(-1)).toBe(others[1]);
  expect(await cluster.complete(journal.entries())).toEqual(upTo(300));
});

test('stays with the given address if the leader cannot be reached', async () => {
  const { cluster, leader, others } = await start();
  cluster.clientNetwork.block(leader);
  const journal = (await cluster.connect({ via: [others[0]] })).machine(Journal);
  for (const n of upTo(20)) {
    expect(await cluster.complete(journal.append(n), 50)).toBe(n + 1);
    await cluster.advance(400);
  }
});

test('goes to a node that runs the group', async () => {
  const { cluster, client, asked, leader, others } = await start();
  const members = [{ nodeId: others[1], address: cluster.addressOf(others[1]) }];
  await cluster.complete(cluster.node(leader).createGroup({ groupIdx: 1, members, kind: '' }));
  await cluster.advance(500);
  const journal = client.machine(Journal, { groupIdx: 1 });
  for (const n of upTo(5)) expect(await cluster.complete(journal.append(n))).toBe(n + 1);
  expect(asked.at(-1)).toBe(others[1]);
});

test('says what became of a command when its time is over, and recovers', async () => {
  const { cluster, journal } = await start();
  const failure = (entry: string) =>
    cluster.complete(journal.append(entry, { timeoutMs: 4_000 }).catch((error) => error));
  for (const nodeId of cluster.nodeIds) cluster.clientNetwork.block(nodeId);
  expect(await failure('sent')).toMatchObject({ code: 'UNAVAILABLE', outcome: 'unknown', retryable: false });
  expect(await failure('unsent')).toMatchObject({
    code: 'UNAVAILABLE',
    outcome: 'not-executed',
    retryable: true,
  });
  cluster.clientNetwork.heal();
  await cluster.complete(journal.append('later'), 3_000);
  expect(await cluster.complete(journal.entries())).not.toContain('unsent');
});

test('names the missing quorum', async () => {
  const { cluster, journal, others } = await start();
  for (const nodeId of others) cluster.crash(nodeId);
  await cluster.advance(3_000);
  // An idle leader may notice only when it is used.
  await cluster.complete(journal.entries().catch(() => {}));
  const error = await cluster.complete(journal.append(1).catch((thrown) => thrown));
  expect(error).toMatchObject({ code: 'NO_QUORUM', outcome: 'not-executed', retryable: true });
});

test('dials again after the node has closed an idle connection', async () => {
  const { cluster, journal } = await start({
    node: { tuning: { heartbeatIntervalMs: 1_000, electionTimeoutMs: 5_000 } },
  });
  await cluster.advance(125_000);
  expect(await cluster.complete(journal.append(1), 300)).toBe(1);
});

test('close lets calls finish, and ends watchers and later calls', async () => {
  const { cluster, client, journal } = await start();
  const watcher = journal.watch();
  const call = journal.append(1);
  await cluster.complete(watcher.next());
  const next = watcher.next().catch((error) => error);
  await cluster.complete(client.close(), 100);
  expect(await call).toBe(1);
  expect(await cluster.complete(next, 300)).toMatchObject({ code: 'CLOSED' });
  await expect(journal.append(2)).rejects.toMatchObject({ code: 'CLOSED', outcome: 'not-executed' });
});
