/** Which groups need the disk of a node. Only what other nodes confirm counts, so a silent node makes the answer stricter. */

import { quorumSystem } from '@gaios/core';
import type { Membership, NodeStatus } from 'gaios';
import { runs } from '@gaios/operations/client/internal';

export interface Witness {
  readonly status: NodeStatus;
  readonly memberships: readonly Membership[];
  /** All groups of the cluster, as far as the node knows. */
  readonly live: readonly number[];
}

interface Replica {
  readonly nodeId: number;
  readonly storageId: string;
  readonly membership: Membership;
  readonly serves: boolean;
}

/** The groups in which the other nodes that answered are no quorum of running voters. */
export const groupsThatNeed = (nodeId: number, witnesses: readonly Witness[]): number[] => {
  const replicas = new Map<number, Replica[]>(
    [0, ...witnesses.flatMap(({ live }) => live)].map((idx) => [idx, []]),
  );
  for (const { status, memberships } of witnesses) {
    const running = new Set(status.groups.filter(runs).map(({ groupIdx }) => groupIdx));
    for (const membership of memberships) {
      const serves = status.nodeId !== nodeId && running.has(membership.groupIdx);
      replicas
        .get(membership.groupIdx)
        ?.push({ nodeId: status.nodeId, storageId: status.storageId, membership, serves });
    }
  }
  return [...replicas]
    .flatMap(([groupIdx, all]) => (haveQuorum(all) ? [] : groupIdx))
    .toSorted((a, b) => a - b);
};

const haveQuorum = (replicas: readonly Replica[]): boolean => {
  const founded = replicas.filter(({ membership }) => membership.gid !== 0);
  const [newest] = founded.map(({ membership }) => membership).toSorted((a, b) => b.version - a.version);
  // Two gids are two histories, and this cannot tell which of them is wanted.
  if (newest === undefined || founded.some(({ membership }) => membership.gid !== newest.gid)) return false;
  const bound = new Set([...newest.members, ...(newest.outgoing ?? [])].map(({ storageId }) => storageId));
  const voters = founded.filter(({ serves, storageId }) => serves && bound.has(storageId));
  return quorumSystem(newest).isQuorum(new Set(voters.map((each) => each.nodeId)));
};
