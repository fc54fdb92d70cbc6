/** Keeps the time at a breakpoint out of a node's timeouts and leases. That is safe only for a node without peers. */

import type { Clock } from '@gaios/sm-base';

const TICK_MS = 50;
/** Of a longer time between two readings, only this much counts. */
const STEP_MAX_MS = 200;

/** Changes `clock` itself, since a node that is given another clock takes itself for a simulation. */
export const leaveOutPauses = (clock: Clock): void => {
  const real = { ...clock };
  let lastMs = real.monotonicMs();
  let pausedMs = 0;
  const monotonicMs = (): number => {
    const nowMs = real.monotonicMs();
    pausedMs += Math.max(0, nowMs - lastMs - STEP_MAX_MS);
    lastMs = nowMs;
    return nowMs - pausedMs;
  };
  const setTimer: Clock['setTimer'] = (delayMs, callback) => {
    const dueMs = monotonicMs() + delayMs;
    const fire = (): void => {
      const leftMs = dueMs - monotonicMs();
      if (leftMs > 0) timer = real.setTimer(leftMs, fire);
      else callback();
    };
    let timer = real.setTimer(delayMs, fire);
    return { cancel: () => timer.cancel() };
  };
  setInterval(monotonicMs, TICK_MS).unref();
  Object.assign(clock, { monotonicMs, uptimeMs: monotonicMs, setTimer });
};
