/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Offline repair
  /**
   * The folders hold different histories of a group. Either no history has a majority, or nodes have served after a rollback.
   *
   * What to do: Decide which history to keep. Plan the repair again without the folders that have the other one, and
   * keep those folders.
   */
  REPAIR_UNDECIDED: 'the data folders contain conflicting histories',
  /**
   * The folders have changed since the plan was made, or they are not the same folders.
   *
   * What to do: Plan the repair again, read the plan, and apply its new hash. For an offline repair, first make sure that
   * all the nodes are stopped.
   */
  REPAIR_PLAN_CHANGED: 'the repair plan has changed',
  /**
   * The folders are enough for a quorum in every group, so there is nothing to repair.
   *
   * What to do: Start the nodes on these folders. Then replace the lost nodes (docs/membership.md). If the folders are
   * snapshots or copies, plan with `--restored` instead.
   */
  REPAIR_NOT_NEEDED: 'there is nothing to repair',
  /**
   * Two of the folders belong to the same node, or the folders belong to different clusters.
   *
   * What to do: Name one folder for each surviving node of the cluster. If a node has two, use the newer one.
   */
  REPAIR_FOLDERS: 'the data folders do not belong together',

  // Checkpoints and backups
  /**
   * Some members may still have deleted data on their disks. `facts.nodeIds` names them, and `facts.problems` says why.
   *
   * What to do: Start the nodes that are down, or remove them from the cluster. Then repeat the purge (docs/erasure.md).
   */
  PURGE_INCOMPLETE: 'the purge is not complete',
} as const;
