/**
 * For each kind of membership operation, the method of `Node` that performs it, and the members that result from it.
 */

import { placementOf } from '@gaios/engine/internal';
import type { ChangedMembership, ChangeOptions, MembershipOperation, Node, TargetMember } from 'gaios/engine';

type OperationOf<K extends MembershipOperation['kind']> = Extract<MembershipOperation, { kind: K }>;
type Members = readonly TargetMember[];

interface Call {
  readonly groupIdx: number;
  readonly operation: MembershipOperation;
  readonly options: ChangeOptions;
  readonly way?: string;
}

type Calls = {
  readonly [K in MembershipOperation['kind']]: (
    node: Node,
    groupIdx: number,
    operation: OperationOf<K>,
    options: ChangeOptions,
  ) => Promise<ChangedMembership>;
};

const calls: Calls = {
  addMember: (node, groupIdx, { nodeId, address }, options) =>
    node.addMember(groupIdx, nodeId, address, options),
  addLearner: (node, groupIdx, { nodeId, address }, options) =>
    node.addLearner(groupIdx, nodeId, address, options),
  removeMember: (node, groupIdx, { nodeId }, options) => node.removeMember(groupIdx, nodeId, options),
  changeMember: (node, groupIdx, { from, to }, options) => node.changeMember(groupIdx, from, to, options),
  promote: (node, groupIdx, { nodeId }, options) => node.promote(groupIdx, nodeId, options),
  demote: (node, groupIdx, { nodeId }, options) => node.demote(groupIdx, nodeId, options),
  changeAddress: (node, groupIdx, { nodeId, address }, options) =>
    node.changeAddress(groupIdx, nodeId, address, options),
  changeMembership: (node, groupIdx, { target }, options) => node.changeMembership(groupIdx, target, options),
  takeBack: (node, groupIdx, _operation, options) => node.takeBack(groupIdx, options),
};

const move: Calls['changeMembership'] = async (node, groupIdx, { target }, options) => {
  const { configuration, steps } = await placementOf(node).move(groupIdx, target, options);
  return { groupIdx, version: configuration.version, members: configuration.members, steps };
};

export const callOf = (
  node: Node,
  { groupIdx, operation, options, way }: Call,
): Promise<ChangedMembership> => {
  if (way === 'leave') return node.leave(groupIdx, options);
  // The row was looked up by the operation's kind, so the types match.
  const call = (way === 'move' ? move : calls[operation.kind]) as Calls['takeBack'];
  return call(node, groupIdx, operation as OperationOf<'takeBack'>, options);
};

const without = (members: Members, nodeId: number): TargetMember[] =>
  members.filter((member) => member.nodeId !== nodeId);

const withRole = (members: Members, nodeId: number, role: TargetMember['role']): Members => [
  ...without(members, nodeId),
  { nodeId, address: '', role },
];

const roleIn = (members: Members, nodeId: number): TargetMember['role'] =>
  members.find((member) => member.nodeId === nodeId)?.role ?? 'voter';

type Targets = {
  readonly [K in MembershipOperation['kind']]: (members: Members, operation: OperationOf<K>) => Members;
};

const targets: Targets = {
  addMember: (members, { nodeId }) => withRole(members, nodeId, 'voter'),
  addLearner: (members) => members,
  removeMember: (members, { nodeId }) => without(members, nodeId),
  changeMember: (members, { from, to }) => withRole(without(members, from), to.nodeId, roleIn(members, from)),
  promote: (members, { nodeId }) => withRole(members, nodeId, 'voter'),
  demote: (members, { nodeId }) => without(members, nodeId),
  changeAddress: (members) => members,
  changeMembership: (_members, { target }) => target,
  takeBack: (members) => members,
};

/** The members that the operation removes. */
export const leavingIn = (members: Members, operation: MembershipOperation): number[] => {
  const stay = operation.kind === 'demote' ? members : targetIn(members, operation);
  return members.map(({ nodeId }) => nodeId).filter((nodeId) => stay.every((each) => each.nodeId !== nodeId));
};

/** The nodes that the operation adds. */
export const joiningIn = (members: Members, operation: MembershipOperation): number[] =>
  (operation.kind === 'addLearner' ? [operation] : targetIn(members, operation))
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => members.every((each) => each.nodeId !== nodeId));

/**
 * The members after the operation, as far as they matter for votes. Errors are ignored, because `Node` refuses those
 * operations.
 */
export const targetIn = (members: Members, operation: MembershipOperation): Members =>
  (targets[operation.kind] as Targets['takeBack'])(members, operation as OperationOf<'takeBack'>);
