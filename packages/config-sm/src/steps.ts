/**
 * Plans the steps from one membership to another, as a series of configurations. The quorums of consecutive
 * configurations intersect. New nodes first join as learners. A single voter is added or removed by one change. Larger
 * changes, and any change that takes away the leader's own vote, pass through a joint configuration, during which a
 * leader that has to go hands over (docs/internals/subsystems.md, "The steps of a change").
 */

import { InvariantViolation } from '@gaios/sm-base';
import type { Configuration, ConfigurationChange, Member } from '@gaios/core';
import type { GroupFacts } from './facts.ts';
import { everybody, find, shapeOf, toTarget, voterIds, type Sides, type Target } from './members.ts';
import { quorumsMeet } from './quorums.ts';

/**
 * - `prepare`: new nodes become learners, and addresses change.
 * - `addVoter`, `dropVoter`: a single voter is added or removed.
 * - `removeLearners`: only learners are removed.
 * - `handOver`: the leader hands over to a voter that stays. The log does not change.
 *
 * The leader does `handOver` and `leaveJoint` by itself.
 */
export type StepKind =
  | 'prepare'
  | 'addVoter'
  | 'dropVoter'
  | 'enterJoint'
  | 'handOver'
  | 'leaveJoint'
  | 'takeBack'
  | 'removeLearners';

export interface Step extends Sides {
  readonly kind: StepKind;
  /** The nodes that begin to vote with this step. They must be bound, answer, and have caught up (`reportForVote`). */
  readonly ready: readonly number[];
}

/** Returns the steps that lead from a configuration to the target, or an empty list if there is nothing to do. */
export const stepsTo = (from: Sides, target: Target, leader: number): Step[] => {
  if (from.outgoing === undefined) return fromSettled(toTarget(from.members), toTarget(target), leader);
  return [
    ...leaving(toTarget(from.members), toTarget(from.outgoing), leader),
    ...fromSettled(toTarget(from.members), toTarget(target), leader),
  ];
};

/** The step back to the old side of a joint configuration. */
export const takingBack = (outgoing: Target): Step[] => [
  { kind: 'takeBack', members: toTarget(outgoing), ready: [] },
];

const fromSettled = (now: Target, target: Target, leader: number): Step[] => {
  const prepared = prepare(now, target);
  const first: Step[] =
    shapeOf({ members: prepared }) === shapeOf({ members: now })
      ? []
      : [{ kind: 'prepare', members: prepared, ready: [] }];
  return [...first, ...change(prepared, target, leader)];
};

/**
 * Returns the members after the `prepare` step: new nodes are added as learners, addresses are updated, and nobody is
 * removed yet.
 */
const prepare = (now: Target, target: Target): Target =>
  toTarget([
    ...now.map((member) => ({ ...member, address: find(target, member.nodeId)?.address ?? member.address })),
    ...target
      .filter(({ nodeId }) => find(now, nodeId) === undefined)
      .map((member) => ({ ...member, role: 'learner' as const })),
  ]);

const change = (now: Target, target: Target, leader: number): Step[] => {
  if (shapeOf({ members: now }) === shapeOf({ members: target })) return [];
  const added = voterIds(target).filter((nodeId) => !voterIds(now).includes(nodeId));
  const dropped = voterIds(now).filter((nodeId) => !voterIds(target).includes(nodeId));
  const count = added.length + dropped.length;
  if (count === 0) return [{ kind: 'removeLearners', members: target, ready: [] }];
  if (count === 1 && !dropped.includes(leader)) {
    return [{ kind: added.length > 0 ? 'addVoter' : 'dropVoter', members: target, ready: added }];
  }
  const enter: Step = { kind: 'enterJoint', members: target, outgoing: now, ready: added };
  return [enter, ...leaving(target, now, leader)];
};

const leaving = (members: Target, outgoing: Target, leader: number): Step[] => {
  const leave: Step = { kind: 'leaveJoint', members, ready: [] };
  const staysLeader = leader === 0 || voterIds(members).includes(leader);
  return staysLeader ? [leave] : [{ kind: 'handOver', members, outgoing, ready: [] }, leave];
};

/**
 * Builds the change that a step proposes. Existing members keep their bound disks, and new members have no disk yet.
 *
 * @throws InvariantViolation if the new quorums need not intersect the quorums of `from`
 */
export const changeFor = (from: Configuration, { members, outgoing }: Sides): ConfigurationChange => {
  if (!quorumsMeet(from, { members, ...(outgoing && { outgoing }) })) {
    throw new InvariantViolation('neighbouring configurations have intersecting quorums', {
      from,
      members,
      outgoing,
    });
  }
  const bind = (side: Target): Member[] =>
    side.map((member) => ({ ...member, storageId: find(everybody(from), member.nodeId)?.storageId ?? '' }));
  return {
    gid: from.gid,
    fromVersion: from.version,
    members: bind(members),
    ...(outgoing === undefined ? {} : { outgoing: bind(outgoing) }),
  };
};

/**
 * Builds the change that binds another disk to a node, on both sides of a joint configuration. This is the only change
 * after which a quorum need not share a disk with each earlier quorum. The quorums still share a voter, and rule 4 does
 * not need more.
 */
export const rebindingOf = (from: Configuration, nodeId: number, storageId: string): ConfigurationChange => {
  const { gid, version: fromVersion, members, outgoing } = from;
  const swap = (side: readonly Member[]): Member[] =>
    side.map((member) => (member.nodeId === nodeId ? { ...member, storageId } : member));
  return {
    gid,
    fromVersion,
    members: swap(members),
    ...(outgoing === undefined ? {} : { outgoing: swap(outgoing) }),
  };
};

/**
 * Builds the change that binds the former disk of one of the nodes in `ready` again, or returns undefined if no such
 * node qualifies. The disk must be in `allowed`, and its node must have executed the present configuration. Before
 * that, outdated news of its removal could still make the node delete its replica.
 */
export const readmissionOf = (
  from: Configuration,
  { ready }: Pick<Step, 'ready'>,
  { nodes }: GroupFacts,
  allowed: readonly string[],
): ConfigurationChange | undefined => {
  for (const nodeId of ready) {
    const { storageId = '', answers = false, executedUpTo = 0 } = nodes.get(nodeId) ?? {};
    const mayReturn = allowed.includes(storageId) && from.formerDisks?.includes(storageId) === true;
    if (mayReturn && answers && executedUpTo >= from.version)
      return { ...rebindingOf(from, nodeId, storageId), readmits: storageId };
  }
  return undefined;
};
