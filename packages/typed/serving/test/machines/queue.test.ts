/** A job queue through its handle: one test for each part of a `Machine`. */

import { TestCluster } from '@gaios/testkit/cluster';
import { expect, test } from '@jest/globals';
import { isRejection } from '../../../../node/src/index.ts';
import { Queue } from '@gaios/test-harness/queue';

const start = () => TestCluster.start({ stateMachines: () => [new Queue()] });

test('commands run in call order, also beyond the window of a session, and views see them on any node', async () => {
  const cluster = await start();
  const queue = cluster.node(1).machine(Queue);
  const ids = await cluster.complete(
    Promise.all(Array.from({ length: 300 }, (_, i) => queue.add(`job ${i}`))),
  );
  expect(ids).toEqual(Array.from({ length: 300 }, (_, i) => i + 1));
  expect(await cluster.complete(cluster.node(2).machine(Queue).size())).toBe(300);
  expect(cluster.node(2).status().groups[0].machines).toMatchObject([{ name: 'Queue', sessions: 1 }]);
  await cluster.stop(1);
  await cluster.waitForConvergence();
  expect(cluster.node(2).status().groups[0].machines).toMatchObject([{ sessions: 0 }]);
});

test('a rejection is a result, and an argument that fails its schema is an error', async () => {
  const cluster = await start();
  const queue = cluster.node(1).machine(Queue);
  const [refused, invalid, next] = await cluster.complete(
    Promise.all([queue.finish(7), queue.add(5).catch((error) => error), queue.add('next')]),
  );
  expect(isRejection(refused) && refused.code).toBe('NO_SUCH_JOB');
  expect(invalid).toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'not-executed', retryable: false });
  expect(next).toBe(1);
});

test('a timer fires without a command, after the leader that set it has died', async () => {
  const cluster = await start();
  const leader = cluster.leaderOf(0)!;
  const other = cluster.nodes.find((node) => node !== leader)!;
  const queue = other.machine(Queue);
  await cluster.complete(queue.add('a'));
  expect(await cluster.complete(queue.take(30_000))).toEqual({ id: 1, body: 'a' });
  cluster.crash(leader.nodeId);
  await cluster.advance(29_000);
  expect(other.status().groups[0].machines).toMatchObject([{ timers: 1 }]);
  await cluster.advance(1_100);
  expect(other.status().groups[0].machines).toMatchObject([{ timers: 0 }]);
  expect(await cluster.complete(queue.take(30_000))).toEqual({ id: 1, body: 'a' });
});

test('a watcher gets the events of the commands that are called after it', async () => {
  const cluster = await start();
  const queue = cluster.node(2).machine(Queue);
  const events = queue.watch();
  await cluster.complete(Promise.all([queue.add('a'), queue.add('b'), queue.finish(1), queue.finish(2)]));
  const first = await cluster.complete(events.next());
  expect(first.value.event).toEqual({ type: 'done', id: 1 });
  const resumed = cluster.node(3).machine(Queue).watch({ after: first.value.cursor });
  expect((await cluster.complete(resumed.next())).value.event).toEqual({ type: 'done', id: 2 });
});

test('the master performs an effect until it succeeds, under one id, and a restart does not repeat it', async () => {
  const cluster = await start();
  const attempts = [];
  const perform = (node) =>
    node.perform(Queue, 'notify', (job, { id }) => {
      if (attempts.push({ job, id }) < 3) throw new Error('not yet');
    });
  cluster.nodes.forEach(perform);
  const queue = cluster.node(1).machine(Queue);
  await cluster.complete(Promise.all([queue.add('a'), queue.finish(1)]));
  await cluster.advance(2_000);
  expect(attempts).toEqual([1, 2, 3].map(() => ({ job: { id: 1 }, id: attempts[0].id })));
  for (const nodeId of cluster.nodeIds) perform(await cluster.restart(nodeId));
  await cluster.advance(10_000);
  expect(attempts).toHaveLength(3);
});

test('a task runs at the master alone, and its signal aborts when the mastership moves', async () => {
  const cluster = await start();
  const running = new Set<number>();
  for (const node of cluster.nodes) {
    node.whileMaster(0, ({ signal }) => {
      running.add(node.nodeId);
      signal.addEventListener('abort', () => running.delete(node.nodeId));
    });
  }
  await cluster.advance(1_000);
  const master = cluster.leaderOf(0)!;
  expect([...running]).toEqual([master.nodeId]);
  const next = (master.nodeId % 3) + 1;
  await cluster.complete(master.transferMaster(0, next));
  await cluster.advance(1_000);
  expect([...running]).toEqual([next]);
});
