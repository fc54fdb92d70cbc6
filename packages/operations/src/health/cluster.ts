/**
 * The health of a cluster, as a pure function of the statuses of its nodes. Each fork, stall and lost quorum is told once,
 * however many nodes and groups report it. `gaios status` and the console call a cluster healthy only if it has no `problems`.
 */

import type { GroupStatus } from '@gaios/services/internal';
import { distinct, grouped } from '@gaios/backups/util/internal';
import { groupsText, nodesText, ranges } from '@gaios/sm-base/internal';
import type { NodeStatus } from '../api/node-types.ts';
import { archiveProblems, encryptionProblems } from './backups.ts';
import { isStalledOn, isStoppedByFork, outageOf, runs, stalledByError, type Outage } from './group.ts';
import { nextSteps } from './members.ts';
import { slotProblems, stuckMoves } from './slots.ts';

export interface ClusterHealth {
  /**
   * What is wrong with the cluster; empty if it is healthy. A cluster that still serves, but has lost a member, is not
   * healthy: the next failure may stop it.
   */
  readonly problems: readonly string[];
  /** Everything that may need attention, with advice. */
  readonly remarks: readonly string[];
  /** What to do about the nodes that are down. */
  readonly nextSteps: readonly string[];
}

/** The parts of a status that the verdict depends on. The console gathers no more than these. */
export type JudgedGroup = Pick<
  GroupStatus,
  | 'groupIdx'
  | 'state'
  | 'reason'
  | 'leader'
  | 'members'
  | 'quorumWaitsFor'
  | 'forks'
  | 'stall'
  | 'machines'
  | 'slotProblems'
> & { readonly checkpoints?: Pick<NonNullable<GroupStatus['checkpoints']>, 'wrongSnapshots'> };

export interface JudgedNode extends Pick<
  NodeStatus,
  'nodeId' | 'state' | 'absentLearners' | 'disk' | 'fullPeers' | 'backups'
> {
  readonly peers: readonly Pick<NodeStatus['peers'][number], 'nodeId' | 'state'>[];
  readonly groups: readonly JudgedGroup[];
}

interface Fault {
  /** What is wrong, in a few words. */
  readonly problem: string;
  /** What has happened, and what to do. */
  readonly text: string;
}

/** Why a group does not serve, if it does not. Only a replica that runs can tell. */
const outageIn = (group: JudgedGroup): Outage | undefined =>
  runs(group) ? outageOf(group, group.quorumWaitsFor === undefined, group.leader) : undefined;

export const lacksQuorum = (group: JudgedGroup): boolean => outageIn(group) === 'quorum';

/** An error stands for a node that has not answered. */
export const clusterHealth = (nodes: readonly (NodeStatus | Error)[]): ClusterHealth => {
  const answers = nodes.flatMap((each) => (each instanceof Error ? [] : each));
  const lost = lostQuorums(answers);
  const faults = [...lost, ...forks(answers), ...stalls(answers)];
  return {
    problems: problemsOf(nodes),
    remarks: [
      ...byNodes(answers, remarksOfNode).map(({ nodeIds, text }) => `${nodesText(nodeIds)}: ${text}`),
      ...faults.map(({ text }) => text),
      ...reloads(answers),
      ...stuckMoves(answers.flatMap(({ groups }) => groups)),
    ],
    // A lost quorum has its own advice, and allows no change of members.
    nextSteps: lost.length === 0 ? nextSteps(answers) : [],
  };
};

export const problemsOf = (nodes: readonly (JudgedNode | Error)[]): string[] => {
  const answers = nodes.flatMap((each) => (each instanceof Error ? [] : each));
  return [
    ...[...lostQuorums(answers), ...forks(answers), ...stalls(answers)].map(({ problem }) => problem),
    ...nodes.flatMap((each) => (each instanceof Error ? each.message : problemsOfNode(each))),
    ...byNodes(answers, lostPeers).map(
      ({ nodeIds, text }) =>
        `${nodesText(nodeIds)} ${nodeIds.length === 1 ? 'has' : 'have'} no link to ${text}`,
    ),
    ...problemsBesideReplication(answers),
    ...slotProblems(answers.flatMap(({ groups }) => groups)),
  ];
};

/** The problems of disks, snapshots, messages and backups, which no start, stop or change of members explains. */
export const problemsBesideReplication = (answers: readonly JudgedNode[]): string[] => [
  ...distinct(answers.flatMap(shortOfRoom)).map((nodeId) => `the disk of node ${nodeId} is nearly full`),
  ...wrongSnapshots(answers),
  ...stoppedMessages(answers),
  ...archiveProblems(answers),
  ...encryptionProblems(answers),
];

