import { expect, test } from '@jest/globals';
import { slotConflicts } from './slot-owners.ts';
import type { SlotRow } from './slot-table.ts';

/**
 * Returns the owners of slot 0 if they are in conflict. Each argument is the slot's row in one group, starting with
 * group 0, where the slot began. `owned 1 2` gives the state, the epoch and the peer. An empty string means that there
 * is no row.
 */
const ownersIn = (...rows: string[]) => {
  const tables = rows.map((text, groupIdx) => {
    const [state, epoch, peer, copied] = text.split(' ');
    const row = {
      state,
      epoch: Number(epoch),
      peer: Number(peer),
      isCopied: !!copied,
      isEarly: copied === 'early' || undefined,
      firstGroup: 0,
    } as SlotRow;
    return [groupIdx, new Map(text === '' ? [] : [[1, new Map([[0, row]])]])] as const;
  });
  return slotConflicts(new Map(tables))[0]?.owners;
};

test.each([
  ['', 'arriving 0 0'],
  ['leaving 0 1', 'arriving 0 0 copied'],
  ['dropping 1 1', 'arriving 0 0 copied'],
  ['', 'arriving 0 0 early'],
  ['dropping 1 1 early', 'arriving 0 0 early'],
  ['gone 1 1', 'owned 1 1'],
  ['owned 1 0', 'dropping 0 0'],
  ['gone 1 1', 'gone 2 2', 'owned 2 2'],
  ['arriving 1 1 copied', 'dropping 2 0'],
])('a step of a move is no conflict: %s, %s', (...rows) => expect(ownersIn(...rows)).toBeUndefined());

test.each([
  [
    ['', 'owned 1 1'],
    [1, 0],
  ],
  [
    ['leaving 0 1', 'owned 1 1'],
    [1, 0],
  ],
  [['gone 1 1', ''], []],
  [['dropping 1 1', 'arriving 0 0'], []],
  // The source has released the slot for its second copy, so the destination's early copy lacks a value.
  [['dropping 1 1', 'arriving 0 0 early'], []],
  [['gone 1 1', '', 'owned 2 2'], [2]],
])('%j is a conflict with the owners %j', (rows, owners) => expect(ownersIn(...rows)).toEqual(owners));
