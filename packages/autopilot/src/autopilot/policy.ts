/**
 * Decides how a cluster that manages itself changes its members (packages/autopilot/README.md, "The autopilot"). Each plan
 * keeps the rules of rules.ts. Pure.
 */

import type { TargetMember } from '@gaios/config-sm';
import { NODES_MAX } from '@gaios/engine/internal';
import { isSameAddress } from '@gaios/sm-base';
import { vacatedAddress } from '@gaios/sm-base/internal';
import { assign, type Demand } from '../placement/assignment.ts';
import {
  Cluster,
  isReached,
  isUnfit,
  membersOf,
  runsKind,
  type Facts,
  type GroupFacts,
  type NodeFacts,
} from './facts.ts';
import type { Order } from './messages.ts';
import { named, whyPromoted, whyUnrepaired } from './reasons.ts';
import { assertRules } from './rules.ts';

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

/** @throws InvariantViolation */
export const plan = (facts: Facts): Plan => {
  const cluster = new Cluster(facts);
  // A pause, or a node without `discover`, stops everything.
  const { whyIdle } = cluster;
  if (whyIdle !== undefined) return { steps: [], waitsFor: [whyIdle] };

  // Repairs come first. Only a cluster that needs none, and has all its voters, is balanced.
  const repairs = facts.groups.map((group) => repairOf(cluster, group));
  const isCalm = repairs.every(({ count }) => count === 0) && cluster.areAllVotersUp;
  const voters = assign(facts.nodes, isCalm ? facts.groups.map((group) => shareOf(cluster, group)) : repairs);

  // Each group gets these voters, and the learners that go with them.
  const joiners = admitted(cluster);
  const addresses = addressesOf(facts.nodes, joiners);
  const steps: Step[] = [];
  for (const [at, group] of facts.groups.entries()) {
    if (!mayChange(group)) continue;
    const replicas =
      group.groupIdx === 0 ? clusterMembers(cluster, joiners) : replicasOf(cluster, group, isCalm);
    const step = stepTo(cluster, group, targetOf(voters[at]!, replicas, addresses));
    if (step === undefined) continue;
    assertRules(cluster, group, step);
    steps.push(step);
  }

  const waitsFor = whyUnrepaired(
    cluster,
    facts.groups.filter((_, at) => repairs[at]!.count === 0),
  );
  if (facts.joining.length > 0 && facts.nodes.length >= NODES_MAX) waitsFor.push(FULL);
  return { steps: steps.toSorted((a, b) => urgencyOf(cluster, b) - urgencyOf(cluster, a)), waitsFor };
};

/** Every other change needs group 0, and a group that has lost a voter is one failure closer to losing its data. */
const urgencyOf = (cluster: Cluster, { groupIdx, from }: Step): number =>
  groupIdx === 0 ? Infinity : from.filter((nodeId) => cluster.stateOf(nodeId) !== 'up').length;

const FULL = `no further node can join, because the cluster has ${NODES_MAX} members`;

const mayChange = ({ leader, isChanging }: GroupFacts): boolean => leader !== 0 && !isChanging;

const unchanged = ({ voters }: GroupFacts): Demand => ({ fixed: voters, count: 0, costs: new Map() });

/** Replaces as many absent voters as there are candidates, and then adds the missing ones. */
const repairOf = (cluster: Cluster, group: GroupFacts): Demand => {
  if (!mayChange(group)) return unchanged(group);
  const { absent, missing, candidates } = cluster.needOf(group);
  const replaced = absent.slice(0, candidates.length);
  const added = Math.min(missing, candidates.length - replaced.length);
  // Two voters stop if either of them fails, so a single voter waits for two more.
  const isPair = group.voters.length + added === 2 && added < missing;
  return {
    fixed: group.voters.filter((nodeId) => !replaced.includes(nodeId)),
    count: replaced.length + (isPair ? 0 : added),
    costs: costsOf(cluster, group, candidates),
  };
};

