/** Decides where the replicas and masters of all groups should be (docs/membership.md). Pure. */

import { assign, assignLeaders, type Demand, type Site } from '@gaios/autopilot/placement/internal';
import { preferredLeaders } from '@gaios/sm-base/internal';
import { CliError } from '../failure.ts';

/** The default of `masterPriority`. This command does not load the engine, which defines it. */
const DEFAULT_PRIORITY = 10;

export interface NodeLayout extends Site {
  /** The kinds of groups that the node can run, besides ''. Absent: all. */
  readonly kinds?: readonly string[] | undefined;
  /** Its `masterPriority`, by group. Absent: the default. */
  readonly priorities?: ReadonlyMap<number, number>;
}

/** Node ids, in ascending order. */
export interface Placement {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  /** 0: none is known, or the group does not use a master. */
  readonly master: number;
}

export interface GroupLayout extends Placement {
  readonly groupIdx: number;
  readonly kind: string;
  readonly usesMaster: boolean;
  /** A joint change is under way. `voters` and `learners` are its new side. */
  readonly isJoint: boolean;
}

export interface Layout {
  /** The members of group 0. */
  readonly nodes: readonly NodeLayout[];
  readonly groups: readonly GroupLayout[];
}

export interface GroupPlan {
  readonly groupIdx: number;
  readonly from: Placement;
  readonly to: Placement;
  readonly changesMembers: boolean;
}

/**
 * Gives every group `replicas` voters and no learners, except that all other nodes are learners of group 0. Nodes that are
 * `absent` get no vote.
 * @throws CliError if a group has too few nodes to choose from
 */
export const planRebalance = (
  layout: Layout,
  replicas: number,
  absent: readonly number[] = [],
): GroupPlan[] =>
  plan(
    layout,
    layout.nodes.filter(({ nodeId }) => !absent.includes(nodeId)),
    () => ({ fixed: [], count: replicas, learners: [], keepsMaster: false }),
  );

/**
 * Replaces these nodes wherever they vote or lead, and changes nothing else. They remain learners of group 0.
 * @throws CliError if a node is unknown, or a group has too few nodes to choose from
 */
export const planDrain = (
  layout: Layout,
  nodeIds: readonly number[],
  absent: readonly number[] = [],
): GroupPlan[] => {
  const known = layout.nodes.map(({ nodeId }) => nodeId);
  const unknown = nodeIds.find((nodeId) => !known.includes(nodeId));
  if (unknown !== undefined)
    throw new CliError(`node ${unknown} is not in the cluster`, { code: 'UNKNOWN_MEMBER', facts: { known } });
  const stays = (nodeId: number): boolean => !nodeIds.includes(nodeId);
  const others = layout.nodes.filter(({ nodeId }) => stays(nodeId) && !absent.includes(nodeId));
  return plan(layout, others, ({ voters, learners, master }) => {
    const fixed = voters.filter(stays);
    const keepsMaster = fixed.includes(master);
    return { fixed, count: voters.length - fixed.length, learners: learners.filter(stays), keepsMaster };
  });
};

/** What is to be chosen for a group, and what stays. */
interface Wish extends Pick<Demand, 'fixed' | 'count'> {
  readonly learners: readonly number[];
  readonly keepsMaster: boolean;
}

const plan = (
  { nodes, groups }: Layout,
  candidates: readonly NodeLayout[],
  wishOf: (group: GroupLayout) => Wish,
): GroupPlan[] => {
  const wishes = groups.map(wishOf);
  const voters = assign(
    nodes,
    groups.map((group, at) => voterDemand(group, wishes[at]!, candidates)),
  );
  const priorities = new Map(nodes.map((node) => [node.nodeId, node.priorities]));
  // The balancer's choice, so that a restart brings back the same masters. It is even already, unless priorities differ or masters must stay.
  const preferred = preferredLeaders(groups.map(({ groupIdx }, at) => ({ groupIdx, voters: voters[at]! })));
  const masters = assignLeaders(
    groups.map((group, at) => ({
      leader: preferred.get(group.groupIdx) ?? group.master,
      candidates: masterCandidates(group, wishes[at]!, voters[at]!),
      priorityOf: (nodeId) => priorities.get(nodeId)?.get(group.groupIdx) ?? DEFAULT_PRIORITY,
    })),
  );
  return groups.map((group, at) => {
    const { groupIdx, isJoint } = group;
    const followers = groupIdx === 0 ? nodes.map(({ nodeId }) => nodeId) : wishes[at]!.learners;
    const learners = followers.filter((nodeId) => !voters[at]!.includes(nodeId));
    const from = { voters: group.voters, learners: group.learners, master: group.master };
    const to = { voters: voters[at]!, learners, master: masters[at]! };
    const isSame = String(from.voters) === String(to.voters) && String(from.learners) === String(learners);
    return { groupIdx, from, to, changesMembers: isJoint || !isSame };
  });
};

/**
 * The fewest new voters count most. Then come the fewest copies, so that a repeated command takes the learners that an
 * interrupted one has added, and last the fewest masters that lose their vote.
 */
const voterDemand = (
  group: GroupLayout,
  { fixed, count }: Wish,
  candidates: readonly NodeLayout[],
): Demand => {
  const { groupIdx, kind, voters, learners, master } = group;
  const step = candidates.length + 1;
  const costOf = (nodeId: number): number => {
    if (voters.includes(nodeId)) return nodeId === master ? 0 : 1;
    return 1 + step * step + (learners.includes(nodeId) ? 0 : step);
  };
  const able = candidates
    .filter(
      ({ nodeId, kinds }) => !fixed.includes(nodeId) && (kind === '' || kinds?.includes(kind) !== false),
    )
    .map(({ nodeId }) => nodeId);
  if (able.length >= count) return { fixed, count, costs: new Map(able.map((id) => [id, costOf(id)])) };
  const [needed, there] = [fixed.length + count, fixed.length + able.length];
  const problem = `group ${groupIdx} needs ${needed} nodes, and only ${there} can run it`;
  throw new CliError(`${problem}: add a node, or rebalance with fewer replicas`, {
    code: 'INVALID_ARGUMENT',
    facts: kind === '' ? {} : { kind },
  });
};

const masterCandidates = (
  { usesMaster, master }: GroupLayout,
  { keepsMaster, count }: Wish,
  voters: readonly number[],
): readonly number[] => {
  if (keepsMaster) return [master];
  // A group that keeps its voters and is just electing a master is none of this plan's business.
  return !usesMaster || (count === 0 && master === 0) ? [] : voters;
};
