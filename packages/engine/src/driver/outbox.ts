/**
 * Collects what one turn sends to each peer, so that the messages of all groups leave in one payload. The combined
 * messages of the fast path have a payload of their own (coalescing.ts). A message whose values would delay urgent
 * messages is handed to the flow control of the peer's link instead (links/link.ts).
 */

import type { Transport } from '@gaios/sm-base';
import type { GroupMessage, InstanceValue, MessageOf } from '@gaios/core';
import { encodedAnew, type Encoded, type Links } from '../links/links.ts';
import { MESSAGE_BYTES, sumBytes, valueBytes } from '../links/values.ts';

export interface OutboxLimits {
  readonly payloadBytesMax: number;
  readonly bulkBytes: number;
}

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

class PeerOutbox {
  readonly nodeId: number;
  messages: GroupMessage[] = [];
  bytes = 0;

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }
}

export class Outbox {
  readonly links: Links;
  readonly #transport: Transport;
  readonly #limits: OutboxLimits;
  readonly #peers = new Map<number, PeerOutbox>();
  #waiting: PeerOutbox[] = [];
  /** The last encoded payload. It is reused if the next peer gets the same messages. */
  #encoded: Encoded | undefined;

  constructor(transport: Transport, links: Links, limits: OutboxLimits) {
    this.#transport = transport;
    this.links = links;
    this.#limits = limits;
  }

  add(to: number, groupMessage: GroupMessage): void {
    const { message } = groupMessage;
    const { payloadBytesMax, bulkBytes } = this.#limits;
    if (message.kind === 'Accept' && message.entries.length > 1) {
      const parts = split(message, payloadBytesMax);
      if (parts.length > 1) return parts.forEach((part) => this.add(to, { ...groupMessage, message: part }));
    }
    const values = valueBytes(message);
    const link = this.links.at(to);
    if (link?.takes(groupMessage, values) === true) return;
    if (values > bulkBytes) return this.#transport.send(to, 'bulk', this.#encode([groupMessage]));
    let peer = this.#peers.get(to);
    if (peer === undefined) this.#peers.set(to, (peer = new PeerOutbox(to)));
    if (peer.messages.length === 0) this.#waiting.push(peer);
    const bytes = MESSAGE_BYTES + values;
    if (peer.bytes + bytes > payloadBytesMax) this.#send(peer);
    peer.messages.push(groupMessage);
    peer.bytes += bytes;
  }

  /** Sends everything, as far as the links have room. Called at the end of a turn. */
  ship(): void {
    const waiting = this.#waiting;
    if (waiting.length > 0) this.#waiting = [];
    for (const peer of waiting) this.#send(peer);
    this.#encoded = undefined;
    this.links.ship();
  }

  /** Drops the messages of this turn, since the writes that they depend on have failed. */
  discard(): void {
    this.#waiting = [];
    this.#peers.clear();
  }

  #send(peer: PeerOutbox): void {
    const { nodeId, messages } = peer;
    if (messages.length === 0) return;
    peer.messages = [];
    peer.bytes = 0;
    this.#transport.send(nodeId, 'consensus', this.#encode(messages));
  }

  #encode(messages: readonly GroupMessage[]): Uint8Array {
    this.#encoded = encodedAnew(messages, this.#encoded);
    return this.#encoded.bytes;
  }
}
