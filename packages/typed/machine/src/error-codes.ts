/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Handles, typed machines and recipes
  /**
   * The key function of a member has thrown, has run for half a second, or has not returned a string.
   *
   * What to do: Correct the function. The node's log has the cause.
   */
  KEY_FAILED: 'the key function failed',
  /**
   * The stored data needs an older version of the class, which this node does not have.
   *
   * What to do: Restore the old class, and name it as `static previous` in the version after it
   * (docs/typed/without-releases.md). If the machine runs under a release, give the node the option `machines`.
   */
  MACHINE_VERSION_MISSING: 'the data needs a version of the machine that this node does not have',
  /**
   * The fields of `state`, the migrations or `static groups` were changed without a new version of the class.
   *
   * What to do: Restart the node with the previous code. Make the change in a new version (docs/typed/without-releases.md).
   * The number of groups can never change.
   */
  MACHINE_FIELDS_CHANGED: 'the class of the machine was changed without a new version',
  /**
   * `migrate`, or a step of `migrations`, threw. The old version stays in force, and its state is unchanged.
   *
   * What to do: Read the error with `gaios machine failures`. Correct the migration, and deploy it again.
   */
  MACHINE_MIGRATION_FAILED: 'the migration to a new version of the machine failed',
  /**
   * The idempotency key was already used with another command or argument. This call changed nothing.
   *
   * What to do: Use a new key for each new command. When you repeat a command, pass exactly the same argument.
   */
  IDEMPOTENCY_KEY_REUSED: 'the idempotency key was already used for another command or argument',
  /**
   * The machine has no room to remember another idempotency key for this caller. This call changed nothing.
   *
   * What to do: Try again when older keys have expired. To make more room, raise `idempotencyBytesMax` with `setLimits`
   * (docs/typed/clients.md, "Idempotency keys").
   */
  IDEMPOTENCY_KEYS_FULL:
    'the machine has no room for another idempotency key of this caller; try again when older ones have expired',
} as const;
