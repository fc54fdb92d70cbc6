/**
 * The agreed time (`context.nowMs`) against true time: a minority of wrong clocks does not put it ahead, and it never
 * stands still. Both hold while monotonic clocks keep their bound. operations.ts checks that it never goes back.
 */

import { violated } from './violation.ts';

export interface TimeFacts {
  readonly trueMs: () => number;
  /** The most by which each voter's wall clock has been ahead so far. */
  readonly votersAheadMs: () => readonly number[];
  readonly maxClockSkewMs: number;
}

interface Executed {
  readonly groupIdx: number;
  readonly instanceId: number;
  readonly nowMs: number;
}

/** The newest instance of a group, and for how many steps it and those before it have had the same time. */
interface Newest extends Executed {
  readonly steps: number;
  readonly steppedAtMs: number;
}

/** Time that is counted on a monotonic clock may gain this share on true time. */
const DRIFT = 0.1;
/** Instances that were stamped together may be executed far apart, but not this many, each this long after the last. */
const STEPS_MAX = 6;
const STEP_MS = 400;

export class AgreedTime {
  readonly #facts: TimeFacts;
  readonly #startMs: number;
  readonly #newest = new Map<number, Newest>();

  constructor(facts: TimeFacts) {
    this.#facts = facts;
    this.#startMs = facts.trueMs();
  }

  executed(executed: Executed): void {
    const { groupIdx, instanceId, nowMs } = executed;
    const last = this.#newest.get(groupIdx);
    if (last !== undefined && instanceId <= last.instanceId) return;
    const trueMs = this.#facts.trueMs();
    const where = `at instance ${instanceId} of group ${groupIdx}`;
    if (nowMs - trueMs > this.#allowedMs(trueMs)) {
      violated('time', `${where} nowMs is ${nowMs - trueMs} ms ahead, but no majority of the clocks was`);
    }
    let { steps, steppedAtMs } = last?.nowMs === nowMs ? last : { steps: 0, steppedAtMs: trueMs };
    if (trueMs - steppedAtMs >= STEP_MS) [steps, steppedAtMs] = [steps + 1, trueMs];
    if (steps >= STEPS_MAX)
      violated('time', `${where} nowMs has stood still for ${steps * STEP_MS} ms or more`);
    this.#newest.set(groupIdx, { groupIdx, instanceId, nowMs, steps, steppedAtMs });
  }

  #allowedMs(trueMs: number): number {
    const { votersAheadMs, maxClockSkewMs } = this.#facts;
    const aheadMs = votersAheadMs();
    const isOfMajority = (ms: number): boolean =>
      2 * aheadMs.filter((each) => each >= ms).length > aheadMs.length;
    return Math.max(0, ...aheadMs.filter(isOfMajority)) + maxClockSkewMs + DRIFT * (trueMs - this.#startMs);
  }
}
