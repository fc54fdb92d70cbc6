/**
 * How good a disk's claim is to the place of its node. Of two disks that connect as the same node, the one with the
 * higher rank stays, whichever came first.
 */

import { boundStorage, type Configuration } from '@gaios/core';
import type { Identity } from '@gaios/sm-base';

/** No log knows the disk. It may be a member's new disk, or belong to another cluster. */
export const UNKNOWN = 0;
const FORMER = -1;
const BOUND_OUTSIDE_GROUP_0 = 1;

/** This node's configurations. */
export interface KnownConfigurations {
  readonly group0: Configuration | undefined;
  readonly configurations: readonly Configuration[];
}

/**
 * A disk that group 0 binds ranks by the newest version that is known to bind it. `boundAt` is the version that the peer
 * itself knows, if it is of this cluster. That counts if this node has missed the change.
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
