/** What users see of replicas that differ (docs/forks.md). */

/** A replica that differs from others in one machine. */
export interface ForkStatus {
  readonly nodeId: number;
  /** The state machine that differs. 0 stands for the state that Gaios itself keeps for the group. */
  readonly smId: number;
  /** The instance at which the difference was first found. */
  readonly instanceId: number;
  /**
   * - `minority`: the replica differs from a majority.
   * - `code`: the replica differs from a majority, and so does the source of its class. This never applies to a machine
   *   in a release.
   * - `repeated`: the replica differs from a majority again, within an hour of loading the majority's state.
   * - `replay`: when the replica replayed old entries, it got other outcomes than a majority had once confirmed.
   * - `split`: the replicas differ, and none has a majority. A typed machine then refuses commands and linearizable
   *   views.
   */
  readonly cause: 'minority' | 'code' | 'repeated' | 'replay' | 'split';
  /**
   * What the replica does about the difference. `serves`: it keeps running. `reloads`: it has stopped, and loads the
   * state of another replica. `waits`: it has stopped until an operator acts.
   */
  readonly reaction: 'serves' | 'reloads' | 'waits';
  /** What has happened, and what to do. For people. */
  readonly text: string;
}

/** Whether a majority contradicts the replica, so that its state must not go into backups or to other nodes. */
export const isOutvoted = ({ cause }: Pick<ForkStatus, 'cause'>): boolean => cause !== 'split';
