/**
 * The proposals of one group that callers on this node wait for: admission, deadlines, abort signals, and the outcome
 * of each (docs/requests.md, "What becomes of a proposal"). There is one promise per call. All calls share a single
 * entry in the node's deadlines, since nearly all of them end long before their timeout.
 */

import {
  GaiosError,
  PROPOSAL_OVERHEAD_BYTES,
  errorCodes,
  type Clock,
  type ErrorCode,
  type Outcome,
  type SMCtx,
} from '@gaios/sm-base';
import { tooLate } from '@gaios/sm-base/internal';
import { appended, NONE, indexOfSeq, type ChosenInstance, type ProposalRequest } from '@gaios/core';
import type { ProposeOptions, ProposeResult } from '../api/types.ts';
import type { Confirmation } from './confirmation.ts';
import type { ByteBudget } from '../util/byte-budget.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';
import { withoutEnded } from '../util/lists.ts';
import type { Skip, WaitingProposals } from '../execution/types.ts';
import type { Driver } from '../driver/driver.ts';
import type { GuardedReplica } from '../driver/guarded-replica.ts';
import type { GroupView } from './group-view.ts';
import type { WhyNoLeader } from './no-leader.ts';
import type { Overload } from './overload.ts';
import type { ProposalGate } from './proposal-gate.ts';
import { ChosenTimes, type SlowProposals, type Timeline } from './slow-proposals.ts';
import type { Telemetry } from '../api/telemetry.ts';

export interface ProposalLimits {
  timeoutMs: number;
  maxPending: number;
  readonly pendingBytesMax: number;
  readonly maxWaitingForRoom: number;
  readonly batchDelayMs: number;
}

export interface ProposalsParts {
  readonly group: Pick<GroupView, 'groupIdx' | 'view' | 'executor' | 'leadership' | 'whyNoLeader' | 'stall'>;
  readonly replica: Pick<GuardedReplica, 'propose' | 'giveUp' | 'isQueued'>;
  readonly driver: Pick<Driver, 'begin' | 'nowMs'>;
  readonly gate: ProposalGate;
  readonly budget: ByteBudget;
  readonly limits: ProposalLimits;
  readonly deadlines: Deadlines;
  readonly overload: Overload;
  readonly telemetry: Telemetry;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Undefined: calls are not timed. */
  readonly slowProposals: SlowProposals | undefined;
}

/** One call of `propose` or `batchPropose`. */
export class PendingProposal {
  /** 0: the call waits for room or at the gate, and was not passed to the replica yet. */
  firstSeq = 0;
  /** When it left the queue, if calls are timed. */
  sentMs = Infinity;
  /** How many of its proposals have not ended; 0: the call has ended. */
  left: number;
  readonly requests: readonly ProposalRequest[];
  readonly contexts: readonly (SMCtx | undefined)[];
  /** For `batchPropose`. */
  readonly results: ProposeResult[] | undefined;
  readonly bytes: number;
  readonly dueMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly confirmation: Confirmation | undefined;
  readonly isBackground: boolean;
  readonly isOwnWork: boolean;
  readonly waitsForRoom: boolean;
  /** It has `ifMasterVersion`, so it would fail if a later handover overtook it. */
  readonly isFenced: boolean;
  resolve!: (results: unknown) => void;
  reject!: (error: GaiosError) => void;
  readonly #owner: Proposals;

  constructor(owner: Proposals, call: ProposeCall, nowMs: number, timeoutMs: number) {
    this.#owner = owner;
    this.results = call.single ? undefined : [];
    this.requests = call.requests;
    this.contexts = call.contexts;
    this.left = call.requests.length;
    let bytes = 0;
    for (const { payload } of call.requests) bytes += payload.length + PROPOSAL_OVERHEAD_BYTES;
    this.bytes = bytes;
    this.dueMs = nowMs + timeoutMs;
    this.timeoutMs = timeoutMs;
    this.signal = call.options.signal;
    this.confirmation = call.confirmation;
    this.isBackground = call.isBackground === true;
    this.isOwnWork = call.isOwnWork === true;
    this.waitsForRoom = call.options.waitForRoom === true;
    this.isFenced = call.options.ifMasterVersion !== undefined;
  }

  waitsFor(seq: number): boolean {
    return this.left > 0 && this.results?.[seq - this.firstSeq] === undefined;
  }

  waitedMs(nowMs: number): number {
    return nowMs - this.dueMs + this.timeoutMs;
  }

  /** For AbortSignal. */
  handleEvent(): void {
    this.#owner.abort(this);
  }
}

