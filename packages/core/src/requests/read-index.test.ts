import { beforeEach, describe, expect, test } from '@jest/globals';
import { configuration, disk, member, sends, speaker, step, tuning, type Step } from '../../test/step.ts';
import type { MessageMap } from '../protocol/messages.ts';
import { ReadIndexer } from './read-index.ts';
import { Relay } from './relay.ts';

const ballot = 65_537;
let s: Step;
let readIndexer: ReadIndexer;
let round: number;

beforeEach(() => {
  s = step();
  for (const peer of [2, 3]) s.state.alive.add(peer);
  Object.assign(s.state.proposer, { role: 'leader', ballot, next: 2 });
  readIndexer = new ReadIndexer(s.state, s.out, { ...speaker(1), boot: 4 }, tuning, new Relay(s.state));
});

const start = (): number => {
  const readId = readIndexer.read();
  readIndexer.pump(true);
  round = s.state.reader.round?.round ?? 0;
  return readId;
};
const confirm = (
  from: ReturnType<typeof speaker>,
  more: Partial<MessageMap['ConfirmLeaderReply']> = {},
): boolean =>
  readIndexer.confirmLeaderReply(from, { ballot, proposer: disk(1), round, promised: ballot, ...more });

describe('at the leader', () => {
  test('a round asks the other voters, and ends with a quorum that includes the own vote', () => {
    const readId = start();
    expect(sends(s.effects())).toEqual(
      [2, 3].map((to) => ({ to, after: 0, kind: 'ConfirmLeader', ballot, round })),
    );
    s.state.learner.chosenUpTo = 9;
    confirm(speaker(3));
    expect(s.effects()).toEqual({ reads: [{ readId, instanceId: 1 }] });
  });

  test.each([
    ['of another round', speaker(3), { round: 0 }],
    ['at another ballot', speaker(3), { ballot: 1 }],
    ['to another disk', speaker(3), { proposer: disk(9) }],
    ['of a node that is no voter', speaker(4), {}],
    ['of another disk', { nodeId: 3, storageId: disk(9) }, {}],
    ['that names a higher promise', speaker(3), { promised: 131_075 }],
  ])('an answer %s does not count', (_what, from, more) => {
    start();
    s.effects();
    const isOutbid = confirm(from, more);
    expect([s.effects(), isOutbid]).toEqual([{}, 'promised' in more]);
  });

  test('nothing begins before the leader is ready', () => {
    readIndexer.read();
    readIndexer.pump(false);
    expect(s.effects()).toEqual({});
  });

  test('a read that arrives during a round waits for the next one', () => {
    const first = start();
    const second = readIndexer.read();
    readIndexer.pump(true);
    s.effects();
    s.state.learner.chosenUpTo = 5;
    confirm(speaker(2));
    expect(s.effects()).toEqual({ reads: [{ readId: first, instanceId: 1 }] });
    readIndexer.pump(true);
    s.effects();
    round = s.state.reader.round?.round ?? 0;
    confirm(speaker(2));
    expect(s.effects()).toEqual({ reads: [{ readId: second, instanceId: 5 }] });
  });

  test('a quorum of a proposed configuration must confirm as well', () => {
    s.state.proposer.proposed = configuration([member(1), member(4), member(5)]);
    start();
    confirm(speaker(2));
    expect(s.effects().reads).toBeUndefined();
    confirm(speaker(4));
    expect(s.effects().reads).toHaveLength(1);
  });

  test('a change of configuration restarts the round', () => {
    start();
    s.effects();
    const old = round;
    readIndexer.configurationChanged();
    s.state.configuration = configuration([member(1), member(4), member(5)]);
    confirm(speaker(4));
    readIndexer.pump(true);
    expect(s.state.reader.round?.round).not.toBe(old);
    confirm(speaker(4), { round: old });
    expect(s.effects().reads).toBeUndefined();
  });

  test('other nodes share the round, and are told if this node stops leading', () => {
    readIndexer.askForReadIndex(speaker(3), { boot: 1, requestId: 8 });
    readIndexer.askForReadIndex(speaker(3), { boot: 1, requestId: 9 });
    readIndexer.pump(true);
    round = s.state.reader.round?.round ?? 0;
    s.effects();
    confirm(speaker(2));
    expect(sends(s.effects())).toEqual([
      { to: 3, after: 0, kind: 'ReadIndex', boot: 1, requestId: 9, instanceId: 1 },
    ]);
    readIndexer.askForReadIndex(speaker(2), { boot: 1, requestId: 5 });
    readIndexer.steppedDown();
    expect(sends(s.effects())).toEqual([
      { to: 2, after: 0, kind: 'ReadIndex', boot: 1, requestId: 5, instanceId: 0 },
    ]);
  });

  test('own reads keep waiting when this node stops leading', () => {
    const readId = start();
    readIndexer.steppedDown();
    expect([s.state.reader.waiting, s.state.reader.round]).toEqual([[readId], undefined]);
  });

  test('the round is repeated if voters do not answer', () => {
    start();
    confirm(speaker(4));
    s.effects();
    s.state.nowMs = readIndexer.deadlineMs;
    readIndexer.tick();
    expect(sends(s.effects())).toMatchObject([
      { to: 2, round },
      { to: 3, round },
    ]);
  });
});

