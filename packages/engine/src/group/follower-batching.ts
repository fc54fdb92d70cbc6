/**
 * Lets a follower put off execution briefly, so that it executes several instances together, which takes less CPU time
 * than one by one. The follower still votes at once. It puts off execution only while nobody on its node could notice.
 * So it executes at once after a recent call, and if there is a watcher, a live view or a listener for `executed`. With
 * `announceDelayMs: 0`, it always executes at once.
 */

import type { ChosenInstance } from '@gaios/core';
import { everySmId } from '@gaios/sm-base/internal';
import type { Due } from '../util/deadlines.ts';
import type { GroupShared } from './types.ts';

/**
 * Execution is put off until at most this long after the previous execution. So the first instance after a pause never
 * waits.
 */
const INTERVAL_MS = 20;
/**
 * The follower stops collecting instances once their execution is expected to take this long, since it cannot vote
 * while it executes.
 */
const WORK_MS_MAX = 1;
/**
 * For this long after a call on this node, execution is not put off, since the next call would have to wait for all
 * collected instances.
 */
const AFTER_CALL_MS = 1_000;

interface BatchingGroup {
  readonly groupIdx: number;
  readonly view: { readonly role: string };
  readonly tuning: { readonly announceDelayMs: number };
  readonly calls: number;
  readonly waiters: { readonly hasAny: boolean };
  wake(): void;
}

export class FollowerBatching implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #group: BatchingGroup;
  readonly #shared: GroupShared;
  #calledMs = -Infinity;
  #executedMs = -Infinity;
  /** The bytes that were chosen since the last execution, and how long that execution took for each byte. */
  #bytes = 0;
  #msPerByte = 0;

  constructor(group: BatchingGroup, shared: GroupShared) {
    this.#group = group;
    this.#shared = shared;
  }

  /** Returns whether the execution of these instances is put off. If so, a deadline wakes the group later. */
  postpones(instances: readonly ChosenInstance[]): boolean {
    const group = this.#group;
    const { clock, deadlines, telemetry } = this.#shared;
    if (group.view.role !== 'follower' || group.tuning.announceDelayMs === 0) return false;
    const isObserved = group.calls > 0 || group.waiters.hasAny || telemetry.wants('executed');
    const nowMs = clock.monotonicMs();
    if (isObserved || nowMs < this.#calledMs + AFTER_CALL_MS || !instances.every(this.#mayLag)) return false;
    for (const { value } of instances) this.#bytes += value.length;
    const dueMs = this.#executedMs + INTERVAL_MS;
    if (nowMs >= dueMs || this.#bytes * this.#msPerByte > WORK_MS_MAX) return false;
    if (this.heapIndex < 0) deadlines.set(this, dueMs);
    return true;
  }

  /** Runs the executor, and measures how long the instances that were put off take to execute. */
  run(executor: { run(): void }): void {
    const { clock, deadlines, driver } = this.#shared;
    if (this.#group.calls > 0) this.#calledMs = driver.nowMs;
    if (this.#bytes === 0) return executor.run();
    const bytes = this.#bytes;
    const beganMs = clock.monotonicMs();
    this.#bytes = 0;
    deadlines.remove(this);
    executor.run();
    this.#executedMs = clock.monotonicMs();
    this.#msPerByte = (this.#executedMs - beganMs) / bytes;
  }

  onDue(): void {
    this.#group.wake();
  }

  /**
   * Whether all proposals in this instance may be executed late. That is never true for the built-in machines, for which
   * other nodes wait.
   */
  readonly #mayLag = ({ value }: ChosenInstance): boolean => everySmId(value, this.#mayMachineLag);

  readonly #mayMachineLag = (smId: number): boolean =>
    this.#shared.listener.mayLag(this.#group.groupIdx, smId);
}
