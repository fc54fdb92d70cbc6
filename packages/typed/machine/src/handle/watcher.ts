/** Reads a machine's events. It asks for the next page only when the last is used up, so a slow reader costs nothing. */

import { decodeState } from '@gaios/codec';
import {
  barrierMs,
  CallError,
  cursorsOf,
  isBeyondLimit,
  isTransient,
  watcherBackoffMs,
  type AttemptOptions,
  type CallerClock,
  type EventPage,
  type Signals,
} from '@gaios/handles/internal';
import type { WatchedEvent } from './types.ts';

export interface WatcherParts {
  readonly clock: CallerClock;
  readonly signals: Signals;
  readonly page: (after: string | undefined, options: AttemptOptions) => Promise<EventPage>;
  readonly after: string | undefined;
  readonly signal: AbortSignal | undefined;
  /** Called once, when a watcher without a cursor has got one, or has ended. */
  readonly started: () => void;
}

export class Watcher implements AsyncIterableIterator<WatchedEvent<unknown>> {
  /** For `gaios watch`: all events up to this cursor have been delivered. Undefined until a node has named the present. */
  cursor: string | undefined;
  /** For `gaios watch`: called with true after each answer of a node, and with false while the watcher finds none. */
  onConnection: ((isConnected: boolean) => void) | undefined;
  readonly #parts: WatcherParts;
  /** A generator alone would end only after the `next` that is under way, which may wait for ever. */
  readonly #stop = new AbortController();
  readonly #unfollow: (() => void) | undefined;
  readonly #events: AsyncGenerator<WatchedEvent<unknown>, undefined>;
  /** A node has had room for it. From then on it waits for room, so that only new watchers are refused. */
  #isAdmitted = false;

  constructor(parts: WatcherParts) {
    this.#parts = parts;
    const { signal, signals, after } = parts;
    this.cursor = after;
    this.#unfollow = signal && signals.follow(signal, this.#stop);
    // Now and not at the first `next`, which may come after commands whose events the user expects.
    const start = after === undefined ? this.#present() : Promise.resolve(after);
    start.catch(() => {});
    this.#events = this.#read(start);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<WatchedEvent<unknown>, undefined>> {
    return this.#events.next();
  }

  return(): Promise<IteratorResult<WatchedEvent<unknown>, undefined>> {
    this.#end();
    return this.#events.return(undefined);
  }

  #end(): void {
    this.#unfollow?.();
    this.#stop.abort();
  }

  async #present(): Promise<string | undefined> {
    try {
      return (this.cursor = (await this.#page(undefined))?.cursor);
    } finally {
      this.#parts.started();
    }
  }

  async *#read(start: Promise<string | undefined>): AsyncGenerator<WatchedEvent<unknown>, undefined> {
    try {
      let after = await start;
      while (after !== undefined) {
        const page = await this.#page(after);
        if (page === undefined) break;
        this.#isAdmitted = true;
        after = page.cursor;
        for (const [index, cursor] of cursorsOf(page).entries()) {
          if (this.#stop.signal.aborted) return undefined;
          this.cursor = cursor;
          const bytes = page.events[index] as Uint8Array;
          yield { event: decodeState(bytes), cursor };
        }
        this.cursor = after;
      }
      return undefined;
    } finally {
      this.#end();
    }
  }

  /** Undefined if the watcher has ended. */
  async #page(after: string | undefined): Promise<EventPage | undefined> {
    const { clock, page } = this.#parts;
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted; failures++) {
      try {
        const answer = await page(after, { timeoutMs: barrierMs(failures), signal });
        this.onConnection?.(true);
        return answer;
      } catch (error) {
        if (signal.aborted) break;
        if (!isTransient(error) || (isBeyondLimit(error) && !this.#isAdmitted))
          throw new CallError(error, 'not-executed');
        // One failure is a change of node or token.
        if (failures > 0) this.onConnection?.(false);
      }
      await new Promise<void>((resolve) => void clock.setTimer(watcherBackoffMs(failures), resolve));
    }
    return undefined;
  }
}
