/** Limits how long a caller waits for work that goes on without it. */

import { GaiosError, type Clock } from '@gaios/sm-base';

export interface Limits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Facts of the error. */
  readonly facts: Readonly<Record<string, unknown>>;
}

/** Settles as `work` does. Rejects with TIMEOUT or ABORTED if the caller stops waiting first. */
export const limited = <T>(
  clock: Clock,
  work: Promise<T>,
  { timeoutMs, signal, facts }: Limits,
): Promise<T> =>
  new Promise((settle, reject) => {
    // The work may never end, so it must not keep the timer and the listener of a caller that has left.
    const end = (settled: () => void): void => {
      timer.cancel();
      signal?.removeEventListener('abort', abort);
      settled();
    };
    const fail = (error: unknown): void => end(() => reject(error));
    const abort = (): void => fail(new GaiosError('ABORTED', undefined, { facts, cause: signal?.reason }));
    const timer = clock.setTimer(timeoutMs, () => fail(new GaiosError('TIMEOUT', undefined, { facts })));
    signal?.addEventListener('abort', abort, { once: true });
    if (signal?.aborted === true) abort();
    work.then((result) => end(() => settle(result)), fail);
  });

/** The options for the next step of an attempt. */
export type TimeLeft = () => Pick<Limits, 'timeoutMs' | 'signal'>;

export const timeLeft = (clock: Clock, { timeoutMs, signal }: ReturnType<TimeLeft>): TimeLeft => {
  const endMs = clock.monotonicMs() + timeoutMs;
  return () => ({ signal, timeoutMs: Math.max(1, Math.ceil(endMs - clock.monotonicMs())) });
};
