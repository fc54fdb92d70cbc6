/* oxlint-disable typescript/unbound-method */

import { expect, test } from '@jest/globals';
import { replaceCodePointAt } from './code-point-at.ts';

test('the replacement of codePointAt cannot be told from the built-in', () => {
  const texts = [
    '',
    'a',
    'a\u{1F600}b',
    '\ud83d',
    '\ude00\ud83d',
    '\ud83da',
    12,
    ['x'],
    null,
    undefined,
    Symbol(),
  ];
  const positions = [undefined, null, NaN, -1, -0.5, 0, 1, 1.9, 2, 3, 4, '1', Infinity, -Infinity, 1n];
  const behaviour = () => {
    const { value, ...attributes } = Object.getOwnPropertyDescriptor(String.prototype, 'codePointAt')!;
    const attempt = (text, position) => {
      try {
        return value.call(text, position);
      } catch (error) {
        return error.name;
      }
    };
    return [
      attributes,
      value.name,
      value.length,
      texts.map((text) => positions.map((at) => attempt(text, at))),
    ];
  };
  const [builtIn, expected] = [String.prototype.codePointAt, behaviour()];
  replaceCodePointAt();
  expect(String.prototype.codePointAt).not.toBe(builtIn);
  expect(behaviour()).toEqual(expected);
});
