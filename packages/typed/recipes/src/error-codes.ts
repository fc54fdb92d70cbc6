/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Handles, typed machines and recipes
  /**
   * The machine behind a recipe has reached its limit of locks, jobs, keys or bytes.
   *
   * What to do: Delete what you no longer need, or raise the limit that the message names with `setLimits` (docs/typed/recipes.md).
   */
  MACHINE_FULL: 'the machine is full',
  /**
   * `increment` was called on a key of the map whose value is not a safe integer. Nothing was changed.
   *
   * What to do: Use another key for the counter, or set the key to an integer.
   */
  NOT_AN_INTEGER: 'the value of the key is not an integer, so it cannot be incremented',
  /**
   * `increment` would take a counter of the map beyond `Number.MAX_SAFE_INTEGER`, or below its negative. Nothing was changed.
   *
   * What to do: Reset the counter, or count in larger units.
   */
  COUNTER_OVERFLOW: 'the count would leave the range of safe integers',
  /**
   * You no longer hold the lock: it was released, or could not be renewed in time. This is the reason of the lock's
   * signal `lost`.
   *
   * What to do: Stop the work that the lock protects. Acquire the lock again before you go on.
   */
  LOCK_LOST: 'the lock is no longer held',
  /**
   * The map has refused an `expiresAt`. The group's agreed time is ahead of the clocks, so the key would expire much too early.
   *
   * What to do: Use `ttlMs` until the clocks have caught up, or stop the group's voters for as long as `facts.leadMs`
   * (docs/typed/recipes.md, "Dates and clocks").
   */
  CLOCK_AHEAD: 'the agreed time of the group is ahead of the clocks',
  /**
   * A worker has asked a queue for a job, on a copy, or on a node that runs with `performEffects: false`. `work` and `take` keep waiting.
   *
   * What to do: On a copy of production, purge production's jobs first. Then start the nodes with `--perform-effects`.
   */
  EFFECTS_OFF: 'effects are off on this node, so its queues hand out no jobs',
} as const;
