/**
 * Lets a follower execute several instances together, which takes less CPU time than one by one. It votes at once in any
 * case, and waits only while nobody on its node could notice. So it executes at once after a recent call, and for a watcher, a
 * live view or a listener for `executed`. Only the entries of typed machines wait.
 */

import type { ChosenInstance } from '@gaios/core';
import { decodeBatch } from '@gaios/sm-base';
import type { Due } from '../util/deadlines.ts';
import type { GroupShared } from './types.ts';

/** The longest time from one execution to the next. So the first instance after a pause never waits. */
const INTERVAL_MS = 20;
/** A batch ends once it is expected to take this long, since the follower cannot vote while it executes. */
const WORK_MS_MAX = 1;
/** Nothing waits for this long after a call on this node, since the next call would have to wait for the whole batch. */
const AFTER_CALL_MS = 1_000;

interface BatchingGroup {
  readonly groupIdx: number;
  readonly view: { readonly role: string };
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

  /** Returns whether the execution of these instances waits. If so, the group is woken later. */
  postpones(instances: readonly ChosenInstance[]): boolean {
    const group = this.#group;
    const { clock, deadlines, telemetry, listener } = this.#shared;
    if (group.view.role !== 'follower' || !listener.mayLag(group.groupIdx)) return false;
    const isObserved = group.calls > 0 || group.waiters.hasAny || telemetry.wants('executed');
    const nowMs = clock.monotonicMs();
    if (isObserved || nowMs < this.#calledMs + AFTER_CALL_MS || !instances.every(this.#mayLag)) return false;
    for (const { value } of instances) this.#bytes += value.length;
    const dueMs = this.#executedMs + INTERVAL_MS;
    if (nowMs >= dueMs || this.#bytes * this.#msPerByte > WORK_MS_MAX) return false;
    if (this.heapIndex < 0) deadlines.set(this, dueMs);
    return true;
  }

  /** Executes all that waits. */
  run(executor: { run(): void }): void {
    const { clock, deadlines, driver } = this.#shared;
    if (this.#group.calls > 0) this.#calledMs = driver.nowMs;
    if (this.#bytes === 0) return executor.run();
    const [bytes, beganMs] = [this.#bytes, clock.monotonicMs()];
    this.#bytes = 0;
    deadlines.remove(this);
    executor.run();
    this.#executedMs = clock.monotonicMs();
    this.#msPerByte = (this.#executedMs - beganMs) / bytes;
  }

  onDue(): void {
    this.#group.wake();
  }

  /** Machines on bytes may tell their program of each change, and other nodes wait for the built-in machines. */
  readonly #mayLag = ({ value }: ChosenInstance): boolean => {
    try {
      const { proposals } = decodeBatch(value);
      return (
        proposals.length > 0 &&
        proposals.every(({ smId }) => this.#shared.listener.mayLag(this.#group.groupIdx, smId))
      );
    } catch {
      // The executor stops the group for a value that it cannot read.
      return false;
    }
  };
}
