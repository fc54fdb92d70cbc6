import { expect, jest, test } from '@jest/globals';
import { isSmallJson } from './small-json.ts';

test('plain data crosses as JSON', () => {
  expect(isSmallJson({ cents: 1250, tags: ['a', null, { isPaid: true }] })).toBe(true);
});

test.each([
  ['an object', { cents: 1250 }],
  ['an array', [1, 2]],
])('%s with a hidden `toJSON` does not, since JSON would replace it', (_, value) => {
  Object.defineProperty(value, 'toJSON', { value: () => 'other' });
  expect(isSmallJson({ value })).toBe(false);
});

test.each([
  ['an object', {}, 'id'],
  ['an array', [0], '0'],
])('%s with a getter does not, and the test does not run the getter', (_, value, key) => {
  const get = jest.fn(() => 1);
  expect(isSmallJson(Object.defineProperty(value, key, { get, enumerable: true }))).toBe(false);
  expect(get).not.toHaveBeenCalled();
});

test('an array with as many named properties as holes does not', () => {
  expect(isSmallJson(Object.assign([], { 1: 1, named: 2 }))).toBe(false);
});
