/** What the parts of a group's leadership share. */

import type { Configuration, ReplicaView } from '@gaios/core';
import type { ExecutionProgress } from '../../leadership/backlog.ts';
import type { StateAndReason } from '../state.ts';
import type { GuardedReplica } from '../../driver/guarded-replica.ts';
import type { GroupMaster } from '../../leadership/master.ts';
import type { Tuning } from '../../api/tuning.ts';

/**
 * For how many election timeouts a node that dropped its mastership does not stand, so that the others can take over.
 */
export const NOT_STANDING = 2;

/**
 * For how many times `executeLagMs` a node takes no group back after it has yielded because of its machines or its links. The
 * trouble may show only while the node leads, and the lead must not go round.
 */
export const RESTING = 15;

export interface LedGroup {
  readonly groupIdx: number;
  /**
   * The group's replica. It is not there yet in the constructor: the replica needs the machines, and one of them needs
   * the leadership.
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

/** What the parts ask of `GroupLeadership`. */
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
