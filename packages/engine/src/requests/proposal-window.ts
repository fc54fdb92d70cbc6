/**
 * Limits how many of this node's proposals to one group are in flight: in the log or on their way to it, but not
 * executed yet. Such proposals must be executed even if their callers have given up, so this *window* holds only a
 * fraction of a second of work (docs/internals/subsystems.md, "Overload").
 *
 * Work is measured in *steps*. A step is one call of a machine, with one operation or a batch, and is timed from the
 * end of the previous step. The invariants:
 *
 * 1. Calls are held back only where that helps. A proposal costs only its share of its own step. The round trip, the
 *    operations of other nodes, queries and the executor's idle time cost nothing, since a smaller window would not
 *    shorten them.
 * 2. Holding calls back must not lower the throughput. The window covers two round trips and three steps, however long
 *    a step takes. So the executor never runs out of work, and batches that take the same time at any size keep
 *    growing.
 * 3. Every call that counts against a limit also feeds the estimates behind that limit. Urgent calls and Gaios's own
 *    work are measured like all other calls.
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

/**
 * The window always has room for this many steps (calls of a machine). One step is being executed, the next is ready,
 * and the third leaves room for batches to grow.
 */
const STEPS_MIN = 3;
/**
 * Up to this many consecutive quick steps of one lane are timed together, since reading the clock for each would add to
 * their cost.
 */
const STRIDE_MAX = 16;
const QUICK_MS = 1;
/**
 * With at most this many bytes in flight ahead of it, a proposal is assumed not to wait in a queue of a link or a disk.
 */
const UNQUEUED_BYTES_MAX = 256 * 1024;

export type WindowLimits = Pick<Tuning, 'overloadIntervalMs' | 'windowInstances' | 'batchCount'>;

export type WindowCall = Waiter & Pick<QueuedCall, 'lane' | 'weight'>;

/**
 * Limits how fast the number of proposals in flight may grow, like TCP's slow start, because the cost of a call is not
 * known in advance.
 */
class SlowStart {
  entered = 0;
  executed = 0;
  limit = 0;
  /** When `limit` expires. After that time, the initial limit applies again. */
  untilMs = -Infinity;
}

/**
 * An entry of the window. It covers the proposals of one call, or of several consecutive calls that agree in all these
 * fields.
 */
interface InFlight extends Waiter {
  readonly laneCost: LaneCost;
  lastSeq: number;
  /** The number of users' calls in each proposal. */
  readonly weight: number;
  readonly enteredMs: number;
  /**
   * Whether so little was in flight ahead of the call that queueing did not delay its being chosen. Its time to be
   * chosen is then a good sample of the round trip.
   */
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
  /** Returns when the proposal that is being executed was chosen, given the time at which it entered the window. */
  readonly #chosenMs: (enteredMs: number) => number | undefined;
  readonly #costs = new CallCosts();
  readonly #calls = new Queue<InFlight>();
  #lastSeq = 0;
  #executedSeq = 0;
  #givenUpSeq = 0;
  /** Whether a proposal was executed since the window was last empty. */
  #isFlowing = false;
  /**
   * How long a recent proposal took to be chosen, without queueing. `#sampledMs` is when the last sampled proposal
   * entered the window.
   */
  #choosingMs = 0;
  #sampledMs = -Infinity;
  /**
   * The estimated round trip: the lesser of two samples of `#choosingMs` that did not overlap in time. A single long
   * sample may be due to an election.
   */
  #roundTripMs = 0;
  /**
   * When the last step began. The next fields also describe that step, such as its end and its number of operations.
   */
  #stepBeganMs = -Infinity;
  #stepEndedMs = -Infinity;
  #stepCount = 1;
  #isStepAsync = false;
  #isStepOwn = true;
  #stepLane: LaneCost | undefined;
  /**
   * The longest recent step that executed proposals of other nodes. The windows of those nodes hold three such steps,
   * and this node's window must be as large to get its share.
   */
  readonly #othersStep = { ms: 0, endedMs: -Infinity };
  /** Until this time, `relax` keeps the cost estimates even if the window is empty. */
  #keepsCostsUntilMs = -Infinity;
  /**
   * Urgent calls have a slow start of their own. They are usually cheap, so they say nothing about the cost of the
   * first burst of ordinary calls.
   */
  readonly #urgent = new SlowStart();
  readonly #ordinary = new SlowStart();

  constructor(limits: WindowLimits, chosenMs: (enteredMs: number) => number | undefined) {
    this.shedder = new LoadShedder(limits.overloadIntervalMs);
    this.#limits = limits;
    this.#chosenMs = chosenMs;
  }

  /**
   * The number of proposals in flight. A proposal that was given up counts until a later proposal is executed, since
   * nobody knows whether it is in the log.
   */
  get size(): number {
    return this.#lastSeq - this.#executedSeq;
  }

  /**
   * Whether a proposal in the window was given up, which leaves a gap in this node's seqs. The replica sends no later
   * proposal until all proposals before the gap are executed.
   */
  get hasGap(): boolean {
    return this.size > 0 && this.#givenUpSeq > this.#executedSeq;
  }

  /** How long the last executed proposal took, or 0 if the window has been empty since then. */
  get delayMs(): number {
    return this.#isFlowing ? this.shedder.delayMs : 0;
  }

  /** The share of the window that one call of this lane is expected to take. */
  costOf(laneId: string): number {
    return this.#costs.of(laneId);
  }

