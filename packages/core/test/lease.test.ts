/**
 * The rules of leases (docs/internals/protocol.md, "Leases"), with a table of support that the tests change directly.
 */

import { beforeEach, describe, expect, test } from '@jest/globals';
import { SYSTEM_SM_ID } from '@gaios/sm-base';
import {
  encodeChange,
  makeBallot,
  type HeldSupport,
  type LeaseOptions,
  type SupportTable,
} from '@gaios/core';
import {
  between,
  isKind,
  kindsOnWire,
  labTuning,
  Lab,
  memberAt,
  must,
  pass,
  reconfigure,
  say,
  view,
  type Letter,
} from './support.ts';

const D = 1000;

/** Which node supports which, and at which epoch. Both sides always see the same. */
class Table {
  readonly lab: () => Lab;
  /** `2>1`: node 2 supports node 1. */
  readonly epochs = new Map<string, number>();
  readonly until = new Map<string, number>();
  readonly restartUntilMs = new Map<number, number>();
  readonly options = new Map<number, LeaseOptions>();

  constructor(lab: () => Lab) {
    this.lab = lab;
  }

  grant(from: number, to: number, epoch: number, untilMs = Infinity): void {
    this.epochs.set(`${from}>${to}`, epoch);
    this.until.set(`${from}>${to}`, untilMs);
  }

  of(nodeId: number): LeaseOptions {
    const held = (peer: number): HeldSupport | undefined => {
      const epoch = this.epochs.get(`${peer}>${nodeId}`) ?? 0;
      if (epoch === 0) return undefined;
      const { storageId, boot } = this.lab().node(peer);
      return { storageId, boot, epoch, sentMs: 0, untilMs: must(this.until.get(`${peer}>${nodeId}`)) };
    };
    const support: SupportTable = {
      durationMs: D,
      granted: (peer) => this.epochs.get(`${nodeId}>${peer.nodeId}`) ?? 0,
      held,
      restartUntilMs: this.restartUntilMs.get(nodeId) ?? 0,
    };
    const options = { support, reads: true, capMs: Infinity };
    this.options.set(nodeId, options);
    return options;
  }
}

let lab: Lab;
let table: Table;

const held = (nodeId: number): boolean => lab.node(nodeId).replica.holdsLease(lab.nowMs);
const fortified = (nodeId: number): number => lab.node(nodeId).replica.state.lease.fortified?.ballot ?? 0;
const prepare = (from: number, to: number, round = 9): void => {
  const { chosenUpTo } = view(lab, to);
  say(lab, from, to, { kind: 'Prepare', ballot: makeBallot(round, from), from: chosenUpTo + 1 });
};

beforeEach(() => {
  table = new Table(() => lab);
  for (const from of [1, 2, 3, 4])
    for (const to of [1, 2, 3, 4]) if (from !== to) table.grant(from, to, 10 * from + to);
  lab = new Lab({ spares: [4], lease: (nodeId) => table.of(nodeId) });
  lab.elect(1);
});

