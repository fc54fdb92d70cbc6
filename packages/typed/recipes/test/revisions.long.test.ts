/** The rules of queues that differ by revision. Revision 1 must stay as wrong as it was, so that its logs replay. */

import { Queue, QueueMachine } from '@gaios/recipes';
import { describe, expect, test } from '@jest/globals';
import { startUnder, upTo } from './stage.ts';

describe.each([1, 2])('under revision %d', (revision) => {
  const either = (old, mended) => (revision === 1 ? old : mended);
  const startQueue = async () => {
    const stage = await startUnder(revision);
    return { ...stage, queue: new Queue(stage.cluster.node(1), 'q') };
  };
  const lowAndHigh = (settings, lows = 1) =>
    [...upTo(lows).map(() => ({ body: 'low' })), { body: 'high', priority: 1 }].map((job) => ({
      ...job,
      ...settings,
    }));

  test.each([
    ['are added together', lowAndHigh({})],
    ['are due together, with more timers than one entry fires', lowAndHigh({ delayMs: 500 }, 150)],
  ])('a waiting worker gets one of the jobs that %s', async (_, jobs) => {
    const { cluster, run, queue } = await startQueue();
    const taking = queue.take();
    await cluster.advance(100);
    await run(queue.addAll(jobs));
    expect((await run(taking)).body).toBe(either('low', 'high'));
  });

  test('a waiting worker gets one of the jobs of a lease that has run out', async () => {
    const { cluster, run, queue } = await startQueue();
    const machine = cluster.node(1).machine(QueueMachine);
    await run(machine.openLease({ lease: 'dead', ttlMs: 500 }));
    for (const [at, { body, priority }] of lowAndHigh({}).entries()) {
      await run(queue.add(body, { priority }));
      await run(machine.take({ queue: 'q', ticket: `dead/${at}` }));
    }
    expect((await run(queue.take())).body).toBe(either('low', 'high'));
  });

  test('a schedule that is replaced or stopped before its overdue timer has fired', async () => {
    const { cluster, run, queue } = await startQueue();
    await run(Promise.all(upTo(250).map((at) => queue.repeat(`${at}`, '@daily', at))));
    const { nextMs } = (await run(queue.schedules()))[0];
    // The commands come before any tick, and each fires 100 timers.
    const { clock } = cluster.node(1).timing;
    const wallMs = clock.wallMs.bind(clock);
    clock.wallMs = () => Math.max(wallMs(), nextMs + 1);
    await run(Promise.all([queue.repeat('249', '@daily', 'new'), queue.stopRepeating('248')]));
    await cluster.advance(6_000);
    const bodies = (await run(queue.jobs('ready'))).map(({ body }) => body);
    expect(bodies.toSorted((a, b) => a - b)).toEqual(upTo(either(248, 250)));
  });

  test('a deduplication id, while dead letters with it are revived', async () => {
    const { run, queue } = await startQueue();
    const add = () => run(queue.add(1, { deduplicationId: 'same', attemptsMax: 1 }));
    for (const id of [1, 2, 3]) {
      expect(await add()).toBe(id);
      await run((await run(queue.take())).fail());
    }
    for (const id of [1, 2, 3]) await run(queue.revive(id));
    const ids = [];
    for (const id of [2, 1, 3]) {
      await run(queue.cancel(id));
      ids.push(await add());
    }
    expect(ids).toEqual(either([4, 4, 4], [1, 3, 4]));
  });

  test('a deduplication id, after a worker says that it never got the last attempt', async () => {
    const { cluster, run, queue } = await startQueue();
    const machine = cluster.node(1).machine(QueueMachine);
    const add = () => run(queue.add(1, { deduplicationId: 'same', attemptsMax: 1 }));
    await add();
    await run(machine.openLease({ lease: 'a', ttlMs: 60_000 }));
    await run(machine.take({ queue: 'q', ticket: 'a/1', visibilityMs: 100 }));
    await cluster.advance(500);
    await run(machine.leave({ lease: 'a', seen: 0, tickets: ['a/1'] }));
    expect(await add()).toBe(either(2, 1));
  });
});

test('the old entries replay as they ran, and the new rules begin by themselves', async () => {
  const { cluster, run, restart, signIn } = await startUnder(1);
  const queue = new Queue(await signIn('ann'), 'q');
  const round = async () => {
    const taking = queue.take();
    await cluster.advance(100);
    await run(queue.addAll([{ body: 'low' }, { body: 'high', priority: 1 }]));
    await run((await run(taking)).finish());
    const [left] = await run(queue.jobs('ready'));
    return left;
  };
  const left = await round();
  await restart();
  expect(await run(queue.jobs('ready'))).toEqual([left]);
  await run(queue.purge());
  expect([left.body, (await round()).body]).toEqual(['high', 'low']);
});
