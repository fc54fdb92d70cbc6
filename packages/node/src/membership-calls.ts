/** The calls of `Node` about membership (docs/membership.md). Each one becomes a `MembershipOperation`. */

import { requireOperation, type MembershipOperation, type Plan } from '@gaios/config-sm';
import type {
  ChangedMembership,
  ChangeOptions,
  GroupChange,
  Membership,
  MembershipApi,
  TargetMember,
} from './api/types.ts';
import { inTurn, introduce } from './membership/rollout.ts';
import { GuardedEmitter } from './api/hooks.ts';
import type { GroupMembership } from './membership/membership.ts';

export abstract class MembershipCalls extends GuardedEmitter implements MembershipApi {
  abstract get nodeId(): number;

  /** @throws GaiosError UNKNOWN_GROUP */
  protected abstract membershipOf(groupIdx: number): GroupMembership;
  /** Fills in the node's default timeout. @throws GaiosError CLOSED, INVALID_ARGUMENT */
  protected abstract checkedCall(options: ChangeOptions): ChangeOptions;
  /** Indexes of the groups that run on this node. */
  protected abstract get groupIdxs(): readonly number[];
  /** @throws GaiosError LAST_VOTER if all voters of some other group would leave group 0 */
  protected abstract checkLeaving(operation: MembershipOperation): void;

  /**
   * The members of a group, each with the disk that it is bound to, as of the last instance executed on this node. Call
   * `readBarrier` first to see all changes that were completed before.
   * @throws GaiosError UNKNOWN_GROUP
   */
  showMembership(groupIdx: number): Membership {
    const {
      gid,
      version,
      members,
      outgoing,
      formerDisks = [],
    } = this.membershipOf(groupIdx).machine.configuration;
    return { groupIdx, gid, version, members, ...(outgoing === undefined ? {} : { outgoing }), formerDisks };
  }

  /**
   * What a change of the membership would do: its steps, the quorum before, during and after it, which nodes are live,
   * how far they are behind, and whose failure would cost the quorum. `refusals` lists the reasons for which the change
   * would be refused. Changes nothing. Rejects if the operation itself is invalid.
   */
  async planMembership(
    groupIdx: number,
    wanted: MembershipOperation | readonly TargetMember[],
  ): Promise<Plan> {
    this.checkedCall({});
    const operation = operationOf(wanted);
    requireOperation(operation);
    if (groupIdx === 0) this.checkLeaving(operation);
    return this.membershipOf(groupIdx).plan(operation);
  }

  /**
   * Adds a voter. The node is a learner until it has caught up. You can start it before or after this call, on an empty
   * folder, as a learner.
   */
  addMember(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'addMember', nodeId, address }, options);
  }

  addLearner(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'addLearner', nodeId, address }, options);
  }

  /**
   * Removes any node, including this node and the leader. A leader hands over first. Stop the removed node only after
   * this call has resolved.
   */
  removeMember(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'removeMember', nodeId }, options);
  }

  /** Removes this node from the group. */
  leave(groupIdx: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.removeMember(groupIdx, this.nodeId, options);
  }

  /** Replaces node `from` by node `to`, which gets its role. `to` may already be a learner. */
  changeMember(
    groupIdx: number,
    from: number,
    to: { readonly nodeId: number; readonly address: string },
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeMember', from, to }, options);
  }

  /** Makes a learner a voter. Rejects with LEARNER_BEHIND if the learner has not caught up. */
  promote(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'promote', nodeId }, options);
  }

  demote(groupIdx: number, nodeId: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'demote', nodeId }, options);
  }

  /** Gives a member another address. Node and disk stay the same. Also works while the node is down. */
  changeAddress(
    groupIdx: number,
    nodeId: number,
    address: string,
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeAddress', nodeId, address }, options);
  }

  /** Changes the membership to `target`, whatever it is now. */
  changeMembership(
    groupIdx: number,
    target: readonly TargetMember[],
    options?: ChangeOptions,
  ): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'changeMembership', target }, options);
  }

  /** Leaves a joint configuration that cannot be completed, back to the old members. */
  takeBack(groupIdx: number, options?: ChangeOptions): Promise<ChangedMembership> {
    return this.#change(groupIdx, { kind: 'takeBack' }, options);
  }

  /**
   * Makes the same change in every group of this node and returns the result of each. An error in one group does not
   * reject the call; it is in that group's result.
   */
  async changeAllGroups(
    operation: MembershipOperation,
    options: ChangeOptions = {},
  ): Promise<readonly GroupChange[]> {
    requireOperation(operation);
    const outcomes: GroupChange[] = [];
    await introduce(this, operation, this.groupIdxs, options);
    for (const groups of inTurn(operation, this.groupIdxs)) {
      const some = groups.map(async (groupIdx): Promise<GroupChange> => {
        try {
          return { groupIdx, changed: await this.#change(groupIdx, operation, options) };
        } catch (error) {
          return { groupIdx, error };
        }
      });
      outcomes.push(...(await Promise.all(some)));
    }
    return outcomes.toSorted((a, b) => a.groupIdx - b.groupIdx);
  }

  async #change(
    groupIdx: number,
    operation: MembershipOperation,
    options: ChangeOptions = {},
  ): Promise<ChangedMembership> {
    const checked = this.checkedCall(options);
    requireOperation(operation);
    if (groupIdx === 0 && checked.force !== true) this.checkLeaving(operation);
    const { configuration, steps } = await this.membershipOf(groupIdx).change(operation, checked);
    const { version, members } = configuration;
    return { groupIdx, version, members, steps };
  }
}

const operationOf = (wanted: MembershipOperation | readonly TargetMember[]): MembershipOperation =>
  Array.isArray(wanted)
    ? { kind: 'changeMembership', target: wanted as readonly TargetMember[] }
    : (wanted as MembershipOperation);
