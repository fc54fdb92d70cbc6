import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../engine/src/adapters/system-ports.ts';
import { EXIT_MS, Thread } from './thread.ts';

const LIMIT_MS = 1_000;

beforeEach(() => {
  jest.useFakeTimers();
  // The system's clock imports its timers, so Jest does not replace them.
  jest.spyOn(systemClock, 'setTimer').mockImplementation((delayMs, callback) => {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  });
});
afterEach(() => void jest.useRealTimers().restoreAllMocks());

/** A thread whose worker has a call and never answers. `work` lets time pass, and returns whether the worker was ended. */
const silentThread = () => {
  const terminate = jest.fn();
  const worker = Object.assign(new EventEmitter(), { postMessage() {}, terminate });
  let activity;
  const thread = new Thread({
    start: (given) => {
      activity = given;
      return worker as never;
    },
    isApart: false,
    limitMs: () => LIMIT_MS,
    blocked: () => {},
  });
  const call = (groupIdx: number, method = 'executeBatch') =>
    thread.call({ incarnation: { groupIdx }, method } as never).catch(({ code }) => code);
  void call(0);
  const work = (kind: 'loading' | 'handler' | 'batch', ms: number) => {
    activity.work = { groupIdx: 0, limits: { loading: 0, handler: 1, batch: 3 }[kind] };
    jest.advanceTimersByTime(ms);
    return terminate.mock.calls.length > 0;
  };
  return { thread, worker, activity, call, work };
};

test.each([0, 60_000])('after %d ms of loading, a handler gets the whole limit, and little more', (ms) => {
  const { work } = silentThread();
  expect(work('loading', ms)).toBe(false);
  expect(work('handler', LIMIT_MS)).toBe(false);
  expect(work('handler', LIMIT_MS / 4)).toBe(true);
});

test('other work in between does not renew the limit of a worker that stays blocked', () => {
  const { work } = silentThread();
  expect(work('handler', LIMIT_MS)).toBe(false);
  expect(work('loading', LIMIT_MS)).toBe(false);
  expect(work('handler', LIMIT_MS / 4)).toBe(true);
});

test('a batch gets a limit for each operation, and leaves the work after it a share', () => {
  const { work } = silentThread();
  expect(work('batch', 2 * LIMIT_MS)).toBe(false);
  expect(work('handler', LIMIT_MS / 4)).toBe(false);
  expect(work('batch', LIMIT_MS)).toBe(true);
});

test.each(['limit', 'exit'])(
  'a worker that does not exit after its %s is given up, and holds only the groups that it was writing for',
  async (how) => {
    const { thread, worker, activity, call, work } = silentThread();
    const calls = [call(1), call(2, 'query'), call(3)];
    activity.begin(3);
    if (how === 'exit') activity.exit();
    expect(work('handler', 2 * LIMIT_MS)).toBe(how === 'limit');
    expect(thread.hasEnded).toBe(false);
    work('handler', EXIT_MS);
    expect(await Promise.all(calls)).toEqual(['UNAVAILABLE', 'UNAVAILABLE', 'UNAVAILABLE']);
    expect([...thread.heldGroups]).toEqual([0, 1]);
    worker.emit('exit', 1);
    expect(thread.heldGroups.size).toBe(0);
  },
);
