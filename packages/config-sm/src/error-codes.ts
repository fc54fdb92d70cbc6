/** The error codes of this package. After a change, run `npm run error-codes` (CONTRIBUTING.md, "An error code"). */

export const errorCodes = {
  // Calls
  /**
   * Slots have moved from or to the group, so it has their data, or knows where they are.
   *
   * What to do: Keep the group. An idle group costs little.
   */
  GROUP_HAS_SLOTS: 'slots have moved from or to the group, so it cannot be destroyed',
  /**
   * The cluster has no group with this index.
   *
   * What to do: Check the index. If the class has `static groups`, the cluster needs at least that many groups
   * (`groupCount`).
   */
  UNKNOWN_GROUP: 'the group does not exist',

  // Membership
  /**
   * The node id is not an integer from 1 to 65535.
   *
   * What to do: Pass a number in that range. Convert an id from the command line or the environment with `Number`.
   */
  INVALID_NODE_ID: 'a node id must be an integer from 1 to 65535',
  /**
   * Two members would have the same address.
   *
   * What to do: Give each node an address of its own. If nodes have swapped addresses, correct them all at once with
   * `gaios member set`.
   */
  ADDRESS_IN_USE: 'another member has the same address',
  /**
   * The node is already a member, or the list names it twice.
   *
   * What to do: Check the members with `gaios member list`. To make a learner a voter, promote it.
   */
  DUPLICATE_MEMBER: 'the node is named twice, or is already a member',
  /**
   * The node that you named is not a member of the group. A repeated `gaios member remove` succeeds, unless the node that
   * you ask has never known the removed node.
   *
   * What to do: Check the id with `gaios member list`. A node must be a member of group 0 before a new group can
   * include it.
   */
  UNKNOWN_MEMBER: 'the node is not a member of the group',
  /**
   * The list of members has no voter.
   *
   * What to do: Make at least one member a voter. A group needs three voters to survive the loss of one.
   */
  NO_VOTERS: 'a group must have at least one voter',
  /**
   * The change would leave a group without a voter.
   *
   * What to do: Add another voter to that group first.
   */
  LAST_VOTER: 'the last voter of a group cannot be removed',
  /**
   * The learner cannot become a voter yet, because it is down or has not caught up.
   *
   * What to do: Check with `gaios status` that the learner is up, and wait until it has caught up. Then promote it
   * again.
   */
  LEARNER_BEHIND: 'the learner is not ready to vote',
  /**
   * Somebody else changed the members of the group in the meantime.
   *
   * What to do: Look at the members again. Repeat your change if it is still needed.
   */
  VERSION_CONFLICT: 'the membership has changed in the meantime',
  /**
   * Another change of the members has not finished, or the group has not been bootstrapped yet.
   *
   * What to do: Wait, and try again. If the other change cannot finish, undo it with `gaios member take-back`.
   */
  CHANGE_UNDER_WAY: 'another change of the membership is in progress',
  /**
   * There is no unfinished change of the members to take back.
   *
   * What to do: Look at the members with `gaios member list`. To undo a finished change, make the opposite change.
   */
  NOTHING_UNDER_WAY: 'no change of the membership is in progress',
  /**
   * The change was refused, because too few voters would be up and caught up before, during or after it.
   *
   * What to do: Start the voters that are down, or wait for them to catch up. `gaios member plan` shows which ones are
   * missing.
   */
  QUORUM_AT_RISK: 'the change would leave the group without a live, caught-up quorum',

  // Creating and destroying groups
  /**
   * Group 0 has not set up its directory of groups yet. The first `createGroup` or `destroyGroup` does that.
   *
   * What to do: Check that group 0 has a leader, and try again.
   */
  NO_DIRECTORY: 'the directory of groups does not exist yet',
  /**
   * A group with this index already exists.
   *
   * What to do: If you repeated `createGroup`, the first call has succeeded. Otherwise choose a free index;
   * `showGroups` lists those in use.
   */
  GROUP_EXISTS: 'the group already exists',
  /**
   * A node does not list the kind of the group in its option `groupKinds`.
   *
   * What to do: Add the kind to `groupKinds` and `stateMachines` on the nodes in `facts.nodeIds`, and restart them.
   */
  UNKNOWN_KIND: 'some members have no state machines for this kind of group',
  /**
   * The group is being destroyed, and accepts no new calls.
   *
   * What to do: Stop using the group. To reuse its index, wait until `destroyGroup` has finished.
   */
  GROUP_DRAINING: 'the group is being destroyed',
} as const;
