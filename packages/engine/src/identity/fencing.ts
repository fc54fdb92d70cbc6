/**
 * Prevents two clusters from serving after a repair of group 0 (docs/internals/subsystems.md, "Generations"). A node of
 * the old generation stops when it reaches a node of the new generation. The node writes this to its node record, so
 * that it does not serve after a restart either.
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

/**
 * If this node is fenced, returns the address at which it has met the successor of its cluster. The fence ends when the
 * node applies a repair itself, since that changes its cluster id.
 */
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
  /** For each member that has not applied the last repair: when this node last met it. */
  readonly #unrepairedMs = new Map<number, number>();

  constructor(node: NodeContext, keeper: NodeRecordKeeper, cluster: ClusterIdentity, host: FencingHost) {
    this.#node = node;
    this.#keeper = keeper;
    this.#cluster = cluster;
    this.#host = host;
  }

  /** The error that says why this node must not serve, or undefined if the node is not fenced. */
  get error(): GaiosError | undefined {
    const address = fencedBy(this.#keeper.past, this.#cluster.affiliation);
    return address === undefined ? undefined : new GaiosError('NOT_A_MEMBER', fencedLine(address));
  }

  /**
   * Status lines that say why this node is fenced, or else name the running members that have not applied the last
   * repair.
   */
  get lines(): string[] {
    const { clock, options } = this.#node;
    if (this.error !== undefined) return [this.error.message];
    // List only members that were met recently. A refused node keeps dialling, so a member that is silent has stopped.
    const sinceMs = clock.monotonicMs() - 2 * options.tuning.transportRefusedRetryMs;
    return [...this.#unrepairedMs].flatMap(([nodeId, metMs]) =>
      metMs > sinceMs ? unrepairedLine(nodeId) : [],
    );
  }

  /**
   * Handles a peer's greeting. Notes whether the peer has yet to apply a repair, and fences this node if the peer
   * belongs to the successor of its cluster. Only a peer with `isOriginal` can fence it: this node has dialled the
   * peer, no process with the peer's node id is up here, and the peer's disk is not known to be a copy.
   */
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

  /** Writes the fence to the node record, and stops this node once the record is stored. */
  fence(address: string): void {
    if (this.error !== undefined) return;
    this.#keeper.change({ fenced: { clusterId: this.#cluster.affiliation.clusterId, address } });
    const { error } = this;
    this.#keeper.write(() => this.#host.storageFailed(error));
  }
}
