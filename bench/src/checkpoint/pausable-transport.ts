/**
 * The transport of a node that sends a checkpoint, which can hold the transfer back. While it is held, no
 * acknowledgement of the transfer gets through, so the sender has nothing to send once its window is full. Nothing else
 * changes: neither who is connected, nor who votes, nor who is behind.
 */

import { decodePayload } from '@gaios/proto';
import type { Identity, TransportHandlers } from '@gaios/sm-base';
import { WebSocketTransport } from '@gaios/transport-ws';

/** Longer payloads are no acknowledgements, and need not be decoded. */
const ACK_BYTES_MAX = 200;

export class HeldTransport extends WebSocketTransport {
  #held: (() => void)[] | undefined;

  override start(self: Identity, handlers: TransportHandlers): Promise<void> {
    const onMessage: TransportHandlers['onMessage'] = (from, payload, channel) => {
      if (this.#held === undefined || channel !== 'bulk' || !isAcknowledgement(payload)) {
        handlers.onMessage(from, payload, channel);
      } else {
        this.#held.push(() => handlers.onMessage(from, payload, channel));
      }
    };
    return super.start(self, { ...handlers, onMessage });
  }

  hold(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const deliver of held) deliver();
  }
}

const isAcknowledgement = (payload: Uint8Array): boolean => {
  if (payload.length > ACK_BYTES_MAX) return false;
  const decoded = decodePayload(payload);
  return decoded.kind === 'checkpoint' && decoded.message.kind === 'SendFileAck';
};
