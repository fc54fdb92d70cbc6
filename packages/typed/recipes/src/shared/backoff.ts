/** The wait before the next attempt at a job. */

export interface Backoff {
  /** The longest wait after the first attempt, ms. It doubles with each attempt. Default: 1,000 if a handler throws, else 0. */
  readonly backoffMs?: number | undefined;
  /** Where the doubling ends, ms. Default: an hour, or `backoffMs` if that is more. */
  readonly backoffMaxMs?: number | undefined;
}

/** For a job without a backoff of its own, when the handler of `work` throws. */
export const WORK_BACKOFF_MS = 1_000;
/** As much of an error's message is kept. */
export const ERROR_LENGTH_MAX = 200;

/** From half of the longest wait to all of it, so that jobs which have failed together do not return together. */
export const backoffAfter = (
  attempt: number,
  { backoffMs = 0, backoffMaxMs }: Backoff,
  random: () => number,
): number => {
  if (backoffMs === 0) return 0;
  const longestMs = Math.min(backoffMaxMs ?? Math.max(backoffMs, 3_600_000), backoffMs * 2 ** (attempt - 1));
  return Math.ceil((longestMs * (1 + random())) / 2);
};
