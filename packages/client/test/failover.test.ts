import { describe, expect, test } from '@jest/globals';
import { decodeClientFrame } from '@gaios/proto/client';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Journal, stateMachines, upTo } from './journal.ts';

const start = async (options: TestClusterOptions = {}) => {
  const cluster = await TestCluster.start({ stateMachines, clients: {}, ...options });
  const leader = cluster.leaderOf(0)!.nodeId;
  const others = cluster.nodeIds.filter((nodeId) => nodeId !== leader);
  /** The nodes to which requests have gone, one for each frame. */
  const asked: number[] = [];
  cluster.clientNetwork.observe = ({ to, nodeId, frame }) => {
    if (to === 'node' && decodeClientFrame(frame).requests.length > 0) asked.push(nodeId);
  };
  const client = await cluster.connect({ via: [others[0]!] });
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

describe.each([1, 2])('with seed %i', (seed) => {
  test.each(Object.keys(faults))('goes on within three seconds when its node %s', async (name) => {
    const scene = await start({ seed });
    const { cluster, journal } = scene;
    const seen: unknown[] = [];
    const watching = (async () => {
      for await (const { event } of journal.watch()) if (seen.push(event) === 200) break;
    })();
    const calls = Promise.all(upTo(200).map((n) => journal.append(n)));
    await cluster.until('some have run', () => seen.length > 0);
    void faults[name]!(scene);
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
