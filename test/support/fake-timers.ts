/** Gaios takes its timers from `node:timers`, which Jest does not fake. */

import { jest } from '@jest/globals';

const NAMES = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate'];

/** Makes the modules that are imported afterwards use the global timers, so that `jest.useFakeTimers` controls them. */
export const followFakeTimers = (): void => {
  const forward =
    (name: string) =>
    (...given: unknown[]): unknown =>
      Reflect.get(globalThis, name)(...given);
  const timers = Object.fromEntries(NAMES.map((name) => [name, forward(name)]));
  jest.unstable_mockModule('node:timers', () => ({ ...timers, default: timers }));
};
