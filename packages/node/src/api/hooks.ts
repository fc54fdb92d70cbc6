/**
 * Guards the hooks of the user: logger, metrics, event listeners and callbacks. A hook that throws, or returns a promise
 * that rejects, loses that one call. It would often do so on every node at the same event, and must not end them all.
 */

import { EventEmitter } from 'eventemitter3';
import { printable, type Logger, type Metrics } from '@gaios/sm-base';
import type { NodeEvents } from './types.ts';
import { isThenable } from '../util/thenable.ts';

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

const ignore = (): void => {};

/** For a result that is refused because it is a promise: its rejection must not end the process. */
export const abandon = (result: unknown): void => void callHook(() => result, ignore);

/** There is no place to report a failure of the logger. A message is one line of text, whatever it quotes. */
export const guardLogger = (logger: Logger): Logger => ({
  log: (level, message, facts) => callHook(() => logger.log(level, printable(message), facts), ignore),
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
    count: (name, by, labels) => call(name, () => metrics.count(name, by, labels)),
    gauge: (name, value, labels) => call(name, () => metrics.gauge(name, value, labels)),
    observe: (name, value, labels) => call(name, () => metrics.observe(name, value, labels)),
  };
};

type EventName = keyof NodeEvents;
type Listener<K extends EventName> = EventEmitter.EventListener<NodeEvents, K>;
type AnyListener = (...event: unknown[]) => unknown;

/** Guards each listener by itself, so that one that fails keeps the event from none of the others. */
export abstract class GuardedEmitter extends EventEmitter<NodeEvents> {
  /** For each event, the guards by their listeners. */
  readonly #guards = new Map<EventName, WeakMap<object, AnyListener>>();
  readonly #listeners = new WeakMap<object, AnyListener>();

  protected abstract listenerFailed(event: EventName, error: unknown): void;

  override on<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return super.on(event, this.#guard(event, listener), context);
  }

  override addListener<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return this.on(event, listener, context);
  }

  override once<K extends EventName>(event: K, listener: Listener<K>, context?: unknown): this {
    return super.once(event, this.#guard(event, listener), context);
  }

  override removeListener<K extends EventName>(
    event: K,
    listener?: Listener<K>,
    context?: unknown,
    once?: boolean,
  ): this {
    const guard = listener && (this.#guards.get(event)?.get(listener) as Listener<K> | undefined);
    return super.removeListener(event, guard ?? listener, context, once);
  }

  override off<K extends EventName>(
    event: K,
    listener?: Listener<K>,
    context?: unknown,
    once?: boolean,
  ): this {
    return this.removeListener(event, listener, context, once);
  }

  override listeners<K extends EventName>(event: K): Listener<K>[] {
    return super.listeners(event).map((guard) => this.#listeners.get(guard) as Listener<K>);
  }

  #guard<K extends EventName>(event: K, listener: Listener<K>): Listener<K> {
    // The base class refuses it.
    if (typeof listener !== 'function') return listener;
    const guards = this.#guards.get(event) ?? new WeakMap<object, AnyListener>();
    this.#guards.set(event, guards);
    const guard =
      guards.get(listener) ?? guarded(listener as AnyListener, (error) => this.listenerFailed(event, error));
    guards.set(listener, guard);
    this.#listeners.set(guard, listener as AnyListener);
    return guard;
  }
}

const guarded = (listener: AnyListener, failed: (error: unknown) => void): AnyListener =>
  function (this: unknown, ...event) {
    callHook(() => listener.apply(this, event), failed);
  };
