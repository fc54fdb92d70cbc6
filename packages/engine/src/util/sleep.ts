/** Helpers that wait on a node's `Clock`. */

import type { Clock } from '@gaios/sm-base';

const CHECK_MS = 5;

export const sleep = (clock: Pick<Clock, 'setTimer'>, delayMs: number): Promise<void> =>
  new Promise((resolve) => void clock.setTimer(delayMs, resolve));

/**
 * Polls `isDone` until it returns true, or until `limitMs` have passed. Use it for short waits on a condition that many
 * events can change.
 */
export const waitUntil = async (clock: Clock, isDone: () => boolean, limitMs: number): Promise<void> => {
  const untilMs = clock.monotonicMs() + limitMs;
  while (!isDone() && clock.monotonicMs() < untilMs) await sleep(clock, CHECK_MS);
};
