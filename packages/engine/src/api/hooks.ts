/**
 * Protects the node from errors in the user's hooks: logger, metrics, event listeners and callbacks. If a hook throws,
 * or returns a promise that rejects, only that call of the hook is lost. A faulty hook often fails on every node at the
 * same event, so letting the error through could crash the whole cluster.
 */

import { printable, type Logger, type Metrics } from '@gaios/sm-base';
import { copyOf, isThenable } from '@gaios/sm-base/internal';

/**
 * Calls a hook and returns its result, or undefined if it throws. If the hook throws or rejects, `failed` gets the
 * error.
 */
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

/**
 * The properties of an event or log line that are passed on without being copied. They hold what a user's code has
 * thrown.
 */
export const THROWN = ['error'];

const ignore = (): void => {};

/**
 * Ignores any rejection of `result`. Call it when refusing a promise that user code has returned, since an unhandled
 * rejection would end the process.
 */
export const abandon = (result: unknown): void => void callHook(() => result, ignore);

/**
 * Wraps the user's logger. The wrapper ignores errors of the logger, since there is no place to report them. It also
 * turns each message into a single printable line, whatever text the message quotes.
 */
export const guardLogger = (logger: Logger): Logger => ({
  log: (level, message, facts) =>
    callHook(() => logger.log(level, printable(message), copyOf(facts, THROWN)), ignore),
});

/**
 * Wraps the user's metrics, and catches their errors. Only the first error of each metric is logged, since some metrics
 * are updated with every proposal.
 */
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
