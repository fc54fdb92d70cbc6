import { expect, test } from '@jest/globals';
import { callsNothing } from './members.ts';

test.each([
  ['({ id }) => id', true],
  ['({ id }) => String(id)', true],
  ['({ shop, id }) => `${shop}/${id}`', true],
  ['({ id }) => { return `user-${id}`; }', true],
  ['({ id }) => slow(id)', false],
  ['({ id }) => id.toString()', false],
  ['({ id }) => other.String(id)', false],
  ['({ id }) => String(slow(id))', false],
  ['({ id }) => `${slow(id)}`', false],
  ['({ id }) => slow`${id}`', false],
  ['({ id }) => `${slow`${id}`}`', false],
  ['() => { for (;;); }', false],
])('whether the key function %s needs no time limit', (text, expected) => {
  expect(callsNothing(text)).toBe(expected);
});
