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

  // Clients
  /**
   * The caller may not make this call. `clients.authorize` refused it, the page's origin is not allowed, the machine
   * offers its events only through feeds, the request came from another computer in plain text, or the call
   * would bypass a member that a subclass of the map overrides.
   *
   * What to do: Use a token that has the right, add the origin to `clients.origins`, watch a feed, use TLS, or override
   * the call, too. The message says which applies.
   */
  FORBIDDEN: 'this client may not make the call',
} as const;
