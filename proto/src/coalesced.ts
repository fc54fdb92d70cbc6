/**
 * Encodes and decodes the steady-state step of many groups (core protocol/coalesced-messages.ts). Every proposal waits for
 * both of its messages, so they do not pass through the generated code, which would build a list for each field first.
 *
 * The bytes are those of `CoalescedAccept` and `CoalescedAcceptReply` in schema/gaios.proto, each as a whole `Payload`. Each
 * field is a packed column of numbers with a fixed size, and has one element for each group.
 */

import { Buffer } from 'node:buffer';
import type { CoalescedMessage, GroupProposal, GroupVote } from '@gaios/core';
import { ballot, bytes as value, gid, group, instance, storageId } from './fields.ts';
import { PAYLOAD_FIELDS_MAX } from './limits.ts';
import { WireError } from './wire-error.ts';

/** The first byte of the tag in `Payload`. The second byte is 1 for both messages. */
const ACCEPT_TAG = 0xb2;
const REPLY_TAG = 0xba;
const LENGTH_DELIMITED = 2;

/** The field numbers. Both messages have the same ones from `GIDS` to `CHECKSUMS`. */
const ACCEPT_GROUPS = 1;
const LIVES = 2;
const PROPOSER = 1;
const REPLY_GROUPS = 2;
const GIDS = 3;
const BALLOTS = 4;
const INSTANCE_IDS = 5;
const CHECKSUMS = 6;
const VALUES = 7;

const varintBytes = (number: number): number => ((31 - Math.clz32(number | 1)) / 7 + 1) | 0;

const fieldBytes = (length: number): number => 1 + varintBytes(length) + length;

