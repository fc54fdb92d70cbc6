import { describe, expect, test } from '@jest/globals';
import { EventEmitter } from 'eventemitter3';
import type { GroupMeta, GroupWrite, LogStorage, Transport } from '@gaios/sm-base';
import type { ChosenInstance, Effects, Load, Message, Send, Write } from '@gaios/core';
import { decodePayload } from '@gaios/proto';
import { VirtualClock } from '@gaios/testkit';
import type { EngineEvents } from '../api/types.ts';
import type { LinkParts } from '../links/link.ts';
import { Links } from '../links/links.ts';
import { GroupCommit } from './group-commit.ts';
import { Driver, type Driven } from './driver.ts';
import { DurabilityQueue, type DurabilityTarget } from './durability-queue.ts';
import { Outbox } from './outbox.ts';
import { Telemetry } from '../api/telemetry.ts';

const meta: GroupMeta = {
  promised: 1,
  promisedTo: '',
  chosenUpTo: 0,
  checksum: 0,
  minChosen: 1,
  configuration: new Uint8Array(0),
};
const ask: Message = { kind: 'AskForLearn', from: 1 };
const nothing: Effects = {
  write: undefined,
  sends: [],
  chosen: [],
  chosenAfter: 0,
  loads: [],
  reads: [],
  events: [],
};

class FakeGroup implements Driven, DurabilityTarget {
  marked = false;
  readonly durability = new DurabilityQueue(this);
  readonly groupIdx: number;
  readonly happened: string[];
  readonly #rig: Rig;
  effects: Effects[] = [];

  constructor(groupIdx: number, rig: Rig, happened: string[]) {
    this.groupIdx = groupIdx;
    this.#rig = rig;
    this.happened = happened;
  }
  turn(): Effects {
    return this.effects.shift() ?? nothing;
  }
  handleEvents(): void {}
  persisted(upTo: number): void {
    this.durability.persisted(upTo);
  }
  send({ to, historyId, message }: Send): void {
    this.#rig.driver.outbox.add(to, { groupIdx: this.groupIdx, historyId, message });
  }
  chosen(instances: readonly ChosenInstance[]): void {
    for (const { instanceId } of instances) this.happened.push(`chosen ${this.groupIdx}/${instanceId}`);
  }
  load({ from }: Load): void {
    this.happened.push(`load ${from}`);
  }
  readonly installations = {
    durable: (instanceId: number): void => {
      this.happened.push(`installed ${instanceId}`);
    },
  };
}

class Rig {
  readonly clock = new VirtualClock();
  readonly happened: string[] = [];
  readonly payloads: Uint8Array[] = [];
  readonly commits: { writes: readonly GroupWrite[]; resolve: () => void; reject: (error: Error) => void }[] =
    [];
  readonly driver: Driver;
  failed: unknown;
  isFast = false;
  thrown: Error | undefined;

  constructor(limits = { payloadBytesMax: 1000, bulkBytes: 200 }) {
    const storage = {
      commitNow: (writes: readonly GroupWrite[]) => {
        if (this.thrown !== undefined) throw this.thrown;
        return this.isFast && this.happened.push(`commit of ${writes.length} on the spot`) > 0;
      },
      commit: (writes: readonly GroupWrite[]) =>
        new Promise<void>((resolve, reject) => {
          this.happened.push(
            `commit of ${writes.map(({ groupIdx, drop }) => (drop ? `-${groupIdx}` : groupIdx)).join(',')}`,
          );
          this.commits.push({ writes, resolve, reject });
        }),
    } as unknown as LogStorage;
    const transport = {
      send: (to: number, channel: string, payload: Uint8Array) => {
        this.payloads.push(payload);
        const decoded = decodePayload(payload);
        const what =
          decoded.kind === 'messages' ? decoded.messages.map(({ message }) => message.kind).join(',') : '';
        this.happened.push(`to ${to} ${channel}: ${what}`);
      },
    } as unknown as Transport;
    const commits = new GroupCommit({
      storage,
      clock: this.clock,
      telemetry: new Telemetry(new EventEmitter<EngineEvents>(), { monotonicMs: () => 0 }),
      done: () => this.driver.flush(),
      failed: (error) => {
        this.failed = error;
      },
    });
    const coalescing = { ship: () => {} };
    this.driver = new Driver(
      this.clock,
      new Outbox(transport, new Links({} as LinkParts), limits),
      commits,
      coalescing,
      () => {},
      10,
    );
  }

