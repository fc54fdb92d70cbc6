/** One request of a live view's watcher, from its read barrier to its answer. */

import type { Definition, ViewQuery } from '@gaios/machine';
import type { LiveAnswer } from '@gaios/handles/internal';
import type { Due } from '@gaios/engine/internal';
import { LANES, type FairQueue, type Job, type Lane } from '@gaios/services/internal';
import type { HintedView } from './hints.ts';
import type { ResultKeys } from './results.ts';

export interface PollParts {
  readonly subject: string;
  /** The version that has checked the argument. */
  readonly definition: Definition;
  readonly query: ViewQuery;
  readonly keys: ResultKeys;
  /** The tag of the result that the watcher has. */
  readonly seen: string;
  /** Names the state that the barrier was for. */
  readonly epoch: string;
  readonly turn: (poll: Poll) => number | Promise<number>;
  readonly ended: (poll: Poll) => void;
}

export interface SweepSlot extends Job {
  poll: Poll;
}

export class Poll implements Job, Due {
  dueMs = Infinity;
  heapIndex = -1;
  isOver = false;
  /** Whether the request's view runs, or waits for a reader. */
  isRunning = false;
  /** The request's job in the sweep. */
  slot: SweepSlot | undefined;
  /** The request's view with its hints. Undefined until there is a result for it. */
  view: HintedView | undefined;
  /** The best lane in which it waits. */
  #lane: Lane = LANES.sweep;
  readonly parts: PollParts;
  readonly subject: string;
  /** A result must include this many changes of the machine. */
  floor: number;
  /** The field `silences` of the request, until the view has run. */
  unansweredAttempts: number;
  readonly answer: Promise<LiveAnswer>;
  #resolve!: (answer: LiveAnswer) => void;
  #reject!: (error: unknown) => void;

  constructor(parts: PollParts, floor: number, unansweredAttempts: number) {
    this.parts = parts;
    this.subject = parts.subject;
    this.floor = floor;
    this.unansweredAttempts = unansweredAttempts;
    this.answer = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  /** Gives it an earlier turn. It keeps its slot in the sweep. */
  promote(queue: FairQueue, lane: Lane): void {
    if (lane < this.#lane) queue.add(this, (this.#lane = lane));
  }

  follow(view: HintedView | undefined): void {
    if (view === this.view) return;
    this.view?.polls.delete(this);
    (this.view = view)?.polls.add(this);
  }

  run(): number | Promise<number> {
    this.#lane = LANES.sweep;
    return this.turn();
  }

  turn(): number | Promise<number> {
    return this.isOver || this.isRunning ? 0 : this.parts.turn(this);
  }

  succeed(answer: LiveAnswer): void {
    if (this.#end()) this.#resolve(answer);
  }

  fail(error: unknown): void {
    if (this.#end()) this.#reject(error);
  }

  /** Answers without a result. The next request keeps the floor, or it might never catch up with a slow view. */
  readonly onDue = (): void =>
    this.succeed({ cursor: `${this.parts.seen}.${this.parts.epoch}.${this.floor}` });

  #end(): boolean {
    if (this.isOver) return false;
    this.isOver = true;
    this.follow(undefined);
    this.parts.ended(this);
    return true;
  }
}

/** A watcher can make up a cursor, but only to get an older result of its own. */
export const parseAfter = (after: string): { seen: string; epoch: string; floor: number } => {
  const [, seen = '', epoch = '', floor = '0'] =
    /^([\w-]{0,64})(?:\.([\d-]+)\.(\d{1,15}))?$/.exec(after) ?? [];
  return { seen, epoch, floor: Number(floor) };
};
