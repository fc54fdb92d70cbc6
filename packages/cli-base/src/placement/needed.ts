/** Which groups need the disk of a node. Only what other nodes confirm counts, so a silent node makes the answer stricter. */

import { quorumSystem } from '@gaios/core';
import type { Membership, NodeStatus } from 'gaios/engine';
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
  readonly isFull: boolean;
}

/** The groups in which the other nodes that answered are no quorum of running voters. */
export const groupsThatNeed = (nodeId: number, witnesses: readonly Witness[]): number[] =>
  groupsWithoutQuorum(witnesses, (replica) => replica.nodeId !== nodeId);

/** The groups that take commands now, and would refuse them without the node, because the disks of other voters are full. */
export const groupsThatNeedRoomOf = (nodeId: number, witnesses: readonly Witness[]): number[] => {
  const refusing = groupsWithoutQuorum(witnesses, ({ isFull }) => !isFull);
  const without = groupsWithoutQuorum(witnesses, (replica) => !replica.isFull && replica.nodeId !== nodeId);
  return without.filter((groupIdx) => !refusing.includes(groupIdx));
};

const groupsWithoutQuorum = (
  witnesses: readonly Witness[],
  counts: (replica: Replica) => boolean,
): number[] => {
  const replicas = new Map<number, Replica[]>(
    [0, ...witnesses.flatMap(({ live }) => live)].map((idx) => [idx, []]),
  );
  for (const { status, memberships } of witnesses) {
    const running = new Set(status.groups.filter(runs).map(({ groupIdx }) => groupIdx));
    for (const membership of memberships) {
      const { nodeId, storageId, disk } = status;
      const [serves, isFull] = [running.has(membership.groupIdx), disk?.level === 'full'];
      replicas.get(membership.groupIdx)?.push({ nodeId, storageId, membership, serves, isFull });
    }
  }
  return [...replicas]
    .flatMap(([groupIdx, all]) => (haveQuorum(all, counts) ? [] : groupIdx))
    .toSorted((a, b) => a - b);
};

const haveQuorum = (replicas: readonly Replica[], counts: (replica: Replica) => boolean): boolean => {
  const bootstrapped = replicas.filter(({ membership }) => membership.gid !== 0);
  const [newest] = bootstrapped.map(({ membership }) => membership).toSorted((a, b) => b.version - a.version);
  // Two gids are two histories, and this cannot tell which of them is wanted.
  if (newest === undefined || bootstrapped.some(({ membership }) => membership.gid !== newest.gid))
    return false;
  const bound = new Set([...newest.members, ...(newest.outgoing ?? [])].map(({ storageId }) => storageId));
  const voters = bootstrapped.filter((each) => each.serves && bound.has(each.storageId) && counts(each));
  return quorumSystem(newest).isQuorum(new Set(voters.map((each) => each.nodeId)));
};
