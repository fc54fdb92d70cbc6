/** The types of all fields of the messages between replicas, which packages/core/src/protocol/messages.ts documents. */

import type {
  InstanceValue,
  LearnedValue,
  Message,
  MessageKind,
  MessageMap,
  MessageOf,
  Reported,
} from '@gaios/core';
import { isSoundValue, type Proposal } from '@gaios/sm-base';
import { gaios } from '#proto';
import { type Body, bodyOf } from './bodies.ts';
import {
  ballot,
  ballotIfAny,
  ballotOrNone,
  boot,
  bytes,
  counter,
  counterOrNone,
  type Field,
  flag,
  instance,
  instanceOrNone,
  list,
  node,
  nodeIfAny,
  nodeOrNone,
  oneOf,
  type Spec,
  storageId,
  struct,
  unsigned32,
  wrappedList,
} from './fields.ts';
import { WireError } from './wire-error.ts';

type Schema = typeof gaios.v1;
/** Messages have the same names in the schema. A missing one causes a compile error here. */
type Wire<K extends MessageKind> = InstanceType<Schema[K]>;

const reported = struct<Reported, gaios.v1.Reported>({
  instanceId: instance,
  ballot,
  chosen: flag,
  value: bytes,
});
const learnedValue = struct<LearnedValue, gaios.v1.LearnedValue>({
  instanceId: instance,
  ballot,
  value: bytes,
});
const anyProposal = struct<Proposal, gaios.v1.Proposal>({
  nodeId: node,
  storageId,
  boot,
  seq: counter,
  floor: counterOrNone,
  smId: unsigned32,
  payload: bytes,
});
/** Checked here, because the leader puts a proposal into the log unchanged. */
const proposal: typeof anyProposal = {
  ...anyProposal,
  decode: (wire, name) => {
    const value = anyProposal.decode(wire, name);
    if (!isSoundValue(value)) throw new WireError(`a proposal for machine ${value.smId} is invalid`);
    return value;
  },
};

/**
 * The messages that are sent for each instance have hand-written decoders. The loops of `struct` are shared by all
 * kinds, so V8 cannot optimize their property accesses, and they take two to three times as long.
 */
export const instanceValue: Field<InstanceValue, gaios.v1.InstanceValue> = {
  decode: (wire) => ({
    instanceId: instance.decode(wire.instanceId, 'instanceId'),
    value: bytes.decode(wire.value, 'value'),
  }),
};
const entries = list(instanceValue, 1);
const instanceIds = list(instance, 0);
const verdict = oneOf({ accepted: 1, refused: 2, chosen: 3 });

const frequent: { readonly [K in 'Accept' | 'AcceptReply']: Field<MessageOf<K>, Wire<K>> } = {
  Accept: {
    decode: (wire) => ({
      kind: 'Accept',
      ballot: ballot.decode(wire.ballot, 'ballot'),
      entries: entries.decode(wire.entries, 'entries'),
      chosenUpTo: instanceOrNone.decode(wire.chosenUpTo, 'chosenUpTo'),
      checksum: unsigned32.decode(wire.checksum, 'checksum'),
    }),
  },
  AcceptReply: {
    decode: (wire) => ({
      kind: 'AcceptReply',
      ballot: ballot.decode(wire.ballot, 'ballot'),
      proposer: storageId.decode(wire.proposer, 'proposer'),
      verdict: verdict.decode(wire.verdict, 'verdict'),
      instanceIds: instanceIds.decode(wire.instanceIds, 'instanceIds'),
      promised: ballotOrNone.decode(wire.promised, 'promised'),
      chosenUpTo: instanceOrNone.decode(wire.chosenUpTo, 'chosenUpTo'),
      checksum: unsigned32.decode(wire.checksum, 'checksum'),
    }),
    encode: (message) => ({
      ...message,
      proposer: storageId.encode(message.proposer),
      verdict: verdict.encode(message.verdict),
      instanceIds: message.instanceIds as number[],
    }),
  },
};

const specs: { readonly [K in Exclude<MessageKind, keyof typeof frequent>]: Spec<MessageMap[K], Wire<K>> } = {
  PrepareDryRun: { ballot, from: instance },
  PrepareDryRunReply: {
    ballot,
    proposer: storageId,
    granted: flag,
    promised: ballotOrNone,
    leader: nodeOrNone,
    chosenUpTo: instanceOrNone,
    minChosen: instance,
  },
  Prepare: { ballot, from: instance },
  PrepareReply: {
    ballot,
    proposer: storageId,
    from: instance,
    verdict: oneOf({ promised: 1, refused: 2, chosen: 3 }),
    promised: ballotOrNone,
    chosenUpTo: instanceOrNone,
    minChosen: instance,
    accepted: list(reported, 0),
    next: instanceOrNone,
  },
  ProposerSendSuccess: { ballot, chosenUpTo: instanceOrNone, checksum: unsigned32 },
  ProposerSendSuccessReply: {
    ballot,
    proposer: storageId,
    promised: ballotOrNone,
    chosenUpTo: instanceOrNone,
    checksum: unsigned32,
  },
  Release: { ballot },
  ReleaseReply: { ballot },
  Fortified: { ballot, proposer: storageId, boot, epoch: counter },
  RefusedFor: { ballot },
  Transfer: { ballot, chosenUpTo: instanceOrNone },
  ReleasedTo: { ballot },
  AskForLearn: { from: instance },
  SendNowInstanceId: { chosenUpTo: instanceOrNone, minChosen: instance, leader: nodeIfAny },
  ConfirmAskForLearn: { from: instance },
  SendLearnValue: { entries: list(learnedValue, 0), chosenUpTo: instanceOrNone },
  SendLearnValueAck: { upTo: instanceOrNone },
  SendNewValue: { boot, units: list(wrappedList('proposals', list(proposal, 1)), 0), origin: nodeIfAny },
  SendNewValueReply: {
    boot,
    verdict: oneOf({ gap: 1, full: 2, 'not-leader': 3 }),
    expected: counterOrNone,
    leader: nodeOrNone,
    ballot: ballotOrNone,
    origin: nodeIfAny,
  },
  AskForReadIndex: { boot, requestId: counterOrNone, origin: nodeIfAny, promised: ballotIfAny },
  ReadIndex: { boot, requestId: counterOrNone, instanceId: instanceOrNone, origin: nodeIfAny },
  ConfirmLeader: { ballot, round: counterOrNone },
  ConfirmLeaderReply: { ballot, proposer: storageId, round: counterOrNone, promised: ballotOrNone },
  CompareChecksum: { instanceId: instance, checksum: unsigned32 },
  CompareChecksumReply: { instanceId: instanceOrNone, checksum: unsigned32 },
};

export interface Row extends Body<MessageKind> {
  readonly kind: MessageKind;
  readonly codec: Field<Message, object>;
}

const rowOf = (kind: MessageKind, codec: Field<Message, object>): Row => ({
  kind,
  codec,
  ...bodyOf(gaios.v1.GroupMessage, kind),
});

const codecs = {
  // These come first, because decoding tries the kinds in this order.
  ...frequent,
  ...Object.fromEntries(
    Object.entries(specs).map(([kind, spec]) => [
      kind,
      struct(spec as Spec<Message, object>, { kind } as Partial<Message>),
    ]),
  ),
} as unknown as Readonly<Record<MessageKind, Field<Message, object>>>;

export const messageKinds = Object.keys(codecs) as readonly MessageKind[];
export const rows = Object.fromEntries(
  messageKinds.map((kind) => [kind, rowOf(kind, codecs[kind])]),
) as Readonly<Record<MessageKind, Row>>;
