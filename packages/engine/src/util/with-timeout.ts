/** Limits how long a caller waits for a promise. The work behind the promise is not cancelled. */

import { GaiosError, type Clock } from '@gaios/sm-base';

/**
 * Marks options whose timeout restarts whenever the work makes progress. Default timeouts have this mark, and a
 * `timeoutMs` that a user has set does not. It is a symbol, so that it passes through the public calls without being
 * one of their options.
 */
export const BY_PROGRESS = Symbol('byProgress');

export const isByProgress = (options: object): boolean =>
  BY_PROGRESS in options && options[BY_PROGRESS] === true;

export interface Limits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * Is called when the time is up. It returns how much longer to wait because the work has made progress, or 0 to time
   * out.
   */
  readonly moreMs?: () => number;
  readonly timeoutError?: () => GaiosError;
  /** The facts to put into the TIMEOUT or ABORTED error. */
  readonly facts: Readonly<Record<string, unknown>>;
}

/** Settles as `work` does. Rejects with TIMEOUT or ABORTED if the caller stops waiting first. */
export const limited = <T>(
  clock: Clock,
  work: Promise<T>,
  { timeoutMs, signal, facts, moreMs, timeoutError }: Limits,
): Promise<T> =>
  new Promise((settle, reject) => {
    // Remove the timer and the abort listener however the wait ends. The work may never end, so the cleanup cannot wait
    // for it.
    const end = (settled: () => void): void => {
      timer.cancel();
      signal?.removeEventListener('abort', abort);
      settled();
    };
    const fail = (error: unknown): void => end(() => reject(error));
    const abort = (): void => fail(new GaiosError('ABORTED', undefined, { facts, cause: signal?.reason }));
    const timeOut = (): void => {
      const leftMs = moreMs?.() ?? 0;
      if (leftMs > 0) timer = clock.setTimer(leftMs, timeOut);
      else fail(timeoutError?.() ?? new GaiosError('TIMEOUT', undefined, { facts }));
    };
    let timer = clock.setTimer(timeoutMs, timeOut);
    signal?.addEventListener('abort', abort, { once: true });
    if (signal?.aborted === true) abort();
    work.then((result) => end(() => settle(result)), fail);
  });

/** Returns the signal and the remaining time of an attempt, as the options for its next step. */
export type TimeLeft = () => Pick<Limits, 'timeoutMs' | 'signal'>;

export const timeLeft = (clock: Clock, { timeoutMs, signal }: ReturnType<TimeLeft>): TimeLeft => {
  const endMs = clock.monotonicMs() + timeoutMs;
  return () => ({ signal, timeoutMs: Math.max(1, Math.ceil(endMs - clock.monotonicMs())) });
};
