/** What users see of replicas that cannot execute (docs/recovery.md, "A group is stalled"). */

export interface StallStatus {
  /** The nodes whose replica is stalled. */
  readonly nodeIds: readonly number[];
  /**
   * - `all`: every voter that is up is stalled for the same cause, so no node serves the group.
   * - `remaining`: all voters were stalled, but some execute again, for example with corrected code.
   * - `some`: the fault is confined to the nodes in `nodeIds`.
   */
  readonly extent: 'all' | 'remaining' | 'some';
  /** What to do. For people. */
  readonly advice: string;
}
