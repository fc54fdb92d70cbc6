/** Explores the policy for transfers from every situation of three peers. */

import { expect, test } from '@jest/globals';
import { TRANSFER_DEFAULTS as options } from '../base/options.ts';
import { afterFailure, displaced, hasPlace, nextStep } from './policy.ts';

/** `good` sends its checkpoint. `failing` offers one, and its transfers fail. `empty` has none. `mute` is up, and never answers. */
const KINDS = ['good', 'failing', 'empty', 'mute', 'down'];
/** What the node remembers of a peer from before it became what it is. */
const PASTS = ['nothing', 'an offer', 'no answer'];
const PEERS = KINDS.flatMap((kind) =>
  PASTS.flatMap((past) =>
    [false, true].flatMap((isLossy) => [0, 1].map((failures) => ({ kind, past, isLossy, failures }))),
  ),
);
const TRANSFER_MS = 5_000;

const offerOf = (from, id = `of-${from}`) => ({
  from,
  id,
  instanceId: 9,
  minChosen: 1,
  bytes: 1,
  load: 0,
  isLeader: from === 1,
});

/** Follows the policy until a checkpoint has arrived, or for 60 steps. Throws at a step that must never be taken. */
const follow = (given, resumeId) => {
  const peers = given.map(({ kind, past, isLossy, failures }, at) => ({
    kind,
    isLossy,
    failures,
    nodeId: at + 1,
    isUp: kind !== 'down',
    offer: past === 'an offer' ? offerOf(at + 1) : undefined,
    unansweredMs: past === 'no answer' ? options.offersMs : undefined,
  }));
  const now = { peers, chosenUpTo: 0, resumeId, askedMs: 0, restMs: options.retryMinMs, transfer: undefined };
  const end = (sender) => {
    sender.failures++;
    now.transfer = undefined;
    for (const peer of peers) if (peer === sender || now.askedMs >= options.offersMs) peer.offer = undefined;
  };
  const fail = (sender) => {
    const failure = {
      offer: offerOf(sender.nodeId),
      reason: 'silence',
      takes: ++now.transfer.takes,
      usedBase: false,
    };
    if (afterFailure(failure, now, options).next !== 'retake') end(sender);
  };
  let [waitedMs, asks] = [0, 0];
  for (let steps = 0; steps < 60; steps++) {
    const step = nextStep(now, options);
    const sender = peers[(now.transfer?.from ?? 0) - 1];
    if (step.kind === 'wait') {
      if (!(step.forMs > 0 && step.forMs < Infinity)) throw new Error(`it waits for ${step.forMs} ms`);
      now.askedMs += step.forMs;
      if (step.isForOffers) waitedMs += step.forMs;
      for (const peer of peers) if (peer.unansweredMs !== undefined) peer.unansweredMs += step.forMs;
      if (sender === undefined) continue;
      if (sender.kind !== 'good') fail(sender);
      else if ((now.transfer.spentMs += step.forMs) >= TRANSFER_MS) return { waitedMs, asks, isDone: true };
    } else if ((step.kind === 'abandon') !== (sender !== undefined))
      throw new Error(`${step.kind} at the wrong time`);
    else if (step.kind === 'abandon') end(sender);
    else if (step.kind === 'take') {
      if (!peers[step.offer.from - 1].isUp || step.offer.id === '')
        throw new Error('it takes a useless offer');
      now.transfer = { from: step.offer.from, silentMs: 0, spentMs: 0, takes: 0 };
    } else {
      [now.askedMs, asks] = [0, asks + 1];
      for (const peer of peers) {
        const answers = peer.isUp && peer.kind !== 'mute';
        peer.offer = answers ? offerOf(peer.nodeId, peer.kind === 'empty' ? '' : undefined) : undefined;
        peer.unansweredMs = answers ? undefined : (peer.unansweredMs ?? 0);
      }
    }
  }
  return { waitedMs, asks, isDone: false };
};

test('while a peer that is up has a checkpoint that helps, the node gets it, and waits little for the others', () => {
  const wrong = [];
  let explored = 0;
  for (const a of PEERS)
    for (const b of PEERS)
      for (const c of PEERS.slice(PEERS.indexOf(b))) {
        const isPossible = [a, b, c].some(({ kind }) => kind === 'good');
        const { isDone, waitedMs, asks } = follow([a, b, c], 'of-2');
        const isRight = isPossible ? isDone && waitedMs <= 2 * options.offersMs : !isDone && asks > 3;
        if (!isRight && wrong.length < 3) wrong.push({ peers: [a, b, c], isDone, waitedMs, asks });
        explored++;
      }
  expect({ wrong, explored }).toEqual({ wrong: [], explored: (60 * 60 * 61) / 2 });
});

test.each([
  [true, 14_000, 0, 'wait'],
  [false, 1_000, 0, 'wait'],
  [false, 2_000, 1_000, 'abandon'],
  [false, 9_000, 10_000, 'wait'],
  [false, 10_000, 10_000, 'abandon'],
])('a sender (up: %s) is silent for %d ms after %d ms of work: %s', (isUp, silentMs, spentMs, kind) => {
  const peers = [
    { nodeId: 1, isUp, isLossy: false, offer: offerOf(1), unansweredMs: undefined, failures: 0 },
  ];
  const transfer = { from: 1, silentMs, spentMs };
  expect(
    nextStep({ peers, transfer, chosenUpTo: 0, resumeId: '', askedMs: 0, restMs: 0 }, options).kind,
  ).toBe(kind);
});

test.each([
  ['silence', 2, false, 0, 'retake'],
  ['unknown-transfer', 2, false, 0, 'retake'],
  ['silence', 3, false, 0, 'blame'],
  ['silence', 1, false, 9, 'blame'],
  ['hash', 3, true, 0, 'retake'],
  ['hash', 1, false, 0, 'blame'],
  ['busy', 1, true, 0, 'blame'],
  ['full', 1, false, 0, 'choose'],
  ['io', 1, false, 0, 'choose'],
])(
  'after %s in take %d (base: %s) with the log up to %d: %s',
  (reason, takes, usedBase, chosenUpTo, next) => {
    const failure = { offer: offerOf(1), reason, takes, usedBase };
    expect(afterFailure(failure, { chosenUpTo, resumeId: '' }, options)).toEqual({
      next,
      distrustsBase: reason === 'hash' && usedBase,
    });
  },
);

test('a transfer competes only with those of its size, and displaces only one that makes no progress', () => {
  const [large, small] = [{ isLarge: true }, { isLarge: false }];
  const working = { ...large, isGone: false, stalledMs: options.silenceMs - 1 };
  const stalled = { ...working, stalledMs: options.silenceMs };
  const gone = { ...working, isGone: true };
  expect([hasPlace(small, [working, working], 2), hasPlace(large, [working, working], 2)]).toEqual([
    true,
    false,
  ]);
  expect([working, stalled, gone].map((each) => displaced(large, [working, each], options))).toEqual([
    undefined,
    stalled,
    gone,
  ]);
  expect(displaced(small, [stalled, gone], options)).toBeUndefined();
});
