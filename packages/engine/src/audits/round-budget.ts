/**
 * Limits what the rounds of the comparison cost. That also applies to a replay, which passes thousands of rounds at
 * once.
 */

import type { AuditParts } from './types.ts';

/**
 * The units of work that all groups of a node together may spend on hashing states in one round. They take about 10 ms.
 */
export const NODE_WORK = 100_000;
const GROUP_WORK_MIN = 1_000;
/** How many rounds may hash states in quick succession, before the rate limit applies. */
const BURST = 4;
/** A replay hashes the states in every round that is at most this many instances from its end. */
const NEAR_END = 16;

export class RoundBudget {
  readonly #parts: AuditParts;
  /** The state of the rate limit: the time up to which earlier rounds have used up their allowance. */
  #usedUpToMs = -Infinity;
  /** How many instances before the end of the replay a state was last hashed. */
  #lastDistance = Infinity;

  constructor(parts: AuditParts) {
    this.#parts = parts;
  }

  /** The most work that hashing one state may take in a round. A state that needs more counts as large. */
  get workMax(): number {
    return Math.max(GROUP_WORK_MIN, NODE_WORK / this.#parts.groupCount());
  }

  /**
   * Whether the round at this instance may hash states, and be reported. Outcomes are checked in every round anyway.
   */
  admits(instanceId: number): boolean {
    const { replayTo, clock, group } = this.#parts;
    if (instanceId <= replayTo) {
      // Far from the end, admit a round only when the distance to the end has halved. A state that differs stays
      // different, so the last rounds are the ones that matter.
      const distance = replayTo - instanceId;
      if (distance > NEAR_END && distance > this.#lastDistance / 2) return false;
      this.#lastDistance = distance;
      return true;
    }
    const nowMs = clock.monotonicMs();
    const eachMs = group.tuning.compareIntervalMs / BURST;
    const usedUpToMs = Math.max(this.#usedUpToMs, nowMs - BURST * eachMs) + eachMs;
    if (usedUpToMs > nowMs) return false;
    this.#usedUpToMs = usedUpToMs;
    return true;
  }
}
