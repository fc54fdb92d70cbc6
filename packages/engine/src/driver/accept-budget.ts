/**
 * Limits the values that all groups together accept ahead of their logs. A node that returns is behind in all its groups
 * at once, and keeps each such value in memory until its log has reached it. To refuse one is safe: to the leader, it
 * looks like a lost message.
 */

export interface LaggingGroup {
  readonly view: { readonly chosenUpTo: number };
  readonly isStopped: boolean;
}

export class AcceptBudget {
  readonly #bytesMax: number;
  /** What each group had when it last accepted ahead. That counts until its log has reached `upTo`. */
  readonly #groups = new Map<LaggingGroup, { readonly upTo: number; readonly bytes: number }>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** `bytes`: the size of all accepted values of the group, including this instance. */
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
