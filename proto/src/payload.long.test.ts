import { describe, expect, test } from '@jest/globals';
import { type GroupMessage, makeBallot, type Message, type MessageKind } from '@gaios/core';
import { gaios } from '#proto';
import fc from 'fast-check';
import protobuf from 'protobufjs/minimal.js';
import {
  anyCheckpointKind,
  anyCoalescedKind,
  anyFactKind,
  anyKind,
  anyLeadKind,
  anyPairKind,
  anyPayload,
  anyRowKind,
  checkpointMessageOf,
  coalescedMessageOf,
  factMessageOf,
  anyForwardKind,
  forwardMessageOf,
  leadMessageOf,
  messageOf,
  pairMessageOf,
  rowMessageOf,
} from '../test/arbitraries.ts';
import {
  decodePayload,
  encodePayload,
  messageKinds,
  nodeMessageKinds,
  PAYLOAD_FIELDS_MAX,
  WireError,
} from './index.ts';

const { Writer } = protobuf;
const ballot = makeBallot(3, 2);
const storageId = '00112233445566778899aabbccddeeff';

/** Copies the payload, so that it does not share memory with the writer. */
const encode = (...messages: Message[]): Uint8Array =>
  new Uint8Array(
    encodePayload({
      kind: 'messages',
      messages: messages.map((message) => ({ groupIdx: 7, historyId: 9, message })),
    }),
  );

const decodeOne = (bytes: Uint8Array): GroupMessage | undefined => {
  const payload = decodePayload(bytes);
  return payload.kind === 'messages' ? payload.messages[0] : undefined;
};

const reasonOf = (bytes: Uint8Array): string => {
  try {
    decodePayload(bytes);
  } catch (error) {
    if (error instanceof WireError) return error.reason;
    throw error;
  }
  return 'accepted';
};

/** Encodes a message without any checks, as a faulty node might. */
const encodeRaw = (wire: gaios.v1.GroupMessage.$Properties): Uint8Array =>
  new Uint8Array(gaios.v1.Payload.encode({ messages: [wire] }).finish());

