/** Encodes the messages that do not go through the outbox, and sends each kind on its channel. */

import type { Transport } from '@gaios/sm-base';
import type { CoalescedMessage, RowMessage } from '@gaios/core';
import type { CheckpointMessage } from '@gaios/checkpoint';
import type { FactMessage } from '@gaios/config-sm';
import type { LeadMessage } from '@gaios/master';
import { encodePayload, type ForwardMessage, type PeerPayload, type StallReport } from '@gaios/proto';
import type { Links } from '../links/links.ts';

export class PeerSender {
  readonly #transport: Pick<Transport, 'send'>;
  readonly #links: Links;
  readonly #seenMs: () => number;

  constructor(transport: Pick<Transport, 'send'>, links: Links, seenMs: () => number) {
    this.#seenMs = seenMs;
    this.#links = links;
    this.#transport = transport;
  }

  coalesced(to: readonly number[], message: CoalescedMessage): void {
    const payload = encodePayload({ kind: 'coalesced', message });
    for (const peer of to) this.#transport.send(peer, 'consensus', payload);
  }

  lead(to: number, message: LeadMessage): void {
    this.#transport.send(to, 'consensus', encodePayload({ kind: 'lead', message }));
  }

  lag(to: number, message: Extract<PeerPayload, { kind: 'lag' }>['message']): void {
    this.#transport.send(to, 'consensus', encodePayload({ kind: 'lag', message }));
  }

  priorities(to: number, message: Extract<PeerPayload, { kind: 'priorities' }>['message']): void {
    this.#transport.send(to, 'consensus', encodePayload({ kind: 'priorities', message }));
  }

  space(to: number, isFull: boolean, freeBytes: number | undefined): void {
    this.#transport.send(
      to,
      'consensus',
      encodePayload({ kind: 'space', message: { kind: 'DiskSpace', isFull, freeBytes } }),
    );
  }

  autopilot(to: number, message: Extract<PeerPayload, { kind: 'autopilot' }>['message']): void {
    this.#transport.send(to, 'consensus', encodePayload({ kind: 'autopilot', message }));
  }

  facts(to: number, message: FactMessage): void {
    this.#transport.send(to, 'consensus', encodePayload({ kind: 'facts', message }));
  }

  rows(to: number, message: RowMessage): void {
    const payload = encodePayload({ kind: 'rows', message });
    if (message.kind === 'Rows') this.#links.send(to, message.groupIdx, 'rows', payload);
    else this.#transport.send(to, 'consensus', payload);
  }

  /**
   * Sends a forwarded call, or its answer, on the bulk channel, where it cannot crowd out votes. Each group has one
   * queue (lane) on the link for forwarded calls of all sizes. So a group's calls keep their order, and do not wait for
   * the bursts of other groups.
   */
  forward(to: number, groupIdx: number, forwarded: ForwardMessage): void {
    const message = { seenMs: this.#seenMs(), ...forwarded };
    this.#links.send(to, groupIdx, 'forward', encodePayload({ kind: 'forward', message }));
  }

  clientUrl(to: number, url: string): void {
    this.#transport.send(
      to,
      'consensus',
      encodePayload({ kind: 'clients', message: { kind: 'ClientUrl', url } }),
    );
  }

  stalls(to: number, reports: readonly StallReport[]): void {
    this.#transport.send(to, 'bulk', encodePayload({ kind: 'stalls', message: { kind: 'Stalls', reports } }));
  }

  checkpoint(to: number, message: CheckpointMessage): void {
    this.#links.send(to, message.groupIdx, 'checkpoint', encodePayload({ kind: 'checkpoint', message }));
  }
}
