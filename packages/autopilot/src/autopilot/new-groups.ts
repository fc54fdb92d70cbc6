/**
 * Says when and where a group is created. A rollout may raise `groupCount` together with the code for the new groups.
 * Such a group could never begin on voters with the old code, so they first try to make its machines.
 */

import type { AutopilotContext, NewGroups } from '@gaios/engine/internal';
import { runsKind } from './facts.ts';
import type { Presence, Roster } from './roster.ts';

export class GroupPreparation implements NewGroups {
  /** This node can make the machines of the missing groups below this index. */
  limit: number;
  /** It cannot make those of the group at `limit`. */
  hasFailed = false;
  readonly #context: AutopilotContext;
  readonly #roster: Roster;

  constructor(context: AutopilotContext, roster: Roster) {
    this.#context = context;
    this.#roster = roster;
    this.limit = context.node.options.groupCount;
  }

  /** Makes the machines of the groups that a peer's `groupCount` adds. Returns whether there was anything to try. */
  prepare(groupCount: number): boolean {
    const { groups, directory, node } = this.#context;
    if (groupCount <= this.limit || this.hasFailed) return false;
    if (groups.at(0)?.view.votes !== true || !directory.machine.hasStarted) return false;
    try {
      for (; this.limit < groupCount; this.limit++)
        if (directory.machine.get(this.limit) === undefined) this.#context.prepareGroup(this.limit);
    } catch (error) {
      this.hasFailed = true;
      const message = 'a peer has a higher groupCount, and this node lacks the code of its new groups';
      node.telemetry.log('info', message, { groupIdx: this.limit, error });
    }
    return true;
  }

  /** A voter that is down is not waited for, unless it has failed. */
  get canCreateAll(): boolean {
    const { node, peers } = this.#context;
    const isPending = (nodeId: number): boolean => {
      const groupLimit = this.#roster.lastPresenceOf(nodeId)?.groupLimit;
      if (groupLimit === undefined) return this.#isConnecting(nodeId);
      return groupLimit > 0 && groupLimit < node.options.groupCount;
    };
    return (
      this.whyPostponed === undefined && !this.#voters.some((id) => peers.liveness.isUp(id) && isPending(id))
    );
  }

  /** Why the missing groups of this node's `groupCount` have to wait for the end of a rollout, if they do. */
  get whyPostponed(): string | undefined {
    const { node, directory } = this.#context;
    const hasFailed = ({ groupLimit, unfit }: Presence): boolean =>
      groupLimit < node.options.groupCount &&
      unfit.includes(groupLimit) &&
      directory.machine.get(groupLimit) === undefined;
    for (const nodeId of this.#voters) {
      const presence = this.#roster.lastPresenceOf(nodeId);
      if (presence !== undefined && hasFailed(presence))
        return `group ${presence.groupLimit} is not created yet, because node ${nodeId} cannot make its machines. Go on with the rollout`;
    }
    return undefined;
  }

  wanting(kind: string): number[] {
    const { groups, directory } = this.#context;
    return (groups.at(0)?.members ?? []).flatMap((member) => {
      const { nodeId, isEverywhere, isBound, state } = this.#roster.factsOf(member);
      const kinds = directory.machine.announced(nodeId)?.kinds;
      return isEverywhere && isBound && state !== 'lost' && runsKind({ kinds }, { kind }) ? nodeId : [];
    });
  }

  /** Whether a peer has yet to say anything. One that runs without `discover` never does, and counts as up after a while. */
  #isConnecting(nodeId: number): boolean {
    const member = this.#context.groups.at(0)?.members.find((each) => each.nodeId === nodeId);
    return member !== undefined && this.#roster.factsOf(member).state === 'down';
  }

  get #voters(): number[] {
    const { members = [] } = this.#context.groups.at(0) ?? {};
    return members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
  }
}
