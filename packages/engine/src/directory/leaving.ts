/** Checks that nodes may leave group 0. Every other group must keep a voter that is also in group 0. */

import { GaiosError } from '@gaios/sm-base';
import { boundStorage, type Configuration } from '@gaios/core';
import { awaitsBootstrap } from '@gaios/config-sm/internal';
import type { MembershipOperation } from '../api/types.ts';
import type { CurrentGroup } from './members.ts';

/**
 * Refuses a change of group 0 after which some group would have no voter that is in group 0. Nobody could tell the
 * directory about new members of such a group, so the group could never get a new member.
 *
 * @throws GaiosError LAST_VOTER
 */
export const checkLeaving = (
  operation: MembershipOperation,
  group0: Configuration,
  entries: readonly CurrentGroup[],
): void => {
  const stays = staysIn(operation);
  const isInGroup0 = (nodeId: number): boolean => boundStorage(group0, nodeId) !== '';
  for (const entry of entries) {
    const { groupIdx, state, members } = entry;
    const voters = members.filter(({ role }) => role === 'voter');
    const nodeIds = voters.map(({ nodeId }) => nodeId).filter(isInGroup0);
    if (
      groupIdx === 0 ||
      state !== 'live' ||
      awaitsBootstrap(entry) ||
      nodeIds.length === 0 ||
      nodeIds.some(stays)
    )
      continue;
    throw noneInGroup0(groupIdx, nodeIds);
  }
};

export const noneInGroup0 = (groupIdx: number, nodeIds: readonly number[]): GaiosError => {
  const detail = `group ${groupIdx} would have no voter that is in group 0: first add a member of group 0 to it as a voter`;
  return new GaiosError('LAST_VOTER', detail, { facts: { groupIdx, voters: nodeIds } });
};

/** Tells which of the present members stay in the group. */
const staysIn = (operation: MembershipOperation): ((nodeId: number) => boolean) => {
  const { kind } = operation;
  if (kind === 'removeMember') return (nodeId) => nodeId !== operation.nodeId;
  if (kind === 'changeMember') return (nodeId) => nodeId !== operation.from;
  if (kind !== 'changeMembership') return () => true;
  return (nodeId) => operation.target.some((member) => member?.nodeId === nodeId);
};
