/** Where the nodes serve clients. Each tells its peers, and a release without a client port ignores the message. */

import type { Clock } from '@gaios/sm-base';
import type { NodeUrl } from '@gaios/proto/client';
import type { Deadlines, Due } from '../util/deadlines.ts';

/** A message may be lost, ms. */
const REPEAT_MS = 5_000;

export interface ClientUrlsParts {
  readonly nodeId: number;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly deadlines: Deadlines;
  readonly peersUp: () => readonly number[];
  readonly send: (to: number, url: string) => void;
}

export class ClientUrls implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #parts: ClientUrlsParts;
  readonly #urls = new Map<number, string>();
  /** Another array after each change. */
  all: readonly NodeUrl[] = [];

  constructor(parts: ClientUrlsParts) {
    this.#parts = parts;
  }

  announce(url: string): void {
    this.heard(this.#parts.nodeId, url);
    this.onDue();
  }

  heard(nodeId: number, url: string): void {
    if (this.#urls.get(nodeId) === url) return;
    this.#urls.set(nodeId, url);
    this.#changed();
  }

  peerUp(nodeId: number): void {
    const own = this.#urls.get(this.#parts.nodeId);
    if (own !== undefined) this.#parts.send(nodeId, own);
  }

  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of this.#urls.keys())
      if (nodeId !== this.#parts.nodeId && !nodeIds.includes(nodeId)) this.#urls.delete(nodeId);
    if (this.#urls.size !== this.all.length) this.#changed();
  }

  onDue(): void {
    const { peersUp, deadlines, clock } = this.#parts;
    for (const nodeId of peersUp()) this.peerUp(nodeId);
    deadlines.set(this, clock.monotonicMs() + REPEAT_MS);
  }

  #changed(): void {
    this.all = Array.from(this.#urls, ([nodeId, url]) => ({ nodeId, url }));
  }
}
