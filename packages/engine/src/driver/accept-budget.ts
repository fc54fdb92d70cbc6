/**
 * Limits the memory for values that lagging groups have accepted ahead of their logs, summed over all groups of the
 * node. A node that returns after an absence is behind in all its groups at once, and keeps each such value in memory
 * until the group's log has caught up with it. Refusing a value is safe: to the leader, it looks like a lost message.
 */

export interface LaggingGroup {
  readonly view: { readonly chosenUpTo: number };
  readonly isStopped: boolean;
}

export class AcceptBudget {
  readonly #bytesMax: number;
  /**
   * For each group, the size of its accepted values when it last accepted an instance ahead of its log. These bytes
   * count against the budget until the group's log has reached `upTo`.
   */
  readonly #groups = new Map<LaggingGroup, { readonly upTo: number; readonly bytes: number }>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Returns whether the group may accept this instance, and if so charges it to the budget. `bytes` is the size of all
   * accepted values of the group, including this instance.
   */
  admits(group: LaggingGroup, instanceId: number, bytes: number): boolean {
    let total = bytes;
    for (const [other, ahead] of this.#groups) {
      if (other.isStopped || other.view.chosenUpTo >= ahead.upTo) this.#groups.delete(other);
      else if (other !== group) total += ahead.bytes;
    }
    if (total > this.#bytesMax) return false;
    this.#groups.set(group, { upTo: Math.max(instanceId, this.#groups.get(group)?.upTo ?? 0), bytes });
    return true;
  }
}
