/**
 * The proposals of all nodes that are chosen, and that this replica has yet to execute. A new proposal waits behind
 * them, however few of them are this node's own.
 */

import type { ChosenInstance } from '@gaios/core';
import { proposalCountOf, WaitEstimate } from '@gaios/sm-base/internal';
import { Queue } from '../util/queue.ts';

/** So few proposals, at an idle replica, are not worth the bookkeeping. */
const IGNORED_MAX = 4;
/** A replica that is further behind is stalled or catching up, and forgets the oldest. */
const INSTANCES_MAX = 65_536;

export interface ExecutionPosition {
  readonly executedUpTo: number;
  readonly executedOfNext: number;
}

export class ChosenBacklog {
  readonly #estimate: WaitEstimate;
  /** `after`: the position of the last proposal before the instance. */
  readonly #instances = new Queue<{ readonly instanceId: number; readonly after: number }>();
  #added = 0;
  #served = 0;

  constructor(sampleMs: number) {
    this.#estimate = new WaitEstimate(sampleMs);
  }

  chosen(instances: readonly ChosenInstance[], executor: ExecutionPosition, nowMs: number): void {
    this.#follow(executor, nowMs);
    for (const { instanceId, value } of instances) {
      const count = proposalCountOf(value);
      if (count <= IGNORED_MAX && instanceId === executor.executedUpTo + 1) continue;
      if (this.#instances.length >= INSTANCES_MAX) this.#instances.shift();
      this.#instances.push({ instanceId, after: this.#added });
      this.#added = this.#estimate.add(nowMs, count);
    }
  }

  /** As `WaitEstimate.excessiveMs`. */
  excessiveMs(patienceMs: number, executor: ExecutionPosition, nowMs: number): number {
    this.#follow(executor, nowMs);
    return this.#estimate.excessiveMs(patienceMs, nowMs);
  }

  #follow({ executedUpTo, executedOfNext }: ExecutionPosition, nowMs: number): void {
    const instances = this.#instances;
    if (instances.length === 0) return;
    while ((instances.first?.instanceId ?? Infinity) <= executedUpTo) instances.shift();
    const { instanceId = 0, after = this.#added } = instances.first ?? {};
    const position = after + (instanceId === executedUpTo + 1 ? executedOfNext : 0);
    if (position <= this.#served) return;
    this.#estimate.served(position, nowMs, position - this.#served);
    this.#served = position;
  }
}
