/** A view of the whole cluster for the checkers of leaders and leases. No node knows as much. */

import { votersIn, type SimNode, type World } from '@gaios/testkit-base/internal';
import type { GroupStatus } from 'gaios/engine';
import type { LagSeen, ReplicaSeen } from './checkers/lag.ts';
import type { GroupSeen, WorldSeen } from './checkers/leadership.ts';
import { Statuses } from './statuses.ts';

/** The nodes that would find that they hold the lease of a group if they checked now. Paused processes are included. */
export const holdersOf = ({ nodes }: World, groupIdx: number): number[] => {
  const holders: number[] = [];
  for (const node of nodes) {
    // A sleeping machine is left out: it checks only after waking, and then detects that it slept.
    if (node.isUp && !node.machineClock.isAsleep && node.holdsLease(groupIdx)) holders.push(node.nodeId);
  }
  return holders;
};

export const clusterView = (world: World, statuses = new Statuses()): WorldSeen => {
  const { nodes, links, groupCount } = world;
  const groups = Array.from({ length: groupCount }, (_, groupIdx) => groupIdx);
  const misroutes = nodes.some(({ strayRate }) => strayRate > 0);
  const moves = world.operator.open > 0 || groups.some((groupIdx) => isUnsettled(world, statuses, groupIdx));
  const versions = groups.map((groupIdx) => world.roster.configuration(groupIdx).version).join();
  const state = `${links.version} ${world.handOversAsked} ${nodes.map(conditionOf).join(' ')} ${versions}`;
  return {
    state: links.isDisturbed || misroutes || (world.changes && moves) ? undefined : state,
    isSound: nodes.every((node) => !node.isUp || node.isSound),
    groups: groups.map((groupIdx) => groupOf(world, statuses, groupIdx)),
  };
};

export const lagView = (world: World, statuses: Statuses): LagSeen[] =>
  Array.from({ length: world.groupCount }, (_, groupIdx) => {
    const seen = (node: SimNode): ReplicaSeen[] => {
      const status = statuses.ofGroup(node, groupIdx);
      return node.isSound && status?.state === 'running' ? [{ ...status, nodeId: node.nodeId }] : [];
    };
    const leading = world.nodes.filter(
      (node) => node.isUp && statuses.ofGroup(node, groupIdx)?.leader === node.nodeId,
    );
    const leaders = leading.map(({ nodeId }) => nodeId);
    const [node] = leading;
    if (node === undefined || leading.length > 1 || node.process?.machineWaitMs === 0)
      return { groupIdx, leaders, leader: undefined, others: [] };
    const voters = votersIn(world.roster.configuration(groupIdx).members);
    const around = clearTo(world, node, world.nodes).filter(
      (each) => each.isSound && voters.includes(each.nodeId),
    );
    const others = isMajority(world, groupIdx, around) ? around.filter((each) => each !== node) : [];
    return { groupIdx, leaders, leader: seen(node)[0], others: others.flatMap(seen) };
  });

/** Includes the number of clock jumps. A jump is over at once, but may cost the node everything that it leads. */
const conditionOf = ({ isUp, isSound, incarnation, machineClock }: SimNode): string =>
  isUp ? `${incarnation}${isSound ? '' : '!'} ${machineClock.jumps}` : '-';

/**
 * Whether leaders still have work to do: a change is under way, a running member does not know the latest
 * configuration, or a running member is not bound.
 */
const isUnsettled = ({ roster, nodes }: World, statuses: Statuses, groupIdx: number): boolean => {
  const { members, outgoing, version } = roster.configuration(groupIdx);
  if (outgoing !== undefined) return true;
  return members.some(({ nodeId }) => {
    const node = nodes[nodeId - 1];
    const known = node && statuses.ofGroup(node, groupIdx)?.membershipVersion;
    return node?.isUp === true && (known !== version || (version > 0 && !roster.isBound(node, groupIdx)));
  });
};

