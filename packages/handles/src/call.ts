/** One call of a command or view, from its start to its end, over all attempts. */

import type { Conditions } from '@gaios/sm-base/internal';
import { decodeValue } from '@gaios/codec';
import {
  errorCodes,
  GaiosError,
  printable,
  type Clock,
  type ErrorCode,
  type SlotPlace,
  type Timer,
} from '@gaios/sm-base';
import type { Consistency } from '@gaios/sm-base/internal';
import { Rejection } from './protocol/rejection.ts';
import type {
  AttemptOptions,
  FailureCause,
  MachineRequest,
  MachineTarget,
  Reply,
  Sequence,
} from './protocol/service.ts';
import { CallError, RejectionError } from './errors.ts';
import type { WatchingCallers } from './own-commands.ts';
import type { Seen } from './seen.ts';
import type { Signals } from './signals.ts';

export type CallerClock = Pick<Clock, 'monotonicMs' | 'setTimer'>;

const BACKOFF_MAX_MS = 250;

/** The wait before an attempt that follows `failures` failed ones, ms. It doubles, since thousands of watchers fail together. */
export const watcherBackoffMs = (failures: number): number => Math.min(BACKOFF_MAX_MS, 2 ** (failures + 1));

/** The same for a call. It grows slowly from 20 ms on, since it adds to a failover. */
export const backoffMs = (failures: number): number =>
  Math.min(watcherBackoffMs(failures), Math.round(16 * 1.1 ** failures));

const BARRIER_MS = 1_000;
const BARRIER_MAX_MS = 8_000;

/** How long a watcher gives a node to make sure that it is not cut off. It doubles with each failure, for slow networks. */
export const barrierMs = (failures: number): number => Math.min(BARRIER_MAX_MS, BARRIER_MS * 2 ** failures);

/** Is told what becomes of the calls that name a place, and sends them again if their slot is elsewhere. */
export interface SlotFollower {
  began(call: Call): void;
  ended(call: Call): void;
  /** The group has replied to some call. */
  answered(): void;
  /** The call has had no answer for a while. */
  waits(call: Call): void;
  /** The group has refused the place. The result takes the place of the call's. */
  moved(call: Call): Promise<unknown>;
  /** The call has failed, and was not executed. Undefined: the error stands, wherever the slot is. */
  failed(call: Call, error: unknown): Promise<unknown> | undefined;
}

/** The answer to a read that has named further slots: the encoded result for each slot that the group has read. */
export class ScannedSlots {
  readonly results: readonly (readonly [slot: number, result: Uint8Array])[];

  constructor(value: Uint8Array) {
    this.results = decodeValue(value) as ScannedSlots['results'];
  }
}

export class Call {
  isOver = false;
  /** A copy was sent, and it is not known that it will never be executed. */
  isUnaccounted = false;
  timeoutMs: number;
  /** A per-call signal that aborts when the user's signal does. */
  signal: AbortSignal | undefined;
  readonly name: string;
  parameters: readonly unknown[] = [];
  argument!: Uint8Array;
  /** The encoded `Caller` for whom a node acts. */
  caller: Uint8Array | undefined;
  idempotencyKey: string | undefined;
  minVersion: number | undefined;
  conditions: Conditions | undefined;
  place: SlotPlace | undefined;
  follower: SlotFollower | undefined;
  /** Its neighbours among the unfinished calls that have a follower. */
  older: Call | undefined;
  newer: Call | undefined;
  openSlots: Uint8Array | undefined;
  key: string | undefined;
  traceparent: string | undefined;
  consistency: Consistency | undefined;
  /** That of its group, and the `covers` for its answer. */
  seen: Seen | undefined;
  covers = 0;
  /** It was made by a performer of this node. */
  isOfPerformer = false;
  /** Only of a command: the live views that must hear when it returns. */
  watching: WatchingCallers | undefined;
  /** Its caller has named no timeout, so only its signal may tell how long it waits. */
  mayLeave = false;
  /** Its place among its caller's calls to its group, from 1. */
  position = 0;
  /** The `CallerOrder` that has given it its position. */
  order: { readonly failure: unknown; leaving: number; changed(): void } | undefined;
  /** Only of a view that `order` holds back: sends the view. */
  release: (() => void) | undefined;
  /** Only of a command: its number in its session, and whom to tell if it ends with the outcome `unknown`. */
  number = 0;
  onUnknown: ((call: Call) => void) | undefined;
  /** Set while it waits for its turn. */
  queue: { timedOut(call: Call): void } | undefined;
  /** When its last attempt began, and how many its queue had under way then. */
  enteredMs = 0;
  count = 0;
  readonly promise: Promise<unknown>;
  readonly startMs: number;
  readonly #clock: CallerClock;
  readonly #ended: () => void;
  #resolve!: (result: unknown) => void;
  #reject!: (error: CallError | RejectionError) => void;
  #failure: unknown;
  #failedMs = -Infinity;
  /** Set while the call waits. */
  #timer: Timer | undefined;
  #onGivenUp: (() => void) | undefined;
  #unfollow: (() => void) | undefined;
  /** It counts in `leaving` of its order. */
  #isLeaving = false;

