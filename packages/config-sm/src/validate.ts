/** Checks whether a desired membership is valid. Each kind of mistake has its own error code. */

import { formatAddress, GaiosError, parseAddress, requireAddress } from '@gaios/sm-base';
import { isCount } from '@gaios/sm-base/internal';
import { find, voterIds, type Target, type TargetMember } from './members.ts';

export const NODE_ID_MAX = 65_535;

export const isNodeId = (value: unknown): boolean => isCount(value) && value >= 1 && value <= NODE_ID_MAX;

export const requireNodeId = (nodeId: unknown): void => {
  if (isNodeId(nodeId)) return;
  throw new GaiosError('INVALID_NODE_ID', undefined, { facts: { nodeId } });
};

/** @throws GaiosError INVALID_ARGUMENT */
export const requireArray = (target: unknown): void => {
  if (Array.isArray(target)) return;
  throw new GaiosError('INVALID_ARGUMENT', 'a membership must be an array', { facts: { target } });
};

/**
 * @param known The present members. Their addresses are not checked again.
 * @throws GaiosError INVALID_NODE_ID, INVALID_ADDRESS, INVALID_ARGUMENT, DUPLICATE_MEMBER, ADDRESS_IN_USE, NO_VOTERS
 */
export const requireTarget = (target: unknown, known: Target = []): Target => {
  requireArray(target);
  const members = target as Target;
  for (const member of members) requireMember(member, known);
  requireDistinct(members);
  if (voterIds(members).length === 0) {
    throw new GaiosError('NO_VOTERS', undefined, { facts: { members: members.map(({ nodeId }) => nodeId) } });
  }
  return members;
};

export const isTarget = (members: unknown): members is Target => {
  try {
    requireTarget(members);
    return true;
  } catch {
    return false;
  }
};

const requireMember = (member: TargetMember | null, known: Target): void => {
  requireNodeId(member?.nodeId);
  const { nodeId, address, role } = member as TargetMember;
  if (role !== 'voter' && role !== 'learner') {
    throw new GaiosError('INVALID_ARGUMENT', 'a role must be voter or learner', { facts: { nodeId, role } });
  }
  const old = find(known, nodeId);
  if (old === undefined || old.address !== address) requireAddress(address);
};

const requireDistinct = (members: Target): void => {
  const byAddress = new Map<string, number>();
  const ids = new Set<number>();
  for (const { nodeId, address } of members) {
    if (ids.has(nodeId)) throw new GaiosError('DUPLICATE_MEMBER', undefined, { facts: { nodeId } });
    ids.add(nodeId);
    const written = canonical(address);
    const other = byAddress.get(written);
    if (other !== undefined) {
      throw new GaiosError('ADDRESS_IN_USE', undefined, { facts: { address, nodeId, other } });
    }
    byAddress.set(written, nodeId);
  }
};

/** Normalizes an address for comparison. The result is in lower case, since host names are case-insensitive. */
const canonical = (address: string): string => {
  const parsed = parseAddress(address);
  return (parsed === undefined ? address : formatAddress(parsed)).toLowerCase();
};
