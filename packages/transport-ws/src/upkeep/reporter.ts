/** Tells the node's handlers, its logger and its metrics what happens to the connections. */

import type { TransportHandlers } from '@gaios/sm-base';
import { kindOf } from '../close-codes.ts';
import type { Closed, Connection } from '../connection.ts';
import type { LinkObserver } from '../link.ts';
import type { TransportPorts } from '../options.ts';

/** Each complaint is logged at most once in this time, ms. The counters include all of them. */
const complaintEveryMs = 10_000;

export class Reporter {
  /** Undefined before the transport starts. */
  handlers: TransportHandlers | undefined;
  readonly #ports: TransportPorts;
  readonly #isClosed: () => boolean;
  readonly #complainedMs = new Map<string, number>();

  constructor(ports: TransportPorts, isClosed: () => boolean) {
    this.#ports = ports;
    this.#isClosed = isClosed;
  }

  observer(dial: LinkObserver['dial']): LinkObserver {
    return {
      onLinkUp: (link, connection) => {
        this.log('info', 'link up', {
          nodeId: link.peerId,
          channel: link.channel,
          boot: connection.peer.boot,
        });
        if (link.channel === 'consensus') this.tell((handlers) => handlers.onPeerUp(connection.peer));
      },
      onLinkDown: (link, reason, name) => {
        if (this.#isClosed()) return;
        this.count('closed', { channel: link.channel });
        const isDeliberate = name === 'forgotten';
        const isRoutine = isDeliberate || this.handlers?.isRoutine?.(link.peerId) === true;
        this.log(isRoutine ? 'info' : 'warn', 'link down', {
          nodeId: link.peerId,
          channel: link.channel,
          reason,
        });
        if (link.channel === 'consensus')
          this.tell((handlers) => handlers.onPeerDown(link.peerId, reason, isDeliberate));
      },
      onDropped: (link, count, why) => this.count('dropped', { channel: link.channel, why }, count),
      onDialFailed: (link, reason, refused, closed) => {
        if (link.usesFallback)
          this.complain(
            `cannot open a second connection to node ${link.peerId}, so large messages share the first`,
            { nodeId: link.peerId, reason },
          );
        if (!refused) return;
        // If there was no handshake, this side did not accept the peer's certificate or address.
        const bySelf = closed?.byPeer !== true;
        this.count('refused', { by: bySelf ? 'self' : 'peer' });
        // Do not report a refusal if the peer is connected, whatever happened to another dial. Also do not report it if
        // it came from another node that has the peer's address by now.
        const byOther = link.active !== undefined || closed?.name === 'wrongNode';
        if (link.channel === 'consensus' && !bySelf && !byOther)
          this.tell((handlers) => handlers.onPeerRefused?.(link.peerId, reason, kindOf(closed?.name)));
        const mayBeRoutine = !bySelf && (closed.name === 'wrongNode' || closed.name === 'unknownNode');
        const isRoutine = mayBeRoutine && this.handlers?.isRoutine?.(link.peerId, kindOf(closed.name));
        this.complain(
          `cannot connect to node ${link.peerId}: ${reason}`,
          { nodeId: link.peerId },
          isRoutine ? 'info' : 'warn',
        );
      },
      dial,
    };
  }

  /**
   * Reports an incoming connection that ended before it was authenticated. The identity that it claimed is not trusted.
   */
  handshakeFailed(connection: Connection, closed: Closed, isRoutine = false): void {
    if (closed.name === 'duplicate' || closed.name === 'goingAway') return;
    // Log a plain hang-up only as info, since it is normal. Port checks hang up, and so does one of two nodes that dial
    // each other at once.
    const hungUp = closed.byPeer && !closed.refused && closed.name === 'other';
    this.count(closed.refused ? 'refused' : 'failed_handshakes', { by: closed.byPeer ? 'peer' : 'self' });
    const facts = { from: connection.remoteAddress, reason: closed.reason };
    const message = closed.refused ? 'connection refused' : 'handshake failed';
    this.complain(message, facts, hungUp || isRoutine ? 'info' : 'warn');
  }

  /**
   * Calls one of the node's handlers, and logs any error that it throws. Such an error must affect neither the
   * connection nor the process.
   */
  tell(call: (handlers: TransportHandlers) => void): void {
    if (!this.handlers) return;
    try {
      call(this.handlers);
    } catch (error) {
      this.count('handler_errors', {});
      this.log('error', 'a handler of the transport threw', { error });
    }
  }

  count(what: string, labels: Record<string, string>, by = 1): void {
    this.#ports.metrics?.count(`gaios_transport_${what}_total`, by, labels);
  }

  log(level: 'error' | 'warn' | 'info', message: string, facts: Record<string, unknown>): void {
    this.#ports.logger?.log(level, message, facts);
  }

  complain(message: string, facts: Record<string, unknown>, level: 'warn' | 'info' = 'warn'): void {
    const nowMs = this.#ports.clock.monotonicMs();
    const key = `${level} ${message}`;
    if (nowMs - (this.#complainedMs.get(key) ?? -Infinity) < complaintEveryMs) return;
    // Bound the size of the map. There are normally few different messages, but a peer may control their wording.
    if (this.#complainedMs.size >= 256) this.#complainedMs.clear();
    this.#complainedMs.set(key, nowMs);
    this.log(level, message, facts);
  }
}
