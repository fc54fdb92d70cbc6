/**
 * Runs the live views of one typed machine for its `Watches` (packages/typed/serving/README.md, "Live views"). A position
 * is the machine's count of changes.
 */

import { decodeValue } from '@gaios/codec';
import type { Definition, ViewQuery } from '@gaios/machine';
import {
  waitMsOf,
  type AttemptOptions,
  type Caller,
  type LiveAnswer,
  type MachineRequest,
  type Reply,
} from '@gaios/handles/internal';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';
import { timeLeft, type Due } from '@gaios/engine/internal';
import {
  ANSWER_MS,
  LANES,
  parseAfter,
  Watches,
  type Lane,
  type LiveSource,
  type Poll,
} from '@gaios/services/internal';
import type { ViewCall, Views } from '../machines/views/views.ts';
import { collect, Hints, type HintedView } from './hints.ts';
import { keysOf, Results, type Result, type ResultKeys } from './results.ts';

/** The time limit of a run in a reader, ms. */
export const READER_RUN_MS = 10_000;
/** After waiting this long for a reader, a run makes room for the next one, and its watcher asks again, ms. */
const READER_WAIT_MS = 60_000;
/** How often watchers look again while the state cannot be read, as during a checkpoint, ms. */
const RETRY_MS = 20;

/** The view itself is the cause of these. */
const OF_THE_VIEW: ReadonlySet<ErrorCode> = new Set([
  'MACHINE_QUERY_FAILED',
  'NOT_ENCODABLE',
  'VALUE_TOO_LARGE',
]);

type Machine = ViewCall['machine'] & { readonly views: Views };

/** What one request needs to run its view. */
interface LiveView {
  /** The version that has checked the argument. */
  readonly definition: Definition;
  readonly query: ViewQuery;
  readonly keys: ResultKeys;
  /** The field `silences` of the request, until the view has run. */
  unansweredAttempts: number;
  /** The view with its hints. Undefined until there is a result for it. */
  hinted: HintedView | undefined;
}

type ViewPoll = Poll<LiveView>;

export class LiveViews implements LiveSource<LiveView>, Due {
  /** Each request has its own turn, so that the queue spreads the answers to many watchers. They share results through `Results`. */
  readonly sharesRuns = false;
  dueMs = Infinity;
  heapIndex = -1;
  readonly hints: Hints;
  /** Set while a live view runs on this node. */
  viewHint: ((value: unknown) => void) | undefined;
  readonly #machine: Machine;
  readonly #results: Results;
  readonly #id: number;
  readonly #watches: Watches<LiveView>;
  /** The requests that wait until the state can be read again. */
  readonly #paused = new Set<ViewPoll>();
  /** The machine's count of changes when `onDue` last ran. */
  #changes = 0;
  #requests = 0;

  constructor(machine: Machine) {
    this.#machine = machine;
    this.hints = new Hints(machine.replica);
    this.#results = new Results(machine.shared, this.hints);
    this.#id = machine.shared.random.nextInteger();
    this.#watches = new Watches(machine.shared, machine.shared.liveQueues.onNode, this);
  }

  get hasAny(): boolean {
    return this.#watches.hasAny;
  }

  get changedAt(): number {
    return this.#machine.replica.changes;
  }

