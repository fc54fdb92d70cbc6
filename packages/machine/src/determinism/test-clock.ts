/** In tests, time is virtual. Code outside the log, which on a real node reads the system's clock, must see that time, too. */

import { withAgreedGlobals } from './agreed-globals.ts';

/** By replica. It is no field, since the members of `MachineReplica` are public. */
const clocks = new WeakMap<object, () => number>();

export const setTestClock = (replica: object, wallMs: () => number): void => void clocks.set(replica, wallMs);

/** Runs `body`. If the replica has a test's clock, `Date` and SQL tell its time meanwhile. */
export const withTestClock = <T>(replica: object, body: () => T): T => {
  const wallMs = clocks.get(replica);
  return wallMs === undefined ? body() : withAgreedGlobals({ nowMs: Math.floor(wallMs()) }, undefined, body);
};
