/**
 * Makes every function throw that would bypass the ports. A run with these traps proves that the code reads clocks,
 * draws random numbers and schedules callbacks only through its ports. The simulation's own driver is not affected: it
 * obtained its functions when it was loaded.
 */

import { systemClock } from '@gaios/engine/internal';

export class TrapSprung extends Error {
  constructor(name: string) {
    super(`${name} was called: production code reaches around the ports`);
    this.name = 'TrapSprung';
  }
}

type Owner = Record<string, unknown>;

const trapped: readonly (readonly [Owner, string, string])[] = [
  [Date as unknown as Owner, 'now', 'Date.now'],
  [Math as unknown as Owner, 'random', 'Math.random'],
  [performance as unknown as Owner, 'now', 'performance.now'],
  [systemClock as unknown as Owner, 'monotonicMs', 'systemClock.monotonicMs'],
  [process as unknown as Owner, 'nextTick', 'process.nextTick'],
  [process as unknown as Owner, 'hrtime', 'process.hrtime'],
  [globalThis, 'setTimeout', 'setTimeout'],
  [globalThis, 'setInterval', 'setInterval'],
  [globalThis, 'setImmediate', 'setImmediate'],
  [globalThis, 'queueMicrotask', 'queueMicrotask'],
];

/**
 * `sprung` lists the trapped functions that were called, in order. It is needed because callers may swallow the error.
 */
export const withTraps = async <T>(
  run: () => Promise<T>,
): Promise<{ readonly result: T; readonly sprung: readonly string[] }> => {
  const sprung: string[] = [];
  const before = trapped.map(([owner, key]) => Object.getOwnPropertyDescriptor(owner, key));
  for (const [owner, key, name] of trapped) {
    const value = (): never => {
      sprung.push(name);
      throw new TrapSprung(name);
    };
    Object.defineProperty(owner, key, { value, configurable: true, writable: true });
  }
  try {
    return { result: await run(), sprung };
  } finally {
    for (const [index, [owner, key]] of trapped.entries()) {
      const descriptor = before[index];
      if (descriptor === undefined) delete owner[key];
      else Object.defineProperty(owner, key, descriptor);
    }
  }
};
