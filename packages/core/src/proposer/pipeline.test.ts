import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeBatch } from '@gaios/sm-base';
import { ballot, leaderOver, unit, type LeaderFixture } from '../../test/leader-fixture.ts';
import {
  bytes,
  configuration,
  disk,
  member,
  options,
  sends,
  step,
  three,
  tuning,
  type Step,
} from '../../test/step.ts';
import {
  SYSTEM_SM_ID_CORE,
  decodeChange,
  encodeChange,
  initialConfiguration,
} from '../protocol/configuration.ts';
import type { ProposalUnit } from '../protocol/messages.ts';
import type { Pipeline } from './pipeline.ts';

let s: Step;
let pipeline: Pipeline;
let cut: LeaderFixture['cut'];
let vote: LeaderFixture['vote'];
let lead: LeaderFixture['lead'];
let conclude: LeaderFixture['conclude'];

const begin = (more: Parameters<typeof options>[0] = {}): void => {
  ({ pipeline, cut, vote, lead, conclude } = leaderOver(s, more));
};

beforeEach(() => {
  s = step();
  for (const peer of [2, 3]) s.state.alive.add(peer);
  begin();
});

/** The texts in the `Accept`s that this turn sends to node 2, by instance. */
const proposed = (): Record<number, string[]> => {
  const found: Record<number, string[]> = {};
  for (const { to, message } of s.effects().sends ?? []) {
    if (to !== 2 || message.kind !== 'Accept') continue;
    for (const { instanceId, value } of message.entries) {
      found[instanceId] = decodeBatch(value).proposals.map(({ payload }) => String.fromCharCode(...payload));
    }
  }
  return found;
};

describe('a new leader', () => {
  test('proposes only recovered values and no-ops for gaps while it does not know the time', () => {
    let timeMs: number | undefined;
    begin({ timestamps: { next: () => timeMs } });
    const value = options().ports.frame({ timeMs: 5, proposals: unit(9, 'old') });
    s.state.proposer.recovered.set(3, { ballot: 7, value, chosen: false });
    s.state.proposer.recoveredUpTo = 3;
    pipeline.lead();
    pipeline.enqueue(unit(1, 'a'), 0);
    pipeline.pump();
    expect(proposed()).toEqual({ 2: [], 3: ['old'] });
    timeMs = 77;
    pipeline.pump();
    expect(proposed()).toEqual({ 4: ['a'] });
    expect(decodeBatch(s.state.proposer.inflight.get(4)!.value).timeMs).toBe(77);
  });

  test('proposes recovered values, no-ops for gaps, and then its queue', () => {
    s.state.proposer.recovered.set(3, {
      ballot: 7,
      value: options().ports.frame({ timeMs: 0, proposals: unit(9, 'old') }),
      chosen: false,
    });
    s.state.proposer.recoveredUpTo = 3;
    pipeline.enqueue(unit(1, 'new'), 1);
    pipeline.lead();
    pipeline.pump();
    expect(proposed()).toEqual({ 2: [], 3: ['old'], 4: ['new'] });
    expect([s.state.proposer.readyAt, cut]).toEqual([4, [1]]);
  });

  test('proposes a no-op if it has nothing else', () => {
    pipeline.lead();
    pipeline.pump();
    expect(proposed()).toEqual({ 2: [] });
    expect([pipeline.isReady, s.state.proposer.readyAt]).toEqual([false, 2]);
    s.state.learner.chosenUpTo = 2;
    s.state.executedUpTo = 2;
    expect(pipeline.isReady).toBe(true);
  });

  describe('with a reignValue', () => {
    const words: [number, number][] = [];
    const reignValue = (at: number, reign: number): { smId: number; payload: Uint8Array } => {
      words.push([at, reign]);
      return { smId: 100_000_001, payload: bytes('word') };
    };

    beforeEach(() => {
      words.length = 0;
      begin({ ports: { ...options().ports, reignValue } });
    });

    test('proposes it once, after the recovered instances, and then its queue at once', () => {
      s.state.proposer.recoveredUpTo = 2;
      pipeline.enqueue(unit(1, 'new'), 1);
      pipeline.lead();
      pipeline.pump();
      expect(proposed()).toEqual({ 2: [], 3: ['word'], 4: ['new'] });
      expect(words).toEqual([[ballot, ballot]]);
      expect(s.state.proposer.readyAt).toBe(3);
      pipeline.enqueue(unit(2, 'more'), 2);
      vote(1, 2, 3, 4);
      pipeline.pump();
      expect(proposed()).toEqual({ 5: ['more'] });
    });

    test('proposes it instead of a no-op, as a proposal of no node', () => {
      lead();
      const { value } = s.state.proposer.inflight.get(2) ?? { value: new Uint8Array(0) };
      expect(decodeBatch(value).proposals).toMatchObject([
        { nodeId: 1, seq: 0, floor: 0, smId: 100_000_001 },
      ]);
      expect(s.state.proposer.inflight.size).toBe(1);
    });

    test('names the ballot at which its reign began', () => {
      s.state.proposer.reign = ballot - 65_536;
      lead();
      expect(words).toEqual([[ballot, ballot - 65_536]]);
    });

    test('does not propose it instead of the value that bootstraps the group', () => {
      s.state.configuration = initialConfiguration(three.members);
      s.state.learner.chosenUpTo = 0;
      lead();
      expect([words, [...s.state.proposer.inflight.keys()]]).toEqual([[], [1]]);
    });
  });

  test('counts its own vote only when its disk has the value', () => {
    pipeline.lead();
    pipeline.pump();
    const effects = s.effects();
    expect(sends(effects)).toMatchObject([
      { to: 2, after: 0, kind: 'Accept', ballot, chosenUpTo: 1 },
      { to: 3, after: 0, kind: 'Accept' },
      { to: 1, after: 1, kind: 'AcceptReply', verdict: 'accepted', instanceIds: [2] },
    ]);
    expect(effects.write).toMatchObject({ seq: 1, records: [{ instanceId: 2, ballot }] });
  });

  test('bootstraps the group with the disks that promised', () => {
    s.state.configuration = initialConfiguration(three.members.concat(member(4, 'learner')));
    s.state.learner.chosenUpTo = 0;
    s.state.disks.set(4, disk(4));
    for (const nodeId of [1, 2, 3])
      s.state.proposer.promises.set(nodeId, { storageId: disk(nodeId), next: 0 });
    pipeline.lead();
    pipeline.pump();
    const accept = s.effects().sends?.find(({ message }) => message.kind === 'Accept')?.message;
    const value = accept?.kind === 'Accept' ? accept.entries[0]?.value : undefined;
    const [bootstrap] = decodeBatch(value as Uint8Array).proposals;
    expect(decodeChange(bootstrap?.payload ?? bytes(''))).toEqual({
      gid: 77,
      fromVersion: 0,
      members: [...three.members, member(4, 'learner')],
    });
    vote(1, 1);
    vote(2, 1);
    pipeline.acceptReply(
      { nodeId: 3, storageId: disk(9) },
      {
        kind: 'AcceptReply',
        ballot,
        proposer: disk(1),
        verdict: 'accepted',
        instanceIds: [1],
        promised: ballot,
        chosenUpTo: 0,
        checksum: 0,
      },
    );
    expect(pipeline.nextChosen()).toBeUndefined();
    vote(3, 1);
    expect(pipeline.nextChosen()?.instanceId).toBe(1);
  });
});

