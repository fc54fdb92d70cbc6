/** How a receiver chooses the sender among the nodes that offer a checkpoint. It decides alone. */

import type { CheckpointMessageOf } from './messages.ts';

export interface Offer extends Omit<
  CheckpointMessageOf<'CheckpointOffer'>,
  'kind' | 'groupIdx' | 'gid' | 'round'
> {
  readonly from: number;
}

export interface Wanted {
  /** The receiver's last chosen instance. Only a later checkpoint helps. */
  readonly chosenUpTo: number;
  /** The id of the checkpoint that was received in part, or '' if there is none. */
  readonly resumeId: string;
}

/**
 * Whether the checkpoint is newer than the receiver's log, and the sender's log continues where the checkpoint ends.
 * Otherwise the receiver would soon need another checkpoint.
 */
export const helps = ({ id, instanceId, minChosen }: Offer, { chosenUpTo }: Wanted): boolean =>
  id !== '' && instanceId > chosenUpTo && minChosen <= instanceId + 1;

/**
 * Chooses the sender by these criteria, in this order: it can continue an interrupted transfer; it is not the leader,
 * whose disk and network serve all members; it has fewer transfers; its checkpoint is newer; its node id is lower.
 */
export const chooseSender = (offers: readonly Offer[], wanted: Wanted): Offer | undefined =>
  offers
    .filter((offer) => helps(offer, wanted))
    .toSorted(
      (a, b) =>
        Number(b.id === wanted.resumeId) - Number(a.id === wanted.resumeId) ||
        Number(a.isLeader) - Number(b.isLeader) ||
        a.load - b.load ||
        b.instanceId - a.instanceId ||
        a.from - b.from,
    )[0];
