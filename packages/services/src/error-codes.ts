/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Calls
  /**
   * A repair or a partial restore has left slots with two owners or none. The message names them.
   *
   * What to do: Run `gaios slots assign` (docs/reference/slots.md, "After a repair or a partial restore").
   */
  SLOT_CONFLICT: 'some slots have two owners or none',

  // Handles, typed machines and recipes
  /**
   * The watcher is too far behind. The machine no longer keeps the event after its cursor.
   *
   * What to do: Read the state with a view that also returns `at.cursor`, and watch from that cursor (docs/typed/events.md).
   */
  COMPACTED: 'the events after this cursor are no longer kept',
  /**
   * The member derives its key, and that key belongs to another group than the one that the call has reached.
   *
   * What to do: Call the member without a key or group. If you already do, check that its key function and its schema give the
   * same key each time. The error can also occur for a moment while a release changes the key function (docs/typed/keys.md).
   */
  WRONG_GROUP: 'the key of the call belongs to another group',
} as const;
