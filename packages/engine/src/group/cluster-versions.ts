/**
 * Raises the cluster version of each group, on which every rule hangs that the last release does not know
 * (docs/internals/protocol.md, "The cluster version"). A leader raises it once all members speak the new wire version.
 */

import { votersOf, type Configuration, type Member, type ProposalRequest } from '@gaios/core';
import { GaiosError, SYSTEM_SM_ID } from '@gaios/sm-base';
import { CLUSTER_VERSION, version } from '@gaios/sm-base/internal';
import type { NodeContext } from '../context/node-context.ts';
import { versionEntry } from '../execution/declarations.ts';
import type { Executor } from '../execution/executor.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { Proposals } from '../requests/proposals.ts';
import { limited, timeLeft, type TimeLeft } from '../util/with-timeout.ts';
import { awaitedMembers } from './absent-learners.ts';

export interface VersionedGroup {
  readonly groupIdx: number;
  readonly gid: number;
  readonly clusterVersion: number;
  readonly members: readonly Member[];
  readonly view: { readonly configuration: Configuration };
  readonly leads: boolean;
  readonly isStopped: boolean;
  readonly hasReplayed: boolean;
  readonly lacksState: boolean;
  readonly proposals: Pick<Proposals, 'propose'>;
  readonly executor: Pick<Executor, 'between'>;
  refusal(forProposal: boolean): GaiosError | undefined;
  /** A read barrier. */
  read(options: ReturnType<TimeLeft>): Promise<unknown>;
}

export interface ClusterVersionsHost {
  readonly node: NodeContext;
  readonly groups: {
    readonly all: readonly VersionedGroup[];
    at(groupIdx: number): VersionedGroup | undefined;
  };
  readonly peers: {
    readonly liveness: Pick<PeerLiveness, 'isUp' | 'wireVersionOf'>;
    readonly record: { readonly past: { isUpgraded?: true }; change(past: { isUpgraded: true }): void };
  };
}

/** The wire version of the last release. A node refuses peers that speak an older one. */
const WIRE_VERSION_MIN = CLUSTER_VERSION - 1;

/** After this time, the next heartbeat begins another attempt. */
const ATTEMPT_MS = 10_000;

const hasMember = (group: VersionedGroup, nodeId: number): boolean =>
  group.members.some((member) => member.nodeId === nodeId);

export class ClusterVersions {
  readonly #host: ClusterVersionsHost;
  /** The groups that may still have an older version, each with the proposal that raises it, while that is under way. */
  readonly #unraised = new Map<VersionedGroup, Promise<void> | undefined>();

  constructor(host: ClusterVersionsHost) {
    this.#host = host;
  }

  started(group: VersionedGroup): void {
    this.#unraised.set(group, undefined);
  }

