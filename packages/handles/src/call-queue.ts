/** Calls that wait, in order, for something that they all need: the names of the members, or a session. */

import type { AttemptOptions } from './protocol/service.ts';
import { backoffMs, type Call, type CallerClock } from './call.ts';
import { isTransient } from './errors.ts';

/** The share of a call's remaining time that such an attempt gets, so that the call can still say why it failed. */
const ATTEMPT_SHARE = 0.9;

export class CallQueue<C extends Call = Call> {
  readonly #clock: CallerClock;
  /** Those before `#head` are gone. Later ones may be over. */
  #calls: C[] = [];
  #head = 0;

  constructor(clock: CallerClock) {
    this.#clock = clock;
  }

  get first(): C | undefined {
    while (this.#calls[this.#head]?.isOver === true) this.shift();
    return this.#calls[this.#head];
  }

  push(call: C, onGivenUp?: () => void): void {
    call.wait(onGivenUp);
    this.#calls.push(call);
  }

  unshift(calls: readonly C[]): void {
    for (const call of calls) call.wait();
    this.#calls = [...calls, ...this.#calls.slice(this.#head)];
    this.#head = 0;
  }

  /** Removes `first`. */
  shift(): void {
    if (2 * ++this.#head < this.#calls.length) return;
    this.#calls = this.#calls.slice(this.#head);
    this.#head = 0;
  }

  failAll(error: unknown): void {
    for (let call = this.first; call !== undefined; call = this.first) call.fail(error);
  }

  /**
   * Repeats `attempt` while the first call `needs` it.
   * Undefined: it does not any more, or those that need it have failed with its error.
   */
  async obtain<T>(
    attempt: (options: AttemptOptions) => Promise<T>,
    needs: (call: C) => boolean = () => true,
  ): Promise<T | undefined> {
    for (
      let failures = 0, call = this.first;
      call !== undefined && needs(call);
      failures++, call = this.first
    ) {
      // While calls keep coming, the oldest has hardly any time left. So the attempt may last as long as the newest waits.
      const leftMs = Math.max(call.leftMs, Math.min(call.timeoutMs, (this.#calls.at(-1) ?? call).leftMs));
      try {
        return await attempt({ timeoutMs: Math.max(1, Math.floor(leftMs * ATTEMPT_SHARE)) });
      } catch (error) {
        const waiting = this.#calls.slice(this.#head);
        if (!isTransient(error)) {
          for (const each of waiting) if (needs(each)) each.fail(error);
          break;
        }
        for (const each of waiting) each.failure = error;
      }
      await new Promise<void>((resolve) => void this.#clock.setTimer(backoffMs(failures), resolve));
    }
    return undefined;
  }
}
