/** Many watchers of one client. */

import { expect, test } from '@jest/globals';
import { decodeClientFrame } from '@gaios/proto/client';
import { TestCluster } from '@gaios/testkit/cluster';
import { Journal, upTo } from '@gaios/test-harness/journal';

const start = async (machines = 1) => {
  const classes = upTo(machines).map(
    (index) =>
      class extends Journal {
        static readonly smId = index + 1;
      },
  );
  const cluster = await TestCluster.start({
    voters: 1,
    clients: {},
    stateMachines: () => classes.map((Class) => new Class()),
  });
  const client = await cluster.connect();
  const journal = client.machine(Journal);
  await cluster.complete(journal.echo(0));
  return { cluster, client, journal };
};

test('a call waits only for the watchers that were made before it', async () => {
  const { cluster, journal } = await start();
  cluster.clientNetwork.delayMs = [15, 15];
  for (const index of upTo(100)) cluster.clock.setTimer(10 * index, () => void journal.watch());
  await cluster.advance(50);
  const watcher = journal.watch();
  await cluster.complete(Promise.all([journal.append('a'), journal.entries()]), 70);
  expect((await cluster.complete(watcher.next())).value.event).toBe('a');
});

test('1,500 watchers of one machine share a request, and each has its own events and its own end', async () => {
  const { cluster, journal } = await start();
  const watchers = upTo(1_500).map(() => journal.watch());
  const firsts = watchers.map((each) => each.next());
  await cluster.advance(500);
  let requests = 0;
  cluster.clientNetwork.observe = ({ to, frame }) => {
    if (to === 'node') requests += decodeClientFrame(frame).requests.length;
  };
  await cluster.complete(watchers[0].return(), 1);
  await cluster.advance(1_500);
  expect(requests).toBe(1);
  await cluster.complete(journal.append({ n: 1 }), 10);
  const events = (await cluster.complete(Promise.all(firsts.slice(1)), 10)).map(({ value }) => value.event);
  expect(events).toEqual(upTo(1_499).map(() => ({ n: 1 })));
  expect(new Set(events).size).toBe(1_499);
});

test('a watcher beyond the limit is told so at once, and calls and the other watchers go on', async () => {
  const { cluster, client, journal } = await start(1_025);
  const watchers = upTo(1_024).map((index) => client.machine<Journal>(index + 1).watch());
  const [first] = watchers.map((each) => each.next());
  await cluster.advance(100);
  const last = client.machine<Journal>(1_025);
  const refused = last.watch().next();
  refused.catch(() => {});
  await cluster.complete(Promise.all([last.append(1), journal.echo(1)]), 20);
  await expect(cluster.complete(refused, 20)).rejects.toMatchObject({
    code: 'OVERLOADED',
    message: expect.stringContaining('limit of 1024 different watchers'),
  });

  // The node holds the request of this one a little longer.
  await cluster.complete(watchers[1].return());
  const admitted = last.watch().next();
  await cluster.advance(100);
  await cluster.complete(Promise.all([last.append(2), journal.append(3)]));
  const pages = await cluster.complete(Promise.all([admitted, first]), 2_000);
  expect(pages.map(({ value }) => value.event)).toEqual([2, 3]);
});

test('more watchers than the limit can resume at once, each from its own cursor', async () => {
  const { cluster, journal } = await start();
  const events = journal.watch();
  await cluster.complete(Promise.all(upTo(1_041).map((n) => journal.append(n))));
  const cursors = [];
  while (cursors.length < 1_040) cursors.push((await cluster.complete(events.next())).value.cursor);
  const nexts = await cluster.complete(Promise.all(cursors.map((after) => journal.watch({ after }).next())));
  expect(nexts.map(({ value }) => value.event)).toEqual(upTo(1_040).map((n) => n + 1));
});
