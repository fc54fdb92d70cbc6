/** The status of a group for `status()` and `readiness()`: plain data, made on request. */

import { votersOf } from '@gaios/core';
import type { Readiness, ReadinessOptions } from '../api/readiness-types.ts';
import type { Group } from '../group/group.ts';
import { isOutdatedLearner } from '../group/outdated-learner.ts';
import { whyNoTraffic, whyNotRestart, whyNotServing, type GroupFacts } from './readiness.ts';
import type { EngineGroupStatus, EngineStatus } from '../api/types.ts';
import type { Components } from './components.ts';

export const groupStatus = <Machines>(
  group: Group,
  { checkpoints, stalls }: Components,
  machines: Machines,
): EngineGroupStatus & Machines => {
  const { view, state, executor, proposals } = group;
  const quorumWaitsFor = group.quorum.waitsFor;
  const stall = stalls.status(group);
  const master = group.master.status;
  const forks = group.audit.forks.status;
  const { kind, disk } = group.condition.now;
  const condition = disk === 'lost' ? 'damaged' : kind;
  return {
    groupIdx: group.groupIdx,
    kind: group.bootstrap.kind,
    ...state,
    leader: view.leader,
    ballot: view.ballot,
    ...(master === undefined ? {} : { master }),
    // A master holds the lease. Each check reads the computer's uptime, which is slow.
    holdsLease: master?.isMine === true || group.leadership.holdsLease(),
    leaseMs: group.leadership.leaseMs,
    gid: view.historyId,
    nowInstanceId: view.chosenUpTo + 1,
    chosenUpTo: view.chosenUpTo,
    executedUpTo: executor.executedUpTo,
    minChosen: view.minChosen,
    members: view.configuration.members.map(({ nodeId, address, role }) => ({ nodeId, address, role })),
    clusterVersion: group.clusterVersion,
    membershipVersion: view.configuration.version,
    membershipSteps: [...group.membership.steps.values(), ...group.disk.lines],
    pendingProposals: proposals.pending,
    ...checkpoints.status(group.groupIdx),
    ...machines,
    ...(condition === 'trusted' ? {} : { condition }),
    ...(forks.length === 0 ? {} : { forks }),
    ...(stall === undefined ? {} : { stall }),
    ...(quorumWaitsFor === undefined ? {} : { quorumWaitsFor }),
    checksum: executor.checksum.toString(16).padStart(8, '0'),
  };
};

/**
 * Gathers the facts about this node, and judges its readiness. `certificateExpiresMs` is when this node's certificate
 * expires, or undefined without TLS.
 */
export const readinessOf = (
  { node, groups, stalls, lag, directory, driver, peers, space, autopilot }: Components,
  state: EngineStatus['state'],
  certificateExpiresMs: number | undefined,
  { forRestart, forTraffic }: ReadinessOptions,
): Readiness => {
  const own = { nodeId: node.nodeId, certificateExpiresMs };
  const slowDisk = driver.commits.whyTooSlow(node.options.tuning);
  const facts = {
    nodeId: node.nodeId,
    state,
    // When asked about traffic, report a slow disk only if the other nodes would serve better. They would not if their
    // disks are as slow, or if they need this node for a quorum.
    slowDisk: slowDisk !== undefined && forTraffic && !peers.liveness.disks.isOutrun ? undefined : slowDisk,
    groups: groups.all
      .filter((group) => !directory.isIncoming(group) && !directory.awaitsBootstrap(group.groupIdx))
      .map((group) => ({
        stall: stalls.facts(group),
        lag: lag.facts(group.leadership),
        full: votersOf(group.view.configuration).filter((nodeId) => space.isFull(nodeId)),
        ...groupFacts(group),
      })),
    certificates: [own, ...node.transport.peers()].flatMap(({ nodeId, certificateExpiresMs: endMs }) =>
      endMs === undefined ? [] : { nodeId, leftMs: endMs - node.clock.wallMs() },
    ),
  };
  const reasons = (forRestart ? whyNotRestart : forTraffic ? whyNoTraffic : whyNotServing)(facts);
  const joining = autopilot?.whyJoining;
  if (joining !== undefined) reasons.push({ code: 'NODE_JOINING', text: joining });
  return { ready: reasons.length === 0, reasons };
};

/** Gathers the facts about one group that the readiness checks need. */
const groupFacts = (group: Group): GroupFacts => {
  const { groupIdx, state, leads, quorum } = group;
  const { configuration } = group.view;
  const { down } = quorum;
  const behind = group.replica.laggards().filter((nodeId) => !down.includes(nodeId));
  const { forks, comparison } = group.audit;
  // Ignore the startup check of a replica that was added while the node ran, so that the node stays ready and goes on
  // serving its other groups.
  const compared = {
    forks: forks.status,
    isUnderCheck: comparison.schedule.isUnderCheck || (!group.isAdded && group.isUnderCheck),
    failedCheck: group.isAdded ? undefined : comparison.startupCheck.failure,
  };
  const hasLeader = group.leadership.isKnown;
  const hasQuorum = quorum.waitsFor === undefined;
  const isOutdated = isOutdatedLearner(group);
  return {
    groupIdx,
    ...state,
    hasLeader,
    hasQuorum,
    leads,
    configuration,
    down,
    behind,
    isOutdated,
    ...compared,
  };
};
