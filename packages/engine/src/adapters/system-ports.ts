/**
 * Implements the ports `Clock` and `Random` with the system's clock and randomness. No other file of the package uses
 * those directly. All other code is given the two ports, so it is deterministic if they are.
 */

import { randomFillSync } from 'node:crypto';
import { openSync, readSync } from 'node:fs';
import { uptime } from 'node:os';
import { performance } from 'node:perf_hooks';
// Import the timers instead of using the globals. A test may fake the globals, and they are replaced while a handler of
// a typed machine runs, to detect work that the handler leaves for later.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { runInThisContext } from 'node:vm';
import type { Clock, Random } from '@gaios/sm-base';
import { uptimeOf } from './uptime.ts';

/** `performance.now`, bound when this module loads, because fake timers may replace the method later. */
const monotonicMs: () => number = performance.now.bind(performance);
/**
 * The wall clock. It looks up `Date` at each call, and so follows a faked `Date`, since the application computes the
 * dates that it passes from the same clock.
 */
const wallMs = (): number => Date.now();

/**
 * The original `process.nextTick`. Jest gives each test file a copy of `process`, and may fake its `nextTick` before
 * any import.
 */
export const nextTick = runInThisContext('process.nextTick') as (callback: () => void) => void;

/** Runs `callback` when the pending promise callbacks, and all that they lead to, have run. */
export const afterPromises = (callback: () => void): void =>
  void Promise.resolve().then(() => nextTick(callback));

/**
 * The file descriptor of /proc/uptime, which stays open, as it does in `top`. Undefined until the first reading, and
 * null if the file cannot be read.
 */
let procUptime: number | null | undefined;
const procText = Buffer.alloc(32);

/**
 * Returns the computer's uptime. On Linux, it reads /proc/uptime through an open descriptor. Each linearizable read
 * needs the uptime, and `os.uptime()` would open and close the file each time.
 */
const uptimeSeconds = (): number => {
  if (procUptime === null || process.platform !== 'linux') return uptime();
  try {
    procUptime ??= openSync('/proc/uptime', 'r');
    const length = readSync(procUptime, procText, 0, procText.length, 0);
    const seconds = Number.parseFloat(procText.toString('latin1', 0, length));
    if (seconds > 0) return seconds;
  } catch {
    // Fall back on `os.uptime()`, which can get the uptime without this file.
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
    // Reference the timer before clearing it. Node.js would still wake up at the due time of a cleared, unreferenced
    // timer.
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
