/**
 * Refuses the proposals of one group that would time out anyway (docs/overload.md). What is proposed must be executed,
 * also if its caller has left. So without this, a backlog would grow until no call ends in time.
 */

import { WaitEstimate } from '@gaios/sm-base/internal';
import { ChosenBacklog, type ExecutionPosition } from './chosen-backlog.ts';

/** The share of its time that a call may be expected to wait. The rest is for errors of the estimate. */
export const PATIENCE_SHARE = 0.8;
/** The share of refusals is reported at most once in so many intervals. */
const REPORT_INTERVALS = 4;
const RATE_STEP_PERCENT = 5;

export interface OverloadLimits {
  proposeWaitTimeThresholdMs: number;
  readonly overloadIntervalMs: number;
}

interface Proposed {
  readonly dueMs: number;
  /** With a signal, its caller may leave before it is due. */
  readonly signal: AbortSignal | undefined;
  /** The threshold does not apply to it. */
  readonly waitsForRoom: boolean;
}

export class Overload {
  /** This node's proposals by seq, wherever they wait: for the leader, the disks or the machines. */
  readonly own: WaitEstimate;
  readonly all: ChosenBacklog;
  readonly #limits: OverloadLimits;
  readonly #onChange: (ratePercent: number) => void;
  #startMs = 0;
  #asked = 0;
  #refused = 0;
  #ratePercent = 0;

  constructor(limits: OverloadLimits, onChange: (ratePercent: number) => void) {
    this.own = new WaitEstimate(limits.overloadIntervalMs);
    this.all = new ChosenBacklog(limits.overloadIntervalMs);
    this.#limits = limits;
    this.#onChange = onChange;
  }

  /** The share of recent proposals that were refused. */
  get ratePercent(): number {
    return this.#ratePercent;
  }

  /** The wait that a proposal must expect, if it is too long; otherwise 0. */
  excessiveMs({ dueMs, signal, waitsForRoom }: Proposed, executor: ExecutionPosition, nowMs: number): number {
    const leftMs = dueMs - nowMs;
    const thresholdMs = this.#limits.proposeWaitTimeThresholdMs;
    const patienceMs = PATIENCE_SHARE * (signal ? this.own.observedPatienceMs(leftMs, nowMs) : leftMs);
    const limitMs = waitsForRoom ? patienceMs : Math.min(patienceMs, thresholdMs);
    const waitMs =
      thresholdMs === 0
        ? 0
        : this.all.excessiveMs(limitMs, executor, nowMs) || this.own.excessiveMs(limitMs, nowMs);
    this.#report(nowMs);
    this.#asked++;
    if (waitMs > 0) this.#refused++;
    return waitMs;
  }

  #report(nowMs: number): void {
    const periods = (nowMs - this.#startMs) / (REPORT_INTERVALS * this.#limits.overloadIntervalMs);
    if (periods < 1) return;
    // After a whole period without proposals, the counts are history.
    const percent = periods < 2 && this.#refused > 0 ? (100 * this.#refused) / this.#asked : 0;
    const before = this.#ratePercent;
    this.#ratePercent = RATE_STEP_PERCENT * Math.ceil(percent / RATE_STEP_PERCENT);
    this.#startMs = nowMs;
    this.#asked = this.#refused = 0;
    if (this.#ratePercent !== before) this.#onChange(this.#ratePercent);
  }
}
