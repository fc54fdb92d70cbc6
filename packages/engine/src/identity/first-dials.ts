/**
 * Holds back all connections of a node that starts on an existing disk, until the node has tried to reach every peer.
 * If the disk was rolled back, one of the peers may know that. Without the wait, two nodes with rolled-back disks could
 * form a quorum and serve before they find out.
 */

import type { Identity } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import type { Due } from '../util/deadlines.ts';

/** How often the transport's status is polled, ms. A transport has no callback for a dial that has failed. */
const POLL_MS = 5;

export class FirstDials implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #connected: (peer: Identity) => void;
  /** The peers that have connected during the wait. Undefined when the wait is over. */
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

  /**
   * Starts the wait. Call it once the transport knows its peers. An unanswered dial is waited for at most
   * `electionTimeoutMs`.
   */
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
