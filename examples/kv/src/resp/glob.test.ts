import { expect, test } from '@jest/globals';

import { globMatches } from './glob.ts';

test.each([
  ['*', '', true],
  ['*', 'anything', true],
  ['', '', true],
  ['', 'a', false],
  ['a', 'a', true],
  ['a', 'ab', false],
  ['a*', 'abc', true],
  ['*c', 'abc', true],
  ['a*c', 'abbbc', true],
  ['a*c', 'abbb', false],
  ['**a**', 'bab', true],
  ['a?c', 'abc', true],
  ['a?c', 'ac', false],
  ['?', '', false],
  ['[abc]', 'b', true],
  ['[abc]', 'd', false],
  ['[a-c]x', 'bx', true],
  ['[c-a]x', 'bx', true],
  ['[^a]', 'b', true],
  ['[^a]', 'a', false],
  ['[a', 'a', true],
  [String.raw`[\]]`, ']', true],
  [String.raw`\*`, '*', true],
  [String.raw`\*`, 'x', false],
  ['\\', '\\', true],
  ['h[ae]llo*', 'hello world', true],
  ['user:*:name', 'user:12:name', true],
])('%j on %j is %s', (pattern, text, expected) => {
  expect(globMatches(pattern, text)).toBe(expected);
});

test('many stars do not take exponential time', () => {
  const pattern = `${'a*'.repeat(50)}b`;
  let reads = 0;
  const text = {
    length: 10_000,
    charAt: () => {
      if (++reads > pattern.length * text.length) throw new Error('too many comparisons');
      return 'a';
    },
  };
  expect(globMatches(pattern, text)).toBe(false);
  expect(reads).toBeGreaterThanOrEqual(text.length);
});
