/**
 * Answers the watchers of one machine, whether it is a `StateMachine` or a typed one (packages/services/README.md, "Live
 * queries"). This class decides when a query runs, and which request gets its result. A `LiveSource` runs the query.
 *
 * Each request has passed a read barrier, and gets only a result from that position on. So a result never goes back,
 * whichever node gave the last one.
 */

import type { ServicesContext } from '@gaios/engine/internal';
import type { Reply } from '@gaios/handles/internal';
import { LANES, type FairQueue, type Lane } from './fair-queue.ts';
import { Poll, Watch, type PollRequest } from './poll.ts';

export interface LiveResult {
  /** Equal results have the same tag, on all nodes. */
  readonly tag: string;
  /** May be absent if the watcher has this result already. */
  readonly reply?: Reply | undefined;
  /** The result includes the machine's changes up to this position. */
  readonly position: number;
}

/** The keys of a machine's state that have changed up to `position`, each with the position of its last change. */
export interface ChangedKeys {
  readonly position: number;
  readonly keys: readonly (readonly [stateKey: string, position: number])[];
}

export interface LiveSource<Query> {
  /** Whether requests with the same key share each run. If not, a run belongs to one request, and ends with it. */
  readonly sharesRuns: boolean;
  /** The position of the last change that may have altered a result. */
  readonly changedAt: number;
  /** Is set if the machine can tell which keys have changed. */
  readonly keyed?:
    | {
        /** The position of the last change that concerns all keys. */
        allChangedAt(): number;
        /** Resolves with undefined if the machine cannot tell. Never rejects. */
        changedAfter(position: number): Promise<ChangedKeys | undefined>;
      }
    | undefined;
  /** Runs the query of a request, and sooner or later calls `offer`, `fail` or `retry`. It returns what `Job.run` returns. */
  run(poll: Poll<Query>): number | Promise<number>;
  /** Returns the lane for a query that has become due. Without this method, the query waits for the sweep. */
  laneOf?(query: Query): Lane;
  /** Is called when a request has its answer. */
  ended?(poll: Poll<Query>): void;
}

type Context = Pick<ServicesContext, 'clock' | 'deadlines'>;

export class Watches<Query> {
  readonly #context: Context;
  readonly #queue: Pick<FairQueue, 'add'>;
  readonly #source: LiveSource<Query>;
  readonly #polls = new Set<Poll<Query>>();
  /** The watches that a new request may join, by key. Unless runs are shared, these are only the watches without a request. */
  readonly #joinable = new Map<string, Watch<Query>>();
  /** The watches that wait for the machine to change, by their `stateKey`. */
  #current = new Map<string | undefined, Set<Watch<Query>>>();
  /** The position that all current watches have seen. */
  #currentAt = Infinity;
  #isAskingForKeys = false;

  constructor(context: Context, queue: Pick<FairQueue, 'add'>, source: LiveSource<Query>) {
    this.#context = context;
    this.#queue = queue;
    this.#source = source;
  }

  /** Whether any request waits for its answer. */
  get hasAny(): boolean {
    return this.#polls.size > 0;
  }

  /** Whether any request waits for the machine to change. */
  get hasCurrent(): boolean {
    return this.#current.size > 0;
  }

