/** The calls of `Node` that create, destroy and list groups at run time (docs/membership.md, "Groups at run time"). */

import { GaiosError } from '@gaios/sm-base';
import { boundStorage } from '@gaios/core';
import type { CallOptions, GroupInfo, GroupsApi, MembershipOperation, NewGroup } from './api/types.ts';
import { noneInGroup0, type DirectoryManager } from './directory/manager.ts';
import { MembershipCalls } from './membership-calls.ts';

export abstract class GroupCalls extends MembershipCalls implements GroupsApi {
  protected abstract get directory(): DirectoryManager;

  /**
   * Creates a group. All nodes learn of it from group 0, and its members start it. Resolves when the group is founded,
   * which takes all of its voters. While a voter is down, the call waits (event `groupProgress`). After TIMEOUT
   * (outcome `unknown`) the group exists all the same, and is founded as soon as all of its voters are up.
   *
   * Rejects with these codes when nothing was changed (outcome `not-executed`):
   * - INVALID_ARGUMENT: the index is out of range or 0, the kind is not a text, or an address differs from that in
   *   group 0
   * - UNKNOWN_MEMBER (a node is not in group 0), DUPLICATE_MEMBER, NO_VOTERS
   * - GROUP_EXISTS, GROUP_DRAINING, GROUP_LIMIT
   * - UNKNOWN_KIND: the nodes in `facts.nodeIds` have no machines for this kind
   * - NOT_A_MEMBER: this node is not in group 0
   *
   * Rejects with GROUP_DESTROYED (outcome `executed`) if somebody destroys the group meanwhile. Otherwise rejects as
   * `propose` does.
   */
  async createGroup(group: NewGroup, options: CallOptions = {}): Promise<GroupInfo> {
    const { timeoutMs = 0, ...checked } = this.checkedCall(options);
    const host = this.directory;
    return host.info(await settled(host.calls.create(group, { ...checked, timeoutMs })));
  }

  /**
   * Destroys a group. The group accepts no new calls (GROUP_DRAINING). Calls under way may finish; after `closeDrainMs`
   * they end with GROUP_DESTROYED. Then all members delete the group's log. A member that is down does so when it comes
   * back.
   *
   * Resolves when the directory lists the group as destroyed and this node has nothing of it any more. `createGroup`
   * may then use the index again, for another group with another gid.
   *
   * Rejects with INVALID_ARGUMENT for group 0, which cannot be destroyed, with UNKNOWN_GROUP, and as `propose` does.
   * After TIMEOUT (outcome `unknown`) the destruction continues on its own.
   */
  async destroyGroup(groupIdx: number, options: CallOptions = {}): Promise<void> {
    const { timeoutMs = 0, ...checked } = this.checkedCall(options);
    await settled(this.directory.calls.destroy(groupIdx, { ...checked, timeoutMs }));
  }

  /**
   * All groups that this node knows of, including destroyed ones, as of what it has executed of group 0. Call
   * `readBarrier(0)` first to see everything that was acknowledged anywhere before.
   */
  showGroups(): readonly GroupInfo[] {
    return this.directory.show();
  }

  /**
   * Refuses a change that would leave a group without a voter in group 0. Nobody could tell the directory about new
   * members of such a group, so it would never get one.
   */
  protected override checkLeaving(operation: MembershipOperation): void {
    const stays = staysIn(operation);
    const speaks = (nodeId: number): boolean =>
      boundStorage(this.membershipOf(0).machine.configuration, nodeId) !== '';
    for (const entry of this.directory.show()) {
      const { groupIdx, state } = entry;
      const voters = this.#youngest(entry).members.filter(({ role }) => role === 'voter');
      const nodeIds = voters.map(({ nodeId }) => nodeId).filter(speaks);
      if (groupIdx === 0 || state !== 'live' || nodeIds.length === 0 || nodeIds.some(stays)) continue;
      throw noneInGroup0(groupIdx, nodeIds);
    }
  }

  /**
   * The members according to the group's own log, if this node runs the group. The directory hears of changes later.
   */
  #youngest(entry: GroupInfo): Pick<GroupInfo, 'version' | 'members'> {
    if (!this.groupIdxs.includes(entry.groupIdx)) return entry;
    const own = this.membershipOf(entry.groupIdx).machine.configuration;
    return own.version > entry.version ? own : entry;
  }
}

/** Tells which of the present members stay in the group. */
const staysIn = (operation: MembershipOperation): ((nodeId: number) => boolean) => {
  const { kind } = operation;
  if (kind === 'removeMember') return (nodeId) => nodeId !== operation.nodeId;
  if (kind === 'changeMember') return (nodeId) => nodeId !== operation.from;
  if (kind !== 'changeMembership') return () => true;
  return (nodeId) => operation.target.some((member) => member?.nodeId === nodeId);
};

/** An error without an outcome was thrown before anything was proposed, so nothing was executed. */
const settled = async <T>(call: Promise<T>): Promise<T> => {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof GaiosError) || error.outcome !== undefined) throw error;
    const { code, message, facts, cause } = error;
    throw new GaiosError(code, message, { facts, cause, outcome: 'not-executed' });
  }
};
