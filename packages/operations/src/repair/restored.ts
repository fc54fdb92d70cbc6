/**
 * Folders that are snapshots or copies (docs/recovery.md, "Snapshots and copies of all nodes"). They have forgotten votes,
 * so however many they are, they are no quorum, and every group needs a new generation.
 */

import { GaiosError } from '@gaios/sm-base';
import { formatDate } from '@gaios/sm-base/internal';
import { quorumSystem, votersOf } from '@gaios/core';
import { agree, type Witness } from './agreement.ts';
import type { GroupSight, Survivor } from './model.ts';

/**
 * Whether the logs prove a rollback: a quorum has accepted the last chosen instance, but too many of the voters' disks
 * have no trace of it.
 */
export const lacksVotes = (witnesses: readonly Witness[]): boolean =>
  witnesses.some(({ sight: { meta, concluded } }) => {
    const { chosenUpTo } = meta;
    // A change of the members was chosen by other voters than those that it names.
    if (concluded === undefined || concluded.configuration.version >= chosenUpTo) return false;
    const { configuration } = concluded;
    const lacking = witnesses.filter(
      ({ nodeId, storageId, sight }) =>
        configuration.members.some((member) => member.nodeId === nodeId && member.storageId === storageId) &&
        sight.concluded?.configuration.gid === configuration.gid &&
        sight.meta.chosenUpTo < chosenUpTo &&
        sight.tail.every(({ instanceId }) => instanceId !== chosenUpTo),
    );
    const others = votersOf(configuration).filter((id) => lacking.every(({ nodeId }) => nodeId !== id));
    return !quorumSystem(configuration).isQuorum(new Set(others));
  });

/** Logs that do not overlap cannot be compared. But the shorter one is no beginning of the other if it ends later. */
const conflict = (a: GroupSight, b: GroupSight): boolean => {
  if (a.concluded?.configuration.gid !== b.concluded?.configuration.gid) return false;
  const [short, long] = a.meta.chosenUpTo < b.meta.chosenUpTo ? [a, b] : [b, a];
  const isApart = !long.chainAt.has(short.meta.chosenUpTo);
  return !agree(a, b) || (isApart && (short.lastMs ?? 0) > (long.lastMs ?? Infinity));
};

/**
 * Nodes that have served after a rollback have a second history. Both may hold acknowledged writes, so no majority of
 * the folders can decide between them.
 * @throws GaiosError REPAIR_UNDECIDED
 */
export const checkOneHistory = (groupIdx: number, survivors: readonly Survivor[]): void => {
  const logs = survivors.flatMap(({ folder, groups }) => {
    const sight = groups.get(groupIdx);
    return sight?.isWhole === true ? { folder, sight } : [];
  });
  const against = (other: (typeof logs)[number] | undefined): typeof logs =>
    logs.filter(({ sight }) => other !== undefined && conflict(sight, other.sight));
  const second = against(logs.find((each) => against(each).length > 0));
  if (second.length === 0) return;
  const sides = [against(second[0]), second];
  const texts = sides.map((side) => {
    const { meta, lastMs } = side.map(({ sight }) => sight).toSorted(byLength)[0]!;
    const time = lastMs === undefined ? '' : `, which is of ${formatDate(lastMs)}`;
    return `${side.map(({ folder }) => folder).join(' and ')}, and ends with instance ${meta.chosenUpTo}${time}`;
  });
  const detail = `group ${groupIdx} has two histories, because nodes have served after a rollback. One is in ${texts[0]}. The other is in ${texts[1]}. A repair keeps one of them, and the writes that only the other has are lost. Plan again with --restored, without the folders of the history that you give up, and keep those folders`;
  const histories = sides.map((side) => side.map(({ folder }) => folder));
  throw new GaiosError('REPAIR_UNDECIDED', detail, { facts: { groupIdx, histories } });
};

const byLength = (a: GroupSight, b: GroupSight): number => b.meta.chosenUpTo - a.meta.chosenUpTo;
