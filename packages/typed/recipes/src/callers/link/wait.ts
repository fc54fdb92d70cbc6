/** A wait for a lock or a job, which a timeout, a signal or the closing of the client can end at any step. */

import type { CallError, Timing } from '@gaios/handles/internal';
import { failure, isOutage } from './errors.ts';

export interface WaitOptions {
  /** How long to wait, ms; then the call fails with TIMEOUT. Default: for ever, also through outages. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait with ABORTED. */
  readonly signal?: AbortSignal | undefined;
}

/** The pause after a failure doubles from the first to the second, ms. */
const RETRY_MS = [100, 1_000] as const;

/** It does one step at a time. An `AbortSignal` for each step would cost more than the step. */
export class Wait {
  /** Why it is over. */
  error: CallError | undefined;
  /** Whether a step waits for an answer of the cluster, as opposed to waiting for its turn. */
  isAsking = false;
  /** The last failure that tells why that answer has not come. */
  outage: CallError | undefined;
  readonly #clock: Timing['clock'];
  #interrupt: ((error: CallError) => void) | undefined;

  constructor(clock: Timing['clock']) {
    this.#clock = clock;
  }

  end(error: CallError): void {
    this.error ??= error;
    this.#interrupt?.(this.error);
  }

  /** Ends the wait with TIMEOUT. The error tells an outage from a lock that somebody else holds. */
  timeOut(): void {
    const cause = this.outage;
    const detail = `the call timed out while waiting for an answer of the cluster${cause ? `: ${cause.message}` : ''}`;
    this.end(
      this.isAsking ? failure('TIMEOUT', detail, { cause, facts: cause?.facts ?? {} }) : failure('TIMEOUT'),
    );
  }

  check(): void {
    if (this.error !== undefined) throw this.error;
  }

  /** Rejects as soon as the wait is over. The step itself goes on, so its caller must undo it. */
  race<T>(step: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#interrupt = reject;
      if (this.error !== undefined) reject(this.error);
      step.then(resolve, reject);
    });
  }

  /** Ends early if `interruption` resolves. */
  async sleep(delayMs: number, interruption?: Promise<void>): Promise<void> {
    let timer: { cancel(): void } | undefined;
    const sleeping = new Promise<void>((resolve) => {
      if (delayMs !== Infinity) timer = this.#clock.setTimer(delayMs, resolve);
      void interruption?.then(resolve);
    });
    await this.race(sleeping).finally(() => timer?.cancel());
  }

  /** Repeats the step through outages. It must be safe to repeat. */
  async retry<T>(step: () => Promise<T>): Promise<T> {
    for (let failures = 0; ; failures++) {
      this.check();
      this.isAsking = true;
      try {
        const result = await this.race(step());
        this.isAsking = false;
        this.outage = undefined;
        return result;
      } catch (error) {
        this.isAsking = isOutage(error);
        if (!this.isAsking) throw error;
        this.outage = error as CallError;
      }
      await this.sleep(Math.min(RETRY_MS[1], RETRY_MS[0] * 2 ** failures));
    }
  }
}
