/** Stops a pure function that runs too long. This also stops a regular expression, but not a statement of SQLite. */

import { createContext, Script } from 'node:vm';
import { isDebugged } from '@gaios/services/internal';

export const TIMED_OUT: unique symbol = Symbol('timed out');

const CALL = new Script('run()');

/** A function that has had less than this share of its limit as CPU time was held up by a pause of the process. */
const CPU_SHARE_MIN = 0.8;
/** Bounds the runs of a function that blocks without using the CPU. */
const RUNS_MAX = 3;

/** Older versions of Node.js know only the time of all threads together. */
const cpuMs = (): number => {
  const { user, system } =
    (process as { threadCpuUsage?: () => NodeJS.CpuUsage }).threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1000;
};

export class TimeLimit {
  readonly #context = createContext({ run: undefined });

  /**
   * Takes about 140 µs. When the time is over, no `catch` or `finally` within `body` runs. The timeout of V8 goes by the
   * clock, so it also strikes if the process stands still. In that case `body` begins again.
   */
  run<T>(timeoutMs: number, body: () => T): T | typeof TIMED_OUT {
    if (isDebugged()) return body();
    const beganMs = cpuMs();
    for (let runs = 1; ; runs++) {
      const result = this.#runOnce(timeoutMs, body);
      if (result !== TIMED_OUT || runs === RUNS_MAX || cpuMs() - beganMs >= CPU_SHARE_MIN * timeoutMs)
        return result;
    }
  }

  #runOnce<T>(timeoutMs: number, body: () => T): T | typeof TIMED_OUT {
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
