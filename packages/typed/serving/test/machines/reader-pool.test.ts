/** The pool of readers and the record of slow views, with processes and time that the test moves by hand. */

import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../../testkit/src/ports/virtual-clock.ts';
import { READER_IDLE_MS, ReaderPool, WAITING_JOBS_MAX } from '../../src/machines/views/reader-pool.ts';
import {
  OUTLIER_AFTER_RUNS,
  OUTLIER_MS_MAX,
  QUICK_RUNS,
  SLOW_VIEW_MS,
  SlowViews,
} from '../../src/machines/views/slow-views.ts';
import { WorkMeter } from '../../src/machines/views/work-meter.ts';

const newFile = () => {
  const file = {
    source: '',
    isReplaced: false,
    isShut: false,
    inside: new Set<() => void>(),
    enter: (evict: () => void) =>
      file.isShut ? undefined : (file.inside.add(evict), () => void file.inside.delete(evict)),
  };
  return file;
};

const start = (readersMax = 2) => {
  const clock = new VirtualClock();
  const readers = [];
  const failures = [];
  const pool = new ReaderPool({
    readersMax,
    clock,
    failedToStart: (error) => failures.push(error),
    start: (listener) => {
      const reader = { ...listener, jobs: [], isKilled: false };
      readers.push(reader);
      return { send: (job) => void reader.jobs.push(job), kill: () => void (reader.isKilled = true) };
    },
  });
  const file = newFile();
  const run = (job, options = {}, of = file) =>
    pool.run(of, job, { timeoutMs: 1e6, ...options }).then(
      (end) => end.answer ?? end.kind,
      (error) => error.code,
    );
  return { clock, readers, failures, pool, file, run };
};

test('readers are started when needed, up to their limit, take jobs in order, and end when idle', async () => {
  const { clock, readers, file, run } = start();
  expect(readers).toHaveLength(0);
  const first = run('a');
  expect(readers).toHaveLength(1);
  const others = [run('b'), run('c')];
  for (const reader of readers) reader.ready();
  readers[1].answered('B');
  expect(readers.map(({ jobs }) => jobs)).toEqual([['a'], ['b', 'c']]);
  readers[1].answered('C');
  await clock.advance(READER_IDLE_MS);
  expect(readers.map(({ isKilled }) => isKilled)).toEqual([false, true]);
  readers[0].answered('A');
  expect(await Promise.all([first, ...others])).toEqual(['A', 'B', 'C']);
  expect(file.inside.size).toBe(0);
});

test('the queue is bounded', async () => {
  const { run } = start();
  for (let each = 0; each < WAITING_JOBS_MAX; each++) void run(each);
  expect(await run('one more')).toBe('OVERLOADED');
});

test.each(['TIMEOUT', 'ABORTED', 'evicted'])(
  'a job that ends with %s kills its reader, which counts and holds the file until it has died',
  async (how) => {
    const { clock, readers, file, run } = start(1);
    const controller = new AbortController();
    const first = run('a', { timeoutMs: 100, signal: controller.signal });
    void run('b');
    readers[0].ready();
    if (how === 'TIMEOUT') await clock.advance(100);
    else if (how === 'ABORTED') controller.abort();
    else for (const evict of file.inside) evict();
    expect(await first).toBe(how);
    readers[0].answered('too late');
    expect([readers.length, readers[0].isKilled, readers[0].jobs, file.inside.size]).toEqual([
      1,
      true,
      ['a'],
      1,
    ]);
    readers[0].ended('SIGKILL');
    expect(file.inside.size).toBe(0);
    readers[1].ready();
    expect(readers[1].jobs).toEqual(['b']);
  },
);

test('a job waits for its file without holding up the jobs of other files', async () => {
  const { clock, readers, file, run } = start(1);
  const [shut, replaced] = [file, newFile()];
  shut.isShut = replaced.isShut = true;
  const jobs = [run('a'), run('b', {}, replaced), run('c', {}, newFile())];
  readers[0].ready();
  readers[0].answered('C');
  shut.isShut = false;
  replaced.isReplaced = true;
  await clock.advance(100);
  readers[0].answered('A');
  expect(await Promise.all(jobs)).toEqual(['A', 'evicted', 'C']);
});

test('if no reader starts, jobs fail, and the next start waits', async () => {
  const { clock, readers, failures, run } = start();
  const first = run('a');
  readers[0].ended('spawn EAGAIN');
  expect([await first, await run('b'), readers.length]).toEqual(['UNAVAILABLE', 'UNAVAILABLE', 1]);
  expect(failures.map(({ message }) => message)).toEqual([expect.stringContaining('spawn EAGAIN')]);
  await clock.advance(1_000);
  const third = run('c');
  readers[1].ready();
  readers[1].ended('SIGABRT');
  expect(await third).toBe('died');
});