describe('a voter', () => {
  test('that has fortified the leader refuses others, and tells the leader about it', () => {
    expect(fortified(2)).toBe(view(lab, 2).ballot);
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'refused' });
    lab.deliver(lab.find('RefusedFor', 2, 1));
    expect(kindsOnWire(lab)).toContain('1>2 ProposerSendSuccess');
  });

  test('that has fortified the leader does not campaign', () => {
    const { promised } = view(lab, 2);
    lab.campaign(2);
    expect(kindsOnWire(lab)).toEqual(['2>1 RefusedFor']);
    lab.run();
    expect(view(lab, 2)).toMatchObject({ role: 'follower', promised });
  });

  test('is free when the epoch has changed', () => {
    table.grant(2, 1, 99);
    expect(held(1)).toBe(true);
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'promised' });
  });

  test('does not fortify a candidate', () => {
    lab = new Lab({ lease: (nodeId) => table.of(nodeId) });
    lab.elect(1);
    table.grant(2, 3, 0);
    lab.crash(1);
    for (const id of [2, 3]) table.grant(id, 1, 0);
    lab.campaign(3);
    lab.run(isKind('PrepareDryRun', 'PrepareDryRunReply', 'Prepare'));
    expect(fortified(2)).toBeLessThan(view(lab, 2).promised);
  });

  test('stays bound if another disk of the leader releases the ballot', () => {
    const { ballot, historyId } = view(lab, 2);
    const other = { nodeId: 1, storageId: 'f'.repeat(32) };
    lab.input(2, (replica) => replica.receive(other, { kind: 'Release', ballot }, historyId));
    expect([fortified(2), lab.node(2).replica.state.lease.released]).toEqual([ballot, 0]);
  });

  test('is free when the leader has released its ballot', () => {
    const { ballot } = view(lab, 2);
    say(lab, 1, 2, { kind: 'Release', ballot: makeBallot(0.5, 1) });
    say(lab, 1, 2, { kind: 'Release', ballot: ballot - 65_536 > 0 ? ballot - 65_536 : ballot });
    say(lab, 1, 2, { kind: 'Release', ballot });
    expect(fortified(2)).toBe(0);
    // A late message with the released ballot does not bind the voter again.
    const { chosenUpTo, checksum } = view(lab, 1);
    say(lab, 1, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo, checksum });
    expect(fortified(2)).toBe(0);
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'promised' });
  });

  test('only learns from another leader what is chosen, and asks its own leader whether it still leads', () => {
    const { ballot: own, promised } = view(lab, 2);
    const ballot = makeBallot(9, 3);
    const { chosenUpTo, checksum } = view(lab, 2);
    const entries = [{ instanceId: chosenUpTo + 1, value: new Uint8Array(0) }];
    say(lab, 3, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo: chosenUpTo + 1, checksum });
    say(lab, 3, 2, { kind: 'Accept', ballot, entries, chosenUpTo, checksum });
    expect(view(lab, 2)).toMatchObject({ promised, leader: 1 });
    expect(fortified(2)).toBe(own);
    expect(kindsOnWire(lab)).toEqual(['2>1 RefusedFor', '2>3 AskForLearn', '2>1 RefusedFor']);
  });

  test('refuses a leader with a lower ballot without asking anybody', () => {
    lab.input(1, (replica) => replica.resign('test'));
    lab.run();
    lab.elect(1);
    const { chosenUpTo, checksum, promised } = view(lab, 2);
    expect(fortified(2)).toBe(promised);
    const entries = [{ instanceId: chosenUpTo + 1, value: new Uint8Array(0) }];
    say(lab, 3, 2, { kind: 'Accept', ballot: makeBallot(1, 3), entries, chosenUpTo, checksum });
    expect(kindsOnWire(lab)).toEqual(['2>3 AcceptReply']);
    expect(lab.find('AcceptReply', 2, 3).message).toMatchObject({ verdict: 'refused', promised });
  });

  test('asks the other leader whether it still leads as soon as it is free', () => {
    const ballot = makeBallot(9, 3);
    const { chosenUpTo, checksum } = view(lab, 2);
    say(lab, 3, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo, checksum });
    lab.wire = [];
    say(lab, 1, 2, { kind: 'Release', ballot: view(lab, 2).ballot });
    expect(lab.find('RefusedFor', 2, 3).message).toMatchObject({ ballot });
    say(lab, 3, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo, checksum });
    expect(view(lab, 2)).toMatchObject({ promised: ballot, leader: 3 });
    expect(fortified(2)).toBe(ballot);
  });

  test('also asks it when its own leader is down', () => {
    const ballot = makeBallot(9, 3);
    const { chosenUpTo, checksum } = view(lab, 2);
    say(lab, 3, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo, checksum });
    lab.wire = [];
    table.grant(2, 1, 0);
    lab.peerDown(2, 1);
    expect(lab.find('RefusedFor', 2, 3).message).toMatchObject({ ballot });
  });

  test('stays bound if a configuration change raises its promise', () => {
    const { ballot: own } = view(lab, 2);
    lab.node(2).replica.state.acceptor.promised = makeBallot(9, 3);
    prepare(3, 2, 10);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'refused' });
    expect(fortified(2)).toBe(own);
  });
});

