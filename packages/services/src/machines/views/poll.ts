/** The state of one request of a live query's watcher, and of the run that the request waits for. */

import type { Due } from '@gaios/engine/internal';
import type { LiveAnswer } from '@gaios/handles/internal';
import { LANES, type Job, type Lane } from './fair-queue.ts';

/** A request that has passed its read barrier. A position counts the changes of the machine, in the unit of its `LiveSource`. */
export interface PollRequest<Query> {
  /** Is the same for requests that get the same results. */
  readonly key: string;
  /** The key of the state that the query reads, if the machine can tell which keys have changed. */
  readonly stateKey?: string | undefined;
  /** The subject whose share of the queue the runs use. */
  readonly subject: string;
  /** What the source needs to run the query. */
  readonly query: Query;
  /** The tag of the result that the watcher has. */
  readonly seen: string;
  /** The lowest position of a result that the watcher may get. */
  readonly floor: number;
  /** Names the state that `floor` belongs to. If it is set, an empty answer passes the floor on to the watcher's next request. */
  readonly epoch?: string;
  /** After this time, the request gets an empty answer, ms. */
  readonly waitMs: number;
  readonly signal: AbortSignal | undefined;
}

/** The requests that share the runs of a query. A watch outlives its requests while it has a place in the sweep, which the next request inherits. */
export class Watch<Query> implements Job {
  readonly key: string;
  readonly stateKey: string | undefined;
  readonly polls = new Set<Poll<Query>>();
  subject = '';
  /** A `current` watch waits for the machine to change, and a `due` one for its turn. An `idle` one has no request. */
  state: 'idle' | 'current' | 'due' | 'running' = 'idle';
  /** The position of the last result, while the watch is current. */
  ranAt = -1;
  /** The position of the change that has made the watch due. */
  wokenAt = 0;
  /** The number of runs that have begun. */
  runs = 0;
  isInSweep = false;
  /** The best lane in which the watch waits. */
  lane: Lane = LANES.sweep;
  #oldest: Poll<Query> | undefined;
  readonly #sweep: (watch: Watch<Query>) => number | Promise<number>;

  constructor(
    { key, stateKey }: PollRequest<Query>,
    sweep: (watch: Watch<Query>) => number | Promise<number>,
  ) {
    this.key = key;
    this.stateKey = stateKey;
    this.#sweep = sweep;
  }

  /** The oldest request, whose query the watch runs. Read it only while the watch has a request. */
  get oldest(): Poll<Query> {
    if (this.#oldest?.isOver !== false) this.#oldest = this.polls.values().next().value;
    return this.#oldest as Poll<Query>;
  }

  /** Takes the watch's turn in the sweep. */
  run(): number | Promise<number> {
    return this.#sweep(this);
  }
}

export class Poll<Query> implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  isOver = false;
  readonly request: PollRequest<Query>;
  readonly watch: Watch<Query>;
  readonly answer: Promise<LiveAnswer>;
  readonly #runsBefore: number;
  readonly #ended: (poll: Poll<Query>) => void;
  #resolve!: (answer: LiveAnswer) => void;
  #reject!: (error: unknown) => void;

  constructor(request: PollRequest<Query>, watch: Watch<Query>, ended: (poll: Poll<Query>) => void) {
    this.request = request;
    this.watch = watch;
    this.#runsBefore = watch.runs;
    this.#ended = ended;
    this.answer = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  /** The position that a cached result must have to spare the request a run. */
  get wanted(): number {
    return Math.max(this.request.floor, this.watch.wokenAt);
  }

  /** Whether the request has come before the last run of its watch began. */
  get precedesRun(): boolean {
    return this.#runsBefore < this.watch.runs;
  }

  succeed(answer: LiveAnswer): void {
    if (this.#end()) this.#resolve(answer);
  }

  fail(error: unknown): void {
    if (this.#end()) this.#reject(error);
  }

  /**
   * Answers without a result, so that the watcher asks again. With an epoch, the next request keeps the floor, since it might
   * otherwise never catch up with a slow query.
   */
  readonly onDue = (): void => {
    const { seen, epoch } = this.request;
    this.succeed({ cursor: epoch === undefined ? seen : `${seen}.${epoch}.${this.wanted}` });
  };

  #end(): boolean {
    if (this.isOver) return false;
    this.isOver = true;
    this.#ended(this);
    return true;
  }
}

/** Splits the cursor that a request brings. A watcher can make up a cursor, but only to get an older result of its own. */
export const parseAfter = (after: string): { seen: string; epoch: string; floor: number } => {
  const [, seen = '', epoch = '', floor = '0'] =
    /^([\w-]{0,64})(?:\.([\d-]+)\.(\d{1,15}))?$/.exec(after) ?? [];
  return { seen, epoch, floor: Number(floor) };
};
