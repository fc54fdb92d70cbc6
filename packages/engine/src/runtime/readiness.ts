/**
 * Decides, for the admin port, whether this node serves, and whether it can be stopped without interrupting the
 * service. These are pure functions from facts to reasons. A node judges only by what it knows: which peers are up,
 * with which disks, and how far the members have caught up in the groups that it leads. A group that another node leads
 * is checked by that node, when its turn to be stopped comes.
 */

import { quorumSystem, votersOf, type Configuration } from '@gaios/core';
import type { ForkStatus } from '../api/fork-types.ts';
import type { Reason } from '../api/readiness-types.ts';
import type { GroupState, EngineStatus } from '../api/types.ts';
import type { StallFacts } from '../group/stalled-replicas.ts';
import type { LagFacts } from '../leadership/machine-lag.ts';

export interface GroupFacts {
  readonly groupIdx: number;
  readonly state: GroupState;
  readonly reason?: string;
  readonly hasLeader: boolean;
  readonly hasQuorum: boolean;
  readonly leads: boolean;
  readonly configuration: Configuration;
  /** Other voters that are not up. */
  readonly down: readonly number[];
  /**
   * Other voters that are up but could not replace this node: their disk is not the bound one, or they have not caught
   * up.
   */
  readonly behind: readonly number[];
  /** The voters whose disk is full. */
  readonly full?: readonly number[];
  readonly forks?: readonly Pick<ForkStatus, 'nodeId' | 'reaction'>[];
  /** Whether a machine has yet to agree with the other replicas, after a start or a reload. */
  readonly isUnderCheck?: boolean;
  /** Why this replica has failed the startup check. */
  readonly failedCheck?: string | undefined;
  readonly stall?: StallFacts | undefined;
  readonly lag?: LagFacts | undefined;
  /**
   * Whether this node is a learner whose code is older than the version in force. It forwards calls, and needs a
   * restart with newer code.
   */
  readonly isOutdated?: boolean;
}

export interface NodeFacts {
  readonly nodeId: number;
  readonly state: EngineStatus['state'];
  readonly groups: readonly GroupFacts[];
  /** A message, if the disk of the log is too slow for calls to succeed. */
  readonly slowDisk?: string | undefined;
  /** How long the TLS certificates of this node and of its connected peers are still valid. */
  readonly certificates: readonly { readonly nodeId: number; readonly leftMs: number }[];
}

/** The time that a restart may take. A certificate that expires sooner is a reason not to restart. */
const RESTART_MS = 60_000;

/** Merges equal reasons of several groups into one. */
class Reasons {
  readonly #found = new Map<string, Reason>();

  add(reason: Reason): void {
    const key = `${reason.code}/${reason.nodeId ?? ''}`;
    const known = this.#found.get(key);
    this.#found.set(key, known === undefined ? reason : { ...known, groups: (known.groups ?? 1) + 1 });
  }

  get all(): Reason[] {
    return [...this.#found.values()].map(({ groups, ...reason }) =>
      groups === undefined || groups === 1 ? reason : { ...reason, groups },
    );
  }
}

/** Returns the reasons why this node would not serve calls now. An empty list means that it serves. */
export const whyNotServing = ({ state, groups, slowDisk }: NodeFacts): Reason[] => {
  const reasons = new Reasons();
  addNodeState(reasons, state, slowDisk);
  for (const group of groups) {
    if (!addGroupState(reasons, group)) continue;
    addNotServing(reasons, group);
    if (group.lag?.isHere === true) addLag(reasons, group);
  }
  return reasons.all;
};

/**
 * Returns the reasons why calls should go to other nodes. An empty list means that no other node is known to serve
 * better, so a deployment may go on, too.
 */