describe('after a restart', () => {
  beforeEach(() => {
    table.restartUntilMs.set(2, lab.nowMs + D);
    lab.crash(2);
    lab.restart(2);
  });

  test('a node is bound to the owner of its promise until the wait is over', () => {
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'refused' });
    prepare(1, 2);
    expect(lab.find('PrepareReply', 2, 1).message).toMatchObject({ verdict: 'promised' });
    lab.wire = [];
    lab.nowMs += D;
    prepare(3, 2, 10);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'promised' });
  });

  test('the owner of the promise can release it', () => {
    say(lab, 1, 2, { kind: 'Release', ballot: view(lab, 2).promised });
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'promised' });
  });

  test('a node whose promise was raised by a configuration change refuses everybody', () => {
    const ballot = makeBallot(9, 3);
    lab.crash(2);
    const { meta } = lab.node(2).disk;
    lab.node(2).disk.meta = { ...must(meta), promised: ballot, promisedTo: '' };
    lab.restart(2);
    say(lab, 3, 2, { kind: 'Release', ballot });
    const { checksum } = view(lab, 2);
    lab.wire = [];
    // Node 2 does not follow the sender. It asks nobody, since it does not know whom it is bound to.
    say(lab, 3, 2, { kind: 'ProposerSendSuccess', ballot, chosenUpTo: 1, checksum });
    expect([kindsOnWire(lab), view(lab, 2).leader]).toEqual([[], 0]);
    for (const candidate of [1, 3]) {
      prepare(candidate, 2, 10);
      expect(lab.find('PrepareReply', 2, candidate).message).toMatchObject({ verdict: 'refused' });
    }
    lab.wire = [];
    lab.nowMs += D;
    prepare(1, 2, 10);
    expect(lab.find('PrepareReply', 2, 1).message).toMatchObject({ verdict: 'promised' });
  });

  test('a ReleasedTo for another ballot frees nobody', () => {
    say(lab, 3, 2, { kind: 'ReleasedTo', ballot: makeBallot(7, 1) });
    prepare(3, 2);
    expect(lab.find('PrepareReply', 2, 3).message).toMatchObject({ verdict: 'refused' });
  });

  test('a node that owns its promise itself is bound to nobody', () => {
    table.restartUntilMs.set(1, lab.nowMs + D);
    lab.crash(1);
    lab.restart(1);
    prepare(3, 1);
    expect(lab.find('PrepareReply', 1, 3).message).toMatchObject({ verdict: 'promised' });
  });
});