const shortOfRoom = ({ nodeId, disk, fullPeers = [] }: JudgedNode): number[] => [
  ...(disk?.level === 'low' || disk?.level === 'full' ? [nodeId] : []),
  ...fullPeers,
];

/** So many nodes that say the same still get a line each. */
const REPEATS_MAX = 3;

const byNodes = <Status extends JudgedNode>(
  answers: readonly Status[],
  textsOf: (status: Status) => string[],
): { readonly nodeIds: readonly number[]; readonly text: string }[] => {
  const said = answers.flatMap((status) =>
    textsOf(status).map((text) => ({ nodeIds: [status.nodeId], text })),
  );
  return grouped(said, ({ text }) => text).flatMap((same) =>
    same.length > REPEATS_MAX
      ? { nodeIds: same.flatMap(({ nodeIds }) => nodeIds), text: same[0].text }
      : same,
  );
};

/** The peers whose links matter. */
export const awaitedPeers = <Peer extends { readonly nodeId: number }>({
  peers,
  absentLearners = [],
}: Pick<NodeStatus, 'absentLearners'> & { readonly peers: readonly Peer[] }): Peer[] =>
  peers.filter(({ nodeId }) => !absentLearners.includes(nodeId));

const lostPeers = (status: JudgedNode): string[] => {
  // A removed node stays among the peers for a while.
  const members = new Set(status.groups.flatMap((group) => group.members.map((member) => member.nodeId)));
  return awaitedPeers(status)
    .filter(({ nodeId, state }) => members.has(nodeId) && state !== 'up')
    .map(({ nodeId }) => `node ${nodeId}`);
};

const problemsOfNode = ({ nodeId, state, groups }: JudgedNode): string[] => {
  const about = (what: string, has: (group: JudgedGroup) => boolean): string[] => {
    const found = groups.filter(has).map(({ groupIdx }) => groupIdx);
    return found.length === 0 ? [] : [`node ${nodeId} ${what} group ${ranges(found)}`];
  };
  return [
    ...(state === 'running' ? [] : [`node ${nodeId} is ${state}`]),
    // `stalls` or `forks` tells of a stalled replica, once for all nodes.
    ...about('does not serve', (group) => !runs(group) && !isStalledOn(group, nodeId)),
    ...about('has no leader for', (group) => outageIn(group) === 'leader'),
  ];
};

const remarksOfNode = (status: NodeStatus): string[] => [
  ...status.notices,
  ...awaitedPeers(status)
    .filter(({ reason }) => reason !== undefined)
    .map((peer) => `link to ${peer.nodeId} is ${peer.state}: ${peer.reason}`),
  ...remarksOfGroups(status),
];

const remarksOfGroups = ({ nodeId, groups }: NodeStatus): string[] => [
  ...groups
    .filter((group) => group.reason !== undefined && !isStalledOn(group, nodeId))
    .map(({ groupIdx, state, reason }) => `group ${groupIdx} is ${state}: ${reason}`),
  ...groups.flatMap(({ groupIdx, checkpoints: { comparison } = {} }) =>
    comparison?.isPending === false && comparison.notCompared.includes(nodeId)
      ? `group ${groupIdx} was not compared with the other replicas at its last checkpoint: run \`gaios checkpoint create\``
      : [],
  ),
  ...groups.flatMap(({ groupIdx, leader, movingSlots = [] }) =>
    leader === nodeId && movingSlots.length > 0
      ? `group ${groupIdx} is moving slot ${ranges(distinct(movingSlots.map(({ slot }) => slot)))}`
      : [],
  ),
  ...groups.flatMap(({ groupIdx, membershipSteps }) =>
    membershipSteps.map((step) => `group ${groupIdx}: ${step}`),
  ),
];

const lostQuorums = (answers: readonly JudgedNode[]): Fault[] => {
  // A node that was paused or cut off reaches nobody, while the others may serve. `lostPeers` tells of its links.
  const led = answers.flatMap(({ nodeId, groups }) =>
    groups.filter((group) => group.leader === nodeId && runs(group) && !lacksQuorum(group)),
  );
  const served = new Set(indexesOf(led));
  const lacking = answers.flatMap(({ groups }) =>
    groups.filter((group) => lacksQuorum(group) && !served.has(group.groupIdx)),
  );
  return grouped(lacking, ({ quorumWaitsFor }) => `${quorumWaitsFor?.join()}`).map((some) => {
    const problem = `${groupsOf(some)} ${isOne(some) ? 'has' : 'have'} no quorum without ${nodesText(some[0].quorumWaitsFor ?? [])}`;
    const advice =
      'Start those nodes, or repair the links to them. If their disks are gone, read "A quorum is lost for good" in docs/recovery.md';
    return { problem, text: `${problem}. ${advice}` };
  });
};

