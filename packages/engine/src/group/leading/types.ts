/** What the parts of a group's leadership share. */

import type { Configuration, ReplicaView } from '@gaios/core';
import type { ExecutionProgress } from '../../leadership/backlog.ts';
import type { StateAndReason } from '../state.ts';
import type { GuardedReplica } from '../../driver/guarded-replica.ts';
import type { GroupMaster } from '../../leadership/master.ts';
import type { Tuning } from '../../api/tuning.ts';

/**
 * After a node has dropped its mastership, it does not stand for election for this many election timeouts, so that the
 * others can take over.
 */
export const NOT_STANDING = 2;

/**
 * After a node has given up the lead because of slow machines or poor links, it does not take it back for this many
 * times `executeLagMs`. The trouble may show only while the node leads, so the lead would otherwise move back and
 * forth.
 */
export const RESTING = 15;

export interface LedGroup {
  readonly groupIdx: number;
  /**
   * The group's replica. It does not exist yet while the constructor of `GroupLeadership` runs: the replica needs the
   * machines, and the master machine needs the leadership.
   */
  readonly replica: Pick<
    GuardedReplica,
    | 'campaign'
    | 'keepLeading'
    | 'resign'
    | 'drop'
    | 'transfer'
    | 'laggards'
    | 'holdsLease'
    | 'fortifiersCover'
  >;
  readonly view: ReplicaView;
  readonly tuning: Pick<
    Tuning,
    'masterLeaseMs' | 'heartbeatIntervalMs' | 'electionTimeoutMs' | 'campaignTimeoutMs' | 'executeLagMs'
  >;
  readonly master: Pick<GroupMaster, 'isUsed' | 'transfer' | 'endAll'>;
  readonly membership: { readonly without: Configuration | undefined; askHowFar(): void };
  readonly leads: boolean;
  readonly isStopped: boolean;
  readonly state: StateAndReason;
  readonly executor: ExecutionProgress & Readonly<Record<'isStalled' | 'isRestoring' | 'lacksLog', boolean>>;
  readonly lacksRow: boolean;
  readonly lacksState: boolean;
}

/** The members of `GroupLeadership` that the classes in this folder use. */
export interface Leadership {
  readonly groupIdx: number;
  readonly view: ReplicaView;
  readonly leads: boolean;
  nowMs(): number;
  isUp(nodeId: number): boolean;
  priorityOf(nodeId: number): number;
  peerLags(nodeId: number): boolean;
  peerIsStalled(nodeId: number): boolean;
  laggards(): readonly number[];
  transfer(nodeId: number): boolean;
}