describe('a lease', () => {
  test('is held with a quorum of current and unexpired fortifications', () => {
    expect(held(1)).toBe(true);
    table.grant(3, 1, 31, lab.nowMs);
    expect(held(1)).toBe(true);
    table.grant(2, 1, 21, lab.nowMs + 5);
    expect(held(1)).toBe(true);
    expect(lab.node(1).replica.holdsLease(lab.nowMs + 5)).toBe(false);
    expect([held(2), held(3)]).toEqual([false, false]);
  });

  test('counts only the current epoch of the current boot', () => {
    table.grant(3, 1, 0);
    table.grant(2, 1, 22);
    expect(held(1)).toBe(false);
    lab.input(1, (replica) => replica.supportChanged(2));
    lab.run();
    expect(held(1)).toBe(true);
    lab.node(2).boot++;
    expect(held(1)).toBe(false);
  });

  test('can be shortened by the cap, but not lengthened', () => {
    must(table.options.get(1)).capMs = lab.nowMs;
    expect(held(1)).toBe(false);
    must(table.options.get(1)).capMs = lab.nowMs + 1;
    expect(held(1)).toBe(true);
    for (const id of [2, 3]) table.grant(id, 1, 10 * id + 1, lab.nowMs);
    expect(held(1)).toBe(false);
  });

  test('needs a quorum of a proposed configuration as well', () => {
    lab.peerUp(1, 4);
    // Only node 2 supports node 1. The two are a quorum of three, but not of four.
    table.grant(3, 1, 0);
    expect(held(1)).toBe(true);
    reconfigure(
      lab,
      1,
      [1, 2, 3, 4].map((id) => memberAt(lab, id)),
    );
    expect(lab.node(1).replica.state.proposer.proposed).toBeDefined();
    expect(held(1)).toBe(false);
  });

  test('counts a learner that fortified the leader once it is a voter, and the leader knows that before', () => {
    const among = (...ids: number[]): boolean => {
      const { configuration } = view(lab, 1);
      const members = ids.map((id) => memberAt(lab, id));
      return lab.node(1).replica.fortifiersCover({ ...configuration, members }, lab.nowMs);
    };
    expect(among(1, 2, 3)).toBe(true);
    expect(among(1, 4)).toBe(false);
    for (const id of [1, 2, 3]) {
      lab.peerUp(id, 4);
      lab.peerUp(4, id);
    }
    reconfigure(lab, 1, [...[1, 2, 3].map((id) => memberAt(lab, id)), memberAt(lab, 4, 'learner')]);
    pass(lab);
    expect(fortified(4)).toBe(view(lab, 1).ballot);
    expect(among(1, 4)).toBe(true);
    expect(lab.node(2).replica.fortifiersCover(view(lab, 2).configuration, lab.nowMs)).toBe(false);
    // A learner does not count in the present configuration.
    for (const id of [2, 3]) table.grant(id, 1, 0);
    expect([held(1), among(1, 4)]).toEqual([false, true]);
  });

  test('does not wait for a learner that has promised a higher ballot', () => {
    lab.node(4).replica.state.acceptor.promised = makeBallot(9, 3);
    for (const id of [1, 4]) lab.peerUp(id, id === 1 ? 4 : 1);
    reconfigure(lab, 1, [...[1, 2, 3].map((id) => memberAt(lab, id)), memberAt(lab, 4, 'learner')]);
    pass(lab);
    expect(view(lab, 1).role).toBe('leader');
    expect(fortified(4)).toBe(0);
    expect(lab.node(1).replica.deadlineMs).toBe(Infinity);
  });

  test('gives read indexes without asking a quorum, once the leader is ready', () => {
    lab.propose(1, 'a');
    lab.run();
    expect(lab.node(1).replica.leaseIndex(lab.nowMs)).toBe(view(lab, 1).chosenUpTo);
    const local = lab.read(1);
    const remote = lab.read(3);
    lab.run((letter) => {
      expect(letter.message.kind).not.toBe('ConfirmLeader');
      return true;
    });
    expect(lab.node(1).reads.get(local)).toBe(view(lab, 1).chosenUpTo);
    expect(lab.node(3).reads.get(remote)).toBe(view(lab, 1).chosenUpTo);
    for (const id of [2, 3]) table.grant(id, 1, 0);
    expect(lab.node(1).replica.leaseIndex(lab.nowMs)).toBe(0);
    lab.read(1);
    expect(kindsOnWire(lab)).toContain('1>2 ConfirmLeader');
  });

  test('gives a follower a read index, and tells it at once what is chosen', () => {
    lab = new Lab({ tuning: { announceDelayMs: 5 }, lease: (nodeId) => table.of(nodeId) });
    lab.elect(1);
    pass(lab);
    for (const value of ['a', 'b']) {
      lab.propose(1, value);
      lab.run();
    }
    expect(lab.texts(3)).toEqual([]);
    lab.read(3);
    lab.run();
    expect([lab.texts(3), [...lab.node(3).reads.values()]]).toEqual([['a', 'b'], [view(lab, 1).chosenUpTo]]);
  });

  test('ends when the leader steps down, and the ballot is released until all members know', () => {
    const { ballot } = view(lab, 1);
    lab.input(1, (replica) => replica.resign('test'));
    expect(held(1)).toBe(false);
    lab.drop(isKind('Release'));
    expect(fortified(2)).toBe(ballot);
    lab.nowMs += 200;
    lab.tick(1);
    expect(kindsOnWire(lab).filter((word) => word.endsWith(' Release'))).toEqual([
      '1>2 Release',
      '1>3 Release',
    ]);
    lab.run();
    expect([fortified(2), fortified(3)]).toEqual([0, 0]);
    lab.nowMs += 10_000;
    lab.tick(1);
    expect(kindsOnWire(lab)).toEqual([]);
  });

  test("lets the leader raise its ballot above a voter's promise", () => {
    table.grant(3, 1, 0);
    const { ballot } = view(lab, 1);
    prepare(2, 3, 9);
    lab.wire = [];
    expect(view(lab, 3).promised).toBe(makeBallot(9, 2));
    table.grant(3, 1, 32);
    lab.input(1, (replica) => replica.supportChanged(3));
    lab.run(isKind('ProposerSendSuccess', 'ProposerSendSuccessReply'));
    expect(view(lab, 1).role).toBe('preparing');
    expect(kindsOnWire(lab)).not.toContain('1>2 Release');
    expect(fortified(2)).toBe(ballot);
    lab.run();
    expect(view(lab, 1)).toMatchObject({ role: 'leader', ballot: makeBallot(10, 1) });
    expect(held(1)).toBe(true);
    // This is still the same reign. After a resignation, a new one begins.
    expect(lab.node(1).replica.state.proposer.reign).toBe(ballot);
    lab.input(1, (replica) => replica.resign('for once'));
    lab.run();
    lab.elect(1);
    expect(lab.node(1).replica.state.proposer.reign).toBe(0);
  });
});