test('close ends all jobs, and resolves when all readers have died', async () => {
  const { clock, readers, pool, run } = start();
  const jobs = [run('a'), run('b'), run('c')];
  readers[0].ready();
  let isClosed = false;
  void pool.close().then(() => (isClosed = true));
  expect(await Promise.all([...jobs, run('d')])).toEqual(Array(4).fill('CLOSED'));
  for (const reader of readers) {
    expect([reader.isKilled, isClosed]).toEqual([true, false]);
    reader.ended('SIGKILL');
    await clock.settle();
  }
  expect([isClosed, readers.length, clock.nextMs()]).toEqual([true, 2, undefined]);
});

const [working, paused] = [true, false].map((has) => ({ hasWorked: () => has }));

test('pauses of the process move no view to a reader, but two long runs in a row do', () => {
  const slow = new SlowViews();
  const moves = [900, 1, 900, 1, 900, 900].map((ms) => slow.ranOnNode(Map, 'a', ms, paused));
  expect(moves).toEqual([false, false, false, false, false, true]);
});

test.each([
  ['rare', OUTLIER_AFTER_RUNS, OUTLIER_MS_MAX - 1, [false, false, false]],
  ['frequent', OUTLIER_AFTER_RUNS - 1, SLOW_VIEW_MS, [true, false, false]],
  ['very long', OUTLIER_AFTER_RUNS, OUTLIER_MS_MAX, [true, false, false]],
])('only rare long runs leave a quick view on the node: %s', (_, shortRuns, longMs, moves) => {
  const slow = new SlowViews();
  const movesAfter = (count: number): boolean => {
    for (let run = 0; run < count; run++) slow.ranOnNode(Map, 'a', 0.1, working);
    return slow.ranOnNode(Map, 'a', longMs, working);
  };
  expect(moves.map(() => movesAfter(shortRuns))).toEqual(moves);
  // The short runs before one outlier do not excuse the next.
  movesAfter(1);
  expect(slow.has(Map, 'a')).toBe(true);
});

test('the meter tells work from a pause', () => {
  const meter = new WorkMeter();
  const isWork = () => {
    meter.begin(performance.now());
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, SLOW_VIEW_MS);
    return meter.hasWorked(SLOW_VIEW_MS / 2);
  };
  // Another thread may be at work meanwhile.
  expect(Array.from({ length: 20 }).every(isWork)).toBe(false);
  const before = process.cpuUsage();
  while (!meter.hasWorked(SLOW_VIEW_MS) && process.cpuUsage(before).user < 2e6);
  expect(meter.hasWorked(SLOW_VIEW_MS)).toBe(true);
});

test('a slow view comes back after many quick runs in a row, and needs more of them the next time', () => {
  const slow = new SlowViews();
  const quickRuns = (): number => {
    let runs = 0;
    for (; slow.has(Map, 'a'); runs++) slow.ranInReader(Map, 'a', runs === 5 ? Infinity : 1);
    return runs;
  };
  expect(slow.ranOnNode(Map, 'a', SLOW_VIEW_MS - 1, working)).toBe(false);
  expect(slow.ranOnNode(Map, 'a', SLOW_VIEW_MS, working)).toBe(true);
  expect([slow.has(Map, 'b'), slow.has(Set, 'a')]).toEqual([false, false]);
  expect(quickRuns()).toBe(6 + QUICK_RUNS);
  slow.ranOnNode(Map, 'a', SLOW_VIEW_MS, working);
  expect(quickRuns()).toBe(6 + 10 * QUICK_RUNS);
});

test('a pause of the process does not count towards the time of the run', async () => {
  const { clock, readers, run } = start(1);
  const job = run('a', { runMs: 10_000 });
  // The process stands still for a minute, and no timer fires until then.
  const setTimer = clock.setTimer.bind(clock);
  const resumedMs = clock.monotonicMs() + 60_000;
  clock.setTimer = (delayMs, callback) =>
    setTimer(Math.max(delayMs, resumedMs - clock.monotonicMs()), callback);
  readers[0].ready();
  await clock.advance(69_000);
  expect(readers[0].isKilled).toBe(false);
  await clock.advance(1_000);
  expect(await job).toBe('TIMEOUT');
});

test('the wait for a reader does not count towards the time of the run', async () => {
  const { clock, readers, run } = start(1);
  const job = run('a', { timeoutMs: 100, runMs: 50 });
  await clock.advance(90);
  readers[0].ready();
  await clock.advance(49);
  expect(readers[0].isKilled).toBe(false);
  await clock.advance(1);
  expect(await job).toBe('TIMEOUT');
});
