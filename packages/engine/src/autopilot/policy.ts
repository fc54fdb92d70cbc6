/**
 * Decides how a cluster that manages itself changes its members (docs/internals/subsystems.md, "The autopilot"). Pure.
 *
 * 1. No group gets fewer voters: a voter goes only in the change that gives its vote to another node.
 * 2. Only a group that has a leader is changed, and no change is forced.
 * 3. Votes move for balance only while all voters are up, and only to nodes that have been up for a while.
 * 4. A node leaves group 0 only when it is lost, and all groups have reported that they do not have it.
 */

import type { TargetMember } from '@gaios/config-sm';
import { isSameAddress } from '@gaios/sm-base';
import { assign, vacatedAddress, type Demand } from '@gaios/sm-base/internal';
import { NODES_MAX } from '../api/limits.ts';
import { Cluster, membersOf, type Facts, type GroupFacts, type NodeFacts } from './facts.ts';
import type { Order } from './messages.ts';

export interface Step extends Order {
  readonly reason: string;
  /** A node has to fetch a group that is not small. */
  readonly isLargeCopy: boolean;
}

export interface Plan {
  /** At most one for each group, the most urgent first. */
  readonly steps: readonly Step[];
  /** What cannot be done now, as sentences for people. */
  readonly waitsFor: readonly string[];
}

/** The most members that have joined, and have not caught up with group 0 yet. */
export const JOINING_MAX = 16;

export const plan = (facts: Facts): Plan => {
  const cluster = new Cluster(facts);
  const { whyIdle } = cluster;
  if (whyIdle !== undefined) return { steps: [], waitsFor: [whyIdle] };
  const repairs = facts.groups.map((group) => repairOf(cluster, group));
  const isCalm =
    repairs.every(({ count }) => count === 0) &&
    facts.groups.every(
      ({ leader, voters }) => leader === 0 || voters.every((id) => cluster.stateOf(id) === 'up'),
    );
  const voters = assign(facts.nodes, isCalm ? facts.groups.map((group) => shareOf(cluster, group)) : repairs);
  const joiners = admitted(cluster);
  const addresses = addressesOf(facts.nodes, joiners);
  const steps = facts.groups.flatMap((group, at) => {
    if (!mayChange(group)) return [];
    const learners =
      group.groupIdx === 0
        ? [...facts.nodes.filter((node) => !isForgotten(cluster, node)), ...joiners].map(
            ({ nodeId }) => nodeId,
          )
        : [...group.voters, ...group.learners].filter((nodeId) =>
            staysLearner(cluster, group, nodeId, isCalm),
          );
    const member = (nodeId: number, role: TargetMember['role']): TargetMember => ({
      nodeId,
      address: addresses.get(nodeId) ?? vacatedAddress(nodeId),
      role,
    });
    const members = [
      ...voters[at]!.map((nodeId) => member(nodeId, 'voter')),
      ...learners
        .filter((nodeId) => !voters[at]!.includes(nodeId))
        .map((nodeId) => member(nodeId, 'learner')),
    ];
    return stepTo(cluster, group, members) ?? [];
  });
  // Every other change needs group 0, and a group that has lost a voter is one failure closer to losing its data.
  const rank = ({ groupIdx, from }: Step): number =>
    groupIdx === 0 ? -Infinity : -from.filter((nodeId) => cluster.stateOf(nodeId) !== 'up').length;
  const isFull = facts.joining.length > 0 && facts.nodes.length >= NODES_MAX;
  return {
    steps: steps.toSorted((a, b) => rank(a) - rank(b)),
    waitsFor: [...whyUnrepaired(cluster, repairs), ...(isFull ? [FULL] : [])],
  };
};

const FULL = `no further node can join, because the cluster has ${NODES_MAX} members`;

const mayChange = ({ leader, isChanging }: GroupFacts): boolean => leader !== 0 && !isChanging;

const unchanged = ({ voters }: GroupFacts): Demand => ({ fixed: voters, count: 0, costs: new Map() });

