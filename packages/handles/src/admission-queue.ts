/**
 * The calls that wait in a handle for their turn (docs/capacity.md). Normally a handle sends all that it may. While its
 * calls take a good part of their time, it keeps only a short backlog at the node. The others wait here, where a caller that
 * leaves costs nothing, and a refusal leaves no gap in the numbers of a session.
 */

import { Throttle } from '@gaios/overload/internal';
import { GaiosError } from '@gaios/sm-base';
import { isTooLate, tooLate } from '@gaios/sm-base/internal';
import { CallQueue } from './call-queue.ts';
import type { Call, CallerClock } from './call.ts';
import { CallError } from './errors.ts';

/** Refusals share their error for this long, ms. To make one takes longer than to serve a call. */
const ERROR_KEPT_MS = 100;

export interface AdmissionQueueParts {
  readonly clock: CallerClock;
  /** Counts a call that the handle has refused. */
  readonly refused?: (() => void) | undefined;
}

export class AdmissionQueue<C extends Call = Call> extends CallQueue<C> {
  /** The attempts that have not ended. */
  underWay = 0;
  readonly #parts: AdmissionQueueParts;
  readonly #throttle = new Throttle();
  #last: { readonly error: CallError; readonly atMs: number } | undefined;

  constructor(parts: AdmissionQueueParts) {
    super(parts.clock);
    this.#parts = parts;
  }

  /** Whether the node is overloaded, as far as these calls show. */
  get isOverloaded(): boolean {
    return this.#throttle.isOverloaded;
  }

  /** Whether a new call need not wait. */
  isOpen(): boolean {
    if (this.first !== undefined) return false;
    if (this.#throttle.isOverloaded) this.#throttle.relax(this.underWay, this.#nowMs());
    return !this.#throttle.isOverloaded;
  }

  override push(call: C): void {
    call.queue = this;
    super.push(call);
  }

  /** Takes out the next call, if one may be sent. Refuses those whose turn has come too late. */
  next(admits?: (call: C) => boolean): C | undefined {
    const throttle = this.#throttle;
    for (let call = this.first; call !== undefined; call = this.first) {
      if (throttle.isOverloaded && this.underWay >= throttle.limit(this.#nowMs())) break;
      if (admits?.(call) === false && !call.isOver) break;
      this.shift();
      call.queue = undefined;
      if (!call.isOver && !this.refusesLate(call)) return call;
    }
    return undefined;
  }

  refusesLate(call: Call): boolean {
    const isLate = !call.isUnaccounted && this.#throttle.isLate(call, this.#nowMs());
    if (isLate) this.#refuse(call);
    return isLate;
  }

  /** The time of a call has run out in this queue. It is refused if other calls are the reason. */
  timedOut(call: Call): void {
    if (this.#throttle.isMoving(call, this.#nowMs())) this.#refuse(call);
  }

  sent(call: Call): void {
    call.enteredMs = this.#nowMs();
    call.count = ++this.underWay;
  }

  answered(call: Call): void {
    this.underWay--;
    this.#throttle.answered(call, call, this.#nowMs());
    this.#throttle.served();
  }

  /**
   * An attempt has ended without a result. Returns whether a node has refused it, and a repeat would only add to the load.
   * During a pause, a call that is cancelled while an older one still waits is no sign of overload.
   */
  failed(call: Call, error?: unknown, isOldest = true): boolean {
    this.underWay--;
    if (!(error instanceof GaiosError)) return false;
    if (error.code === 'ABORTED' && (isOldest || this.#throttle.isMoving(call, this.#nowMs())))
      this.#throttle.left(call, this.#nowMs());
    if (!isTooLate(error)) return false;
    this.#throttle.refused(call, this.#nowMs());
    // The fact `timeoutMs` means that the attempt has run out of time. The call may still have enough time for a repeat.
    return error.facts['timeoutMs'] === undefined || 3 * call.leftMs < call.timeoutMs;
  }

  #nowMs(): number {
    return this.#parts.clock.monotonicMs();
  }

  #refuse(call: Call): void {
    const atMs = this.#nowMs();
    if (this.#last === undefined || atMs - this.#last.atMs > ERROR_KEPT_MS) {
      const error = tooLate(this.#throttle.expectedWaitMs(call, atMs));
      this.#last = { error: new CallError(error, 'not-executed'), atMs };
    }
    call.refuse(this.#last.error);
    this.#parts.refused?.();
  }
}
