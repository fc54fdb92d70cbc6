/**
 * The steady-state step of many groups in one message between two nodes (steady-state.ts). For each group, it says what
 * an `Accept` or an `AcceptReply` for the group's next instance would say.
 */

import type { Ballot } from './ballot.ts';
import type { MessageOf } from './messages.ts';

/** An acceptance of one instance. */
export interface Vote {
  readonly instanceId: number;
  readonly ballot: Ballot;
  /** The chained checksum of all instances before it. They are all chosen. */
  readonly checksum: number;
}

/** A proposal for the next instance of a group. */
export interface NextInstance extends Vote {
  readonly value: Uint8Array;
}

export interface CoalescedMessageMap {
  /** The sender leads these groups. */
  CoalescedAccept: { readonly proposals: readonly GroupProposal[] };
  /** The sender has accepted these instances. `proposer` is the storageId of the leader, as in an `AcceptReply`. */
  CoalescedAcceptReply: { readonly proposer: string; readonly votes: readonly GroupVote[] };
}

export type CoalescedMessageKind = keyof CoalescedMessageMap;
export type CoalescedMessageOf<K extends CoalescedMessageKind> = {
  readonly kind: K;
} & CoalescedMessageMap[K];
export type CoalescedMessage = { [K in CoalescedMessageKind]: CoalescedMessageOf<K> }[CoalescedMessageKind];

/** The vote of a group. */
export interface GroupVote {
  readonly groupIdx: number;
  readonly gid: number;
  readonly step: Vote;
}

/** The proposal of a group. */
export interface GroupProposal extends GroupVote {
  readonly life: number;
  readonly step: NextInstance;
}

/** The proposal as a message of its group. */
export const acceptOf = ({ ballot, instanceId, value, checksum }: NextInstance): MessageOf<'Accept'> => ({
  kind: 'Accept',
  ballot,
  entries: [{ instanceId, value }],
  chosenUpTo: instanceId - 1,
  checksum,
});

/** The vote as a message of its group. */
export const acceptReplyOf = (
  { ballot, instanceId, checksum }: Vote,
  proposer: string,
): MessageOf<'AcceptReply'> => ({
  kind: 'AcceptReply',
  ballot,
  proposer,
  verdict: 'accepted',
  instanceIds: [instanceId],
  promised: ballot,
  chosenUpTo: instanceId - 1,
  checksum,
});