/** Replaces as many absent voters as there are candidates, and then adds the missing ones. */
const repairOf = (cluster: Cluster, group: GroupFacts): Demand => {
  if (!mayChange(group)) return unchanged(group);
  const { absent, missing, candidates } = cluster.needOf(group);
  const replaced = absent.slice(0, candidates.length);
  const added = Math.min(missing, candidates.length - replaced.length);
  // Two voters stop if either of them fails, so a single voter waits for both of its fellows.
  const isPair = group.voters.length + added === 2 && added < missing;
  return {
    fixed: group.voters.filter((nodeId) => !replaced.includes(nodeId)),
    count: replaced.length + (isPair ? 0 : added),
    costs: costsOf(cluster, group, candidates),
  };
};

/** Lets the group have any of its voters, and any steady node. */
const shareOf = (cluster: Cluster, group: GroupFacts): Demand => {
  if (!mayChange(group)) return unchanged(group);
  const able = cluster.facts.nodes.filter(
    (node) => group.voters.includes(node.nodeId) || (node.isSteady && cluster.canTake(node, group)),
  );
  return { fixed: [], count: group.voters.length, costs: costsOf(cluster, group, able) };
};

/** As in `gaios rebalance`: the fewest new voters count most, then the fewest copies, then the leaders that stay. */
const costsOf = (cluster: Cluster, group: GroupFacts, able: readonly NodeFacts[]): Map<number, number> => {
  const step = cluster.facts.nodes.length + 1;
  const costOf = (nodeId: number): number => {
    if (group.voters.includes(nodeId)) return nodeId === group.leader ? 0 : 1;
    return 1 + step * step + (group.learners.includes(nodeId) ? 0 : step);
  };
  return new Map(able.map(({ nodeId }) => [nodeId, costOf(nodeId)]));
};

/**
 * A node without a vote keeps its replica while it stops, or while the replica may still save a large copy. It also does while a
 * voter is not steady, or a flapping voter would have a copy begun and dropped again and again.
 */
const staysLearner = (
  cluster: Cluster,
  { isSmall, voters }: GroupFacts,
  nodeId: number,
  isCalm: boolean,
): boolean => {
  const state = cluster.stateOf(nodeId);
  const isUnsteady = (id: number): boolean => cluster.node(id)?.isSteady === false;
  if (state === 'up') return !isCalm || (!isSmall && isUnsteady(nodeId)) || voters.some(isUnsteady);
  return state === 'silent' ? !isSmall : state !== 'lost';
};

const isForgotten = ({ facts: { groups } }: Cluster, { nodeId, state, isListed }: NodeFacts): boolean =>
  state === 'lost' &&
  !isListed &&
  groups.every(
    (group) =>
      group.leader !== 0 && !(group.groupIdx === 0 ? group.voters : membersOf(group)).includes(nodeId),
  );

type Joiner = Pick<NodeFacts, 'nodeId' | 'address'>;

/** The nodes that join now, each with the lowest id that is free. Ids are used again, so tables by node stay small. */
const admitted = ({ facts: { nodes, groups, joining, recentIds } }: Cluster): Joiner[] => {
  if (joining.length === 0) return [];
  const unbound = nodes.filter(({ isBound, state }) => !isBound && (state === 'up' || state === 'down'));
  const room = Math.min(JOINING_MAX - unbound.length, NODES_MAX - nodes.length);
  const taken = new Set([...nodes.map(({ nodeId }) => nodeId), ...groups.flatMap(membersOf), ...recentIds]);
  let nodeId = 0;
  return joining
    .filter((address) => !nodes.some((node) => isReached(node) && isSameAddress(node.address, address)))
    .slice(0, Math.max(0, room))
    .map((address) => {
      do nodeId++;
      while (taken.has(nodeId));
      return { nodeId, address };
    });
};

const isReached = ({ state }: NodeFacts): boolean => state === 'up' || state === 'stopping';

