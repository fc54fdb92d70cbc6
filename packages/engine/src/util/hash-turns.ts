/**
 * Spreads the hashes of a node's groups over time (audits/bytes/state-rounds.ts). A hash may block the process, and every replica takes it
 * at the same place in the log. So many hashes in a row would silence all nodes at once, and every group would hold an election.
 */

import type { Clock } from '@gaios/sm-base';
import type { Deadlines, Due } from './deadlines.ts';
import { limited } from './with-timeout.ts';

/** After a hash, a node asks for no other hash for this many times as long as the hash took. */
const GAP_FACTOR = 10;
/** The startup checks of a node may run back to back for this many times the time limit of one hash. */
export const CHECK_LIMITS = 2;

export interface Asker {
  /**
   * Proposes a round in which the replicas hash and compare their states, and resolves when this node has executed it.
   * Never rejects.
   */
  ask(): Promise<void>;
}

export class HashTurns implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  /**
   * The smIds of the machines whose hash is slow and cannot be interrupted. No group of this node hashes these machines
   * again.
   */
  readonly leftOut = new Set<number>();
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  /** The groups that wait to ask for a round of hashes, in the order of their turns. A group is here at most once. */
  readonly #waiting = new Set<Asker>();
  #gapEndsMs = -Infinity;
  #isAsking = false;
  /**
   * The chain of the startup checks, which resolves when the last queued check has had its turn. A group is in the
   * chain at most once.
   */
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
   * Queues the startup check of a group (audits/bytes/startup-check.ts). The checks run one after the other, without
   * gaps, since a rollout waits for them. Instead of a gap, `run` gets `hasTime` as false while the checks have used up
   * their time. A check that exceeds its time does not hold up the next. Resolves when the next check may begin.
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

  /**
   * Whether the node has just spent more than `ms` on hashes. That happens if it catches up, or if several peers ask
   * for hashes at once.
   */
  hasJustSpent(ms: number): boolean {
    return this.#gapEndsMs - this.#clock.monotonicMs() > GAP_FACTOR * ms;
  }

  /**
   * Records that a hash has ended, and puts off this node's next request for one. All members end a hash at about the
   * same time. Each has a different `rank`, which lengthens its gap, so that they do not all ask at the same time.
   */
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
