/** Where the nodes serve clients. Each tells its peers, and a release without a client port ignores the message. */

import type { NodeUrl } from '@gaios/proto/client';
import type { Due } from '../util/deadlines.ts';
import type { NodeContext } from '../context/node-context.ts';
import type { PeerLiveness } from './liveness.ts';
import type { PeerSender } from './peer-sender.ts';

/** A message may be lost, ms. */
const REPEAT_MS = 5_000;

export class ClientUrls implements Due {
  dueMs = Infinity;
  heapIndex = -1;
  readonly #node: NodeContext;
  readonly #liveness: PeerLiveness;
  readonly #sender: PeerSender;
  readonly #urls = new Map<number, string>();
  #clusterId = 0;
  /** Another array after each change. Empty until this node knows its cluster, by which clients check each address. */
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

  /** With `discover`, a node that is down has usually gone for good, though it stays a member for a while. */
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
