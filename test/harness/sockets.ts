/** For tests with real sockets: waiting for a condition. */

import { setTimeout as sleep } from 'node:timers/promises';

const LOOK_MS = 20;

/** `facts` is added to the error message. */
export const until = async (
  what: string,
  condition: () => boolean,
  { limitMs = 60_000, facts = (): string => '' } = {},
): Promise<void> => {
  const endMs = performance.now() + limitMs;
  while (!condition()) {
    if (performance.now() > endMs) throw new Error(`not in time: ${what}\n${facts()}`);
    await sleep(LOOK_MS);
  }
};