  /**
   * Whether the window has room for `count` more proposals. `weight` is the number of user calls in them, and `leftMs`
   * is the time until their timeout.
   */
  takes(lane: Lane, count: number, weight: number, leftMs: number, nowMs: number): boolean {
    // Under overload, admit nothing behind a proposal that was given up (`hasGap`). The new call would probably time
    // out there too, and leave the next gap.
    if (this.shedder.isOverloaded && this.hasGap) return false;
    if (this.size + count <= STEPS_MIN) return true;
    if (this.#costs.load + weight * this.costOf(lane.id) > 1) return false;
    // Exempt a call from slow start if it has too little time left to wait for further round trips. Slow start is only
    // a precaution.
    if (leftMs < 3 * this.#roundTripMs || (leftMs < 3 * this.delayMs && this.#costs.isMeasured(lane.id)))
      return true;
    const slowStart = this.#slowStartOf(lane);
    return slowStart.entered - slowStart.executed + count <= this.#limitOf(slowStart, nowMs);
  }

  /**
   * Adds the `count` proposals of a call to the window. `bytesAhead` is the size of the other proposals that are under
   * way.
   */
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

  /**
   * Decides whether to skip timing a synchronous step, and to assume that it was as quick as the last timed step.
   * `turnMs` is when this turn began.
   */
  skipsStep(turnMs: number): boolean {
    // In a new turn, forget the untimed steps of the earlier turn. They do not fall into the next interval that is
    // measured.
    if (turnMs > this.#stepEndedMs) this.skippedSteps = 0;
    const followsQuick = turnMs <= this.#stepEndedMs && this.#stepEndedMs - this.#stepBeganMs < QUICK_MS;
    if (!followsQuick || this.#calls.first?.laneCost !== this.#stepLane) return false;
    if (this.skippedSteps + 1 >= STRIDE_MAX) return false;
    this.skippedSteps++;
    return true;
  }

  /**
   * Records that the executor has finished a step of `count` operations, whichever node proposed them. `executed` is
   * called next for each operation that this node proposed.
   */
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
    // After an untimed step there is nothing new to measure, so measure only at the last proposal of the call.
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
   * Forgets the cost estimates if the window is empty, since the next calls may be of quite another kind. Call this
   * when no call waits for the window. Soon after an overload the estimates are kept, because more calls of the same
   * kind are probably waiting in the callers' handles.
   */
  relax(nowMs: number): void {
    if (this.size === 0 && nowMs >= this.#keepsCostsUntilMs) this.#costs.clear();
  }

  /**
   * Raises the slow-start limit after a call was executed. The limit is capped at what the present cost estimates
   * allow, because it stays in force after they are forgotten.
   */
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

  /**
   * Returns how many proposals slow start allows in flight now. The initial limit is larger if the round trip is long,
   * because waiting for a second round trip then costs more, and the window holds more anyway.
   */
  #limitOf({ limit, untilMs }: SlowStart, nowMs: number): number {
    const initial = INITIAL_WINDOW * Math.max(1, (4 * this.#roundTripMs) / this.#limits.overloadIntervalMs);
    return nowMs < untilMs ? Math.max(initial, limit) : initial;
  }

  /** Removes the proposals up to `seq` from the window, and returns the entry of the last removed proposal. */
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

  /**
   * Takes a sample of the round trip. Of the proposals that entered the window in the same turn, only the first is
   * sampled.
   */
  #measureRoundTrip({ enteredMs, isUnqueued, choosingMs }: InFlight, nowMs: number): void {
    const tookMs = (this.#chosenMs(enteredMs) ?? nowMs) - enteredMs;
    this.#sampledMs = enteredMs;
    this.#choosingMs = isUnqueued ? tookMs : Math.min(tookMs, this.#choosingMs);
    this.#roundTripMs = Math.min(this.#choosingMs, choosingMs);
  }

  /**
   * Updates `#othersStep` with the last step, which executed only proposals of other nodes. The step counts only as far
   * as it has delayed a call of this node that is still in flight.
   */
  #noteOthersStep(): void {
    const sinceMs = this.#calls.first?.enteredMs ?? Infinity;
    const ms = this.#stepEndedMs - Math.max(this.#stepBeganMs, sinceMs + this.#choosingMs);
    const longest = this.#othersStep;
    if (ms < longest.ms && longest.endedMs > sinceMs) return;
    [longest.ms, longest.endedMs] = [ms, this.#stepEndedMs];
  }

  /**
   * Returns when the last step began, or undefined if the step's duration says nothing about the call's cost. Normally
   * a step begins at the end of the previous step. If the executor was idle in between, a synchronous step begins when
   * its proposals were chosen. An asynchronous step after an idle time is not measured: such a batch may take equally
   * long at any size, so the window may first grow for a round.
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
    // Find how much of the step was spent waiting for a congested link. That wait does shrink with the window, so it is
    // not multiplied by `STEPS_MIN`.
    const linkMs = stepMs > roundTripMs ? (this.#chosenMs(enteredMs) ?? 0) - beganMs - roundTripMs : 0;
    const othersMs = this.#othersStep.endedMs > enteredMs ? this.#othersStep.ms : 0;
    const stepsMs = STEPS_MIN * Math.max(0, othersMs, stepMs - Math.max(0, linkMs));
    const windowMs = roundTripMs + Math.max(roundTripMs + stepsMs, this.shedder.queueTargetMs(call));
    this.#costs.measured(laneCost, stepMs / this.#stepCount / windowMs, weight);
  }
}
