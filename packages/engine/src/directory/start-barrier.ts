/**
 * Delays the start of groups for which this node has no data on disk. After a crash, this node may have executed less
 * of group 0 than before. A group that looks new may then have been destroyed since, and this node may have forgotten
 * the promises that it made in that group. So each such group waits for a linearizable read of group 0 that began after
 * the group was queued here. That read proves that this node's copy of the directory is up to date.
 */

import type { Due } from '../util/deadlines.ts';
import type { DirectoryContext } from './context.ts';

export class StartBarrier implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #context: DirectoryContext;
  readonly #passed: (groupIdx: number) => void;
  #waiting = new Set<number>();
  #isAsking = false;
  #stopped = false;

  constructor(context: DirectoryContext, passed: (groupIdx: number) => void) {
    this.#context = context;
    this.#passed = passed;
  }

  add(groupIdx: number): void {
    this.#waiting.add(groupIdx);
    this.#arm(0);
  }

  stop(): void {
    this.#stopped = true;
    this.#context.deadlines.remove(this);
  }

  onDue(): void {
    if (this.#isAsking || this.#stopped || this.#waiting.size === 0) return;
    const asked = this.#waiting;
    this.#waiting = new Set();
    this.#isAsking = true;
    void this.#ask(asked);
  }

  async #ask(asked: ReadonlySet<number>): Promise<void> {
    const { tuning } = this.#context.options;
    let directoryIsCurrent = true;
    // The barrier passes only if group 0 has bound this disk. A disk that group 0 will never bind has to be emptied,
    // and that would destroy any group that was bootstrapped on it.
    await this.#context.group0.barrier({ timeoutMs: tuning.timeoutMs }, true).catch(() => {
      directoryIsCurrent = false;
    });
    this.#isAsking = false;
    if (this.#stopped) return;
    for (const groupIdx of asked) {
      if (directoryIsCurrent) this.#passed(groupIdx);
      else this.#waiting.add(groupIdx);
    }
    this.#arm(directoryIsCurrent ? 0 : tuning.heartbeatIntervalMs);
  }

  #arm(delayMs: number): void {
    if (this.#stopped || this.#isAsking || this.#waiting.size === 0) return;
    const { deadlines } = this.#context;
    const dueMs = this.#context.clock.monotonicMs() + delayMs;
    if (this.heapIndex < 0 || this.dueMs > dueMs) deadlines.set(this, dueMs);
  }
}
