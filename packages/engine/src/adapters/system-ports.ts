/**
 * The system's clock and randomness as ports. This is the only file of the package that uses them. All other code is
 * given a `Clock` and a `Random`, and behaves the same way if these do.
 */

import { randomBytes } from 'node:crypto';
import { uptime } from 'node:os';
// Not the globals: if a handler calls the node, Gaios must not take all that follows for the late work of that handler.
import { setImmediate, setTimeout } from 'node:timers';
import type { Clock, Random } from '@gaios/sm-base';
import { uptimeOf } from './uptime.ts';

const monotonicMs = (): number => performance.now();
const wallMs = (): number => Date.now();

export const systemClock: Clock = {
  monotonicMs,
  wallMs,
  ...uptimeOf({ name: process.platform, monotonicMs, wallMs, uptimeSeconds: uptime }),
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    timer.unref();
    return { cancel: () => clearTimeout(timer) };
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
  #pool = Buffer.alloc(0);
  #at = 0;

  nextInteger(): number {
    if (this.#at + 8 > this.#pool.length) {
      this.#pool = randomBytes(4096);
      this.#at = 0;
    }
    const high = this.#pool.readUInt32LE(this.#at) & 0x1f_ffff;
    const low = this.#pool.readUInt32LE(this.#at + 4);
    this.#at += 8;
    return high * 2 ** 32 + low;
  }

  next(): number {
    return this.nextInteger() / 2 ** 53;
  }
}

export const systemRandom = (): Random => new SystemRandom();