  constructor(name: string, clock: CallerClock, timeoutMs: number, ended: () => void) {
    this.name = name;
    this.#clock = clock;
    this.startMs = clock.monotonicMs();
    this.timeoutMs = timeoutMs;
    this.#ended = ended;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  get leftMs(): number {
    return Math.ceil(this.startMs + this.timeoutMs - this.#clock.monotonicMs());
  }

  /** Why the last attempt failed, to explain a timeout. An attempt that began just before the deadline explains nothing. */
  set failure(error: unknown) {
    const nowMs = this.#clock.monotonicMs();
    const isTimeout = error instanceof GaiosError && error.code === 'TIMEOUT';
    if (!isTimeout || nowMs - this.#failedMs > 2 * BACKOFF_MAX_MS) this.#failure = error;
    this.#failedMs = nowMs;
  }

  /** Not while the call waits. */
  follow(signal: AbortSignal | undefined, signals: Signals): void {
    this.#unfollow?.();
    this.signal = undefined;
    if (signal === undefined) return;
    const controller = new AbortController();
    this.signal = controller.signal;
    const abort = (reason: unknown): void => {
      controller.abort(reason);
      if (this.isOver || this.number === 0 || this.order === undefined) return;
      this.#isLeaving = true;
      this.order.leaving++;
    };
    this.#unfollow = signals.follow(signal, { abort });
  }

  /**
   * Ends the call at its deadline or signal, and then calls `onGivenUp`. During an attempt the service does that
   * instead, since only it knows the outcome.
   */
  wait(onGivenUp?: () => void): void {
    this.#onGivenUp = onGivenUp;
    if (this.isOver || this.#timer !== undefined) return;
    if (this.signal?.aborted === true) return this.handleEvent();
    const timer = this.#clock.setTimer(Math.max(0, this.leftMs), () => {
      // A clock may have queued the callback before it was cancelled, and an attempt may be under way by now.
      if (this.#timer === timer) this.timeOut();
    });
    this.#timer = timer;
    this.signal?.addEventListener('abort', this);
  }

  stopWaiting(): void {
    this.#onGivenUp = undefined;
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#timer = undefined;
    this.signal?.removeEventListener('abort', this);
  }

  /** The request for an attempt of a command. */
  command(
    { groupIdx, smId }: MachineTarget,
    sequence: Sequence | undefined,
    isUrgent: true | undefined,
  ): MachineRequest<'command'> {
    const request = {
      kind: 'command',
      groupIdx,
      smId,
      name: this.name,
      argument: this.argument,
      sequence,
      caller: this.caller,
      idempotencyKey: this.idempotencyKey,
      minVersion: this.minVersion,
      place: this.place,
      isOfPerformer: this.isOfPerformer,
      isUrgent,
      mayLeave: this.mayLeave || undefined,
      key: this.key,
      traceparent: this.traceparent,
    } as const;
    return this.conditions === undefined ? request : { ...request, ...this.conditions };
  }

  attempt(): AttemptOptions {
    this.stopWaiting();
    return { timeoutMs: Math.max(1, this.leftMs), signal: this.signal };
  }

  timeOut(): void {
    this.queue?.timedOut(this);
    if (!this.isOver) this.#giveUp(this.#timeout());
  }

  /** For AbortSignal. */
  handleEvent(): void {
    this.#giveUp(new GaiosError('ABORTED', undefined, { cause: this.signal?.reason }));
  }

  /** A recorded reply settles the call, whatever happened to its other attempts. */
  answer({ status, value, cause, position }: Reply): void {
    this.seen?.note(position, this.covers);
    this.follower?.answered();
    if (status === 'moved' && this.follower !== undefined) {
      if (this.#end()) this.#resolve(this.follower.moved(this));
      return;
    }
    try {
      const result = resultOrThrown(this.name, status, value, cause);
      if (!this.#end()) return;
      const own = this.watching?.find(this.caller);
      if (own === undefined) this.#resolve(result);
      else own.pass(() => this.#resolve(result));
    } catch (error) {
      const isKnown = error instanceof CallError || error instanceof RejectionError;
      if (this.#end()) this.#reject(isKnown ? error : new CallError(error, 'unknown'));
    }
  }

  fail(error: unknown): void {
    if (this.isOver) return;
    const elsewhere = this.isUnaccounted ? undefined : this.follower?.failed(this, error);
    if (elsewhere !== undefined && this.#end()) return this.#resolve(elsewhere);
    const hasRun = error instanceof GaiosError && error.outcome === 'executed';
    if (hasRun && this.conditions?.confirm !== undefined)
      return this.refuse(new CallError(error, 'executed'));
    this.refuse(new CallError(error, this.isUnaccounted ? 'unknown' : 'not-executed'));
    if (this.isUnaccounted) this.onUnknown?.(this);
  }

  /** Ends the call with the result of another one, unless it is a command that is under way or may have run. */
  replaceIfHarmless(other: () => Promise<unknown>): void {
    const isUnderWay = this.number > 0 && this.#timer === undefined;
    const onGivenUp = this.#onGivenUp;
    if (this.isUnaccounted || isUnderWay || !this.#end()) return;
    this.#resolve(other());
    onGivenUp?.();
  }

  /** Fails the call with an error that others may share. */
  refuse(error: CallError): void {
    if (this.#end()) this.#reject(error);
  }

  #giveUp(error: GaiosError): void {
    const onGivenUp = this.#onGivenUp;
    this.fail(error);
    onGivenUp?.();
  }

  #timeout(): GaiosError {
    const { timeoutMs } = this;
    const cause = this.#failure ?? this.order?.failure;
    if (!(cause instanceof GaiosError)) return new GaiosError('TIMEOUT', undefined, { facts: { timeoutMs } });
    if (cause.code === 'NO_QUORUM' || cause.code === 'UNAVAILABLE') return cause;
    const detail = cause.code === 'TIMEOUT' ? cause.message : `${errorCodes.TIMEOUT}: ${cause.message}`;
    return new GaiosError('TIMEOUT', detail, { facts: { ...cause.facts, timeoutMs }, cause });
  }

  #end(): boolean {
    if (this.isOver) return false;
    this.isOver = true;
    this.stopWaiting();
    this.#unfollow?.();
    this.follower?.ended(this);
    if (this.#isLeaving && this.order !== undefined) this.order.leaving--;
    this.order?.changed();
    this.#ended();
    return true;
  }
}

/**
 * What a call resolves with.
 * @throws CallError RESULT_LOST, BACKLOG_FULL, COMMAND_FAILED; GaiosError for a reply that is none of the recorded ones
 */
export const resultOf = (
  name: string,
  status: Reply['status'],
  value: Uint8Array,
  cause?: FailureCause,
): unknown => {
  if (status === 'result') return decodeValue(value);
  if (status === 'scanned') return new ScannedSlots(value);
  if (status === 'rejected') return new Rejection(...(decodeValue(value) as [string, unknown]));
  if (status === 'moved') throw new CallError(new GaiosError('SLOT_MOVED'), 'not-executed');
  if (status === 'backlog-full') throw new CallError(new GaiosError('BACKLOG_FULL'), 'not-executed');
  if (status === 'failed') throw new CallError(failureOf(value, cause), 'not-executed');
  if (status !== 'lost')
    throw new GaiosError(
      'OUTCOME_UNKNOWN',
      `the machine answered ${printable(name)} with the unexpected status ${status}`,
    );
  const [reason, path] = decodeValue(value) as [string, string];
  if (reason === 'PURGED') throw new CallError(purgedResult(name, path), 'executed');
  if (reason === 'FORGOTTEN') {
    const lost = 'the value was executed, but no replica that is up has its result; read the state instead';
    throw new CallError(new GaiosError('RESULT_LOST', lost, { facts: { name, reason } }), 'executed');
  }
  const why =
    reason === 'NOT_ENCODABLE'
      ? 'cannot be encoded: a result must be plain data, without any Error, function or other instance of a class'
      : 'is too large or too deep';
  const detail = `${printable(name)} was executed, but ${path} ${why}`;
  throw new CallError(new GaiosError('RESULT_LOST', detail, { facts: { name, reason, path } }), 'executed');
};

/** Like `resultOf`, for handles. @throws RejectionError if the handler has thrown its rejection */
export const resultOrThrown: typeof resultOf = (name, status, value, cause) => {
  if (status !== 'rejected') return resultOf(name, status, value, cause);
  const [code, details, isThrown] = decodeValue(value) as [string, unknown, true?];
  if (isThrown) throw new RejectionError(name, { code, details });
  return new Rejection(code, details);
};

const purgedResult = (name: string, rejection: string | undefined): GaiosError => {
  const what = rejection === undefined ? 'executed' : `rejected with ${printable(rejection)}`;
  const detail = `${printable(name)} was ${what} before, and a purge has erased its result`;
  const facts = { name, reason: 'PURGED', ...(rejection !== undefined && { rejection }) };
  return new GaiosError('RESULT_LOST', detail, { facts });
};

/** In development, the node adds the cause to the value, so that clients get it, too. */
const failureOf = (value: Uint8Array, given: FailureCause | undefined): GaiosError => {
  const [code, name, known = given] = decodeValue(value) as [ErrorCode, string, FailureCause?];
  if (code !== 'COMMAND_FAILED') return new GaiosError(code, undefined, { facts: { name } });
  const detail =
    known?.message ?? `the command ${name} failed and changed nothing; see the nodes' logs for the cause`;
  const cause = known && Object.assign(new Error(known.message), { stack: known.stack });
  return new GaiosError(code, detail, { facts: { name }, cause });
};
