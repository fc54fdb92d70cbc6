/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Calls
  /**
   * The group found no leader in time, usually because too few of its voters are up. A new group needs all its voters.
   *
   * What to do: Start the nodes that the message names, or check the network to them. If their disks are lost, see
   * docs/recovery.md.
   */
  NO_QUORUM: 'no quorum is available',
  /**
   * A read with the consistency `lease` was sent to a node that does not hold the lease of the group.
   *
   * What to do: Send the read to the leader, or use the default consistency, which works on every node.
   */
  NO_LEASE: 'this node does not hold the lease of the group',
  /**
   * The call needs a master, but the option `useMaster` is off for this group.
   *
   * What to do: Turn `useMaster` on for the group, on all nodes.
   */
  MASTER_NOT_USED: 'the option useMaster does not include the group',
  /**
   * Only the master of the group can do this, and this node is not the master.
   *
   * What to do: Find the master with `getMaster` or `gaios master list`, and make the call there.
   */
  NOT_MASTER: 'this node is not the master of the group',
  /**
   * The proposal was not executed, because the master no longer has the version in `ifMasterVersion`.
   *
   * What to do: Stop the work that you began as master. Check `isMaster` before you propose it again with the new
   * version.
   */
  MASTER_CHANGED: 'the master of the group has changed',
  /**
   * Keys of this state machine have moved from or to the group, so each call must name its slot.
   *
   * What to do: Use a handle with a `key` or a `slot`. Pass the option `place` to
   * `node.propose` and `node.read`. If you have passed it, the group's first move has overtaken the call: repeat it.
   */
  SLOT_REQUIRED:
    'keys have moved, so a call needs a handle with a `key` or a `slot` in a current client. `node.propose` and `node.read` need the option `place`',
  /**
   * The other node cannot lead or did not take over the group in time, or a third node became master.
   *
   * What to do: Check with `gaios status` that the other node is up, is not stalled, and has caught up. Then try again.
   */
  TRANSFER_FAILED: 'the group was not handed over to the other node',
  /**
   * The cursor or read session belongs to another state machine or group, or is from before a repair or restore.
   *
   * What to do: Drop the cursor or session. Read the state again, and go on from the position that this read returns.
   */
  FOREIGN_SESSION: 'the session does not belong to this group',
  /**
   * The group has no state machine with this `smId` on this node.
   *
   * What to do: Check the id, and that `stateMachines`, or the module of `gaios serve`, has the class on every node.
   */
  UNKNOWN_STATE_MACHINE: 'the group has no state machine with this id',
  /**
   * `node.read` was called for a `StateMachine` that has no `query` method. Or `gaios sql` or `gaios machine show` cannot
   * read this kind of state machine.
   *
   * What to do: Add `query` to the class. Or call `readBarrier`, and then read the object yourself. For the commands,
   * follow the message.
   */
  NOT_QUERYABLE: 'the state machine does not implement query()',
  /**
   * This node is not a member of the group, or it is still rebuilding after it lost its disk. A node that was removed answers no
   * read, not even a `local` one.
   *
   * What to do: Call a node that runs the group. If this node was just added or emptied, wait until it has caught up.
   */
  NOT_A_MEMBER: 'this node is not a member of the group, or its disk is not bound to the group',
  /**
   * The group has stopped on this node, because the disk failed, its state machines could not be created, or Gaios found an
   * inconsistency.
   *
   * What to do: Call another node. Find the reason in `cause` or in `gaios status`, remove it, and restart this node
   * (docs/recovery.md).
   */
  GROUP_STOPPED: 'the group has stopped on this node',
  /**
   * The log of this node does not reach this instance yet.
   *
   * What to do: Wait for the instance with `waitFor({ groupIdx, executedUpTo })`, and read it again.
   */
  INSTANCE_NOT_CHOSEN: 'the instance has not been chosen yet',
  /**
   * The operation was not executed, and never will be.
   *
   * What to do: Send the operation again, to this node or another one.
   */
  NOT_EXECUTED: 'the operation was not executed',
  /**
   * The group remembers the last 64 requests of each client, or the last 8 once 10,000 other clients have called. This
   * `requestId` is older. The request may have been executed.
   *
   * What to do: Read the state to find out. Keep at most 64 requests under way for each `clientId`.
   */
  REQUEST_EXPIRED: 'the request id is too old to tell whether the request was executed',
  /**
   * This `requestId` was already used for a request to another state machine of the group.
   *
   * What to do: Give each new request a higher `number`, and each client a `clientId` of its own.
   */
  REQUEST_ID_REUSED: 'the request id was already used for another request',
  /**
   * More than a million clients have used a `requestId` in this group within about an hour, and this `clientId` is not among
   * them. The group has not executed the request, since it could not recognize a repeat. Known clients are still served.
   *
   * What to do: Repeat the request later; the group makes room each minute, as clients reach their hour. To need less room, use
   * one `clientId` for many requests, or spread the clients over more groups.
   */
  REQUEST_IDS_FULL:
    'the group remembers a million clients of the last hour, and has no room for another clientId; try again later, and use each clientId for many requests',
  /**
   * The operation was executed, but no majority confirmed the result that this node got. Either the replicas differ, or
   * a restart or a checkpoint has lost their results.
   *
   * What to do: Do not send the operation again, and do not rely on this result. Run `gaios status` to see whether the
   * replicas differ.
   */
  NOT_CONFIRMED: 'the result was not confirmed by a majority',
  /**
   * The state of this replica differs from the state of the majority. Or the replay of a restore does not lead to the
   * state that the cluster had.
   *
   * What to do: Use another node, and stop any deployment. `gaios status` names the cause (docs/forks.md,
   * "What to do"). For a restore, choose another time (docs/backups.md, "The replay checks itself").
   */
  REPLICA_DIFFERS: 'the state of this replica differs from that of the majority',

  // Membership
  /**
   * The node cannot leave the cluster, because the groups in `facts.memberOf` still depend on it.
   *
   * What to do: Remove the node from these groups first. `gaios member remove` without `--group` does that for the
   * groups of the node that you ask, and `gaios drain` for all. Keep its folder until then.
   */
  STILL_A_MEMBER: 'the node is still a member of other groups',

  // Creating and destroying groups
  /**
   * The cluster already has as many groups as `tuning.groupsMax` allows.
   *
   * What to do: Destroy groups that you no longer need, or raise the limit.
   */
  GROUP_LIMIT: 'the maximum number of groups has been reached',
  /**
   * The group was destroyed while the call was under way.
   *
   * What to do: Stop using the group. Its data is gone.
   */
  GROUP_DESTROYED: 'the group was destroyed',

  // Handles, typed machines and recipes
  /**
   * The command was not executed, because the disks that its group would need are nearly full. Views go on.
   *
   * What to do: Grow the volumes of `facts.nodeIds`, or free space on them. Commands are then taken again by themselves.
   * If a command that `gaios disk allow` lets through needs too much room, delete fewer rows at a time
   * (docs/recovery.md, "A disk fills up").
   */
  NO_SPACE: 'the disks of the group are nearly full',

  // Failures inside a state machine
  /**
   * A state machine's own files contain operations that the log of this node lacks, usually because the data folder was
   * lost. Gaios changes neither.
   *
   * What to do: Bring the data folder back. Or move those files elsewhere, keep them, and start the node again.
   */
  MACHINE_AHEAD_OF_LOG: 'the state machine is ahead of the log of this node',

  // Storage
  /**
   * This node's disk is an old snapshot or a clone, since another member has seen a later state of it. The disk lacks votes,
   * so the node neither votes nor serves, even after a restart.
   *
   * What to do: Stop a clone for good. Otherwise start the node with its newest folder. If that is gone, the node
   * rebuilds once the others have a quorum (docs/recovery.md, "A disk that was rolled back").
   */
  DISK_ROLLED_BACK: 'the disk of this node was rolled back',

  // Checkpoints and backups
  /**
   * A state machine's files are newer than the rest of the checkpoint, so no cluster can be restored from it.
   *
   * What to do: Make the checkpoint or backup again while the group has less load.
   */
  CHECKPOINT_AHEAD: 'a state machine is ahead of the rest of the checkpoint',
} as const;
