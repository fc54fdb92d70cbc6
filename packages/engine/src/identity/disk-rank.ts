/**
 * Ranks the disks that connect under the same node id. Of two such disks, the one with the higher rank stays connected,
 * whichever came first.
 */

import { boundStorage, type Configuration } from '@gaios/core';
import type { Identity } from '@gaios/sm-base';

/** The rank of a disk that no log knows. It may be a member's new disk, or belong to another cluster. */
export const UNKNOWN = 0;
const FORMER = -1;
const BOUND_OUTSIDE_GROUP_0 = 1;

/** The configurations of the groups that this node has. */
export interface KnownConfigurations {
  readonly group0: Configuration | undefined;
  readonly configurations: readonly Configuration[];
}

/**
 * Returns the rank of a peer's disk. If group 0 binds the disk, the rank grows with the newest version of the
 * configuration that is known to bind it. `boundAt` is the version that the peer itself reports, or 0 if the peer is
 * not of this cluster. It counts if it is newer than this node's version, because this node has then missed the change.
 */
export const rankOf = (
  { nodeId, storageId }: Identity,
  boundAt: number,
  known: KnownConfigurations,
): number => {
  const { group0 } = known;
  const binds = (configuration: Configuration): boolean => boundStorage(configuration, nodeId) === storageId;
  if (boundAt > (group0?.version ?? 0)) return BOUND_OUTSIDE_GROUP_0 + boundAt;
  if (group0 !== undefined && binds(group0)) return BOUND_OUTSIDE_GROUP_0 + group0.version;
  if (known.configurations.some(binds)) return BOUND_OUTSIDE_GROUP_0;
  return group0?.formerDisks?.includes(storageId) === true ? FORMER : UNKNOWN;
};
