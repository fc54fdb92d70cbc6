/**
 * The steps of a settled group (steady-state.ts) must do exactly what the replica's other inputs do. Whenever a replica of a
 * chaotic run gets an input for which there is such a step, the step is tried on a copy of the replica, and the state
 * and the effects are compared.
 */

import { deepEqual, equal } from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import {
  acceptOf,
  acceptReplyOf,
  cloneState,
  makeBallot,
  Replica,
  stateKey,
  type Effects,
  type LeaseOptions,
  type Message,
  type NextInstance,
  type ReplicaOptions,
  type Speaker,
  type StoredReplica,
  type Vote,
} from '@gaios/core';
import * as core from '@gaios/core';
import { encodeBatch, SYSTEM_SM_ID } from '@gaios/sm-base';
import { share } from '../../../test/support/share.ts';
import { SeededRandom } from '../../testkit/src/ports/seeded-random.ts';
import type { Acceptance } from '../src/state/state.ts';
import { disk } from './step.ts';
import { Lab, must, runChaos, type ChaosOptions } from './support.ts';

const SEEDS = share(1, 3);

type Send = Effects['sends'][number];

/** How often each step was taken. */
const taken = { propose: 0, forwarded: 0, accept: 0, count: 0 };

const byReceiver = (sends: readonly Send[]): Send[] => sends.toSorted((a, b) => a.to - b.to);

/** The proposal, if the message has just one. */
const nextIn = (message: Message): NextInstance | undefined => {
  if (message.kind !== 'Accept') return undefined;
  const [entry, ...more] = message.entries;
  if (entry === undefined || more.length > 0 || message.chosenUpTo !== entry.instanceId - 1) return undefined;
  return { ...entry, ballot: message.ballot, checksum: message.checksum };
};

class ComparedReplica extends Replica {
  readonly #options: ReplicaOptions;
  /** Whether nothing but proposals came since the last effects were taken. */
  #isFresh = false;

  constructor(options: ReplicaOptions, stored: StoredReplica, state?: core.ReplicaState) {
    super(options, stored, state);
    this.#options = options;
  }

  override receive(from: Speaker, message: Message, historyId: number): boolean {
    if (this.#isFresh) {
      this.#compareAccept(from, message, historyId);
      this.#compareCount(from, message, historyId);
    }
    this.#isFresh &&= message.kind === 'SendNewValue';
    return super.receive(from, message, historyId);
  }