const shareOf = (cluster: Cluster, group: GroupFacts): Demand => {
  const { nodes } = cluster.facts;
  const voters = nodes.filter(({ nodeId }) => group.voters.includes(nodeId));
  // The group may depend on the one voter that executes, and an operator may want the state of one that is outvoted.
  if (!mayChange(group) || voters.some((voter) => isUnfit(voter, group))) return unchanged(group);
  const inZone = (node: NodeFacts): number =>
    voters.filter(({ zone }) => zone !== undefined && zone === node.zone).length;
  const mostInZone = Math.max(...voters.map(inZone));
  const mayVote = (node: NodeFacts): boolean => {
    if (voters.includes(node)) return true;
    if (!cluster.canTake(node, group)) return false;
    // An even load can wait until a node that has restarted is steady. The zones should not.
    return node.isSteady || (node.isReliable && inZone(node) + 1 < mostInZone);
  };
  return { fixed: [], count: group.voters.length, costs: costsOf(cluster, group, nodes.filter(mayVote)) };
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

/** The nodes that have a replica of a group besides group 0, even without a vote. */
const replicasOf = (cluster: Cluster, group: GroupFacts, isCalm: boolean): number[] => {
  const members = membersOf(group);
  const has = (node: NodeFacts): boolean =>
    members.includes(node.nodeId)
      ? keepsReplica(cluster, group, node, isCalm)
      : cluster.wants(node, group) && cluster.canRun(node, group);
  return cluster.facts.nodes.filter(has).map(({ nodeId }) => nodeId);
};

const keepsReplica = (cluster: Cluster, group: GroupFacts, node: NodeFacts, isCalm: boolean): boolean => {
  if (node.state === 'lost') return false;
  // It asks for every group, or may do so.
  if (node.isEverywhere !== false && runsKind(node, group)) return true;
  // It could take a vote, and would count as unfit once its stalled replica is gone.
  if (group.isStalled) return true;
  // Once it has left, it could not take a vote any more.
  if (!cluster.canReadmit(group)) return true;
  // It is proving its code.
  if (node.phase === 'new' && node.state === 'up') return true;
  // It serves until it has stopped, or has only just lost its connection.
  if (node.state === 'stopping' || node.state === 'down') return true;
  // The replica saves a large copy if its node returns.
  if (node.state === 'silent') return !group.isSmall;
  // The node may be about to get a vote, in a repair or as its share.
  if (!isCalm || !node.isSteady) return true;
  // A flapping voter would have a copy begun and dropped again and again.
  return group.voters.some((nodeId) => cluster.node(nodeId)?.isSteady === false);
};

/** The members of group 0, which are all nodes. */
const clusterMembers = (cluster: Cluster, joiners: readonly Joiner[]): number[] =>
  [...cluster.facts.nodes.filter((node) => !isForgotten(cluster, node)), ...joiners].map(
    ({ nodeId }) => nodeId,
  );

const isForgotten = ({ facts: { groups } }: Cluster, { nodeId, state, isListed }: NodeFacts): boolean => {
  if (state !== 'lost' || isListed) return false;
  // The directory has to note the disk first.
  if (groups[0]?.isStalled === true) return false;
  // Only its leader can tell that a group does not have the node.
  return groups.every(
    (group) =>
      group.leader !== 0 && !(group.groupIdx === 0 ? group.voters : membersOf(group)).includes(nodeId),
  );
};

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

const targetOf = (
  voters: readonly number[],
  replicas: readonly number[],
  addresses: ReadonlyMap<number, string>,
): TargetMember[] =>
  [...new Set([...voters, ...replicas])].map((nodeId) => ({
    nodeId,
    address: addresses.get(nodeId) ?? vacatedAddress(nodeId),
    role: voters.includes(nodeId) ? 'voter' : 'learner',
  }));

/** Undefined if the group has these members already. */
const stepTo = (cluster: Cluster, group: GroupFacts, members: readonly TargetMember[]): Step | undefined => {
  const { groupIdx, voters: from, isSmall, hasOldAddress } = group;
  const before = membersOf(group);
  const after = members.map(({ nodeId }) => nodeId);
  const voters = members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));
  const promoted = voters.filter((nodeId) => !from.includes(nodeId));
  const demoted = from.filter((nodeId) => !voters.includes(nodeId));
  const isArriving = (nodeId: number): boolean =>
    !before.includes(nodeId) || cluster.awaitsReadmission(nodeId, group);
  const added = after.filter((nodeId) => isArriving(nodeId) && !promoted.includes(nodeId));
  const removed = before.filter((nodeId) => !after.includes(nodeId) && !demoted.includes(nodeId));
  const reasons = [
    added.length > 0 && `adding ${groupIdx === 0 ? '' : 'a replica on '}${named(added)}`,
    promoted.length > 0 && `giving a vote to ${named(promoted)}, ${whyPromoted(cluster, group, demoted)}`,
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
    isLargeCopy: !isSmall && promoted.some((nodeId) => cluster.node(nodeId)?.isEverywhere !== true),
  };
};
