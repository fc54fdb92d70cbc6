/**
 * The policy for transfers, as pure functions: what a node that needs a checkpoint does next, and which transfers get a
 * place. policy.test.ts explores it: while some peer that is up has a checkpoint that helps, the node gets it.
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
  /** The time since the first question that it has not answered. Undefined: it owes no answer. */
  readonly unansweredMs: number | undefined;
  /** How many transfers from it have failed or were abandoned since the last installation. */
  readonly failures: number;
}

export interface Situation extends Wanted {
  readonly peers: readonly Peer[];
  /** The time since the last question, and the pause that is to follow a question. */
  readonly askedMs: number;
  readonly restMs: number;
  /** The transfer under way: for how long its sender has been silent, and how long it took to get this far. */
  readonly transfer:
    { readonly from: number; readonly silentMs: number; readonly spentMs: number } | undefined;
}

export type Step =
  | { readonly kind: 'ask' | 'abandon' }
  | { readonly kind: 'take'; readonly offer: Offer }
  | { readonly kind: 'wait'; readonly forMs: number; readonly isForOffers: boolean };

/** Failures count first, so that every peer gets its turn. A lossy link counts as half a failure. */
const demerits = ({ failures, isLossy }: Peer): number => failures + Number(isLossy) / 2;

const bestPeer = (now: Situation): Peer | undefined => {
  const able = now.peers.filter(({ isUp, offer }) => isUp && offer !== undefined && helps(offer, now));
  const least = Math.min(...able.map(demerits));
  const offers = able.flatMap((peer) => (demerits(peer) === least ? (peer.offer ?? []) : []));
  const best = chooseSender(offers, now);
  return able.find(({ offer }) => offer === best);
};

/** What a node that needs a checkpoint does now. Ask again after `forMs`, and whenever the situation has changed. */
export const nextStep = (now: Situation, { offersMs, resendMs }: TransferOptions): Step => {
  const { peers, transfer, askedMs, restMs } = now;
  const best = bestPeer(now);
  if (transfer !== undefined) {
    const sender = peers.find(({ nodeId }) => nodeId === transfer.from);
    // A sender that is down may come back. It is awaited for as long as starting again with another one would take.
    const isLost = sender?.isUp === false && transfer.silentMs >= Math.max(resendMs, transfer.spentMs);
    const isOutdone = sender?.isLossy === true && best?.isLossy === false && best.failures <= sender.failures;
    return isLost || isOutdone ? { kind: 'abandon' } : { kind: 'wait', forMs: offersMs, isForOffers: false };
  }
  const silent = peers.flatMap(({ unansweredMs }) => unansweredMs ?? []);
  if (best?.offer !== undefined) {
    // A peer that does not answer delays the choice once, and not after each question.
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
  /** How often the offer has been taken. */
  readonly takes: number;
  /** The transfer took unchanged blocks from a checkpoint of this node. */
  readonly usedBase: boolean;
}

/** What follows a failed transfer: the same offer is taken again, or `nextStep` chooses, with or without blame for the sender. */
export const afterFailure = (
  { offer, reason, takes, usedBase }: Failure,
  wanted: Wanted,
  { takesMax }: TransferOptions,
): { readonly next: 'retake' | 'choose' | 'blame'; readonly distrustsBase: boolean } => {
  const distrustsBase = reason === 'hash' && usedBase;
  // After a restart, the sender may offer a newer checkpoint, and still have the one that can be continued.
  const isInterrupted = (reason === 'silence' || reason === 'unknown-transfer') && takes < takesMax;
  if ((distrustsBase || isInterrupted) && helps(offer, wanted)) return { next: 'retake', distrustsBase };
  // Errors of the own disk are not the sender's fault.
  return { next: reason === 'full' || reason === 'io' ? 'choose' : 'blame', distrustsBase };
};

export const isLarge = (bytes: number, { windowBytes }: TransferOptions): boolean => bytes > windowBytes;

interface Sized {
  readonly isLarge: boolean;
}

export interface Sending extends Sized {
  readonly isGone: boolean;
  /** For how long the receiver has owed an answer without getting further. */
  readonly stalledMs: number;
}

/** Large and small checkpoints have `countMax` places each, so that a small one never waits for a large one. */
export const hasPlace = (wanted: Sized, underWay: readonly Sized[], countMax: number): boolean =>
  underWay.filter((each) => each.isLarge === wanted.isLarge).length < countMax;

/** The transfer that gives up its place to this one. It makes no progress, and a quorum may depend on the node that asks. */
export const displaced = <T extends Sending>(
  wanted: Sized,
  underWay: readonly T[],
  { silenceMs }: TransferOptions,
): T | undefined =>
  underWay.find((each) => each.isLarge === wanted.isLarge && (each.isGone || each.stalledMs >= silenceMs));
