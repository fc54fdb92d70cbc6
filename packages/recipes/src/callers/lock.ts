/** A lock that is held: it renews itself, and knows by its own clock how long it can be sure (docs/recipes.md). */

import { CallError, GaiosError, type Handle, type Timing } from '@gaios/machine/caller';
import type { LockMachine } from '../machines/lock-machine.ts';

/** Renewals in one time to live, so that one or two may fail. */
export const RENEWALS = 3;
const RETRY_MS = 100;

export interface Grant {
  readonly name: string;
  readonly token: bigint;
  /** When the request that confirmed it was first sent, on the monotonic clock. */
  readonly sentMs: number;
  /** For how long after sending a request nobody else can get the lock. */
  readonly safeMs: number;
}

export class Lock {
  /** The fencing token: higher than that of every earlier holder. Let what you protect refuse lower ones. */
  readonly token: bigint;
  /** Aborts when the lock is no longer held. In a paused process that can be late; `isHeld` never is. */
  readonly lost: AbortSignal;
  readonly #machine: Handle<LockMachine>;
  readonly #clock: Timing['clock'];
  readonly #grant: Grant;
  readonly #controller = new AbortController();
  #untilMs: number;
  #timer: { cancel(): void } | undefined;
  #releasing: Promise<void> | undefined;

  static {
    // Compilers use this symbol for `await using` in browsers that have none.
    Object.defineProperty(this.prototype, Symbol.for('Symbol.asyncDispose'), {
      value(this: Lock): Promise<void> {
        return this.release();
      },
    });
  }

  constructor(machine: Handle<LockMachine>, clock: Timing['clock'], grant: Grant) {
    this.token = grant.token;
    this.lost = this.#controller.signal;
    this.#machine = machine;
    this.#clock = clock;
    this.#grant = grant;
    this.#untilMs = grant.sentMs + grant.safeMs;
    this.#renewAt(grant.sentMs + grant.safeMs / RENEWALS);
  }

  /** Turns false before another is granted the lock, and stays false. */
  isHeld(): boolean {
    if (this.#clock.monotonicMs() >= this.#untilMs) this.#lose('the lock could not be renewed in time');
    return !this.lost.aborted;
  }

  /** Never rejects: a lock that cannot be released runs out. */
  release(): Promise<void> {
    this.#lose('the lock was released');
    return this.#releasing ?? Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  #lose(why: string): void {
    if (this.lost.aborted) return;
    const { name, token } = this.#grant;
    this.#timer?.cancel();
    // First, so that work which listens to `lost` is told before the next holder begins.
    this.#controller.abort(new GaiosError('LOCK_LOST', why, { facts: { name, token } }));
    this.#releasing = this.#machine.release({ name, token }).then(ignore, ignore);
  }

  #renewAt(atMs: number): void {
    const delayMs = Math.min(atMs, this.#untilMs) - this.#clock.monotonicMs();
    this.#timer = this.#clock.setTimer(Math.max(0, delayMs), () => void this.#renew());
  }

  async #renew(): Promise<void> {
    if (!this.isHeld()) return;
    const { name, token, safeMs } = this.#grant;
    const sentMs = this.#clock.monotonicMs();
    const timeoutMs = Math.max(1, this.#untilMs - sentMs);
    try {
      const role = await this.#machine.renew({ name, token }, { timeoutMs });
      if (role !== 'holder') return this.#lose('the lock has run out');
      if (!this.isHeld()) return;
      this.#untilMs = sentMs + safeMs;
      this.#renewAt(sentMs + safeMs / RENEWALS);
    } catch (error) {
      if (error instanceof CallError && error.code === 'CLOSED') this.#lose('the client or node was closed');
      else if (this.isHeld()) this.#renewAt(this.#clock.monotonicMs() + RETRY_MS);
    }
  }
}

const ignore = (): void => {};
