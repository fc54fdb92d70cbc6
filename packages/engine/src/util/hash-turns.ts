/**
 * Spreads the hashes of a node's groups over time (audits/bytes/state-rounds.ts). A hash may block the process, and every replica takes it
 * at the same place in the log. So many hashes in a row would silence all nodes at once, and every group would hold an election.
 */

import type { Clock } from '@gaios/sm-base';
import type { Deadlines, Due } from './deadlines.ts';
import { limited } from './with-timeout.ts';

/** After a hash, a node asks for no other hash for this many times as long as the hash took. */
const GAP_FACTOR = 10;
/** How long the startup checks of a node may take without a gap, in limits of one hash. */
export const CHECK_LIMITS = 2;

export interface Asker {
  /** Asks for a round, and resolves when this node has executed it. Never rejects. */
  ask(): Promise<void>;
}

export class HashTurns implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  /** The smIds of the machines whose hash is neither quick nor can be given up. No group of this node takes it again. */
  readonly leftOut = new Set<number>();
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  /** In the order of their turns. A group is here at most once. */
  readonly #waiting = new Set<Asker>();
  #gapEndsMs = -Infinity;
  #isAsking = false;
  /** Ends with the last check. A group waits here at most once. */
  #checks = Promise.resolve();
  #checkGapEndsMs = -Infinity;

  constructor({ clock, deadlines }: { readonly clock: Clock; readonly deadlines: Deadlines }) {
    this.#clock = clock;
    this.#deadlines = deadlines;
  }

  add(asker: Asker): void {
    this.#waiting.add(asker);
    this.#arm();
  }

  remove(asker: Asker): void {
    this.#waiting.delete(asker);
  }

  /**
   * Runs the startup checks of the groups one after the other (audits/bytes/startup-check.ts). A rollout waits for them, so they keep no gaps
   * between them. Instead, `hasTime` is false while they have used up their time. A check that is slow does not hold up the next.
   * Resolves when the next may begin.
   */
  addCheck(run: (hasTime: boolean) => Promise<void>, limitMs: number): Promise<void> {
    const turn = async (): Promise<void> => {
      const startMs = this.#clock.monotonicMs();
      const allowedMs = CHECK_LIMITS * limitMs;
      const check = run(this.#checkGapEndsMs - startMs < GAP_FACTOR * allowedMs);
      await limited(this.#clock, check, { timeoutMs: allowedMs, facts: {} }).catch(() => {});
      const tookMs = this.#clock.monotonicMs() - startMs;
      this.#checkGapEndsMs = Math.max(this.#checkGapEndsMs, startMs) + GAP_FACTOR * tookMs;
    };
    return (this.#checks = this.#checks.then(turn));
  }

  /** Whether the node has just hashed for longer than this. That happens if it catches up, or if several peers ask at once. */
  hasJustSpent(ms: number): boolean {
    return this.#gapEndsMs - this.#clock.monotonicMs() > GAP_FACTOR * ms;
  }

  /** All members end a hash at about the same time. Each has another `rank`, so that they do not ask at the same time next. */
  hashed(tookMs: number, rank: number): void {
    this.#gapEndsMs = Math.max(this.#gapEndsMs, this.#clock.monotonicMs()) + (GAP_FACTOR + rank) * tookMs;
    this.#arm();
  }

  onDue(): void {
    const [next] = this.#waiting;
    if (next === undefined || this.#isAsking) return;
    this.#isAsking = true;
    this.#waiting.delete(next);
    void next.ask().finally(() => {
      this.#isAsking = false;
      this.#arm();
    });
  }

  #arm(): void {
    if (this.#waiting.size > 0)
      this.#deadlines.set(this, Math.max(this.#gapEndsMs, this.#clock.monotonicMs()));
  }
}
