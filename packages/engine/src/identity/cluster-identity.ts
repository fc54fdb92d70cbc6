/**
 * Which cluster this node belongs to (docs/internals/protocol.md, "The identity of a cluster"). The identity is the gid of
 * group 0, so a cluster gets one when it is bootstrapped, restored or repaired, and nobody configures it. A disk that
 * is not bound yet takes it from the first peer that it connects to, and keeps it while it learns the log.
 */

import { boundStorage, type Configuration } from '@gaios/core';
import { RESTORED_PLAN } from '@gaios/core/internal';
import type { Identity } from '@gaios/sm-base';
import type { Affiliation } from './greeting.ts';
import type { NodeRecordKeeper, Past } from './node-record.ts';
import { claimedLine, NO_LOG_LINE } from './notices.ts';

/** How many former ids a greeting names, since it has to stay small. */
const FORMER_IDS_MAX = 8;

/** Whether a node that is learning the log has not come to the repair yet that gave the other node its id. */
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

  /** The clusters that repairs have ended. A copy does not tell them to its peers, since it must stop nobody. */
  get repairedIds(): readonly number[] {
    const eras = this.#group0()?.formerEras?.slice(-FORMER_IDS_MAX) ?? [];
    const repairs = eras.slice(eras.findLastIndex(({ plan }) => plan.startsWith(RESTORED_PLAN)) + 1);
    return repairs.map((era) => era.gid);
  }

  /** Undefined unless the cluster is a copy. */
  get copyId(): number | undefined {
    return this.#keeper.past.copyId;
  }

  /** Makes this node one of production if its cluster is the copy with this number, or turns out to be. */
  promote(copyId: number): void {
    this.#promotedId = copyId;
    if (this.copyId === copyId) this.#keeper.change({ copyId: undefined });
  }

  /** Whether this node must not bootstrap the initial groups, because a cluster exists of which its disk is no part yet. */
  get mayNotBootstrap(): boolean {
    return this.#keeper.past.claimedBy !== undefined && this.affiliation.boundAt === 0;
  }

  /** For people, while the node neither bootstraps a cluster nor reaches one. `areAllEmpty`: no peer can give it a log. */
  lines(areAllEmpty: boolean): readonly string[] {
    const { claimedBy } = this.#keeper.past;
    const { clusterId, hasLog } = this.affiliation;
    if (claimedBy === undefined || hasLog) return [];
    if (areAllEmpty && clusterId !== 0) return [NO_LOG_LINE];
    return clusterId === 0 ? [claimedLine(claimedBy)] : [];
  }

  /** Takes the id of a peer that connects, if this node has none or a former one. Returns whether it has done so. */
  join(peer: Affiliation): boolean {
    const own = this.affiliation;
    if (!peer.hasLog || (own.clusterId !== 0 && !isBeforeRepair(own, peer))) return false;
    // The next commit comes before any data of that cluster, or together with it.
    const copyId = peer.copyId === this.#promotedId ? undefined : peer.copyId;
    this.#keeper.change({ clusterId: peer.clusterId, copyId });
    return true;
  }

  /** The log of another node has this node as a member, but not with this disk. */
  claimed(by: NonNullable<Past['claimedBy']>): void {
    if (this.affiliation.hasLog || this.#keeper.past.claimedBy !== undefined) return;
    this.#keeper.change({ claimedBy: by });
    this.#keeper.write();
  }
}