type Standing = Partial<Pick<GroupStatus, 'givenUp' | 'condition' | 'chosenUpTo'>>;

/**
 * Whether a replica cannot lead until the operator acts. That includes one that could only learn from replicas which have
 * given up a handler, since they let nobody learn while a skip is undecided.
 */
export const waitsForOperator = (own: Standing, around: readonly Standing[]): boolean => {
  if (own.givenUp !== undefined || own.condition === 'waiting') return true;
  const ahead = around.filter(({ chosenUpTo = 0 }) => chosenUpTo > (own.chosenUpTo ?? 0));
  return ahead.length > 0 && ahead.every(({ givenUp }) => givenUp !== undefined);
};

const groupOf = (world: World, statuses: Statuses, groupIdx: number): GroupSeen => {
  const { nodes, watcher } = world;
  const log = watcher.logs[groupIdx];
  // Bootstrapping takes all initial voters. Later, a group can continue if anybody present knows that instance 1 is chosen.
  const isFounded = (around: readonly SimNode[]): boolean =>
    around.some(({ nodeId }) => log?.isFounded([nodeId]) ?? false);
  const isMember = ({ nodeId }: SimNode): boolean => world.roster.isMember(nodeId, groupIdx);
  const sound = nodes.filter((node) => node.isSound && isMember(node));
  const voters = votersIn(world.roster.configuration(groupIdx).members);
  const mayBeLed = sound.some((centre) => {
    const around = clearTo(world, centre, sound);
    const statusOf = (node: SimNode): Standing => statuses.ofGroup(node, groupIdx) ?? {};
    return (
      voters.includes(centre.nodeId) &&
      isMajority(world, groupIdx, around) &&
      isFounded(around) &&
      !waitsForOperator(statusOf(centre), around.map(statusOf))
    );
  });
  // A leader may also rely on nodes that are slow or whose clocks drift. It need not give way to a candidate with a
  // sound quorum.
  const working = nodes.filter(works);
  const leaders = working.filter(
    (node) =>
      statuses.ofGroup(node, groupIdx)?.leader === node.nodeId &&
      isMajority(world, groupIdx, clearTo(world, node, working)),
  );
  const leader = leaders.map((node) => `${node.nodeId}@${statuses.ofGroup(node, groupIdx)?.ballot}`);
  const isMisled = (node: SimNode): boolean => {
    const followed = sound.find(({ nodeId }) => nodeId === statuses.ofGroup(node, groupIdx)?.leader);
    if (followed === undefined || followed === node || !world.links.isClear(node.nodeId, followed.nodeId))
      return false;
    const status = statuses.ofGroup(followed, groupIdx);
    return status?.state === 'running' && status.leader !== followed.nodeId;
  };
  const misled = sound.filter(isMisled).map(({ nodeId }) => nodeId);
  return { groupIdx, mayBeLed, leader: leader.at(-1) ?? '', misled };
};

/** Slow nodes count. Nodes whose process or disk is stuck do not. */
const works = ({ isUp, disk, process }: SimNode): boolean =>
  isUp &&
  !disk.isStuck &&
  process !== undefined &&
  (!process.isHindered || process.costMs > 0 || process.machineMs > 0);

/** The node itself, and those of the given nodes with which it can communicate. */
const clearTo = ({ links }: World, centre: SimNode, nodes: readonly SimNode[]): SimNode[] => [
  centre,
  ...nodes.filter((node) => node !== centre && links.isClear(centre.nodeId, node.nodeId)),
];

const isMajority = ({ roster }: World, groupIdx: number, nodes: readonly SimNode[]): boolean => {
  const { members, version } = roster.configuration(groupIdx);
  const voters = votersIn(members);
  const counts = (node: SimNode): boolean =>
    voters.includes(node.nodeId) && (version === 0 || roster.isBound(node, groupIdx));
  return nodes.filter(counts).length > voters.length / 2;
};
