import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '../adapters/system-ports.ts';
import { Thread } from './thread.ts';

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
  let activity;
  const thread = new Thread({
    start: (given) => {
      activity = given;
      return Object.assign(new EventEmitter(), { postMessage() {}, terminate }) as never;
    },
    isApart: false,
    limitMs: () => LIMIT_MS,
    blocked: () => {},
  });
  void thread.call({} as never);
  const work = (kind: 'loading' | 'handler', ms: number) => {
    activity.work = { groupIdx: 0, isLimited: kind === 'handler' };
    jest.advanceTimersByTime(ms);
    return terminate.mock.calls.length > 0;
  };
  return { work };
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
