import { beforeEach, describe, expect, test } from '@jest/globals';
import { sends, speaker, step, tuning, type Step } from '../../test/step.ts';
import { ReadIndexer } from './read-index.ts';
import { Relay } from './relay.ts';

let s: Step;
let relay: Relay;
let readIndexer: ReadIndexer;

beforeEach(() => {
  s = step();
  for (const peer of [2, 3]) s.state.alive.add(peer);
  relay = new Relay(s.state);
  readIndexer = new ReadIndexer(s.state, s.out, { ...speaker(1), boot: 4 }, tuning, relay);
});

describe('a relay', () => {
  test('is a live peer that follows a leader', () => {
    expect(relay.via).toBe(0);
    relay.heard(2, 9, 1);
    expect(relay.via).toBe(2);
    s.state.alive.delete(2);
    expect(relay.via).toBe(0);
    s.state.alive.add(2);
    expect(relay.via).toBe(2);
  });

  test.each([
    ['nobody', 0],
    ['this node', 1],
    ['itself, since it leads', 2],
  ])('is not a peer that follows %s', (_whom, followed) => {
    relay.heard(2, 9, 1);
    relay.heard(2, followed, 1);
    expect(relay.via).toBe(0);
  });

  test('is not used if there is a leader, if this node leads, or if the relay refused', () => {
    relay.heard(2, 9, 1);
    s.state.leader.nodeId = 3;
    expect(relay.via).toBe(0);
    s.state.leader.nodeId = 0;
    s.state.proposer.role = 'leader';
    expect(relay.via).toBe(0);
    s.state.proposer.role = 'follower';
    relay.forget(3);
    expect(relay.via).toBe(2);
    relay.forget(2);
    expect(relay.via).toBe(0);
  });
});

describe('a request for a read index', () => {
  test('goes to the relay while there is no leader', () => {
    readIndexer.read();
    readIndexer.pump(false);
    expect(s.effects()).toEqual({});
    relay.heard(2, 9, 1);
    readIndexer.pump(false);
    expect(sends(s.effects())).toMatchObject([{ to: 2, kind: 'AskForReadIndex', boot: 4 }]);
  });

  test('of a peer is passed on to the leader with its origin, and so is the answer', () => {
    s.state.leader.nodeId = 3;
    readIndexer.askForReadIndex(speaker(2), { boot: 7, requestId: 5 });
    const asked = { kind: 'AskForReadIndex', boot: 7, requestId: 5, origin: 2 };
    expect(sends(s.effects())).toEqual([{ to: 3, after: 0, ...asked }]);
    const answer = { boot: 7, requestId: 5, instanceId: 12, origin: 2 };
    expect(readIndexer.readIndex(speaker(3), answer)).toBe('taken');
    expect(sends(s.effects())).toEqual([{ to: 2, after: 0, kind: 'ReadIndex', ...answer }]);
  });

  test('is not relayed twice, nor back to the node that sent it', () => {
    s.state.leader.nodeId = 3;
    readIndexer.askForReadIndex(speaker(2), { boot: 7, requestId: 5, origin: 4 });
    const refused = { kind: 'ReadIndex', boot: 7, instanceId: 0 };
    expect(sends(s.effects())).toEqual([{ to: 2, after: 0, ...refused, requestId: 5, origin: 4 }]);
    readIndexer.askForReadIndex(speaker(3), { boot: 7, requestId: 6 });
    expect(sends(s.effects())).toEqual([{ to: 3, after: 0, ...refused, requestId: 6 }]);
  });

  test('does not replace that of another node behind the same relay', () => {
    s.state.proposer.role = 'leader';
    readIndexer.askForReadIndex(speaker(2), { boot: 7, requestId: 5, origin: 4 });
    readIndexer.askForReadIndex(speaker(2), { boot: 7, requestId: 6, origin: 5 });
    readIndexer.askForReadIndex(speaker(2), { boot: 7, requestId: 8, origin: 4 });
    expect(s.state.reader.waitingRemote.map(({ peer, requestId }) => [peer, requestId])).toEqual([
      [5, 6],
      [4, 8],
    ]);
    readIndexer.steppedDown();
    expect(sends(s.effects())).toMatchObject([
      { to: 2, kind: 'ReadIndex', requestId: 6, instanceId: 0, origin: 5 },
      { to: 2, kind: 'ReadIndex', requestId: 8, instanceId: 0, origin: 4 },
    ]);
  });
});
