/** The operations that users ask for, and the membership to which each one leads. */

import { GaiosError, isSameAddress } from '@gaios/sm-base';
import type { Configuration } from '@gaios/core';
import { find, toTarget, voterIds, type Target, type TargetMember } from './members.ts';
import { requireArray, requireNodeId, requireTarget } from './validate.ts';

export interface OperationMap {
  /**
   * Adds a voter. The node is a learner until it has caught up. It may already be a learner when the operation begins.
   */
  addMember: { readonly nodeId: number; readonly address: string };
  addLearner: { readonly nodeId: number; readonly address: string };
  removeMember: { readonly nodeId: number };
  /** Replaces a node by another one, which gets its role. The new node may already be a learner. */
  changeMember: { readonly from: number; readonly to: { readonly nodeId: number; readonly address: string } };
  /** Turns a learner that has caught up into a voter. */
  promote: { readonly nodeId: number };
  demote: { readonly nodeId: number };
  /** Changes the address of a node, which keeps its disk. */
  changeAddress: { readonly nodeId: number; readonly address: string };
  /** Replaces the whole membership. */
  changeMembership: { readonly target: Target };
  /** Undoes an unfinished change: returns from a joint configuration to its old members. */
  takeBack: object;
}

export type OperationKind = keyof OperationMap;

export type MembershipOperation = {
  [K in OperationKind]: { readonly kind: K } & OperationMap[K];
}[OperationKind];

type Targets = {
  readonly [K in OperationKind]: (
    now: Target,
    operation: OperationMap[K],
    configuration: Configuration,
  ) => Target;
};

/**
 * The membership to which an operation leads from this configuration.
 *
 * @throws GaiosError, with a separate code for each kind of mistake
 */
export const targetOf = (configuration: Configuration, operation: MembershipOperation): Target => {
  requireCalm(configuration, operation);
  const now = toTarget(configuration.members);
  const target = (targets[operation.kind] as Targets['takeBack'])(now, operation, configuration);
  return toTarget(requireTarget(target, now));
};

/**
 * Checks that a value has the form of an operation, since callers in JavaScript may pass anything. `targetOf` later
 * checks its nodes and addresses against the configuration.
 *
 * @throws GaiosError INVALID_ARGUMENT
 */
export const requireOperation = (operation: unknown): void => {
  const { kind, target } = (operation ?? {}) as { readonly kind?: unknown; readonly target?: unknown };
  if (typeof kind !== 'string' || !Object.hasOwn(targets, kind)) {
    const detail = `the kind of an operation must be one of ${Object.keys(targets).join(', ')}`;
    throw new GaiosError('INVALID_ARGUMENT', detail, { facts: { kind } });
  }
  if (kind === 'changeMembership') requireArray(target);
};

const NOT_BOOTSTRAPPED =
  'the group is not bootstrapped yet: bootstrapping it needs all the voters named in the options; readBarrier waits for it';

/**
 * Throws unless the operation may start now. Only one change runs at a time, so a joint configuration must first be
 * left, by the leader or by `takeBack`.
 */
const requireCalm = (configuration: Configuration, { kind }: MembershipOperation): void => {
  const { version, outgoing } = configuration;
  if (version === 0) throw new GaiosError('CHANGE_UNDER_WAY', NOT_BOOTSTRAPPED, { facts: { version } });
  const isJoint = outgoing !== undefined;
  if (isJoint && kind !== 'takeBack')
    throw new GaiosError('CHANGE_UNDER_WAY', undefined, { facts: { version } });
  if (!isJoint && kind === 'takeBack')
    throw new GaiosError('NOTHING_UNDER_WAY', undefined, { facts: { version } });
};

const targets: Targets = {
  addMember: (now, { nodeId, address }) => joined(now, { nodeId, address, role: 'voter' }),
  addLearner: (now, { nodeId, address }) => added(now, { nodeId, address, role: 'learner' }),
  removeMember: (now, { nodeId }) => {
    keepVoter(now, nodeId);
    return without(now, nodeId);
  },
  changeMember: (now, { from, to }) => {
    const { role } = known(now, from);
    const next = { nodeId: to?.nodeId, address: to?.address, role };
    return without(next.nodeId === from ? added(now, next) : joined(now, next), from);
  },
  promote: (now, { nodeId }) => changed(now, { ...known(now, nodeId), role: 'voter' }),
  demote: (now, { nodeId }) => {
    keepVoter(now, nodeId);
    return changed(now, { ...known(now, nodeId), role: 'learner' });
  },
  changeAddress: (now, { nodeId, address }) => changed(now, { ...known(now, nodeId), address }),
  changeMembership: (_now, { target }) => target,
  takeBack: (now, _operation, { outgoing }) => outgoing ?? now,
};

const known = (now: Target, nodeId: number): TargetMember => {
  requireNodeId(nodeId);
  const member = find(now, nodeId);
  if (member === undefined) throw new GaiosError('UNKNOWN_MEMBER', undefined, { facts: { nodeId } });
  return member;
};

/**
 * Adds a member. If the node is already a learner at the same address, because an earlier call did not finish, it only
 * gets the new role.
 */
const joined = (now: Target, member: TargetMember): Target => {
  const present = find(now, member.nodeId);
  const isWaiting = present?.role === 'learner' && isSameAddress(present.address, member.address);
  return isWaiting ? changed(now, member) : added(now, member);
};

const added = (now: Target, member: TargetMember): Target => {
  requireNodeId(member.nodeId);
  const present = find(now, member.nodeId);
  if (present === undefined) return [...now, member];
  const { nodeId, role, address } = present;
  // If the node is a learner at another address, explain how to correct that. An earlier addition with a mistyped
  // address leaves such a learner behind.
  const detail =
    role === 'learner' && !isSameAddress(address, member.address)
      ? `node ${nodeId} is already a learner, at ${address}. If that address is wrong, correct it with \`gaios member move ${nodeId} ADDRESS\` or changeAddress, and repeat the change`
      : undefined;
  throw new GaiosError('DUPLICATE_MEMBER', detail, { facts: { nodeId, role } });
};

const without = (now: Target, gone: number): Target => now.filter(({ nodeId }) => nodeId !== gone);

const changed = (now: Target, member: TargetMember): Target => [...without(now, member.nodeId), member];

const keepVoter = (now: Target, nodeId: number): void => {
  const { role } = known(now, nodeId);
  if (role === 'voter' && voterIds(now).length === 1) {
    throw new GaiosError('LAST_VOTER', undefined, { facts: { nodeId } });
  }
};
