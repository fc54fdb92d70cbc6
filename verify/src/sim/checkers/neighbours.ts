/**
 * Checks that the quorums of neighbouring configurations intersect (rule 4, invariant M1), unless only the disk of one
 * voter changes.
 */

import type { Configuration, Member } from '@gaios/core';
import { violated } from '@gaios/testkit-base/internal';

const votersAmong = (members: readonly Member[]): Member[] => members.filter(({ role }) => role === 'voter');

/**
 * Whether the nodes are a majority of each side. Nodes are counted whether or not their disk is bound, which another
 * rule covers.
 */
const isQuorum = ({ members, outgoing }: Configuration, nodes: ReadonlySet<number>): boolean =>
  [members, outgoing ?? members].every((side) => {
    const voters = votersAmong(side);
    return voters.filter(({ nodeId }) => nodes.has(nodeId)).length > voters.length / 2;
  });

const disksOf = ({ members, outgoing = [] }: Configuration): Map<number, string> =>
  new Map([...outgoing, ...members].map(({ nodeId, storageId }) => [nodeId, storageId]));

/** The voters of both sides, without their disks. */
const rolesOf = ({ members, outgoing = [] }: Configuration): string =>
  [members, outgoing]
    .map((side) =>
      votersAmong(side)
        .map(({ nodeId }) => nodeId)
        .toSorted((a, b) => a - b)
        .join(),
    )
    .join('|');

/**
 * @throws SimViolation unless every quorum of one configuration intersects every quorum of the other, or the only
 * difference is the disk of one voter; and if a former disk is bound that the change does not name in `readmits`
 */
export const checkNeighbours = (
  groupIdx: number,
  before: Configuration,
  after: Configuration,
  readmits?: string,
): void => {
  if (before.version === 0) return;
  const [old, now] = [disksOf(before), disksOf(after)];
  const other = [...now].filter(([nodeId, disk]) => old.has(nodeId) && old.get(nodeId) !== disk);
  if (other.length > 1) {
    violated(
      'membership',
      `version ${after.version} of group ${groupIdx} changes the disks of ${other.length} nodes`,
    );
  }
  if (other.length === 1 && rolesOf(before) !== rolesOf(after)) {
    violated('membership', `version ${after.version} of group ${groupIdx} changes voters and a disk at once`);
  }
  const again = [...now.values()].find((disk) => disk !== readmits && before.formerDisks?.includes(disk));
  if (again !== undefined) {
    violated(
      'membership',
      `version ${after.version} of group ${groupIdx} binds disk ${again}, which has lost its binding`,
    );
  }
  const nodes = [...new Set([...old.keys(), ...now.keys()])];
  for (let set = 0; set < 2 ** nodes.length; set++) {
    const some = new Set(nodes.filter((_, bit) => (set & (1 << bit)) !== 0));
    const rest = new Set(nodes.filter((nodeId) => !some.has(nodeId)));
    if (!isQuorum(before, some) || !isQuorum(after, rest)) continue;
    violated(
      'membership',
      `in group ${groupIdx}, ${[...some].join()} is a quorum of version ${before.version}, and ${[...rest].join()} is one of ${after.version}`,
    );
  }
};