/** Returns the position after the number. */
const writeVarint = (bytes: Uint8Array, from: number, number: number): number => {
  let at = from;
  let rest = number;
  for (; rest > 0x7f; rest >>>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
};

/** Writes the tag and the length of a field, and returns the position of its contents. */
const beginField = (bytes: Uint8Array, at: number, field: number, length: number): number => {
  bytes[at] = (field << 3) | LENGTH_DELIMITED;
  return writeVarint(bytes, at + 1, length);
};

/** Copies each value once, into the payload. */
export const encodeCoalesced = (message: CoalescedMessage): Uint8Array => {
  const isAccept = message.kind === 'CoalescedAccept';
  const steps = isAccept ? message.proposals : message.votes;
  const proposer = isAccept ? undefined : storageId.encode(message.proposer);
  const narrow = 4 * steps.length;
  const wide = 2 * narrow;
  let size = 2 * fieldBytes(narrow) + 3 * fieldBytes(wide) + fieldBytes(proposer?.length ?? narrow);
  if (isAccept) for (const { step } of message.proposals) size += fieldBytes(step.value.length);
  const bytes = Buffer.allocUnsafe(2 + varintBytes(size) + size);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  bytes[0] = isAccept ? ACCEPT_TAG : REPLY_TAG;
  bytes[1] = 1;
  let at = writeVarint(bytes, 2, size);
  if (proposer !== undefined) {
    at = beginField(bytes, at, PROPOSER, proposer.length);
    bytes.set(proposer, at);
    at += proposer.length;
  }
  const groups = beginField(bytes, at, isAccept ? ACCEPT_GROUPS : REPLY_GROUPS, narrow);
  const lives = isAccept ? beginField(bytes, groups + narrow, LIVES, narrow) : groups;
  const gids = beginField(bytes, lives + narrow, GIDS, wide);
  const ballots = beginField(bytes, gids + wide, BALLOTS, wide);
  const instanceIds = beginField(bytes, ballots + wide, INSTANCE_IDS, wide);
  const checksums = beginField(bytes, instanceIds + wide, CHECKSUMS, narrow);
  at = checksums + narrow;
  for (let row = 0; row < steps.length; row++) {
    const { groupIdx, historyId, step } = steps[row]!;
    view.setUint32(groups + 4 * row, groupIdx, true);
    view.setFloat64(gids + 8 * row, historyId, true);
    view.setFloat64(ballots + 8 * row, step.ballot, true);
    view.setFloat64(instanceIds + 8 * row, step.instanceId, true);
    view.setUint32(checksums + 4 * row, step.checksum, true);
    if (!isAccept) continue;
    const proposal = message.proposals[row]!;
    view.setUint32(lives + 4 * row, proposal.life, true);
    at = beginField(bytes, at, VALUES, proposal.step.value.length);
    bytes.set(proposal.step.value, at);
    at += proposal.step.value.length;
  }
  return bytes;
};

export const isCoalesced = (bytes: Uint8Array): boolean =>
  bytes.length > 1 && bytes[1] === 1 && (bytes[0] === ACCEPT_TAG || bytes[0] === REPLY_TAG);

/** Reads the fields of a message in the order of their numbers, which is how every release writes them. */
class FieldReader {
  readonly view: DataView;
  /** The length of the field that `next` has found last. */
  length = 0;
  readonly #bytes: Uint8Array;
  #at = 2;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const size = this.#varint();
    if (size !== bytes.length - this.#at)
      throw new WireError('the step of many groups is not a whole payload');
  }

  /** Returns where the contents of the next field begin. */
  next(field: number, name: string): number {
    if (!this.has(field)) throw new WireError(`${name} is missing`);
    this.#at++;
    this.length = this.#varint();
    const from = this.#at;
    this.#at += this.length;
    if (this.#at > this.#bytes.length) throw new WireError(`${name} is cut off`);
    return from;
  }

  has(field: number): boolean {
    return this.#at < this.#bytes.length && this.#bytes[this.#at] === ((field << 3) | LENGTH_DELIMITED);
  }

  column(field: number, name: string, length: number): number {
    const from = this.next(field, name);
    if (this.length !== length) throw uneven(name);
    return from;
  }

  /** A view of the next field. It is no Buffer, because users may get a part of it. */
  bytes(field: number, name: string): Uint8Array {
    const from = this.next(field, name);
    return new Uint8Array(this.view.buffer, this.view.byteOffset + from, this.length);
  }

  #varint(): number {
    let number = 0;
    for (let shift = 0; shift < 35 && this.#at < this.#bytes.length; shift += 7) {
      const byte = this.#bytes[this.#at++]!;
      number |= (byte & 0x7f) << shift;
      if (byte < 0x80 && number >= 0) return number;
    }
    throw new WireError('a length is invalid');
  }
}

const uneven = (name: string): WireError => new WireError(`${name} does not have one element for each group`);

/**
 * Values in the result are views of `bytes`. Fields that a later version adds behind the known ones are ignored.
 * @throws WireError
 */
export const decodeCoalesced = (bytes: Uint8Array): CoalescedMessage => {
  const isAccept = bytes[0] === ACCEPT_TAG;
  const reader = new FieldReader(bytes);
  const { view } = reader;
  const proposer = isAccept ? '' : storageId.decode(reader.bytes(PROPOSER, 'proposer'), 'proposer');
  const groups = reader.next(isAccept ? ACCEPT_GROUPS : REPLY_GROUPS, 'groups');
  const narrow = reader.length;
  const count = narrow / 4;
  if (!Number.isInteger(count) || count < 1 || count > PAYLOAD_FIELDS_MAX)
    throw new WireError(`groups has ${narrow} bytes`);
  const lives = isAccept ? reader.column(LIVES, 'lives', narrow) : 0;
  const gids = reader.column(GIDS, 'gids', 2 * narrow);
  const ballots = reader.column(BALLOTS, 'ballots', 2 * narrow);
  const instanceIds = reader.column(INSTANCE_IDS, 'instanceIds', 2 * narrow);
  const checksums = reader.column(CHECKSUMS, 'checksums', narrow);
  const steps: (GroupVote | GroupProposal)[] = [];
  for (let row = 0; row < count; row++) {
    const groupIdx = group.decode(view.getUint32(groups + 4 * row, true), 'groups');
    const historyId = gid.decode(view.getFloat64(gids + 8 * row, true), 'gids');
    const at = ballot.decode(view.getFloat64(ballots + 8 * row, true), 'ballots');
    const instanceId = instance.decode(view.getFloat64(instanceIds + 8 * row, true), 'instanceIds');
    const checksum = view.getUint32(checksums + 4 * row, true);
    if (isAccept) {
      const life = view.getUint32(lives + 4 * row, true);
      const step = {
        instanceId,
        ballot: at,
        checksum,
        value: value.decode(reader.bytes(VALUES, 'values'), 'values'),
      };
      steps.push({ groupIdx, historyId, life, step });
    } else steps.push({ groupIdx, historyId, step: { instanceId, ballot: at, checksum } });
  }
  if (reader.has(VALUES) && isAccept) throw uneven('values');
  return isAccept
    ? { kind: 'CoalescedAccept', proposals: steps as GroupProposal[] }
    : { kind: 'CoalescedAcceptReply', proposer, votes: steps };
};
