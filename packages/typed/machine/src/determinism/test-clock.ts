/** Lets code outside the log see the virtual time of a test. On a real node, that code reads the system's clock. */

import { withAgreedGlobals } from './agreed-globals.ts';

/** The test's clock for each replica. It is not a field, since the members of `MachineReplica` are public. */
const clocks = new WeakMap<object, () => number>();

export const setTestClock = (replica: object, wallMs: () => number): void => void clocks.set(replica, wallMs);

/** Runs `body`. If the replica has a test's clock, `Date` and SQL tell its time meanwhile. */
export const withTestClock = <T>(replica: object, body: () => T): T => {
  const wallMs = clocks.get(replica);
  return wallMs === undefined ? body() : withAgreedGlobals({ nowMs: Math.floor(wallMs()) }, undefined, body);
};
