/** Stops a function that runs too long. This also stops a regular expression, but not a statement of SQLite. */

import { createContext, Script } from 'node:vm';
import { isDebugged } from './debugger.ts';

export const TIMED_OUT: unique symbol = Symbol('timed out');

const CALL = new Script('run()');

export class TimeLimit {
  readonly #context = createContext({ run: undefined });

  /** Takes about 140 µs. When the time is over, no `catch` or `finally` within `body` runs. */
  run<T>(timeoutMs: number, body: () => T): T | typeof TIMED_OUT {
    if (isDebugged()) return body();
    let ended: { readonly result: T } | { readonly thrown: unknown } | undefined;
    // What `body` throws is kept apart, since it could imitate the error of the timeout.
    this.#context['run'] = (): void => {
      try {
        ended = { result: body() };
      } catch (thrown) {
        ended = { thrown };
      }
    };
    try {
      CALL.runInContext(this.#context, { timeout: timeoutMs });
    } catch (error) {
      if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    } finally {
      this.#context['run'] = undefined;
    }
    if (ended === undefined) return TIMED_OUT;
    if ('thrown' in ended) throw ended.thrown;
    return ended.result;
  }
}