export const whyNoTraffic = ({ state, groups, slowDisk }: NodeFacts): Reason[] => {
  const reasons = new Reasons();
  addNodeState(reasons, state, slowDisk);
  // Use group 0 to tell whether this node is cut off. Every node is a member of group 0, so if this node reaches a
  // quorum there, another group's missing quorum is not this node's fault.
  const isConnected = groups.some(({ groupIdx, hasQuorum }) => groupIdx === 0 && hasQuorum);
  for (const group of groups) {
    const { groupIdx, hasQuorum } = group;
    if (group.isOutdated === true || sharesStall(group) || (isConnected && servesNowhere(group))) continue;
    if (!addGroupState(reasons, group)) continue;
    if (group.lag?.isOnlyHere === true) addLag(reasons, group);
    if (hasQuorum) addNotServing(reasons, group);
    else if (!isConnected)
      reasons.add({ code: 'NO_QUORUM', groupIdx, groups: 1, text: `group ${groupIdx} has no quorum` });
  }
  return reasons.all;
};

/**
 * Returns the reasons why this node should not be stopped now. An empty list means that the other nodes go on after a
 * short handover.
 */
export const whyNotRestart = (facts: NodeFacts): Reason[] => {
  const reasons = new Reasons();
  addNodeState(reasons, facts.state);
  for (const group of facts.groups) {
    if (group.isOutdated === true) continue;
    // A replica that has stopped because its code gives other results is no reason to refuse. It needs the restart,
    // which brings other code.
    const waits = group.forks?.some(
      ({ nodeId, reaction }) => nodeId === facts.nodeId && reaction === 'waits',
    );
    // In a stall that the voters share, do not complain of the missing leader, since no stalled replica leads. But
    // still check whether the others need this node's vote.
    if (sharesStall(group)) addMissed(reasons, facts.nodeId, { ...group, hasLeader: true });
    else if (waits === true) {
      if (group.hasLeader) addMissed(reasons, facts.nodeId, { ...group, forks: [], stall: undefined });
    } else if (addGroupState(reasons, group)) addMissed(reasons, facts.nodeId, group);
  }
  for (const { nodeId, leftMs } of facts.certificates) {
    if (leftMs > RESTART_MS) continue;
    const when = leftMs < 0 ? 'has expired' : 'expires within a minute';
    const text = `the certificate that node ${nodeId} runs with ${when}: no new connection can be opened with it`;
    reasons.add({ code: 'CERTIFICATE_EXPIRED', nodeId, text });
  }
  return reasons.all;
};

const addNodeState = (reasons: Reasons, state: EngineStatus['state'], slowDisk?: string): void => {
  if (state !== 'running') reasons.add({ code: 'NODE_NOT_RUNNING', text: `this node is ${state}` });
  else if (slowDisk !== undefined) reasons.add({ code: 'DISK_SLOW', text: slowDisk });
};

/**
 * Whether the group lacks a quorum, so that no other node could serve it either. A replica that has learned nothing yet
 * does not know the real voters, so it concludes this only if all voters that it knows are down.
 */
const servesNowhere = ({ hasQuorum, configuration, down }: GroupFacts): boolean =>
  !hasQuorum && (configuration.version > 0 || votersOf(configuration).every((id) => down.includes(id)));

/**
 * Whether this node is held up by a stall that all voters have. That includes a learner that still counts as running.
 * It has not reached the stalling entry, since the group has no leader to send it that entry.
 */
const sharesStall = ({ stall, state }: GroupFacts): boolean =>
  stall !== undefined && (stall.isSharedHere || (stall.isEverywhere && state === 'running'));

const addNotServing = (
  reasons: Reasons,
  { groupIdx, hasLeader, isUnderCheck, failedCheck }: GroupFacts,
): void => {
  const at = { groupIdx, groups: 1 };
  if (!hasLeader) reasons.add({ code: 'NO_LEADER', ...at, text: `group ${groupIdx} has no known leader` });
  else if (isUnderCheck === true) {
    const text = `the machines of group ${groupIdx} are being compared with those of the other nodes`;
    reasons.add({ code: 'NOT_COMPARED', ...at, text });
  } else if (failedCheck !== undefined) reasons.add({ code: 'GROUP_NOT_RUNNING', ...at, text: failedCheck });
};

const addLag = (reasons: Reasons, { groupIdx }: GroupFacts): void => {
  const text = `the machines of group ${groupIdx} lag behind its log on this node`;
  reasons.add({ code: 'MACHINE_LAGS', groupIdx, groups: 1, text });
};