describe('the promise in a request', () => {
  const five = configuration([1, 2, 3, 4, 5].map((nodeId) => member(nodeId)));
  const index = { after: 0, kind: 'ReadIndex', boot: 1, requestId: 8, instanceId: 1 };
  const askedBy = (
    from: ReturnType<typeof speaker>,
    more: Partial<MessageMap['AskForReadIndex']> = {},
  ): unknown[] => {
    readIndexer.askForReadIndex(from, { boot: 1, requestId: 8, promised: ballot, ...more });
    readIndexer.pump(true);
    round = s.state.reader.round?.round ?? 0;
    return sends(s.effects());
  };
  const aRound = [2, 3].map((to) => ({ to, kind: 'ConfirmLeader' }));

  test.each([ballot, ballot - 1])('of %d makes a quorum with the leader of three', (promised) => {
    expect(askedBy(speaker(3), { promised })).toEqual([{ to: 3, ...index }]);
    expect(readIndexer.deadlineMs).toBe(Infinity);
  });

  test('is that of the relay, if the request has an origin', () => {
    expect(askedBy(speaker(3), { origin: 4 })).toEqual([{ to: 3, ...index, origin: 4 }]);
  });

  test.each([
    ['is higher', speaker(3), { promised: 131_075 }],
    ['is missing, as from a replica that is joining', speaker(3), { promised: undefined }],
    ['comes from a node that is no voter', speaker(4), {}],
    ['comes from a node that is no voter, and relays for one', speaker(4), { origin: 3 }],
    ['comes from another disk', { nodeId: 3, storageId: disk(9) }, {}],
  ])('saves no round if it %s', (_what, from, more) => {
    expect(askedBy(from, more)).toMatchObject(aRound);
  });

  test('does not count before the leader is ready', () => {
    readIndexer.askForReadIndex(speaker(3), { boot: 1, requestId: 8, promised: ballot });
    readIndexer.pump(false);
    expect(s.effects()).toEqual({});
  });

  test('must make a quorum on both sides of a joint configuration', () => {
    s.state.configuration = configuration(
      [member(1), member(2), member(4)],
      [member(1), member(2), member(3)],
    );
    expect(askedBy(speaker(2))).toEqual([{ to: 2, ...index }]);
    expect(askedBy(speaker(3))).toMatchObject(aRound);
  });

  test('of a disk counts only in a configuration that binds it', () => {
    s.state.proposer.proposed = configuration([member(1), member(2), member(3, 'voter', disk(9))]);
    const fresh = { nodeId: 3, storageId: disk(9) };
    expect(askedBy(fresh)).toMatchObject(aRound);
    confirm(fresh);
    expect(s.effects()).toEqual({});
    confirm(speaker(2));
    expect(sends(s.effects())).toEqual([{ to: 3, ...index }]);
  });

  test('confirms no other read, and does not wait for the round of one', () => {
    const readId = start();
    s.effects();
    s.state.learner.chosenUpTo = 5;
    expect(askedBy(speaker(3))).toEqual([{ to: 3, ...index, instanceId: 5 }]);
    expect(s.state.reader.round?.local).toEqual([readId]);
  });

  test('saves one answer of a round among five, for its own request alone', () => {
    s.state.configuration = five;
    const readId = readIndexer.read();
    askedBy(speaker(3));
    confirm(speaker(2));
    const effects = s.effects();
    expect([sends(effects), effects.reads]).toEqual([[{ to: 3, ...index }], undefined]);
    confirm(speaker(4));
    expect(s.effects()).toEqual({ reads: [{ readId, instanceId: 1 }] });
  });

  test('ends a round that nothing else waits for', () => {
    s.state.configuration = five;
    askedBy(speaker(3));
    confirm(speaker(3));
    expect(s.effects()).toEqual({});
    confirm(speaker(2));
    expect([sends(s.effects()), readIndexer.deadlineMs]).toEqual([[{ to: 3, ...index }], Infinity]);
  });
});

