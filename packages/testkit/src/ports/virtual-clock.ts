/**
 * Time that moves only when a test moves it. Timers and deferred callbacks run one at a time: by due time, then in the
 * order in which they were set. So their order depends only on the calls made. As in Node's event loop, a turn runs all
 * timers that are due, then all callbacks that have been deferred by then.
 */

import { setImmediate } from 'node:timers';
import { nextTick } from '@gaios/engine/internal';
import { Heap, type Clock, type HeapItem, type Timer } from '@gaios/sm-base';

export interface VirtualClockOptions {
  /** Start of `monotonicMs`. Default 1000, and not 0, to expose code that takes a time of 0 for "never". */
  readonly startMs?: number;
  /** Start of `wallMs`. Default: 2026-01-01T00:00:00Z. */
  readonly wallStartMs?: number;
}

/** A waiting callback. `callback` is undefined once it has run or was cancelled. */
interface Entry extends HeapItem {
  readonly dueMs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

const wallStartMsDefault = Date.UTC(2026, 0, 1);

export class VirtualClock implements Clock {
  readonly #wallOffsetMs: number;
  #nowMs: number;
  #sequence = 0;
  readonly #timers = new Heap<Entry>((a, b) => a.sequence < b.sequence);
  #deferred: Entry[] = [];
  /** The callbacks of the present half of a turn. `#readyNext` is the position of the next one. */
  #ready: Entry[] = [];
  #readyNext = 0;
  #half: 'timers' | 'deferred' = 'deferred';
  #turns = 0;

  constructor(options: VirtualClockOptions = {}) {
    this.#nowMs = options.startMs ?? 1000;
    this.#wallOffsetMs = (options.wallStartMs ?? wallStartMsDefault) - this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return Math.floor(this.#nowMs + this.#wallOffsetMs);
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    if (Number.isNaN(delayMs)) throw new RangeError('delayMs is not a number');
    const entry = this.#entry(this.#nowMs + Math.max(0, delayMs), callback);
    if (entry.dueMs < Infinity) this.#timers.set(entry, entry.dueMs);
    return { cancel: () => void (entry.callback = undefined) };
  }

  defer(callback: () => void): void {
    this.#deferred.push(this.#entry(this.#nowMs, callback));
  }

  /** A clock for one node, on the same time. Its `stop()` cancels every callback that the node has set. */
  view(options: { readonly wallOffsetMs?: number } = {}): ClockView {
    return new ClockView(this, options.wallOffsetMs ?? 0);
  }

  /** When the next callback will run; undefined if none is waiting. */
  nextMs(): number | undefined {
    this.#dropCancelled();
    if (this.#ready.length > this.#readyNext || this.#deferred.length > 0) return this.#nowMs;
    return this.#timers.first && Math.max(this.#nowMs, this.#timers.firstRank);
  }

  /**
   * Runs the next callback that is due by `untilMs`, and moves time to it. Returns false and leaves time alone if there
   * is none. Promise callbacks do not run inside: use `advance`, or await between the steps.
   */
  step(untilMs: number = Infinity): boolean {
    for (;;) {
      const entry = this.#ready[this.#readyNext];
      if (entry) {
        this.#readyNext++;
        const callback = entry.callback;
        entry.callback = undefined;
        if (!callback) continue;
        callback();
        return true;
      }
      const nextMs = this.nextMs();
      if (nextMs === undefined || nextMs > untilMs) return false;
      this.#nowMs = nextMs;
      this.#nextHalf();
    }
  }

  /** Lets `ms` pass. Runs everything that is due in order, and all promise callbacks after each callback. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    await promiseTurn;
    await this.#microtasks();
    while (this.step(endMs)) await this.#microtasks();
    this.#nowMs = endMs;
  }

  /** Runs everything that can run without time passing. */
  async settle(): Promise<void> {
    await this.advance(0);
  }

  /**
   * Lets time pass until `condition` holds, checking it after each callback. Returns false if it does not hold within
   * `limitMs`.
   */
  async runUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = this.#nowMs + limitMs;
    await promiseTurn;
    await this.#microtasks();
    while (!condition()) {
      if (!this.step(endMs)) {
        // The condition may wait for another `runUntil`, as in `cluster.complete(cluster.stop(1))`. That one ends first.
        await this.#microtasks();
        if (condition()) return true;
        this.#nowMs = endMs;
        return condition();
      }
      await this.#microtasks();
    }
    return true;
  }

  /** Lets time pass until a promise settles. Throws if it is still pending after `limitMs`. */
  async complete<T>(promise: Promise<T>, limitMs: number): Promise<T> {
    let open = true;
    const closed = (): void => void (open = false);
    promise.then(closed, closed);
    if (!(await this.runUntil(() => !open, limitMs))) throw new Error(`still open after ${limitMs} ms`);
    return promise;
  }

  /**
   * Resolves when all promise callbacks have run, however long their chains. A tick that one of them requests comes after
   * all the others. An immediate would work as well, but costs ten times as much. It also lets chains of ticks end, such as
   * those of streams. So each clock counts its own turns, or a run would depend on the runs before it.
   */
  #microtasks(): Promise<void> {
    if (++this.#turns % BREATHE_EVERY === 0) return new Promise((resolve) => void setImmediate(resolve));
    return new Promise((resolve) => nextTick(resolve));
  }

  #entry(dueMs: number, callback: () => void): Entry {
    return { dueMs, sequence: this.#sequence++, callback, heapIndex: -1 };
  }

  #dropCancelled(): void {
    while (this.#timers.first && !this.#timers.first.callback) this.#timers.pop();
  }

  /**
   * Takes the callbacks that are there now. Later ones wait for the next turn, so that neither half starves the other.
   */
  #nextHalf(): void {
    this.#ready = [];
    this.#readyNext = 0;
    if (this.#half === 'timers') {
      this.#half = 'deferred';
      this.#ready = this.#deferred;
      this.#deferred = [];
      return;
    }
    this.#half = 'timers';
    while (this.#timers.first && this.#timers.firstRank <= this.#nowMs) this.#ready.push(this.#timers.pop()!);
  }
}

/** The clock of one node. After `stop()`, as after a crash, none of its callbacks run. */
export class ClockView implements Clock {
  readonly #clock: VirtualClock;
  readonly #wallOffsetMs: number;
  #stopped = false;

  constructor(clock: VirtualClock, wallOffsetMs: number) {
    this.#clock = clock;
    this.#wallOffsetMs = wallOffsetMs;
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  wallMs(): number {
    return this.#clock.wallMs() + this.#wallOffsetMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    return this.#clock.setTimer(delayMs, () => {
      if (!this.#stopped) callback();
    });
  }

  defer(callback: () => void): void {
    this.#clock.defer(() => {
      if (!this.#stopped) callback();
    });
  }

  stop(): void {
    this.#stopped = true;
  }
}

/**
 * Awaited first. A caller in a message, timer or immediate callback runs before all pending promise callbacks, and so
 * does a tick that it requests. Without this, a run would depend on its caller.
 */
const promiseTurn = Promise.resolve();
/** After this many turns, yield to the real event loop, so that the timers of the test runner go on. */
const BREATHE_EVERY = 4096;
