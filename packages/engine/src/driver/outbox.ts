/**
 * Collects what one turn sends to each peer, so that the messages of all groups leave in one payload. Steps that groups
 * take together have a payload of their own (coalescing.ts). Large values use the bulk connection, so that they do not
 * delay urgent messages. For a while, later values of the same group use it as well, so that they do not overtake the
 * large ones. The protocol would tolerate that, but would request again what is merely late.
 */

import type { Clock, Transport, Channel } from '@gaios/sm-base';
import type { GroupMessage, InstanceValue, Message, MessageKind, MessageOf } from '@gaios/core';
import { encodePayload } from '@gaios/proto';

export interface OutboxLimits {
  readonly payloadBytesMax: number;
  readonly bulkBytes: number;
  readonly bulkStickyMs: number;
}

const sumBytes = (items: readonly { readonly value: Uint8Array }[]): number => {
  let bytes = 0;
  for (const { value } of items) bytes += value.length;
  return bytes;
};

/** The most that the encoding adds to a proposal. For ten thousand small ones, that is half a megabyte. */
const PROPOSAL_BYTES = 64;

/** Bytes of the values in a message. Kinds that are missing here carry no values. */
const valueBytes: { readonly [K in MessageKind]?: (message: MessageOf<K>) => number } = {
  PrepareReply: ({ accepted }) => sumBytes(accepted),
  Accept: ({ entries }) => sumBytes(entries),
  SendLearnValue: ({ entries }) => sumBytes(entries),
  SendNewValue: ({ units }) =>
    units.reduce(
      (sum, unit) => unit.reduce((bytes, { payload }) => bytes + payload.length + PROPOSAL_BYTES, sum),
      0,
    ),
};

/** Rough size of the rest of a message. Only used to decide when a payload is full. */
const MESSAGE_BYTES = 64;

/** Splits an `Accept` whose values are too large for one payload. Its entries are independent of each other. */
const split = (accept: MessageOf<'Accept'>, bytesMax: number): MessageOf<'Accept'>[] => {
  if (sumBytes(accept.entries) <= bytesMax) return [accept];
  const parts: InstanceValue[][] = [];
  let bytes = Infinity;
  for (const entry of accept.entries) {
    if (bytes + entry.value.length > bytesMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(entry);
    bytes += entry.value.length;
  }
  return parts.map((entries) => ({ ...accept, entries }));
};

interface Encoded {
  readonly messages: readonly GroupMessage[];
  readonly bytes: Uint8Array;
}

const isSame = (some: readonly GroupMessage[], others: readonly GroupMessage[]): boolean => {
  if (some.length !== others.length) return false;
  for (let i = 0; i < some.length; i++) {
    const [one, other] = [some[i], others[i]];
    if (one?.message !== other?.message || one?.groupIdx !== other?.groupIdx || one?.gid !== other?.gid)
      return false;
  }
  return true;
};

class Lane {
  readonly channel: Channel;
  messages: GroupMessage[] = [];
  bytes = 0;

  constructor(channel: Channel) {
    this.channel = channel;
  }
}

class PeerOutbox {
  readonly nodeId: number;
  readonly consensus = new Lane('consensus');
  readonly bulk = new Lane('bulk');
  /** For each group, until when its values follow its last bulk message. */
  readonly stickyUntilMs = new Map<number, number>();

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }
}

export class Outbox {
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #limits: OutboxLimits;
  readonly #peers = new Map<number, PeerOutbox>();
  #waiting: PeerOutbox[] = [];
  /** The last encoded payload. A leader usually sends the same messages to several followers in a turn. */
  #encoded: Encoded | undefined;

  constructor(transport: Transport, clock: Clock, limits: OutboxLimits) {
    this.#transport = transport;
    this.#clock = clock;
    this.#limits = limits;
  }

  add(to: number, groupMessage: GroupMessage): void {
    let peer = this.#peers.get(to);
    if (peer === undefined) {
      peer = new PeerOutbox(to);
      this.#peers.set(to, peer);
    }
    if (peer.consensus.messages.length === 0 && peer.bulk.messages.length === 0) this.#waiting.push(peer);
    const { message } = groupMessage;
    if (message.kind === 'Accept' && message.entries.length > 1) {
      const parts = split(message, this.#limits.payloadBytesMax);
      if (parts.length > 1) return parts.forEach((part) => this.add(to, { ...groupMessage, message: part }));
    }
    const measure = valueBytes[message.kind] as ((message: Message) => number) | undefined;
    const values = measure?.(message);
    const lane =
      values !== undefined && this.#isBulk(peer, groupMessage.groupIdx, values) ? peer.bulk : peer.consensus;
    const bytes = MESSAGE_BYTES + (values ?? 0);
    if (lane.bytes > 0 && lane.bytes + bytes > this.#limits.payloadBytesMax) this.#send(peer, lane);
    lane.messages.push(groupMessage);
    lane.bytes += bytes;
  }

  /** Whether values of this group follow a large one to this peer. */
  usesBulk(to: number, groupIdx: number, nowMs: number): boolean {
    return nowMs < (this.#peers.get(to)?.stickyUntilMs.get(groupIdx) ?? 0);
  }

  /** Sends everything. Called at the end of a turn. */
  ship(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    for (const peer of waiting) this.#send(peer, peer.consensus);
    for (const peer of waiting) this.#send(peer, peer.bulk);
    this.#encoded = undefined;
  }

  /** Drops the messages of this turn, since the writes that they depend on have failed. */
  discard(): void {
    this.#waiting = [];
    this.#peers.clear();
  }

  #isBulk(peer: PeerOutbox, groupIdx: number, values: number): boolean {
    const { bulkBytes, bulkStickyMs } = this.#limits;
    if (values > bulkBytes) {
      peer.stickyUntilMs.set(groupIdx, this.#clock.monotonicMs() + bulkStickyMs);
      return true;
    }
    const until = peer.stickyUntilMs.get(groupIdx);
    if (until === undefined) return false;
    if (this.#clock.monotonicMs() < until) return true;
    peer.stickyUntilMs.delete(groupIdx);
    return false;
  }

  #send({ nodeId }: PeerOutbox, lane: Lane): void {
    const { messages } = lane;
    if (messages.length === 0) return;
    lane.messages = [];
    lane.bytes = 0;
    this.#transport.send(nodeId, lane.channel, this.#encode(messages));
  }

  #encode(messages: readonly GroupMessage[]): Uint8Array {
    const last = this.#encoded;
    if (last !== undefined && isSame(last.messages, messages)) return last.bytes;
    const bytes = encodePayload({ kind: 'messages', messages });
    this.#encoded = { messages, bytes };
    return bytes;
  }
}
