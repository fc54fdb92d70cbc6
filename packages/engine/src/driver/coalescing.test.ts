import { beforeEach, expect, test } from '@jest/globals';
import {
  type CoalescedMessage,
  type GroupMessage,
  type NextInstance,
  type Speaker,
  type Vote,
} from '@gaios/core';
import { encodePayload } from '@gaios/proto';
import { Coalescing, type CoalescedGroup } from './coalescing.ts';

const disk = (nodeId: number): string => String(nodeId).repeat(32);
const identity = (nodeId: number) => ({ nodeId, storageId: disk(nodeId), boot: 1 });
const next = (instanceId: number, bytes = 3): NextInstance => ({
  instanceId,
  ballot: 65_537,
  checksum: 5,
  value: new Uint8Array(bytes),
});

const stepOf = (groupIdx: number, instanceId: number) => ({
  groupIdx,
  historyId: 77,
  step: next(instanceId),
});

class FakeGroup implements CoalescedGroup {
  readonly historyId = 77;
  isStopped = false;
  proposes: ReturnType<CoalescedGroup['propose']>;
  accepts = true;
  readonly counted: string[] = [];
  readonly groupIdx: number;
  readonly life: number;

  constructor(groupIdx: number, life = 0) {
    this.groupIdx = groupIdx;
    this.life = life;
  }

  propose(): ReturnType<CoalescedGroup['propose']> {
    return this.proposes;
  }
  accept(): boolean {
    return this.accepts;
  }
  count(voters: readonly Speaker[], historyId: number, { instanceId }: Vote): void {
    const nodes = voters.map(({ nodeId }) => nodeId).join(' and ');
    this.counted.push(`node ${nodes}, historyId ${historyId}, instance ${instanceId}`);
  }
}

/** A node that keeps what it is told to do. */
class FakeNode {
  readonly groups = [new FakeGroup(0), new FakeGroup(1), new FakeGroup(2, 4)] as const;
  readonly sent: { readonly to: readonly number[]; readonly message: CoalescedMessage }[] = [];
  readonly received: GroupMessage[] = [];
  /** How many turns were ended early. */
  flushed = 0;
  readonly coalescing: Coalescing;
  #waiting: (() => void)[] = [];

