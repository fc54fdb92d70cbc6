/**
 * Compares the tables of all groups. Moves never leave a slot with two owners or none. A repair or a partial restore can,
 * since it takes some groups further back than others.
 */

import type { SlotRow, SlotTable } from './slot-table.ts';

/** The rows of one machine, by group and slot. */
export type SlotRows = ReadonlyMap<number, ReadonlyMap<number, SlotRow>>;

/** A slot that callers cannot use safely until an operator assigns it to a group. */
export interface SlotConflict {
  readonly smId: number;
  readonly slot: number;
  /** The groups that own it, the latest owner first. If there is just one, no other group leads callers to it. */
  readonly owners: readonly number[];
}

/** What a group without a row for the slot answers. */
export const initialRow = (groupIdx: number, firstGroup: number): SlotRow => ({
  state: groupIdx === firstGroup ? 'owned' : 'gone',
  epoch: 0,
  peer: firstGroup,
  revision: 0,
  atMs: 0,
});

/** Whether a step is due for this row. */
export const isOpenRow = ({ state }: SlotRow): boolean => state !== 'owned' && state !== 'gone';

/** Whether the source has given the slot to the group that has this `arriving` row. */
export const isReleased = (source: SlotRow, groupIdx: number, { epoch }: SlotRow): boolean =>
  (source.state === 'dropping' || source.state === 'gone') &&
  source.epoch === epoch + 1 &&
  source.peer === groupIdx;

/**
 * Whether this `arriving` row has the very copy for which the source has released the slot. A repair can take the destination
 * back to an early copy that a value has outdated.
 */
export const hasArrived = (source: SlotRow, groupIdx: number, row: SlotRow): boolean =>
  row.isCopied === true && isReleased(source, groupIdx, row) && source.isEarly === row.isEarly;

/** The groups that own a slot or are about to, the latest first, and whether a new caller finds the only one. */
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

/** `tables`: those of all groups at one moment. A group that is left out counts as empty. */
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

/** The slots that this group must not serve, since they have several owners. A copy that is under way may make it one of them. */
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

/** One line for all slots of a machine that have the same owners. */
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
