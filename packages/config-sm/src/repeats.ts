/**
 * Works out what remains to be done in each group when an operation on all groups is repeated, because it did not
 * finish in some of them.
 */

import { isSameAddress } from '@gaios/sm-base';
import { find, toTarget, type Sides, type Target } from './members.ts';
import type { MembershipOperation, OperationMap } from './operations.ts';
import { isNodeId } from './validate.ts';

/** The part of an operation that is still to be done in a group with these members, or undefined if there is none. */
export const restOf = (
  { members, outgoing }: Sides,
  operation: MembershipOperation,
): MembershipOperation | undefined => {
  const isThere = ({ nodeId, address }: OperationMap['addMember'], role: string): boolean =>
    isSameAddress(find(members, nodeId)?.address, address) && find(members, nodeId)?.role === role;
  // In a joint configuration, return the operation unchanged. The call that runs it decides what to do about the change
  // that is under way.
  if (outgoing !== undefined) return operation;
  switch (operation.kind) {
    case 'addMember':
      return isThere(operation, 'voter') ? undefined : operation;
    case 'addLearner':
      return isThere(operation, 'learner') ? undefined : operation;
    case 'removeMember':
    case 'changeAddress':
      // There is nothing to do in a group that lacks the node. Not every group has to run on every node.
      return isAbsent(members, operation.nodeId) ? undefined : operation;
    case 'changeMember':
      return restOfReplacement(members, operation);
    case 'takeBack':
      return undefined;
    case 'promote':
    case 'demote':
    case 'changeMembership':
      break;
  }
  // Return the other operations unchanged. They notice by themselves if there is nothing to do.
  return operation;
};

/**
 * Whether a valid node id is not among the members. An invalid id does not count as absent, so that the operation runs
 * and refuses it.
 */
const isAbsent = (members: Target, nodeId: number): boolean =>
  isNodeId(nodeId) && find(members, nodeId) === undefined;

const restOfReplacement = (
  members: Target,
  operation: Extract<MembershipOperation, { kind: 'changeMember' }>,
): MembershipOperation | undefined => {
  const [old, next] = [find(members, operation.from), find(members, operation.to?.nodeId)];
  if (isAbsent(members, operation.from) && isAbsent(members, operation.to?.nodeId)) return undefined;
  if (next === undefined || next === old || !isSameAddress(next.address, operation.to.address))
    return operation;
  if (old === undefined) return isNodeId(operation.from) ? undefined : operation;
  const stay = members.filter((each) => each !== old);
  const target = toTarget(stay.map((each) => (each === next ? { ...next, role: old.role } : each)));
  return { kind: 'changeMembership', target };
};

/**
 * Whether a change of address or a replacement names only nodes that none of these groups has. If such an operation had
 * run before, one of its nodes would be a member. So it is a mistake, and not a repetition.
 */
export const isForStranger = (groups: readonly Sides[], operation: MembershipOperation): boolean => {
  const has = (nodeId: number): boolean => groups.some(({ members }) => find(members, nodeId) !== undefined);
  if (operation.kind === 'changeAddress') return !has(operation.nodeId);
  return operation.kind === 'changeMember' && !has(operation.from) && !has(operation.to?.nodeId);
};
