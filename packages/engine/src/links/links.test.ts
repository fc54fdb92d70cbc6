import { describe, expect, test } from '@jest/globals';
import type { Message } from '@gaios/core';
import { decodePayload, encodePayload, type PeerPayload } from '@gaios/proto';
import type { Channel, Identity, PeerStatus, Transport } from '@gaios/sm-base';
import { VirtualClock } from '@gaios/testkit';
import { Outbox } from '../driver/outbox.ts';
import { Deadlines } from '../util/deadlines.ts';
import { Arrivals } from './arrivals.ts';
import { laneNumber } from './lanes.ts';
import { Links } from './links.ts';
import type { FlowMessageOf } from './messages.ts';

const KiB = 1024;
const MiB = 1024 * KiB;
const peer: Identity = { nodeId: 2, storageId: 'b'.repeat(32), boot: 1 };
const tuning = {
  bulkBytes: 200,
  payloadBytesMax: 2 * MiB,
  electionTimeoutMs: 1_000,
  heartbeatIntervalMs: 100,
  retryMinMs: 300,
  retryMaxMs: 4_000,
};

const accept = (bytes: number, instanceId = 1): Message => {
  const entries = [{ instanceId, value: new Uint8Array(bytes).fill(instanceId) }];
  return { kind: 'Accept', ballot: 65_537, entries, chosenUpTo: 0, checksum: 0 };
};
const success = (chosenUpTo: number): Message => ({
  kind: 'ProposerSendSuccess',
  ballot: 65_537,
  chosenUpTo,
  checksum: 0,
});
const forwarded = (bytes = 500, seqs = [1]): Message => {
  const proposal = { ...peer, nodeId: 1, floor: 1, smId: 1, payload: new Uint8Array(bytes) };
  return { kind: 'SendNewValue', boot: 1, units: seqs.map((seq) => [{ ...proposal, seq }]) };
};
const refusal = (verdict, expected) => ({
  groupIdx: 0,
  historyId: 1,
  message: { kind: 'SendNewValueReply', boot: 1, verdict, expected, leader: 2, ballot: 65_537 },
});

/** The sending side of the link to a peer, whose answers the test gives. */
class Rig {
  readonly clock = new VirtualClock();
  readonly deadlines = new Deadlines(this.clock);
  readonly links: Links;
  readonly #outbox: Outbox;
  #sent: { channel: Channel; payload: PeerPayload }[] = [];

  constructor() {
    const send: Transport['send'] = (_to, channel, bytes) =>
      void this.#sent.push({ channel, payload: decodePayload(bytes) });
    const transport = { send } as Transport;
    this.links = new Links({
      clock: this.clock,
      deadlines: this.deadlines,
      transport,
      tuning,
      isBeating: () => true,
      isLate: () => false,
      onPoor: () => {},
    });
    this.links.peerUp(2);
    this.links.at(2)?.heartbeatAnswered(1);
    this.#outbox = new Outbox(transport, this.links, tuning);
  }

  /** Runs a turn with these messages of groups, and returns all that was sent since the last one. */
  turn(...messages: [groupIdx: number, Message][]): { channel: Channel; payload: PeerPayload }[] {
    for (const [groupIdx, message] of messages) this.#outbox.add(2, { groupIdx, historyId: 1, message });
    this.#outbox.ship();
    return this.#sent.splice(0);
  }

  kinds(...messages: [groupIdx: number, Message][]): string[] {
    return this.turn(...messages).map(({ channel, payload }) => {
      const all = payload.kind === 'messages' ? payload.messages : [payload];
      return `${channel}: ${all.map(({ message }) => message.kind).join()}`;
    });
  }

  fragments(...messages: [groupIdx: number, Message][]): FlowMessageOf<'Fragment'>[] {
    return this.turn(...messages).flatMap(({ payload }) =>
      payload.kind === 'flow' && payload.message.kind === 'Fragment' ? payload.message : [],
    );
  }

  ack(id: number): void {
    this.links.received(peer, { kind: 'Ack', id, isAlive: true });
  }
}

describe('order', () => {
  test('large values use the bulk channel, and so do later values of their group until they have arrived', () => {
    const rig = new Rig();
    expect(rig.kinds([0, accept(500)], [0, { kind: 'AskForLearn', from: 1 }], [0, accept(10, 2)])).toEqual([
      'consensus: AskForLearn',
      'bulk: Accept,Accept',
      'bulk: Mark',
    ]);
    expect(rig.kinds([1, accept(10)])).toEqual(['consensus: Accept']);
    rig.ack(1);
    expect(rig.kinds([0, accept(10, 3)])).toEqual(['consensus: Accept']);
  });

  test('what is chosen follows the values, but who leads does not', () => {
    expect(new Rig().kinds([0, accept(500)], [0, success(1)], [0, success(0)])).toEqual([
      'consensus: ProposerSendSuccess',
      'bulk: Accept,ProposerSendSuccess',
      'bulk: Mark',
    ]);
  });
});