test('a leader that was dropped does not campaign for a while, unless another leader hands over to it', () => {
  const untilMs = lab.nowMs + 2 * D;
  lab.input(1, (replica) => replica.drop(untilMs));
  lab.run();
  expect(view(lab, 1).role).toBe('follower');
  lab.campaign(1);
  expect(kindsOnWire(lab)).not.toContain('1>2 PrepareDryRun');
  lab.run();
  lab.nowMs = untilMs;
  lab.campaign(1);
  lab.run();
  expect(view(lab, 1).role).toBe('leader');
  lab.input(1, (replica) => replica.drop(lab.nowMs + 2 * D));
  lab.run();
  lab.elect(2);
  lab.input(2, (replica) => replica.transfer(1));
  lab.run();
  expect(view(lab, 1).role).toBe('leader');
});

test('a message of a leader with an older configuration does not free a bound voter', () => {
  const all = [1, 2, 3, 4, 5];
  for (const from of all) for (const to of all) if (from !== to) table.grant(from, to, 10 * from + to);
  lab = new Lab({ voters: all, lease: (nodeId) => table.of(nodeId) });
  lab.elect(1);
  lab.run();
  const paths =
    (...pairs: readonly (readonly [from: number, to: number])[]) =>
    (letter: Letter): boolean =>
      pairs.some(([from, to]) => letter.from.nodeId === from && letter.to === to);
  const shrinkTo = (...ids: number[]): void => {
    reconfigure(
      lab,
      1,
      ids.map((id) => memberAt(lab, id)),
    );
  };
  // The first change removes node 5. Nodes 2 and 3 accept it, and only node 2 hears that it is chosen.
  shrinkTo(1, 2, 3, 4);
  lab.drop(paths([1, 4], [1, 5]));
  for (const to of [2, 3]) lab.deliver(lab.find('Accept', 1, to));
  lab.run(paths([3, 1], [2, 1]));
  lab.drop(paths([1, 3], [1, 4], [1, 5]));
  lab.run(paths([1, 2], [2, 1]));
  lab.drop(() => true);
  // The second change removes node 4. Nodes 2 and 4 accept it, and only node 1 concludes it.
  shrinkTo(1, 2, 3);
  for (const to of [2, 4]) lab.deliver(lab.find('Accept', 1, to));
  lab.run(paths([2, 1], [4, 1]));
  lab.drop(() => true);
  expect(all.map((id) => view(lab, id).configuration.members.length)).toEqual([3, 4, 5, 5, 5]);
  // Nodes 3, 4 and 5 have lost node 1 and support it no longer. Node 1 holds the lease with node 2.
  for (const id of [3, 4, 5]) {
    table.epochs.delete(`${id}>1`);
    lab.peerDown(id, 1);
    lab.peerDown(1, id);
  }
  expect(held(1)).toBe(true);
  // Node 3 becomes leader in the configuration of five, with nodes 4 and 5. Its messages reach node 2.
  lab.campaign(3);
  const isApart = ({ from, to }: Letter): boolean => to !== 1 && from.nodeId !== 1;
  lab.run((letter) => isApart(letter) && letter.to !== 2 && letter.from.nodeId !== 2);
  expect(view(lab, 3).role).toBe('leader');
  for (let round = 0; round < 3; round++) {
    lab.nowMs += 200;
    lab.tick(3);
    lab.run(isApart);
  }
  expect([held(1), held(3)]).toEqual([true, false]);
  expect(view(lab, 3).chosenUpTo).toBeLessThan(view(lab, 1).chosenUpTo);
  // When node 1 is reachable again, it goes on leading.
  for (const id of [3, 4, 5]) {
    table.grant(id, 1, 100 + id);
    lab.peerUp(id, 1);
    lab.peerUp(1, id);
  }
  pass(lab);
  expect([held(1), held(3)]).toEqual([true, false]);
});

