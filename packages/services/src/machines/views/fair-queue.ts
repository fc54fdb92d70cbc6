/**
 * Runs jobs one after the other, within a share of the time. Lanes divide that time by their weights. Within a lane,
 * the subject that has used the least time goes next (start-time fair queuing), so neither many jobs nor slow ones
 * win a subject more than its part.
 */

import { Heap, type Clock } from '@gaios/sm-base';
import type { Due, ServicesContext } from '@gaios/engine/internal';

/** The share of the event loop's time that the live views of a node may take, and the share of one reader's time. */
const NODE_SHARE = 0.2;
const READER_SHARE = 0.5;
/** About what it costs to send an answer, and to take in the watcher's next request, ms. */
export const ANSWER_MS = 0.05;
/** The queue pauses after this much work, ms. */
const SLICE_MS = 2;
/** A subject without jobs is forgotten after one to two of these, ms. */
const FORGET_MS = 15_000;

/**
 * One garbage collection within a job causes a long pause. Strong hints cut a pause to the first of these, unless it is
 * longer than the second. The rest of the pause is added to the next one, so the share holds, ms.
 */
const SHORT_PAUSE_MS = 4;
const DEBT_MS_MAX = 400;
/** A job counts at least this much for its lane, so that lanes also take turns on a clock that stands still, ms. */
const JOB_MS_MIN = 0.001;

/**
 * The lanes of the queue: for views with a strong hint, for views with a weak one, and for the sweep over all views. A
 * lane without jobs leaves its time to the others.
 */
export const LANES = { strong: 0, weak: 1, sweep: 2 } as const;
export type Lane = (typeof LANES)[keyof typeof LANES];
const WEIGHTS = [5, 1, 2];

export interface Job {
  readonly subject: string;
  /** Returns what it causes later on, in ms, which counts besides its own time. Neither throws nor rejects. */
  run(): number | Promise<number>;
}

interface Subject {
  heapIndex: number;
  usedMs: number;
  /** The subject's queue of jobs, in two arrays: first `taken` from the back, and then `added` from the front. */
  taken: Job[];
  added: Job[];
  wasActive: boolean;
}

interface LaneState {
  readonly weight: number;
  /** Divided by the weight. */
  usedMs: number;
  readonly subjects: Map<string, Subject>;
  /** The subjects that have jobs, ordered by the time that they have used. */
  readonly active: Heap<Subject>;
  /** Where a subject begins that had no jobs, so that it saves nothing up. */
  virtualMs: number;
}

export interface FairQueueParts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly deadlines: Pick<ServicesContext['deadlines'], 'set'>;
}

export class FairQueue implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: FairQueueParts;
  readonly #share: number;
  readonly #lanes = WEIGHTS.map((weight): LaneState => ({
    weight,
    usedMs: 0,
    subjects: new Map(),
    active: new Heap(),
    virtualMs: 0,
  }));
  readonly #strong = this.#lanes[LANES.strong] as LaneState;
  /** Where a lane begins that had no jobs. */
  #virtualMs = 0;
  #shortPauseEndMs = 0;
  #pauseEndMs = 0;
  #forgetMs = 0;
  #isWorking = false;

  /** `share` is above 0, and at most 1. */
  constructor(share: number, parts: FairQueueParts) {
    this.#share = share;
    this.#parts = parts;
  }

  add(job: Job, to: Lane = LANES.sweep): void {
    const lane = this.#lanes[to] as LaneState;
    let subject = lane.subjects.get(job.subject);
    if (subject === undefined) {
      subject = { heapIndex: -1, usedMs: 0, taken: [], added: [], wasActive: true };
      lane.subjects.set(job.subject, subject);
    }
    subject.added.push(job);
    subject.wasActive = true;
    if (subject.heapIndex >= 0) return;
    subject.usedMs = Math.max(subject.usedMs, lane.virtualMs);
    lane.active.set(subject, subject.usedMs);
    if (lane.active.size > 1) return;
    lane.usedMs = Math.max(lane.usedMs, this.#virtualMs);
    this.#schedule();
  }

  onDue(): void {
    void this.#work();
  }

  #schedule(): void {
    if (!this.#isWorking && this.#next() !== undefined)
      this.#parts.deadlines.set(
        this,
        this.#strong.active.size > 0 ? this.#shortPauseEndMs : this.#pauseEndMs,
      );
  }

  #next(): LaneState | undefined {
    let next: LaneState | undefined;
    for (const lane of this.#lanes)
      if (lane.active.size > 0 && lane.usedMs < (next?.usedMs ?? Infinity)) next = lane;
    return next;
  }

  async #work(): Promise<void> {
    const { clock } = this.#parts;
    let nowMs = clock.monotonicMs();
    let spentMs = 0;
    const debtMs = Math.max(0, this.#pauseEndMs - nowMs);
    this.#isWorking = true;
    for (let lane = this.#next(); lane && spentMs < SLICE_MS; lane = this.#next()) {
      if (debtMs > 0 && this.#strong.active.size === 0) break;
      const subject = lane.active.first as Subject;
      if (subject.taken.length === 0) [subject.taken, subject.added] = [subject.added.toReversed(), []];
      this.#virtualMs = lane.usedMs;
      lane.virtualMs = subject.usedMs;
      const beganMs = nowMs;
      const ran = (subject.taken.pop() as Job).run();
      const laterMs = typeof ran === 'number' ? ran : await ran;
      nowMs = clock.monotonicMs();
      const ms = nowMs - beganMs + laterMs;
      spentMs += ms;
      subject.usedMs += ms;
      lane.usedMs += Math.max(ms, JOB_MS_MIN) / lane.weight;
      if (subject.taken.length + subject.added.length === 0) lane.active.remove(subject);
      else lane.active.set(subject, subject.usedMs);
    }
    this.#isWorking = false;
    const pauseMs = debtMs + spentMs * (1 / this.#share - 1);
    this.#pauseEndMs = nowMs + pauseMs;
    this.#shortPauseEndMs = nowMs + Math.max(Math.min(pauseMs, SHORT_PAUSE_MS), pauseMs - DEBT_MS_MAX);
    if (nowMs >= this.#forgetMs) this.#forget(nowMs);
    this.#schedule();
  }

  #forget(nowMs: number): void {
    this.#forgetMs = nowMs + FORGET_MS;
    for (const { subjects } of this.#lanes)
      for (const [name, subject] of subjects) {
        if (!subject.wasActive && subject.heapIndex < 0) subjects.delete(name);
        subject.wasActive = false;
      }
  }
}

/** All machines of a node share them. */
export interface LiveQueues {
  readonly onNode: FairQueue;
  readonly inReader: FairQueue;
}

export const liveQueuesOf = (parts: FairQueueParts): LiveQueues => ({
  onNode: new FairQueue(NODE_SHARE, parts),
  inReader: new FairQueue(READER_SHARE, parts),
});
