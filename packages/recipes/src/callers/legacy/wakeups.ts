/** Lets any number of callers wait for events of a machine, with one watcher that runs only while somebody waits. */

import type { Timing, WatchedEvent, WatchOptions } from '@gaios/machine/caller';
import { isGap, isOutage } from '../link/errors.ts';
import type { Wait } from '../link/wait.ts';

/** The wait before an attempt is made again after an outage, ms. */
const RETRY_MS = 100;

interface Waiter {
  /** An event came after its last attempt began. */
  isWoken: boolean;
  wake?: () => void;
  failure?: Error;
}

export class Wakeups<Event> {
  readonly #source: { watch(options: WatchOptions): AsyncIterable<WatchedEvent<Event>> };
  readonly #clock: Timing['clock'];
  readonly #keyOf: (event: Event) => string | undefined;
  readonly #waiters = new Map<string, Set<Waiter>>();
  #watching: AbortController | undefined;

  /** Each event wakes one of those that wait for its key. */
  constructor(
    source: { watch(options: WatchOptions): AsyncIterable<WatchedEvent<Event>> },
    clock: Timing['clock'],
    keyOf: (event: Event) => string | undefined,
  ) {
    this.#source = source;
    this.#clock = clock;
    this.#keyOf = keyOf;
  }

  /**
   * Repeats `attempt` after each event, and after `everyMs` at the latest, until it returns something. It must call the
   * same handle: only then is the watcher sure to begin before it.
   */
  async until<T>(
    key: string,
    wait: Wait,
    everyMs: number,
    attempt: () => Promise<T | undefined>,
  ): Promise<T> {
    const waiter: Waiter = { isWoken: false };
    const waiters = this.#waiters.get(key) ?? new Set();
    this.#waiters.set(key, waiters.add(waiter));
    let result: T | undefined;
    try {
      for (;;) {
        wait.check();
        if (waiter.failure !== undefined) throw waiter.failure;
        if (this.#watching === undefined) void this.#watch();
        waiter.isWoken = false;
        let waitMs = everyMs;
        try {
          result = await attempt();
        } catch (error) {
          if (!isOutage(error)) throw error;
          waitMs = RETRY_MS;
        }
        if (result !== undefined) return result;
        if (!waiter.isWoken) await wait.sleep(waitMs, new Promise((resolve) => (waiter.wake = resolve)));
      }
    } finally {
      waiters.delete(waiter);
      // It may have been woken for something that it has not taken.
      if (waiter.isWoken || result === undefined) this.#wakeOne(key);
      if (waiters.size === 0) this.#waiters.delete(key);
      if (this.#waiters.size === 0) this.#stop();
    }
  }

  async #watch(): Promise<void> {
    const { signal } = (this.#watching = new AbortController());
    try {
      for await (const { event } of this.#source.watch({ signal })) this.#wakeOne(this.#keyOf(event));
    } catch (error) {
      if (signal.aborted) return;
      // After a gap in the events, everybody looks again, with a new watcher.
      this.#stop();
      // Not at once, or a watcher that keeps failing would make a busy loop.
      if (isGap(error) || isOutage(error)) this.#clock.setTimer(RETRY_MS, () => this.#wakeAll());
      else this.#wakeAll(error as Error);
    }
  }

  #wakeAll(failure?: Error): void {
    for (const waiter of [...this.#waiters.values()].flatMap((each) => [...each])) {
      if (failure !== undefined) waiter.failure = failure;
      waiter.isWoken = true;
      waiter.wake?.();
    }
  }

  #wakeOne(key: string | undefined): void {
    for (const waiter of (key === undefined ? undefined : this.#waiters.get(key)) ?? []) {
      if (waiter.isWoken) continue;
      waiter.isWoken = true;
      return waiter.wake?.();
    }
  }

  #stop(): void {
    this.#watching?.abort();
    this.#watching = undefined;
  }
}