export interface ProposeCall {
  readonly requests: readonly ProposalRequest[];
  readonly contexts: readonly (SMCtx | undefined)[];
  /** Resolves with the one result instead of a list. */
  readonly single: boolean;
  readonly options: ProposeOptions;
  /** For calls with `confirm`: collects the results of the other nodes. */
  readonly confirmation?: Confirmation;
  /**
   * An internal proposal that tells the other nodes something. Neither `close` nor the end of the group waits for it.
   */
  readonly isBackground?: boolean;
  /** Gaios needs it for its own work, which must go on under overload. */
  readonly isOwnWork?: boolean;
}

export class Proposals implements Due, WaitingProposals {
  /** When the first call may time out. */
  dueMs = Infinity;
  heapIndex = -1;
  /** For tracing: hears where each call that was executed has waited. It must not throw. */
  onExecuted: ((result: unknown, timeline: Timeline) => void) | undefined;
  readonly #parts: ProposalsParts;
  /** The calls that were passed to the replica, by seq. Some of them have ended (util/lists.ts). */
  #handed: readonly PendingProposal[] = NONE;
  /** The calls that have room, and wait at the gate. Some of them have ended. */
  #gated: PendingProposal[] = [];
  #pending = 0;
  readonly #waiting = new Set<PendingProposal>();
  /** Calls with `waitForRoom` that would time out in the log. They time out here, without being executed. */
  #late: Set<PendingProposal> | undefined;
  #count = 0;
  /** Calls with `isBackground`, which nobody waits for. */
  #background = 0;
  #bytes = 0;
  #ended = false;
  #chosenTimes: ChosenTimes | undefined;
  /** The `firstSeq` of the last call that has left the queue. Calls leave it in order. */
  #sentSeq = 0;

  constructor(parts: ProposalsParts) {
    this.#parts = parts;
  }

  /** Proposals (not calls) that have got room and have not ended. */
  get pending(): number {
    return this.#pending;
  }

  /** Calls that have not ended, including those that wait for room. */
  get calls(): number {
    return this.#count + this.#withoutRoom - this.#background;
  }

  /** Proposes one value for Gaios's own work, without an `SMCtx`. */
  propose<R>(
    request: ProposalRequest,
    options: ProposeOptions,
    isBackground = false,
  ): Promise<ProposeResult<R>> {
    const call = {
      requests: [request],
      contexts: NONE,
      single: true,
      options,
      isBackground,
      isOwnWork: true,
    };
    return this.start(call) as Promise<ProposeResult<R>>;
  }

