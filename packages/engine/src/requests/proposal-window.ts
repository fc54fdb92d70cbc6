/**
 * The in-flight window of one group: this node's proposals that are in the log, or on their way to it, and are not executed
 * yet. They must be executed even if their callers have left, so the window holds only a fraction of a second of work
 * (docs/internals/subsystems.md, "Overload").
 *
 * Work is measured in *steps*. A step is one call of a machine, with one operation or a batch, and lasts from the end of the
 * step before it. The invariants:
 *
 * 1. Holding back must help. A proposal costs only its part of its own step. The round trip, the operations of other nodes,
 *    queries and the time in which the executor is idle cost nothing, since a smaller window would not shorten them.
 * 2. Holding back must not lower the rate. The window covers two round trips and three steps, however long a step takes. So
 *    the executor never runs dry, and batches that take the same time at any size keep growing.
 * 3. Whatever uses a limit also teaches it. Urgent calls and Gaios's own work are measured like all others.
 */

import {
  FEW_CALLS,
  GROWTH_MAX,
  INITIAL_WINDOW,
  KEPT_DELAYS,
  LoadShedder,
  type Waiter,
} from '@gaios/overload/internal';
import { InvariantViolation } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import { Queue } from '../util/queue.ts';
import { CallCosts, type LaneCost } from './call-costs.ts';
import type { QueuedCall, Lane } from './admission-queue.ts';

/** One step is being executed, and the next is ready. The third leaves room for batches to grow. */
const STEPS_MIN = 3;
/** Quick steps of one lane are timed together, at most this many, since reading the clock would add to their cost. */
const STRIDE_MAX = 16;
const QUICK_MS = 1;
/** A proposal with at most this many bytes ahead of it hardly queues on a link or a disk. */
const UNQUEUED_BYTES_MAX = 256 * 1024;

export type WindowLimits = Pick<Tuning, 'overloadIntervalMs' | 'windowInstances' | 'batchCount'>;

export type WindowCall = Waiter & Pick<QueuedCall, 'lane' | 'weight'>;

/** Nobody knows the cost of a call in advance. So the number of proposals in flight may grow only so fast, as in TCP. */
class SlowStart {
  entered = 0;
  executed = 0;
  limit = 0;
  /** From this time on, the limit is forgotten. */
  untilMs = -Infinity;
}

/** The proposals of one call, or of several calls in a row that differ in nothing else. */
interface InFlight extends Waiter {
  readonly laneCost: LaneCost;
  lastSeq: number;
  /** The number of users' calls in each proposal. */
  readonly weight: number;
  readonly enteredMs: number;
  /** Whether too little was ahead of the call to delay its being chosen. */
  readonly isUnqueued: boolean;
  readonly slowStart: SlowStart;
  /** The values of `slowStart.executed` and `#choosingMs` when the call entered. */
  readonly executedBefore: number;
  readonly choosingMs: number;
}

export class ProposalWindow {
  readonly shedder: LoadShedder;
  /** How many steps have ended since the last that was timed. */
  skippedSteps = 0;
  readonly #limits: WindowLimits;
  /** For a proposal that is being executed: when it was chosen. */
  readonly #chosenMs: (enteredMs: number) => number | undefined;
  readonly #costs = new CallCosts();
  readonly #calls = new Queue<InFlight>();
  #lastSeq = 0;
  #executedSeq = 0;
  #givenUpSeq = 0;
  /** Whether a proposal was executed since the window was last empty. */
  #isFlowing = false;
  /** How long a proposal took to be chosen, without queueing, and when that proposal had entered. */
  #choosingMs = 0;
  #sampledMs = -Infinity;
  /** The lesser of two such times that did not overlap. A single long time may be due to an election. */
  #roundTripMs = 0;
  /** The last step, and how many operations it had. */
  #stepBeganMs = -Infinity;
  #stepEndedMs = -Infinity;
  #stepCount = 1;
  #isStepAsync = false;
  #isStepOwn = true;
  #stepLane: LaneCost | undefined;
  /** The longest recent step of other nodes. Their windows hold three such steps, and this node's share must be as large. */
  readonly #othersStep = { ms: 0, endedMs: -Infinity };
  /** Until when the estimates outlast an empty window. */
  #keepsCostsUntilMs = -Infinity;
  /** Urgent calls are usually cheap, and say nothing about the first burst of ordinary calls. */
  readonly #urgent = new SlowStart();
  readonly #ordinary = new SlowStart();

  constructor(limits: WindowLimits, chosenMs: (enteredMs: number) => number | undefined) {
    this.shedder = new LoadShedder(limits.overloadIntervalMs);
    this.#limits = limits;
    this.#chosenMs = chosenMs;
  }

  /** A proposal that was given up counts until a later one is executed, since nobody knows whether it is in the log. */
  get size(): number {
    return this.#lastSeq - this.#executedSeq;
  }

  /** A proposal was given up. The replica sends none behind it until all before it are executed. */
  get hasGap(): boolean {
    return this.size > 0 && this.#givenUpSeq > this.#executedSeq;
  }

