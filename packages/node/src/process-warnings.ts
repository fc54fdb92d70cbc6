/**
 * Turns the lasting notices of a node that has no logger into warnings of the process, which Node.js prints. Nobody would
 * see them otherwise, since few programs read the status. Only for a node in real time.
 */

import { printable, type Clock } from '@gaios/sm-base';

/** A notice must be seen at two checks in a row, so that a passing state causes no warning. */
const CHECK_MS = 3_000;
/** The most warnings in the life of a node. */
const WARNINGS_MAX = 100;

export const warnProcess = (message: string): void => process.emitWarning(printable(message), 'GaiosWarning');

/** Returns the function that ends it. */
export const warnOfNotices = (
  clock: Pick<Clock, 'setTimer'>,
  notices: () => readonly string[],
): (() => void) => {
  const warned = new Set<string>();
  let seen = new Set<string>();
  const check = (): void => {
    // A notice whose figures change, such as the free space, is still the same notice.
    const current = new Map(notices().map((notice) => [notice.replaceAll(/\d[\d.,]*/g, '0'), notice]));
    for (const [key, notice] of current) {
      if (!seen.has(key) || warned.has(key) || warned.size === WARNINGS_MAX) continue;
      warned.add(key);
      warnProcess(notice);
    }
    seen = new Set(current.keys());
    timer = clock.setTimer(CHECK_MS, check);
  };
  let timer = clock.setTimer(CHECK_MS, check);
  return () => timer.cancel();
};
