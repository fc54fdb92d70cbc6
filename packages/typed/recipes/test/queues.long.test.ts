import { Queue, QueueMachine, Queues } from '@gaios/recipes';
import { describe, expect, test } from '@jest/globals';
import { start, upTo } from './stage.ts';

const EMPTY = { delayed: 0, ready: 0, taken: 0, dead: 0 };

const startQueue = async (options?: Parameters<typeof start>[0]) => {
  const stage = await start(options);
  const node = stage.cluster.node(1);
  return { ...stage, queue: new Queue(node, 'q'), queues: new Queues(node) };
};

describe('work', () => {
  test('costs one command for each job, however many workers wait', async () => {
    const { cluster, run, queue, commands } = await startQueue();
    const done = [];
    for (const _ of upTo(10))
      void new Queue(await cluster.connect(), 'q').work(({ body }) => done.push(body), { concurrency: 2 });
    await cluster.advance(100);
    commands.length = 0;
    for (const body of upTo(5)) await run(queue.add(body));
    await run(queue.addAll(upTo(50).map((body) => ({ body }))));
    await cluster.advance(100);
    expect([done.length, commands]).toEqual([55, done.map(() => 'take')]);
    expect(await run(queue.counts())).toMatchObject(EMPTY);
  });

  test('runs as many handlers as it may, keeps their jobs, and lets them end when it stops', async () => {
    const { cluster, run, sleep, queue, queues } = await startQueue();
    await run(queue.addAll(upTo(5).map((body) => ({ body }))));
    const [stop, started] = [new AbortController(), []];
    const handler = ({ body, attempt }) => (started.push([body, attempt]), sleep(5_000));
    const working = queue.work(handler, { concurrency: 3, visibilityMs: 1_000, signal: stop.signal });
    await cluster.advance(4_000);
    stop.abort();
    await run(working);
    expect(started).toEqual(upTo(3).map((body) => [body, 1]));
    expect((await run(queues.list())).queues).toEqual([{ name: 'q', ...EMPTY, ready: 2, waiters: 0 }]);
  });

  test('fails a job whose handler throws, waits longer each time, and keeps the message', async () => {
    const { cluster, run, queue } = await startQueue();
    const startsMs = new Map(upTo(20).map((body) => [body, []]));
    await run(
      queue.addAll(upTo(20).map((body) => ({ body, attemptsMax: 4, backoffMs: 1_000, backoffMaxMs: 2_500 }))),
    );
    void queue.work(({ body }) => {
      startsMs.get(body).push(cluster.clock.monotonicMs());
      throw new Error('no route to the printer');
    });
    await cluster.advance(7_000);
    for (const [index, longestMs] of [1_000, 2_000, 2_500].entries()) {
      const waitsMs = [...startsMs.values()].map((each) => each[index + 1] - each[index]);
      expect(Math.min(...waitsMs)).toBeGreaterThanOrEqual(longestMs / 2);
      expect(Math.min(...waitsMs)).toBeLessThan(longestMs * 0.7);
      expect(Math.max(...waitsMs)).toBeLessThan(longestMs + 50);
    }
    expect((await run(queue.deadLetters()))[0]).toMatchObject({
      attempt: 4,
      error: 'no route to the printer',
    });
  });

  test('tells the handler when its job is cancelled', async () => {
    const { cluster, run, queue } = await startQueue();
    const seen = [];
    const [id] = await run(queue.addAll([{ body: 'long' }, { body: 'next' }]));
    void queue.work(
      ({ body, signal }) =>
        seen.push(body) && new Promise((resolve) => signal.addEventListener('abort', resolve)),
      { visibilityMs: 1_000 },
    );
    await cluster.advance(100);
    expect(await run(queue.cancel(id))).toBe(true);
    await cluster.advance(1_000);
    expect(seen).toEqual(['long', 'next']);
  });

  test('loses the jobs of a client that is cut off to another worker, and goes on afterwards', async () => {
    const { cluster, run, sleep, queue, cutOff, reconnect } = await startQueue();
    const jobs = [];
    void new Queue(await cluster.connect(), 'q').work((job) => jobs.push(job) && sleep(5_000), {
      visibilityMs: 1_000,
    });
    await run(queue.add('a'));
    await cluster.advance(100);
    cutOff('client');
    expect(await run((await run(queue.take(), 1_200)).finish())).toBe(true);
    reconnect('client');
    await run(queue.add('b'));
    await cluster.advance(6_000);
    expect(jobs.map(({ body, signal }) => [body, signal.aborted])).toEqual([
      ['a', true],
      ['b', false],
    ]);
  });

  test('lets a brief handler finish when the client closes, and gives back the job of a slow one', async () => {
    const { cluster, run, sleep, queue, queues } = await startQueue();
    const client = await cluster.connect();
    await run(queue.addAll([{ body: 1_000 }, { body: 20_000 }]));
    const working = new Queue(client, 'q').work(({ body }) => sleep(body), { concurrency: 3 });
    await cluster.advance(100);
    await run(client.close(), 3_000);
    expect(await run(queue.jobs('ready'))).toMatchObject([{ body: 20_000, attempt: 1 }]);
    expect(await run(queues.usage())).toMatchObject({ jobs: 1, waiters: 0, leases: 0 });
    await expect(run(working)).resolves.toBeUndefined();
  });

  test('rejects, and keeps no job, if the `finished` of a subclass throws', async () => {
    class Faulty extends QueueMachine {
      protected finished() {
        throw new Error('a bug');
      }
    }
    const { run, failureOf, queue } = await startQueue({ stateMachines: () => [new Faulty()] });
    await run(queue.add('a'));
    expect((await failureOf(queue.work(() => {}, { concurrency: 2 }))).code).toBe('COMMAND_FAILED');
    expect(await run(queue.counts())).toMatchObject({ ready: 1, taken: 0 });
  });

  test('refuses what it cannot run', async () => {
    const { failureOf, queue } = await startQueue();
    expect((await failureOf(queue.work({ concurrency: 2 }))).message).toMatch('takes a function first');
    expect((await failureOf(queue.work(() => {}, { concurrency: 0 }))).message).toMatch(
      'concurrency must be',
    );
  });
});

