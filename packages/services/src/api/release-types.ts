/** What `status()` shows of releases (docs/typed/changing-machines.md). */

export interface ReleasesStatus {
  /** The release that this process was started with. */
  readonly own: Pick<ReleaseTarget, 'hash' | 'label'>;
  /** The machines of that release. */
  readonly smIds: readonly number[];
  /** The release that the machines run, or switch to. Absent until the cluster has chosen its first one. */
  readonly target?: ReleaseTarget;
  /** The last 32 targets, oldest first. */
  readonly history: readonly ReleaseTarget[];
  /** Only at the leader of group 0: what its own release, or the end of an adoption, waits for. */
  readonly waiting?: ReleaseWait;
  /**
   * Only in a cluster that has run its machines as classes. `pending`: it still does. `underWay`: some member still needs
   * the classes for its log. `done`: you can edit the classes, and delete `previous`.
   */
  readonly adoption?: 'pending' | 'underWay' | 'done';
}

export interface ReleaseTarget {
  /** The `version` of the machines that run it. Going back to earlier code takes a new number. */
  readonly number: number;
  readonly hash: string;
  readonly label?: string;
  /** When it became the target, in ms since 1970. */
  readonly atMs: number;
  /** It took over from classes. */
  readonly isAdoption?: true;
}

export interface ReleaseWait {
  /**
   * - `deployment`: the nodes are down, or run other code.
   * - `held`: `holdUpgrades` or `static holdUpgrade` leaves the release to an operator.
   * - `confirmation`: the release may not understand the state, so an operator has to confirm it.
   * - `trial`: the node in `nodeIds` was asked to try a migration, and has not finished.
   * - `migration`: its trial has failed in a group.
   * - `group`: it cannot be tried in a group at the moment.
   * - `adoption`: the nodes are down, or still have log that needs the classes.
   */
  readonly reason: 'deployment' | 'held' | 'confirmation' | 'trial' | 'migration' | 'group' | 'adoption';
  /** Says the same to people. It quotes no data. */
  readonly message: string;
  /** The nodes that it waits for. Empty if it waits for something else. */
  readonly nodeIds: readonly number[];
  /** Where the trial runs, has failed, or could not be made. */
  readonly groupIdx?: number;
  readonly smId?: number;
  /** With `migration`: why it has failed. It may quote the data. */
  readonly error?: string;
  /** With `migration`: a process has ended during the trial. Only `gaios machine upgrade` repeats that trial. */
  readonly isInterrupted?: true;
}
