import { expect, test } from '@jest/globals';
import { SMFac, StateMachine } from '@gaios/sm-base';
import { WATCH_LOSS } from '../api/machine-results.ts';
import { TimeSlice } from '../util/time-slice.ts';
import { Queries } from './queries/queries.ts';

/** Asks a machine on a thread 1,000 queries at once. Each takes 10 ms, and their callers leave at `leaveMs`. */
const play = async (thread: 'blocks' | 'overlaps', leaveMs = Infinity) => {
  let [nowMs, busyMs, started, mostAtOnce] = [0, 0, 0, 0];
  const running: { endMs: number; resolve: () => void }[] = [];
  class OnThread extends StateMachine {
    smId = 1;
    [WATCH_LOSS]() {}
    execute() {}
    override query() {
      started++;
      busyMs = (thread === 'blocks' ? Math.max(busyMs, nowMs) : nowMs) + 10;
      return new Promise<void>((resolve) => {
        mostAtOnce = Math.max(mostAtOnce, running.push({ endMs: busyMs, resolve }));
      });
    }
  }
  const slice = new TimeSlice({ monotonicMs: () => nowMs }, 10, () => {});
  const run = () => {
    slice.renew();
    queries.run(slice, () => ({ groupIdx: 0, instanceId: 0 }));
  };
  const queries = new Queries(new SMFac(0, [new OnThread()], []), run);
  const query = {
    smId: 1,
    query: 0,
    get done() {
      return nowMs >= leaveMs;
    },
    answer() {},
    fail() {},
  };
  for (let i = 0; i < 1000; i++) queries.add(query);
  run();
  for (let next = running.shift(); next !== undefined; next = running.shift()) {
    nowMs = next.endMs;
    next.resolve();
    for (let i = 0; i < 8; i++) await Promise.resolve();
  }
  return { endMs: nowMs, started, mostAtOnce, waiting: queries.waiting };
};

test('a thread gets no query whose caller has left', async () => {
  const { endMs, waiting } = await play('blocks', 1000);
  expect(endMs).toBeLessThan(1100);
  expect(waiting).toBe(0);
});

test('a thread that is never idle answers all queries whose callers wait', async () => {
  expect(await play('blocks')).toMatchObject({ started: 1000, endMs: 10_000 });
});

test('queries that overlap on their thread may be many', async () => {
  const { started, mostAtOnce } = await play('overlaps');
  expect(started).toBe(1000);
  expect(mostAtOnce).toBeGreaterThan(200);
});
