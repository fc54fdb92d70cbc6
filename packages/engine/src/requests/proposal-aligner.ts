/**
 * Keeps the proposals of many groups in step, so that they share messages and commits. When many groups have proposed
 * in one turn, a *round* begins, and further calls wait until each of these groups has had a value chosen. The waiting
 * calls then go out together with the next calls of the callers that were just answered. Without this, callers that
 * fall out of step stay out of step: each of their calls is a second instance in flight, which shares no message
 * (driver/coalescing.ts).
 *
 * The aligner only delays calls, and never for long. It does not wait for slow state machines, for a slow network, or
 * for a group that takes much longer than the first. After a round has timed out, no call waits until another round has
 * ended in time.
 *
 * The test "callers that began at different times end up in the same rounds" (test/groups/many-groups.long.test.ts)
 * needs the aligner. Without it, 100 simulated callers of 20 groups complete a third fewer calls, with more than twice
 * as many messages.
 */

import { appended, NONE } from '@gaios/core';
import type { Clock } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

/**
 * A round begins only if at least this many groups propose in one turn. With fewer, sharing messages saves too little
 * to be worth a wait.
 */
const GROUPS_MIN = 8;
/**
 * How long a round waits for its first group to have a value chosen. If that takes longer, the network or the disks
 * limit the rate, and not the CPU.
 */
const FIRST_MAX_MS = 10;
/**
 * Extends the time limit of a round on a slow or busy host, where aligning saves most. If the network and the disk are
 * fast, a round may take this many times as long as the turn in which its groups proposed, up to `WORK_MAX_MS`. The
 * length of that turn shows how much CPU work the same groups cause on every node.
 */
const WORK_TURNS = 20;
const WORK_MAX_MS = 100;
/**
 * A round waits for its slowest group up to this many times as long as its fastest group took. Groups that other nodes
 * lead need that extra time.
 */
const SLOWER_MAX = 5;

export interface ProposalAlignerParts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'defer'>;
  readonly deadlines: Deadlines;
  /** If `announceDelayMs` is 0, the aligner is off, and every call is sent at once. */
  readonly tuning: Pick<Tuning, 'announceDelayMs'>;
  /** Estimates how long a round spends waiting for the network and the disk, apart from any CPU time. */
  readonly ioMs: () => number;
}

/** The round of consensus that follows a turn in which many groups have proposed. */
interface Round {
  readonly startMs: number;
  /** How long the round may take because of the CPU work that it causes. See `WORK_TURNS`. */
  readonly workMs: number;
  readonly groupCount: number;
  /** The groups that have had nothing chosen yet. */
  readonly awaited: Set<number>;
  isEnding: boolean;
}

export class ProposalAligner implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: ProposalAlignerParts;
  readonly #waiting: (() => void)[] = [];
  /** The groups that have proposed in this turn. A group may occur more than once. */
  #proposing: readonly number[] = NONE;
  #round: Round | undefined;
  /** Whether the last round ended in time. */
  #wasQuick = false;

  constructor(parts: ProposalAlignerParts) {
    this.#parts = parts;
  }

  get isCollecting(): boolean {
    return this.#round !== undefined && this.#wasQuick;
  }

  /** Calls `released` once, when the present round ends and the waiting calls may go out. */
  wait(released: () => void): void {
    this.#waiting.push(released);
  }

  proposed(groupIdx: number): void {
    if (this.#round === undefined && this.#proposing.at(-1) !== groupIdx)
      this.#proposing = appended(this.#proposing, groupIdx);
  }

  /**
   * Notes that the group has had a value chosen. Call this after the group's executor has had its turn. The first such
   * group of a round sets the deadline for the others.
   */
  chosen(groupIdx: number): void {
    if (this.#round === undefined) return;
    const { startMs, workMs, groupCount, awaited } = this.#round;
    const isFirst = awaited.size === groupCount;
    if (!awaited.delete(groupIdx) || !isFirst) return;
    const { clock, deadlines } = this.#parts;
    const firstMs = Math.min(clock.monotonicMs() - startMs, FIRST_MAX_MS);
    deadlines.set(this, startMs + Math.max(SLOWER_MAX * firstMs, workMs));
  }

  /**
   * Ends the round if all its groups have had a value chosen, or begins a round if enough groups proposed in this turn.
   * `turnMs` is when the turn began.
   */
  turnEnded(turnMs: number): void {
    if (this.#round?.awaited.size === 0) {
      this.#wasQuick = true;
      return this.#releaseSoon(this.#round);
    }
    if (this.#proposing.length >= GROUPS_MIN) this.#beginRound(new Set(this.#proposing), turnMs);
    this.#proposing = NONE;
  }

  onDue(): void {
    this.#wasQuick = false;
    this.release();
  }

  release(): void {
    if (this.#round === undefined) return;
    this.#round = undefined;
    this.#parts.deadlines.remove(this);
    for (const released of this.#waiting.splice(0)) released();
  }

  /**
   * Releases the waiting calls in a later iteration of the event loop, so that the callers who were answered in this
   * turn can make their next calls first.
   */
  #releaseSoon(round: Round): void {
    if (round.isEnding) return;
    round.isEnding = true;
    this.#parts.deadlines.remove(this);
    this.#parts.clock.defer(() => round === this.#round && this.release());
  }

  #beginRound(awaited: Set<number>, turnMs: number): void {
    const { clock, deadlines, tuning, ioMs } = this.#parts;
    if (awaited.size < GROUPS_MIN || tuning.announceDelayMs === 0) return;
    const startMs = clock.monotonicMs();
    const workMs = ioMs() > FIRST_MAX_MS ? 0 : Math.min(WORK_TURNS * (startMs - turnMs), WORK_MAX_MS);
    this.#round = { startMs, workMs, groupCount: awaited.size, awaited, isEnding: false };
    deadlines.set(this, startMs + Math.max(FIRST_MAX_MS, workMs));
  }
}
