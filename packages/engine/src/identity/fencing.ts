/**
 * Keeps a repair of group 0 from leaving two clusters (docs/internals/subsystems.md, "Generations"). A node of the old
 * generation stops when it reaches a node of the new one. Its record says so, and keeps it from serving after a restart.
 */

import { boundStorage, votersOf, type Configuration } from '@gaios/core';
import { GaiosError, printable, type Identity } from '@gaios/sm-base';
import type { NodeContext } from '../context/node-context.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import type { Affiliation, Greeting } from './greeting.ts';
import type { NodeRecordKeeper, Past } from './node-record.ts';

/** Whether a repair has made the other node's cluster the successor of this node's. */
export const supersedes = (other: Affiliation, own: Affiliation): boolean =>
  own.boundAt > 0 && other.repairedIds?.includes(own.clusterId) === true;

/** Where this node has met the successor of its cluster. A repair that the node has applied since then ends the fence. */
export const fencedBy = ({ fenced }: Past, own: Affiliation): string | undefined =>
  fenced?.clusterId === own.clusterId ? fenced.address : undefined;

export const fencedLine = (address: string): string =>
  printable(
    `this node does not serve, because the node at ${address} has repaired its cluster. If this node has a pending repair, restart it. Otherwise stop it for good, and keep its folder, which may hold writes that the repair has lost (docs/recovery.md, "After the repair")`,
  );

const unrepairedLine = (nodeId: number): string =>
  `node ${nodeId} has not applied the repair yet. Restart its process on its folder`;

export interface FencingHost {
  readonly group0: Configuration | undefined;
  storageFailed(error: unknown): void;
}

export class Fencing {
  readonly #node: NodeContext;
  readonly #keeper: NodeRecordKeeper;
  readonly #cluster: ClusterIdentity;
  readonly #host: FencingHost;
  /** When each member was last met in the generation before this node's. */
  readonly #unrepairedMs = new Map<number, number>();

  constructor(node: NodeContext, keeper: NodeRecordKeeper, cluster: ClusterIdentity, host: FencingHost) {
    this.#node = node;
    this.#keeper = keeper;
    this.#cluster = cluster;
    this.#host = host;
  }

  /** Set if this node must not serve. */
  get error(): GaiosError | undefined {
    const address = fencedBy(this.#keeper.past, this.#cluster.affiliation);
    return address === undefined ? undefined : new GaiosError('NOT_A_MEMBER', fencedLine(address));
  }

  /** Why this node is fenced, or else the members that run and have not applied the last repair. */
  get lines(): string[] {
    const { clock, options } = this.#node;
    if (this.error !== undefined) return [this.error.message];
    // A node that is refused dials again and again.
    const sinceMs = clock.monotonicMs() - 2 * options.tuning.transportRefusedRetryMs;
    return [...this.#unrepairedMs].flatMap(([nodeId, metMs]) =>
      metMs > sinceMs ? unrepairedLine(nodeId) : [],
    );
  }

  /** `isOriginal`: this node has dialled the peer, no process of that node is up here, and its disk is no known copy. */
  met({ nodeId, storageId }: Identity, greeting: Greeting, isOriginal: boolean): void {
    const own = this.#cluster.affiliation;
    const { group0 } = this.#host;
    if (group0 === undefined) return;
    const { repairedIds } = this.#cluster;
    if (supersedes({ ...own, repairedIds }, greeting) && boundStorage(group0, nodeId) === storageId)
      this.#unrepairedMs.set(nodeId, this.#node.clock.monotonicMs());
    else this.#unrepairedMs.delete(nodeId);
    if (isOriginal && supersedes(greeting, own) && votersOf(group0).includes(nodeId))
      this.fence(greeting.address);
  }

  /** Stops this node as soon as its record says why. */
  fence(address: string): void {
    if (this.error !== undefined) return;
    this.#keeper.change({ fenced: { clusterId: this.#cluster.affiliation.clusterId, address } });
    const { error } = this;
    this.#keeper.write(() => this.#host.storageFailed(error));
  }
}
