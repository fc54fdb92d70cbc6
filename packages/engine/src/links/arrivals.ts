/** What is on its way from one process of a peer: payloads of which fragments have come, and the lanes that it says are busy. */

import { WireError } from '@gaios/proto';
import { QUEUE_BYTES_MAX } from './link.ts';
import type { FlowMessageOf } from './messages.ts';

/** The most bytes of incomplete payloads. A correct sender stays well below this limit. */
const HELD_BYTES_MAX = 2 * QUEUE_BYTES_MAX;

interface Incomplete {
  /** By offset. A fragment that was lost comes late, and a fragment whose acknowledgement was lost comes twice. */
  readonly fragments: Map<number, Uint8Array>;
  bytes: number;
}

export class Arrivals {
  /** The peer's last `Backlog`, and when it came. */
  backlog = { lanes: new Set<number>(), atMs: -Infinity };
  readonly #incomplete = new Map<number, Incomplete>();
  #heldBytes = 0;
  /**
   * The payloads that take no more fragments: all before `#oldestId`, and later ones that were complete. Their fragments come
   * again if acknowledgements are lost, and a forwarded call that was delivered twice would be executed twice.
   */
  #oldestId = 0;
  readonly #delivered = new Set<number>();

  /** Returns the payload if it is complete now. @throws WireError if the fragments do not fit together */
  add({ payloadId, oldestId, offset, totalBytes, data }: FlowMessageOf<'Fragment'>): Uint8Array | undefined {
    if (oldestId > this.#oldestId) this.#forgetBefore(oldestId);
    if (payloadId < this.#oldestId || this.#delivered.has(payloadId)) return undefined;
    if (this.#heldBytes + data.length > HELD_BYTES_MAX) throw new WireError('too many incomplete payloads');
    const incomplete = this.#incomplete.get(payloadId) ?? {
      fragments: new Map<number, Uint8Array>(),
      bytes: 0,
    };
    if (incomplete.fragments.has(offset)) return undefined;
    this.#incomplete.set(payloadId, incomplete);
    incomplete.fragments.set(offset, data);
    incomplete.bytes += data.length;
    this.#heldBytes += data.length;
    if (incomplete.bytes < totalBytes) return undefined;
    this.#forget(payloadId);
    const parts: Uint8Array[] = [];
    for (let at = 0; at !== totalBytes;) {
      const part = incomplete.fragments.get(at);
      if (part === undefined || part.length === 0) throw new WireError('fragments do not fit together');
      parts.push(part);
      at += part.length;
    }
    this.#delivered.add(payloadId);
    return Buffer.concat(parts);
  }

  /** The peer is down. It may not have noticed that, and go on with the same payloads, so the delivered ones stay known. */
  clear(): void {
    this.backlog = { lanes: new Set(), atMs: -Infinity };
    this.#incomplete.clear();
    this.#heldBytes = 0;
    this.#oldestId = 0;
  }

  #forgetBefore(oldestId: number): void {
    this.#oldestId = oldestId;
    for (const id of this.#incomplete.keys()) if (id < oldestId) this.#forget(id);
    for (const id of this.#delivered) if (id < oldestId) this.#delivered.delete(id);
  }

  #forget(payloadId: number): void {
    this.#heldBytes -= this.#incomplete.get(payloadId)?.bytes ?? 0;
    this.#incomplete.delete(payloadId);
  }
}