/** The log of such a group grows until the disk is full. Each node has a notice with the cause and the step to take. */
const wrongSnapshots = (answers: readonly JudgedNode[]): string[] => {
  const found = answers.flatMap(({ nodeId, groups }) =>
    groups.flatMap(({ groupIdx, checkpoints }) =>
      (checkpoints?.wrongSnapshots ?? []).map((smId) => ({ nodeId, groupIdx, smId })),
    ),
  );
  return grouped(found, ({ smId }) => `${smId}`).map((some) => {
    const where = nodesText(distinct(some.map(({ nodeId }) => nodeId)));
    return `${groupsOf(some)} ${isOne(some) ? 'makes' : 'make'} no checkpoint on ${where}, because the snapshot of state machine ${some[0].smId} is wrong`;
  });
};

/** These messages wait until an operator decides about them. */
const stoppedMessages = (answers: readonly JudgedNode[]): string[] => {
  const some = answers.flatMap(({ groups }) =>
    groups.filter(({ machines = [] }) => machines.some((each) => each.stoppedChannels !== undefined)),
  );
  return some.length === 0 ? [] : [`messages from ${groupsOf(some)} have stopped after a repair or restore`];
};

const forks = (answers: readonly JudgedNode[]): Fault[] => {
  const found = answers.flatMap(({ groups }) =>
    groups.flatMap(({ groupIdx, forks: each = [] }) => each.map((fork) => ({ groupIdx, ...fork }))),
  );
  return grouped(found, ({ smId, cause, reaction }) => `${smId} ${cause} ${reaction}`).map((some) => {
    const nodeIds = [...new Set(some.map(({ nodeId }) => nodeId))];
    const verb = nodeIds.length === 1 ? 'differs' : 'differ';
    const problem = `${nodesText(nodeIds)} ${verb} from other nodes in ${groupsOf(some)}`;
    const isOnly = nodeIds.length === 1 && isOne(some);
    return { problem, text: isOnly ? some[0].text : `${problem}. For example, ${some[0].text}` };
  });
};

/** The text of a fork does not say whose state a replica waits for, or what to do if that node is gone. */
const reloads = (answers: readonly NodeStatus[]): string[] => {
  const found = answers.flatMap(({ nodeId, groups }) =>
    groups
      .filter((group) => group.condition === 'loading' && isStoppedByFork(group, nodeId))
      .flatMap(({ groupIdx, stall }) =>
        stall === undefined ? [] : { nodeId, groupIdx, advice: stall.advice },
      ),
  );
  return grouped(found, ({ advice }) => advice).map((some) => {
    const where = nodesText([...new Set(some.map(({ nodeId }) => nodeId))]);
    return `${groupsOf(some)} ${isOne(some) ? 'waits' : 'wait'} on ${where} for the state of another node. ${some[0].advice}`;
  });
};

const stalls = (answers: readonly JudgedNode[]): Fault[] => {
  const all = answers.flatMap(({ nodeId, groups }) => groups.map((group) => ({ nodeId, ...group })));
  const found = grouped(all, ({ groupIdx }) => `${groupIdx}`).flatMap((views) => {
    const nodeIds = stalledByError(views);
    // Only a stalled node knows its error.
    const own = views.find((view) => isStalledOn(view, view.nodeId) && nodeIds.includes(view.nodeId));
    const { stall, groupIdx } = own ?? views.find((view) => view.stall !== undefined) ?? views[0];
    if (stall === undefined || nodeIds.length === 0) return [];
    const where = stall.extent === 'all' ? 'all voters' : nodesText([...new Set(nodeIds)]);
    return { groupIdx, where, advice: stall.advice, own };
  });
  return grouped(found, ({ where, advice }) => `${where} ${advice}`).map((some) => {
    const [{ where, advice, own }] = some;
    const problem = `${groupsOf(some)} ${isOne(some) ? 'is' : 'are'} stalled on ${where}`;
    const error =
      own && `Node ${own.nodeId} says${isOne(some) ? '' : ` of group ${own.groupIdx}`}: ${own.reason}`;
    return {
      problem,
      text: `${problem}. ${error ?? 'The log of a stalled node has the error'}. ${advice}`,
    };
  });
};

type InGroups = readonly { readonly groupIdx: number }[];

const indexesOf = (some: InGroups): number[] => [...new Set(some.map(({ groupIdx }) => groupIdx))];
const isOne = (some: InGroups): boolean => indexesOf(some).length === 1;
const groupsOf = (some: InGroups): string => groupsText(indexesOf(some));