  /**
   * Takes a request, whose query gets a turn in `lane`. If the caller knows that the watcher's result was computed at the
   * position `seenAt`, the query first waits for a change after that position.
   */
  add(request: PollRequest<Query>, lane: Lane, seenAt?: number): Poll<Query> {
    const { clock, deadlines } = this.#context;
    const { key, signal } = request;
    const watch = this.#joinable.get(key) ?? new Watch(request, this.#sweep);
    if (this.#source.sharesRuns) this.#joinable.set(key, watch);
    else this.#joinable.delete(key);
    const poll = new Poll(request, watch, this.#ended);
    if (watch.polls.size === 0) {
      watch.subject = request.subject;
      watch.wokenAt = 0;
    }
    watch.polls.add(poll);
    this.#polls.add(poll);
    deadlines.set(poll, clock.monotonicMs() + (signal?.aborted === true ? 0 : request.waitMs));
    signal?.addEventListener('abort', poll.onDue);
    if (watch.state === 'running') return poll;
    if (seenAt !== undefined && watch.state !== 'due') this.#awaitChange(watch, seenAt);
    else {
      this.#leaveCurrent(watch);
      this.#enqueue(watch, lane);
    }
    return poll;
  }

  /** Makes the queries due that the machine's changes may concern. Call it when the group has executed something. */
  changed(): void {
    if (this.#current.size === 0 || this.#isAskingForKeys) return;
    const { changedAt, keyed } = this.#source;
    if (changedAt <= this.#currentAt) return;
    if (keyed !== undefined && keyed.allChangedAt() <= this.#currentAt) void this.#wakeChangedKeys(keyed);
    else this.#wakeAll();
  }

  /** Gives the query of a request an earlier turn, if it is due. It keeps its place in the sweep. */
  promote({ watch }: Poll<Query>, lane: Lane): void {
    if (watch.state === 'due') this.#promote(watch, lane);
  }

  /** Ends a run with its result, which goes to each request that lacks it. Returns the number of those requests. */
  offer(poll: Poll<Query>, { tag, reply, position }: LiveResult): number {
    if (this.#isAbandoned(poll)) return 0;
    let ranAt = position;
    let answers = 0;
    for (const each of poll.watch.polls) {
      const { floor, seen } = each.request;
      // A result is too old for a request that preceded the run only if the replica has gone back to a checkpoint. The
      // barrier of that request does not count any more. A later request just needs another run.
      if (position < floor && each.precedesRun) each.onDue();
      else if (position < floor) ranAt = -1;
      else if (tag !== seen || reply?.status === 'moved') {
        each.succeed({ cursor: tag, reply });
        answers++;
      }
    }
    this.#awaitChange(poll.watch, ranAt);
    return answers;
  }

  /**
   * Ends a run with its error, and returns the number of requests that get it. The query runs again for requests that have
   * come during the run, since the error may be out of date for them.
   */
  fail(poll: Poll<Query>, error: unknown): number {
    if (this.#isAbandoned(poll)) return 0;
    const failing = [...poll.watch.polls].filter((each) => each.precedesRun);
    for (const each of failing) each.fail(error);
    this.#awaitChange(poll.watch, -1);
    return failing.length;
  }

  /** Ends a run that could not read the state, and makes the query due again. */
  retry(poll: Poll<Query>): void {
    if (!this.#isAbandoned(poll)) this.#awaitChange(poll.watch, -1);
  }

  /** Gives each request an empty answer, so that its watcher asks again. */
  endAll(): void {
    for (const poll of this.#polls) poll.onDue();
  }

  /** Whether the run has ended with its request. The watch may belong to another request by now. */
  #isAbandoned(poll: Poll<Query>): boolean {
    return poll.isOver && !this.#source.sharesRuns;
  }

  readonly #ended = (poll: Poll<Query>): void => {
    const { watch } = poll;
    watch.polls.delete(poll);
    this.#polls.delete(poll);
    this.#context.deadlines.remove(poll);
    poll.request.signal?.removeEventListener('abort', poll.onDue);
    this.#source.ended?.(poll);
    // A shared run goes on without requests, so that the next request can still get its result.
    if (watch.polls.size === 0 && !(this.#source.sharesRuns && watch.state === 'running'))
      this.#vacate(watch);
  };

  /** Makes a watch without requests idle. It stays joinable for as long as it has a place in the sweep. */
  #vacate(watch: Watch<Query>): void {
    this.#leaveCurrent(watch);
    watch.state = 'idle';
    if (watch.isInSweep) this.#joinable.set(watch.key, watch);
    else if (this.#joinable.get(watch.key) === watch) this.#joinable.delete(watch.key);
  }

  /** Lets a query wait for a change after the position `ranAt`. If there has been one, or if `ranAt` is -1, it runs again. */
  #awaitChange(watch: Watch<Query>, ranAt: number): void {
    if (watch.polls.size === 0) return this.#vacate(watch);
    const { changedAt, keyed } = this.#source;
    // A request that brings a fresh result may join a watch that is current.
    this.#leaveCurrent(watch);
    if (ranAt < 0 || (ranAt < changedAt && keyed === undefined)) return this.#wake(watch, changedAt);
    watch.state = 'current';
    watch.ranAt = ranAt;
    const ofKey = this.#current.get(watch.stateKey);
    if (this.#current.size === 0) this.#currentAt = ranAt;
    else this.#currentAt = Math.min(this.#currentAt, ranAt);
    if (ofKey === undefined) this.#current.set(watch.stateKey, new Set([watch]));
    else ofKey.add(watch);
    if (ranAt < changedAt) this.changed();
  }

  #leaveCurrent(watch: Watch<Query>): void {
    const ofKey = watch.state === 'current' ? this.#current.get(watch.stateKey) : undefined;
    if (ofKey?.delete(watch) === true && ofKey.size === 0) this.#current.delete(watch.stateKey);
  }

  #wakeAll(): void {
    const { changedAt } = this.#source;
    const current = this.#current;
    this.#current = new Map();
    for (const ofKey of current.values()) for (const watch of ofKey) this.#wake(watch, changedAt);
  }

  /** Asks the machine which keys have changed, and runs only their queries. If it cannot tell, all queries run. */
  async #wakeChangedKeys(keyed: NonNullable<LiveSource<Query>['keyed']>): Promise<void> {
    const after = this.#currentAt;
    this.#isAskingForKeys = true;
    // Reset the position, so that it shows which watches become current during the question.
    this.#currentAt = Infinity;
    const changed = await keyed.changedAfter(after);
    this.#isAskingForKeys = false;
    if (changed === undefined || changed.position <= after) return this.#wakeAll();
    this.#wakeKey(undefined, Infinity);
    for (const [stateKey, position] of changed.keys) this.#wakeKey(stateKey, position);
    this.#currentAt = Math.min(this.#currentAt, changed.position);
    const allChangedAt = keyed.allChangedAt();
    if (allChangedAt > after)
      for (const stateKey of this.#current.keys()) this.#wakeKey(stateKey, allChangedAt);
    this.changed();
  }

  /** Makes the current queries of a key due, unless they have seen the position. */
  #wakeKey(stateKey: string | undefined, position: number): void {
    for (const watch of this.#current.get(stateKey) ?? []) {
      if (watch.ranAt >= position) continue;
      this.#leaveCurrent(watch);
      this.#wake(watch, this.#source.changedAt);
    }
  }

  #wake(watch: Watch<Query>, changedAt: number): void {
    watch.wokenAt = changedAt;
    this.#enqueue(watch, LANES.sweep);
  }

  /** Makes a watch due, which must not be in `#current`. It gets a place in the sweep whatever its lane, so that every query runs even if the lanes are wrong. */
  #enqueue(watch: Watch<Query>, lane: Lane): void {
    watch.state = 'due';
    const suggested = this.#source.laneOf?.(watch.oldest.request.query) ?? lane;
    this.#promote(watch, suggested < lane ? suggested : lane);
    if (watch.isInSweep) return;
    watch.isInSweep = true;
    this.#queue.add(watch);
  }

  #promote(watch: Watch<Query>, lane: Lane): void {
    if (lane >= watch.lane) return;
    const run = (): number | Promise<number> => {
      watch.lane = LANES.sweep;
      return this.#turn(watch);
    };
    watch.lane = lane;
    this.#queue.add({ subject: watch.subject, run }, lane);
  }

  readonly #sweep = (watch: Watch<Query>): number | Promise<number> => {
    watch.isInSweep = false;
    if (watch.state === 'idle') this.#vacate(watch);
    return this.#turn(watch);
  };

  /** Runs the query, unless it has had its turn in another lane. */
  #turn(watch: Watch<Query>): number | Promise<number> {
    if (watch.state !== 'due') return 0;
    watch.state = 'running';
    watch.runs++;
    return this.#source.run(watch.oldest);
  }
}