  group(groupIdx: number): FakeGroup {
    return new FakeGroup(groupIdx, this, this.happened);
  }

  /** Runs a turn in which the groups have these effects. */
  async turn(...asked: [FakeGroup, Partial<Effects>][]): Promise<string[]> {
    for (const [group, effects] of asked) {
      group.effects.push({ ...nothing, ...effects });
      this.driver.mark(group);
    }
    await this.clock.settle();
    return this.happened.splice(0);
  }
}

const write = (seq: number): Write => ({ seq, meta, records: [] });
const chosen = (instanceId: number): ChosenInstance[] => [
  { instanceId, ballot: 1, value: new Uint8Array(1) },
];
const send = (to: number, message: Message, after = 0): Send => ({ to, historyId: 1, message, after });

describe('a turn', () => {
  test('sends one payload to each peer for all groups, before a single commit', async () => {
    const rig = new Rig();
    const [a, b] = [rig.group(0), rig.group(1)];
    const happened = await rig.turn(
      [a, { write: write(1), sends: [send(2, ask), send(3, ask)] }],
      [b, { write: write(1), sends: [send(2, ask)] }],
    );
    expect(happened).toEqual([
      'to 2 consensus: AskForLearn,AskForLearn',
      'to 3 consensus: AskForLearn',
      'commit of 0,1',
    ]);
  });

  test('a dropped group is deleted first, and its gathered writes are discarded', async () => {
    const rig = new Rig();
    const [a, b] = [rig.group(0), rig.group(1)];
    const { commits } = rig.driver;
    commits.gather(a, write(1));
    commits.gather(b, write(1));
    commits.gatherDrop(0, () => rig.happened.push('dropped'));
    expect(await rig.turn([b, { write: write(2) }])).toEqual(['commit of -0,1']);
    commits.gatherDrop(7, () => {});
    rig.commits[0]?.resolve();
    await rig.clock.settle();
    expect(rig.happened.splice(0)).toEqual(['dropped', 'commit of -7']);
    const idle = commits.idle();
    rig.commits[1]?.resolve();
    await rig.clock.complete(idle, 100);
  });

  test('only effects that name a write wait for it', async () => {
    const rig = new Rig();
    const group = rig.group(0);
    const value = new Uint8Array(1);
    const effects = {
      write: write(1),
      sends: [send(2, ask, 1), send(3, ask)],
      chosen: [{ instanceId: 1, ballot: 1, value }],
      chosenAfter: 1,
      loads: [{ peer: 2, from: 7, to: 8, bytesMax: 1, after: 1 }],
    };
    expect(await rig.turn([group, effects])).toEqual(['to 3 consensus: AskForLearn', 'commit of 0']);
    rig.commits[0]?.resolve();
    expect(await rig.turn()).toEqual(['load 7', 'chosen 0/1', 'to 2 consensus: AskForLearn']);
  });

  test('all writes during a commit gather into a single next one', async () => {
    const rig = new Rig();
    const [a, b] = [rig.group(0), rig.group(1)];
    await rig.turn([a, { write: write(1) }]);
    expect(
      await rig.turn([a, { write: write(2), sends: [send(2, ask, 2)] }], [b, { write: write(1) }]),
    ).toEqual([]);
    expect(await rig.turn([a, { write: write(3), sends: [send(3, ask, 3)] }])).toEqual([]);
    rig.commits[0]?.resolve();
    expect(await rig.turn()).toEqual(['commit of 0,1']);
    rig.commits[1]?.resolve();
    expect(await rig.turn()).toEqual(['to 2 consensus: AskForLearn', 'to 3 consensus: AskForLearn']);
  });

  test('chosen values keep their order, whichever writes they wait for', async () => {
    const rig = new Rig();
    const group = rig.group(0);
    await rig.turn([group, { write: write(1), chosen: chosen(1), chosenAfter: 1 }]);
    expect(await rig.turn([group, { chosen: chosen(2) }])).toEqual([]);
    rig.commits[0]?.resolve();
    expect(await rig.turn()).toEqual(['chosen 0/1', 'chosen 0/2']);
  });

  test('votes are sent as soon as their write is durable, before anything else is done', async () => {
    const rig = new Rig();
    const [voter, other] = [rig.group(0), rig.group(1)];
    await rig.turn([voter, { write: write(1), sends: [send(2, ask, 1)], chosen: chosen(1), chosenAfter: 1 }]);
    // The other group's turn is due when the commit ends, but it must run after the vote was sent.
    other.effects.push({ ...nothing, chosen: chosen(9) });
    rig.driver.mark(other);
    rig.commits[0]?.resolve();
    await Promise.resolve();
    expect(await rig.turn()).toEqual(['chosen 0/1', 'to 2 consensus: AskForLearn', 'chosen 1/9']);
  });

  test('what is left for the next turn runs after the commit of this one has started', async () => {
    const rig = new Rig();
    const group = rig.group(0);
    group.effects.push({ ...nothing, chosen: chosen(1) });
    rig.driver.begin();
    rig.driver.commits.gather(group, write(1));
    rig.driver.markLater(group);
    expect(await rig.turn()).toEqual(['commit of 0', 'chosen 0/1']);
  });

  test('nothing that waits for a failed commit is released', async () => {
    const rig = new Rig();
    const group = rig.group(0);
    await rig.turn([group, { write: write(1), sends: [send(2, ask, 1)] }]);
    rig.commits[0]?.reject(new Error('disk'));
    expect(await rig.turn()).toEqual([]);
    expect(rig.failed).toEqual(new Error('disk'));
    expect(await rig.turn([group, { write: write(2) }])).toEqual([]);
  });
});