test('a client that closes gives back the jobs that it has taken or awaits', async () => {
  const { cluster, run, queue, queues } = await startQueue();
  const client = await cluster.connect();
  const own = new Queue(client, 'q');
  await run(queue.addAll(['seen', 'unseen'].map((body) => ({ body }))));
  await run(own.take());
  for (const _ of upTo(3)) own.take().catch(() => {});
  await run(client.close());
  const jobs = await run(queue.jobs('ready'));
  expect(Object.fromEntries(jobs.map(({ body, attempt }) => [body, attempt]))).toEqual({
    seen: 1,
    unseen: 0,
  });
  expect(await run(queues.usage())).toMatchObject({ waiters: 0, leases: 0 });
});

test('a waiter gets a large job, and the watchers of the queue get none of it', async () => {
  const { cluster, run, queue } = await startQueue();
  const events = cluster.node(1).machine(QueueMachine).watch();
  const taking = queue.take();
  await cluster.advance(100);
  const body = 'x'.repeat(10_000);
  await run(queue.add(body));
  expect(await run(taking, 50)).toMatchObject({ body, attempt: 1 });
  await run(events.next());
  expect((await run(events.next())).value.event).toEqual({
    queue: 'q',
    id: 1,
    type: 'taken',
    owner: '',
    ticket: expect.any(String),
  });
});

test('jobs are taken by priority, and then in order', async () => {
  const { run, queue } = await startQueue();
  await run(queue.addAll([0, 5, -1, 5, undefined].map((priority, body) => ({ body, priority }))));
  await run(queue.cancel(await run(queue.add('gone', { priority: 9 }))));
  expect((await run(queue.jobs('ready'))).map(({ body }) => body)).toEqual([1, 3, 0, 4, 2]);
  expect((await run(Promise.all(upTo(5).map(() => queue.take())))).map(({ body }) => body)).toEqual([
    1, 3, 0, 4, 2,
  ]);
});

test('an id removes duplicates until its job is finished or dead', async () => {
  const { cluster, run, queue } = await startQueue();
  const add = (to = queue) => run(to.add('a', { deduplicationId: 'order 7', attemptsMax: 1 }));
  expect([await add(), await add(), await add(new Queue(cluster.node(1), 'other'))]).toEqual([1, 1, 2]);
  const job = await run(queue.take());
  expect(await add()).toBe(1);
  await run(job.fail());
  expect(await add()).toBe(3);
  await run(queue.discard(1));
  expect(await add()).toBe(3);
  await run((await run(queue.take())).finish());
  expect(await add()).toBe(4);
});

