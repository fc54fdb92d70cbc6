/**
 * Messages that combine the `Accept`s, or the `AcceptReply`s, of many groups into one message between two nodes. The
 * fast path of a stable leader uses them (steady-state.ts). Each element covers the next instance of one group.
 */

import type { Ballot } from './ballot.ts';
import type { MessageOf } from './messages.ts';

/** An acceptance of one instance. */
export interface Vote {
  readonly instanceId: number;
  readonly ballot: Ballot;
  /** The chained checksum of all instances before `instanceId`. Those instances are all chosen. */
  readonly checksum: number;
}

/** A proposal for the next instance of a group. */
export interface NextInstance extends Vote {
  readonly value: Uint8Array;
}

export interface CoalescedMessageMap {
  /** Proposes the next instance of several groups, all of which the sender leads. */
  CoalescedAccept: { readonly proposals: readonly GroupProposal[] };
  /** The sender has accepted these instances. `proposer` is the storageId of the leader, as in an `AcceptReply`. */
  CoalescedAcceptReply: { readonly proposer: string; readonly votes: readonly GroupVote[] };
}

export type CoalescedMessageKind = keyof CoalescedMessageMap;
export type CoalescedMessageOf<K extends CoalescedMessageKind> = {
  readonly kind: K;
} & CoalescedMessageMap[K];
export type CoalescedMessage = { [K in CoalescedMessageKind]: CoalescedMessageOf<K> }[CoalescedMessageKind];

/** A vote, together with the group that it belongs to. */
export interface GroupVote {
  readonly groupIdx: number;
  readonly historyId: number;
  readonly step: Vote;
}

/** A proposal, together with the group that it belongs to. */
export interface GroupProposal extends GroupVote {
  readonly life: number;
  readonly step: NextInstance;
}

/** Converts a proposal from a `CoalescedAccept` into the equivalent ordinary `Accept`. */
export const acceptOf = ({ ballot, instanceId, value, checksum }: NextInstance): MessageOf<'Accept'> => ({
  kind: 'Accept',
  ballot,
  entries: [{ instanceId, value }],
  chosenUpTo: instanceId - 1,
  checksum,
});

/** Converts a vote from a `CoalescedAcceptReply` into the equivalent ordinary `AcceptReply`. */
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
