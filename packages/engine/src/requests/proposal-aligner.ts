/**
 * Group commit across groups. When many groups have proposed in one turn, further calls wait until each of these groups
 * has had a value chosen. They then go out together with the next calls of those who were answered. Otherwise, callers
 * that fall out of step stay so: each call is a second instance in flight, which shares no message (driver/coalescing.ts).
 *
 * The aligner only delays calls, and never for long. It does not wait for slow state machines, for a slow network, or for a group
 * that takes much longer than the first. After a wait in vain, no call waits until a whole round has been quick again.
 *
 * Needed by the test "callers that began at different times end up in the same rounds" (test/groups/many-groups.long.test.ts). Without
 * it, 100 simulated callers of 20 groups complete a third fewer calls, with more than twice as many messages.
 */

import { appended, NONE } from '@gaios/core';
import type { Clock } from '@gaios/sm-base';
import type { Tuning } from '../api/tuning.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';

/** With fewer groups in a turn, sharing saves too little to be worth a wait. */
const GROUPS_MIN = 8;
/** How long the first group may take. If it takes longer, the network or the disks limit the rate, and not the CPU. */
const FIRST_MAX_MS = 10;
/**
 * If the network and the disk are fast, a round may also take this many times as long as the turn in which its groups have
 * proposed, up to `WORK_MAX_MS`. All nodes have that much work with the same groups, and aligning saves most on a slow or busy host.
 */
const WORK_TURNS = 20;
const WORK_MAX_MS = 100;
/** The slowest group of a round may take this many times as long as the fastest. Groups that other nodes lead need that time. */
const SLOWER_MAX = 5;

export interface ProposalAlignerParts {
  readonly clock: Pick<Clock, 'monotonicMs' | 'defer'>;
  readonly deadlines: Deadlines;
  /** With an `announceDelayMs` of 0, everything is sent at once. */
  readonly tuning: Pick<Tuning, 'announceDelayMs'>;
  /** How long a round waits for the network and the disk, however much CPU time there is. */
  readonly ioMs: () => number;
}

/** The round of consensus that follows a turn in which many groups have proposed. */
interface Round {
  readonly startMs: number;
  /** How long it may take because of the work that it causes. */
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

  /** Calls back once, when the waiting calls may go out. */
  wait(released: () => void): void {
    this.#waiting.push(released);
  }

  proposed(groupIdx: number): void {
    if (this.#round === undefined && this.#proposing.at(-1) !== groupIdx)
      this.#proposing = appended(this.#proposing, groupIdx);
  }

  /** The group has had a value chosen, and its executor has had a turn since. */
  chosen(groupIdx: number): void {
    if (this.#round === undefined) return;
    const { startMs, workMs, groupCount, awaited } = this.#round;
    const isFirst = awaited.size === groupCount;
    if (!awaited.delete(groupIdx) || !isFirst) return;
    const { clock, deadlines } = this.#parts;
    const firstMs = Math.min(clock.monotonicMs() - startMs, FIRST_MAX_MS);
    deadlines.set(this, startMs + Math.max(SLOWER_MAX * firstMs, workMs));
  }

  /** `turnMs`: when the turn began. */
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

  /** Waits for the event loop, so that the callers who were answered in this turn can make their next calls first. */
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
