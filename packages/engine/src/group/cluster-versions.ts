/**
 * Raises the cluster version of each group (docs/internals/protocol.md, "The cluster version"). Every rule that the
 * previous release of Gaios does not know applies only from the new cluster version on. A leader raises the version
 * once all members speak the new wire version.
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
  readonly historyId: number;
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

/** The wire version of the previous release of Gaios. A node refuses peers that speak an older one. */
const WIRE_VERSION_MIN = CLUSTER_VERSION - 1;

/**
 * The timeout for each step of an attempt to raise the version. After a timeout, the next heartbeat begins another
 * attempt.
 */
const ATTEMPT_MS = 10_000;

const hasMember = (group: VersionedGroup, nodeId: number): boolean =>
  group.members.some((member) => member.nodeId === nodeId);

export class ClusterVersions {
  readonly #host: ClusterVersionsHost;
  /**
   * The groups that may still have an older cluster version. While an attempt to raise a group is under way, the map
   * holds its promise.
   */
  readonly #unraised = new Map<VersionedGroup, Promise<void> | undefined>();

  constructor(host: ClusterVersionsHost) {
    this.#host = host;
  }

  started(group: VersionedGroup): void {
    this.#unraised.set(group, undefined);
  }

  /**
   * Raises the version of each group that this node leads, if all its members are ready. It is called once per
   * heartbeat interval.
   */
  tick(): void {
    const { record } = this.#host.peers;
    for (const group of this.#unraised.keys()) {
      // Set `isUpgraded` in the data folder, which may still go back to Gaios 0.12.0. Without the flag, that release
      // would admit unencrypted peers until it has replayed its log.
      if (group.clusterVersion === 2 && record.past.isUpgraded !== true) record.change({ isUpgraded: true });
      if (group.clusterVersion >= CLUSTER_VERSION || group.isStopped) this.#unraised.delete(group);
      else if (group.leads && this.#mayRaise(group)) this.#raise(group).catch(() => {});
    }
  }

  /** The newest cluster version that all the members of a group can run. */
  commonVersion(group: VersionedGroup): number {
    return this.#awaited(group).length === 0 ? CLUSTER_VERSION : WIRE_VERSION_MIN;
  }

  /**
   * Returns the version entry that the first instance of a group holds besides its members, so that a new group never
   * runs by older rules.
   */
  bootstrapEntry(group: VersionedGroup): ProposalRequest {
    return versionEntry(SYSTEM_SM_ID, this.commonVersion(group));
  }

  /**
   * Whether a peer must be refused as too old. That is so if it is older than the previous release of Gaios, or if it
   * is a member of a group whose cluster version it does not know.
   */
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
    // Catch up first: the group may have the version already, and this replica may just lag behind.
    await group.read(left());
    // Raise in a loop, since a proposal that is already under way may raise the group only to a version below `needed`.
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
    const isCurrent = group.historyId !== 0 && group.hasReplayed && !group.lacksState;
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
    // Wait for the end of the entry's instance, which is when the new version takes effect.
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
   * Returns the nodes that keep the group from being raised, because they are not known to speak the new version. The
   * members of group 0 count for every group, so that a rollback stays possible until the last node is upgraded. Once
   * group 0 is raised, its members are taken to have the new version even while they are down.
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

  /**
   * Returns the members whose version matters. That excludes absent learners, and learners that have never connected,
   * which have no state and may not even exist yet.
   */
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
