/** The messages between groups in a payload, whichever way they are encoded. */

import { acceptOf, acceptReplyOf, type GroupMessage } from '@gaios/core';
import type { PeerPayload } from '@gaios/proto';

export const groupMessagesIn = (payload: PeerPayload): readonly GroupMessage[] => {
  if (payload.kind === 'messages') return payload.messages;
  if (payload.kind !== 'coalesced') return [];
  const { message } = payload;
  if (message.kind === 'CoalescedAccept')
    return message.proposals.map(({ step, ...group }) => ({ ...group, message: acceptOf(step) }));
  return message.votes.map(({ step, ...group }) => ({
    ...group,
    message: acceptReplyOf(step, message.proposer),
  }));
};
