/** Reads the results of a live view. It asks only while a `next` waits, so a slow reader gets the latest result. */

import { GaiosError } from '@gaios/sm-base';
import type { AttemptOptions, LiveAnswer } from './protocol/service.ts';
import { isSilence, notRepeated } from './protocol/silences.ts';
import { watcherBackoffMs, resultOf, resultOrThrown, type CallerClock } from './call.ts';
import { CallError, isTransient, RejectionError } from './errors.ts';
import type { WatchingCallers } from './own-commands.ts';
import type { Signals } from './signals.ts';
import type { LiveOptions } from './types.ts';
import { barrierMs } from './call.ts';
import { isBeyondLimit } from './errors.ts';

/** So many results in a row may be overtaken by the watcher's own commands before it has these held back. */
const OVERTAKEN_MAX = 2;

/** A view in one group. */
export interface LiveSource {
  readonly join: () => ReturnType<WatchingCallers['join']>;
  readonly ask: (after: string, unansweredAttempts: number, options: AttemptOptions) => Promise<LiveAnswer>;
  /** Only for the watcher of a slot. If this answer shows that the slot has moved, it returns what finds the next group. */
  readonly next?: (answer: LiveAnswer) => FindSource | undefined;
}

/** Makes one attempt to find the group. */
export type FindSource = (options: AttemptOptions) => Promise<LiveSource>;

export interface LiveViewOptions extends LiveOptions {
  /** For `gaios watch`: a rejection that the view throws is a result like any other, and does not end the watcher. */
  readonly yieldsThrown?: boolean;
}

export interface LiveWatcherParts extends LiveViewOptions {
  readonly name: string;
  readonly clock: CallerClock;
  readonly signals: Signals;
  readonly source: LiveSource | FindSource;
}

type Next = IteratorResult<unknown, undefined>;

interface Asked {
  readonly resolve: (next: Next) => void;
  readonly reject: (error: unknown) => void;
}

const DONE: Next = { done: true, value: undefined };

/** No generator, whose `yield` would let a command return between the last check of a result and its delivery. */
export class LiveWatcher implements AsyncIterableIterator<unknown> {
  readonly #parts: LiveWatcherParts;
  #source: LiveWatcherParts['source'];
  readonly #stop = new AbortController();
  /** The calls of `next` that wait. */
  readonly #asked: Asked[] = [];
  /** The cursor of the last result that was delivered. */
  #seen = '';
  /** Undefined until a node has answered or failed. */
  #isConnected: boolean | undefined;
  /** A node has had room for it. From then on it waits for room, so that only new watchers are refused. */
  #isAdmitted = false;
  #failures = 0;
  #unansweredAttempts = 0;

  constructor(parts: LiveWatcherParts) {
    this.#parts = parts;
    this.#source = parts.source;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<Next> {
    return new Promise((resolve, reject) => {
      if (this.#asked.push({ resolve, reject }) === 1) void this.#serve();
    });
  }

  return(): Promise<Next> {
    this.#stop.abort();
    for (const { resolve } of this.#asked.splice(0)) resolve(DONE);
    return Promise.resolve(DONE);
  }

  async #serve(): Promise<void> {
    const { signal, signals } = this.#parts;
    const unfollow = signal && signals.follow(signal, { abort: () => void this.return() });
    let after = this.#seen;
    let joined: ReturnType<LiveSource['join']> | undefined;
    let overtaken = 0;
    let release: (() => void) | undefined;
    try {
      while (typeof this.#source === 'function') {
        if (this.#stop.signal.aborted) return void this.return();
        this.#source = await this.#find(this.#source);
      }
      const { ask, join, next } = this.#source;
      const { commands } = (joined = join());
      let returned = commands.returned;
      while (!this.#stop.signal.aborted) {
        const answer = await this.#ask(ask, after);
        const find = answer && next?.(answer);
        if (find !== undefined) {
          this.#source = find;
          return void this.#serve();
        }
        if (answer?.reply === undefined) {
          // After a failure the node has to answer at once, so that the watcher knows that it is connected again.
          after = answer?.cursor ?? '';
          if (answer !== undefined) continue;
          release?.();
          release = undefined;
          await this.#backOff();
        } else if (answer.cursor !== this.#seen && commands.returned !== returned) {
          after = '';
          release?.();
          release = ++overtaken < OVERTAKEN_MAX ? undefined : await commands.hold();
        } else {
          const { cursor, reply } = answer;
          if (cursor !== this.#seen) {
            const decode = this.#parts.yieldsThrown === true ? resultOf : resultOrThrown;
            const value = decode(this.#parts.name, reply.status, reply.value);
            this.#asked.shift()?.resolve({ done: false, value });
          }
          after = this.#seen = cursor;
          overtaken = 0;
          release?.();
          release = undefined;
          if (this.#asked.length === 0) return;
        }
        returned = commands.returned;
      }
    } catch (error) {
      this.#asked
        .shift()
        ?.reject(error instanceof RejectionError ? error : new CallError(error, 'not-executed'));
    } finally {
      release?.();
      unfollow?.();
      joined?.leave();
    }
    void this.return();
  }

  /** Returns `find` again after a failure that may pass. */
  async #find(find: FindSource): Promise<LiveWatcherParts['source']> {
    const { signal } = this.#stop;
    try {
      return await find({ timeoutMs: barrierMs(this.#failures), signal });
    } catch (error) {
      if (!signal.aborted && !isTransient(error)) throw error;
      if (this.#failures++ > 0) this.#tell(false);
      await this.#backOff();
      return find;
    }
  }

  /** Undefined after a failure that may pass. */
  async #ask(ask: LiveSource['ask'], after: string): Promise<LiveAnswer | undefined> {
    const { name } = this.#parts;
    const { signal } = this.#stop;
    try {
      const answer = await ask(after, this.#unansweredAttempts, {
        timeoutMs: barrierMs(this.#failures),
        signal,
      });
      this.#isAdmitted = true;
      this.#failures = 0;
      // Without a result, the view may not have run yet.
      if (answer.reply !== undefined) this.#unansweredAttempts = 0;
      this.#tell(true);
      return answer;
    } catch (error) {
      if (signal.aborted) return undefined;
      if (this.#unansweredAttempts > 1 && error instanceof GaiosError && error.facts['hasNoReader'] === true)
        throw notRepeated(name, error);
      if (!isTransient(error) || (isBeyondLimit(error) && !this.#isAdmitted)) throw error;
      if (isSilence(error)) this.#unansweredAttempts++;
      // One failure is a change of node or token.
      if (this.#failures++ > 0) this.#tell(false);
      return undefined;
    }
  }

  async #backOff(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    await new Promise<void>(
      (resolve) => void this.#parts.clock.setTimer(watcherBackoffMs(this.#failures), resolve),
    );
  }

  #tell(isConnected: boolean): void {
    if (isConnected === this.#isConnected || this.#stop.signal.aborted) return;
    this.#isConnected = isConnected;
    // On its own, so that what it throws is not taken for a failure of the node.
    void Promise.resolve(isConnected).then(this.#parts.onConnection);
  }
}
