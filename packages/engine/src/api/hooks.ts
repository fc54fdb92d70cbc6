/**
 * Guards the hooks of the user: logger, metrics, event listeners and callbacks. A hook that throws, or returns a promise
 * that rejects, loses that one call. It would often do so on every node at the same event, and must not end them all.
 */

import { printable, type Logger, type Metrics } from '@gaios/sm-base';
import { copyOf, isThenable } from '@gaios/sm-base/internal';

/** Returns what the hook returns, or undefined if it throws. `failed` gets what it throws or rejects with. */
export const callHook = <T>(hook: () => T, failed: (error: unknown) => void): T | undefined => {
  try {
    const result = hook();
    if (isThenable(result)) result.then(undefined, failed);
    return result;
  } catch (error) {
    failed(error);
    return undefined;
  }
};

/** What a user's code has thrown is passed on as it is. */
export const THROWN = ['error'];

const ignore = (): void => {};

/** For a result that is refused because it is a promise: its rejection must not end the process. */
export const abandon = (result: unknown): void => void callHook(() => result, ignore);

/** There is no place to report a failure of the logger. A message is one line of text, whatever it quotes. */
export const guardLogger = (logger: Logger): Logger => ({
  log: (level, message, facts) =>
    callHook(() => logger.log(level, printable(message), copyOf(facts, THROWN)), ignore),
});

/** Logs the first failure of each metric only, since some are reported with every proposal. */
export const guardMetrics = (metrics: Metrics, logger: Logger | undefined): Metrics => {
  const told = new Set<string>();
  const call = (metric: string, hook: () => void): void =>
    callHook(hook, (error) => {
      if (told.has(metric)) return;
      told.add(metric);
      logger?.log('error', 'a metric could not be reported', { metric, error });
    });
  return {
    count: (name, by, labels) => call(name, () => metrics.count(name, by, labels && { ...labels })),
    gauge: (name, value, labels) => call(name, () => metrics.gauge(name, value, labels && { ...labels })),
    observe: (name, value, labels) => call(name, () => metrics.observe(name, value, labels && { ...labels })),
  };
};