test('a window that shrinks below the bytes sent since the last mark opens again', async () => {
  const rig = new Rig();
  const forward = (bytes: number): void => {
    const message = { kind: 'ForwardedRequest', id: 1, timeoutMs: 1, body: new Uint8Array(bytes) } as const;
    rig.links.send(2, 0, 'forward', encodePayload({ kind: 'forward', message }));
  };
  for (const { id } of rig.fragments([0, accept(30 * KiB)])) rig.ack(id);
  forward(100 * KiB);
  expect(rig.kinds()).toEqual(['bulk: ForwardedRequest']);
  // The rate is forgotten.
  await rig.clock.advance(11_000);
  forward(10);
  const marks = rig.turn().flatMap(({ payload }) => (payload.kind === 'flow' ? payload.message : []));
  for (const mark of marks) if (mark.kind === 'Mark') rig.ack(mark.id);
  expect(rig.kinds()).toEqual(['bulk: ForwardedRequest']);
});

describe('repetitions', () => {
  test('are dropped until the first copy has arrived and its answer is overdue', async () => {
    const rig = new Rig();
    rig.turn([0, accept(500)]);
    await rig.clock.advance(5_000);
    expect(rig.kinds([0, accept(500)]).filter((kind) => kind.includes('Accept'))).toEqual([]);
    // The first mark was lost, and the peer answers a probe.
    rig.ack(2);
    expect(rig.kinds([0, accept(500)])).toEqual([]);
    await rig.clock.advance(400);
    expect(rig.kinds([0, accept(500)])).toEqual(['bulk: Accept', 'bulk: Mark']);
    rig.ack(3);
    await rig.clock.advance(1_500);
    expect(rig.deadlines.size).toBe(0);
  });

  test("of a large proposal are dropped while the leader's `Backlog` waits behind a full window", async () => {
    const [rig, large] = [new Rig(), forwarded(20 * KiB)];
    for (const { id } of rig.fragments([0, large])) rig.ack(id);
    for (let count = 0; count < 3; count++) {
      await rig.clock.advance(650);
      expect(rig.fragments([0, large])).toEqual([]);
      rig.links.received(peer, { kind: 'Backlog', lanes: [laneNumber(0, 'Accept')] });
    }
    await rig.clock.advance(1_200);
    expect(rig.kinds([0, large])).not.toEqual([]);
  });

  test('of a small proposal, which may have been lost, are sent once its answer is overdue', async () => {
    const rig = new Rig();
    rig.turn([0, forwarded()]);
    rig.ack(1);
    await rig.clock.advance(400);
    expect(rig.kinds([0, forwarded()])).toEqual(['bulk: SendNewValue', 'bulk: Mark']);
  });

  test('of proposals that the leader has refused are sent at once', () => {
    const rig = new Rig();
    rig.turn([0, forwarded()]);
    expect(rig.kinds([0, forwarded()])).toEqual([]);
    rig.links.at(2)?.refused(refusal('full', 1));
    expect(rig.kinds([0, forwarded()])).toEqual(['bulk: SendNewValue', 'bulk: Mark']);
  });

  test('of proposals that were overtaken are sent once, and later ones stay on the bulk channel', () => {
    const rig = new Rig();
    const sent = ['bulk: SendNewValue', 'bulk: Mark'];
    expect(rig.kinds([0, forwarded(10, [1, 2])])).toEqual(['consensus: SendNewValue']);
    expect(rig.kinds([0, forwarded(500, [3])])).toEqual(sent);
    rig.links.at(2)?.refused(refusal('gap', 1));
    expect(rig.kinds([0, forwarded(500, [1, 2, 3])])).toEqual(sent);
    rig.links.at(2)?.refused(refusal('gap', 2));
    expect(rig.kinds([0, forwarded(500, [2, 3])])).toEqual([]);
    // The repetition is lost if it is still missing after its mark.
    rig.ack(2);
    rig.links.at(2)?.refused(refusal('gap', 3));
    expect(rig.kinds([0, forwarded(500, [3])])).toEqual(sent);
    rig.ack(3);
    expect(rig.kinds([0, forwarded(10, [4])])).toEqual(sent);
  });
});