describe('round trip', () => {
  test.each(anyKind)('%s', (kind) => {
    fc.assert(
      fc.property(messageOf(kind), (message) => {
        expect(decodeOne(encode(message))).toStrictEqual({ groupIdx: 7, historyId: 9, message });
      }),
      { numRuns: 200 },
    );
  });

  test('of a message with the incarnation of its group', () => {
    const message = { kind: 'AskForLearn', from: 3 } as const;
    const messages = [{ groupIdx: 7, life: 3, historyId: 0, message }];
    expect(decodePayload(encodePayload({ kind: 'messages', messages }))).toMatchObject({ messages });
  });

  test('of whole payloads', () => {
    fc.assert(
      fc.property(anyPayload, (payload) => {
        expect(decodePayload(encodePayload(payload))).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each(anyPairKind)('%s', (kind) => {
    fc.assert(
      fc.property(pairMessageOf(kind), (message) => {
        const payload = { kind: 'pair', message } as const;
        expect(decodePayload(new Uint8Array(encodePayload(payload)))).toStrictEqual({
          ...payload,
          skipped: 0,
        });
      }),
    );
  });

  test.each(anyLeadKind)('%s', (kind) => {
    fc.assert(
      fc.property(leadMessageOf(kind), (message) => {
        const payload = { kind: 'lead', message } as const;
        expect(decodePayload(new Uint8Array(encodePayload(payload)))).toStrictEqual({
          ...payload,
          skipped: 0,
        });
      }),
    );
  });

  test.each(anyFactKind)('%s', (kind) => {
    fc.assert(
      fc.property(factMessageOf(kind), (message) => {
        const payload = { kind: 'facts', message } as const;
        const bytes = new Uint8Array(encodePayload(payload));
        expect(decodePayload(bytes)).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each(anyForwardKind)('%s', (kind) => {
    fc.assert(
      fc.property(forwardMessageOf(kind), (message) => {
        const payload = { kind: 'forward', message } as const;
        const bytes = new Uint8Array(encodePayload(payload));
        expect(decodePayload(bytes)).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each(anyRowKind)('%s', (kind) => {
    fc.assert(
      fc.property(rowMessageOf(kind), (message) => {
        const payload = { kind: 'rows', message } as const;
        const bytes = new Uint8Array(encodePayload(payload));
        expect(decodePayload(bytes)).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each(anyCheckpointKind)('%s', (kind) => {
    fc.assert(
      fc.property(checkpointMessageOf(kind), (message) => {
        const payload = { kind: 'checkpoint', message } as const;
        const bytes = new Uint8Array(encodePayload(payload));
        expect(decodePayload(bytes)).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each(anyCoalescedKind)('%s', (kind) => {
    fc.assert(
      fc.property(coalescedMessageOf(kind), (message) => {
        const payload = { kind: 'coalesced', message } as const;
        const bytes = new Uint8Array(encodePayload(payload));
        expect(decodePayload(bytes)).toStrictEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  // Nodes of 0.12.0 read and write these two messages with the generated code.
  test.each(anyCoalescedKind)('%s has the bytes that the schema gives it', (kind) => {
    fc.assert(
      fc.property(coalescedMessageOf(kind), (message) => {
        const steps = message.proposals ?? message.votes;
        const columns = {
          groups: steps.map(({ groupIdx }) => groupIdx),
          gids: steps.map(({ historyId }) => historyId),
          ballots: steps.map(({ step }) => step.ballot),
          instanceIds: steps.map(({ step }) => step.instanceId),
          checksums: steps.map(({ step }) => step.checksum),
        };
        const [lives, values] = [steps.map(({ life }) => life), steps.map(({ step }) => step.value)];
        const wire =
          kind === 'CoalescedAccept'
            ? { coalescedAccept: { ...columns, lives, values } }
            : { coalescedAcceptReply: { ...columns, proposer: Buffer.from(message.proposer, 'hex') } };
        const generated = Buffer.from(gaios.v1.Payload.encode(wire).finish());
        expect(Buffer.from(encodePayload({ kind: 'coalesced', message }))).toEqual(generated);
        for (let length = 2; length < Math.min(generated.length, 200); length++)
          expect(() => decodePayload(generated.subarray(0, length))).toThrow(WireError);
      }),
    );
  });

  test('Stalls', () => {
    const [groupIdx, smId, instanceId] = [fc.nat(9_999), fc.nat(2 ** 31), fc.nat()];
    const cause = fc.nat(2 ** 32 - 1);
    const report = fc.record({ groupIdx, smId, instanceId, cause, isShared: fc.boolean() });
    fc.assert(
      fc.property(fc.array(report), (reports) => {
        const payload = { kind: 'stalls', message: { kind: 'Stalls', reports } } as const;
        expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test('Lagging and Current', () => {
    const groups = fc.array(fc.record({ groupIdx: fc.nat(9_999), instanceId: fc.nat() }));
    const anyMessage = fc.oneof(
      fc.record({ kind: fc.constant('Lagging' as const), groups }),
      fc.record({ kind: fc.constant('Current' as const), groupIdxs: fc.array(fc.nat(9_999)) }),
    );
    fc.assert(
      fc.property(anyMessage, (message) => {
        const payload = { kind: 'lag', message } as const;
        expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
      }),
    );
  });

  test.each([[[]], [[1, 65_535]]])('SteadyLinks to %j', (nodeIds) => {
    const payload = { kind: 'links', message: { kind: 'SteadyLinks', nodeIds } } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  test.each([
    [0, []],
    [10, [{ groupIdx: 65_535, priority: 0 }]],
  ])('Priorities of %d, except for %j', (priority, groups) => {
    const payload = { kind: 'priorities', message: { kind: 'Priorities', priority, groups } } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  const place = { payloadId: 2 ** 53 - 2, oldestId: 1, offset: 2 ** 26, totalBytes: 2 ** 27 };
  const flowMessages = [
    { kind: 'Mark', id: 1, isAlive: false },
    { kind: 'Ack', id: 2 ** 53 - 1, isAlive: true },
    { kind: 'Fragment', id: 7, isAlive: true, ...place, data: Uint8Array.of(1, 2, 3) },
    { kind: 'Backlog', lanes: [0, 524_287] },
  ] as const;

  test.each(flowMessages)('$kind', (message) => {
    const payload = { kind: 'flow', message } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  const probeMessages = [
    { kind: 'AskForProbe', bytesPerSecond: 1, nodeIds: [2, 65_535] },
    { kind: 'ProbeResult', nodeIds: [3] },
    { kind: 'Padding', data: Uint8Array.of(0, 0) },
  ] as const;

  test.each(probeMessages)('$kind', (message) => {
    const payload = { kind: 'probe', message } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  const autopilotMessages = [
    {
      kind: 'Presence',
      address: '[::1]:7100',
      zone: 'zöne',
      phase: 'stopping',
      unfit: [0, 65_535],
      groups: [
        {
          groupIdx: 7,
          version: 2 ** 40,
          voters: [1, 2],
          learners: [3],
          outgoing: [65_535],
          isChanging: true,
          isSmall: false,
          hasOldAddress: true,
          problem: 'no quorum',
          gid: 2 ** 50,
          isStalled: true,
          machines: '1@2',
          returning: [3],
          mayReadmit: true,
        },
      ],
      isEverywhere: true,
      hasFixedMachines: true,
      groupCount: 8,
      groupLimit: 9,
    },
    {
      kind: 'Orders',
      samples: [0, 7],
      orders: [
        {
          groupIdx: 0,
          from: [1],
          members: [
            { nodeId: 1, address: 'a:1', role: 'learner' },
            { nodeId: 2, address: 'b:1', role: 'voter' },
          ],
        },
      ],
      phase: 'new',
      heldFor: '',
      steps: [{ groupIdx: 0, reason: 'adding node 2' }],
      stepsLeft: 500,
      waitsFor: ['a leader'],
    },
  ] as const;

  test.each(autopilotMessages)('$kind', (message) => {
    const payload = { kind: 'autopilot', message } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  test('SlowDisk', () => {
    const payload = { kind: 'disk', message: { kind: 'SlowDisk', writeMs: 2_000 } } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  test.each([{ isFull: true, freeBytes: 2 ** 33 }, { isFull: false }])('DiskSpace: %j', (fields) => {
    const payload = { kind: 'space', message: { kind: 'DiskSpace', ...fields } } as const;
    expect(decodePayload(new Uint8Array(encodePayload(payload)))).toEqual({ ...payload, skipped: 0 });
  });

  test('every kind has a generator here', () => {
    expect(anyKind.toSorted()).toEqual(messageKinds.toSorted());
    const ofNodes = [
      ...anyPairKind,
      ...anyLeadKind,
      ...anyFactKind,
      ...anyCheckpointKind,
      ...anyRowKind,
      ...anyForwardKind,
      'ClientUrl',
      'DiskSpace',
      'Stalls',
      'Lagging',
      'Current',
      'SlowDisk',
      'SteadyLinks',
      'Priorities',
      ...[...flowMessages, ...probeMessages, ...autopilotMessages].map(({ kind }) => kind),
    ];
    expect(ofNodes.toSorted()).toEqual(nodeMessageKinds.toSorted());
  });
});

describe('values', () => {
  const accept: Message = {
    kind: 'Accept',
    ballot,
    chosenUpTo: 4,
    checksum: 5,
    entries: [{ instanceId: 5, value: Uint8Array.of(1, 2, 3) }],
  };
  const valueIn = (bytes: Uint8Array): Uint8Array | undefined => {
    const message = decodeOne(bytes)?.message;
    return message?.kind === 'Accept' ? message.entries[0]?.value : undefined;
  };

  test('are views of the payload', () => {
    const bytes = encode(accept);
    expect(valueIn(bytes)?.buffer).toBe(bytes.buffer);
  });

  test('are plain Uint8Arrays, also when the payload is a Buffer', () => {
    const value = valueIn(Buffer.from(encode(accept)));
    expect(value).toEqual(Uint8Array.of(1, 2, 3));
    expect(Buffer.isBuffer(value)).toBe(false);
  });
});

describe('refused', () => {
  const accept = {
    ballot,
    entries: [{ instanceId: 5, value: new Uint8Array(1) }],
    chosenUpTo: 4,
    checksum: 5,
  };
  const vote = { ballot, proposer: Buffer.from(storageId, 'hex'), instanceIds: [1], promised: ballot };
  const proposal = { nodeId: 1, storageId: vote.proposer, boot: 1, seq: 1, floor: 1, smId: 1 };
  const newValue = (fields: object): object => ({
    sendNewValue: { boot: 1, units: [{ proposals: [{ ...proposal, ...fields }] }] },
  });

  const cases: readonly (readonly [string, object, RegExp])[] = [
    ['a group beyond 65535', { groupIdx: 65_536, prepare: { ballot, from: 1 } }, /groupIdx 65536/],
    ['a negative gid', { gid: -1, prepare: { ballot, from: 1 } }, /gid -1/],
    ['a gid beyond 2^53', { gid: 2 ** 53, prepare: { ballot, from: 1 } }, /gid/],
    ['a fraction', { prepare: { ballot, from: 1.5 } }, /Prepare: from 1.5/],
    ['NaN', { prepare: { ballot, from: Number.NaN } }, /from NaN/],
    ['infinity', { prepare: { ballot, from: Infinity } }, /from Infinity/],
    ['minus zero', { sendLearnValueAck: { upTo: -0 } }, /upTo/],
    ['minus zero for a ballot', { prepareDryRunReply: { ...vote, promised: -0 } }, /promised/],
    ['instance 0 where it is not allowed', { prepare: { ballot } }, /from 0/],
    ['an instance of 2^47', { prepare: { ballot, from: 2 ** 47 } }, /from/],
    ['a ballot without a node', { prepare: { ballot: 65_536, from: 1 } }, /ballot 65536/],
    ['a ballot of round 0', { prepare: { ballot: 7, from: 1 } }, /ballot 7/],
    ['no ballot', { prepare: { from: 1 } }, /ballot 0/],
    [
      'a short storageId',
      { acceptReply: { ...vote, proposer: new Uint8Array(15), verdict: 1 } },
      /proposer has 15/,
    ],
    ['no storageId', { acceptReply: { ...vote, proposer: undefined, verdict: 1 } }, /proposer has 0/],
    ['no verdict', { acceptReply: { ...vote } }, /verdict 0/],
    ['an unknown verdict', { acceptReply: { ...vote, verdict: 4 } }, /verdict 4/],
    ['an Accept without entries', { accept: { ...accept, entries: [] } }, /entries is empty/],
    ['a value for instance 0', { accept: { ...accept, entries: [{}] } }, /instanceId 0/],
    // The decoders of these two are written by hand, so no table ensures that all fields are checked.
    ['an Accept with an invalid ballot', { accept: { ...accept, ballot: 65_536 } }, /Accept: ballot 65536/],
    [
      'an Accept with an invalid instance',
      { accept: { ...accept, chosenUpTo: 1.5 } },
      /Accept: chosenUpTo 1.5/,
    ],
    [
      'a vote with an invalid ballot',
      { acceptReply: { ...vote, verdict: 1, ballot: 65_536 } },
      /ballot 65536/,
    ],
    [
      'a vote for an invalid instance',
      { acceptReply: { ...vote, verdict: 1, instanceIds: [2, 0.5] } },
      /Ids 0.5/,
    ],
    ['a vote with an invalid promise', { acceptReply: { ...vote, verdict: 1, promised: 7 } }, /promised 7/],
    [
      'a vote with an invalid chosenUpTo',
      { acceptReply: { ...vote, verdict: 1, chosenUpTo: -1 } },
      /UpTo -1/,
    ],
    ['an empty unit', { sendNewValue: { boot: 1, units: [{}] } }, /units is empty/],
    ['boot 0', { sendNewValue: { units: [{ proposals: [proposal] }] } }, /boot 0/],
    ['a proposal from node 0', newValue({ nodeId: 0 }), /nodeId 0/],
    ['a proposal from node 65536', newValue({ nodeId: 65_536 }), /nodeId 65536/],
    ['a proposal with seq 0', newValue({ seq: 0 }), /seq 0/],
    ['a proposal with a short storageId', newValue({ storageId: new Uint8Array(3) }), /storageId has 3/],
    ['a proposal that would stop every replica', newValue({ smId: 2 ** 32 - 1 }), /machine 4294967295/],
  ];
  test.each(cases)('%s', (_name, wire, reason) => {
    expect(reasonOf(encodeRaw(wire))).toMatch(reason);
  });

  test('a heartbeat with seq 0, and one with other messages', () => {
    const heartbeat = { seq: 0, echo: 1 };
    expect(reasonOf(gaios.v1.Payload.encode({ heartbeat }).finish())).toMatch(/seq 0/);
    const both = { heartbeat: { seq: 1 }, messages: [{}] };
    expect(reasonOf(gaios.v1.Payload.encode(both).finish())).toMatch(/Heartbeat with messages/);
    const two = { heartbeat: { seq: 1 }, dropSupport: { epoch: 1 } };
    expect(reasonOf(gaios.v1.Payload.encode(two).finish())).toMatch(/Heartbeat with DropSupport/);
    const answer = { boot: 1, seq: 1, durationMs: Infinity };
    expect(reasonOf(gaios.v1.Payload.encode({ heartbeatAnswer: answer }).finish())).toMatch(
      /durationMs Infinity/,
    );
  });

  test('the steps of many groups if the lists do not match', () => {
    const one = { groups: [1], gids: [9], ballots: [ballot], instanceIds: [5], checksums: [0] };
    const proposals = { ...one, lives: [0], values: [new Uint8Array(1)] };
    const votes = { ...one, proposer: vote.proposer };
    const reasons = (more: object): string[] => [
      reasonOf(gaios.v1.Payload.encode({ coalescedAccept: { ...proposals, ...more } }).finish()),
      reasonOf(gaios.v1.Payload.encode({ coalescedAcceptReply: { ...votes, ...more } }).finish()),
    ];
    expect(reasons({})).toEqual(['accepted', 'accepted']);
    const longer = Object.entries(one).map(([name, list]) => ({ [name]: [...list, ...list] }));
    const uneven = expect.stringMatching(/does not have one element for each group/);
    for (const more of longer) expect(reasons(more)).toEqual([uneven, uneven]);
    for (const more of [{ lives: [0, 0] }, { values: [...proposals.values, ...proposals.values] }])
      expect(reasons(more)[0]).toEqual(uneven);
    expect(reasons({ instanceIds: [] })).toEqual(Array(2).fill('instanceIds is missing'));
    expect(reasons({ values: [] })[0]).toBe('values is missing');
  });

  // Their decoders are written by hand, so no table ensures that all fields are checked.
  test.each(Object.entries({ groups: 65_536, gids: -1, ballots: 7, instanceIds: 0 }))(
    'the steps of many groups with invalid %s',
    (name, value) => {
      const step = {
        groups: [1],
        gids: [9],
        ballots: [ballot],
        instanceIds: [5],
        checksums: [0],
        [name]: [value],
      };
      const coalescedAccept = { ...step, lives: [0], values: [new Uint8Array(1)] };
      const coalescedAcceptReply = { ...step, proposer: vote.proposer };
      for (const payload of [{ coalescedAccept }, { coalescedAcceptReply }])
        expect(reasonOf(gaios.v1.Payload.encode(payload).finish())).toMatch(`${name} ${value} is not`);
    },
  );

  test('too many empty elements', () => {
    // Each has two bytes on the wire and would become an object.
    const bytes = new Uint8Array(2 * (PAYLOAD_FIELDS_MAX + 1));
    for (let at = 0; at < bytes.length; at += 2) bytes[at] = 0x12;
    expect(reasonOf(bytes)).toMatch(/fields/);
  });
});

describe('caches that are shared by payloads', () => {
  const reply = (proposer: string): Message => ({
    kind: 'ConfirmLeaderReply',
    ballot,
    proposer,
    round: 1,
    promised: 0,
  });
  const ids = ['0', 'a', 'f'].map((digit) => digit.repeat(32));

  test('return the right storageId if several alternate', () => {
    for (const order of [ids, ids.toReversed(), [...ids, ...ids]]) {
      const messages = order.map((id) => ({ groupIdx: 7, historyId: 9, message: reply(id) }));
      expect(decodePayload(encodePayload({ kind: 'messages', messages }))).toMatchObject({ messages });
    }
  });

  test('return the storageId in lower case, even if it was encoded from upper case', () => {
    const [, id = ''] = ids;
    expect(decodeOne(encode(reply(id.toUpperCase())))?.message).toEqual(reply(id));
    expect(decodeOne(encode(reply(id)))?.message).toEqual(reply(id));
  });

  test('do not affect payloads that were encoded earlier, also after a failed encoding', () => {
    const accept = (value: Uint8Array): Message => ({
      kind: 'Accept',
      ballot,
      entries: [{ instanceId: 1, value }],
      chosenUpTo: 0,
      checksum: 0,
    });
    const failing = Object.defineProperty({}, 'length', {
      get: () => {
        throw new Error('in the middle of writing');
      },
    }) as Uint8Array;
    const values = [10, 100_000, 3_000_000, 0, 5000, 20].map((length) => new Uint8Array(length).fill(length));
    const payloads = values.map((value) => {
      expect(() => encode(accept(failing))).toThrow(/in the middle/);
      return encodePayload({
        kind: 'messages',
        messages: [{ groupIdx: 7, historyId: 9, message: accept(value) }],
      });
    });
    const read = payloads.map((bytes) => {
      const message = decodeOne(bytes)?.message;
      return message?.kind === 'Accept' ? message.entries[0]?.value : undefined;
    });
    expect(values.every((value, at) => Buffer.from(value).equals(read[at] ?? failing))).toBe(true);
  });
});

test('if a faulty node sends two messages in place of one, one is decoded', () => {
  const bytes = encodeRaw({ groupIdx: 7, gid: 9, prepare: { ballot, from: 3 }, askForLearn: { from: 3 } });
  expect(decodePayload(bytes)).toMatchObject({ messages: [{ message: { kind: 'Prepare' } }], skipped: 0 });
});

describe('from a later version', () => {
  test('a message of an unknown kind is skipped and counted', () => {
    const unknown = Writer.create()
      .uint32((2 << 3) | 2)
      .fork()
      .uint32(8)
      .uint32(7)
      .uint32((999 << 3) | 2)
      .fork()
      .uint32(8)
      .uint32(1)
      .ldelim()
      .ldelim();
    const bytes = Buffer.concat([unknown.finish(), encode({ kind: 'AskForLearn', from: 3 })]);
    expect(decodePayload(bytes)).toEqual({
      kind: 'messages',
      messages: [{ groupIdx: 7, historyId: 9, message: { kind: 'AskForLearn', from: 3 } }],
      skipped: 1,
    });
  });

  test('unknown fields are ignored, in payload and message', () => {
    const body = Writer.create()
      .uint32((1 << 3) | 1)
      .double(3)
      .uint32((77 << 3) | 2)
      .string('new');
    const message = Writer.create()
      .uint32((18 << 3) | 2)
      .bytes(body.finish())
      .uint32(78 << 3)
      .uint32(5);
    const payload = Writer.create()
      .uint32((2 << 3) | 2)
      .bytes(message.finish())
      .uint32((79 << 3) | 2)
      .string('x');
    expect(decodeOne(payload.finish())?.message).toStrictEqual({ kind: 'AskForLearn', from: 3 });
  });

  test('an unknown kind of payload is decoded as an empty one', () => {
    const bytes = Writer.create()
      .uint32((79 << 3) | 2)
      .string('x')
      .finish();
    expect(decodePayload(bytes)).toEqual({ kind: 'messages', messages: [], skipped: 0 });
  });
});

describe('garbage', () => {
  /** Expects that the bytes are refused with a WireError, or decoded to a payload that survives a round trip. */
  const expectSurvives = (bytes: Uint8Array): void => {
    let decoded;
    try {
      decoded = decodePayload(bytes);
    } catch (error) {
      expect(error).toBeInstanceOf(WireError);
      return;
    }
    const { skipped: _, ...payload } = decoded;
    expect(decodePayload(encodePayload(payload))).toStrictEqual({ ...payload, skipped: 0 });
  };

  test('random bytes', () => {
    fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), expectSurvives), { numRuns: 3000 });
  });

  test('every prefix of a payload', () => {
    fc.assert(
      fc.property(anyPayload, (payload) => {
        const bytes = encodePayload(payload);
        for (let length = 0; length < bytes.length; length++) expectSurvives(bytes.subarray(0, length));
      }),
      { numRuns: 20 },
    );
  });

  test('payloads with some bytes changed', () => {
    const change = fc.record({ at: fc.nat(), to: fc.integer({ min: 0, max: 255 }) });
    fc.assert(
      fc.property(anyPayload, fc.array(change, { minLength: 1, maxLength: 4 }), (payload, changes) => {
        const bytes = new Uint8Array(encodePayload(payload));
        if (bytes.length === 0) return;
        for (const { at, to } of changes) bytes[at % bytes.length] = to;
        expectSurvives(bytes);
      }),
      { numRuns: 3000 },
    );
  });

  test('deeply nested protobuf groups', () => {
    expectSurvives(new Uint8Array(1_000_000).fill((50 << 3) | 3));
  });
});

test('encoding an invalid storageId throws', () => {
  const message: Message = { kind: 'ConfirmLeaderReply', ballot, proposer: 'n1', round: 1, promised: 0 };
  expect(() => encode(message)).toThrow(/32 hexadecimal/);
});

test('the schema has the same message names as core', () => {
  const names: readonly string[] = Object.keys(gaios.v1);
  const missing = messageKinds.filter((kind: MessageKind) => !names.includes(kind));
  expect(missing).toEqual([]);
});
