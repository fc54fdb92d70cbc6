/** The transport port of one process. Received messages enter the process, and the checkers see all messages. */

import { Arrivals } from '@gaios/engine/internal';
import { decodePayload } from '@gaios/proto';
import type {
  Channel,
  Identity,
  PeerAddress,
  PeerStatus,
  Transport,
  TransportHandlers,
} from '@gaios/sm-base';
import type { Process } from './process.ts';
import type { TransferNoise } from './transfer-noise.ts';

export interface SimTransportParts {
  readonly inner: Transport;
  readonly process: Process;
  readonly sent: (to: number, payload: Uint8Array) => void;
  readonly received: (from: number, payload: Uint8Array) => void;
  /** Returns a misdirected copy of a payload, to be delivered after it, or undefined. */
  readonly misroute: (payload: Uint8Array) => Uint8Array | undefined;
  /** Disturbs the messages that ship checkpoints. */
  readonly noise: TransferNoise;
  /** Returns why the operator would refuse a peer, or undefined. */
  readonly warned: (peer: Identity) => string | undefined;
}

export class SimTransport implements Transport {
  readonly #parts: SimTransportParts;
  readonly #fragments = new Map<string, Arrivals>();

  constructor(parts: SimTransportParts) {
    this.#parts = parts;
  }

  start(self: Identity, handlers: TransportHandlers): Promise<void> {
    const { inner, process, received, misroute, warned, noise } = this.#parts;
    return inner.start(self, {
      onMessage: (from, payload, channel) =>
        process.enter(() => {
          const take = (): void => {
            received(from.nodeId, this.#whole(`from ${from.storageId} ${from.boot}`, channel, payload));
            handlers.onMessage(from, payload, channel);
          };
          if (channel === 'bulk') noise.arrives(payload, take);
          else take();
          const misrouted = process.isDead ? undefined : misroute(payload);
          if (misrouted === undefined) return;
          received(from.nodeId, misrouted);
          handlers.onMessage(from, misrouted, channel);
        }),
      onPeerUp: (peer) => process.enter(() => handlers.onPeerUp(peer)),
      onPeerDown: (nodeId, reason) => process.enter(() => handlers.onPeerDown(nodeId, reason)),
      onPeerRefused: (nodeId, reason, kind) =>
        process.enter(() => handlers.onPeerRefused?.(nodeId, reason, kind)),
      // Handshakes are answered at once, even if the process is paused.
      commits: () => handlers.commits?.() ?? 0,
      introduce: (nodeId) => handlers.introduce?.(nodeId),
      greet: (nodeId) => handlers.greet?.(nodeId) ?? '',
      meets: (meeting) => (process.isDead ? undefined : handlers.meets?.(meeting)) ?? { rank: 0 },
      admits: (peer, introduction) => handlers.admits?.(peer, introduction) ?? true,
      onAuthenticated: (peer, introduction) => {
        if (!process.isDead) handlers.onAuthenticated?.(peer, introduction);
      },
      refuses: (peer, commits) =>
        process.isDead ? undefined : (handlers.refuses?.(peer, commits) ?? warned(peer)),
    });
  }

  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#parts.process.call()) this.#parts.inner.setPeers(peers);
  }

  checkPeers(peers: readonly PeerAddress[]): void {
    this.#parts.inner.checkPeers?.(peers);
  }

  send(to: number, channel: Channel, payload: Uint8Array): void {
    if (!this.#parts.process.call()) return;
    const { inner, sent, noise, process } = this.#parts;
    sent(to, this.#whole(`to ${to}`, channel, payload));
    if (channel !== 'bulk') return inner.send(to, channel, payload);
    noise.leaves(payload, (bytes) => {
      if (!process.isDead) inner.send(to, channel, bytes);
    });
  }

  sendUrgent(to: number, payload: Uint8Array): void {
    if (!this.#parts.process.call()) return;
    this.#parts.sent(to, payload);
    this.#parts.inner.sendUrgent(to, payload);
  }

  peers(): readonly PeerStatus[] {
    return this.#parts.inner.peers();
  }

  close(): Promise<void> {
    return this.#parts.inner.close();
  }

  /** In place of its last fragment, the checkers see the whole payload. */
  #whole(direction: string, channel: Channel, payload: Uint8Array): Uint8Array {
    const decoded = channel === 'bulk' ? decodePayload(payload) : undefined;
    if (decoded?.kind !== 'flow' || decoded.message.kind !== 'Fragment') return payload;
    const arrivals = this.#fragments.get(direction) ?? new Arrivals();
    this.#fragments.set(direction, arrivals);
    return arrivals.add(decoded.message) ?? payload;
  }
}
