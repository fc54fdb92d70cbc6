import { expect, test } from '@jest/globals';
import { options, step } from '../../test/step.ts';
import { assertInvariants } from '../state/invariants.ts';
import { appended, NONE, withoutFirst } from './lists.ts';

test('a list grows and shrinks in place, and is NONE when it is empty', () => {
  const one = appended<number>(NONE, 1);
  expect(one).toEqual([1]);
  const two = appended(one, 2);
  expect(two).toBe(one);
  expect(withoutFirst(two)).toBe(one);
  expect(one).toEqual([2]);
  expect(withoutFirst(one)).toBe(NONE);
  expect(withoutFirst(NONE)).toBe(NONE);
  expect(NONE).toEqual([]);
});

test('a replica stops when something was added to NONE, because all groups share it', () => {
  const { state } = step();
  expect(() => assertInvariants(state, options())).not.toThrow();
  const shared = NONE as unknown as number[];
  shared.push(1);
  try {
    expect(() => assertInvariants(state, options())).toThrow(
      'added to the list that stands for all empty ones',
    );
  } finally {
    shared.pop();
  }
});
