/**
 * Passes jobs on to a `FairQueue` in batches, whose jobs begin together. The queries of a `StateMachine` need that, because each
 * of them waits for a turn of its group.
 */

import { limited } from '@gaios/engine/internal';
import type { Clock } from '@gaios/sm-base';
import { LANES, type FairQueue, type Job, type Lane } from './fair-queue.ts';

/** If a batch takes longer than this, the next one has half its size, ms. */
const BATCH_MS = 20;
const BATCH_JOBS_MAX = 64;
/** The queue waits for a batch no longer than this, so that a slow group does not hold up the watchers of other groups, ms. */
const PATIENCE_MS = 100;

export class Batches {
  readonly #clock: Clock;
  readonly #queue: FairQueue;
  /** The waiting jobs, by lane and subject. Each of these backlogs has one batch, which is in the queue or running. */
  readonly #backlogs = new Map<string, Set<Job>>();
  #size = 1;

  constructor(clock: Clock, queue: FairQueue) {
    this.#clock = clock;
    this.#queue = queue;
  }

  add(job: Job, lane: Lane = LANES.sweep): void {
    const { subject } = job;
    const id = `${lane} ${subject}`;
    if (this.#backlogs.get(id)?.add(job) !== undefined) return;
    const backlog = new Set([job]);
    const goOn = (): void => {
      if (backlog.size === 0) this.#backlogs.delete(id);
      else this.#queue.add({ subject, run: () => this.#run(backlog, goOn) }, lane);
    };
    this.#backlogs.set(id, backlog);
    goOn();
  }

  /** Runs a batch, and calls `goOn` when it has ended. A job that returns at once does not count for the size of the batch. */
  #run(backlog: Set<Job>, goOn: () => void): number | Promise<number> {
    const beganMs = this.#clock.monotonicMs();
    const runs: Promise<number>[] = [];
    let laterMs = 0;
    for (const job of backlog) {
      if (runs.length === this.#size) break;
      backlog.delete(job);
      const ran = job.run();
      if (typeof ran === 'number') laterMs += ran;
      else runs.push(ran);
    }
    if (runs.length === 0) {
      goOn();
      return laterMs;
    }
    const ended = Promise.all(runs).then((each) => {
      if (this.#clock.monotonicMs() - beganMs > BATCH_MS) this.#size = Math.ceil(this.#size / 2);
      else if (runs.length === this.#size) this.#size = Math.min(2 * runs.length, BATCH_JOBS_MAX);
      goOn();
      return each.reduce((sum, ms) => sum + ms, laterMs);
    });
    return limited(this.#clock, ended, { timeoutMs: PATIENCE_MS, facts: {} }).catch(() => 0);
  }
}
