/** What users see of replicas that cannot execute (docs/recovery.md, "A group is stalled"). */

export interface StallStatus {
  /** The nodes whose replica is stalled. */
  readonly nodeIds: readonly number[];
  /**
   * - `all`: every voter that is up is stalled for the same cause, so the group serves nowhere.
   * - `remaining`: that was so, and some nodes execute again, for example with corrected code.
   * - `some`: a fault of these nodes.
   */
  readonly extent: 'all' | 'remaining' | 'some';
  /** What to do. For people. */
  readonly advice: string;
}
