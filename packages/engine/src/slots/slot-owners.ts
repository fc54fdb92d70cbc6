/**
 * Compares the slot tables of all groups, to find slots that have several owners or none. A move never causes that. A
 * repair or a partial restore can, since it takes some groups further back in time than others.
 */

import type { SlotRow, SlotTable } from './slot-table.ts';

/** The rows of one machine, by group and slot. */
export type SlotRows = ReadonlyMap<number, ReadonlyMap<number, SlotRow>>;

/** A slot that callers cannot use safely until an operator assigns it to a group. */
export interface SlotConflict {
  readonly smId: number;
  readonly slot: number;
  /**
   * The groups that own the slot, the latest owner first. If there is just one, the conflict is that the rows of the
   * other groups do not lead callers to that owner.
   */
  readonly owners: readonly number[];
}

/**
 * Returns the row that applies in a group whose table has no row for the slot. The slot's first group owns it in epoch
 * 0.
 */
export const initialRow = (groupIdx: number, firstGroup: number): SlotRow => ({
  state: groupIdx === firstGroup ? 'owned' : 'gone',
  epoch: 0,
  peer: firstGroup,
  revision: 0,
  atMs: 0,
});

/** Whether the row is in the middle of a move, so that a further step is due. */
export const isOpenRow = ({ state }: SlotRow): boolean => state !== 'owned' && state !== 'gone';

/** Whether the source group, whose row is `source`, has released the slot to `groupIdx`, whose row is `arriving`. */
export const isReleased = (source: SlotRow, groupIdx: number, { epoch }: SlotRow): boolean =>
  (source.state === 'dropping' || source.state === 'gone') &&
  source.epoch === epoch + 1 &&
  source.peer === groupIdx;

/**
 * Whether the destination, whose `row` is `arriving`, holds exactly the copy for which the source has released the
 * slot. A repair can take the destination back to an early copy, which lacks a value that the source executed later.
 */
export const hasArrived = (source: SlotRow, groupIdx: number, row: SlotRow): boolean =>
  row.isCopied === true && isReleased(source, groupIdx, row) && source.isEarly === row.isEarly;

/**
 * Returns the groups that own a slot or are about to, the latest first. `isSound` says that there is exactly one, and
 * that a new caller finds it by following the rows from the slot's first group.
 */
export const ownersOf = (
  rows: SlotRows,
  slot: number,
  firstGroup: number,
): { readonly owners: number[]; readonly isSound: boolean } => {
  const rowIn = (groupIdx: number): SlotRow =>
    rows.get(groupIdx)?.get(slot) ?? initialRow(groupIdx, firstGroup);
  const owns = (groupIdx: number): boolean => {
    const row = rowIn(groupIdx);
    if (row.state === 'arriving') return hasArrived(rowIn(row.peer), groupIdx, row);
    return row.state === 'owned' || row.state === 'leaving';
  };
  const owners = [...new Set([firstGroup, ...rows.keys()])]
    .filter(owns)
    .toSorted((a, b) => rowIn(b).epoch - rowIn(a).epoch);
  let found = firstGroup;
  for (let left = rows.size; left > 0 && !owns(found); left--) found = rowIn(found).peer;
  return { owners, isSound: owners.length === 1 && owners[0] === found };
};

/**
 * Finds the slots whose ownership is in conflict. `tables` has the tables of all groups at one moment. A group that is
 * left out counts as having an empty table.
 */
export const slotConflicts = (tables: ReadonlyMap<number, SlotTable>): SlotConflict[] =>
  [...new Set([...tables.values()].flatMap((table) => [...table.keys()]))].flatMap((smId) => {
    const rows = new Map(
      Array.from(tables, ([groupIdx, table]) => [groupIdx, table.get(smId) ?? new Map<number, SlotRow>()]),
    );
    const anyRows = [...new Map([...rows.values()].flatMap((each) => [...each]))];
    return anyRows
      .toSorted(([a], [b]) => a - b)
      .flatMap(([slot, { firstGroup = 0 }]) => {
        const { owners, isSound } = ownersOf(rows, slot, firstGroup);
        return isSound ? [] : { smId, slot, owners };
      });
  });

/**
 * Returns the slots that this group must not serve, because they have several owners. They include slots that are still
 * arriving here, since finishing the copy may make this group one of the owners.
 */
export const disputesOf = (
  conflicts: readonly SlotConflict[],
  groupIdx: number,
  table: SlotTable | undefined,
): [smId: number, slot: number][] =>
  conflicts
    .filter(({ owners }) => owners.length > 1)
    .filter(
      ({ smId, slot, owners }) =>
        owners.includes(groupIdx) || table?.get(smId)?.get(slot)?.state === 'arriving',
    )
    .map(({ smId, slot }) => [smId, slot]);

/** Describes the conflicts for people, with one line for all slots of a machine that have the same owners. */
export const conflictLines = (conflicts: readonly SlotConflict[]): string[] => {
  const alike = new Map<string, SlotConflict[]>();
  for (const each of conflicts) {
    const id = `${each.smId} ${each.owners.join()}`;
    alike.set(id, [...(alike.get(id) ?? []), each]);
  }
  return Array.from(alike.values(), (some) => {
    const { smId, owners } = some[0]!;
    const slots = `${some.length === 1 ? 'slot' : 'slots'} ${some.map(({ slot }) => slot).join(', ')} of machine ${smId}`;
    if (owners.length === 0) return `no group owns ${slots}`;
    if (owners.length === 1) return `group ${owners[0]} owns ${slots}, but new callers do not find it`;
    return `groups ${owners.join(' and ')} each own ${slots}, and group ${owners[0]} was the last to receive the data`;
  });
};
