/**
 * Keeps the URL at which each node serves clients. Each node sends its own URL to its peers. A release of Gaios that
 * has no client port ignores the message.
 */

import type { NodeUrl } from '@gaios/proto/client';
import type { Due } from '../util/deadlines.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerLiveness } from './liveness.ts';
import type { PeerSender } from './peer-sender.ts';

/** How often a node sends its URL again, since a message may be lost. */
const REPEAT_MS = 5_000;

export class ClientUrls implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #liveness: PeerLiveness;
  readonly #sender: PeerSender;
  readonly #urls = new Map<number, string>();
  #clusterId = 0;
  /**
   * The URLs of all nodes. Each change makes a new array. The list is empty until this node knows its cluster id, which
   * clients need to check each address.
   */
  all: readonly NodeUrl[] = [];

  constructor(node: NodeContext, liveness: PeerLiveness, sender: PeerSender) {
    this.#node = node;
    this.#liveness = liveness;
    this.#sender = sender;
  }

  announce(url: string): void {
    this.heard(this.#node.nodeId, url);
    this.onDue();
  }

  heard(nodeId: number, url: string): void {
    if (this.#urls.get(nodeId) === url) return;
    this.#urls.set(nodeId, url);
    this.#changed();
  }

  peerUp(nodeId: number): void {
    const own = this.#urls.get(this.#node.nodeId);
    if (own !== undefined) this.#sender.clientUrl(nodeId, own);
  }

  /**
   * Updates the list after a peer has come up or gone down. With `discover`, the list omits nodes that are down, since
   * they have usually gone for good, though they stay members for a while.
   */
  peersChanged(): void {
    if (this.#node.options.discover !== undefined) this.#changed();
  }

  setPeers(nodeIds: readonly number[]): void {
    for (const nodeId of this.#urls.keys())
      if (nodeId !== this.#node.nodeId && !nodeIds.includes(nodeId)) this.#urls.delete(nodeId);
    this.#changed();
  }

  setCluster(clusterId: number): void {
    if (clusterId === this.#clusterId) return;
    this.#clusterId = clusterId;
    this.#changed();
  }

  onDue(): void {
    const { deadlines, clock } = this.#node;
    for (const nodeId of this.#liveness.nodeIds) if (this.#liveness.isUp(nodeId)) this.peerUp(nodeId);
    deadlines.set(this, clock.monotonicMs() + REPEAT_MS);
  }

  #changed(): void {
    const clusterId = this.#clusterId;
    const { nodeId: ownId, options } = this.#node;
    const all = Array.from(this.#urls, ([nodeId, url]) => ({ nodeId, url, clusterId })).filter(
      ({ nodeId }) => options.discover === undefined || nodeId === ownId || this.#liveness.isUp(nodeId),
    );
    if (clusterId !== 0 && JSON.stringify(all) !== JSON.stringify(this.all)) this.all = all;
  }
}
