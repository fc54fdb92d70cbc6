/**
 * The policy for transfers, as pure functions. They decide what a node that needs a checkpoint does next, and which
 * transfers get one of the limited slots. policy.long.test.ts checks that the node always gets a checkpoint, as long as some
 * live peer has a useful one.
 */

import type { TransferOptions } from '../base/options.ts';
import type { CheckpointMessageOf, FailReason } from './messages.ts';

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

export interface Peer {
  readonly nodeId: number;
  readonly isUp: boolean;
  readonly isLossy: boolean;
  readonly offer: Offer | undefined;
  /** The time since the first request that this peer has not answered. Undefined if it has answered all requests. */
  readonly unansweredMs: number | undefined;
  /** How many transfers from this peer have failed or were abandoned since a checkpoint was last installed. */
  readonly failures: number;
}

export interface Situation extends Wanted {
  readonly peers: readonly Peer[];
  /**
   * `askedMs` is the time since the peers were last asked for offers. `restMs` is how long to wait before asking them
   * again.
   */
  readonly askedMs: number;
  readonly restMs: number;
  /**
   * The transfer under way, if any. `silentMs` is how long its sender has been silent, and `spentMs` how long it took
   * to get this far.
   */
  readonly transfer:
    { readonly from: number; readonly silentMs: number; readonly spentMs: number } | undefined;
}

export type Step =
  | { readonly kind: 'ask' | 'abandon' }
  | { readonly kind: 'take'; readonly offer: Offer }
  | { readonly kind: 'wait'; readonly forMs: number; readonly isForOffers: boolean };

/**
 * Ranks a peer as a sender, where lower is better. Failures weigh most, so that every peer gets its turn. A lossy link
 * counts as half a failure.
 */
const demerits = ({ failures, isLossy }: Peer): number => failures + Number(isLossy) / 2;

const bestPeer = (now: Situation): Peer | undefined => {
  const able = now.peers.filter(({ isUp, offer }) => isUp && offer !== undefined && helps(offer, now));
  const least = Math.min(...able.map(demerits));
  const offers = able.flatMap((peer) => (demerits(peer) === least ? (peer.offer ?? []) : []));
  const best = chooseSender(offers, now);
  return able.find(({ offer }) => offer === best);
};

/**
 * Decides the next step of a node that needs a checkpoint. Call it again after a wait's `forMs`, and whenever the
 * situation has changed.
 */
export const nextStep = (now: Situation, { offersMs, resendMs }: TransferOptions): Step => {
  const { peers, transfer, askedMs, restMs } = now;
  const best = bestPeer(now);
  if (transfer !== undefined) {
    const sender = peers.find(({ nodeId }) => nodeId === transfer.from);
    // A sender that is down may come back. Wait for it as long as it would take to get this far again with another
    // sender.
    const isLost = sender?.isUp === false && transfer.silentMs >= Math.max(resendMs, transfer.spentMs);
    const isOutdone = sender?.isLossy === true && best?.isLossy === false && best.failures <= sender.failures;
    return isLost || isOutdone ? { kind: 'abandon' } : { kind: 'wait', forMs: offersMs, isForOffers: false };
  }
  const silent = peers.flatMap(({ unansweredMs }) => unansweredMs ?? []);
  if (best?.offer !== undefined) {
    // Count the wait for a silent peer from its first unanswered request, so that it delays the choice only once, and
    // not in every round.
    const forMs = offersMs - Math.min(...silent);
    const isGood = demerits(best) === 0 && 2 * silent.length < peers.length;
    return forMs <= 0 || isGood
      ? { kind: 'take', offer: best.offer }
      : { kind: 'wait', forMs, isForOffers: true };
  }
  if (silent.length > 0 && askedMs < offersMs)
    return { kind: 'wait', forMs: offersMs - askedMs, isForOffers: true };
  return askedMs < restMs ? { kind: 'wait', forMs: restMs - askedMs, isForOffers: false } : { kind: 'ask' };
};

export interface Failure {
  readonly offer: Offer;
  readonly reason: FailReason | 'silence';
  /** How many transfers were attempted with this offer. */
  readonly takes: number;
  /** The transfer took unchanged blocks from a checkpoint of this node. */
  readonly usedBase: boolean;
}

/**
 * Decides what follows a failed transfer. `retake` tries the same offer again. `choose` lets `nextStep` choose anew.
 * `blame` does that too, and also counts the failure against the sender.
 */
export const afterFailure = (
  { offer, reason, takes, usedBase }: Failure,
  wanted: Wanted,
  { takesMax }: TransferOptions,
): { readonly next: 'retake' | 'choose' | 'blame'; readonly distrustsBase: boolean } => {
  const distrustsBase = reason === 'hash' && usedBase;
  // Retry an interrupted transfer with the same offer. A restarted sender would offer a newer checkpoint, but may still
  // have the one that can be resumed.
  const isInterrupted = (reason === 'silence' || reason === 'unknown-transfer') && takes < takesMax;
  if ((distrustsBase || isInterrupted) && helps(offer, wanted)) return { next: 'retake', distrustsBase };
  // Do not blame the sender for errors of the receiver's own disk.
  return { next: reason === 'full' || reason === 'io' ? 'choose' : 'blame', distrustsBase };
};

export const isLarge = (bytes: number, { windowBytes }: TransferOptions): boolean => bytes > windowBytes;

interface Sized {
  readonly isLarge: boolean;
}

export interface Sending extends Sized {
  readonly isGone: boolean;
  /** For how long the sender has been waiting for an answer, without any progress of the receiver. */
  readonly stalledMs: number;
}

/**
 * Whether a slot is free for another transfer. Large and small checkpoints have `countMax` slots each, so that a small
 * checkpoint never waits for a large one.
 */
export const hasPlace = (wanted: Sized, underWay: readonly Sized[], countMax: number): boolean =>
  underWay.filter((each) => each.isLarge === wanted.isLarge).length < countMax;

/**
 * Returns a stalled transfer of the same size class, which must give up its slot to the wanted transfer. The stalled
 * transfer makes no progress anyway, and a quorum may depend on the node that is asking.
 */
export const displaced = <T extends Sending>(
  wanted: Sized,
  underWay: readonly T[],
  { silenceMs }: TransferOptions,
): T | undefined =>
  underWay.find((each) => each.isLarge === wanted.isLarge && (each.isGone || each.stalledMs >= silenceMs));