describe('the window', () => {
  test('holds a number of instances, and is refilled as they are chosen in order', () => {
    lead();
    for (let seq = 1; seq <= 9; seq++) {
      if (seq <= 3) vote(1, seq + 1);
      pipeline.enqueue(unit(seq, String(seq)), seq);
      pipeline.pump();
    }
    expect(proposed()).toEqual({ 3: ['1'], 4: ['2'], 5: ['3'] });
    vote(2, 3, 5);
    vote(3, 3);
    expect(conclude()).toEqual([]);
    vote(2, 2);
    expect(conclude()).toEqual([2, 3]);
    pipeline.pump();
    expect(proposed()).toEqual({ 6: ['4', '5', '6'], 7: ['7', '8', '9'] });
  });

  test('holds a number of bytes', () => {
    begin({ tuning: { ...tuning, windowBytes: 10 } });
    lead();
    pipeline.enqueue(unit(1, 'x'), 1);
    pipeline.pump();
    expect(proposed()).toEqual({});
  });

  test('counts one vote for each voter with its bound disk', () => {
    lead();
    vote(4, 2);
    vote(2, 2);
    vote(2, 2);
    vote(2, 99);
    expect([...(s.state.proposer.inflight.get(2)?.acks ?? [])]).toEqual([2]);
    expect(pipeline.nextChosen()).toBeUndefined();
  });

  test('is empty before a batch is cut if machines may change values first', () => {
    begin({ drainBeforePropose: true });
    lead();
    pipeline.enqueue(unit(1, 'x'), 1);
    pipeline.pump();
    expect(proposed()).toEqual({});
    vote(1, 2);
    vote(2, 2);
    conclude();
    pipeline.pump();
    expect(proposed()).toEqual({});
    s.state.executedUpTo = 2;
    pipeline.pump();
    expect(proposed()).toEqual({ 3: ['x'] });
  });
});