  /** `definition` has checked the argument. */
  async answer(
    request: MachineRequest<'live'>,
    definition: Definition,
    options: AttemptOptions,
  ): Promise<LiveAnswer> {
    const machine = this.#machine;
    const { name, argument, caller, owner, silences: unansweredAttempts } = request;
    const { signal } = options;
    const epoch = this.#epoch;
    await machine.read(options);
    machine.check();
    const { changes } = machine.replica;
    const { version } = definition;
    const after = parseAfter(request.after);
    const keys = keysOf(`${version} ${JSON.stringify(name)}`, argument, caller);
    const kept = this.#results.find(keys);
    const isSeen = kept?.tag === after.seen;
    const carried = after.epoch === epoch ? Math.min(after.floor, changes) : changes;
    const query = { name, argument, caller, version, gid: machine.group.historyId, isLive: true };
    const poll = this.#watches.add(
      {
        key: keys.own,
        subject: owner ?? (caller && (decodeValue(caller) as Caller).subject) ?? '',
        query: { definition, query, keys, unansweredAttempts, hinted: kept?.view },
        seen: after.seen,
        // Raise the floor if the watcher has a result that reaches it. Otherwise the request's turn would only raise the
        // floor, and the request would wait for a second sweep.
        floor: isSeen && kept.position >= carried ? changes : carried,
        epoch,
        // Vary the first wait. Otherwise, watchers that have come together, as after a failover, would always ask again together.
        waitMs: waitMsOf(request) * (after.epoch === epoch ? 1 : 1 - (this.#requests++ % 750) / 1_000),
        signal,
      },
      isSeen ? LANES.sweep : LANES.strong,
    );
    kept?.view.polls.add(poll);
    return poll.answer;
  }

  /** Called when the group has executed something, has loaded a checkpoint, or has another leader. */
  executed(): void {
    const { group, replica, serves } = this.#machine;
    const isWaiting = this.#watches.hasCurrent || this.#paused.size > 0;
    // End the requests if no leader is known, since this node may be cut off. The barrier of the next request tells.
    if (isWaiting && (!serves || !group.leadership.isKnown)) this.endAll();
    else if (replica.changes !== this.#changes) this.onDue();
  }

  /** Makes the views due that have waited for a change, or for a state that can be read. */
  onDue(): void {
    const { replica, shared } = this.#machine;
    this.#changes = replica.changes;
    this.hints.flush(shared.liveQueues.onNode, this.#promote);
    this.#watches.changed();
    for (const poll of this.#paused) {
      this.#paused.delete(poll);
      this.#watches.retry(poll);
    }
  }

  endAll(): void {
    this.#watches.endAll();
  }

  laneOf({ hinted }: LiveView): Lane {
    return hinted === undefined ? LANES.sweep : this.hints.laneOf(hinted);
  }

  ended(poll: ViewPoll): void {
    poll.request.query.hinted?.polls.delete(poll);
    this.#paused.delete(poll);
  }

  readonly #promote = (poll: object, lane: Lane): void => this.#watches.promote(poll as ViewPoll, lane);

  /** A state that is loaded may be an earlier one, so a barrier and a floor count only within an epoch. */
  get #epoch(): string {
    return `${this.#id}-${this.#machine.replica.loads}`;
  }

  /** Answers from the cache, or else runs the view on this node or in a reader. Returns the time that it causes later on. */
  run(poll: ViewPoll, isReaderFree = false): number | Promise<number> {
    const machine = this.#machine;
    const { subject, seen, epoch } = poll.request;
    const { definition, query, keys, unansweredAttempts } = poll.request.query;
    try {
      machine.check();
      if (epoch !== this.#epoch) return this.#askAgain(poll);
      const kept = this.#results.find(keys);
      if (kept !== undefined && kept.position >= poll.wanted) {
        if (kept.failure !== undefined) throw kept.failure;
        if (kept.reply !== undefined || kept.tag === seen) return this.#offer(poll, kept);
      }
      const call = {
        machine,
        definition,
        query,
        unansweredAttempts,
        left: this.#waitTime(),
        now: this.#now,
      };
      if (!machine.views.isForReader(call)) return this.#runOnNode(poll, call);
      if (isReaderFree) return this.#runInReader(poll, call);
      const run = (): number | Promise<number> => (poll.isOver ? 0 : this.run(poll, true));
      machine.shared.liveQueues.inReader.add({ subject, run });
      return 0;
    } catch (error) {
      this.#watches.fail(poll, error);
      return ANSWER_MS;
    }
  }

  #waitTime(): ViewCall['left'] {
    let left: ViewCall['left'] | undefined;
    // Most runs never ask, and reading the clock costs a good part of a quick one.
    return () => (left ??= timeLeft(this.#machine.shared.clock, { timeoutMs: READER_WAIT_MS }))();
  }

  /** The poll has passed its barrier, so the view runs at once, and the queue can measure it. */
  #runOnNode(poll: ViewPoll, call: ViewCall): number | Promise<number> {
    const { group, replica, shared, views } = this.#machine;
    if (group.executor.isAtRest(replica.smId)) {
      const hashes: number[] = [];
      this.viewHint = (value) => collect(hashes, value);
      try {
        const reply = views.readAtOnce(call) as Reply | undefined;
        return reply === undefined
          ? this.#read(poll, call, hashes)
          : this.#ran(poll, replica.changes, reply, hashes);
      } finally {
        this.viewHint = undefined;
      }
    }
    this.#paused.add(poll);
    if (this.heapIndex < 0) shared.deadlines.set(this, shared.clock.monotonicMs() + RETRY_MS);
    return 0;
  }

  /** The wait for a reader is no work, so the queue gets that time back. */
  async #runInReader(poll: ViewPoll, call: ViewCall): Promise<number> {
    const { clock } = this.#machine.shared;
    const beganMs = clock.monotonicMs();
    const budget = { leftMs: READER_RUN_MS };
    const laterMs = await this.#read(poll, { budget, ...call }, []);
    return laterMs + (READER_RUN_MS - budget.leftMs) - (clock.monotonicMs() - beganMs);
  }

  readonly #now = (query: ViewQuery): Reply => {
    const { group, replica } = this.#machine;
    group.viewed();
    return replica.view(group.groupIdx, query);
  };

  async #read(poll: ViewPoll, call: ViewCall, hashes: number[]): Promise<number> {
    const { replica, views } = this.#machine;
    const { changes } = replica;
    try {
      return this.#ran(poll, changes, (await views.read(call)).result as Reply, hashes);
    } catch (thrown) {
      const error = explained(thrown, call);
      // The watcher has asked again meanwhile, and must not start the same run.
      if (poll.isOver && error instanceof GaiosError && OF_THE_VIEW.has(error.code))
        this.#results.addFailure(poll.request.query.keys, changes, error);
      this.#watches.fail(poll, error);
      return ANSWER_MS;
    }
  }

