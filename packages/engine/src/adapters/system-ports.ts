/**
 * The system's clock and randomness as ports. This is the only file of the package that uses them. All other code is
 * given a `Clock` and a `Random`, and behaves the same way if these do.
 */

import { randomFillSync } from 'node:crypto';
import { openSync, readSync } from 'node:fs';
import { uptime } from 'node:os';
import { performance } from 'node:perf_hooks';
// Not the globals, which a test may fake, and which a handler replaces to find its late work.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { runInThisContext } from 'node:vm';
import type { Clock, Random } from '@gaios/sm-base';
import { uptimeOf } from './uptime.ts';

/** Bound now, because fake timers may replace the method. */
const monotonicMs: () => number = performance.now.bind(performance);
/** Follows a faked `Date`, since the application passes dates that it has computed from the same clock. */
const wallMs = (): number => Date.now();

/** Jest gives each test file a copy of `process`, and may fake its `nextTick` before any import. This is the original. */
export const nextTick = runInThisContext('process.nextTick') as (callback: () => void) => void;

/** Runs `callback` when the pending promise callbacks, and all that they lead to, have run. */
export const afterPromises = (callback: () => void): void =>
  void Promise.resolve().then(() => nextTick(callback));

/** Undefined until the first reading, and null if the file cannot be read. It stays open, as it does in `top`. */
let procUptime: number | null | undefined;
const procText = Buffer.alloc(32);

/** On Linux, `os.uptime()` opens and closes /proc/uptime each time, and each linearizable read needs the uptime. */
const uptimeSeconds = (): number => {
  if (procUptime === null || process.platform !== 'linux') return uptime();
  try {
    procUptime ??= openSync('/proc/uptime', 'r');
    const length = readSync(procUptime, procText, 0, procText.length, 0);
    const seconds = Number.parseFloat(procText.toString('latin1', 0, length));
    if (seconds > 0) return seconds;
  } catch {
    // `os.uptime()` has another source.
  }
  procUptime = null;
  return uptime();
};

export const systemClock: Clock = {
  monotonicMs,
  wallMs,
  ...uptimeOf({ name: process.platform, monotonicMs, wallMs, uptimeSeconds }),
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    timer.unref();
    // Node.js still wakes up at the time of a cleared timer, unless that timer was referenced.
    return { cancel: () => clearTimeout(timer.ref()) };
  },
  defer(callback) {
    setImmediate(callback);
  },
};

/**
 * Draws 53 random bits as an integer. Reads random bytes in bulk, since a system call per number would show in a
 * profile.
 */
class SystemRandom implements Random {
  readonly #pool = new Uint32Array(8192);
  #at = this.#pool.length;

  nextInteger(): number {
    if (this.#at === this.#pool.length) {
      randomFillSync(this.#pool);
      this.#at = 0;
    }
    const high = this.#pool[this.#at++]! & 0x1f_ffff;
    const low = this.#pool[this.#at++]!;
    return high * 2 ** 32 + low;
  }

  next(): number {
    return this.nextInteger() / 2 ** 53;
  }
}

export const systemRandom = (): Random => new SystemRandom();