  override take(readClock?: () => number): Effects {
    if (this.#isFresh) this.#comparePropose(readClock);
    this.#isFresh = true;
    return super.take(readClock);
  }

  override tick(): void {
    this.#isFresh = false;
    super.tick();
  }

  override executed(...executed: Parameters<Replica['executed']>): boolean {
    const follows = super.executed(...executed);
    this.#isFresh &&= !follows;
    return follows;
  }

  override campaign(mayStand?: boolean): void {
    this.#isFresh = false;
    super.campaign(mayStand);
  }

  override peerUp(nodeId: number, storageId: string): void {
    this.#isFresh = false;
    super.peerUp(nodeId, storageId);
  }

  override peerDown(nodeId: number): void {
    this.#isFresh = false;
    super.peerDown(nodeId);
  }

  override loaded(...loaded: Parameters<Replica['loaded']>): void {
    this.#isFresh = false;
    super.loaded(...loaded);
  }

  override truncate(below: number): boolean {
    this.#isFresh = false;
    return super.truncate(below);
  }

  override install(...checkpoint: Parameters<Replica['install']>): ReturnType<Replica['install']> {
    this.#isFresh = false;
    return super.install(...checkpoint);
  }

  override resign(reason: string): void {
    this.#isFresh = false;
    super.resign(reason);
  }

  #copy(): Replica {
    return new Replica(this.#options, { stored: undefined, tail: [] }, cloneState(this.state));
  }

  #comparePropose(readClock: (() => number) | undefined): void {
    const [replica, usual] = [this.#copy(), this.#copy()];
    const proposed = replica.steps.propose(Infinity);
    const hasQueue = this.state.proposer.queue.length > 0;
    if (proposed === undefined) {
      // The step may have put the own proposals behind the forwarded ones. The replica goes on from there.
      if (hasQueue) deepEqual(replica.take(readClock), usual.take(readClock));
      equal(stateKey(replica.state), stateKey(usual.state));
      return;
    }
    taken[hasQueue ? 'forwarded' : 'propose']++;
    const effects = usual.take(readClock);
    equal(stateKey(replica.state), stateKey(usual.state));
    const { next, to } = proposed;
    const { historyId } = usual.view;
    const { self } = this.#options;
    const after = effects.write?.seq ?? 0;
    const own: Send = { to: self.nodeId, historyId, message: acceptReplyOf(next, self.storageId), after };
    const accepts = to.map((nodeId): Send => ({ to: nodeId, historyId, message: acceptOf(next), after: 0 }));
    const sends = [...proposed.effects.sends, ...accepts, own];
    deepEqual(
      { ...proposed.effects, sends: byReceiver(sends) },
      { ...effects, sends: byReceiver(effects.sends) },
    );
  }

  #compareAccept(from: Speaker, message: Message, historyId: number): void {
    const next = nextIn(message);
    if (next === undefined) return;
    const [replica, usual] = [this.#copy(), this.#copy()];
    const stepped = replica.steps.accept(from, historyId, next);
    usual.receive(from, message, historyId);
    const effects = usual.take();
    if (stepped === undefined) {
      // The message is handled as usual then.
      replica.receive(from, message, historyId);
      deepEqual(replica.take(), effects);
      equal(stateKey(replica.state), stateKey(usual.state));
      return;
    }
    taken.accept++;
    equal(stateKey(replica.state), stateKey(usual.state));
    deepEqual(stepped, { ...effects, sends: [] });
    const vote = acceptReplyOf(next, from.storageId);
    deepEqual(effects.sends, [{ to: from.nodeId, historyId, message: vote, after: effects.write?.seq }]);
  }

  #compareCount(from: Speaker, message: Message, historyId: number): void {
    if (message.kind !== 'AcceptReply' || message.proposer !== this.#options.self.storageId) return;
    const { ballot, instanceIds, checksum, proposer } = message;
    const vote = { ballot, instanceId: instanceIds[0] ?? 1, checksum };
    if (stateKey(message as never) !== stateKey(acceptReplyOf(vote, proposer) as never)) return;
    if (this.#compareVotes([from], historyId, vote, message) !== core.NO_EFFECTS) return;
    for (const { nodeId, storageId = '' } of this.view.configuration.members)
      if (nodeId !== from.nodeId) this.#compareVotes([from, { nodeId, storageId }], historyId, vote, message);
  }

  #compareVotes(
    voters: readonly Speaker[],
    historyId: number,
    vote: Vote,
    message: Message,
  ): Effects | undefined {
    const [replica, usual] = [this.#copy(), this.#copy()];
    const stepped = replica.steps.count(voters, historyId, vote);
    if (stepped === undefined) {
      equal(stateKey(replica.state), stateKey(this.state));
      return undefined;
    }
    taken.count++;
    const nothing = { ...stepped, write: undefined, sends: [], chosen: [], chosenAfter: 0 };
    const haveEffects = voters.map((voter) => usual.receive(voter, message, historyId)).includes(true);
    deepEqual(stepped, haveEffects ? usual.take() : nothing);
    equal(stateKey(replica.state), stateKey(usual.state));
    return stepped;
  }
}

const options: Omit<ChaosOptions, 'seed'> = {
  steps: 900,
  tuning: { announceDelayMs: 30 },
  core: { ...core, Replica: ComparedReplica },
};

const worlds: Readonly<Record<string, Omit<ChaosOptions, 'seed'>>> = {
  'three nodes': options,
  'five nodes in good order, batches': { ...options, voters: [1, 2, 3, 4, 5], order: 0.95, batch: 3 },
  'a learner': { ...options, learners: [4], order: 0.9 },
  'changes of configuration': { ...options, steps: 1200, spares: [4, 5], weights: { reconfigure: 1.5 } },
  'truncated logs and reads': { ...options, weights: { truncate: 1.5, install: 0.7, crash: 1, read: 5 } },
  'proposals that are given up': { ...options, order: 0.9, weights: { propose: 20, giveUp: 10 } },
};

/** Node 1 leads. Now and then something else happens as well. */
const runSteady = (seed: number, size: number): void => {
  const random = new SeededRandom(seed);
  const epochs = { present: 1 };
  const voters = Array.from({ length: size }, (_, index) => index + 1);
  const lab = new Lab({ ...options, voters, lease: () => leaseOf(epochs) });
  lab.elect(1);
  const others: readonly (() => void)[] = [
    () => lab.tick(1 + random.below(size)),
    () => lab.propose(1 + random.below(size), `other ${lab.nowMs}`),
    () => lab.read(1 + random.below(size)),
    () => lab.drop((letter) => letter === lab.wire[0]),
    () => epochs.present++,
    () => (lab.nowMs += 500),
    () => lab.peerDown(1, size),
    () => lab.connectAll(),
  ];
  for (let round = 0; round < 60; round++) {
    lab.nowMs += random.below(6);
    lab.proposeAll(1, [`first ${round}`, `second ${round}`].slice(random.below(2)));
    if (random.below(10) === 0) others[random.below(others.length)]?.();
    if (random.below(10) > 0) lab.run();
    if (round % 6 > 0) continue;
    lab.proposeAll(2, [`forwarded ${round}`]);
    lab.run();
  }
};

/** Every node supports every other one, at an epoch that changes. */
const leaseOf = (epochs: { readonly present: number }): LeaseOptions => ({
  support: { durationMs: 1000, granted: () => epochs.present, held: () => undefined, restartUntilMs: 0 },
  reads: false,
  capMs: Infinity,
});

describe('a step does what the other inputs do', () => {
  for (const [name, world] of Object.entries(worlds)) {
    test.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(`${name}, seed %i`, (seed) => {
      expect(runChaos({ ...world, seed }).instances).toBeGreaterThan(0);
    });
  }

  test.each([3, 5])('a leader of %i nodes that proposes most of the time', (size) => {
    const before = { ...taken };
    for (let seed = 1; seed <= SEEDS; seed++) runSteady(seed, size);
    // Each step of a leader needs the votes of a quorum.
    expect(taken.propose - before.propose).toBeGreaterThan(SEEDS * 15);
    expect(taken.forwarded - before.forwarded).toBeGreaterThan(SEEDS * 3);
    expect(taken.accept - before.accept).toBeGreaterThan(SEEDS * 15);
    expect(taken.count - before.count).toBeGreaterThan(SEEDS * 30);
  });
});

test('the row that waits for the next write does not keep a leader from a step', () => {
  const lab = new Lab();
  lab.elect(1);
  lab.propose(1, 'first');
  lab.run();
  const { replica } = lab.node(1);
  const second = [{ smId: 1, payload: new Uint8Array(1) }];
  expect(replica.propose(second)).toBe(2);
  replica.tick();
  expect(replica.steps.propose(Infinity)).toMatchObject({ to: [2, 3], effects: { write: { meta: {} } } });
});

describe('a step is left to the other inputs', () => {
  /** A follower that is about to accept the next instance. It does not know yet that the one before it is chosen. */
  const nextAt = (
    lab: Lab,
  ): { readonly next: NextInstance; readonly from: Speaker; readonly historyId: number } => {
    lab.elect(1);
    for (const text of ['first', 'second']) {
      lab.propose(1, text);
      lab.run();
    }
    lab.propose(1, 'third');
    const { from, historyId, message } = lab.find('Accept', 1, 2);
    return { next: must(nextIn(message)), from, historyId };
  };
  const change = encodeBatch({
    timeMs: 0,
    proposals: [
      {
        nodeId: 1,
        storageId: disk(1),
        boot: 1,
        seq: 1,
        floor: 1,
        smId: SYSTEM_SM_ID,
        payload: new Uint8Array(1),
      },
    ],
  });

  test.each<[string, Partial<NextInstance>, Partial<core.ReplicaState['acceptor']>, Partial<Acceptance>]>([
    ['the promise is lower', {}, { promised: 1 }, {}],
    ['the promise is higher', {}, { promised: makeBallot(99, 1) }, {}],
    ['an instance is missing', { instanceId: 99 }, {}, {}],
    ['the logs differ', { checksum: 1 }, {}, {}],
    ['the instance before it was accepted at another ballot', {}, {}, { ballot: 1 }],
    ['the instance before it was learned', {}, {}, { chosen: true }],
    ['the instance before it is a change of configuration', {}, {}, { value: change }],
  ])('if %s', (_name, otherNext, otherAcceptor, otherHeld) => {
    const lab = new Lab({ tuning: { announceDelayMs: 30 } });
    const { next, from, historyId } = nextAt(lab);
    const accept = (isOther: boolean): Effects | undefined => {
      const state = cloneState(lab.node(2).replica.state);
      const { acceptor } = state;
      const held = must(acceptor.accepted.get(next.instanceId - 1));
      if (isOther) Object.assign(acceptor, otherAcceptor);
      if (isOther) acceptor.accepted.set(next.instanceId - 1, { ...held, ...otherHeld });
      // Otherwise the checksums alone would tell that something is different.
      const value = isOther ? (otherHeld.value ?? held.value) : held.value;
      const checksum = crc32(value, state.learner.checksum);
      const proposed = isOther ? { ...next, checksum, ...otherNext } : next;
      return lab.replicaFrom(2, state).steps.accept(from, historyId, proposed);
    };
    expect([accept(false) === undefined, accept(true)]).toEqual([false, undefined]);
  });

  test('if an instance is missing, and nothing is held', () => {
    const lab = new Lab();
    const { next, from, historyId } = nextAt(lab);
    const accept = (instanceId: number): Effects | undefined =>
      lab
        .replicaFrom(2, cloneState(lab.node(2).replica.state))
        .steps.accept(from, historyId, { ...next, instanceId });
    expect([accept(next.instanceId) === undefined, accept(next.instanceId + 1)]).toEqual([false, undefined]);
  });

  test('if the vote comes from a disk that is not bound', () => {
    const lab = new Lab({ tuning: { announceDelayMs: 30 } });
    const { next, historyId } = nextAt(lab);
    const count = (storageId: string): Effects | undefined =>
      lab
        .replicaFrom(1, cloneState(lab.node(1).replica.state))
        .steps.count([{ nodeId: 2, storageId }], historyId, next);
    expect([count(lab.node(2).storageId) === undefined, count(disk(9))]).toEqual([false, undefined]);
  });

  test('if a change of configuration is proposed', () => {
    const lab = new Lab({ tuning: { announceDelayMs: 30 } });
    nextAt(lab);
    lab.run();
    const propose = (smId: number): core.Proposed | undefined => {
      const replica = lab.replicaFrom(1, cloneState(lab.node(1).replica.state));
      replica.propose([{ smId, payload: new Uint8Array(1) }]);
      return replica.steps.propose(Infinity);
    };
    expect([propose(1) === undefined, propose(SYSTEM_SM_ID)]).toEqual([false, undefined]);
  });
});
