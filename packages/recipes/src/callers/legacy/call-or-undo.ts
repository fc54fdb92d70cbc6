/** Version 1 has no tickets, so a caller must wait for the outcome of a command before it can repeat or undo it. */

import type { MachineCallOptions } from '@gaios/machine/caller';
import type { Cleanup } from '../link/cleanup.ts';
import { Interrupted, isOutage } from '../link/errors.ts';
import { TIMEOUT_MAX_MS } from '../link/options.ts';
import type { Wait } from '../link/wait.ts';

const TIMEOUT_MIN_MS = 10_000;
const RETRY_MS = 100;

/**
 * The handle repeats the command safely for `lifeMs`, after which its result would have run out. A result that comes after
 * the wait has ended goes to `undo`.
 * @throws Interrupted after a longer outage
 */
export const callOrUndo = async <T>(
  { cleanup }: { readonly cleanup: Cleanup },
  wait: Wait,
  lifeMs: number,
  command: (options: MachineCallOptions) => Promise<T>,
  undo: (late: T) => unknown,
): Promise<T> => {
  const call = command({
    timeoutMs: lifeMs > TIMEOUT_MIN_MS ? Math.min(TIMEOUT_MAX_MS, lifeMs) : TIMEOUT_MIN_MS,
  });
  try {
    return await wait.race(call);
  } catch (error) {
    cleanup.track(call.then(undo));
    if (!isOutage(error)) throw error;
    await wait.sleep(RETRY_MS);
    throw new Interrupted();
  }
};
