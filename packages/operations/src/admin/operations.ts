/** Membership operations as the admin port receives them, and what remains to be done of one that did not finish. */

import { isSameAddress } from '@gaios/sm-base';
import type { MembershipOperation, TargetMember } from '@gaios/config-sm';
import type { Membership } from '@gaios/engine/internal';
import { fieldsOf, invalid, onlyFields } from './body.ts';

/** The fields of each kind besides `kind`. The operation itself checks ids and addresses. */
const fieldsOfKind: { readonly [K in MembershipOperation['kind']]: readonly string[] } = {
  addMember: ['nodeId', 'address'],
  addLearner: ['nodeId', 'address'],
  removeMember: ['nodeId'],
  changeMember: ['from', 'to'],
  promote: ['nodeId'],
  demote: ['nodeId'],
  changeAddress: ['nodeId', 'address'],
  changeMembership: ['target'],
  takeBack: [],
};

/** `leave`: the node that receives the request removes itself. @throws GaiosError INVALID_ARGUMENT */
export const operationOf = (value: unknown, self: number): MembershipOperation => {
  const fields = fieldsOf(value, 'the operation');
  const { kind } = fields;
  if (kind === 'leave') {
    onlyFields(fields, ['kind'], 'leave');
    return { kind: 'removeMember', nodeId: self };
  }
  const known = typeof kind === 'string' && Object.hasOwn(fieldsOfKind, kind);
  if (!known) {
    const kinds = [...Object.keys(fieldsOfKind), 'leave'].join(', ');
    throw invalid(`the operation must be one of ${kinds}`, { kind });
  }
  const wanted = fieldsOfKind[kind as MembershipOperation['kind']];
  onlyFields(fields, ['kind', ...wanted], kind);
  const missing = wanted.filter((name) => fields[name] === undefined);
  if (missing.length > 0) throw invalid(`${kind} needs ${missing.join(', ')}`);
  return fields as unknown as MembershipOperation;
};

/** What remains to be done if the same operation was requested before and did not finish; undefined: nothing. */
export const restOf = (
  { members, outgoing }: Membership,
  operation: MembershipOperation,
): MembershipOperation | undefined => {
  const find = (nodeId: number): TargetMember | undefined => members.find((each) => each.nodeId === nodeId);
  const isThere = ({ nodeId, address }: { nodeId: number; address: string }, role: string): boolean =>
    isSameAddress(find(nodeId)?.address, address) && find(nodeId)?.role === role;
  // The configuration is joint. The call itself decides what to do about the change that is under way.
  if (outgoing !== undefined) return operation;
  switch (operation.kind) {
    case 'addMember':
      return isThere(operation, 'voter') ? undefined : operation;
    case 'addLearner':
      return isThere(operation, 'learner') ? undefined : operation;
    case 'removeMember':
    case 'changeAddress':
      // Not every group has to run on every node.
      return find(operation.nodeId) === undefined ? undefined : operation;
    case 'changeMember':
      return restOfReplacement(members, operation);
    case 'takeBack':
      return undefined;
    case 'promote':
    case 'demote':
    case 'changeMembership':
      break;
  }
  // These calls notice themselves that there is nothing to do.
  return operation;
};

const restOfReplacement = (
  members: readonly TargetMember[],
  operation: Extract<MembershipOperation, { kind: 'changeMember' }>,
): MembershipOperation | undefined => {
  const old = members.find(({ nodeId }) => nodeId === operation.from);
  const next = members.find(({ nodeId }) => nodeId === operation.to?.nodeId);
  if (next === undefined || !isSameAddress(next.address, operation.to.address)) return operation;
  if (old === undefined) return undefined;
  const target = members
    .filter(({ nodeId }) => nodeId !== operation.from)
    .map((each) => ({
      nodeId: each.nodeId,
      address: each.address,
      role: each === next ? old.role : each.role,
    }));
  return { kind: 'changeMembership', target };
};
