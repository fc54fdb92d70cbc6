/**
 * The changes that a leader proposes of its own accord (duties.ts of config-sm), as far as rules depend on them: it
 * binds the new disk of a member, and leaves a joint configuration. The model does not ask whether it is time to,
 * because no schedule of these changes may break a rule. For a node that returns, the leader also does the steps of a
 * move: it readmits the disk, when returns.ts allows it, and makes the node a voter.
 */

import type { ConfigurationChange, Member, ReplicaState } from '@gaios/core';
import { SYSTEM_SM_ID } from '@gaios/sm-base';
import { storageIdOf } from '../lab/lab.ts';

export const dutyKinds = ['bind', 'leave', 'readmit', 'promote'] as const;
export type DutyKind = (typeof dutyKinds)[number];

/** Returns undefined if there is no such duty, or a change is under way. */
export const dutyOf = (state: ReplicaState, kind: DutyKind): ConfigurationChange | undefined => {
  const { proposer, session } = state;
  const isAtOne = session.units.some(({ requests }) => requests.some(({ smId }) => smId === SYSTEM_SM_ID));
  if (proposer.role !== 'leader' || isAtOne) return undefined;
  return { bind: binding, leave: leaving, readmit: readmission, promote: promotion }[kind](state);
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

const readmission = ({ configuration }: ReplicaState): ConfigurationChange | undefined => {
  const { gid, version: fromVersion, members } = configuration;
  const found = members.find(({ storageId }) => storageId === '');
  if (found === undefined) return undefined;
  const storageId = storageIdOf(found.nodeId);
  const bound = members.map((member) => (member === found ? { ...member, storageId } : member));
  return { gid, fromVersion, members: bound, readmits: storageId };
};

const promotion = ({ configuration }: ReplicaState): ConfigurationChange | undefined => {
  const { gid, version: fromVersion, members } = configuration;
  const found = members.find(({ role, storageId }) => role === 'learner' && storageId !== '');
  if (found === undefined) return undefined;
  return {
    gid,
    fromVersion,
    members: members.map((member) => (member === found ? { ...member, role: 'voter' } : member)),
  };
};

const leaving = ({ configuration }: ReplicaState): ConfigurationChange | undefined => {
  const { gid, version: fromVersion, members, outgoing } = configuration;
  return outgoing === undefined ? undefined : { gid, fromVersion, members };
};
