/** Membership operations as the admin port receives them. */

import type { MembershipOperation } from '@gaios/config-sm';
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
