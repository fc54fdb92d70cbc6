/** What users see of replicas that differ (docs/forks.md). */

/** A replica that differs from others in one machine. */
export interface ForkStatus {
  readonly nodeId: number;
  /** 0: the state of Gaios itself. */
  readonly smId: number;
  /** Where the difference was first found. */
  readonly instanceId: number;
  /**
   * - `minority`: it differs from a majority.
   * - `code`: the same, and the source of its class differs, too. Never under a release.
   * - `repeated`: the same, within an hour of loading the state of the majority.
   * - `replay`: old entries had other outcomes than a majority once confirmed.
   * - `split`: the replicas differ, and none has a majority. A typed machine then refuses commands and linearizable views.
   */
  readonly cause: 'minority' | 'code' | 'repeated' | 'replay' | 'split';
  /** `serves`: it has not stopped. `reloads`: it has stopped, and loads the state of others. `waits`: it has stopped until an operator acts. */
  readonly reaction: 'serves' | 'reloads' | 'waits';
  /** What has happened, and what to do. For people. */
  readonly text: string;
}

/** Whether the state of the replica must not go into backups or to other nodes. */
export const isOutvoted = ({ cause }: Pick<ForkStatus, 'cause'>): boolean => cause !== 'split';
