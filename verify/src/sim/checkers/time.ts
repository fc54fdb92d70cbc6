/**
 * The agreed time (`context.nowMs`) against true time. While a majority's clocks are right, it is neither ahead nor
 * behind by more than `maxClockSkewMs`. Otherwise it is no further ahead than the clocks have been. It never stands
 * still. All this holds while monotonic clocks keep their bound. operations.ts checks that it never goes back.
 */

import { violated } from '@gaios/testkit-base/internal';

/** The most by which a wall clock has been wrong so far, in each direction. */
export interface ClockErrors {
  readonly aheadMs: number;
  readonly behindMs: number;
}

export interface TimeFacts {
  readonly trueMs: () => number;
  /** The voters' clocks, for each configuration so far and each side of a joint one. */
  readonly sides: () => readonly (readonly ClockErrors[])[];
  /** Whether a majority of the voters may not remember a time on which a majority agreed, as after a power loss. */
  readonly mayGuess: () => boolean;
  /** For how long a node uses the clock that a peer has reported. */
  readonly reportAgeMaxMs: () => number;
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

/** Time that is counted on a monotonic clock may gain or lose this share on true time. */
const DRIFT = 0.1;
/** Instances that were stamped together may be executed far apart, but not this many, each this long after the last. */
const STEPS_MAX = 6;
const STEP_MS = 400;

const errorMsOf = ({ aheadMs, behindMs }: ClockErrors): number => Math.max(aheadMs, behindMs);

/** A clock counts as right if it is within half of the skew, so that right clocks agree with each other. */
export const isRight = (clock: ClockErrors, maxClockSkewMs: number): boolean =>
  errorMsOf(clock) <= maxClockSkewMs / 2;

export class AgreedTime {
  readonly #facts: TimeFacts;
  readonly #startMs: number;
  readonly #newest = new Map<number, Newest>();
  /** When each value was first proposed. It cannot have been stamped before. */
  readonly #proposedMs = new Map<string, number>();
  /** When a leader last may have had to guess which clock is right. */
  #guessedMs = -Infinity;

  constructor(facts: TimeFacts) {
    this.#facts = facts;
    this.#startMs = facts.trueMs();
  }

  /** Call this a few times a second. */
  look(): void {
    if (this.#facts.mayGuess()) this.#guessedMs = this.#facts.trueMs();
  }

  proposed(groupIdx: number, value: string): void {
    const key = `${groupIdx} ${value}`;
    if (!this.#proposedMs.has(key)) this.#proposedMs.set(key, this.#facts.trueMs());
  }

  executed(executed: Executed, value: string): void {
    const { groupIdx, instanceId, nowMs } = executed;
    const last = this.#newest.get(groupIdx);
    if (last !== undefined && instanceId < last.instanceId) return;
    const where = `at instance ${instanceId} of group ${groupIdx}`;
    const proposedMs = this.#proposedMs.get(`${groupIdx} ${value}`) ?? -Infinity;
    const { maxClockSkewMs } = this.#facts;
    if (proposedMs - nowMs > maxClockSkewMs && proposedMs - nowMs > this.#behindMaxMs(proposedMs)) {
      violated(
        'time',
        `${where} nowMs is ${proposedMs - nowMs} ms behind, but a majority's clocks were right`,
      );
    }
    if (instanceId === last?.instanceId) return;
    const trueMs = this.#facts.trueMs();
    if (nowMs - trueMs > maxClockSkewMs && nowMs - trueMs > this.#aheadMaxMs(trueMs)) {
      violated('time', `${where} nowMs is ${nowMs - trueMs} ms ahead, but no majority of the clocks was`);
    }
    let { steps, steppedAtMs } = last?.nowMs === nowMs ? last : { steps: 0, steppedAtMs: trueMs };
    if (trueMs - steppedAtMs >= STEP_MS) [steps, steppedAtMs] = [steps + 1, trueMs];
    if (steps >= STEPS_MAX)
      violated('time', `${where} nowMs has stood still for ${steps * STEP_MS} ms or more`);
    this.#newest.set(groupIdx, { groupIdx, instanceId, nowMs, steps, steppedAtMs });
  }

  /** A guess takes the clock that is nearest to the log's time. That may be one that is behind. */
  #behindMaxMs(proposedMs: number): number {
    this.look();
    const sides = this.#facts.sides();
    if (proposedMs <= this.#guessedMs && this.#wasOneBehind(sides.flat())) return Infinity;
    return this.#boundMs(sides) ?? Infinity;
  }

  #aheadMaxMs(trueMs: number): number {
    const { sides, maxClockSkewMs } = this.#facts;
    const all = sides();
    const slackMs = maxClockSkewMs + DRIFT * (trueMs - this.#startMs);
    return this.#boundMs(all) ?? Math.max(...all.map((side) => this.#reachMs(side))) + slackMs;
  }

  /** How far ahead the clocks can have put the time: as far as a majority, or as far as any if most were wrong. */
  #reachMs(side: readonly ClockErrors[]): number {
    const aheadMs = side.map((clock) => clock.aheadMs).toSorted((a, b) => b - a);
    const areMostWrong = 2 * side.filter((clock) => !this.#isRight(clock)).length > side.length;
    return aheadMs[areMostWrong && this.#wasOneBehind(side) ? 0 : side.length >> 1] ?? 0;
  }

  /** The bound in both directions; undefined unless a majority's clocks have always been right. */
  #boundMs(sides: readonly (readonly ClockErrors[])[]): number | undefined {
    const { maxClockSkewMs, reportAgeMaxMs } = this.#facts;
    const rightOf = (side: readonly ClockErrors[]): ClockErrors[] =>
      side.filter((clock) => this.#isRight(clock));
    if (sides.some((side) => 2 * rightOf(side).length <= side.length)) return undefined;
    return maxClockSkewMs + Math.max(...sides.flatMap(rightOf).map(errorMsOf)) + DRIFT * reportAgeMaxMs();
  }

  #wasOneBehind(clocks: readonly ClockErrors[]): boolean {
    return clocks.some(({ behindMs }) => !this.#isRight({ aheadMs: 0, behindMs }));
  }

  #isRight(clock: ClockErrors): boolean {
    return isRight(clock, this.#facts.maxClockSkewMs);
  }
}
