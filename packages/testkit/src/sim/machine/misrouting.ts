/** Misdirected messages. A group must refuse them because of the group identity that they name. */

import { decodePayload, encodePayload, type PeerPayload } from '@gaios/proto';

type Moved = <T extends { readonly groupIdx: number; readonly historyId: number }>(all: readonly T[]) => T[];

/**
 * Returns the messages of a payload as if they belonged to the next group. With a single group, they name another
 * incarnation of it. Only bootstrapped groups receive such messages, because other groups have no identity to compare.
 * Returns undefined if no message qualifies.
 */
export const misroute = (
  payload: Uint8Array,
  groupCount: number,
  isBootstrapped: (groupIdx: number) => boolean,
): Uint8Array | undefined => {
  const moved: Moved = (all) =>
    all
      .filter(({ historyId }) => historyId !== 0)
      .map((each) => ({
        ...each,
        groupIdx: (each.groupIdx + 1) % groupCount,
        historyId: groupCount === 1 ? each.historyId + 1 : each.historyId,
      }))
      .filter(({ groupIdx }) => isBootstrapped(groupIdx));
  const misrouted = movedBy(moved, decodePayload(payload));
  return misrouted === undefined ? undefined : encodePayload(misrouted);
};

const movedBy = (moved: Moved, payload: PeerPayload): PeerPayload | undefined => {
  if (payload.kind === 'messages') {
    const messages = moved(payload.messages);
    return messages.length === 0 ? undefined : { kind: 'messages', messages };
  }
  if (payload.kind !== 'coalesced') return undefined;
  const { message } = payload;
  if (message.kind === 'CoalescedAccept') {
    const proposals = moved(message.proposals);
    return proposals.length === 0 ? undefined : { kind: 'coalesced', message: { ...message, proposals } };
  }
  const votes = moved(message.votes);
  return votes.length === 0 ? undefined : { kind: 'coalesced', message: { ...message, votes } };
};
