/** What is on its way from one process of a peer: payloads of which fragments have come, and the lanes that it says are busy. */

import { WireError, type FlowMessageOf } from '@gaios/proto';
import { QUEUE_BYTES_MAX } from './link.ts';

/** A sender stays well below this. */
const HELD_BYTES_MAX = 2 * QUEUE_BYTES_MAX;

interface Incomplete {
  /** By offset. A lost fragment comes after later ones, and one whose acknowledgement was lost comes twice. */
  readonly fragments: Map<number, Uint8Array>;
  bytes: number;
}

export class Arrivals {
  /** The peer's last `Backlog`, and when it came. */
  backlog = { lanes: new Set<number>(), atMs: -Infinity };
  readonly #incomplete = new Map<number, Incomplete>();
  #heldBytes = 0;

  /** Returns the payload if it is complete now. @throws WireError if the fragments do not fit together */
  add({ payloadId, oldestId, offset, totalBytes, data }: FlowMessageOf<'Fragment'>): Uint8Array | undefined {
    for (const id of this.#incomplete.keys()) if (id < oldestId) this.#forget(id);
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
    return Buffer.concat(parts);
  }

  #forget(payloadId: number): void {
    this.#heldBytes -= this.#incomplete.get(payloadId)?.bytes ?? 0;
    this.#incomplete.delete(payloadId);
  }
}
