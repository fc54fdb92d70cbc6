/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Failures inside a state machine
  /**
   * A step of `migrations` failed, and was rolled back. Or a `SqliteStateMachine` has refused it, because it would not run at the
   * same place of the log on all replicas. `facts.step` is its number, counted from 1.
   *
   * What to do: Correct the step as the message says, and restart the node.
   */
  MACHINE_SCHEMA_FAILED: 'a step of the schema failed',
  /**
   * The SQLite file in `directory` belongs to another state machine, group or program.
   *
   * What to do: Give each state machine on each node a `directory` of its own. Keep the file, since its owner may need it.
   */
  MACHINE_DATABASE_FOREIGN: 'the database does not belong to this state machine',
  /**
   * The database has had more migrations than this code knows, or a newer Gaios wrote it.
   *
   * What to do: Run the newer code on this node. Never remove a step from `migrations`.
   */
  MACHINE_DATABASE_NEWER: 'the database was written by a newer version of the state machine',
} as const;
