import { CHECKPOINT_SM_ID, DIRECTORY_SM_ID } from '@gaios/sm-base';
import { expect, test } from '@jest/globals';
import { ExecutionBarriers } from './barriers.ts';

test('a hold keeps the next instance and the inspections waiting', async () => {
  const barriers = new ExecutionBarriers();
  const [endFirst, endSecond] = [barriers.hold(5), barriers.hold(5)];
  expect([barriers.isClosed(4), barriers.isClosed(5)]).toEqual([false, true]);
  const taken = barriers.add(() => 'taken', 0);
  endFirst();
  expect(barriers.isDue(5)).toBe(false);
  endSecond();
  expect(barriers.isDue(5)).toBe(true);
  barriers.take(5);
  expect([await taken, barriers.isClosed(5)]).toEqual(['taken', false]);
});

test.each([1, 0, DIRECTORY_SM_ID])('a state is frozen once, before an operation of machine %i', (smId) => {
  const [barriers, calls] = [new ExecutionBarriers(), []];
  barriers.beforeChange = { freeze: () => calls.push('freeze'), lose: () => calls.push('lose') };
  const freezesBefore = (...smIds) =>
    barriers.freezesBefore({ operations: smIds.map((each) => ({ smId: each })) });
  expect([freezesBefore(), freezesBefore(CHECKPOINT_SM_ID)]).toEqual([false, false]);
  expect([freezesBefore(CHECKPOINT_SM_ID, smId), freezesBefore(smId)]).toEqual([true, false]);
  barriers.restoring();
  expect(calls).toEqual(['freeze']);
});

test('a state that is not frozen yet is lost in a restore', () => {
  const [barriers, calls] = [new ExecutionBarriers(), []];
  barriers.beforeChange = { freeze: () => calls.push('freeze'), lose: () => calls.push('lose') };
  barriers.restoring();
  expect([barriers.freezesBefore({ operations: [{ smId: 1 }] }), calls]).toEqual([false, ['lose']]);
});
