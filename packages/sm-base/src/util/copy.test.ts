import { expect, test } from '@jest/globals';
import { copyOf } from './copy.ts';

test('copies arrays, plain objects and bytes at any depth', () => {
  const original = { list: [{ bytes: Buffer.from('ab') }] };
  const copy = copyOf(original);
  expect(copy).toStrictEqual(original);
  copy.list[0]?.bytes.fill(0);
  copy.list.length = 0;
  expect(original.list[0]?.bytes.toString()).toBe('ab');
});

test('shares other objects, shared memory, and the properties that are to be kept', () => {
  const original = {
    signal: new AbortController().signal,
    error: new Error('no'),
    heir: Object.create({ inherited: 1 }) as object,
    memory: new Uint8Array(new SharedArrayBuffer(1)),
    logger: { lines: [] },
  };
  for (const [key, value] of Object.entries(copyOf(original, ['logger'])))
    expect(value).toBe(original[key as keyof typeof original]);
});

test('copies a cycle', () => {
  const original: { self?: object } = {};
  original.self = original;
  const copy = copyOf(original);
  expect(copy.self).toBe(copy);
});