/** No two members may have one address, so a node that is not reached gives way. */
const addressesOf = (nodes: readonly NodeFacts[], joiners: readonly Joiner[]): Map<number, string> => {
  const addresses = new Map<number, string>();
  for (const { nodeId, address } of [
    ...nodes.filter(isReached),
    ...joiners,
    ...nodes.filter((node) => !isReached(node)),
  ]) {
    const isTaken = [...addresses.values()].some((other) => isSameAddress(other, address));
    addresses.set(nodeId, isTaken ? vacatedAddress(nodeId) : address);
  }
  return addresses;
};

/** Undefined if the group has these members already. */
const stepTo = (cluster: Cluster, group: GroupFacts, members: readonly TargetMember[]): Step | undefined => {
  const { groupIdx, voters: from, isSmall, hasOldAddress } = group;
  const before = membersOf(group);
  const after = members.map(({ nodeId }) => nodeId);
  const voters = members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
  const promoted = voters.filter((nodeId) => !from.includes(nodeId));
  const demoted = from.filter((nodeId) => !voters.includes(nodeId));
  const added = after.filter((nodeId) => !before.includes(nodeId));
  const removed = before.filter((nodeId) => !after.includes(nodeId) && !demoted.includes(nodeId));
  const reasons = [
    groupIdx === 0 && added.length > 0 && `adding ${named(added)}`,
    promoted.length > 0 && `giving a vote to ${named(promoted)}, ${whyPromoted(cluster, demoted)}`,
    removed.length > 0 &&
      `${groupIdx === 0 ? 'forgetting the lost' : 'dropping the replica on'} ${named(removed)}`,
    hasOldAddress && 'recording new addresses',
  ].filter((reason) => reason !== false);
  if (reasons.length === 0) return undefined;
  return {
    groupIdx,
    from,
    members,
    reason: reasons.join('; '),
    isLargeCopy: !isSmall && promoted.length > 0,
  };
};

const whyPromoted = (cluster: Cluster, demoted: readonly number[]): string => {
  if (demoted.length === 0) return `so that the group has ${cluster.facts.replicas} voters`;
  const absent = demoted.filter((nodeId) => cluster.stateOf(nodeId) !== 'up');
  if (absent.length === 0) return `in place of ${named(demoted)}, to spread the groups`;
  return `because ${absent.map((nodeId) => `node ${nodeId} is ${cluster.stateOf(nodeId)}`).join(' and ')}`;
};

/** One sentence for each cause, with the first group that it concerns. */
const whyUnrepaired = (cluster: Cluster, repairs: readonly Demand[]): string[] => {
  const byCause = new Map<string, number[]>();
  for (const [at, group] of cluster.facts.groups.entries()) {
    const cause = repairs[at]!.count > 0 || group.isChanging ? undefined : causeOf(cluster, group);
    if (cause !== undefined) byCause.set(cause, [...(byCause.get(cause) ?? []), group.groupIdx]);
  }
  return [...byCause].map(([cause, [first, ...others]]) =>
    others.length === 0 ? `group ${first} ${cause}` : `group ${first}, like ${others.length} more, ${cause}`,
  );
};

const causeOf = (cluster: Cluster, group: GroupFacts): string | undefined => {
  if (!cluster.hasMajority(group, 'up', 'stopping', 'down'))
    return 'has no quorum, and waits for its voters. If they are gone for good, see docs/recovery.md, "A quorum is lost for good"';
  const { absent, missing } = cluster.needOf(group);
  if (absent.length + missing === 0) return undefined;
  if (group.leader === 0) return 'lacks a voter, and waits for a leader';
  const { nodes, joining } = cluster.facts;
  if (missing === 0 && nodes.some((node) => cluster.canTake(node, group)))
    return 'lacks a voter, and is large. It is copied when a new node starts, or after `tuning.replaceAfterMs`';
  return joining.length > 0 || nodes.some(({ state, isBound }) => state === 'up' && !isBound)
    ? 'lacks a voter, and waits for a node that is joining'
    : 'lacks a voter, and no node can take its place. Start another node';
};

const named = (nodeIds: readonly number[]): string =>
  `${nodeIds.length === 1 ? 'node' : 'nodes'} ${nodeIds.join(', ')}`;
