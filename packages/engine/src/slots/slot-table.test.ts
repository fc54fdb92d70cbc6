import { expect, test } from '@jest/globals';
import { fateOf } from '../execution/restore.ts';
import { ReplayState } from '../execution/replay-state.ts';
import {
  afterValue,
  decodeSlots,
  encodeSlots,
  NO_SLOTS,
  stepEntry,
  takeStep,
  type SlotRow,
  type SlotStep,
} from './slot-table.ts';

const ROW: SlotRow = { state: 'arriving', epoch: 0, peer: 1, revision: 0, atMs: 100, version: 2 };

const take = (table: typeof NO_SLOTS, row: Partial<SlotRow>, nowMs: number, move?: SlotStep['move']) =>
  takeStep(table, stepEntry({ smId: 1, slot: 7, row: { ...ROW, ...row }, move }).payload, nowMs, () => 2)
    ?.table;

test('a step takes effect once, not before its cause, and an import only under its version', () => {
  const table = take(NO_SLOTS, {}, 150)!;
  expect(table.get(1)?.get(7)).toEqual({ ...ROW, revision: 1, atMs: 150 });
  expect(take(table, {}, 150)).toBeUndefined();
  expect(take(NO_SLOTS, {}, 99)).toBeUndefined();
  expect(take(table, { revision: 1, version: 1 }, 150, 'import')).toBeUndefined();
  expect(take(table, { revision: 1 }, 150, 'import')).toBeDefined();
  expect(decodeSlots(encodeSlots(table))).toEqual(table);
});

test('each row of a step with several rows takes effect by itself', () => {
  const rows = [6, 7, 8].map((slot) => [slot, { ...ROW, atMs: slot === 8 ? 151 : 100 }] as const);
  const before = take(NO_SLOTS, { epoch: 5 }, 150)!;
  const taken = takeStep(before, stepEntry({ smId: 1, rows }).payload, 150, () => 2)!;
  expect(Array.from(taken.table.get(1)!, ([slot, { epoch }]) => [slot, epoch])).toEqual([
    [7, 5],
    [6, 0],
  ]);
  expect(taken.step).toBeUndefined();
});

test('only the first value during an early copy changes the row, and then no release can follow', () => {
  const plain = take(NO_SLOTS, { state: 'owned' }, 150)!;
  expect(afterValue(plain, 1, 7, 160)).toBe(plain);
  const touched = afterValue(take(NO_SLOTS, { state: 'owned', copier: 2 }, 150)!, 1, 7, 160);
  expect(touched.get(1)?.get(7)).toMatchObject({ state: 'owned', isTouched: true, revision: 2 });
  expect(afterValue(touched, 1, 7, 170)).toBe(touched);
  expect(take(touched, { state: 'dropping', revision: 1 }, 170)).toBeUndefined();
});

test('a checkpoint does not prove that a proposal has run, since its slot may have refused it', () => {
  const disk = { storageId: 'a', boot: 1 };
  const state = new ReplayState({ nodeId: 1, ...disk }, { members: [], life: 0 });
  const fateWith = (slots: typeof NO_SLOTS) => {
    state.restore({ ...state.snapshot(), executions: [[1, { ...disk, last: 5 }]], slots });
    return fateOf(state, 5, { smId: 1, payload: Uint8Array.of(1) });
  };
  expect(fateWith(NO_SLOTS)).toEqual({ kind: 'over', why: 'repeat' });
  expect(fateWith(take(NO_SLOTS, {}, 150)!)).toEqual({ kind: 'over', why: 'covered' });
});
