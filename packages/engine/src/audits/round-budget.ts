/** Limits what the rounds of the comparison cost, also in a replay, which passes thousands of them at once. */

import type { AuditParts } from './types.ts';

/** The work of hashing states in one round of all groups of a node: some 10 ms. */
export const NODE_WORK = 100_000;
const GROUP_WORK_MIN = 1_000;
/** How many rounds may follow each other at once. */
const BURST = 4;
/** A replay hashes the states of all rounds this close to its end, in instances. */
const NEAR_END = 16;

export class RoundBudget {
  readonly #parts: AuditParts;
  /** The time up to which rounds have used their allowance. */
  #usedUpToMs = -Infinity;
  /** How far from the end of the replay the last state was hashed. */
  #lastDistance = Infinity;

  constructor(parts: AuditParts) {
    this.#parts = parts;
  }

  /** A state that takes more is large. */
  get workMax(): number {
    return Math.max(GROUP_WORK_MIN, NODE_WORK / this.#parts.groupCount());
  }

  /** Whether the round hashes states, and is reported. Outcomes are checked in every round. */
  admits(instanceId: number): boolean {
    const { replayTo, clock, group } = this.#parts;
    if (instanceId <= replayTo) {
      // States that differ stay so, which makes the last rounds the ones that matter.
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
