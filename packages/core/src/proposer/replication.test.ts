import { beforeEach, describe, expect, test } from '@jest/globals';
import { leaderOver, unit, type LeaderFixture } from '../../test/leader-fixture.ts';
import { sends, step, tuning, type Step } from '../../test/step.ts';
import type { ProposalUnit } from '../protocol/messages.ts';
import type { Pipeline } from './pipeline.ts';
import type { Replication } from './replication.ts';

const MiB = 1024 * 1024;

let s: Step;
let pipeline: Pipeline;
let replication: Replication;
let vote: LeaderFixture['vote'];
let lead: LeaderFixture['lead'];
let conclude: LeaderFixture['conclude'];

const begin = (more: Parameters<typeof leaderOver>[1] = {}): void => {
  ({ pipeline, replication, vote, lead, conclude } = leaderOver(s, more));
};

beforeEach(() => {
  s = step();
  for (const peer of [2, 3]) s.state.alive.add(peer);
  begin();
});

describe('what is chosen is announced', () => {
  const told = (): number[] =>
    (s.effects().sends ?? []).flatMap(({ to, message }) =>
      message.kind === 'ProposerSendSuccess' ? [to] : [],
    );
  const chooseOne = (proposal: ProposalUnit, ownSeq: number): void => {
    for (const voter of [1, 2]) vote(voter, 2);
    conclude();
    pipeline.enqueue(proposal, ownSeq);
    pipeline.pump();
    s.effects();
    for (const voter of [1, 2]) vote(voter, 3);
    conclude();
  };

  beforeEach(() => {
    begin({ tuning: { ...tuning, announceDelayMs: 5 } });
    lead();
    replication.announce();
    s.effects();
  });

  test('soon, to members that do not wait for it, unless an Accept tells them first', () => {
    chooseOne(unit(1, 'own'), 1);
    replication.announce();
    expect([told(), replication.deadlineMs]).toEqual([[], 5]);
    s.state.nowMs = 5;
    replication.announce();
    expect([told(), s.state.proposer.announceAtMs]).toEqual([[2, 3], Infinity]);
    pipeline.enqueue(unit(2, 'next'), 2);
    pipeline.pump();
    for (const voter of [1, 2]) vote(voter, 4);
    conclude();
    replication.announce();
    pipeline.enqueue(unit(3, 'more'), 3);
    pipeline.pump();
    s.state.nowMs = 10;
    replication.announce();
    expect([told(), s.state.proposer.announceAtMs]).toEqual([[], Infinity]);
  });

  test('at once, to a node that made the proposal or reads', () => {
    chooseOne(unit(1, 'theirs', { nodeId: 3 }), 0);
    replication.announce();
    expect(told()).toEqual([3]);
    s.state.proposer.askers.add(2);
    replication.announce();
    expect(told()).toEqual([2]);
  });
});

describe('what is not acknowledged', () => {
  test('is repeated with backoff, to members that lack it, until nothing is open', () => {
    lead();
    vote(2, 2);
    replication.acknowledged(2, 1);
    replication.acknowledged(3, 1);
    s.state.nowMs = replication.deadlineMs;
    replication.tick();
    expect(sends(s.effects())).toMatchObject([{ to: 3, kind: 'Accept', entries: [{ instanceId: 2 }] }]);
    expect(replication.deadlineMs).toBe(s.state.nowMs + 2 * tuning.retryMinMs);
    vote(1, 2);
    conclude();
    replication.announce();
    expect(sends(s.effects())).toMatchObject(
      [2, 3].map((to) => ({ to, kind: 'ProposerSendSuccess', chosenUpTo: 2 })),
    );
    expect(replication.deadlineMs).toBeLessThan(Infinity);
    for (const peer of [2, 3]) replication.acknowledged(peer, 2);
    expect(replication.deadlineMs).toBe(Infinity);
  });

  test('is repeated after the shortest interval if nothing was in flight before, and later if it is large', () => {
    lead();
    for (const voter of [1, 2, 3]) vote(voter, 2);
    conclude();
    s.state.nowMs = 10_000;
    for (const voter of [1, 2, 3]) vote(voter, 2);
    pipeline.enqueue(unit(1, 'x'), 1);
    pipeline.pump();
    expect(s.state.proposer.retryAtMs).toBe(10_000 + tuning.retryMinMs);
    for (const voter of [1, 2]) vote(voter, 3);
    conclude();
    pipeline.enqueue(unit(2, 'x'.repeat(4 * MiB)), 2);
    pipeline.pump();
    expect(s.state.proposer.retryAtMs).toBe(10_000 + tuning.retryMinMs + 512);
  });

  test('is sent again to a member that comes back', () => {
    lead();
    for (const peer of [2, 3]) replication.acknowledged(peer, 2);
    replication.greet(3);
    expect(sends(s.effects())).toMatchObject([
      { to: 3, kind: 'ProposerSendSuccess' },
      { to: 3, kind: 'Accept' },
    ]);
    replication.greet(4);
    expect(s.effects()).toEqual({});
  });
});
