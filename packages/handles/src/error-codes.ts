/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Handles, typed machines and recipes
  /**
   * The machine has no command, view, feed or effect with this name, or its state lacks the path of `gaios machine show`.
   *
   * What to do: Check the name against `facts.known`. If the member is new, deploy it to the nodes first.
   */
  UNKNOWN_NAME: 'the machine has no such member',
  /**
   * The command changed nothing, because it would add to an outbox that is full.
   *
   * What to do: Find out why the outbox does not drain: a performer is missing or fails, or dead letters have piled up.
   * Then call again (docs/typed/effects.md, "The backlog").
   */
  BACKLOG_FULL: 'the outbox of the machine is full: its effects are not being performed',
  /**
   * The machine forgot this caller while a command was under way, so the command may or may not have run.
   *
   * What to do: Read the state, or repeat the command with the same `idempotencyKey`. The handle itself goes on
   * working.
   */
  SESSION_EXPIRED: 'the session has ended',
  /**
   * The handler threw, or produced a value that cannot be stored. Gaios undid all its changes.
   *
   * What to do: Read the error with `gaios machine failures`, fix the bug, and deploy (docs/typed/failures.md).
   */
  COMMAND_FAILED: 'the handler of the command failed',
} as const;