  #ran(poll: ViewPoll, changes: number, reply: Reply, hashes: number[]): number {
    // Another version is in force, whose schema has to check the argument.
    if (reply.status === 'early') return this.#askAgain(poll);
    poll.request.query.unansweredAttempts = 0;
    const result = this.#results.add(poll.request.query.keys, changes, reply);
    if (reply.isPublic !== true) collect(hashes, poll.request.subject);
    this.hints.ran(result.view, changes, hashes);
    return this.#offer(poll, result);
  }

  #offer(poll: ViewPoll, result: Result): number {
    const { query, seen } = poll.request;
    if (poll.isOver) return 0;
    if (result.tag !== seen) this.#machine.checkBound();
    else if (query.hinted !== result.view) {
      query.hinted?.polls.delete(poll);
      query.hinted = result.view;
      result.view.polls.add(poll);
    }
    return ANSWER_MS * this.#watches.offer(poll, result);
  }

  #askAgain(poll: ViewPoll): number {
    poll.onDue();
    return ANSWER_MS;
  }
}

/**
 * Turns a timeout in a reader into a failure of the view. If it got a timeout, the watcher would ask again for ever.
 */
const explained = (error: unknown, { machine, definition, query: { name } }: ViewCall): unknown => {
  if (!(error instanceof GaiosError) || error.facts['isInReader'] !== true) return error;
  const detail = `the live view ${definition.name}.${name} was stopped after ${READER_RUN_MS} ms. Make it faster`;
  return new GaiosError('MACHINE_QUERY_FAILED', detail, {
    facts: { name, reason: 'TIME_LIMIT', ...machine.facts },
  });
};
