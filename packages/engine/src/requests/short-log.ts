/**
 * This node's proposals that the log of one group has, and has yet to execute. They must be executed even if their callers
 * have left, so the log takes only a fraction of a second of them (docs/overload.md).
 *
 * It is measured by *weight*, the number of users' calls, since one proposal may hold one command or many.
 */

import { Throttle, type Waiter } from '@gaios/sm-base/internal';
import type { Tuning } from '../api/tuning.ts';
import { Queue } from '../util/queue.ts';

/** So few bytes do not wait for each other on a link or a disk. */
const UNQUEUED_BYTES_MAX = 256 * 1024;

export type ShortLogLimits = Pick<Tuning, 'overloadIntervalMs' | 'windowInstances' | 'batchCount'>;

/** The proposals that have entered in one turn. The times of the first caller stand for all. */
interface Mark extends Waiter {
  readonly enteredMs: number;
  /** The weight that was executed by then. */
  readonly executedWeight: number;
  lastSeq: number;
  /** Whether the time until they are chosen would be just as long without the others. Undefined: not known. */
  isFixed: boolean | undefined;
  wasFull: boolean;
  /** All of them are urgent. Such calls are usually cheap, and say nothing about how many ordinary ones the log can take. */
  isUrgent: boolean;
}

export class ShortLog {
  readonly throttle: Throttle;
  readonly #limits: ShortLogLimits;
  /** For a proposal that is being executed: when it was chosen. */
  readonly #chosenMs: (enteredMs: number) => number | undefined;
  readonly #marks = new Queue<Mark>();
  #last: Mark | undefined;
  /** The proposals that weigh more than 1. */
  readonly #heavy = new Queue<{ readonly seq: number; readonly extra: number }>();
  #extraWeight = 0;
  #executedWeight = 0;
  #executedSeq = 0;
  #givenUpSeq = 0;
  #executedMs = -Infinity;
  /** Since when the log has not been empty. */
  #beganMs = 0;

  constructor(limits: ShortLogLimits, chosenMs: (enteredMs: number) => number | undefined) {
    this.throttle = new Throttle(limits.overloadIntervalMs);
    this.#limits = limits;
    this.#chosenMs = chosenMs;
  }

  /** A proposal that was given up counts until a later one is executed, since nobody knows whether it is in the log. */
  get size(): number {
    return this.#last === undefined ? 0 : this.#last.lastSeq - this.#executedSeq;
  }

  get weight(): number {
    return this.size + this.#extraWeight;
  }

  /** Whether it has room for so many more proposals, which have this weight together. */
  takes(count: number, weight: number, nowMs: number): boolean {
    // Otherwise a first burst of quick commands would need several round trips.
    if (this.size + count <= this.throttle.initialLimit(nowMs)) return true;
    return this.weight + weight <= this.throttle.limit(nowMs);
  }

  /** A proposal was given up. The replica sends none behind it until all before it are executed. */
  get hasGap(): boolean {
    return this.size > 0 && this.#givenUpSeq > this.#executedSeq;
  }

  /** How long the last proposal has taken, if the log has been busy ever since. Otherwise 0. */
  get delayMs(): number {
    return this.size > 0 && this.#executedMs >= this.#beganMs ? this.throttle.delayMs : 0;
  }

  /** `bytes`: those of all proposals under way. */
  add(
    call: Waiter & { readonly isUrgent: boolean; readonly weight: number },
    firstSeq: number,
    count: number,
    bytes: number,
    nowMs: number,
  ): void {
    if (this.#last === undefined) {
      this.#executedSeq = firstSeq - 1;
      this.#beganMs = nowMs;
    }
    let mark = this.#last;
    if (mark?.enteredMs !== nowMs) {
      const { startMs, timeoutMs } = call;
      mark = this.#last = {
        startMs,
        timeoutMs,
        enteredMs: nowMs,
        executedWeight: this.#executedWeight,
        lastSeq: 0,
        isFixed: true,
        wasFull: false,
        isUrgent: true,
      };
      this.#marks.push(mark);
    }
    const { windowInstances, batchCount } = this.#limits;
    mark.lastSeq = firstSeq + count - 1;
    if (call.weight > count) {
      this.#heavy.push({ seq: mark.lastSeq, extra: call.weight - count });
      this.#extraWeight += call.weight - count;
    }
    const isUnqueued = bytes <= UNQUEUED_BYTES_MAX && this.size <= windowInstances * batchCount;
    mark.isFixed = this.hasGap ? false : isUnqueued || undefined;
    mark.isUrgent &&= call.isUrgent;
    mark.wasFull = !this.takes(1, 1, nowMs);
  }

  givenUp(seq: number): void {
    this.#givenUpSeq = Math.max(this.#givenUpSeq, seq);
  }

  executed(seq: number, nowMs: number): void {
    if (this.#last === undefined || seq <= this.#executedSeq) return;
    this.#executedWeight += seq - this.#executedSeq + this.#shiftHeavy(seq);
    this.#executedSeq = seq;
    while ((this.#marks.first?.lastSeq ?? Infinity) < seq) this.#marks.shift();
    const mark = this.#marks.first;
    // All proposals of one turn have the same delay, and the last says most.
    if (mark?.isUrgent === false && (seq === mark.lastSeq || nowMs > this.#executedMs)) {
      const { enteredMs, executedWeight, isFixed, wasFull } = mark;
      const count = this.#executedWeight - executedWeight;
      const fixedMs = (this.#chosenMs(enteredMs) ?? nowMs) - enteredMs;
      this.throttle.answered(mark, { enteredMs, count, fixedMs, isFixed, wasFull }, nowMs);
    }
    this.#executedMs = nowMs;
    if (this.size <= 0) this.clear();
  }

  clear(): void {
    while (this.#marks.shift() !== undefined);
    this.#shiftHeavy(Infinity);
    this.#last = undefined;
  }

  /** Forgets the heavy proposals up to this seq, and returns their extra weight. */
  #shiftHeavy(upToSeq: number): number {
    const before = this.#extraWeight;
    for (
      let first = this.#heavy.first;
      first !== undefined && first.seq <= upToSeq;
      first = this.#heavy.first
    ) {
      this.#extraWeight -= first.extra;
      this.#heavy.shift();
    }
    return before - this.#extraWeight;
  }
}
