import { beforeEach, describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { leaderOver, unit, type LeaderFixture } from '../../test/leader-fixture.ts';
import {
  configuration,
  disk,
  member,
  options,
  speaker,
  step,
  three,
  tuning as plain,
  type Step,
} from '../../test/step.ts';
import {
  SYSTEM_SM_ID_CORE,
  encodeChange,
  initialConfiguration,
  votersOf,
  type Configuration,
} from '../protocol/configuration.ts';
import { quorumSystem } from '../protocol/quorum.ts';
import { Thrifty } from './thrifty.ts';

const DELAY_MS = 5;
/** The leader sends to deferred voters at each multiple of this period. */
const PERIOD_MS = 50;
const tuning = { ...plain, announceDelayMs: DELAY_MS, windowInstances: 8 };
const five = configuration([1, 2, 3, 4, 5].map((nodeId) => member(nodeId)));

const activity = { wroteAtMs: -Infinity };
let s: Step;
let leader: LeaderFixture;
let seq: number;

/** Node 1 leads and all others are up. Its first instance, 2, was chosen long ago. */
const begin = (config: Configuration = three, more: Partial<typeof tuning> = {}): void => {
  activity.wroteAtMs = -Infinity;
  s = step(config);
  seq = 0;
  for (const nodeId of votersOf(config)) if (nodeId !== 1) up(nodeId);
  leader = leaderOver(s, { activity, tuning: { ...tuning, ...more } });
  leader.lead();
  for (const nodeId of votersOf(config)) leader.vote(nodeId, 2);
  leader.conclude();
  s.state.nowMs = 100;
  turn();
};

const up = (nodeId: number): void => {
  s.state.alive.add(nodeId);
  s.state.disks.set(nodeId, disk(nodeId));
};

/** Returns the messages that each other node is sent in this turn, each written as `instances..chosenUpTo`. */
const told = (): Record<number, string[]> => {
  const found: Record<number, string[]> = {};
  for (const { to, message } of s.effects().sends ?? []) {
    if (to === 1 || (message.kind !== 'Accept' && message.kind !== 'ProposerSendSuccess')) continue;
    const ids = message.kind === 'Accept' ? message.entries.map(({ instanceId }) => instanceId) : [];
    (found[to] ??= []).push(`${ids.join()}..${message.chosenUpTo}`);
  }
  return found;
};

/** Ends a turn, and returns what each other node is sent. */
const turn = (): Record<number, string[]> => {
  leader.pipeline.pump();
  leader.replication.announce();
  return told();
};

const propose = (from = 1, text = 'x'): Record<number, string[]> => {
  // Let the leader's own disk finish the previous instance first. Otherwise this proposal would wait for that write.
  leader.vote(1, s.state.proposer.next - 1);
  leader.pipeline.enqueue(unit(++seq, text, { nodeId: from, floor: seq }), from === 1 ? seq : 0);
  return turn();
};

/** The needed voters accept these instances. */
const choose = (...instanceIds: readonly number[]): void => {
  for (const voter of [1, 2]) leader.vote(voter, ...instanceIds);
  leader.conclude();
};

const deferred = (): readonly number[] => s.state.proposer.trailing.voters;

beforeEach(() => begin());

describe('the first proposal of a group after a pause', () => {
  /** Proposes an instance after a pause of the group, and lets it be chosen. Returns who was sent it at once. */
  const sparse = (idleMs: number): string[] => {
    s.state.nowMs += 10 * PERIOD_MS;
    turn();
    s.state.nowMs += 10 * PERIOD_MS;
    activity.wroteAtMs = s.state.nowMs - idleMs;
    const to = Object.keys(propose());
    choose(s.state.proposer.next - 1);
    return to;
  };

  test('goes to all voters at once if the node has been idle for a period', () => {
    expect(sparse(PERIOD_MS)).toEqual(['2', '3']);
  });

  test('waits for the end of the present period if other groups keep the node busy', () => {
    expect(sparse(PERIOD_MS - 1)).toEqual(['2']);
    turn();
    s.state.nowMs += PERIOD_MS - 1;
    expect(turn()).toEqual({ 2: ['..3'] });
    s.state.nowMs += 1;
    expect(turn()).toEqual({ 3: ['3..3'] });
  });

  test('is sent after all if the needed voter is silent', () => {
    activity.wroteAtMs = s.state.nowMs;
    expect(propose()).toEqual({ 2: ['3..2'] });
    s.state.nowMs = leader.replication.deadlineMs;
    expect([s.state.nowMs, turn()]).toEqual([100 + DELAY_MS, { 3: ['3..2'] }]);
  });

  test('goes to all voters at once if it begins a reign', () => {
    activity.wroteAtMs = s.state.nowMs;
    s.state.proposer.readyAt = 0;
    expect(propose()).toEqual({ 2: ['3..2'], 3: ['3..2'] });
  });

  test('shows who is quicker with every sixteenth instance', () => {
    const instanceIds = Array.from({ length: 40 }, (_, at) => at + 3);
    expect(instanceIds.filter(() => sparse(0).length === 2)).toEqual([16, 32]);
  });

  test('and with each one while the deferred voter may be the quicker one', () => {
    s.state.proposer.trailing.overtaken = 1;
    expect([sparse(0), sparse(0)]).toEqual([['2', '3'], ['2']]);
  });
});

test.each([100, 101, 102.4])(
  'what any group has chosen at %d ms is announced at the same moment',
  (nowMs) => {
    s.state.nowMs = nowMs;
    propose();
    choose(3);
    turn();
    expect(leader.replication.deadlineMs).toBe(100 + DELAY_MS);
  },
);

describe('a deferred voter', () => {
  test('is sent everything that has gathered in one message, which also says that it is chosen', () => {
    expect(propose()).toEqual({ 2: ['3..2'], 3: ['3..2'] });
    choose(3);
    expect(propose()).toEqual({ 2: ['4..3'] });
    choose(4);
    expect(propose()).toEqual({ 2: ['5..4'] });
    expect(s.state.proposer.announceAtMs).toBe(Infinity);
    choose(5);
    expect([turn(), leader.replication.deadlineMs]).toEqual([{}, 105]);
    s.state.nowMs = 105;
    expect([turn(), leader.replication.deadlineMs]).toEqual([{ 2: ['..5'] }, 150]);
    s.state.nowMs = 150;
    expect(turn()).toEqual({ 3: ['4,5..5'] });
    expect(propose()).toEqual({ 2: ['6..5'] });
  });

  test('is sent what it is owed together with the current proposal', () => {
    for (const id of [3, 4]) {
      propose();
      choose(id);
    }
    s.state.nowMs = 151;
    activity.wroteAtMs = 150;
    expect(propose()).toEqual({ 2: ['5..4'], 3: ['4,5..4'] });
    expect(s.state.proposer.inflight.get(5)?.isLate).toBe(false);
  });

  test('is sent the same message as the others if it is owed nothing', () => {
    propose();
    choose(3);
    s.state.nowMs = 150;
    leader.pipeline.enqueue(unit(++seq, 'x'), seq);
    leader.pipeline.pump();
    const accepts = (s.effects().sends ?? []).filter(({ message }) => message.kind === 'Accept');
    expect(accepts.map(({ to }) => to)).toEqual([2, 3]);
    expect(accepts[0]?.message).toBe(accepts[1]?.message);
  });

  test('keeps the timer running until it has been sent everything, and no longer', () => {
    propose();
    propose();
    choose(3, 4);
    for (const peer of [2, 3]) leader.replication.acknowledged(peer, 4);
    expect(leader.replication.deadlineMs).toBe(150);
    s.state.nowMs = 150;
    turn();
    expect(leader.replication.deadlineMs).toBe(Infinity);
  });

  test('is sent to at the same times by all groups of a node', () => {
    s.state.nowMs = 137;
    propose();
    expect(s.state.proposer.trailing.dueMs).toBe(150);
    s.state.nowMs = 150;
    propose();
    expect(s.state.proposer.trailing.dueMs).toBe(200);
  });

  describe('replaces a needed voter that is silent', () => {
    /** Runs a hundred instances that each take `tookMs` to be chosen, so that the leader regards that time as usual. */
    const usually = (tookMs: number): void => {
      for (let i = 0; i < 100; i++) {
        propose();
        s.state.nowMs += tookMs;
        choose(s.state.proposer.next - 1);
      }
      s.state.nowMs = 10_000;
      propose();
      choose(s.state.proposer.next - 1);
      turn();
    };
    const undecided = (): number => s.state.learner.chosenUpTo + 1;

    test.each([
      [1, DELAY_MS],
      [8, 32],
    ])('if a quorum usually takes %i ms, after %i ms', (tookMs, waitMs) => {
      usually(tookMs);
      s.state.nowMs += 1;
      expect(propose()).toEqual({ 2: [`${undecided()}..${undecided() - 1}`] });
      expect(Math.round(leader.replication.deadlineMs)).toBe(10_001 + waitMs);
      s.state.nowMs = 10_002 + waitMs;
      expect(turn()).toEqual({ 3: [`${undecided()}..${undecided() - 1}`] });
      // Until something is chosen again, proposals go to all voters.
      expect(Object.keys(propose())).toEqual(['2', '3']);
    });
  });

  describe('is sent everything at once', () => {
    beforeEach(() => {
      propose();
      choose(3);
      propose();
    });

    test('if a full window or 256 KiB has gathered', () => {
      for (let id = 5; id <= 11; id++) {
        choose(id - 1);
        expect(propose()).toEqual({ 2: [`${id}..${id - 1}`] });
      }
      choose(11);
      expect(propose()[3]).toEqual(['4,5,6,7,8,9,10,11,12..11']);
      choose(12);
      expect(propose(1, 'x'.repeat(255 * 1024))[3]).toBeUndefined();
      choose(13);
      expect(propose(1, 'x'.repeat(1025))[3]).toEqual(['13,14..13']);
    });

    test('if it made the proposal, or waits for what is chosen', () => {
      choose(4);
      expect(propose(3)).toEqual({ 2: ['5..4'], 3: ['4,5..4'] });
      choose(5);
      expect(turn()).toEqual({ 3: ['..5'] });
      propose();
      s.state.proposer.askers.add(3);
      expect(turn()).toEqual({ 3: ['6..5'] });
    });

    test('if it asks to learn what it is owed', () => {
      choose(4);
      leader.replication.asked(3, 4);
      expect(told()).toEqual({ 3: ['4..4'] });
      leader.replication.asked(3, 4);
      leader.replication.asked(9, 4);
      expect(told()).toEqual({});
      // A learner is owed nothing, and is not told what is chosen without the values.
      s.state.configuration = configuration([member(1), member(2), member(3, 'learner')]);
      s.state.learner.chosenUpTo++;
      leader.replication.asked(3, 4);
      expect(told()).toEqual({});
    });

    test('before it is told what is chosen', () => {
      choose(4);
      leader.replication.greet(3);
      expect(told()).toEqual({ 3: ['4..4', '..4'] });
    });

    test('with a change of configuration', () => {
      const payload = encodeChange({ gid: 77, fromVersion: 1, members: [member(1), member(2)] });
      const change = unit(++seq, '', { smId: SYSTEM_SM_ID_CORE }).map((each) => ({ ...each, payload }));
      choose(4);
      leader.pipeline.enqueue(change, seq);
      expect(turn()).toEqual({ 2: ['5..4'], 3: ['4,5..4'] });
      s.state.configuration = configuration([member(1), member(2)]);
      choose(5);
      expect(deferred()).toEqual([]);
    });

    test('if the window drains for a successor, which is also told at once what is chosen', () => {
      s.state.proposer.transferTo = 3;
      expect(turn()).toEqual({ 3: ['4..3'] });
      choose(4);
      expect(turn()).toEqual({ 3: ['..4'] });
    });

    test('if it is needed because another voter has gone down', () => {
      s.state.alive.delete(2);
      leader.replication.regroup();
      expect(told()).toEqual({ 3: ['4..3'] });
      expect([deferred(), propose()]).toEqual([[], { 3: ['5..3'] }]);
    });
  });

  test('is sent nothing while it is down, and is owed nothing', () => {
    propose();
    propose();
    s.state.alive.delete(3);
    leader.replication.regroup();
    expect(told()).toEqual({});
    propose();
    s.state.nowMs = 200;
    expect([turn(), s.state.proposer.trailing.owed]).toEqual([{}, []]);
  });

  test('counts as caught up although it lacks what it is owed', () => {
    s.state.learner.chosenUpTo = 3 * tuning.windowInstances + 5;
    leader.replication.acknowledged(3, 5);
    expect(leader.replication.isCaughtUp(3)).toBe(true);
    s.state.learner.chosenUpTo++;
    expect(leader.replication.isCaughtUp(3)).toBe(false);
  });

  test('does not exist if announceDelayMs is 0', () => {
    begin(three, { announceDelayMs: 0 });
    for (const id of [3, 4]) expect(propose()).toEqual({ 2: [`${id}..2`], 3: [`${id}..2`] });
  });
});

describe('the needed voters are', () => {
  const deferredOf = (
    self: number,
    config: Configuration,
    down: readonly number[] = [],
  ): readonly number[] => {
    const { state } = step(config);
    for (const nodeId of votersOf(config)) {
      if (nodeId === self || down.includes(nodeId)) continue;
      state.alive.add(nodeId);
      state.disks.set(nodeId, disk(nodeId));
    }
    new Thrifty(state, options({ self: { ...speaker(self), boot: 1 }, tuning })).regroup();
    return state.proposer.trailing.voters;
  };

  test.each<[string, number, Configuration, number[], number[]]>([
    ["those whose ids follow the leader's", 1, five, [], [4, 5]],
    ['those whose ids follow the id of another leader', 2, five, [], [1, 5]],
    ['the lowest ids again after the highest', 4, five, [], [2, 3]],
    ['only voters that are up', 1, five, [3], [5]],
    ['all live voters if they are just a quorum', 1, five, [2, 3], []],
    ['all live voters if they are no quorum', 1, five, [2, 3, 4], []],
    [
      'enough for a quorum of both sides',
      1,
      configuration(
        [1, 2, 3].map((id) => member(id)),
        [1, 4, 5].map((id) => member(id)),
      ),
      [],
      [3, 5],
    ],
    [
      'only voters with their bound disks',
      1,
      configuration([member(1), member(2, 'voter', disk(9)), member(3)]),
      [],
      [2],
    ],
    ['all voters when the group is bootstrapped', 1, initialConfiguration(three.members), [], []],
  ])('%s', (_sentence, self, config, down, expected) => {
    expect(deferredOf(self, config, down)).toEqual(expected);
  });

  test('a quorum with the leader if there is one, and none of them is superfluous', () => {
    const ids = fc.uniqueArray(fc.integer({ min: 2, max: 8 }), { maxLength: 6 });
    fc.assert(
      fc.property(ids, fc.option(ids), ids, (side, old, down) => {
        const [members, outgoing] = [side, old ?? []].map((each) => [1, ...each].map((id) => member(id)));
        const config = configuration(members ?? [], old === null ? undefined : outgoing);
        const live = votersOf(config).filter((nodeId) => !down.includes(nodeId));
        const late = deferredOf(1, config, down);
        const isQuorum = (votes: readonly number[]): boolean => quorumSystem(config).isQuorum(new Set(votes));
        const needed = live.filter((nodeId) => !late.includes(nodeId));
        const without = (nodeId: number): number[] => needed.filter((each) => each !== nodeId);
        const spare = needed.filter((nodeId) => nodeId !== 1 && isQuorum(without(nodeId)));
        expect([isQuorum(needed), spare]).toEqual([isQuorum(live), []]);
        expect(late.length === 0 || isQuorum(live)).toBe(true);
      }),
    );
  });
});

describe('two voters change places', () => {
  /** Proposes one instance, which the voters accept in this order. */
  const decide = (...order: readonly number[]): void => {
    propose();
    const instanceId = s.state.proposer.next - 1;
    for (const voter of order) leader.vote(voter, instanceId);
    leader.conclude();
    told();
  };
  const atOnce = (...order: readonly number[]): void => {
    s.state.nowMs += PERIOD_MS;
    decide(...order);
  };
  const times = (count: number, act: () => void): void => {
    for (let i = 0; i < count; i++) act();
  };

  test('when the deferred one was quicker sixteen times, and the needed one never in between', () => {
    times(15, () => atOnce(3, 1, 2));
    atOnce(2, 1, 3);
    times(15, () => atOnce(3, 1, 2));
    expect(deferred()).toEqual([3]);
    atOnce(3, 1, 2);
    expect(deferred()).toEqual([2]);
    times(15, () => atOnce(2, 1, 3));
    expect(deferred()).toEqual([2]);
  });

  test('after four times if the deferred one was sent the instances later', () => {
    atOnce(2, 1);
    times(3, () => decide(3, 1));
    expect(deferred()).toEqual([3]);
    decide(3, 1);
    expect(deferred()).toEqual([2]);
  });

  test('and the newly needed one is sent everything that it is owed', () => {
    atOnce(2, 1);
    propose();
    const { next } = s.state.proposer;
    times(4, () => leader.vote(3, next - 1));
    expect([told(), deferred()]).toEqual([{ 3: [`${next - 1}..${next - 2}`] }, [2]]);
  });

  test("but not because the leader's own disk is slow", () => {
    times(40, () => atOnce(2, 3, 1));
    times(40, () => atOnce(1, 2, 3));
    expect(deferred()).toEqual([3]);
  });

  test('and a needed one that was only first because it was sent the instance earlier does not prevent it', () => {
    times(15, () => atOnce(3, 1, 2));
    decide(2, 1);
    atOnce(3, 1, 2);
    expect(deferred()).toEqual([2]);
  });

  test('until another reign begins', () => {
    times(16, () => atOnce(3, 1, 2));
    s.state.proposer.reign = 5;
    leader.pipeline.lead();
    expect(deferred()).toEqual([2]);
    s.state.proposer.reign = 0;
    leader.pipeline.lead();
    expect(deferred()).toEqual([3]);
  });

  test('and with several needed ones, the slowest is replaced', () => {
    begin(five);
    expect(deferred()).toEqual([4, 5]);
    times(8, () => atOnce(3, 5, 4, 1, 2));
    expect(deferred()).toEqual([2, 5]);
  });
});
