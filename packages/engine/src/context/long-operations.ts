/**
 * Tracks the long operations of a node, such as writing a checkpoint. The status, the log, the admin port and timeouts
 * all read their progress from here. This class polls the progress, so an operation only has to keep a counter.
 */

import type { Clock } from '@gaios/sm-base';
import { progressText, type Progress } from '../api/progress.ts';
import type { Telemetry } from '../api/telemetry.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

type Subject = Pick<Progress, 'kind' | 'groupIdx' | 'peer'>;

/** How much of an operation is done. `steps` counts progress that does not show in `done`. */
type Amount = Pick<Progress, 'done' | 'total'> & { readonly steps?: number };

interface Operation {
  readonly subject: Subject;
  readonly measure: () => Amount | undefined;
  readonly beganMs: number;
  amount: Amount;
  movedMs: number;
}

const SAMPLE_MS = 1_000;
const LOG_MS = 10_000;
/** The most operations whose progress is logged at a time, since thousands of groups may start at once. */
const LOGGED_MAX = 4;

export class LongOperations implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #telemetry: Telemetry;
  readonly #operations = new Set<Operation>();
  #loggedMs = -Infinity;

  constructor(clock: Clock, deadlines: Deadlines, telemetry: Telemetry) {
    this.#clock = clock;
    this.#deadlines = deadlines;
    this.#telemetry = telemetry;
  }

  /**
   * Starts tracking an operation. Tracking ends when the returned function is called, or when `measure` returns
   * undefined.
   */
  begin(subject: Subject, measure: Operation['measure']): () => void {
    const beganMs = this.#clock.monotonicMs();
    const operation = { subject, measure, beganMs, movedMs: beganMs, amount: measure() ?? { done: 0 } };
    this.#operations.add(operation);
    if (this.heapIndex < 0) this.#deadlines.set(this, beganMs + SAMPLE_MS);
    return () => {
      this.#operations.delete(operation);
      if (this.#operations.size === 0) this.#deadlines.remove(this);
    };
  }

  /** Returns the progress of the wanted operations, oldest first. */
  list(isWanted: (subject: Subject) => boolean = () => true): Progress[] {
    const nowMs = this.#clock.monotonicMs();
    const found: Progress[] = [];
    for (const operation of this.#operations) {
      if (!isWanted(operation.subject) || !this.#sample(operation, nowMs)) continue;
      const { subject, amount, beganMs, movedMs } = operation;
      const times = { elapsedMs: Math.round(nowMs - beganMs), idleMs: Math.round(nowMs - movedMs) };
      const progress = { ...subject, done: amount.done, total: amount.total, ...times };
      found.push({ ...progress, text: progressText(progress) });
    }
    return found;
  }

  /** The time since any of the wanted operations made progress. Infinity if none is under way. */
  idleMs(isWanted: (subject: Subject) => boolean): number {
    return this.list(isWanted).reduce((least, { idleMs }) => Math.min(least, idleMs), Infinity);
  }

  /** Returns the sum of `steps` over the wanted operations. */
  steps(isWanted: (subject: Subject) => boolean): number {
    let sum = 0;
    for (const { subject, measure } of this.#operations) if (isWanted(subject)) sum += measure()?.steps ?? 0;
    return sum;
  }

  onDue(nowMs: number): void {
    const long = this.list().filter(({ elapsedMs }) => elapsedMs >= LOG_MS);
    if (this.#operations.size > 0) this.#deadlines.set(this, nowMs + SAMPLE_MS);
    if (long.length === 0 || nowMs < this.#loggedMs + LOG_MS) return;
    this.#loggedMs = nowMs;
    for (const { text } of long.slice(0, LOGGED_MAX)) this.#telemetry.log('info', text, {});
  }

  /** Updates the progress of an operation. If the operation has ended, removes it and returns false. */
  #sample(operation: Operation, nowMs: number): boolean {
    const amount = operation.measure();
    if (amount === undefined) this.#operations.delete(operation);
    else {
      const { done, steps } = operation.amount;
      if (amount.done !== done || amount.steps !== steps) operation.movedMs = nowMs;
      operation.amount = amount;
    }
    return amount !== undefined;
  }
}