  /** Resolves with one `ProposeResult` if `call.single`, else with `ProposeResult[]`. */
  start(call: ProposeCall): Promise<unknown> {
    const { limits } = this.#parts;
    const { signal, timeoutMs = limits.timeoutMs } = call.options;
    const nowMs = this.#turnMs();
    if (signal?.aborted === true)
      return this.#refuse(this.#error('ABORTED', 'not-executed', { cause: signal.reason }));
    const pending = new PendingProposal(this, call, nowMs, timeoutMs);
    const excessiveMs = this.#excessiveMs(pending, nowMs);
    const hasRoom = excessiveMs === 0 && this.#waiting.size === 0 && this.#hasRoom(pending);
    if (!hasRoom && (!pending.waitsForRoom || this.#withoutRoom >= limits.maxWaitingForRoom))
      return this.#overloaded(pending, excessiveMs);
    const promise = new Promise<unknown>((resolve, reject) => {
      pending.resolve = resolve;
      pending.reject = reject;
    });
    if (pending.isBackground) this.#background++;
    if (this.heapIndex < 0 || pending.dueMs < this.dueMs) this.#parts.deadlines.set(this, pending.dueMs);
    signal?.addEventListener('abort', pending, { once: true });
    if (hasRoom) this.#admit(pending);
    else if (excessiveMs > 0) (this.#late ??= new Set()).add(pending);
    else this.#waiting.add(pending);
    return promise;
  }

  /** All proposals that have not ended, by seq. */
  waiting(): readonly (readonly [seq: number, request: ProposalRequest])[] {
    return this.#handed.flatMap((pending) =>
      pending.requests
        .map((request, index) => [pending.firstSeq + index, request] as const)
        .filter(([seq]) => pending.waitsFor(seq)),
    );
  }

  /** The proposer's own object for `execute`. */
  contextOf(seq: number): SMCtx | undefined {
    const pending = this.#find(seq);
    return pending?.contexts[seq - pending.firstSeq];
  }

  /** Undefined if the call has ended. */
  confirmationOf(seq: number): Confirmation | undefined {
    return this.#find(seq)?.confirmation;
  }

  /** Called at the end of a turn. Notes which calls have left the queue. Without a leader, they wait for a quorum. */
  turned(): void {
    if (!this.#isTiming) return;
    const { replica, group, driver } = this.#parts;
    const handed = this.#handed;
    for (let at = indexAfter(handed, this.#sentSeq); at < handed.length; at++) {
      const pending = handed[at]!;
      if (replica.isQueued(pending.firstSeq) && group.leadership.isKnown) return;
      pending.sentMs = driver.nowMs;
      this.#sentSeq = pending.firstSeq;
    }
  }

  /** These instances can be executed now. */
  chosen(instances: readonly ChosenInstance[]): void {
    const { group, clock, gate, overload } = this.#parts;
    gate.chosen(group.groupIdx);
    overload.all.chosen(instances, group.executor, this.#turnMs());
    if (!this.#isTiming) return;
    this.#chosenTimes ??= new ChosenTimes();
    this.#chosenTimes.chosen(
      instances.at(-1)?.instanceId ?? 0,
      clock.monotonicMs(),
      group.executor.executedUpTo,
    );
  }

  /** This process's proposal `seq` was executed. */
  executed(seq: number, instanceId: number, batchIndex: number, result: unknown): void {
    this.#parts.overload.own.served(seq, this.#turnMs());
    const pending = this.#find(seq);
    if (pending === undefined) return;
    const index = seq - pending.firstSeq;
    const context = pending.contexts[index];
    if (context !== undefined) handBack(context, result);
    const own: ProposeResult = { instanceId, batchIndex, result };
    if (pending.results !== undefined) pending.results[index] = own;
    this.#pending--;
    if (--pending.left > 0) return;
    this.#measure(pending, 'ok');
    this.onExecuted?.(result, this.#timelineOf(pending, this.#parts.clock.monotonicMs()));
    this.#end(pending);
    pending.resolve(pending.results ?? own);
    this.#admitWaiting();
  }

  /** This process's proposal `seq` is in the log and is not executed there. */
  skipped(seq: number, why: Skip): void {
    this.#parts.overload.own.served(seq, this.#turnMs());
    const pending = this.#find(seq);
    if (pending === undefined) return;
    // The call still waits, so its seq was not given up. Its row is ahead because a checkpoint was installed: the
    // proposal was executed, and the result is lost.
    if (why === 'repeat') this.#fail(pending, 'RESULT_LOST', 'executed');
    else if (why === 'covered') this.#fail(pending, 'OUTCOME_UNKNOWN', 'unknown');
    else if (why === 'expired') this.#fail(pending, 'REQUEST_EXPIRED', 'unknown');
    else if (why === 'reused') this.#fail(pending, 'REQUEST_ID_REUSED', 'not-executed');
    else if (why === 'master-changed') this.#fail(pending, 'MASTER_CHANGED', 'not-executed');
    else if (why === 'unbound') this.#unbound(pending);
    else this.#fail(pending, 'NOT_EXECUTED', 'not-executed');
  }

  /** This node has executed the change that took the binding from its disk. No leader serves the calls that are left. */
  bindingLost(): void {
    // Ending a call admits those that wait for room.
    while (this.#count > 0) for (const pending of this.#admitted()) this.#unbound(pending);
  }

  onDue(nowMs: number): void {
    let nextMs = Infinity;
    for (const pending of [...(this.#late ?? NONE), ...this.#waiting, ...this.#admitted()]) {
      if (pending.dueMs <= nowMs) this.#expire(pending);
      else nextMs = Math.min(nextMs, pending.dueMs);
    }
    this.#parts.deadlines.set(this, nextMs);
  }

  /** @internal */
  abort(pending: PendingProposal): void {
    const nowMs = this.#turnMs();
    this.#parts.overload.own.left(pending.waitedMs(nowMs), nowMs);
    this.#giveUp(pending, 'ABORTED', {}, pending.signal?.reason);
  }

  /** Ends every call, because the node closes or the group has stopped. */
  endAll(code: ErrorCode, cause?: unknown): void {
    this.#ended = true;
    for (const pending of [...(this.#late ?? NONE), ...this.#waiting]) this.#giveUp(pending, code, {}, cause);
    for (const pending of this.#admitted()) this.#giveUp(pending, code, {}, cause);
    this.#parts.deadlines.remove(this);
  }

  /** Called when `maxPending` has changed. */
  roomChanged(): void {
    this.#admitWaiting();
  }

  /** The time at which this turn began. One clock reading serves everything that is called and executed in it. */
  #turnMs(): number {
    const { driver } = this.#parts;
    driver.begin();
    return driver.nowMs;
  }

  get #withoutRoom(): number {
    return this.#waiting.size + (this.#late?.size ?? 0);
  }

  #excessiveMs(pending: PendingProposal, nowMs: number): number {
    const { overload, group } = this.#parts;
    return pending.isOwnWork ? 0 : overload.excessiveMs(pending, group.executor, nowMs);
  }

  #hasRoom(pending: PendingProposal): boolean {
    const { maxPending, pendingBytesMax } = this.#parts.limits;
    if (this.#count === 0) return true;
    const count = this.#pending + pending.requests.length;
    return (
      count <= maxPending && this.#bytes + pending.bytes <= pendingBytesMax && !this.#parts.budget.isUsedUp
    );
  }

  #admit(pending: PendingProposal): void {
    const { gate, limits } = this.#parts;
    this.#count++;
    this.#bytes += pending.bytes;
    this.#parts.budget.used += pending.bytes;
    this.#pending += pending.left;
    // With a delay, the group gathers its own batches, and shares no messages.
    const waits = gate.isClosed && !pending.isFenced && limits.batchDelayMs === 0;
    if (!waits && this.#gated.length === 0) return this.#hand(pending);
    this.#gated.push(pending);
    if (!waits) this.#handGated();
    else if (this.#gated.length === 1) gate.wait(this.#handGated);
  }

  readonly #handGated = (): void => {
    // The list stays until all are handed, so that a call which is admitted meanwhile comes behind them.
    for (const pending of this.#gated) if (isGated(pending)) this.#hand(pending);
    this.#gated = [];
  };

  #hand(pending: PendingProposal): void {
    const { replica, group, gate, limits, overload, driver } = this.#parts;
    const firstSeq = replica.propose(pending.requests);
    if (firstSeq === 0) return this.#stopped(pending);
    pending.firstSeq = firstSeq;
    overload.own.add(driver.nowMs, pending.requests.length);
    this.#handed = appended(this.#handed, pending);
    if (limits.batchDelayMs === 0) gate.proposed(group.groupIdx);
  }

  /** If the replica broke at this call, `endAll` may have ended it already. */
  #stopped(pending: PendingProposal): void {
    if (isLive(pending)) this.#giveUp(pending, 'GROUP_STOPPED', {});
  }

  /** The calls that have got room, and have not ended. */
  #admitted(): PendingProposal[] {
    return [...this.#handed.filter(isLive), ...this.#gated.filter(isGated)];
  }

  #find(seq: number): PendingProposal | undefined {
    const at = indexOfSeq(this.#handed, seq);
    const pending = at < 0 ? undefined : this.#handed[at];
    return pending?.waitsFor(seq) === true ? pending : undefined;
  }

  /** Admits calls in order of arrival. A call that is too large for now holds up those behind it. */
  #admitWaiting(): void {
    if (this.#waiting.size === 0 || this.#ended) return;
    for (const pending of this.#waiting) {
      if (!this.#hasRoom(pending)) return;
      this.#waiting.delete(pending);
      if (this.#excessiveMs(pending, this.#turnMs()) === 0) this.#admit(pending);
      else (this.#late ??= new Set()).add(pending);
    }
  }

  #unbound(pending: PendingProposal): void {
    // Except in group 0, the disk may be readmitted, and a copy that is still under way would then be executed.
    const mayRun = this.#verdict(pending) !== 'never-sent' && this.#parts.group.groupIdx !== 0;
    this.#fail(pending, 'NOT_A_MEMBER', mayRun ? 'unknown' : 'not-executed');
  }

  #expire(pending: PendingProposal): void {
    const { group } = this.#parts;
    const facts = { timeoutMs: pending.timeoutMs };
    this.#giveUp(
      pending,
      'TIMEOUT',
      facts,
      group.stall,
      group.leadership.isKnown ? undefined : group.whyNoLeader,
    );
  }

  #giveUp(
    pending: PendingProposal,
    code: ErrorCode,
    facts: Readonly<Record<string, unknown>>,
    cause?: unknown,
    whyNoLeader?: WhyNoLeader,
  ): void {
    if (this.#verdict(pending) !== 'never-sent')
      return this.#fail(pending, code, 'unknown', { facts, cause });
    this.#parts.overload.own.dropped(pending.firstSeq);
    if (whyNoLeader === undefined) this.#fail(pending, code, 'not-executed', { facts, cause });
    else {
      const { detail } = whyNoLeader;
      const more = { detail, facts: { ...facts, ...whyNoLeader.facts } };
      this.#fail(pending, whyNoLeader.code, 'not-executed', more);
    }
  }

  #verdict(pending: PendingProposal): 'never-sent' | 'sent' | 'settled' {
    if (pending.firstSeq === 0) return 'never-sent';
    return this.#parts.replica.giveUp(pending.firstSeq);
  }

  #fail(pending: PendingProposal, code: ErrorCode, outcome: Outcome, more: ErrorDetails = {}): void {
    this.#end(pending);
    this.#measure(pending, code);
    pending.reject(this.#error(code, outcome, more));
    this.#admitWaiting();
  }

  #measure(pending: PendingProposal, end: 'ok' | ErrorCode): void {
    const { slowProposals, telemetry, clock, group } = this.#parts;
    if (slowProposals === undefined) return;
    // The time of the turn would leave out the execution itself.
    const endMs = clock.monotonicMs();
    const waitedMs = pending.waitedMs(endMs);
    telemetry.count('gaios_proposals_total', 1, { end });
    if (end === 'ok') {
      telemetry.observe('gaios_propose_seconds', waitedMs / 1000);
      telemetry.observe('gaios_propose_ms', waitedMs);
    }
    if (!slowProposals.isSlow(waitedMs)) return;
    const facts = { groupIdx: group.groupIdx, leader: group.view.leader, end };
    slowProposals.report(this.#timelineOf(pending, endMs), facts);
  }

  get #isTiming(): boolean {
    return this.#count > 0 && (this.#parts.slowProposals !== undefined || this.onExecuted !== undefined);
  }

  #timelineOf(pending: PendingProposal, endMs: number): Timeline {
    const sentMs = Math.min(pending.sentMs, endMs);
    const chosenMs = this.#chosenTimes?.since(sentMs, this.#parts.group.executor.executedUpTo) ?? endMs;
    return { startMs: endMs - pending.waitedMs(endMs), sentMs, chosenMs, endMs };
  }

  #end(pending: PendingProposal): void {
    pending.signal?.removeEventListener('abort', pending);
    if (pending.isBackground) this.#background--;
    if (this.#waiting.size > 0 && this.#waiting.delete(pending)) return;
    if (pending.firstSeq === 0 && this.#late?.delete(pending) === true) return;
    this.#count--;
    this.#bytes -= pending.bytes;
    this.#parts.budget.used -= pending.bytes;
    this.#pending -= pending.left;
    pending.left = 0;
    this.#handed = withoutEnded(this.#handed, this.#count, isLive);
  }

  #overloaded({ left }: PendingProposal, excessiveMs: number): Promise<never> {
    const { telemetry, group } = this.#parts;
    const facts = { groupIdx: group.groupIdx, ...this.#loadFacts() };
    telemetry.count('gaios_overload_refusals_total', left, { place: 'proposals' });
    return this.#refuse(
      excessiveMs > 0 ? tooLate(excessiveMs, facts) : this.#error('OVERLOADED', 'not-executed', { facts }),
    );
  }

  #refuse(error: GaiosError): Promise<never> {
    this.#parts.telemetry.count('gaios_proposals_total', 1, { end: error.code });
    return Promise.reject(error);
  }

  #error(code: ErrorCode, outcome: Outcome, { detail, facts, cause }: ErrorDetails): GaiosError {
    const { groupIdx } = this.#parts.group;
    // The message includes the cause, for readers who see nothing but the message.
    const withCause = cause instanceof GaiosError ? `${errorCodes[code]}: ${cause.message}` : undefined;
    return new GaiosError(code, detail ?? withCause, { facts: { groupIdx, ...facts }, outcome, cause });
  }

  #loadFacts(): Record<string, unknown> {
    const { maxPending, pendingBytesMax } = this.#parts.limits;
    const { ratePercent } = this.#parts.overload;
    return { pending: this.#pending, maxPending, pendingBytes: this.#bytes, pendingBytesMax, ratePercent };
  }
}

/**
 * The promise delivers the result as well. If the caller's object cannot take it, for example because it is frozen, the
 * group must not stop for that.
 */
const handBack = (context: SMCtx, result: unknown): void => {
  try {
    context.result = result;
  } catch {
    // The object stays without a result.
  }
};

const isLive = ({ left }: PendingProposal): boolean => left > 0;

const isGated = (pending: PendingProposal): boolean => isLive(pending) && pending.firstSeq === 0;

/** The index of the first call that begins after this seq. */
const indexAfter = (calls: readonly PendingProposal[], seq: number): number => {
  let low = 0;
  for (let high = calls.length; low < high;) {
    const at = (low + high) >> 1;
    if (calls[at]!.firstSeq > seq) high = at;
    else low = at + 1;
  }
  return low;
};

interface ErrorDetails {
  readonly detail?: string;
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly cause?: unknown;
}