describe('fragments', () => {
  test('only a lost one is sent again, and the receiver gets the payload once', () => {
    const [rig, arrivals, message] = [new Rig(), new Arrivals(), accept(100 * KiB)];
    const [lost, ...open] = rig.fragments([0, message]);
    expect([lost, ...open].map((each) => each?.offset)).toEqual([0, 16 * KiB]);
    const payloads: Uint8Array[] = [];
    let bytes = 0;
    for (let fragment = open.shift(); fragment !== undefined; fragment = open.shift()) {
      bytes += fragment.data.length;
      payloads.push(...[arrivals.add(fragment) ?? []].flat());
      rig.ack(fragment.id);
      open.push(...rig.fragments());
    }
    const whole = encodePayload({ kind: 'messages', messages: [{ groupIdx: 0, historyId: 1, message }] });
    expect(payloads.map((payload) => Buffer.compare(payload, whole))).toEqual([0]);
    expect(bytes).toBe(whole.length);
  });

  const part = (
    payloadId: number,
    offset: number,
    length: number,
    oldestId = 1,
  ): FlowMessageOf<'Fragment'> => {
    const data = new Uint8Array(length);
    return { kind: 'Fragment', id: 1, isAlive: true, payloadId, oldestId, offset, totalBytes: 10, data };
  };

  test.each([false, true])(
    'whose acknowledgements were all lost deliver their payload once (sender seen as down: %s)',
    async (isDown) => {
      const [sender, { links: receiver }] = [new Rig(), new Rig()];
      const first = sender.fragments([0, accept(20 * KiB)]);
      expect(first.flatMap((fragment) => receiver.received(peer, fragment) ?? [])).toHaveLength(1);
      if (isDown) receiver.peerDown(peer.nodeId);
      await sender.clock.advance(100);
      // The peer answers the probe.
      sender.ack((first.at(-1) as FlowMessageOf<'Fragment'>).id + 1);
      const again = sender.fragments();
      expect(again).toHaveLength(first.length);
      expect(again.flatMap((fragment) => receiver.received(peer, fragment) ?? [])).toHaveLength(0);
    },
  );

  test('that overlap are refused', () => {
    const arrivals = new Arrivals();
    arrivals.add(part(1, 0, 6));
    expect(() => arrivals.add(part(1, 4, 4))).toThrow('fragments do not fit together');
  });

  test('of a payload that the sender has given up, or of its former process, are forgotten', () => {
    const { links } = new Rig();
    links.received(peer, part(1, 0, 5));
    links.received(peer, part(2, 0, 5, 2));
    expect(links.received(peer, part(1, 5, 5))).toBeUndefined();
    expect(links.received({ ...peer, boot: 2 }, part(2, 5, 5))).toBeUndefined();
  });
});

test('a full queue drops messages, but not a small one of another group, and the status says so', () => {
  const rig = new Rig();
  const value = new Uint8Array(MiB);
  for (let instanceId = 1; instanceId <= 130; instanceId++)
    rig.turn([0, { ...accept(0), entries: [{ instanceId, value }] } as Message]);
  rig.turn([1, accept(10 * KiB)]);
  const status = rig.links.status({ nodeId: 2, queuedBytes: 0, dropped: 0 } as PeerStatus);
  expect([Math.round(status.queuedBytes / MiB), status.dropped]).toEqual([128, 2]);
  expect(rig.links.at(2)?.isSending(1, 'Accept')).toBe(true);
});

describe('the status', () => {
  test('names a link that is stuck, until it delivers again', async () => {
    const rig = new Rig();
    const fragments = rig.fragments([0, accept(40 * KiB)]);
    await rig.clock.advance(2_000);
    expect(rig.links.lines).toEqual([]);
    await rig.clock.advance(1_500);
    expect(rig.links.lines).toEqual([expect.stringContaining('the link to node 2 is stuck')]);
    for (; fragments.length > 0; fragments.push(...rig.fragments())) rig.ack(fragments.shift()!.id);
    await rig.clock.advance(1_500);
    expect(rig.links.lines).toEqual([]);
  });

  test.each([
    [MiB, [expect.stringContaining('the link to node 2 is full: it carries 1.3 Mbit/s')]],
    [300 * KiB, []],
  ])('names a full link, but not a short burst (%d bytes)', async (bytes, lines) => {
    const rig = new Rig();
    const fragments = rig.fragments([0, accept(bytes)]);
    for (let step = 0; step < 35; step++) {
      await rig.clock.advance(100);
      rig.ack(fragments.shift()?.id ?? 0);
      fragments.push(...rig.fragments());
    }
    expect(rig.links.lines).toEqual(lines);
  });
});

test.each([
  [100, true],
  [1_000, false],
])(
  'a probe for %d bytes a ms, on a link that acknowledges one mark in 100 ms, passes: %s',
  async (bytesPerMs, passes) => {
    const rig = new Rig();
    let hasPassed = false;
    rig.links.at(2)?.probe(bytesPerMs, () => (hasPassed = true));
    const marks = new Set<number>();
    for (let step = 1; step <= 15; step++) {
      for (const { payload } of rig.turn())
        if (payload.kind === 'flow' && payload.message.kind === 'Mark') marks.add(payload.message.id);
      await rig.clock.advance(100);
      const [id = 0] = marks;
      marks.delete(id);
      rig.ack(id);
    }
    expect(hasPassed).toBe(passes);
    expect(rig.links.at(2)?.queuedBytes).toBeLessThanOrEqual(16 * KiB);
  },
);
