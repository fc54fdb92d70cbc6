/** What a group is made from, and what it shares with the other groups of its node. */

import type { Clock, Identity, LogStorage, PeerAddress, Random, StateMachine } from '@gaios/sm-base';
import type { Member, RowMessage, StoredReplica } from '@gaios/core';
import type { FactMessage, TargetMember } from '@gaios/config-sm';
import type { NodeEvents } from '../api/types.ts';
import type { Balanced } from '../leadership/balancer.ts';
import type { ClockWarnings } from '../peers/clock-warnings.ts';
import type { Coalescing } from '../driver/coalescing.ts';
import type { Deadlines, Due } from '../util/deadlines.ts';
import type { Driven, Driver } from '../driver/driver.ts';
import type { Candidate } from '../leadership/elections.ts';
import type { FrameworkMachine } from '../execution/framework-state.ts';
import type { GroupBootstrap } from '../recovery/bootstrap.ts';
import type { ReplicaGuard } from '../driver/guarded-replica.ts';
import type { GateTarget } from '../driver/durability-gate.ts';
import type { PeerLiveness } from '../peers/liveness.ts';
import type { LeaseClock } from '../peers/lease-clock.ts';
import type { Tuning } from '../api/tuning.ts';
import type { Telemetry } from '../api/telemetry.ts';

/** A group as driver/ sees it: its turns, its deadline, the inputs of its replica, and its durable effects. */
export interface DrivenGroup extends Driven, Due, ReplicaGuard, GateTarget {}

/** What a group shares with the other groups of its node. */
export interface GroupShared {
  readonly self: Identity;
  readonly clock: Clock;
  readonly random: Random;
  readonly storage: LogStorage;
  readonly driver: Driver;
  readonly coalescing: Coalescing;
  readonly deadlines: Deadlines;
  readonly telemetry: Telemetry;
  readonly changeValueBeforePropose: boolean;
  readonly liveness: Pick<
    PeerLiveness,
    'isUp' | 'speaker' | 'leaseReading' | 'hasSlept' | 'support' | 'clocks'
  >;
  /** The group may have lost or found its leader. */
  readonly leadershipChanged: (group: Candidate & Balanced) => void;
  /** The user made this node give up the group. */
  readonly gaveUp: (group: Balanced) => void;
  readonly isUp: (nodeId: number) => boolean;
  /** The node and disk at the other end of a connection; undefined if the node is not up. */
  readonly speaker: (nodeId: number) => Identity | undefined;
  readonly sendFacts: (to: number, message: FactMessage) => void;
  readonly sendRows: (to: number, message: RowMessage) => void;
  /** @throws GaiosError for addresses that the transport refuses */
  readonly checkPeers: (peers: readonly PeerAddress[]) => void;
  /** @throws GaiosError LAST_VOTER if none of the members could tell group 0 about later members */
  readonly checkMembers: (groupIdx: number, members: readonly TargetMember[]) => void;
  readonly leaseReads: boolean;
  readonly followNodeId: number | undefined;
  readonly useMaster: (groupIdx: number) => boolean;
  /** Tells the user. */
  readonly masterChanged: (change: NodeEvents['masterChange'][0]) => void;
  /** Tells the user. */
  readonly membershipChanged: (change: NodeEvents['membershipChange'][0]) => void;
  /** The clock for lease checks that wait until the end of the turn. */
  readonly leaseClock: LeaseClock;
  readonly clockWarnings: ClockWarnings;
  /** The configuration of the group has changed. */
  readonly membersChanged: (groupIdx: number, peers: readonly Member[]) => void;
  /** Gaios's own machines of a group, besides those that every group has. */
  readonly builtIn: (groupIdx: number) => readonly (StateMachine & FrameworkMachine)[];
  readonly executed: (groupIdx: number, upTo: number) => void;
  /** No peer has the log of the group from this instance on any more. */
  readonly needsCheckpoint: (groupIdx: number, from: number) => void;
  /** The machines of the group differ from those of a majority, and need their state. */
  readonly differs: (groupIdx: number) => void;
  /** A peer sent a message of another cluster's group. */
  readonly strangerMet: (nodeId: number, groupIdx: number) => void;
  /** Damaged values in the log of the group cannot be repaired any more. */
  readonly rowsGone: (groupIdx: number) => void;
  /** The group has stopped. */
  readonly stopped: (groupIdx: number) => void;
  /** A read of the log has failed. */
  readonly storageFailed: (error: unknown) => void;
}

export interface GroupParts {
  readonly groupIdx: number;
  readonly shared: GroupShared;
  readonly birth: GroupBootstrap;
  /** The group's own copy, which the setters of `Node` change. */
  readonly tuning: Tuning;
  readonly machines: readonly StateMachine[];
  readonly stored: StoredReplica;
}

/** The error code with which the waiting calls of a group end. */
export type EndCode = 'GROUP_STOPPED' | 'GROUP_DESTROYED' | 'NOT_A_MEMBER';
