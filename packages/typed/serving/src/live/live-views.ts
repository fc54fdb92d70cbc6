/**
 * Answers the watchers of one machine's views (packages/typed/serving/README.md, "Live views"). Each request passes a read
 * barrier, and gets only a result that includes what the machine had then. So a result never goes back, whichever node
 * gave the last one.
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
import { ANSWER_MS, LANES } from '@gaios/services/internal';
import type { ViewCall, Views } from '../machines/views/views.ts';
import { collect, Hints } from './hints.ts';
import { parseAfter, Poll, type SweepSlot } from './poll.ts';
import { keysOf, Results, type Result } from './results.ts';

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

export class LiveViews implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly hints: Hints;
  /** Set while a live view runs on this node. */
  viewHint: ((value: unknown) => void) | undefined;
  readonly #machine: Machine;
  readonly #results: Results;
  readonly #id: number;
  readonly #polls = new Set<Poll>();
  /** The requests that wait for the machine to change. All others are in a queue. */
  #waiting = new Set<Poll>();
  /** Slots in the sweep whose request has ended, for the watcher's next one. A sweep may take longer than a request. */
  readonly #vacant = new Map<string, SweepSlot>();
  /** The machine's count of changes when they were last woken. */
  #changes = 0;
  #requests = 0;

  constructor(machine: Machine) {
    this.#machine = machine;
    this.hints = new Hints(machine.replica);
    this.#results = new Results(machine.shared, this.hints);
    this.#id = machine.shared.random.nextInteger();
  }

  get hasAny(): boolean {
    return this.#polls.size > 0;
  }

  /** `definition` has checked the argument. */
  async answer(
    request: MachineRequest<'live'>,
    definition: Definition,
    options: AttemptOptions,
  ): Promise<LiveAnswer> {
    const machine = this.#machine;
    const { clock, deadlines } = machine.shared;
    const { name, argument, caller, owner, silences: unansweredAttempts } = request;
    const { signal } = options;
    const epoch = this.#epoch;
    await machine.read(options);
    machine.check();
    const { changes } = machine.replica;
    const { version } = definition;
    const after = parseAfter(request.after);
    const keys = keysOf(`${version} ${JSON.stringify(name)}`, argument, caller);
    const poll: Poll = new Poll(
      {
        subject: owner ?? (caller && (decodeValue(caller) as Caller).subject) ?? '',
        definition,
        query: { name, argument, caller, version, gid: machine.group.gid, isLive: true },
        keys,
        seen: after.seen,
        epoch,
        turn: this.#turn,
        ended: () => {
          this.#polls.delete(poll);
          this.#waiting.delete(poll);
          if (poll.slot !== undefined) this.#vacant.set(keys.own, poll.slot);
          deadlines.remove(poll);
          signal?.removeEventListener('abort', poll.onDue);
        },
      },
      after.epoch === epoch ? Math.min(after.floor, changes) : changes,
      unansweredAttempts,
    );
    this.#polls.add(poll);
    // Otherwise, watchers that have come together, as after a failover, would always ask again together.
    const waitMs = waitMsOf(request) * (after.epoch === epoch ? 1 : 1 - (this.#requests++ % 750) / 1_000);
    deadlines.set(poll, clock.monotonicMs() + (signal?.aborted === true ? 0 : waitMs));
    signal?.addEventListener('abort', poll.onDue);
    poll.slot = this.#vacant.get(keys.own);
    if (poll.slot !== undefined) poll.slot.poll = poll;
    this.#vacant.delete(keys.own);
    const kept = this.#results.find(keys);
    poll.follow(kept?.view);
    if (kept?.tag !== after.seen) poll.promote(machine.shared.liveQueues.onNode, LANES.strong);
    // Otherwise its turn would only raise the floor, and it would wait for a second sweep.
    else if (kept.changes >= poll.floor) poll.floor = changes;
    this.#enqueue(poll);
    return poll.answer;
  }

  /** Called when the group has executed something, has loaded a checkpoint, or has another leader. */
  executed(): void {
    const { group, replica, serves } = this.#machine;
    // This node may be cut off. The barrier of the next request tells.
    if (this.#waiting.size > 0 && (!serves || !group.leadership.isKnown)) this.endAll();
    else if (replica.changes !== this.#changes) this.onDue();
  }

  onDue(): void {
    const { replica, shared } = this.#machine;
    const waiting = this.#waiting;
    if (waiting.size > 0) this.#waiting = new Set();
    this.#changes = replica.changes;
    this.hints.flush(shared.liveQueues.onNode);
    for (const poll of waiting) {
      poll.floor = replica.changes;
      this.#enqueue(poll);
    }
  }

  endAll(): void {
    for (const poll of this.#polls) poll.onDue();
  }

  /** A state that is loaded may be an earlier one, so a barrier and a floor count only within an epoch. */
  get #epoch(): string {
    return `${this.#id}-${this.#machine.replica.loads}`;
  }

  /** The sweep reaches every request, whatever the hints say. */
  #enqueue(poll: Poll): void {
    const queue = this.#machine.shared.liveQueues.onNode;
    if (poll.view !== undefined) poll.promote(queue, this.hints.laneOf(poll.view));
    if (poll.slot !== undefined) return;
    const slot: SweepSlot = { subject: poll.subject, poll, run: () => this.#sweep(slot) };
    queue.add((poll.slot = slot));
  }

  #sweep(slot: SweepSlot): number | Promise<number> {
    const { poll } = slot;
    const { own } = poll.parts.keys;
    poll.slot = undefined;
    if (poll.isOver && this.#vacant.get(own) === slot) this.#vacant.delete(own);
    return poll.turn();
  }

  /** Returns the time that it causes later on. */
  readonly #turn = (poll: Poll, isReaderFree = false): number | Promise<number> => {
    const machine = this.#machine;
    const { definition, query, keys, seen, epoch } = poll.parts;
    poll.isRunning = false;
    this.#waiting.delete(poll);
    try {
      machine.check();
      if (epoch !== this.#epoch) return this.#askAgain(poll);
      const kept = this.#results.find(keys);
      if (kept !== undefined && kept.changes >= poll.floor) {
        if (kept.failure !== undefined) throw kept.failure;
        if (kept.reply !== undefined || kept.tag === seen) return this.#offer(poll, kept);
      }
      const call = {
        machine,
        definition,
        query,
        unansweredAttempts: poll.unansweredAttempts,
        left: this.#waitTime(),
        now: this.#now,
      };
      if (!machine.views.isForReader(call)) return this.#runOnNode(poll, call);
      if (isReaderFree) return this.#runInReader(poll, call);
      const run = (): number | Promise<number> => (poll.isOver ? 0 : this.#turn(poll, true));
      poll.isRunning = true;
      machine.shared.liveQueues.inReader.add({ subject: poll.subject, run });
      return 0;
    } catch (error) {
      poll.fail(error);
      return ANSWER_MS;
    }
  };

  #waitTime(): ViewCall['left'] {
    let left: ViewCall['left'] | undefined;
    // Most runs never ask, and reading the clock costs a good part of a quick one.
    return () => (left ??= timeLeft(this.#machine.shared.clock, { timeoutMs: READER_WAIT_MS }))();
  }

  /** The poll has passed its barrier, so the view runs at once, and the queue can measure it. */
  #runOnNode(poll: Poll, call: ViewCall): number | Promise<number> {
    const { group, replica, shared, views } = this.#machine;
    if (group.executor.isAtRest(replica.smId)) {
      const hashes: number[] = [];
      this.viewHint = (value) => collect(hashes, value);
      try {
        const reply = views.readAtOnce(call) as Reply | undefined;
        return reply === undefined
          ? this.#run(poll, call, hashes)
          : this.#ran(poll, replica.changes, reply, hashes);
      } finally {
        this.viewHint = undefined;
      }
    }
    this.#waiting.add(poll);
    if (this.heapIndex < 0) shared.deadlines.set(this, shared.clock.monotonicMs() + RETRY_MS);
    return 0;
  }

  /** The wait for a reader is no work, so the queue gets that time back. */
  async #runInReader(poll: Poll, call: ViewCall): Promise<number> {
    const { clock } = this.#machine.shared;
    const beganMs = clock.monotonicMs();
    const budget = { leftMs: READER_RUN_MS };
    const laterMs = await this.#run(poll, { budget, ...call }, []);
    return laterMs + (READER_RUN_MS - budget.leftMs) - (clock.monotonicMs() - beganMs);
  }

  readonly #now = (query: ViewQuery): Reply => {
    const { group, replica } = this.#machine;
    group.viewed();
    return replica.view(group.groupIdx, query);
  };

  async #run(poll: Poll, call: ViewCall, hashes: number[]): Promise<number> {
    const { replica, views } = this.#machine;
    const { changes } = replica;
    poll.isRunning = true;
    try {
      return this.#ran(poll, changes, (await views.read(call)).result as Reply, hashes);
    } catch (thrown) {
      const error = explained(thrown, call);
      // The watcher has asked again meanwhile, and must not start the same run.
      if (poll.isOver && error instanceof GaiosError && OF_THE_VIEW.has(error.code))
        this.#results.addFailure(poll.parts.keys, changes, error);
      poll.fail(error);
      return ANSWER_MS;
    }
  }

  #ran(poll: Poll, changes: number, reply: Reply, hashes: number[]): number {
    poll.isRunning = false;
    // Another version is in force, whose schema has to check the argument.
    if (reply.status === 'early') return this.#askAgain(poll);
    poll.unansweredAttempts = 0;
    const result = this.#results.add(poll.parts.keys, changes, reply);
    if (reply.isPublic !== true) collect(hashes, poll.subject);
    this.hints.ran(result.view, changes, hashes);
    return this.#offer(poll, result);
  }

  #offer(poll: Poll, { tag, reply, changes, view }: Result): number {
    const { replica } = this.#machine;
    if (poll.isOver) return 0;
    if (tag !== poll.parts.seen) {
      this.#machine.checkBound();
      poll.succeed({ cursor: tag, reply });
      return ANSWER_MS;
    }
    poll.follow(view);
    if (changes === replica.changes) this.#waiting.add(poll);
    else {
      poll.floor = replica.changes;
      this.#enqueue(poll);
    }
    return 0;
  }

  #askAgain(poll: Poll): number {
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
