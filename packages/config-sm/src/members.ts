/**
 * Members as users name them, without the disks that are bound to them. Two configurations have the same *shape* if
 * they differ at most in disks and version.
 */

import type { Configuration, Member, Role } from '@gaios/core';

/** A member of a desired membership. The leader binds its disk once it has caught up. */
export interface TargetMember {
  readonly nodeId: number;
  readonly address: string;
  readonly role: Role;
}

export type Target = readonly TargetMember[];

/**
 * The members of an actual or planned configuration. `outgoing` holds the old members if the configuration is joint.
 */
export interface Sides {
  readonly members: Target;
  readonly outgoing?: Target;
}

const byNodeId = (a: TargetMember, b: TargetMember): number => a.nodeId - b.nodeId;

/** The members without their disks, in order of node ids. */
export const toTarget = (members: readonly TargetMember[]): Target =>
  members.map(({ nodeId, address, role }) => ({ nodeId, address, role })).toSorted(byNodeId);

export const find = <M extends TargetMember>(members: readonly M[], nodeId: number): M | undefined =>
  members.find((member) => member.nodeId === nodeId);

export const voterIds = (members: Target): number[] =>
  members.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);

/**
 * Returns the members of a target that are new or have another address. Only these addresses need checking, since the
 * others are already in the log.
 */
export const newAddresses = (now: Configuration, target: Target): Target =>
  target.filter(({ nodeId, address }) => find(everybody(now), nodeId)?.address !== address);

/**
 * Returns the new and the outgoing members of a configuration. A node that is in both lists appears once, with its new
 * entry.
 */
export const everybody = ({ members, outgoing = [] }: Configuration): Member[] => [
  ...members,
  ...outgoing.filter(({ nodeId }) => find(members, nodeId) === undefined),
];

/** The members on which the group depends. In a joint configuration, a voter of either side is a voter. */
export const neededMembers = (configuration: Configuration): Target => {
  const outgoingVoters = voterIds(configuration.outgoing ?? []);
  return toTarget(everybody(configuration)).map((member) =>
    outgoingVoters.includes(member.nodeId) ? { ...member, role: 'voter' } : member,
  );
};

/** Returns a key that is equal for two configurations if they differ at most in disks and version. */
export const shapeOf = ({ members, outgoing }: Sides): string =>
  JSON.stringify([toTarget(members), outgoing === undefined ? null : toTarget(outgoing)]);
