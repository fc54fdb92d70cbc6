/** One worker, from its start to its end, as the main thread sees it. */

import type { Worker } from 'node:worker_threads';
import { reasonOf, systemClock } from '@gaios/engine/internal';
import { GaiosError, type Timer } from '@gaios/sm-base';
import { Activity } from './activity.ts';
import { AnswerRing } from './answer-ring.ts';
import { Channel } from './channel.ts';
import { isQuery, PING, type Callbacks, type CallbackRequest, type Request } from './messages.ts';
import { QueryBatches } from './query-batches.ts';

/** The longest time between two checks whether the worker answers, ms. */
const CHECK_MS = 1_000;
/** A limit takes at least this many checks. A pause of the whole process counts as one check only. */
const CHECKS_MIN = 4;
/** A worker that has been blocked for this many checks is reported. */
const REPORTED_CHECKS = 10;
/** A worker that runs JavaScript exits well within this time. One that takes longer is stuck in native code. */
export const EXIT_MS = 5_000;

export interface ThreadParts {
  readonly start: (activity: Activity, answers: AnswerRing) => Worker;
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
  readonly queries: QueryBatches;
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
  /** Set from when the worker should exit. */
  #exitTimer: Timer | undefined;
  #heldGroups: ReadonlySet<number> = new Set();

  constructor(parts: ThreadParts) {
    this.#parts = parts;
    this.isApart = parts.isApart;
    const answers = new AnswerRing();
    const worker = (this.#worker = parts.start(this.#activity, answers));
    this.queries = new QueryBatches((request) => this.call(request), answers);
    this.#channel = new Channel(worker, (request) => {
      if ('id' in request) return this.queries.answered(request);
      const [number, method] = request;
      const callbacks = this.#callbacks.get(number);
      if (callbacks === undefined) throw new GaiosError('ABORTED');
      return callbacks[method]?.();
    });
    worker.on('error', (error) => (this.#cause ??= error));
    worker.on('exit', (code) => {
      this.#exitTimer?.cancel();
      this.#heldGroups = new Set();
      this.#end(`it has exited with the code ${code}`);
    });
  }

  get hasEnded(): boolean {
    return this.#channel.hasEnded;
  }

  /** The groups whose stores the worker may still be changing, although it was given up. Empty once it has exited. */
  get heldGroups(): ReadonlySet<number> {
    return this.#heldGroups;
  }

  call<T>(request: Request): Promise<T> {
    this.queries.flush();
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

  /** `how` is the reason to give if no error is known. */
  #end(how: string): void {
    if (this.hasEnded) return;
    const cause = this.#cause ?? this.#channel.uncaught;
    const culprit = this.#activity.work.groupIdx;
    const where = culprit === undefined ? '' : ` while it worked for group ${culprit}`;
    const why = cause === undefined ? how : reasonOf(cause);
    const detail = `the thread of the machine has ended${where}: ${why}`;
    const error = new GaiosError('UNAVAILABLE', detail, { facts: { culprit }, cause });
    this.end = { error, culprit };
    this.#channel.end(error);
    for (const listener of this.onEnd) listener(error);
  }

  /**
   * `silences`: how many checks in a row have found that the worker has sent nothing. `usedMs`: how much of the limit it has
   * used in that time. Only limited work counts, or the time of a slow load would end the work that follows it.
   */
  #checkLater(silences = 0, usedMs = 0): void {
    const received = this.#received;
    const limitMs = this.#parts.limitMs();
    const checkMs = Math.min(CHECK_MS, limitMs / CHECKS_MIN || Infinity);
    this.#timer = systemClock.setTimer(checkMs, () => {
      this.#timer = undefined;
      if (this.#channel.waiting.size === 0) return;
      if (this.#received > received) return this.#checkLater();
      // A worker that only waits for a promise answers this.
      if (silences === 0) this.#channel.call(PING).catch(() => {});
      const { groupIdx, limits } = this.#activity.work;
      if (silences === REPORTED_CHECKS && groupIdx !== undefined) this.#parts.blocked(groupIdx);
      if (this.#activity.isExiting) this.#awaitExit();
      else if (limits > 0 && limitMs > 0 && usedMs >= limitMs) this.#interrupt(limitMs, limits);
      this.#checkLater(silences + 1, limits > 0 ? usedMs + checkMs / limits : usedMs);
    });
  }

  get #received(): number {
    return this.#channel.received + this.queries.received;
  }

  #interrupt(limitMs: number, limits: number): void {
    if (this.#cause !== undefined) return;
    const what = limits === 1 ? 'it was blocked for longer than' : `a batch blocked it for ${limits} times`;
    this.#cause = new GaiosError('TIMEOUT', `${what} handlerLimitMs, ${limitMs} ms`);
    void this.#worker.terminate();
    this.#awaitExit();
  }

  /** The calls do not fail at once, since the worker holds its stores until it has exited. */
  #awaitExit(): void {
    this.#exitTimer ??= systemClock.setTimer(EXIT_MS, () => this.#giveUp());
  }

  /**
   * The worker may never exit, but it begins no further call. So the groups for which it was not at work can go on elsewhere.
   * The others must wait, because a write of theirs may still be under way.
   */
  #giveUp(): void {
    const { groupIdx } = this.#activity.work;
    const held = new Set(groupIdx === undefined ? [] : [groupIdx]);
    for (const [id, { request }] of this.#channel.waiting)
      if (request !== PING && !isQuery(request) && this.#activity.hasBegun(id))
        held.add(request.incarnation.groupIdx);
    this.#heldGroups = held;
    this.#end('it has begun to exit');
  }
}
