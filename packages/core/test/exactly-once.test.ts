/** The proposals of each node are executed exactly once, in the order in which they were made. */

import { describe, expect, test } from '@jest/globals';
import {
  between,
  isKind,
  kindsOnWire,
  Lab,
  labTuning,
  memberAt,
  messageOf,
  pass,
  reconfigure,
  view,
} from './support.ts';

describe('exactly once', () => {
  test('if the previous leader had already chosen the proposal', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'x');
    // Nodes 1 and 2 choose the proposal. Node 3 does not hear of it and hands the proposal to the next leader as well.
    lab.run((letter) => letter.to !== 3);
    expect(lab.texts(1)).toEqual(['x']);
    lab.crash(1);
    lab.wire = [];
    lab.campaign(2);
    pass(lab);
    lab.propose(3, 'y');
    pass(lab);
    expect(lab.texts(2)).toEqual(['x', 'y']);
    expect(lab.texts(3)).toEqual(['x', 'y']);
    expect(view(lab, 3).pending).toBe(0);
  });

  test('if the proposal is forwarded several times', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'x');
    const forwarded = lab.find('SendNewValue', 3, 1);
    lab.give(forwarded);
    lab.give(forwarded);
    pass(lab);
    lab.give(forwarded);
    pass(lab);
    expect(lab.texts(2)).toEqual(['x']);
  });

  test('if the proposal is lost and handed over again', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'x');
    lab.drop(isKind('SendNewValue'));
    pass(lab);
    expect(lab.texts(3)).toEqual(['x']);
  });

  test('a proposal that was given up before it was sent is never proposed', () => {
    const lab = new Lab();
    lab.connectAll();
    const seq = lab.propose(3, 'x');
    let fate = '';
    lab.input(3, (replica) => {
      fate = replica.giveUp(seq);
    });
    lab.elect(1);
    lab.propose(3, 'y');
    pass(lab);
    expect([fate, lab.texts(1)]).toEqual(['never-sent', ['y']]);
  });

  test('a proposal that was given up after it was sent may be executed, and delays no other', () => {
    const lab = new Lab();
    lab.elect(1);
    const seq = lab.propose(3, 'x');
    lab.drop(isKind('SendNewValue'));
    let fate = '';
    lab.input(3, (replica) => {
      fate = replica.giveUp(seq);
    });
    lab.propose(3, 'y');
    pass(lab);
    expect([fate, lab.texts(1)]).toEqual(['sent', ['y']]);
  });

  test('proposals from before a restart do not delay new ones', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'old');
    const late = lab.find('SendNewValue', 3, 1);
    lab.drop((letter) => letter === late);
    lab.crash(3);
    lab.restart(3);
    lab.connectAll();
    lab.propose(3, 'new');
    pass(lab);
    lab.give(late);
    pass(lab);
    lab.propose(3, 'newer');
    pass(lab);
    expect(lab.texts(2)).toEqual(['new', 'newer']);
  });
});

describe('first in, first out', () => {
  test('a lost burst is repeated in pieces, and the leader proposes the first before the others arrive', () => {
    const lab = new Lab({ tuning: { pageBytes: 1 << 20 } });
    lab.elect(1);
    const texts = Array.from({ length: 150 }, (_, at) => `${at}`);
    lab.input(3, (replica) => {
      for (const text of texts) replica.propose([{ smId: 1, payload: Buffer.from(text) }]);
    });
    expect(lab.wire.filter(isKind('SendNewValue'))).toHaveLength(1);
    lab.drop(isKind('SendNewValue'));
    lab.nowMs += 10 * labTuning.retryMinMs;
    lab.tick(3);
    const pieces = lab.wire.filter(isKind('SendNewValue'));
    expect(pieces).toHaveLength(3);
    lab.run((letter) => !pieces.slice(1).includes(letter));
    expect(lab.texts(1)).toEqual(texts.slice(0, 64));
    for (const piece of pieces.slice(1)) lab.deliver(piece);
    pass(lab);
    expect(lab.texts(3)).toEqual(texts);
  });

  test('a proposal does not overtake an earlier one that was lost', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'a');
    lab.drop(isKind('SendNewValue'));
    lab.propose(3, 'b');
    lab.deliver(lab.find('SendNewValue', 3, 1));
    expect(messageOf(lab, 'SendNewValueReply', 1, 3)).toMatchObject({ verdict: 'gap', expected: 1 });
    lab.run();
    expect(lab.texts(3)).toEqual(['a', 'b']);
  });

  test('nor an earlier one that was lost with a leader', () => {
    const lab = new Lab({ tuning: { batchCount: 1 } });
    lab.elect(1);
    lab.propose(3, 'a');
    lab.run(isKind('SendNewValue'));
    lab.drop(isKind('Accept'));
    lab.propose(3, 'b');
    lab.run(isKind('SendNewValue'));
    // The leader dies. Of the other nodes, one has accepted b, and none has accepted a.
    lab.run((letter) => letter.message.kind === 'Accept' && letter.to === 2);
    lab.crash(1);
    lab.wire = [];
    lab.campaign(2);
    pass(lab);
    expect(lab.texts(3)).toEqual(['a', 'b']);
    const early = lab.node(3).executed.filter(({ text }) => text === 'b');
    expect(early).toHaveLength(1);
  });

  test('proposals that share an instance stay together', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.proposeAll(2, ['a', 'b', 'c']);
    pass(lab);
    expect(new Set(lab.node(3).executed.map(({ instanceId }) => instanceId)).size).toBe(1);
    expect(lab.texts(3)).toEqual(['a', 'b', 'c']);
  });

  test("proposals are sent again later if the leader's queue is full", () => {
    const lab = new Lab({ tuning: { queueBytes: 10, windowInstances: 1, batchCount: 1 } });
    lab.elect(1);
    for (let i = 0; i < 6; i++) lab.propose(3, `v${i}`);
    lab.run(isKind('SendNewValue'));
    expect(kindsOnWire(lab)).toContain('1>3 SendNewValueReply');
    pass(lab, 10);
    expect(lab.texts(3)).toEqual(['v0', 'v1', 'v2', 'v3', 'v4', 'v5']);
  });
});

describe('a disk that is not bound', () => {
  test('proposes nothing before it is bound, and then everything', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.crash(3);
    lab.wipe(3);
    lab.restart(3);
    lab.connectAll();
    pass(lab);
    lab.propose(3, 'a');
    lab.propose(3, 'b');
    pass(lab);
    expect([lab.texts(1), view(lab, 3).pending]).toEqual([[], 2]);
    reconfigure(
      lab,
      1,
      [1, 2, 3].map((nodeId) => memberAt(lab, nodeId)),
    );
    pass(lab);
    expect(lab.texts(1)).toEqual(['a', 'b']);
  });
});

describe('forwarding', () => {
  test('of proposals that another node made is refused', () => {
    const lab = new Lab();
    lab.elect(1);
    lab.propose(3, 'x');
    const letter = lab.find('SendNewValue', 3, 1);
    lab.wire = [];
    lab.give({ ...letter, from: { nodeId: 2, storageId: lab.node(2).storageId } });
    pass(lab, 1, between(1, 2));
    expect(lab.texts(1)).toEqual([]);
  });

  test('fills the window, but not more', () => {
    const lab = new Lab({ tuning: { batchCount: 1 } });
    lab.elect(1);
    for (let i = 0; i < 20; i++) lab.propose(1, `v${i}`);
    expect(lab.node(1).replica.state.proposer.inflight.size).toBe(labTuning.windowInstances);
    pass(lab);
    expect(lab.texts(1)).toHaveLength(20);
  });
});