  /** Called once per heartbeat interval. */
  tick(): void {
    const { record } = this.#host.peers;
    for (const group of this.#unraised.keys()) {
      // Marks a folder that can go back to Gaios 0.12.0, which would otherwise admit plain text until it has replayed its log.
      if (group.clusterVersion === 2 && record.past.isUpgraded !== true) record.change({ isUpgraded: true });
      if (group.clusterVersion >= CLUSTER_VERSION || group.isStopped) this.#unraised.delete(group);
      else if (group.leads && this.#mayRaise(group)) this.#raise(group).catch(() => {});
    }
  }

  /** The newest cluster version that all the members of a group can run. */
  commonVersion(group: VersionedGroup): number {
    return this.#awaited(group).length === 0 ? CLUSTER_VERSION : WIRE_VERSION_MIN;
  }

  /** What the first instance of a group holds besides its members, so that a new group never runs by older rules. */
  bootstrapEntry(group: VersionedGroup): ProposalRequest {
    return versionEntry(SYSTEM_SM_ID, this.commonVersion(group));
  }

  /** Whether a peer is older than the last release, or would execute one of its groups by rules that are no longer in force. */
  isTooOld(nodeId: number, wireVersion: number): boolean {
    if (wireVersion < WIRE_VERSION_MIN) return true;
    return (
      wireVersion < CLUSTER_VERSION &&
      this.#host.groups.all.some((group) => group.clusterVersion > wireVersion && hasMember(group, nodeId))
    );
  }

  /** See `Group.requireClusterVersion`. */
  async require(
    group: VersionedGroup,
    needed: number,
    what: string,
    options: ReturnType<TimeLeft>,
  ): Promise<void> {
    if (group.clusterVersion >= needed) return;
    const { clock } = this.#host.node;
    const { groupIdx } = group;
    const left = timeLeft(clock, options);
    // This replica may only lag.
    await group.read(left());
    // A proposal that is already under way may raise the group to a lower version.
    while (group.clusterVersion < needed && this.commonVersion(group) >= needed)
      await limited(clock, this.#raise(group), { facts: { groupIdx }, ...left() });
    if (group.clusterVersion >= needed) return;
    const nodeIds = this.#awaited(group);
    const { liveness } = this.#host.peers;
    const why = nodeIds.map(
      (nodeId) =>
        `node ${nodeId} ${liveness.wireVersionOf(nodeId) === undefined ? 'does not answer' : 'runs an older version'}`,
    );
    const detail = `${what} needs Gaios ${version} on all nodes, but ${why.join(', and ')}. Finish the upgrade, and try again`;
    throw new GaiosError('NOT_DEPLOYED', detail, { facts: { groupIdx, nodeIds }, outcome: 'not-executed' });
  }

  #mayRaise(group: VersionedGroup): boolean {
    const isCurrent = group.gid !== 0 && group.hasReplayed && !group.lacksState;
    return isCurrent && group.refusal(true) === undefined && this.commonVersion(group) > group.clusterVersion;
  }

  #raise(group: VersionedGroup): Promise<void> {
    const raising =
      this.#unraised.get(group) ??
      this.#propose(group).finally(() => this.#unraised.has(group) && this.#unraised.set(group, undefined));
    this.#unraised.set(group, raising);
    return raising;
  }

  async #propose(group: VersionedGroup): Promise<void> {
    const timeoutMs = ATTEMPT_MS;
    await group.read({ timeoutMs });
    const raised = this.commonVersion(group);
    if (group.clusterVersion >= raised) return;
    const entry = versionEntry(SYSTEM_SM_ID, raised);
    const { instanceId } = await group.proposals.propose(entry, { waitForRoom: true, timeoutMs }, true);
    // The entry takes effect at the end of its instance.
    await group.executor.between(() => {}, instanceId);
    if (group.groupIdx === 0 && raised === CLUSTER_VERSION)
      this.#host.node.telemetry.log(
        'info',
        'the upgrade is finished, and older versions of Gaios can no longer run this cluster',
        {
          clusterVersion: CLUSTER_VERSION,
        },
      );
  }

  /**
   * The nodes that are not known to speak the new version. Those of group 0 count for every group, so that the way back stays
   * open until the last node is upgraded. Once group 0 is raised, its members may be down.
   */
  #awaited(group: VersionedGroup): number[] {
    const { node, groups, peers } = this.#host;
    const zero = groups.at(0);
    const nodeIds = new Set([group, zero ?? group].flatMap((each) => this.#membersOf(each)));
    const assumedOf = (nodeId: number): number =>
      zero !== undefined && hasMember(zero, nodeId) ? zero.clusterVersion : 0;
    const versionOf = (nodeId: number): number => peers.liveness.wireVersionOf(nodeId) ?? assumedOf(nodeId);
    return [...nodeIds].filter((nodeId) => nodeId !== node.nodeId && versionOf(nodeId) < CLUSTER_VERSION);
  }

  /** A learner that has never come has no state, and may not even exist yet. */
  #membersOf(group: VersionedGroup): number[] {
    const { node, peers } = this.#host;
    const voters = votersOf(group.view.configuration);
    const hasCome = (nodeId: number): boolean =>
      peers.liveness.wireVersionOf(nodeId) !== undefined ||
      group.members.some((member) => member.nodeId === nodeId && member.storageId !== '');
    const { nodeId: self, options } = node;
    return awaitedMembers({ nodeId: self, options, peers }, group).filter(
      (nodeId) => voters.includes(nodeId) || hasCome(nodeId),
    );
  }
}
