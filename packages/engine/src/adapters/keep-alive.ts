/** Keeps the process alive while it has no socket open. The timers of the clock never do. */

import { clearInterval, setInterval } from 'node:timers';

/** Returns the function that ends this. */
export const keepAlive = (): (() => void) => {
  const timer = setInterval(() => {}, 60_000);
  return () => clearInterval(timer);
};
