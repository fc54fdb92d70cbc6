/**
 * The commands of one session that have ended with the outcome `unknown`, and may still be executed
 * (docs/internals/machines.md, "One caller, one order"). One of three proofs settles them:
 *
 * - The node's late answers to cancelled commands. These cost nothing.
 * - The reply to a later command of the session, whose floor makes them void. That costs nothing either.
 * - The end of the session. That costs two entries of the log, so it is only done for a call that waits. It would also
 *   lose the replies of the session's other commands, so it is never done while the session awaits one.
 */

import { GaiosError, type Timer } from '@gaios/sm-base';
import type { AttemptOptions } from '../protocol/service.ts';
import type { CallerOrder, InDoubt, Sender } from './caller-order.ts';
import { backoffMs, type Call, type CallerClock } from '../call.ts';
import { isTransient } from '../errors.ts';

/** How long a call waits for late answers before the session is closed, ms. */
const LATE_ANSWER_MS = 250;
/** The least time for an attempt to close the session, ms. The view that waits may be quicker than any write. */
const CLOSE_MIN_MS = 2_000;

export interface InDoubtParts {
  readonly clock: CallerClock;
  readonly order: CallerOrder;
  readonly sender: Sender;
  /** Whether the session still awaits a reply. */
  readonly isInUse: () => boolean;
  /** Takes the session out of use for good, and makes one attempt to close it. */
  readonly close: (options: AttemptOptions) => Promise<unknown>;
  readonly settled: () => void;
}

export class CommandsInDoubt implements InDoubt {
  /** The highest number among them. */
  upTo = 0;
  readonly sender: Sender;
  readonly #parts: InDoubtParts;
  #count = 0;
  /** For how many of them a late answer may come. */
  #lateAnswers = 0;
  /** When a call first waited for them. */
  #awaitedMs: number | undefined;
  #closeMs = CLOSE_MIN_MS;
  /** An attempt to close the session is under way, or the pause after one. */
  #isClosing = false;
  #failures = 0;
  #timer: Timer | undefined;
  /** Set while the waiting calls are refused with this error. */
  #refusal: unknown;
  #isSettled = false;

  constructor(parts: InDoubtParts) {
    this.#parts = parts;
    this.sender = parts.sender;
    parts.order.doubt(this);
  }

  /** Their session then sends no new command, so that the wait ends even if every command times out. */
  get isAwaited(): boolean {
    return this.#awaitedMs !== undefined;
  }

  get expectsAnswer(): boolean {
    return this.#lateAnswers > 0;
  }

  add(number: number): void {
    this.#count++;
    this.upTo = Math.max(this.upTo, number);
  }

  /** `isSettled` resolves with true if a late answer settles one of the commands. It may never resolve. */
  async expect(isSettled: Promise<boolean>): Promise<void> {
    this.#lateAnswers++;
    if (await isSettled) this.#count--;
    this.#lateAnswers--;
    if (this.#count === 0) this.settle();
    else this.advance();
  }

  awaitedBy(call: Call): void {
    if (this.#refusal !== undefined) return call.fail(this.#refusal);
    this.#awaitedMs ??= this.#parts.clock.monotonicMs();
    this.#closeMs = Math.max(CLOSE_MIN_MS, call.leftMs);
    this.advance();
  }

  /** Closes the session if a call waits, and no cheaper proof has come in time. */
  readonly advance = (): void => {
    const { clock, isInUse } = this.#parts;
    if (this.#awaitedMs === undefined || this.#isSettled || this.#isClosing || isInUse()) return;
    const waitMs = this.#lateAnswers < this.#count ? 0 : LATE_ANSWER_MS;
    const leftMs = this.#awaitedMs + waitMs - clock.monotonicMs();
    this.#timer?.cancel();
    if (leftMs > 0) this.#timer = clock.setTimer(Math.ceil(leftMs), this.advance);
    else void this.#close();
  };

  settle(): void {
    this.#isSettled = true;
    this.#timer?.cancel();
    this.#parts.settled();
    this.#parts.order.settled(this);
  }

  async #close(): Promise<void> {
    this.#isClosing = true;
    try {
      await this.#parts.close({ timeoutMs: this.#closeMs });
      this.settle();
    } catch (error) {
      if (!this.#isSettled) this.#failed(error);
    }
  }

  #failed(error: unknown): void {
    const { clock, order } = this.#parts;
    // A machine that is gone executes nothing, and the other machines must not wait for it for ever.
    if (error instanceof GaiosError && error.code === 'UNKNOWN_STATE_MACHINE') return this.settle();
    order.failure = error;
    if (!isTransient(error)) {
      this.#refusal = error;
      order.advance();
      this.#refusal = undefined;
    }
    this.#timer = clock.setTimer(backoffMs(this.#failures++), () => {
      this.#isClosing = false;
      // Only a call that still waits causes another attempt.
      order.advance();
    });
  }
}
