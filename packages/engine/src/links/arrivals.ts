/**
 * The receiving side of flow control, for one process of a peer. It puts payloads together from their fragments, and
 * remembers which lanes the peer has reported as busy.
 */

import { WireError } from '@gaios/proto';
import { QUEUE_BYTES_MAX } from './link.ts';
import type { FlowMessageOf } from './messages.ts';

/** The most bytes of incomplete payloads. A correct sender stays well below this limit. */
const HELD_BYTES_MAX = 2 * QUEUE_BYTES_MAX;

interface Incomplete {
  /**
   * The fragments that have arrived, by offset. They may come out of order, if one was lost and sent again, or twice,
   * if an acknowledgement was lost.
   */
  readonly fragments: Map<number, Uint8Array>;
  bytes: number;
}

export class Arrivals {
  /** The peer's last `Backlog`, and when it came. */
  backlog = { lanes: new Set<number>(), atMs: -Infinity };
  readonly #incomplete = new Map<number, Incomplete>();
  #heldBytes = 0;
  /**
   * These two fields say which payloads are finished, so that their fragments are ignored: all ids below `#oldestId`,
   * and the later ids in `#delivered`. Fragments come again if acknowledgements are lost, and a forwarded call that was
   * delivered twice would be executed twice.
   */
  #oldestId = 0;
  readonly #delivered = new Set<number>();

  /**
   * Adds a fragment, and returns the whole payload if this fragment completes it.
   * @throws WireError if the fragments do not fit together
   */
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

  /**
   * Drops the incomplete payloads when the peer goes down. It keeps the ids of the delivered ones, since the peer may
   * not have noticed the outage, and may send the same payloads again.
   */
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
