/**
 * The changes that a leader proposes of its own accord (duties.ts of config-sm), as far as rules depend on them: it
 * binds the new disk of a member, and leaves a joint configuration. The model does not ask whether it is time to,
 * because no schedule of these changes may break a rule.
 */

import type { ConfigurationChange, Member, ReplicaState } from '@gaios/core';
import { SYSTEM_SM_ID } from '@gaios/sm-base';

export type DutyKind = 'bind' | 'leave';

/** Returns undefined if there is no such duty, or a change is under way. */
export const dutyOf = (state: ReplicaState, kind: DutyKind): ConfigurationChange | undefined => {
  const { proposer, session } = state;
  const isAtOne = session.units.some(({ requests }) => requests.some(({ smId }) => smId === SYSTEM_SM_ID));
  if (proposer.role !== 'leader' || isAtOne) return undefined;
  return kind === 'bind' ? binding(state) : leaving(state);
};

/** Binds the disk on both sides of a joint configuration, because a node has only one disk. */
const binding = ({ configuration, alive, disks }: ReplicaState): ConfigurationChange | undefined => {
  const { gid, version, members, outgoing, formerDisks = [] } = configuration;
  const isNew = ({ nodeId, storageId }: Member): boolean => {
    const present = disks.get(nodeId) ?? storageId;
    return alive.has(nodeId) && present !== storageId && !formerDisks.includes(present);
  };
  const found = [...members, ...(outgoing ?? [])].find(isNew);
  if (found === undefined) return undefined;
  const { nodeId } = found;
  const storageId = disks.get(nodeId) ?? '';
  const swap = (side: readonly Member[]): Member[] =>
    side.map((member) => (member.nodeId === nodeId ? { ...member, storageId } : member));
  return {
    gid,
    fromVersion: version,
    members: swap(members),
    ...(outgoing === undefined ? {} : { outgoing: swap(outgoing) }),
  };
};

const leaving = ({ configuration }: ReplicaState): ConfigurationChange | undefined => {
  const { gid, version: fromVersion, members, outgoing } = configuration;
  return outgoing === undefined ? undefined : { gid, fromVersion, members };
};