  /** How long the last proposal has taken, if the window has been in use ever since. Otherwise 0. */
  get delayMs(): number {
    return this.#isFlowing ? this.shedder.delayMs : 0;
  }

  /** The share of the window that one call of this lane is expected to take. */
  costOf(laneId: string): number {
    return this.#costs.of(laneId);
  }

  /** Whether there is room for `count` more proposals, which have this `weight` together, and `leftMs` until their timeout. */
  takes(lane: Lane, count: number, weight: number, leftMs: number, nowMs: number): boolean {
    // Under overload, a call behind a gap would probably time out there, and leave the next gap.
    if (this.shedder.isOverloaded && this.hasGap) return false;
    if (this.size + count <= STEPS_MIN) return true;
    if (this.#costs.load + weight * this.costOf(lane.id) > 1) return false;
    // Slow start is only a precaution, so a call that has no time for further rounds is exempt.
    if (leftMs < 3 * this.#roundTripMs || (leftMs < 3 * this.delayMs && this.#costs.isMeasured(lane.id)))
      return true;
    const slowStart = this.#slowStartOf(lane);
    return slowStart.entered - slowStart.executed + count <= this.#limitOf(slowStart, nowMs);
  }

  /** `bytesAhead`: the bytes of the other proposals under way. */
  add(call: WindowCall, firstSeq: number, count: number, bytesAhead: number, nowMs: number): void {
    if (this.size === 0) this.#executedSeq = this.#lastSeq = firstSeq - 1;
    if (firstSeq !== this.#lastSeq + 1)
      throw new InvariantViolation('every proposal of a node passes its window');
    const { size } = this;
    const { windowInstances, batchCount } = this.#limits;
    const isAheadSmall = bytesAhead <= UNQUEUED_BYTES_MAX && size < windowInstances * batchCount;
    const slowStart = this.#slowStartOf(call.lane);
    slowStart.entered += count;
    this.#lastSeq += count;
    const { startMs, timeoutMs } = call;
    const laneCost = this.#costs.entered(call.lane.id, call.weight);
    const weight = call.weight / count;
    const isUnqueued = !this.hasGap && (isAheadSmall || size < FEW_CALLS);
    const last = this.#calls.last;
    if (
      last?.enteredMs === nowMs &&
      last.startMs === startMs &&
      last.timeoutMs === timeoutMs &&
      last.laneCost === laneCost &&
      last.weight === weight &&
      last.isUnqueued === isUnqueued &&
      last.slowStart === slowStart &&
      last.executedBefore === slowStart.executed &&
      last.choosingMs === this.#choosingMs
    )
      return void (last.lastSeq = this.#lastSeq);
    this.#calls.push({
      startMs,
      timeoutMs,
      laneCost,
      lastSeq: this.#lastSeq,
      weight,
      enteredMs: nowMs,
      isUnqueued,
      slowStart,
      executedBefore: slowStart.executed,
      choosingMs: this.#choosingMs,
    });
  }

  givenUp(seq: number): void {
    this.#givenUpSeq = Math.max(this.#givenUpSeq, seq);
  }

  /** Whether a synchronous step is not timed, and is taken to be as quick as the last. `turnMs`: when this turn began. */
  skipsStep(turnMs: number): boolean {
    // The untimed steps of an earlier turn are no part of the next time that is measured.
    if (turnMs > this.#stepEndedMs) this.skippedSteps = 0;
    const followsQuick = turnMs <= this.#stepEndedMs && this.#stepEndedMs - this.#stepBeganMs < QUICK_MS;
    if (!followsQuick || this.#calls.first?.laneCost !== this.#stepLane) return false;
    if (this.skippedSteps + 1 >= STRIDE_MAX) return false;
    this.skippedSteps++;
    return true;
  }

  /** The executor has ended a step with so many operations, of any node. `executed` follows for those of this node. */
  stepEnded(count: number, nowMs: number, isAsync: boolean): void {
    if (!this.#isStepOwn) this.#noteOthersStep();
    this.#isStepOwn = false;
    this.#isStepAsync = isAsync;
    this.#stepLane = this.#calls.first?.laneCost;
    this.skippedSteps = 0;
    this.#stepBeganMs = this.#stepEndedMs;
    this.#stepEndedMs = nowMs;
    this.#stepCount = Math.max(1, count);
  }

  executed(seq: number, nowMs: number): void {
    if (seq <= this.#executedSeq) return;
    const call = this.#removeUpTo(seq);
    if (call === undefined) return;
    this.#isStepOwn = true;
    // An untimed step tells nothing new, so the last proposal of the call stands for it.
    if (this.skippedSteps > 0 && seq < call.lastSeq) return;
    this.shedder.finished(call, call.enteredMs, nowMs);
    if (this.shedder.isOverloaded) this.#keepsCostsUntilMs = nowMs + KEPT_DELAYS * this.shedder.delayMs;
    if (call.enteredMs !== this.#sampledMs) this.#measureRoundTrip(call, nowMs);
    this.#measureCost(call);
    this.#grow(call, nowMs);
  }

  /** Forgets the proposals in flight. */
  clear(): void {
    this.#removeUpTo(this.#lastSeq);
  }

  /**
   * No call waits for the window. If it is empty, too, the next calls may be of quite another kind. But soon after an overload,
   * more of the same are probably waiting in their handles.
   */
  relax(nowMs: number): void {
    if (this.size === 0 && nowMs >= this.#keepsCostsUntilMs) this.#costs.clear();
  }

  /** The limit outlives the estimates, so it never exceeds what the estimates allow. */
  #grow(call: InFlight, nowMs: number): void {
    const { slowStart, executedBefore, laneCost, weight } = call;
    const limit = Math.min(GROWTH_MAX * (slowStart.executed - executedBefore), 1 / (weight * laneCost.value));
    if (limit < this.#limitOf(slowStart, nowMs)) return;
    slowStart.limit = limit;
    slowStart.untilMs =
      nowMs + KEPT_DELAYS * Math.max(this.shedder.queueTargetMs(call), this.shedder.delayMs);
  }

  #slowStartOf({ isUrgent }: Lane): SlowStart {
    return isUrgent === true ? this.#urgent : this.#ordinary;
  }

  /** On a long route, a second round trip costs more, and the window holds more anyway. So it begins larger. */
  #limitOf({ limit, untilMs }: SlowStart, nowMs: number): number {
    const initial = INITIAL_WINDOW * Math.max(1, (4 * this.#roundTripMs) / this.#limits.overloadIntervalMs);
    return nowMs < untilMs ? Math.max(initial, limit) : initial;
  }

  /** Returns the call of the last proposal that it has removed. */
  #removeUpTo(seq: number): InFlight | undefined {
    let call: InFlight | undefined;
    while (this.#executedSeq < seq && this.size > 0) {
      call = this.#calls.first as InFlight;
      const count = Math.min(seq, call.lastSeq) - this.#executedSeq;
      this.#executedSeq += count;
      call.slowStart.executed += count;
      this.#costs.left(call.laneCost, count * call.weight);
      if (this.#executedSeq === call.lastSeq) this.#calls.shift();
    }
    this.#isFlowing = this.size > 0;
    return call;
  }

  /** Called for the first proposal of each turn. */
  #measureRoundTrip({ enteredMs, isUnqueued, choosingMs }: InFlight, nowMs: number): void {
    const tookMs = (this.#chosenMs(enteredMs) ?? nowMs) - enteredMs;
    this.#sampledMs = enteredMs;
    this.#choosingMs = isUnqueued ? tookMs : Math.min(tookMs, this.#choosingMs);
    this.#roundTripMs = Math.min(this.#choosingMs, choosingMs);
  }

  /** A step counts if it has delayed a call that is still in flight. */
  #noteOthersStep(): void {
    const sinceMs = this.#calls.first?.enteredMs ?? Infinity;
    const ms = this.#stepEndedMs - Math.max(this.#stepBeganMs, sinceMs + this.#choosingMs);
    const longest = this.#othersStep;
    if (ms < longest.ms && longest.endedMs > sinceMs) return;
    [longest.ms, longest.endedMs] = [ms, this.#stepEndedMs];
  }

  /**
   * When the last step began, or undefined if it says nothing about the cost. After an idle time, a synchronous step begins when
   * its proposals are chosen. An asynchronous batch may take as long at any size, so the window may first grow for a round.
   */
  #beganMsFor({ enteredMs }: InFlight): number | undefined {
    if (this.#stepBeganMs - enteredMs >= this.#choosingMs) return this.#stepBeganMs;
    if (this.#isStepAsync || this.#stepEndedMs <= enteredMs) return undefined;
    const beganMs = Math.max(this.#stepBeganMs, this.#chosenMs(enteredMs) ?? Infinity);
    return beganMs < this.#stepEndedMs ? beganMs : undefined;
  }

  #measureCost(call: InFlight): void {
    const { laneCost, enteredMs, weight } = call;
    const beganMs = this.#beganMsFor(call);
    if (beganMs === undefined) return this.#costs.lower(laneCost);
    const roundTripMs = this.#roundTripMs;
    const stepMs = this.#stepEndedMs - beganMs;
    // A step may include the wait for a full link. That part does shrink with the window, so it needs no `STEPS_MIN`.
    const linkMs = stepMs > roundTripMs ? (this.#chosenMs(enteredMs) ?? 0) - beganMs - roundTripMs : 0;
    const othersMs = this.#othersStep.endedMs > enteredMs ? this.#othersStep.ms : 0;
    const stepsMs = STEPS_MIN * Math.max(0, othersMs, stepMs - Math.max(0, linkMs));
    const windowMs = roundTripMs + Math.max(roundTripMs + stepsMs, this.shedder.queueTargetMs(call));
    this.#costs.measured(laneCost, stepMs / this.#stepCount / windowMs, weight);
  }
}
