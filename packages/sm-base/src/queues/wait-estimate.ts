/**
 * Tells whether a call would time out in a queue (docs/internals/subsystems.md, "Overload"). By Little's law, its wait is
 * the backlog divided by the rate at which the queue is served. The backlog includes calls whose callers have left, until
 * a later one is served.
 *
 * A rate is the queue's capacity only while the queue is saturated. So nothing is refused until the oldest call has
 * waited for a good part of the newcomer's patience, and never because of a pause, whose end nobody can foresee.
 */

/** The rate is that of so many samples, apart from the slowest one, which may hold a pause. */
const SAMPLES = 4;
/** The share of a caller's patience for which the oldest call must have waited. */
const SATURATED_SHARE = 0.25;
/** How exactly the age of the oldest call is known, ms. */
const MARK_MS = 20;
const MARKS_MAX = 4_096;
/** With fewer callers that leave, their patience says nothing about that of the others. */
const LEAVERS_MIN = 4;
/** How long a patience that was observed is believed, ms. */
const PATIENCE_KEPT_MS = 60_000;

interface Sample {
  readonly count: number;
  readonly ms: number;
}

export class WaitEstimate {
  readonly #sampleMs: number;
  /** The positions of the last call that was added, and of the last that was served. They count from 1. */
  #added = 0;
  #served = 0;
  /** The positions after `#served` that will not be served. */
  readonly #dropped: number[] = [];
  /** When the oldest call was added, and some later ones. */
  #oldestMs = 0;
  readonly #marks: { readonly position: number; readonly atMs: number }[] = [];
  #markedMs = 0;
  /** Since the queue was last empty. The open sample reaches from `#openedMs` to `#servedMs`. */
  #samples: Sample[] | undefined;
  #openedMs = 0;
  #servedMs = 0;
  #count = 0;
  #sizeWhenServed = 0;
  #leavers = 0;
  #observed: { readonly patienceMs: number; readonly untilMs: number } | undefined;

  /** `sampleMs`: the shortest time over which a rate is measured. */
  constructor(sampleMs = 250) {
    this.#sampleMs = sampleMs;
  }

  get size(): number {
    return Math.max(0, this.#added - this.#served - this.#dropped.length);
  }

  /** Returns the position of the last of these calls. */
  add(nowMs: number, count = 1): number {
    if (this.size === 0) this.#begin(nowMs);
    else if (nowMs - this.#markedMs >= MARK_MS && this.#marks.length < MARKS_MAX)
      this.#marks.push({ position: this.#added + 1, atMs: (this.#markedMs = nowMs) });
    return (this.#added += count);
  }

  /** `count` calls were served, the last at this position. Those before it no longer count, whatever became of them. */
  served(position: number, nowMs: number, count = 1): void {
    if (nowMs - this.#servedMs > this.#sampleMs && this.#isStale(nowMs)) this.#samples = undefined;
    this.#served = Math.max(this.#served, Math.min(position, this.#added));
    while (this.#dropped.length > 0 && this.#dropped[0]! <= this.#served) this.#dropped.shift();
    this.#sizeWhenServed = this.size;
    this.#servedMs = nowMs;
    this.#count += count;
    const marks = this.#marks;
    while (marks.length > 0 && marks[0]!.position <= this.#served + 1) this.#oldestMs = marks.shift()!.atMs;
    const ms = nowMs - this.#openedMs;
    // Where several queues feed one server, each is served in waves, which are as long as the wait.
    if (ms < Math.max(this.#sampleMs, (nowMs - this.#oldestMs) / 2)) return;
    this.#samples = [...(this.#samples ?? []), { count: this.#count, ms }].slice(-SAMPLES);
    this.#openedMs = nowMs;
    this.#count = this.#leavers = 0;
  }

  /** The call at this position has been taken out of the queue. */
  dropped(position: number): void {
    if (position > this.#served) this.#dropped.push(position);
  }

  /** A caller has left before its timeout. If most do, that shows how much patience such callers really have. */
  left(waitedMs: number, nowMs: number): void {
    if (waitedMs < this.#sampleMs || ++this.#leavers < Math.max(LEAVERS_MIN, this.#count / 2)) return;
    const patienceMs = this.observedPatienceMs(waitedMs, nowMs);
    this.#observed = { patienceMs, untilMs: nowMs + PATIENCE_KEPT_MS };
  }

  /** The patience of a caller that may leave before its timeout. */
  observedPatienceMs(timeoutMs: number, nowMs: number): number {
    const observed = this.#observed;
    return observed !== undefined && nowMs < observed.untilMs
      ? Math.min(timeoutMs, observed.patienceMs)
      : timeoutMs;
  }

  /** How long a call would wait behind `ahead` others, if that is longer than `patienceMs`. Otherwise 0. */
  excessiveMs(patienceMs: number, nowMs: number, ahead = this.size): number {
    if (this.#samples === undefined || ahead === 0) return 0;
    if (nowMs - this.#oldestMs < SATURATED_SHARE * patienceMs) return 0;
    const waitMs = (ahead + 1) * this.#msPerCall;
    return waitMs > patienceMs && !this.#isStale(nowMs) ? Math.ceil(waitMs) : 0;
  }

  /** The queue is empty, so its samples say nothing about its capacity. */
  #begin(nowMs: number): void {
    this.#oldestMs = this.#markedMs = this.#openedMs = this.#servedMs = nowMs;
    this.#served = this.#added;
    this.#samples = undefined;
    this.#count = this.#leavers = 0;
    if (this.#marks.length + this.#dropped.length > 0) this.#marks.length = this.#dropped.length = 0;
  }

  /** 0: not known. */
  get #msPerCall(): number {
    const samples = this.#samples;
    if (samples === undefined || samples.length < 2) return 0;
    let [count, ms, slowest] = [this.#count, this.#servedMs - this.#openedMs, samples[0]!];
    for (const sample of samples) {
      count += sample.count;
      ms += sample.ms;
      if (sample.ms / sample.count > slowest.ms / slowest.count) slowest = sample;
    }
    return (ms - slowest.ms) / (count - slowest.count);
  }

  /** Whether nothing was served for so long that the backlog should be gone. It is paused then, or was lost. */
  #isStale(nowMs: number): boolean {
    const silentMs = nowMs - this.#servedMs;
    return silentMs > Math.max(this.#sizeWhenServed * this.#msPerCall, 2 * (this.#samples?.at(-1)?.ms ?? 0));
  }
}
