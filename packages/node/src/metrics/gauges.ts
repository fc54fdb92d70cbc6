/**
 * Reads the gauges from the state of a node, in one pass over its groups. Nothing keeps them up to date in between, so
 * they cost a proposal nothing.
 */

import type { Clock, Transport } from '@gaios/sm-base';
import { memberOf, quorumSystem } from '@gaios/core';
import type { MetricName } from '../api/metrics.ts';
import type { CheckpointManager } from '../checkpoints/manager.ts';
import type { Group } from '../group/group.ts';
import type { PeerLiveness } from '../peers/liveness.ts';

export interface GaugeSource {
  readonly options: { readonly nodeId: number };
  readonly ports: { readonly clock: Clock; readonly transport: Pick<Transport, 'peers'> };
  readonly groups: { readonly all: readonly Group[] };
  readonly checkpoints: Pick<CheckpointManager, 'all'>;
  readonly liveness: Pick<PeerLiveness, 'nodeIds' | 'isUp' | 'clockOffsetMs'>;
}

export type Reading = readonly [name: MetricName, value: number, labels?: Readonly<Record<string, string>>];

/** `certificateExpiresMs`: of this node; undefined without TLS. */
export const readGauges = (source: GaugeSource, certificateExpiresMs: number | undefined): Reading[] => [
  ...groupGauges(source),
  ...peerGauges(source),
  ...checkpointGauges(source),
  ...(certificateExpiresMs === undefined
    ? []
    : [certificateGauge(source.options.nodeId, certificateExpiresMs)]),
];

const sum = <T>(items: readonly T[], of: (item: T) => number | boolean): number =>
  items.reduce((total, item) => total + Number(of(item)), 0);

const max = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((most, item) => Math.max(most, of(item)), 0);

const groupGauges = ({ groups: { all }, options, liveness }: GaugeSource): Reading[] => {
  const up = new Set([options.nodeId, ...liveness.nodeIds.filter((nodeId) => liveness.isUp(nodeId))]);
  const running = all.filter((group) => !group.isStopped);
  return [
    ['gaios_groups_led', sum(running, (group) => group.leads)],
    ['gaios_groups_without_leader', sum(running, (group) => !hasLeader(group, up))],
    ['gaios_groups_stalled', sum(running, ({ executor }) => executor.isStalled)],
    [
      'gaios_execution_lag_instances',
      max(running, (each) => each.view.chosenUpTo - each.executor.executedUpTo),
    ],
    ['gaios_proposals_waiting', sum(running, ({ proposals }) => proposals.calls)],
    ['gaios_reads_waiting', sum(running, ({ reads }) => reads.pending)],
    ['gaios_log_instances', sum(all, ({ view }) => Math.max(0, view.chosenUpTo + 1 - view.minChosen))],
  ];
};

/** A leader that has lost its quorum may still take itself for one. It is of no use to anybody. */
const hasLeader = ({ leads, leadership, view }: Group, up: ReadonlySet<number>): boolean =>
  leads ? quorumSystem(view.configuration).isQuorum(up) : leadership.isKnown;

const peerGauges = ({ ports, groups, liveness }: GaugeSource): Reading[] => {
  const expiries = new Map(ports.transport.peers().map((peer) => [peer.nodeId, peer.certificateExpiresMs]));
  const lags = followerLags(groups.all);
  const readings: Reading[] = [['gaios_peers_up', sum(liveness.nodeIds, (nodeId) => liveness.isUp(nodeId))]];
  for (const nodeId of liveness.nodeIds) {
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

/** For each peer, its largest lag in the groups that this node leads. */
const followerLags = (groups: readonly Group[]): Map<number, number> => {
  const lags = new Map<number, number>();
  for (const { leads, replica, view } of groups) {
    if (!leads) continue;
    for (const [nodeId, upTo] of replica.peersAt()) {
      if (memberOf(view.configuration, nodeId) === undefined) continue;
      lags.set(nodeId, Math.max(lags.get(nodeId) ?? 0, view.chosenUpTo - upTo));
    }
  }
  return lags;
};

const certificateGauge = (nodeId: number, expiresMs: number): Reading => [
  'gaios_certificate_expiry_timestamp_seconds',
  expiresMs / 1000,
  { node_id: String(nodeId) },
];

const checkpointGauges = ({ checkpoints, ports }: GaugeSource): Reading[] => {
  const nowMs = ports.clock.monotonicMs();
  // A group that has executed nothing since its checkpoint needs no new one, however old that is.
  const behind = checkpoints.all.flatMap(({ creation }) => creation.uncovered ?? []);
  return [
    ['gaios_checkpoint_age_seconds', max(behind, ({ sinceMs }) => nowMs - sinceMs) / 1000],
    ['gaios_checkpoint_lag_instances', max(behind, ({ instances }) => instances)],
  ];
};
