import { getEventListeners } from 'node:events';
import { TestCluster } from '@gaios/testkit/cluster';
import { expect, test } from '@jest/globals';
import { LockMachine, Locks, Queue, QueueMachine } from '../src/index.ts';

test('any number of waits share one listener on their signal, and all end with it', async () => {
  const cluster = await TestCluster.start({
    voters: 1,
    stateMachines: () => [new LockMachine(), new QueueMachine()],
  });
  const [locks, queue] = [new Locks(cluster.node(1)), new Queue(cluster.node(1), 'q')];
  await cluster.complete(locks.acquire('a'));
  const controller = new AbortController();
  const { signal } = controller;
  const waits = Array.from({ length: 12 }, () => [
    locks.acquire('a', { signal }),
    queue.take({ signal }),
  ]).flat();
  const ends = Promise.all(waits.map((wait) => wait.catch(({ code, cause }) => `${code} ${cause}`)));
  await cluster.advance(100);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  controller.abort('enough');
  expect(new Set(await cluster.complete(ends))).toEqual(new Set(['ABORTED enough']));
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});
