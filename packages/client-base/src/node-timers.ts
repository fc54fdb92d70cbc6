/** The timers and the clock of Node.js, kept from the import on, so that a test that fakes them later does not stop a client. */

import { performance } from 'node:perf_hooks';
import timers from 'node:timers';

type Method = (...given: unknown[]) => unknown;

/** A fake that is already in place stops for good when its test ends, so it is not kept. */
const keep = <Owner, Name extends keyof Owner>(owner: Owner, name: Name): Owner[Name] => {
  const found = owner[name] as Method;
  // The fakes of node:test have other names, and those of Sinon carry their clock.
  const isFake = found.name !== name || 'clock' in found;
  const current: Method = (...given) => (owner[name] as Method)(...given);
  return (isFake ? current : found.bind(owner)) as Owner[Name];
};

export const setTimeout: typeof timers.setTimeout = keep(timers, 'setTimeout');
export const clearTimeout: typeof timers.clearTimeout = keep(timers, 'clearTimeout');
export const setImmediate: typeof timers.setImmediate = keep(timers, 'setImmediate');
export const monotonicMs: () => number = keep(performance, 'now');
