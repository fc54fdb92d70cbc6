/** One worker, from its start to its end, as the main thread sees it. */

import type { Worker } from 'node:worker_threads';
import { GaiosError, type Timer } from '@gaios/sm-base';
import { systemClock } from '../adapters/system-ports.ts';
import { reasonOf } from '../util/errors.ts';
import { Activity } from './activity.ts';
import { Channel } from './channel.ts';
import { PING, type Callbacks, type CallbackRequest, type Request } from './messages.ts';

/** The longest time between two checks whether the worker answers, ms. */
const CHECK_MS = 1_000;
/** A limit takes at least this many checks. A pause of the whole process counts as one check only. */
const CHECKS_MIN = 4;
/** A worker that has been blocked for this many checks is reported. */
const REPORTED_CHECKS = 10;

export interface ThreadParts {
  readonly start: (activity: Activity) => Worker;
  /** Whether the thread is for groups that have ended another one. */
  readonly isApart: boolean;
  /** For how long an operation or a query may block the worker. 0: for ever. */
  readonly limitMs: () => number;
  /** The worker has not answered for a long time. */
  readonly blocked: (groupIdx: number) => void;
}

export class Thread {
  /** Called if the worker ends before `close`, after its calls have failed. */
  readonly onEnd = new Set<(error: GaiosError) => void>();
  readonly isApart: boolean;
  /** Why the worker has ended, and for which group it was working then. */
  end: { readonly error: GaiosError; readonly culprit: number | undefined } | undefined;
  readonly #parts: ThreadParts;
  readonly #activity = new Activity();
  readonly #worker: Worker;
  readonly #channel: Channel<Request | typeof PING, CallbackRequest>;
  readonly #callbacks = new Map<number, Callbacks>();
  #lastCallbacksId = 0;
  #cause: unknown;
  /** Set while calls are under way. */
  #timer: Timer | undefined;

  constructor(parts: ThreadParts) {
    this.#parts = parts;
    this.isApart = parts.isApart;
    const worker = (this.#worker = parts.start(this.#activity));
    this.#channel = new Channel(worker, ([number, method]) => {
      const callbacks = this.#callbacks.get(number);
      if (callbacks === undefined) throw new GaiosError('ABORTED');
      return callbacks[method]?.();
    });
    worker.on('error', (error) => (this.#cause ??= error));
    worker.on('exit', (code) => this.#exited(code));
  }

  get hasEnded(): boolean {
    return this.#channel.hasEnded;
  }

  call<T>(request: Request): Promise<T> {
    if (this.#timer === undefined) this.#checkLater();
    return this.#channel.call(request);
  }

  /** Returns the number by which the worker calls them. */
  register(callbacks: Callbacks): number {
    this.#callbacks.set(++this.#lastCallbacksId, callbacks);
    return this.#lastCallbacksId;
  }

  /** Work that goes on gets ABORTED at its next pause. */
  unregister(callbacksId: number): void {
    this.#callbacks.delete(callbacksId);
  }

  async close(): Promise<void> {
    this.#channel.end(new GaiosError('CLOSED'));
    await this.#worker.terminate();
  }

  #exited(code: number): void {
    if (this.hasEnded) return;
    const cause = this.#cause ?? this.#channel.uncaught;
    const culprit = this.#activity.work.groupIdx;
    const where = culprit === undefined ? '' : ` while it worked for group ${culprit}`;
    const why = cause === undefined ? `it has exited with the code ${code}` : reasonOf(cause);
    const detail = `the thread of the machine has ended${where}: ${why}`;
    const error = new GaiosError('UNAVAILABLE', detail, { facts: { culprit }, cause });
    this.end = { error, culprit };
    this.#channel.end(error);
    for (const listener of this.onEnd) listener(error);
  }

  /**
   * `silences`: how many checks in a row have found that the worker has sent nothing. `limited`: how many of them have found
   * it at work to which the limit applies. Only those count, or the time of a slow load would end the work that follows it.
   */
  #checkLater(silences = 0, limited = 0): void {
    const { received } = this.#channel;
    const limitMs = this.#parts.limitMs();
    const checkMs = Math.min(CHECK_MS, limitMs / CHECKS_MIN || Infinity);
    this.#timer = systemClock.setTimer(checkMs, () => {
      this.#timer = undefined;
      if (!this.#channel.isWaiting) return;
      if (this.#channel.received > received) return this.#checkLater();
      // A worker that only waits for a promise answers this.
      if (silences === 0) this.#channel.call(PING).catch(() => {});
      const { groupIdx, isLimited } = this.#activity.work;
      if (silences === REPORTED_CHECKS && groupIdx !== undefined) this.#parts.blocked(groupIdx);
      if (isLimited && limitMs > 0 && limited * checkMs >= limitMs) this.#interrupt(limitMs);
      this.#checkLater(silences + 1, isLimited ? limited + 1 : limited);
    });
  }

  /** The calls fail only when the worker has exited, since it may hold its stores until then. */
  #interrupt(limitMs: number): void {
    if (this.#cause !== undefined) return;
    this.#cause = new GaiosError('TIMEOUT', `it was blocked for longer than handlerLimitMs, ${limitMs} ms`);
    void this.#worker.terminate();
  }
}
