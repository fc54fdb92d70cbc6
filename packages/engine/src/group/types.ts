/** What a group is made from, and what it shares with the other groups of its node. */

import type { GaiosError, StateMachine } from '@gaios/sm-base';
import type { Member, ReplicaView, StoredReplica } from '@gaios/core';
import type { TargetMember } from '@gaios/config-sm';
import type { EngineEvents } from '../api/types.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { Balanced } from '../leadership/balancer.ts';
import type { ClockWarnings } from '../peers/clock-warnings.ts';
import type { Coalescing } from '../driver/coalescing.ts';
import type { Driver } from '../driver/driver.ts';
import type { Budgets } from './budgets.ts';
import type { ClusterVersions } from './cluster-versions.ts';
import type { Candidate } from '../leadership/elections.ts';
import type { MachineLag } from '../leadership/machine-lag.ts';
import type { Priorities } from '../leadership/priorities.ts';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { LeaseClock } from '../peers/lease-clock.ts';
import type { Tuning } from '../api/tuning.ts';
import type { HashTurns } from '../util/hash-turns.ts';
import type { ComparisonPorts } from '../audits/types.ts';
import type { PeerSender } from '../peers/peer-sender.ts';
import type { ValueSources } from '../links/value-sources.ts';
import type { ProposalAligner } from '../requests/proposal-aligner.ts';
import type { SlowProposals } from '../requests/slow-proposals.ts';

/** What a group reports to its node. */
export interface GroupListener {
  /** The group may have lost or found its leader. */
  leadershipChanged(group: Candidate & Balanced): void;
  /** The user has made this node give up the lead of the group. */
  gaveUp(group: Balanced): void;
  /** Reports a new master to the user's callback and event listeners. */
  masterChanged(change: EngineEvents['masterChange'][0]): void;
  /** Reports new members to the user's callback and event listeners. */
  membershipChanged(change: EngineEvents['membershipChange'][0]): void;
  /** The configuration of the group has changed. */
  membersChanged(groupIdx: number, peers: readonly Member[]): void;
  /** The group has executed everything up to this instance. */
  executed(groupIdx: number, upTo: number): void;
  /**
   * Whether this node may execute the entries of a machine a little later. That is so for a user's machine that has no
   * watcher on this node.
   */
  mayLag(groupIdx: number, smId: number): boolean;
  /** The group needs a checkpoint, because no peer still has its log from the instance `from` on. */
  needsCheckpoint(groupIdx: number, from: number): void;
  /** A state machine of the group cannot execute, or executes again. */
  stallChanged(groupIdx: number, isStalled: boolean): void;
  /** A peer sent a message of another cluster's group. */
  strangerMet(nodeId: number, groupIdx: number): void;
  /** Damaged values in the log of the group cannot be repaired any more. */
  rowsGone(groupIdx: number): void;
  /** The group has stopped. */
  stopped(groupIdx: number): void;
  /** A read of the log has failed. */
  storageFailed(error: unknown): void;
}

/** What a group shares with the other groups of its node. */
export interface GroupShared extends NodeContext {
  readonly driver: Driver;
  readonly coalescing: Coalescing;
  readonly proposalAligner: ProposalAligner;
  readonly valueSources: ValueSources;
  readonly budgets: Budgets;
  /** Times the proposals. It is undefined if there is neither a logger nor metrics. */
  readonly slowProposals: SlowProposals | undefined;
  /** How many groups run on this node. */
  readonly groupCount: () => number;
  readonly hashTurns: HashTurns;
  readonly space: {
    refusal(
      group: { groupIdx: number; view: ReplicaView },
      smId: number,
      value: Uint8Array | (() => Uint8Array),
      name?: string,
    ): GaiosError | undefined;
  };
  readonly liveness: Pick<
    PeerLiveness,
    | 'hashes'
    | 'heartbeatOf'
    | 'hasSameSqlite'
    | 'isUp'
    | 'isReachedByPeer'
    | 'speaker'
    | 'leaseReading'
    | 'hasSlept'
    | 'refusalBy'
    | 'support'
    | 'clocks'
    | 'clusterClock'
    | 'seen'
    | 'links'
    | 'disks'
    | 'isCongested'
  >;
  readonly sender: Pick<PeerSender, 'facts' | 'rows'>;
  readonly lag: Pick<MachineLag, 'watch' | 'lags' | 'lagsAlone' | 'peerLags'>;
  readonly priorities: Pick<Priorities, 'of'>;
  readonly clusterVersions: Pick<ClusterVersions, 'bootstrapEntry' | 'require'>;
  readonly listener: GroupListener;
  readonly comparisonPorts: ComparisonPorts;
  /**
   * Checks the members that a group is to get.
   * @throws GaiosError LAST_VOTER if none of them could report later membership changes to group 0
   */
  readonly checkMembers: (groupIdx: number, members: readonly TargetMember[]) => void;
  /**
   * Whether this node must not bootstrap a group, because it has learned that its cluster exists, and is not a part of
   * it yet.
   */
  readonly mayNotBootstrap: () => boolean;
  readonly whyUnreached: (nodeId: number) => string | undefined;
  readonly whyStalled: (nodeId: number, groupIdx: number) => string | undefined;
  /** See `StalledReplicas.shares`. */
  readonly sharesStall: (nodeId: number, groupIdx: number) => boolean;
  /** The clock for lease checks that wait until the end of the turn. */
  readonly leaseClock: LeaseClock;
  readonly clockWarnings: ClockWarnings;
  /** Gaios's own machines of a group, besides those that every group has. */
  readonly builtIn: (groupIdx: number) => readonly (StateMachine & FrameworkMachine)[];
}

export interface GroupParts {
  readonly groupIdx: number;
  readonly shared: GroupShared;
  readonly bootstrap: GroupBootstrap;
  /** The group's own copy of the tuning options, which the setters of `Node` change. */
  readonly tuning: Tuning;
  readonly machines: readonly StateMachine[];
  readonly stored: StoredReplica;
}

/** The error code with which the waiting calls of a group end. */
export type EndCode = 'GROUP_STOPPED' | 'GROUP_DESTROYED' | 'NOT_A_MEMBER';