test('a leader without the lease releases its ballot if no quorum confirms it for as long as support lasts', () => {
  for (const id of [2, 3]) table.grant(id, 1, 0);
  for (const id of [2, 3]) lab.input(1, (replica) => replica.supportChanged(id));
  const asked = isKind('ConfirmLeader');
  for (let ms = 0; ms < D + 200; ms += 100) {
    lab.nowMs += 100;
    lab.tick(1);
  }
  expect(lab.wire.some(asked)).toBe(true);
  expect(view(lab, 1).role).toBe('follower');
  expect(kindsOnWire(lab)).toContain('1>2 Release');
});

test('a leader without a lease keeps leading while a quorum confirms its ballot', () => {
  for (const id of [2, 3]) table.grant(id, 1, 0);
  for (const id of [2, 3]) lab.input(1, (replica) => replica.supportChanged(id));
  for (let ms = 0; ms < 5 * D; ms += 100) {
    lab.nowMs += 100;
    lab.tick(1);
    lab.run();
  }
  expect(view(lab, 1).role).toBe('leader');
});

describe('a transfer', () => {
  test('drains the window, and the successor leads without a dry run', () => {
    lab.propose(1, 'a');
    const done = (): string[] => kindsOnWire(lab).filter((word) => word.endsWith('Transfer'));
    let isTaken = false;
    lab.input(1, (replica) => {
      isTaken = replica.transfer(2);
    });
    expect([isTaken, done()]).toEqual([true, []]);
    lab.run(isKind('Accept', 'AcceptReply', 'ProposerSendSuccess', 'ProposerSendSuccessReply'));
    expect(done()).toEqual(['1>2 Transfer']);
    expect(held(1)).toBe(false);
    // Deliver each `Release` last: the `ReleasedTo` before each `Prepare` is enough.
    const isLate = isKind('Release', 'ReleaseReply');
    lab.run((letter) => {
      expect(letter.message.kind).not.toBe('PrepareDryRun');
      return !isLate(letter);
    });
    expect(view(lab, 2).role).toBe('leader');
    expect(held(2)).toBe(true);
    lab.run();
    lab.propose(1, 'b');
    pass(lab);
    expect(lab.texts(3)).toEqual(['a', 'b']);
  });

  test('is first told only to the successor, and to the others when the release is repeated', () => {
    lab.propose(1, 'a');
    pass(lab);
    lab.input(1, (replica) => replica.transfer(2));
    lab.run(isKind('Accept', 'AcceptReply', 'ProposerSendSuccess', 'ProposerSendSuccessReply'));
    const releases = (): string[] => kindsOnWire(lab).filter((word) => word.endsWith('Release'));
    expect(kindsOnWire(lab)).toContain('1>2 Transfer');
    expect(releases()).toEqual([]);
    // The successor and its `ReleasedTo` are lost. The other nodes must not stay bound for ever.
    lab.drop((letter) => letter.to === 2);
    lab.nowMs += labTuning.retryMinMs;
    lab.tick(1);
    expect(releases().toSorted()).toEqual(['1>2 Release', '1>3 Release']);
  });

  describe('to a node that node 3 cannot reach', () => {
    const isCut = ({ from, to }: Letter): boolean => from.nodeId + to === 5;
    const releases = (): string[] => kindsOnWire(lab).filter((word) => word.endsWith('Release'));
    const wait = (): void => {
      lab.drop(isCut);
      lab.nowMs += labTuning.retryMaxMs;
      lab.tick(1);
    };
    const handOver = (): void => {
      lab.input(1, (replica) => replica.transfer(2));
      lab.run((letter) => !isCut(letter) && letter.to !== 3);
      lab.wire = [];
      expect([view(lab, 1).leader, view(lab, 3).leader]).toEqual([2, 1]);
    };

    test('is not repeated to a member that is down, until it is up again', () => {
      handOver();
      lab.peerDown(1, 3);
      wait();
      expect(releases()).toEqual(['1>2 Release']);
      lab.run((letter) => !isCut(letter));
      wait();
      expect([releases(), lab.node(1).replica.deadlineMs]).toEqual([[], Infinity]);
      lab.peerUp(1, 3);
      wait();
      lab.run((letter) => !isCut(letter));
      expect(view(lab, 3).leader).toBe(0);
    });

    test('is told by a replica that stops right after it', () => {
      handOver();
      lab.input(1, (replica) => replica.stop('test'));
      lab.run((letter) => !isCut(letter));
      expect(view(lab, 3).leader).toBe(0);
    });

    test('is told also if node 3 has missed the last ballot of the former leader', () => {
      lab.input(1, (replica) => replica.resign('test'));
      lab.campaign(1);
      lab.run((letter) => letter.to !== 3);
      expect(view(lab, 1).ballot).toBeGreaterThan(view(lab, 3).ballot);
      handOver();
      wait();
      lab.run((letter) => !isCut(letter));
      expect(view(lab, 3).leader).toBe(0);
    });
  });

  test('gives the successor as much time as a campaign may take', () => {
    lab.propose(1, 'a');
    pass(lab);
    lab.input(1, (replica) => replica.transfer(2));
    lab.run(isKind('Accept', 'AcceptReply', 'ProposerSendSuccess', 'ProposerSendSuccessReply'));
    // The successor's promise is not on disk yet when the elections choose the last leader again.
    lab.input(1, (replica) => replica.campaign());
    expect(view(lab, 1).role).toBe('follower');
    lab.drop((letter) => letter.to === 2);
    lab.nowMs += labTuning.campaignTimeoutMs;
    lab.tick(1);
    lab.input(1, (replica) => replica.campaign());
    expect(view(lab, 1).role).toBe('dry-run');
  });

  test('to a node that goes down is cancelled, and the leader goes on', () => {
    lab.propose(1, 'a');
    lab.input(1, (replica) => replica.transfer(2));
    lab.drop((letter) => letter.to === 2);
    lab.peerDown(1, 2);
    pass(lab);
    expect(view(lab, 1).role).toBe('leader');
    expect(lab.texts(3)).toEqual(['a']);
  });

  test('that is cancelled leaves the leader leading, and can be requested again', () => {
    lab.propose(1, 'a');
    lab.input(1, (replica) => replica.transfer(2));
    expect(view(lab, 1).transferTo).toBe(2);
    lab.propose(1, 'b');
    lab.input(1, (replica) => replica.keepLeading());
    lab.run();
    expect(view(lab, 1)).toMatchObject({ role: 'leader', transferTo: 0 });
    expect(lab.texts(3)).toEqual(['a', 'b']);
    lab.input(1, (replica) => replica.transfer(2));
    lab.run();
    expect(view(lab, 2).role).toBe('leader');
  });

  test('to the own node or to a node that is no voter is refused', () => {
    const refused = [1, 4, 9].map((to) => {
      let isTaken = true;
      lab.input(1, (replica) => {
        isTaken = replica.transfer(to);
      });
      return isTaken;
    });
    expect(refused).toEqual([false, false, false]);
  });
});

