/**
 * Keeps the process alive while it has no socket open. The timers of the system clock are unreferenced, and do not do
 * that.
 */

import { clearInterval, setInterval } from 'node:timers';

/** Keeps the process alive until the returned function is called. */
export const keepAlive = (): (() => void) => {
  const timer = setInterval(() => {}, 60_000);
  return () => clearInterval(timer);
};
