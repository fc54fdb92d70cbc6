import { expect, test } from '@jest/globals';
import { trimSecret } from './secret.ts';

test.each([
  ['a b', 'a b'],
  ['\uFEFF a b\t\r\n', 'a b'],
  ['a\uFEFF\0\n', 'a\uFEFF\0'],
  [' \n', ''],
  ['', ''],
])('the secret %j is trimmed to %j', (saved, trimmed) => {
  expect(trimSecret(Buffer.from(saved))).toEqual(Buffer.from(trimmed));
});
