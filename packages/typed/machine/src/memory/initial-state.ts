/** For checks: finds an initial state that depends on the clock or on chance. Each process builds its own. */

import { encodeState } from '@gaios/codec';
import { withAgreedGlobals } from '../determinism/agreed-globals.ts';
import { LATER_S, withLaterStopwatches } from '../determinism/other-clocks.ts';
import { SeededRandom } from '../determinism/seeded-random.ts';

type Class = new () => { readonly state: unknown };

/**
 * Compares two new objects of the class. False if it cannot be constructed without arguments. `isInEntry`: the state is
 * built under the agreed time and chance, so only other sources count.
 */
export const initialStateVaries = (machineClass: Class, isInEntry: boolean): boolean => {
  try {
    const first = initialAt(machineClass, 0);
    const second = withLaterStopwatches(() => initialAt(machineClass, isInEntry ? 0 : 1_000 * LATER_S));
    return Buffer.compare(first, second) !== 0;
  } catch {
    return false;
  }
};

const initialAt = (machineClass: Class, nowMs: number): Uint8Array => {
  const random = new SeededRandom(new Uint8Array(16), `initial state ${nowMs}`);
  const { state } = withAgreedGlobals(
    { nowMs, streams: { globals: random, ofProcess: random } },
    structuredClone,
    () => new machineClass(),
  );
  return encodeState(state, { exact: true });
};