test('a bulk is added whole or not at all, and an error names the job', async () => {
  const { run, failureOf, queue, queues } = await startQueue();
  expect((await failureOf(queue.addAll([{ body: 1 }, { body: 2, priority: 0.5 }]))).message).toMatch(
    'argument.jobs.1.priority',
  );
  expect((await failureOf(queue.addAll(['a body']))).message).toMatch('argument.jobs.0: must be an object');
  await run(queues.setLimits({ queueJobsMax: 2 }));
  expect((await failureOf(queue.addAll(upTo(3).map((body) => ({ body }))))).facts.limit).toBe('queueJobsMax');
  expect(await run(queues.usage())).toMatchObject({ jobs: 0, bytes: 0 });
});

test('a full queue leaves room for others', async () => {
  const { cluster, run, failureOf, queue, queues } = await startQueue();
  const { limits } = await run(queues.usage());
  expect([limits.queueJobsMax < limits.jobsMax, limits.queueBytesMax < limits.bytesMax]).toEqual([
    true,
    true,
  ]);
  await run(queues.setLimits({ queueBytesMax: 1_000, bytesMax: 1_500 }));
  const [other, body] = [new Queue(cluster.node(1), 'other'), 'x'.repeat(600)];
  await run(queue.add(body));
  expect((await failureOf(queue.add(body))).facts).toEqual({ limit: 'queueBytesMax', max: 1_000 });
  await run(other.add(body));
  expect((await failureOf(other.add(body.slice(300)))).facts).toEqual({ limit: 'bytesMax', max: 1_500 });
});

test('a purge deletes delayed, ready and dead jobs, but no job that is taken or comes later', async () => {
  const { cluster, run, queue, queues } = await startQueue();
  for (const delayMs of [0, 5_000])
    await run(queue.addAll(upTo(600).map((body) => ({ body, delayMs, attemptsMax: 1 }))));
  const [running, ...failing] = await run(Promise.all(upTo(3).map(() => queue.take())));
  await run(failing[0].fail());
  expect(await run(queue.purge({ status: 'dead' }))).toBe(1);
  await run(failing[1].fail());
  const [count] = await run(Promise.all([queue.purge(), queue.add('later')]));
  await cluster.advance(6_000);
  expect([count, await run(running.finish())]).toEqual([1_198, true]);
  expect(await run(queue.cancel((await run(queue.take())).id))).toBe(true);
  expect([await run(queues.usage()), await run(queues.list())]).toMatchObject([
    { jobs: 0, bytes: 0 },
    { queues: [] },
  ]);
});

test('a schedule adds a job at each time, once, until it is stopped', async () => {
  const { cluster, run, failureOf, queue } = await startQueue();
  const repeat = () =>
    queue.repeat('report', '*/10 * * * * *', 'tick', { timeZone: 'Europe/Warsaw', priority: 1 });
  const [nextMs] = await run(Promise.all([repeat(), repeat()]));
  expect(await run(queue.schedules())).toEqual([
    { name: 'report', cron: '*/10 * * * * *', timeZone: 'Europe/Warsaw', body: 'tick', nextMs },
  ]);
  await cluster.advance(nextMs - cluster.clock.wallMs() + 10_500);
  expect(await run(queue.counts())).toMatchObject({ ready: 2 });

  cluster.crash(1);
  await cluster.advance(60_000);
  const node = await run(cluster.boot(1));
  const [again, all] = [new Queue(node, 'q'), new Queues(node)];
  await cluster.advance(3_000);
  expect(await run(again.counts())).toMatchObject({ ready: 3 });
  await run(all.setLimits({ queueJobsMax: 1 }));
  await cluster.advance(10_000);
  expect(await run(again.purge())).toBe(3);
  await run(all.setLimits({ queueJobsMax: 9 }));
  await cluster.advance(10_000);
  expect([await run(again.stopRepeating('report')), await run(again.stopRepeating('report'))]).toEqual([
    true,
    false,
  ]);
  await cluster.advance(20_000);
  expect([await run(again.purge()), await run(all.usage())]).toMatchObject([1, { jobs: 0, bytes: 0 }]);

  expect((await failureOf(again.repeat('r', 'daily', 1))).message).toMatch('cron must be a pattern such as');
  expect((await failureOf(again.repeat('r', '@daily', 1, { timeZone: 'Mars/Base' }))).message).toMatch(
    'Mars/Base',
  );
});
