/**
 * What the nodes of a cluster that manages itself tell each other (packages/autopilot). Each message replaces
 * the last one of its kind, and is repeated every second. Nodes without the option `discover` ignore them.
 */

import type { TargetMember } from '@gaios/config-sm';

/** `new`: the node has not been ready yet on this disk. */
export type Phase = 'new' | 'serving' | 'stopping';

/** A group, according to its leader. */
export interface GroupReport {
  readonly groupIdx: number;
  readonly version: number;
  readonly voters: readonly number[];
  readonly learners: readonly number[];
  /** The voters of the old side of a joint configuration. */
  readonly outgoing: readonly number[];
  /** The configuration is joint, or no quorum has executed it yet. */
  readonly isChanging: boolean;
  readonly isSmall: boolean;
  /** Group 0 has another address for some member. */
  readonly hasOldAddress: boolean;
  /** Why the last attempt at the group's order has failed, or ''. */
  readonly problem: string;
  readonly gid: number;
  /** All voters are stalled, and the leader only changes the members. */
  readonly isStalled: boolean;
  /** Names the machines that have executed something, with their versions. '' if there are none. */
  readonly machines: string;
  /** The learners whose disk has left the group before, and must be readmitted. */
  readonly returning: readonly number[];
  /** The leader can readmit a disk even while its group 0 is stalled. */
  readonly mayReadmit: boolean;
}

/** Asks the leader of a group for a change of its members. */
export interface Order {
  readonly groupIdx: number;
  /** The voters from which the change was planned. With any others, the order is out of date. */
  readonly from: readonly number[];
  readonly members: readonly TargetMember[];
}

export interface AutopilotMessageMap {
  /** From each node to all its peers. */
  Presence: {
    readonly address: string;
    /** '' if the node has no zone. */
    readonly zone: string;
    readonly phase: Phase;
    /** The groups that cannot execute on the sender, or in which it is outvoted. */
    readonly unfit: readonly number[];
    /** The groups that the sender leads. Only the leader of group 0 is told. */
    readonly groups: readonly GroupReport[];
    /** The sender's `placement` is 'everywhere'. */
    readonly isEverywhere: boolean;
    /** The sender's program has not called `addStateMachine`. */
    readonly hasFixedMachines: boolean;
    /** The sender's option `groupCount`. */
    readonly groupCount: number;
    /** The sender can make the machines of new groups below this index. If it has failed at the index, that is in `unfit`. */
    readonly groupLimit: number;
  };
  /** From the leader of group 0 to each node. */
  Orders: {
    readonly orders: readonly Order[];
    /** The receiver's phase, as the sender knows it. */
    readonly phase: Phase;
    /** Why the receiver should not become ready, or stop, yet. '' if it may. */
    readonly heldFor: string;
    /** The groups in which a new receiver must prove fit before it becomes ready. */
    readonly samples: readonly number[];
    /** The rest is for the status. */
    readonly steps: readonly { readonly groupIdx: number; readonly reason: string }[];
    readonly stepsLeft: number;
    readonly waitsFor: readonly string[];
  };
}

export type AutopilotMessageOf<K extends keyof AutopilotMessageMap> = {
  readonly kind: K;
} & AutopilotMessageMap[K];
export type AutopilotMessage = AutopilotMessageOf<'Presence'> | AutopilotMessageOf<'Orders'>;
