/** Waits by a node's clock. */

import type { Clock } from '@gaios/sm-base';

const CHECK_MS = 5;

export const sleep = (clock: Pick<Clock, 'setTimer'>, delayMs: number): Promise<void> =>
  new Promise((resolve) => void clock.setTimer(delayMs, resolve));

/** For short waits on conditions that many events can change. */
export const waitUntil = async (clock: Clock, isDone: () => boolean, limitMs: number): Promise<void> => {
  const untilMs = clock.monotonicMs() + limitMs;
  while (!isDone() && clock.monotonicMs() < untilMs) await sleep(clock, CHECK_MS);
};