describe('at another node', () => {
  const ask = (): { readId: number; requestId: number } => {
    const readId = readIndexer.read();
    readIndexer.pump(false);
    return { readId, requestId: s.state.reader.ask?.requestId ?? 0 };
  };

  const answer = ({ requestId }: { requestId: number }, instanceId: number): string =>
    readIndexer.readIndex(speaker(2), { boot: 4, requestId, instanceId });

  beforeEach(() => {
    s.state.proposer.role = 'follower';
    Object.assign(s.state.leader, { nodeId: 2, ballot, chosenUpTo: 0 });
  });

  test('a later read asks at once, and is not served by the answer to an earlier request', () => {
    const [first, second] = [ask(), ask()];
    expect(sends(s.effects())).toEqual(
      [first, second].map(({ requestId }) => ({
        to: 2,
        after: 0,
        kind: 'AskForReadIndex',
        boot: 4,
        requestId,
      })),
    );
    expect(answer(first, 7)).toBe('taken');
    expect(s.effects()).toEqual({ reads: [{ readId: first.readId, instanceId: 7 }] });
    answer(first, 7);
    expect(s.effects()).toEqual({});
    answer(second, 8);
    expect(s.effects()).toEqual({ reads: [{ readId: second.readId, instanceId: 8 }] });
    expect(readIndexer.deadlineMs).toBe(Infinity);
  });

  test('a request has the promise of the moment at which it is sent, repeated or relayed', () => {
    s.state.acceptor.promised = ballot;
    ask();
    s.state.acceptor.promised = 131_075;
    s.state.nowMs = readIndexer.deadlineMs;
    readIndexer.tick();
    readIndexer.askForReadIndex(speaker(3), { boot: 1, requestId: 9, promised: ballot });
    expect(sends(s.effects())).toMatchObject([
      { promised: ballot },
      { promised: 131_075 },
      { promised: 131_075, origin: 3 },
    ]);
  });

  test('a replica that is joining names no promise', () => {
    s.state.acceptor.promised = ballot;
    s.state.joinsAt = { gid: 77, version: 5 };
    const { requestId } = ask();
    expect(sends(s.effects())).toEqual([{ to: 2, after: 0, kind: 'AskForReadIndex', boot: 4, requestId }]);
  });

  test('an answer also serves the reads of earlier requests', () => {
    const [first, second] = [ask(), ask(), ask()];
    s.effects();
    answer(second, 8);
    expect(s.effects()).toEqual({ reads: [first, second].map(({ readId }) => ({ readId, instanceId: 8 })) });
  });

  test('the refusal of a request that was withdrawn is ignored', () => {
    const old = ask();
    readIndexer.leaderChanged();
    ask();
    expect([answer(old, 0), s.state.reader.waiting]).toEqual(['taken', []]);
  });

  test('reads that were cancelled are forgotten, although the leader never answers', () => {
    const [first, second] = [ask(), ask()];
    readIndexer.cancel(first.readId);
    expect(s.state.reader.ask?.local).toEqual([second.readId]);
    readIndexer.cancel(second.readId);
    expect(s.state.reader.ask).toBeUndefined();
  });

  test.each([
    ['of another boot', { boot: 3 }],
    ['to another request', { requestId: 0 }],
    ['to a request that was never sent', { requestId: 2 ** 40 }],
  ])('an answer %s is ignored', (_what, more) => {
    const { requestId } = ask();
    s.effects();
    readIndexer.readIndex(speaker(2), { boot: 4, requestId, instanceId: 7, ...more });
    expect(s.effects()).toEqual({});
  });

  test('a read keeps waiting after a refusal or a change of leader', () => {
    const { readId, requestId } = ask();
    expect(readIndexer.readIndex(speaker(2), { boot: 4, requestId, instanceId: 0 })).toBe('not-leader');
    expect(s.state.reader.waiting).toEqual([readId]);
    readIndexer.pump(false);
    readIndexer.leaderChanged();
    expect(s.state.reader.waiting).toEqual([readId]);
  });

  test('after silence the request is repeated, and a late answer counts for the reads that were before it', () => {
    const { readId, requestId } = ask();
    s.effects();
    const later = readIndexer.read();
    s.state.nowMs = readIndexer.deadlineMs;
    readIndexer.tick();
    expect(sends(s.effects())).toEqual([{ to: 2, after: 0, kind: 'AskForReadIndex', boot: 4, requestId }]);
    readIndexer.readIndex(speaker(2), { boot: 4, requestId, instanceId: 7 });
    expect(s.effects()).toEqual({ reads: [{ readId, instanceId: 7 }] });
    expect(s.state.reader.waiting).toEqual([later]);
  });

  test('without a leader nothing is asked, and requests of other nodes are refused', () => {
    Object.assign(s.state.leader, { nodeId: 0, ballot, chosenUpTo: 0 });
    ask();
    readIndexer.askForReadIndex(speaker(3), { boot: 1, requestId: 9 });
    expect(sends(s.effects())).toEqual([
      { to: 3, after: 0, kind: 'ReadIndex', boot: 1, requestId: 9, instanceId: 0 },
    ]);
  });
});
