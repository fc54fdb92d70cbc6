/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Calls
  /**
   * This node no longer has the log entry, because a checkpoint has replaced it.
   *
   * What to do: Read from `getMinChosenInstanceId` onwards. To keep more log, raise `tuning.holdLogCount` and
   * `tuning.holdLogBytes`.
   */
  INSTANCE_NOT_FOUND: 'the instance is not in the log of this node',

  // Checkpoints and backups
  /**
   * The checkpoint is not in this folder or backup. A node deletes old checkpoints as it makes new ones.
   *
   * What to do: See what there is with `gaios checkpoint list`. If you copied a data folder, also copy its folder
   * `checkpoints`. For a restore to a point in time, choose a time from `facts.earliestMs` on.
   */
  CHECKPOINT_NOT_FOUND: 'the checkpoint does not exist',
  /**
   * A file of a checkpoint has a name that could lead out of its folder, or that is invalid on some systems.
   *
   * What to do: Let `getCheckpointState` return relative paths with `/` as the separator, and without `.` or `..`. If
   * the name is in a backup, use another backup.
   */
  CHECKPOINT_BAD_NAME: 'the file name cannot be used in a checkpoint',
  /**
   * A file of a checkpoint is missing, or is a symbolic link, a folder or a device.
   *
   * What to do: Let `getCheckpointState` list only regular files. When you copy a backup, copy its files instead of
   * linking to them.
   */
  CHECKPOINT_NOT_A_FILE: 'a file of the checkpoint is not a regular file',
  /**
   * The checkpoint's list of files contradicts itself, or belongs to another checkpoint.
   *
   * What to do: Use another backup, or make a new checkpoint with `gaios checkpoint create`.
   */
  CHECKPOINT_BAD_MANIFEST: 'the manifest of the checkpoint is inconsistent',
  /**
   * A part of a checkpoint was damaged on its way from another node.
   *
   * What to do: The node tries again by itself. If the error keeps coming, check the network, and the sender's files
   * with `gaios checkpoint verify`.
   */
  CHECKPOINT_BAD_CHUNK: 'a chunk does not match the checkpoint',
  /**
   * A state machine threw or stopped making progress while a checkpoint was made. The last checkpoint is kept, but the log
   * grows meanwhile.
   *
   * What to do: Read the message and `cause`, and correct the class that `facts.smId` names (docs/capacity.md,
   * "When checkpoints are made").
   */
  CHECKPOINT_FAILED: 'the checkpoint could not be made',
  /**
   * A state machine of the group cannot make or load checkpoints, or the option `checkpoints` is off. Such a group keeps its
   * whole log.
   *
   * What to do: Turn the option on, and let every state machine of the group offer checkpoints (docs/capacity.md,
   * "Offering checkpoints").
   */
  CHECKPOINT_NOT_OFFERED: 'a state machine does not support checkpoints',
  /**
   * The group is already making a checkpoint on this node.
   *
   * What to do: Wait until that checkpoint is done, and try again.
   */
  CHECKPOINT_BUSY: 'another checkpoint is in progress',
} as const;
