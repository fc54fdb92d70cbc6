/** Membership operations as the admin port receives them, and what remains to be done of one that did not finish. */

import { isSameAddress } from '@gaios/sm-base';
import type { MembershipOperation, TargetMember } from '@gaios/config-sm';
import type { ChangedMembership, ChangeOptions, Membership, MembershipApi } from '@gaios/engine/internal';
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
      return find(operation.nodeId) === undefined ? undefined : operation;
    case 'changeMember':
      return restOfReplacement(members, operation);
    case 'takeBack':
      return undefined;
    case 'changeAddress':
      // Not every group has to run on every node.
      return find(operation.nodeId) === undefined ? undefined : operation;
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

type Calls = {
  readonly [K in MembershipOperation['kind']]: (
    api: MembershipApi,
    groupIdx: number,
    operation: Extract<MembershipOperation, { kind: K }>,
    options: ChangeOptions,
  ) => Promise<ChangedMembership>;
};

const calls: Calls = {
  addMember: (api, groupIdx, { nodeId, address }, options) =>
    api.addMember(groupIdx, nodeId, address, options),
  addLearner: (api, groupIdx, { nodeId, address }, options) =>
    api.addLearner(groupIdx, nodeId, address, options),
  removeMember: (api, groupIdx, { nodeId }, options) => api.removeMember(groupIdx, nodeId, options),
  changeMember: (api, groupIdx, { from, to }, options) => api.changeMember(groupIdx, from, to, options),
  promote: (api, groupIdx, { nodeId }, options) => api.promote(groupIdx, nodeId, options),
  demote: (api, groupIdx, { nodeId }, options) => api.demote(groupIdx, nodeId, options),
  changeAddress: (api, groupIdx, { nodeId, address }, options) =>
    api.changeAddress(groupIdx, nodeId, address, options),
  changeMembership: (api, groupIdx, { target }, options) => api.changeMembership(groupIdx, target, options),
  takeBack: (api, groupIdx, _operation, options) => api.takeBack(groupIdx, options),
};

export const carryOut = (
  api: MembershipApi,
  groupIdx: number,
  operation: MembershipOperation,
  options: ChangeOptions,
): Promise<ChangedMembership> =>
  (calls[operation.kind] as Calls['takeBack'])(api, groupIdx, operation as { kind: 'takeBack' }, options);