  constructor(nodeId: number) {
    this.coalescing = new Coalescing({
      self: identity(nodeId),
      commits: { whenDurable: (done) => this.#waiting.push(done) },
      limits: { payloadBytesMax: 1000, bulkBytes: 700 },
      groupAt: (groupIdx) => this.groups[groupIdx],
      send: (to, message) => this.sent.push({ to, message }),
      receive: (_from, message) => this.received.push(message),
      flush: () => this.flushed++,
    });
  }

  propose(groupIdx: 0 | 1 | 2, proposes: ReturnType<CoalescedGroup['propose']>): boolean {
    this.groups[groupIdx].proposes = proposes;
    return this.coalescing.propose(this.groups[groupIdx]);
  }

  commit(): void {
    for (const done of this.#waiting.splice(0)) done();
  }

  take(): typeof this.sent {
    return this.sent.splice(0);
  }

  /** Gives this node everything that the other one has sent. */
  receive(from: ReturnType<typeof identity>, sender: FakeNode): void {
    for (const { message } of sender.take()) this.coalescing.receive(from, message);
  }
}

let leader: FakeNode;
let follower: FakeNode;

beforeEach(() => {
  leader = new FakeNode(1);
  follower = new FakeNode(2);
});

/** The leader proposes these instances, one for each group. */
const propose = (...instanceIds: number[]): void => {
  for (const groupIdx of [0, 1, 2] as const) {
    const instanceId = instanceIds[groupIdx];
    if (instanceId !== undefined) leader.propose(groupIdx, { next: next(instanceId), to: [2] });
  }
  leader.coalescing.ship();
};

test('a turn sends one message to the followers that its groups need', () => {
  expect(leader.propose(0, { next: next(8), to: [2] })).toBe(true);
  expect(leader.propose(1, { next: next(3), to: [2] })).toBe(true);
  expect(leader.propose(2, { next: next(5), to: [2, 3] })).toBe(true);
  expect(leader.sent).toEqual([]);
  leader.coalescing.ship();
  expect(leader.take()).toMatchObject([
    { to: [2], message: { kind: 'CoalescedAccept', proposals: [stepOf(0, 8), stepOf(1, 3)] } },
    { to: [2, 3], message: { proposals: [{ ...stepOf(2, 5), life: 4 }] } },
  ]);
  leader.coalescing.ship();
  expect(leader.sent).toEqual([]);
});

test('a group with other work is left to its replica', () => {
  expect(leader.propose(0, undefined)).toBe(false);
  leader.coalescing.ship();
  expect(leader.sent).toEqual([]);
});

test('values beyond the size of a payload are sent before the end of the turn', () => {
  leader.propose(0, { next: next(8, 600), to: [2] });
  leader.propose(1, { next: next(3, 600), to: [2] });
  expect(leader.take()).toMatchObject([{ message: { proposals: [{ groupIdx: 0 }, { groupIdx: 1 }] } }]);
});

test('the size of a payload includes what the message says of each group', () => {
  for (let instanceId = 1; instanceId <= 50; instanceId++)
    leader.propose(0, { next: next(instanceId), to: [2] });
  leader.coalescing.ship();
  const sizes = leader.take().map(({ message }) => encodePayload({ kind: 'coalesced', message }).length);
  expect(sizes.length).toBeGreaterThan(1);
  expect(Math.max(...sizes)).toBeLessThan(1100);
});

test('a group that needs no follower sends nothing', () => {
  leader.propose(0, { next: next(8), to: [] });
  leader.coalescing.ship();
  expect(leader.sent).toEqual([]);
  leader.commit();
  expect(leader.groups[0].counted).toHaveLength(1);
});

const ownVotes = [['node 1, historyId 77, instance 8'], ['node 1, historyId 77, instance 3'], []];

test('own votes count when the commit is durable, together with the answer of the follower', () => {
  propose(8, 3, 5);
  follower.groups[1].accepts = false;
  follower.receive(identity(1), leader);
  follower.commit();
  leader.commit();
  expect(leader.groups.flatMap(({ counted }) => counted)).toEqual([]);
  leader.receive(identity(2), follower);
  expect(leader.groups.map(({ counted }) => counted)).toEqual([
    ['node 1 and 2, historyId 77, instance 8'],
    ['node 1, historyId 77, instance 3'],
    ['node 1 and 2, historyId 77, instance 5'],
  ]);
});

test('own votes do not wait if there is a hurry', () => {
  propose(8, 3);
  leader.commit();
  leader.coalescing.hurry();
  expect(leader.groups.map(({ counted }) => counted)).toEqual(ownVotes);
});

test('own votes do not wait if there was a hurry before they were durable', () => {
  propose(8, 3);
  leader.coalescing.hurry();
  leader.commit();
  expect(leader.groups.map(({ counted }) => counted)).toEqual(ownVotes);
});

test('own votes do not wait longer than until the next ones are durable', () => {
  propose(8, 3);
  leader.commit();
  leader.propose(2, { next: next(5), to: [2] });
  leader.coalescing.ship();
  leader.commit();
  expect(leader.groups.map(({ counted }) => counted)).toEqual(ownVotes);
});

test('an own vote for another instance counts on its own', () => {
  propose(8);
  follower.receive(identity(1), leader);
  follower.commit();
  const late = leader.groups[0];
  propose(9);
  leader.commit();
  leader.receive(identity(2), follower);
  expect(late.counted).toEqual([
    'node 1, historyId 77, instance 8',
    'node 1, historyId 77, instance 9',
    'node 2, historyId 77, instance 8',
  ]);
});

test('an own vote counts even if the answer ends before its group', () => {
  propose(8, 3);
  follower.groups[1].accepts = false;
  follower.receive(identity(1), leader);
  follower.commit();
  leader.commit();
  leader.receive(identity(2), follower);
  expect(leader.groups[1].counted).toEqual(['node 1, historyId 77, instance 3']);
});

test('own votes count at once if an answer came before the disk', () => {
  propose(8);
  follower.receive(identity(1), leader);
  follower.commit();
  leader.receive(identity(2), follower);
  leader.commit();
  expect(leader.groups[0].counted).toEqual([
    'node 2, historyId 77, instance 8',
    'node 1, historyId 77, instance 8',
  ]);
});

test('a follower answers once for all groups, when its commit is durable', () => {
  propose(8, 3, 5);
  follower.receive(identity(1), leader);
  expect(follower.sent).toEqual([]);
  follower.commit();
  expect(follower.sent).toMatchObject([
    {
      to: [1],
      message: {
        kind: 'CoalescedAcceptReply',
        proposer: disk(1),
        votes: [stepOf(0, 8), stepOf(1, 3), stepOf(2, 5)],
      },
    },
  ]);
  leader.receive(identity(2), follower);
  expect([leader.flushed, follower.flushed]).toEqual([1, 0]);
  expect(leader.groups.flatMap(({ counted }) => counted)).toEqual([
    'node 2, historyId 77, instance 8',
    'node 2, historyId 77, instance 3',
    'node 2, historyId 77, instance 5',
  ]);
});

test('a follower handles the step of a group that is not settled as a message of that group', () => {
  follower.groups[0].accepts = false;
  follower.groups[2].accepts = false;
  propose(8, 3, 5);
  follower.receive(identity(1), leader);
  const accept = { kind: 'Accept', ballot: 65_537, checksum: 5 };
  expect(follower.received).toEqual([
    {
      groupIdx: 0,
      historyId: 77,
      message: { ...accept, chosenUpTo: 7, entries: [{ instanceId: 8, value: new Uint8Array(3) }] },
    },
    {
      groupIdx: 2,
      life: 4,
      historyId: 77,
      message: { ...accept, chosenUpTo: 4, entries: [{ instanceId: 5, value: new Uint8Array(3) }] },
    },
  ]);
  follower.commit();
  expect(follower.take()).toMatchObject([{ message: { votes: [{ groupIdx: 1 }] } }]);
});

test('a group of another incarnation does not accept, and neither does one that does not exist', () => {
  const proposals = [
    { groupIdx: 0, life: 1, historyId: 77, step: next(8) },
    { groupIdx: 2, life: 1, historyId: 77, step: next(3) },
    { groupIdx: 9, life: 0, historyId: 77, step: next(5) },
  ];
  follower.coalescing.receive(identity(1), { kind: 'CoalescedAccept', proposals });
  expect(follower.received.map(({ groupIdx, life }) => [groupIdx, life])).toEqual([
    [0, 1],
    [2, 1],
    [9, undefined],
  ]);
  follower.commit();
  expect(follower.sent).toEqual([]);
});

test('a group that stops before the commit is durable does not vote', () => {
  propose(8, 3);
  follower.receive(identity(1), leader);
  follower.groups[0].isStopped = true;
  follower.commit();
  expect(follower.take()).toMatchObject([{ message: { votes: [{ groupIdx: 1 }] } }]);

  propose(9);
  follower.receive(identity(1), leader);
  follower.commit();
  expect(follower.sent).toEqual([]);
});

test('votes for a disk that this node had before do not count', () => {
  propose(8);
  follower.receive({ ...identity(1), storageId: disk(7) }, leader);
  follower.commit();
  leader.receive(identity(2), follower);
  expect(leader.groups[0].counted).toEqual([]);
});

test('votes for a former incarnation of a group do not count', () => {
  const votes = [
    { groupIdx: 0, historyId: 76, step: next(8) },
    { groupIdx: 1, historyId: 77, step: next(3) },
  ];
  leader.coalescing.receive(identity(2), { kind: 'CoalescedAcceptReply', proposer: disk(1), votes });
  expect(leader.groups.map(({ counted }) => counted.length)).toEqual([0, 1, 0]);
});