describe('a disk that leaves and returns under one leader', () => {
  /** Node 3 hears none of it, like a new replica that learns the log from another node. */
  const leaveAndReturn = (): void => {
    const stay = [memberAt(lab, 1), memberAt(lab, 2)];
    reconfigure(lab, 1, stay);
    lab.run(between(1, 2));
    const { gid, version: fromVersion } = view(lab, 1).configuration;
    const members = [...stay, memberAt(lab, 3, 'learner')];
    const change = { gid, fromVersion, members, readmits: lab.node(3).storageId };
    lab.proposeBytes(1, encodeChange(change), SYSTEM_SM_ID);
    lab.run(between(1, 2));
    reconfigure(lab, 1, [...stay, memberAt(lab, 3)]);
    lab.run(between(1, 2));
    expect(view(lab, 1).configuration.members[2]).toEqual(memberAt(lab, 3));
  };

  test('counts for the lease only when it has fortified the leader anew', () => {
    const { ballot } = view(lab, 1);
    const { boot } = lab.node(3);
    leaveAndReturn();
    expect(held(1)).toBe(true);
    table.grant(2, 1, 0);
    expect(held(1)).toBe(false);
    say(lab, 3, 1, { kind: 'Fortified', ballot, proposer: lab.node(1).storageId, boot, epoch: 31 });
    expect(held(1)).toBe(false);
    lab.run();
    expect(held(1)).toBe(true);
  });

  test('has promised nothing to the leader, whose reign goes on', () => {
    const { ballot } = view(lab, 1);
    leaveAndReturn();
    expect(view(lab, 1).ballot).toBeGreaterThan(ballot);
    expect(lab.node(1).replica.state.proposer).toMatchObject({ role: 'leader', reign: ballot });
  });
});
