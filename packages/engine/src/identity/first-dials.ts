/**
 * Keeps a node that starts on an old disk from working with any peer until it has tried to reach all of them. If the
 * disk was rolled back, one of them may know that. Two such nodes could otherwise serve before they hear of it.
 */

import type { Identity } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import type { Due } from '../util/deadlines.ts';

/** A transport does not report a dial that has failed, so its status is read this often, ms. */
const POLL_MS = 5;

export class FirstDials implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #connected: (peer: Identity) => void;
  /** The peers that have connected meanwhile. Undefined when the wait is over. */
  #early: Map<number, Identity> | undefined;
  #untilMs = Infinity;

  constructor(node: NodeContext, connected: (peer: Identity) => void) {
    this.#node = node;
    this.#connected = connected;
    this.#early = node.storage.created ? undefined : new Map();
  }

  get isOver(): boolean {
    return this.#early === undefined;
  }

  /** Call when the transport has its peers. A dial that gets no answer is waited for as long as a peer's silence. */
  start(): void {
    const nowMs = this.#node.clock.monotonicMs();
    this.#untilMs = nowMs + this.#node.options.tuning.electionTimeoutMs;
    this.onDue(nowMs);
  }

  connected(peer: Identity): void {
    if (this.#early === undefined) this.#connected(peer);
    else this.#early.set(peer.nodeId, peer);
  }

  disconnected(nodeId: number): void {
    this.#early?.delete(nodeId);
  }

  onDue(nowMs: number): void {
    const early = this.#early;
    if (early === undefined) return;
    const { transport, deadlines } = this.#node;
    const isTrying = transport.peers().some(({ state, reason }) => state === 'connecting' && !reason);
    if (isTrying && nowMs < this.#untilMs) return deadlines.set(this, nowMs + POLL_MS);
    this.#early = undefined;
    for (const peer of early.values()) this.#connected(peer);
  }
}
