/**
 * Groups that this node would start without any data on disk. After a crash, this node may have executed less of group
 * 0 than before. A group that looks new may then have been destroyed since, and this node may have forgotten the
 * promises that it gave in it. So each such group waits for a linearizable read of group 0 that began after the group
 * was added here, which proves that the directory on this node is up to date.
 */

import type { Deadlines, Due } from '../util/deadlines.ts';

export interface StartBarrierParts {
  readonly deadlines: Deadlines;
  readonly nowMs: () => number;
  readonly retryMs: number;
  /** A linearizable read of group 0. Rejects if it fails. */
  readonly barrier: () => Promise<void>;
  readonly passed: (groupIdx: number) => void;
}

export class StartBarrier implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: StartBarrierParts;
  #waiting = new Set<number>();
  #isAsking = false;
  #stopped = false;

  constructor(parts: StartBarrierParts) {
    this.#parts = parts;
  }

  add(groupIdx: number): void {
    this.#waiting.add(groupIdx);
    this.#arm(0);
  }

  stop(): void {
    this.#stopped = true;
    this.#parts.deadlines.remove(this);
  }

  onDue(): void {
    if (this.#isAsking || this.#stopped || this.#waiting.size === 0) return;
    const asked = this.#waiting;
    this.#waiting = new Set();
    this.#isAsking = true;
    void this.#ask(asked);
  }

  async #ask(asked: ReadonlySet<number>): Promise<void> {
    const { barrier, passed, retryMs } = this.#parts;
    let directoryIsCurrent = true;
    await barrier().catch(() => {
      directoryIsCurrent = false;
    });
    this.#isAsking = false;
    if (this.#stopped) return;
    for (const groupIdx of asked) {
      if (directoryIsCurrent) passed(groupIdx);
      else this.#waiting.add(groupIdx);
    }
    this.#arm(directoryIsCurrent ? 0 : retryMs);
  }

  #arm(delayMs: number): void {
    if (this.#stopped || this.#isAsking || this.#waiting.size === 0) return;
    const { deadlines, nowMs } = this.#parts;
    const dueMs = nowMs() + delayMs;
    if (this.heapIndex < 0 || this.dueMs > dueMs) deadlines.set(this, dueMs);
  }
}
