import { expect, test } from '@jest/globals';
import { Call } from './call.ts';

test('a deadline that was cancelled too late does not end an attempt, whose outcome it cannot know', () => {
  const callbacks: (() => void)[] = [];
  const clock = {
    monotonicMs: () => 0,
    setTimer: (_: number, callback: () => void) => {
      callbacks.push(callback);
      return { cancel: () => {} };
    },
  };
  const call = new Call('add', clock, 5, () => {});
  call.wait();
  call.attempt();
  expect(callbacks).toHaveLength(1);
  callbacks[0]?.();
  expect(call.isOver).toBe(false);
});