describe('outbox', () => {
  test('encodes equal payloads for two peers once, and payloads with any difference separately', async () => {
    const rig = new Rig();
    const [a, b] = [rig.group(0), rig.group(1)];
    const both = { sends: [send(2, ask), send(3, ask)] };
    await rig.turn([a, both], [b, both]);
    const [first, second] = rig.payloads.splice(0);
    expect(first).toBe(second);

    const same: Message = { kind: 'AskForLearn', from: 1 };
    const alike: readonly (readonly [string, Partial<Effects>, Partial<Effects>])[] = [
      ['another group', { sends: [send(2, ask)] }, { sends: [send(3, ask)] }],
      ['another history id', { sends: [send(2, ask), { ...send(3, ask), historyId: 2 }] }, {}],
      ['another message', { sends: [send(2, ask), send(3, { ...same, from: 2 })] }, {}],
      ['more messages', { sends: [send(2, ask), send(3, ask), send(3, ask)] }, {}],
    ];
    for (const [what, ofA, ofB] of alike) {
      await rig.turn([a, ofA], [b, ofB]);
      const [one, other] = rig.payloads.splice(0).map((payload) => decodePayload(payload));
      expect({ what, isEqual: JSON.stringify(one) === JSON.stringify(other) }).toEqual({
        what,
        isEqual: false,
      });
    }
  });

  test('payloads have a limited size, and a window of large values is split', async () => {
    const rig = new Rig();
    const group = rig.group(0);
    const entries = [1, 2, 3, 4].map((instanceId) => ({ instanceId, value: new Uint8Array(400) }));
    const window: Message = { kind: 'Accept', ballot: 65_537, entries, chosenUpTo: 0, checksum: 0 };
    expect(await rig.turn([group, { sends: [send(2, window)] }])).toEqual([
      'to 2 bulk: Accept',
      'to 2 bulk: Accept',
    ]);
  });
});

test('on a fast disk, the votes leave right after the commit, and a further commit waits for the event loop', async () => {
  const rig = new Rig();
  rig.isFast = true;
  const group = rig.group(1);
  const sends = [0, 1].map((after) => ({ to: 2, historyId: 1, message: ask, after }));
  group.effects.push({ ...nothing, write: write(1), sends, chosen: chosen(1), chosenAfter: 1 });
  group.chosen = () => {
    group.effects.push({ ...nothing, write: write(2) });
    rig.driver.mark(group);
    rig.clock.defer(() => rig.happened.push('next round'));
  };
  rig.driver.mark(group);
  await rig.clock.settle();
  expect(rig.happened).toEqual([
    'to 2 consensus: AskForLearn',
    'commit of 1 on the spot',
    'to 2 consensus: AskForLearn',
    'next round',
    'commit of 1 on the spot',
  ]);
});

test('a storage that throws has failed, and no vote leaves', async () => {
  const rig = new Rig();
  rig.thrown = new Error('the disk is gone');
  expect(await rig.turn([rig.group(1), { write: write(1), sends: [send(2, ask, 1)] }])).toEqual([]);
  expect(rig.failed).toBe(rig.thrown);
});
