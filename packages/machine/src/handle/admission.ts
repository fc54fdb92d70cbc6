/**
 * Fails the calls that would time out in one queue of a handle (docs/overload.md). In a queue that only drops what has
 * timed out, each call would reach the front with no time left, and none would succeed.
 */

import { GaiosError } from '@gaios/sm-base';
import { isTooLate, tooLate, WaitEstimate } from '@gaios/sm-base/internal';
import type { Call, CallerClock } from './call.ts';
import { CallError } from './errors.ts';

/** The share of its time that a call may be expected to wait. It is less than on a node, where a refusal costs more. */
const PATIENCE_SHARE = 2 / 3;
/** Refusals share their error for this long, ms. To make one takes longer than to serve a call. */
const ERROR_KEPT_MS = 100;

export interface AdmissionParts {
  readonly clock: CallerClock;
  /** Counts a call that the handle has refused. */
  readonly refused?: (() => void) | undefined;
}

export class Admission {
  readonly #parts: AdmissionParts;
  readonly #backlog = new WaitEstimate();
  /** The wait for which a node has last refused a call, and when its backlog of that time is gone. */
  #lastRefusal = { waitMs: 0, untilMs: -Infinity };
  #last: { readonly error: CallError; readonly atMs: number } | undefined;

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  /** Gives the call its position, or fails it. */
  admit(call: Call): boolean {
    call.backlog = undefined;
    const { clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (this.#refuses(call, nowMs, this.#backlog.size)) return false;
    call.signal?.addEventListener('abort', () =>
      this.#backlog.left(clock.monotonicMs() - nowMs, clock.monotonicMs()),
    );
    call.backlog = this.#backlog;
    call.position = this.#backlog.add(nowMs);
    return true;
  }

  /** Fails a call that has waited until too little of its time is left for the `ahead` calls before it. */
  drops(call: Call, ahead: number): boolean {
    return this.#refuses(call, this.#parts.clock.monotonicMs(), ahead);
  }

  /**
   * Whether a node has refused the call because it would time out. To repeat it would only add to the load, and so would
   * further calls with no more time. One at a time may still try.
   */
  heeds(call: Call, error: unknown): boolean {
    if (!(error instanceof GaiosError) || !isTooLate(error)) return false;
    const waitMs = Number(error.facts['expectedWaitMs']);
    this.#lastRefusal = {
      waitMs,
      untilMs: this.#parts.clock.monotonicMs() + Math.min(waitMs, call.timeoutMs),
    };
    // Only a repeat can tell what has become of an earlier copy.
    return !call.isUnaccounted;
  }

  served(position: number): void {
    this.#backlog.served(position, this.#parts.clock.monotonicMs());
  }

  #refuses(call: Call, nowMs: number, ahead: number): boolean {
    const backlog = this.#backlog;
    const timeoutMs = call.signal ? backlog.observedPatienceMs(call.timeoutMs, nowMs) : call.timeoutMs;
    const patienceMs = PATIENCE_SHARE * (call.startMs + timeoutMs - nowMs);
    const refusal = this.#lastRefusal;
    const isTold = ahead > 0 && nowMs < refusal.untilMs && refusal.waitMs > patienceMs;
    const waitMs = isTold ? refusal.waitMs : backlog.excessiveMs(patienceMs, nowMs, ahead);
    if (waitMs === 0) return false;
    if (this.#last === undefined || nowMs - this.#last.atMs > ERROR_KEPT_MS)
      this.#last = { error: new CallError(tooLate(waitMs), 'not-executed'), atMs: nowMs };
    call.refuse(this.#last.error);
    this.#parts.refused?.();
    return true;
  }
}
