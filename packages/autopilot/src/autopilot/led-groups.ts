/** Reports on the groups that this node leads, and carries out the orders for them as ordinary changes of members. */

import type { TargetMember } from '@gaios/config-sm';
import { boundStorage, type Member } from '@gaios/core';
import { BY_PROGRESS, reasonOf, type AutopilotContext, type Group } from '@gaios/engine/internal';
import { isSameAddress } from '@gaios/sm-base';
import { vacatedAddress } from '@gaios/sm-base/internal';
import { haveSameIds, sentence } from './context.ts';
import type { GroupReport, Order } from './messages.ts';

interface Attempt {
  /** The order, as JSON. */
  readonly text: string;
  readonly abort: AbortController;
  isRunning: boolean;
  problem: string;
}

export class LedGroups {
  readonly #context: AutopilotContext;
  readonly #attempts = new Map<number, Attempt>();
  /** The version of each group's configuration that a quorum is known to have executed. */
  readonly #settled = new WeakMap<Group, number>();

  constructor(context: AutopilotContext) {
    this.#context = context;
  }

  get isBusy(): boolean {
    return this.#attempts.size > 0;
  }

  /** A group that is stalled on all voters needs a leader, who gives a vote to the node that brings the cure. */
  attendToStalls(): void {
    const { groups, stalls, node } = this.#context;
    // With that option, a leader proposes nothing before it has executed its whole log.
    const canPropose = !node.options.changeValueBeforePropose;
    for (const group of groups.all) {
      group.membership.followLog();
      const isStalled = group.awaitsCure && stalls.facts(group)?.isEverywhere === true;
      // A stalled leader cannot hand over. So one that is losing its vote resigns, and a voter that stays ends the change.
      group.leadership.mayLeadStalled =
        canPropose && isStalled && idsOf(group.membership.current.members, 'voter').includes(node.nodeId);
    }
  }

  reports(): GroupReport[] {
    const { groups, directory, node } = this.#context;
    const addresses = new Map(groups.at(0)?.members.map(({ nodeId, address }) => [nodeId, address]));
    const hasMoved = ({ nodeId, address }: Member): boolean => {
      const onRecord = addresses.get(nodeId) ?? address;
      return onRecord !== address && !isSameAddress(onRecord, address);
    };
    return groups.all.flatMap((group) => {
      const { version, members, outgoing = [] } = group.membership.current;
      if (!group.leads || version === 0) return [];
      return {
        groupIdx: group.groupIdx,
        version,
        voters: idsOf(members, 'voter'),
        learners: idsOf(members, 'learner'),
        outgoing: idsOf(outgoing, 'voter'),
        isChanging: !this.#isSettled(group),
        isSmall: this.#bytesOf(group) <= node.options.tuning.smallGroupBytes,
        hasOldAddress: members.some(hasMoved),
        problem: this.#attempts.get(group.groupIdx)?.problem ?? '',
        gid: group.historyId,
        isStalled: group.awaitsCure,
        mayReadmit: directory.group0.isLearning,
        machines: machinesWithData(group),
        returning: members.flatMap((each) =>
          each.storageId === '' && this.#returningDisks(group, [each]).length > 0 ? each.nodeId : [],
        ),
      };
    });
  }