describe('a batch', () => {
  test('is cut by count, without splitting units', () => {
    lead();
    vote(1, 2);
    pipeline.enqueue(unit(1, 'a', { count: 2 }), 1);
    pipeline.enqueue(unit(3, 'b', { count: 2 }), 3);
    pipeline.pump();
    expect(proposed()).toEqual({ 3: ['a', 'a'] });
    vote(1, 3);
    pipeline.pump();
    expect(proposed()).toEqual({ 4: ['b', 'b'] });
  });

  test('waits until the own disk has written the last one, unless it is full', () => {
    lead();
    for (const seq of [1, 2]) pipeline.enqueue(unit(seq, String(seq)), seq);
    pipeline.pump();
    vote(2, 2);
    pipeline.pump();
    expect(proposed()).toEqual({});
    vote(1, 2);
    pipeline.pump();
    expect(proposed()).toEqual({ 3: ['1', '2'] });
    for (const seq of [3, 4, 5, 6]) pipeline.enqueue(unit(seq, String(seq)), seq);
    pipeline.pump();
    expect(proposed()).toEqual({ 4: ['3', '4', '5'] });
    // An instance that is chosen without the own disk no longer blocks the next batch.
    for (const voter of [2, 3]) vote(voter, 2, 3, 4);
    conclude();
    pipeline.pump();
    expect(proposed()).toEqual({ 5: ['6'] });
  });

  test('waits for the last but one if the disk writes two at once', () => {
    begin({ disk: { commitsAtOnce: 2 } });
    lead();
    const pump = (seq: number): Record<number, string[]> => {
      pipeline.enqueue(unit(seq, String(seq)), seq);
      pipeline.pump();
      return proposed();
    };
    expect([pump(1), pump(2)]).toEqual([{ 3: ['1'] }, {}]);
    vote(1, 2);
    expect([pump(3), pump(4)]).toEqual([{ 4: ['2', '3'] }, {}]);
  });

  test('waits for more proposals if a delay is set, but no longer than that', () => {
    begin({ tuning: { ...tuning, batchDelayMs: 5 } });
    lead();
    vote(1, 2);
    s.state.nowMs = 10;
    pipeline.enqueue(unit(1, 'a'), 1);
    pipeline.pump();
    expect([proposed(), pipeline.deadlineMs]).toEqual([{}, 15]);
    s.state.nowMs = 15;
    pipeline.pump();
    expect(proposed()).toEqual({ 3: ['a'] });
  });
});

describe('the queue', () => {
  test('takes each seq once, without gaps, beginning with the first that its node waits for', () => {
    expect([
      pipeline.enqueue(unit(5, 'a', { floor: 4, nodeId: 2 }), 0),
      pipeline.enqueue(unit(4, 'a', { floor: 4, nodeId: 2 }), 0),
      pipeline.enqueue(unit(4, 'a', { floor: 4, nodeId: 2 }), 0),
      pipeline.enqueue(unit(6, 'c', { floor: 4, nodeId: 2 }), 0),
      pipeline.enqueue(unit(5, 'b', { floor: 4, nodeId: 2, count: 2 }), 0),
      pipeline.enqueue(unit(9, 'd', { floor: 9, nodeId: 2 }), 0),
      pipeline.enqueue([], 0),
    ]).toEqual([{ gap: 4 }, 'taken', 'repeat', { gap: 5 }, 'taken', 'taken', 'repeat']);
  });

  test('refuses forwarded proposals when it is full, but never own ones', () => {
    begin({ tuning: { ...tuning, queueBytes: 10 } });
    pipeline.enqueue(unit(1, 'a'), 1);
    expect(pipeline.enqueue(unit(1, 'b', { nodeId: 2 }), 0)).toBe('full');
    expect(pipeline.enqueue(unit(2, 'c'), 2)).toBe('taken');
  });

  test('removes a unit that was given up, and the own units behind it', () => {
    for (const seq of [1, 2, 3]) pipeline.enqueue(unit(seq, String(seq)), seq);
    pipeline.enqueue(unit(1, 'other', { nodeId: 2 }), 0);
    expect(pipeline.withdraw(2)).toBe(true);
    expect(s.state.proposer.queue.map(({ ownSeq }) => ownSeq)).toEqual([1, 0]);
    expect(pipeline.withdraw(2)).toBe(false);
    expect(pipeline.enqueue(unit(3, '3', { floor: 3 }), 3)).toBe('taken');
  });
});

describe('a change of configuration', () => {
  const change = encodeChange({ gid: 77, fromVersion: 1, members: [member(1), member(4), member(5)] });
  const asUnit = (seq: number): ProposalUnit =>
    unit(seq, '', { smId: SYSTEM_SM_ID_CORE }).map((each) => ({ ...each, payload: change }));

  test('holds back everything behind it until it is concluded and a quorum has promised', () => {
    lead();
    vote(1, 2);
    pipeline.enqueue(asUnit(1), 1);
    pipeline.pump();
    s.effects();
    pipeline.enqueue(unit(2, 'x'), 2);
    pipeline.pump();
    expect([proposed(), s.state.proposer.changeAt]).toEqual([{}, 3]);
    expect(s.state.proposer.proposed?.members).toHaveLength(3);
    for (const voter of [1, 2]) vote(voter, 2, 3);
    conclude();
    expect([s.state.proposer.changeAt, s.state.proposer.proposed]).toEqual([0, undefined]);
    s.state.configuration = configuration([member(1), member(2)]);
    s.state.proposer.regathering = true;
    pipeline.pump();
    expect(proposed()).toEqual({});
    pipeline.resume();
    pipeline.pump();
    expect(proposed()).toEqual({ 4: ['x'] });
  });

  test('makes the leader unready again if the new voters report more', () => {
    lead();
    s.state.executedUpTo = 2;
    s.state.learner.chosenUpTo = 2;
    expect(pipeline.isReady).toBe(true);
    s.state.proposer.recoveredUpTo = 4;
    pipeline.resume();
    expect(pipeline.isReady).toBe(false);
  });
});
