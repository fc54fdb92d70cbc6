/** Notices that the named nodes belong to different clusters, as when a backup was restored beside the old cluster. */

import type { NodeStatus } from 'gaios/engine';
import type { Heard } from './ask.ts';

export const NAME_ONE_CLUSTER = 'Name the nodes of only one cluster, with --admin or GAIOS_ADMIN';

/**
 * Says which addresses belong together, if there are several clusters. The `gid` of group 0 names a cluster. A node that is
 * joining does not count: it has no `gid` yet, or it passes through the `gid`s from before a repair.
 */
export const clustersProblem = (heard: readonly Heard<NodeStatus>[]): string | undefined => {
  const byGid = new Map<number, string[]>();
  for (const each of heard) {
    const zero = 'answer' in each ? each.answer.groups.find(({ groupIdx }) => groupIdx === 0) : undefined;
    if (zero === undefined || zero.gid === 0 || zero.state === 'joining') continue;
    byGid.set(zero.gid, [...(byGid.get(zero.gid) ?? []), each.client.address]);
  }
  if (byGid.size < 2) return undefined;
  const clusters = Array.from(byGid, ([gid, addresses]) => `${addresses.join(', ')} (gid ${gid})`);
  return `the nodes belong to ${byGid.size} different clusters: ${clusters.join('; ')}`;
};