  /** Replaces all orders. A change that is given up leaves at most a learner behind, or is completed by the leader. */
  obey(orders: readonly Order[]): void {
    const texts = new Map(orders.map((order) => [order.groupIdx, JSON.stringify(order)]));
    for (const [groupIdx, { text, abort }] of this.#attempts) {
      if (texts.get(groupIdx) === text) continue;
      this.#attempts.delete(groupIdx);
      abort.abort();
    }
    for (const order of orders) {
      const text = texts.get(order.groupIdx) ?? '';
      const attempt = this.#attempts.get(order.groupIdx) ?? {
        text,
        abort: new AbortController(),
        isRunning: false,
        problem: '',
      };
      this.#attempts.set(order.groupIdx, attempt);
      if (!attempt.isRunning) void this.#attempt(order, attempt);
    }
  }

  /** Never rejects. The next message repeats an order that has failed. */
  async #attempt(order: Order, attempt: Attempt): Promise<void> {
    attempt.isRunning = true;
    try {
      await this.#change(order, attempt.abort.signal);
    } catch (error) {
      attempt.problem = sentence(reasonOf(error));
    }
    attempt.isRunning = false;
  }

  async #change({ groupIdx, from, members: target }: Order, signal: AbortSignal): Promise<void> {
    const { groups, node } = this.#context;
    const group = groups.at(groupIdx);
    if (group === undefined) return;
    const options = { timeoutMs: node.options.tuning.timeoutMs, signal };
    const mayReadmit =
      this.#returningDisks(group, target).length > 0 && (await this.#isGroup0Current(group, target, options));
    const { version, members, outgoing } = group.membership.current;
    if (outgoing !== undefined || !haveSameIds(idsOf(members, 'voter'), from)) return;
    const limits = { ...options, version, [BY_PROGRESS]: true };
    const readmit = mayReadmit ? this.#returningDisks(group, target) : [];
    const next = withAddressesVacated(members, target) ?? target;
    await group.membership.change({ kind: 'changeMembership', target: next }, limits, { readmit });
  }

  /**
   * Only a current group 0 proves that a former disk was not replaced. Without that proof a change goes on, unless it
   * would wait for the vote of such a disk.
   */
  async #isGroup0Current(
    group: Group,
    target: Order['members'],
    options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<boolean> {
    const { group0 } = this.#context.directory;
    if (!group0.isLearning) return false;
    try {
      await group0.logBarrier(options);
      return true;
    } catch (error) {
      const voters = target.filter(({ role }) => role === 'voter');
      if (this.#returningDisks(group, voters).length > 0) throw error;
      return false;
    }
  }

  #returningDisks({ groupIdx, view }: Group, target: Order['members']): string[] {
    const zero = this.#context.groups.at(0)?.view.configuration;
    if (groupIdx === 0 || zero === undefined) return [];
    const disks = target.map(({ nodeId }) => boundStorage(zero, nodeId));
    return disks.filter((disk) => view.configuration.formerDisks?.includes(disk));
  }

  /** Until then, the group may still need the voters that it has just dropped (M5). */
  #isSettled(group: Group): boolean {
    const { membership, view } = group;
    const configuration = membership.current;
    if (view.configuration.version !== configuration.version) return false;
    if (this.#settled.get(group) === configuration.version) return true;
    const isSettled = membership.isSettled(configuration);
    if (isSettled) this.#settled.set(group, configuration.version);
    else membership.askHowFar();
    return isSettled;
  }

  /** Roughly what a new replica has to fetch: the last checkpoint, and the log after it. */
  #bytesOf({ groupIdx, executor }: Group): number {
    const checkpoints = this.#context.checkpoints.at(groupIdx);
    const newest = checkpoints?.creation.newestBytes;
    return newest === undefined
      ? executor.openedBytes
      : newest + (checkpoints?.creation.uncovered?.bytes ?? 0);
  }
}

const machinesWithData = ({ machines, executor }: Group): string => {
  const smIds = machines
    .users()
    .flatMap(({ smId }) => (executor.lastOperationOf(smId) === undefined ? [] : smId));
  return sentence(
    smIds
      .map((smId) => `${smId}@${executor.declarationOf(smId).version}`)
      .toSorted()
      .join(),
  );
};

/**
 * A member that leaves stays until the end of the change, and no two members may have one address. So if its address is
 * taken, only the addresses change at first. Undefined if there is no such member.
 */
const withAddressesVacated = (
  members: readonly Member[],
  target: Order['members'],
): Order['members'] | undefined => {
  const stays = ({ nodeId }: Member): TargetMember | undefined =>
    target.find((each) => each.nodeId === nodeId);
  const givesWay = (member: Member): boolean =>
    !stays(member) && target.some(({ address }) => isSameAddress(address, member.address));
  if (!members.some(givesWay)) return undefined;
  return members.map((member) => {
    const { nodeId, role, address } = member;
    return {
      nodeId,
      role,
      address: givesWay(member) ? vacatedAddress(nodeId) : (stays(member)?.address ?? address),
    };
  });
};

export const idsOf = (members: Order['members'], wanted: Member['role']): number[] =>
  members.flatMap(({ nodeId, role }) => (role === wanted ? nodeId : []));
