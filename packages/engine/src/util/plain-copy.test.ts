import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { plainCopy } from './plain-copy.ts';

/** All objects that can be reached from a value. */
const objectsIn = (value: unknown): Set<unknown> => {
  const found = new Set([value]);
  for (const each of found) {
    if (typeof each !== 'object' || each === null) found.delete(each);
    else if (each instanceof Map || each instanceof Set) for (const item of [...each].flat()) found.add(item);
    else for (const item of Object.values(each)) found.add(item);
  }
  return found;
};

const row = () => ({ tags: ['a'] });

test.each<[string, unknown]>([
  ['objects and arrays', { rows: [row(), row()], none: undefined, big: 1n }],
  ['an object without a prototype', Object.assign(Object.create(null), { row: row() })],
  ['a key named __proto__', JSON.parse('{"__proto__":{"a":[1]}}')],
  ['maps, sets and dates', new Map([[row(), new Set([row(), new Date(5)])]])],
  ['bytes', [Buffer.from('a'), Uint8Array.of(1), Float64Array.of(0.5)]],
  ['a short array with properties', Object.assign([row()], { next: row() })],
  ['a long array with properties', Object.assign(Array.from({ length: 99 }, row), { next: row() })],
  ['a frozen object that holds another', Object.freeze({ row: row() })],
])('a copy of %s is equal, and shares nothing', (_, value) => {
  const made = plainCopy(value);
  expect(made).toStrictEqual(value);
  const originals = objectsIn(value);
  expect([...objectsIn(made)].filter((each) => originals.has(each))).toEqual([]);
});

test('a copy of a Buffer has memory of its own', () => {
  const bytes = Buffer.from('a');
  plainCopy(bytes).fill(0);
  expect(bytes.toString()).toBe('a');
});

test('plain data of another realm is copied', () => {
  const value = runInNewContext('({ list: [{}], map: new Map([[1, 2]]) })');
  const made = plainCopy(value);
  made.list[0].edited = true;
  made.map.clear();
  expect([Object.keys(value.list[0]), value.map.size]).toEqual([[], 1]);
});

test('cycles and shared parts keep their shape, at any depth', () => {
  const [shared, root] = [row(), Object.create(null)];
  let last = root;
  for (let depth = 0; depth < 50_000; depth++) last = last.next = {};
  Object.assign(last, { root, shared, again: shared });
  const made = plainCopy(root);
  let end = made;
  while (end.next !== undefined) end = end.next;
  expect([end === last, end.root === made, end.shared === end.again]).toEqual([false, true, true]);
});

test('what a copy would spoil stays the same object', () => {
  class Money {
    cents = 1;
  }
  class Rows extends Array {}
  class Index extends Map {}
  class Id extends Uint8Array {}
  const kept = [
    ...[Money, Rows, Index, Id, Error].map((Class) => new Class()),
    () => {},
    new Int32Array(new SharedArrayBuffer(4)),
    Object.freeze({ error: 'sold out' }),
  ];
  expect(plainCopy(kept).filter((each, at) => each !== kept[at])).toEqual([]);
  const hostile = {
    get field() {
      throw new Error('no');
    },
  };
  expect(plainCopy(hostile) === hostile).toBe(true);
});
