/**
 * Decides whether nodes of Gaios 0.11.0 may still connect. They cannot encrypt with a secret, and without one they prove
 * nothing. So they are let in only until the upgrade is finished, which the node's record remembers for later starts.
 */

import type { Runtime } from '@gaios/engine/internal';

type Upgraded = Pick<Runtime, 'clusterVersions' | 'peers'>;

export class PlainPeers {
  readonly #hasSecret: boolean;
  #runtime: Upgraded | undefined;
  #hadLog = false;

  constructor(hasSecret: boolean) {
    this.#hasSecret = hasSecret;
  }

  /** @param hadLog whether the node has started on the log of a cluster */
  attach(runtime: Upgraded, hadLog: boolean): void {
    this.#runtime = runtime;
    this.#hadLog = hadLog;
  }

  /** Without a secret, only a log can show that the cluster is an old one. Anybody could tell that to an empty node. */
  readonly areAdmitted = (): boolean => !this.#isUpgraded() && (this.#hasSecret || this.#hadLog);

  #isUpgraded(): boolean {
    if (this.#runtime === undefined) return false;
    const { peers, clusterVersions } = this.#runtime;
    if (peers.record.past.isUpgraded !== true && clusterVersions.areAllUpgraded)
      peers.record.change({ isUpgraded: true });
    return peers.record.past.isUpgraded === true;
  }
}
