/**
 * The steady-state step of many groups in one message between two nodes (steady-state.ts). For each group, it says what
 * an `Accept` or an `AcceptReply` for the group's next instance would say.
 */

import type { Ballot } from './ballot.ts';
import { plainInteger } from '../util/integers.ts';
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

/** The lists of a message have one element for each group. */
export interface CoalescedMessageMap {
  /** The sender leads these groups. */
  CoalescedAccept: {
    readonly groups: readonly number[];
    readonly lives: readonly number[];
    readonly gids: readonly number[];
    readonly ballots: readonly Ballot[];
    readonly instanceIds: readonly number[];
    readonly checksums: readonly number[];
    readonly values: readonly Uint8Array[];
  };
  /** The sender has accepted these instances. */
  CoalescedAcceptReply: {
    /** The storageId of the leader, as in an `AcceptReply`. */
    readonly proposer: string;
    readonly groups: readonly number[];
    readonly gids: readonly number[];
    readonly ballots: readonly Ballot[];
    readonly instanceIds: readonly number[];
    readonly checksums: readonly number[];
  };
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

export const coalescedAccept = (
  proposals: readonly GroupProposal[],
): CoalescedMessageOf<'CoalescedAccept'> => ({
  kind: 'CoalescedAccept',
  groups: proposals.map(({ groupIdx }) => groupIdx),
  lives: proposals.map(({ life }) => life),
  gids: proposals.map(({ gid }) => gid),
  ballots: proposals.map(({ step }) => step.ballot),
  instanceIds: proposals.map(({ step }) => step.instanceId),
  checksums: proposals.map(({ step }) => step.checksum),
  values: proposals.map(({ step }) => step.value),
});

export const proposalsIn = (message: CoalescedMessageOf<'CoalescedAccept'>): GroupProposal[] => {
  const { groups, lives, gids, ballots, instanceIds, checksums, values } = message;
  return groups.map((groupIdx, at) => ({
    groupIdx: plainInteger(groupIdx),
    gid: gids[at]!,
    life: plainInteger(lives[at]!),
    step: {
      instanceId: plainInteger(instanceIds[at]!),
      ballot: plainInteger(ballots[at]!),
      checksum: checksums[at]!,
      value: values[at]!,
    },
  }));
};

export const coalescedReply = (
  proposer: string,
  votes: readonly GroupVote[],
): CoalescedMessageOf<'CoalescedAcceptReply'> => ({
  kind: 'CoalescedAcceptReply',
  proposer,
  groups: votes.map(({ groupIdx }) => groupIdx),
  gids: votes.map(({ gid }) => gid),
  ballots: votes.map(({ step }) => step.ballot),
  instanceIds: votes.map(({ step }) => step.instanceId),
  checksums: votes.map(({ step }) => step.checksum),
});

export const votesIn = (message: CoalescedMessageOf<'CoalescedAcceptReply'>): GroupVote[] => {
  const { groups, gids, ballots, instanceIds, checksums } = message;
  return groups.map((groupIdx, at) => ({
    groupIdx: plainInteger(groupIdx),
    gid: gids[at]!,
    step: {
      instanceId: plainInteger(instanceIds[at]!),
      ballot: plainInteger(ballots[at]!),
      checksum: checksums[at]!,
    },
  }));
};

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
