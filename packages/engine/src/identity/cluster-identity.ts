/**
 * Tracks which cluster this node belongs to (docs/internals/protocol.md, "The identity of a cluster"). The id of a
 * cluster is the history id of group 0. So nobody configures the id: a cluster gets one when it is bootstrapped,
 * restored or repaired. A node whose disk is not bound yet adopts the id of the first peer that it connects to, and
 * keeps that id while it learns the log.
 */

import { boundStorage, type Configuration } from '@gaios/core';
import { RESTORED_PLAN } from '@gaios/core/internal';
import type { Identity } from '@gaios/sm-base';
import type { Affiliation } from './greeting.ts';
import type { NodeRecordKeeper, Past } from './node-record.ts';
import { claimedLine, NO_LOG_LINE } from './notices.ts';

/** The most former cluster ids in a greeting, which has to stay small. */
const FORMER_IDS_MAX = 8;

/**
 * Whether `node` is still learning the log, and has not yet reached the repair that gave `other` its present cluster
 * id.
 */
export const isBeforeRepair = (node: Affiliation, other: Affiliation): boolean =>
  node.boundAt === 0 && other.formerIds.includes(node.clusterId);

/** Whether two nodes are known to belong to the same cluster. */
export const shareCluster = (a: Affiliation, b: Affiliation): boolean =>
  a.clusterId !== 0 && (a.clusterId === b.clusterId || isBeforeRepair(a, b) || isBeforeRepair(b, a));

/** Whether two nodes are known to belong to different clusters. */
export const areStrangers = (a: Affiliation, b: Affiliation): boolean =>
  a.clusterId !== 0 && b.clusterId !== 0 && !shareCluster(a, b);

export class ClusterIdentity {
  readonly #self: Identity;
  readonly #keeper: NodeRecordKeeper;
  readonly #group0: () => Configuration | undefined;
  #promotedId: number | undefined;

  constructor(self: Identity, keeper: NodeRecordKeeper, group0: () => Configuration | undefined) {
    this.#self = self;
    this.#keeper = keeper;
    this.#group0 = group0;
  }

  get affiliation(): Affiliation {
    const configuration = this.#group0();
    const { gid = 0, version = 0, formerEras = [] } = configuration ?? {};
    const { nodeId, storageId } = this.#self;
    const isBound = configuration !== undefined && boundStorage(configuration, nodeId) === storageId;
    const formerIds = formerEras.slice(-FORMER_IDS_MAX).map((era) => era.gid);
    const { clusterId: joined = gid } = this.#keeper.past;
    const clusterId = isBound || formerIds.includes(joined) ? gid : joined;
    const affiliation = { clusterId, formerIds, hasLog: gid !== 0, boundAt: isBound ? version : 0 };
    const { copyId, repairedIds } = this;
    if (copyId !== undefined) return { ...affiliation, copyId };
    return repairedIds.length === 0 ? affiliation : { ...affiliation, repairedIds };
  }

  /**
   * The ids of the earlier clusters that repairs have replaced with this one. A cluster that is a copy does not send
   * these ids to peers, since a copy must not stop the nodes of the original.
   */
  get repairedIds(): readonly number[] {
    const eras = this.#group0()?.formerEras?.slice(-FORMER_IDS_MAX) ?? [];
    const repairs = eras.slice(eras.findLastIndex(({ plan }) => plan.startsWith(RESTORED_PLAN)) + 1);
    return repairs.map((era) => era.gid);
  }

  /** The number that marks this cluster as a copy (copies.ts). Undefined if the cluster is production. */
  get copyId(): number | undefined {
    return this.#keeper.past.copyId;
  }

  /**
   * Removes the mark of a copy from this node, if the mark has this number. If the node later joins a copy with this
   * number, it does not take the mark either.
   */
  promote(copyId: number): void {
    this.#promotedId = copyId;
    if (this.copyId === copyId) this.#keeper.change({ copyId: undefined });
  }

  /**
   * Whether this node must not bootstrap the initial groups. That is so if a peer has shown that the cluster already
   * exists, and this node's disk is not bound in it yet.
   */
  get mayNotBootstrap(): boolean {
    return this.#keeper.past.claimedBy !== undefined && this.affiliation.boundAt === 0;
  }

  /**
   * Status lines that explain why this empty node neither bootstraps a cluster nor gets the log of one. `areAllEmpty`
   * says that no peer has a log to give it.
   */
  lines(areAllEmpty: boolean): readonly string[] {
    const { claimedBy } = this.#keeper.past;
    const { clusterId, hasLog } = this.affiliation;
    if (claimedBy === undefined || hasLog) return [];
    if (areAllEmpty && clusterId !== 0) return [NO_LOG_LINE];
    return clusterId === 0 ? [claimedLine(claimedBy)] : [];
  }

  /**
   * Adopts the cluster id of a connecting peer, if this node has no id, or a former id of the peer's cluster. Returns
   * whether it has adopted the id.
   */
  join(peer: Affiliation): boolean {
    const own = this.affiliation;
    if (!peer.hasLog || (own.clusterId !== 0 && !isBeforeRepair(own, peer))) return false;
    // The id need not be written at once. It goes with the next commit, so no data of that cluster reaches the disk
    // before it.
    const copyId = peer.copyId === this.#promotedId ? undefined : peer.copyId;
    this.#keeper.change({ clusterId: peer.clusterId, copyId });
    return true;
  }

  /**
   * Records that the log of another node lists this node as a member, but with another disk or none. This keeps an
   * empty node from bootstrapping a second cluster.
   */
  claimed(by: NonNullable<Past['claimedBy']>): void {
    if (this.affiliation.hasLog || this.#keeper.past.claimedBy !== undefined) return;
    this.#keeper.change({ claimedBy: by });
    this.#keeper.write();
  }
}
