import { expect, test } from '@jest/globals';
import { parseJson, printable } from './text.ts';

const nested = (depth: number): string => `${'[{"a":'.repeat(depth / 2)}1${'}]'.repeat(depth / 2)}`;

test('JSON is read up to 32 levels deep; brackets in text do not count', () => {
  expect(JSON.stringify(parseJson(nested(32)))).toBe(nested(32));
  expect(parseJson(`"${'['.repeat(100)}"`)).toHaveLength(100);
  for (const depth of [34, 100_000]) expect(() => parseJson(nested(depth))).toThrow('nested deeper');
});

test('printable text has no control characters, and JSON keeps its meaning', () => {
  const text = 'a\u001b[2J\r\n\u009b\u007f\u202e\u2028 größe 日本 👩‍👧';
  expect(printable(text)).toBe(`${String.raw`a\u001b[2J\r\n\u009b\u007f\u202e\u2028`} größe 日本 👩‍👧`);
  expect(JSON.parse(printable(JSON.stringify(text)))).toBe(text);
});
