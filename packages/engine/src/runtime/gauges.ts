/**
 * Computes the gauges from the state of a node when they are asked for. Nothing updates them in between, so they add no
 * cost to a proposal.
 */

import { memberOf, quorumSystem, type Member } from '@gaios/core';
import type { EngineMetricName, Reading } from '../api/metrics.ts';
import type { Group } from '../group/group.ts';
import type { Components } from './components.ts';

/**
 * Returns the present values of all gauges. `certificateExpiresMs` is when this node's certificate expires, or
 * undefined without TLS.
 */
export const readGauges = (source: Components, certificateExpiresMs: number | undefined): Reading[] => {
  const { node, peers, groups } = source;
  const { liveness } = peers;
  const up = new Set([node.nodeId, ...liveness.nodeIds.filter((nodeId) => liveness.isUp(nodeId))]);
  const lags = new Map<number, number>();
  const totals = { ...NO_GROUPS };
  for (const group of groups.all) {
    addGroup(totals, group, up);
    if (source.stalls.facts(group)?.isEverywhere === true) totals.gaios_groups_stalled_everywhere++;
    if (group.leads) addFollowers(lags, group);
    if (group.leads && lacksVoter(source, group)) totals.gaios_groups_under_replicated++;
  }
  return [
    ...(Object.entries(totals) as [EngineMetricName, number][]),
    ['gaios_peers_up', up.size - 1],
    ['gaios_disk_low', source.space.lines.length],
    ...source.space.gauges,
    ...autopilotGauges(source),
    ...peerGauges(source, lags),
    ...checkpointGauges(source),
    ...(certificateExpiresMs === undefined ? [] : [certificateGauge(node.nodeId, certificateExpiresMs)]),
  ];
};

const NO_GROUPS = {
  gaios_groups_led: 0,
  gaios_groups_without_leader: 0,
  gaios_groups_stalled: 0,
  gaios_groups_stalled_everywhere: 0,
  gaios_groups_joining: 0,
  gaios_groups_under_replicated: 0,
  gaios_groups_forked: 0,
  gaios_groups_not_compared: 0,
  gaios_execution_lag_instances: 0,
  gaios_proposals_waiting: 0,
  gaios_reads_waiting: 0,
  gaios_log_instances: 0,
} satisfies Partial<Record<EngineMetricName, number>>;

const addGroup = (totals: typeof NO_GROUPS, group: Group, up: ReadonlySet<number>): void => {
  const { chosenUpTo, minChosen } = group.view;
  totals.gaios_log_instances += Math.max(0, chosenUpTo + 1 - minChosen);
  if (group.isStopped) return;
  const { executor, proposals, reads } = group;
  if (group.leads) totals.gaios_groups_led++;
  if (!hasLeader(group, up)) totals.gaios_groups_without_leader++;
  if (executor.isStalled) totals.gaios_groups_stalled++;
  if (group.state.state === 'joining') totals.gaios_groups_joining++;
  if (group.audit.forks.isForked) totals.gaios_groups_forked++;
  if (group.audit.comparison.checkpointRounds.isNotCompared) totals.gaios_groups_not_compared++;
  const lag = chosenUpTo - executor.executedUpTo;
  if (lag > totals.gaios_execution_lag_instances) totals.gaios_execution_lag_instances = lag;
  totals.gaios_proposals_waiting += proposals.calls;
  totals.gaios_reads_waiting += reads.pending;
};

/**
 * Whether the group has a working leader. If this node leads, it must also reach a quorum, since a leader that has lost
 * its quorum may still believe that it leads.
 */
const hasLeader = ({ leads, leadership, view }: Group, up: ReadonlySet<number>): boolean =>
  leads ? quorumSystem(view.configuration).isQuorum(up) : leadership.isKnown;

const lacksVoter = ({ node, peers }: Components, { view }: Group): boolean => {
  const voters = view.configuration.members.filter(({ role }) => role === 'voter');
  const isLive = ({ nodeId, storageId }: Member): boolean =>
    nodeId === node.nodeId || peers.liveness.speaker(nodeId)?.storageId === storageId;
  const { discover, replicas } = node.options;
  return !voters.every(isLive) || (discover !== undefined && voters.length < replicas);
};

const autopilotGauges = ({ autopilot }: Components): Reading[] =>
  autopilot === undefined ? [] : [['gaios_autopilot_state', 1, { state: autopilot.status.state }]];

const peerGauges = (
  { node, peers: { liveness }, absentLearners }: Components,
  lags: ReadonlyMap<number, number>,
): Reading[] => {
  const expiries = new Map(node.transport.peers().map((peer) => [peer.nodeId, peer.certificateExpiresMs]));
  const readings: Reading[] = [];
  for (const nodeId of liveness.nodeIds) {
    if (absentLearners.includes(nodeId)) continue;
    const labels = { peer: String(nodeId) };
    const isUp = liveness.isUp(nodeId);
    readings.push(['gaios_peer_up', Number(isUp), labels]);
    if (!isUp) continue;
    readings.push(['gaios_follower_lag_instances', lags.get(nodeId) ?? 0, labels]);
    const offsetMs = liveness.clockOffsetMs(nodeId);
    if (offsetMs !== undefined) readings.push(['gaios_peer_clock_offset_seconds', offsetMs / 1000, labels]);
    const expiresMs = expiries.get(nodeId);
    if (expiresMs !== undefined) readings.push(certificateGauge(nodeId, expiresMs));
  }
  return readings;
};

/** Adds how far the followers of this group lag to `lags`, which keeps each peer's largest lag over all groups. */
const addFollowers = (lags: Map<number, number>, { replica, view }: Group): void => {
  for (const [nodeId, upTo] of replica.peersAt()) {
    const lag = view.chosenUpTo - upTo;
    if (lag > (lags.get(nodeId) ?? 0) && memberOf(view.configuration, nodeId) !== undefined)
      lags.set(nodeId, lag);
  }
};

const certificateGauge = (nodeId: number, expiresMs: number): Reading => [
  'gaios_certificate_expiry_timestamp_seconds',
  expiresMs / 1000,
  { node_id: String(nodeId) },
];

const checkpointGauges = ({ checkpoints, node }: Components): Reading[] => {
  const nowMs = node.clock.monotonicMs();
  let [ageMs, lag] = [0, 0];
  for (const { creation } of checkpoints.all) {
    const { uncovered } = creation;
    // Skip a group that has executed nothing since its checkpoint. It needs no new checkpoint, however old the last one
    // is.
    if (uncovered === undefined) continue;
    ageMs = Math.max(ageMs, nowMs - uncovered.sinceMs);
    lag = Math.max(lag, uncovered.instances);
  }
  return [
    ['gaios_checkpoint_age_seconds', ageMs / 1000],
    ['gaios_checkpoint_lag_instances', lag],
  ];
};
