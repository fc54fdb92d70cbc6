/**
 * The cluster that a client works with. A node of another cluster may get the address of a node that is down, and must
 * not get the client's calls. But a restored cluster has another identity, too. So the client changes to another cluster
 * only at an address that its user gave, and only when no other address leads to the known one any more.
 */

import type { NodeUrl } from '@gaios/proto/client';
import { GaiosError, type ErrorCode } from '@gaios/sm-base';

const NOT_SERVED: readonly ErrorCode[] = ['NO_QUORUM', 'UNAVAILABLE', 'TIMEOUT'];

interface Addressed {
  readonly url: string;
  readonly state: string;
}

export class KnownCluster {
  /** 0: no node has named its cluster yet. */
  #clusterId: number;
  readonly #given: readonly string[];
  /** The addresses that were dialled in vain since a connection was last open. */
  readonly #unreached = new Set<string>();
  /** A given address that leads to another cluster, while the known one still answers elsewhere. */
  #foreignUrl: string | undefined;

  constructor(given: readonly string[], clusterId = 0) {
    this.#given = given;
    this.#clusterId = clusterId;
  }

  /** The same knowledge, for another set of connections. */
  copy(): KnownCluster {
    return new KnownCluster(this.#given, this.#clusterId);
  }

  /**
   * Whether to use the node that has advertised `nodes`. A node that has no cluster yet advertises none.
   */
  admits(source: Addressed, nodes: readonly NodeUrl[], all: readonly Addressed[]): boolean {
    const clusterId = nodes[0]?.clusterId;
    if (source.url === this.#foreignUrl) this.#foreignUrl = undefined;
    if (clusterId === this.#clusterId) return true;
    const isGone = all.every(
      (each) =>
        each === source ||
        (each.state !== 'open' && (each.url === source.url || this.#unreached.has(each.url))),
    );
    if (this.#clusterId !== 0 && !(isGone && this.#given.includes(source.url))) {
      if (this.#given.includes(source.url)) this.#foreignUrl = source.url;
      return false;
    }
    this.#foreignUrl = undefined;
    this.#clusterId = clusterId ?? 0;
    return true;
  }

  /** Adds to the error of a cluster that does not serve why the client does not turn to the other one. */
  explain(error: GaiosError): GaiosError {
    const { code, message, facts, outcome, cause } = error;
    if (this.#foreignUrl === undefined || !NOT_SERVED.includes(code)) return error;
    const detail = `${message}. ${this.#foreignUrl} leads to another cluster, such as a restored one, but a node of the cluster that this client has been using still answers. To change clusters, stop all old nodes, or connect a new client`;
    return new GaiosError(code, detail, { facts, cause, ...(outcome && { outcome }) });
  }

  closed({ url }: Addressed, wasOpen: boolean): void {
    if (wasOpen) this.#unreached.clear();
    else this.#unreached.add(url);
  }
}