/** Adds a reason if the group is not running, and returns whether it is running. */
const addGroupState = (reasons: Reasons, { groupIdx, state, reason }: GroupFacts): boolean => {
  if (state === 'running' || state === 'draining') return true;
  const because = reason === undefined ? '' : `: ${reason}`;
  const text = `group ${groupIdx} is ${state}${because}`;
  reasons.add({ code: 'GROUP_NOT_RUNNING', groupIdx, groups: 1, text });
  return false;
};

/** Adds the reasons for which the group needs this node. No group needs a learner or a former member. */
const addMissed = (reasons: Reasons, nodeId: number, group: GroupFacts): void => {
  const { groupIdx, configuration, down, behind, leads, hasLeader, full = [] } = group;
  const voters = votersOf(configuration);
  if (!voters.includes(nodeId)) return;
  const at = { groupIdx, groups: 1 };
  if (!hasLeader) reasons.add({ code: 'NO_LEADER', ...at, text: `group ${groupIdx} has no known leader` });
  for (const peer of down)
    reasons.add({ code: 'PEER_DOWN', nodeId: peer, ...at, text: `node ${peer} is down` });
  for (const peer of behind) {
    const text = `node ${peer} has not caught up, or its disk is not bound yet`;
    reasons.add({ code: 'PEER_BEHIND', nodeId: peer, ...at, text });
  }
  for (const reason of stoppedPeers(group, voters)) reasons.add({ ...reason, ...at });
  const able = voters.filter((id) => id !== nodeId && !down.includes(id) && !behind.includes(id));
  const isQuorum = (ids: readonly number[]): boolean => quorumSystem(configuration).isQuorum(new Set(ids));
  const withRoom = (ids: readonly number[]): number[] => ids.filter((id) => !full.includes(id));
  if (!isQuorum(able)) {
    const text = `without this node group ${groupIdx} has no quorum of live voters that have caught up`;
    reasons.add({ code: 'NO_QUORUM_WITHOUT', ...at, text });
  } else if (!isQuorum(withRoom(able)) && isQuorum(withRoom([nodeId, ...able]))) {
    // Object only if the group accepts commands with this node. If it refuses them already, a restart loses nothing,
    // and may be needed to grow the volume.
    const text = `without this node group ${groupIdx} refuses commands, because the disk of node ${full.join(', ')} is nearly full`;
    reasons.add({ code: 'NO_QUORUM_WITHOUT', ...at, text });
  }
  if (leads && able.length === 0) {
    const text = `no other voter can take over group ${groupIdx} from this node`;
    reasons.add({ code: 'NO_SUCCESSOR', ...at, text });
  } else if (leads && group.lag?.isHere === false && able.every((id) => group.lag?.peers.includes(id))) {
    const text = `the machines of group ${groupIdx} lag on every voter that could take over from this node`;
    reasons.add({ code: 'NO_SUCCESSOR', ...at, text });
  }
};

/**
 * Returns a reason for each peer that has stopped serving because of a fault of its own. Peers in a stall that the
 * voters share are left out, since they only wait for their turn in a rolling restart.
 */
const stoppedPeers = ({ forks = [], stall }: GroupFacts, voters: readonly number[]): Reason[] => {
  const { nodeIds = [], alone = [] } = stall ?? {};
  const differing = forks
    .filter(
      ({ nodeId, reaction }) =>
        reaction !== 'serves' && (alone.includes(nodeId) || !nodeIds.includes(nodeId)),
    )
    .map(({ nodeId }) => nodeId);
  const stalled = alone.filter((nodeId) => voters.includes(nodeId) && !differing.includes(nodeId));
  return [
    ...differing.map((nodeId): Reason => {
      const text = `node ${nodeId} differs from the others, and has stopped serving`;
      return { code: 'PEER_DIFFERS', nodeId, text };
    }),
    ...stalled.map((nodeId): Reason => {
      const text = `node ${nodeId} is stalled by a local fault; fix that node first`;
      return { code: 'PEER_STALLED', nodeId, text };
    }),
  ];
};
