import { expect, test } from '@jest/globals';
import { CollectionPacer } from './collection-pacer.ts';

const KIB = 1024;
const MIB = KIB * KIB;

/** A pacer that has seen enough values to observe the collections, and then one full collection. */
const observing = () => {
  let garbageBytes = 0;
  let collect;
  const pacer = new CollectionPacer({
    observe: (collected) => void (collect = collected),
    allocate: () => void (garbageBytes += 16 * KIB),
  });
  /** Passes values, and returns the bytes of garbage for each of their bytes. */
  const pass = (bytes, valueBytes = 64 * KIB) => {
    garbageBytes = 0;
    for (let left = bytes; left > 0; left -= valueBytes) pacer.passed(valueBytes);
    return garbageBytes / bytes;
  };
  pass(8 * MIB);
  expect(collect).toBeUndefined();
  pass(MIB);
  collect();
  return { pass, collect };
};

test('no garbage is made while full collections are rare, or have another cause', () => {
  const { pass, collect } = observing();
  for (const bytes of [9 * MIB, 64 * KIB, 100 * MIB, 128 * KIB, MIB]) {
    expect(pass(bytes)).toBe(0);
    collect();
  }
});

test('each early collection raises the garbage, up to a bound', () => {
  const { pass, collect } = observing();
  const factors = Array.from({ length: 9 }, () => {
    const factor = pass(2 * MIB);
    collect();
    return Math.round(factor);
  });
  expect(factors).toEqual([0, 4, 6, 9, 14, 20, 30, 32, 32]);
});

test('the garbage ends when no early collection has come for long', () => {
  const { pass, collect } = observing();
  for (let count = 0; count < 2; count++) {
    pass(MIB);
    collect();
  }
  expect([1, 2, 3].map(() => pass(512 * MIB))).toEqual([6, 4, 0]);
});

test('large values neither cause garbage nor make a collection early', () => {
  const { pass, collect } = observing();
  pass(2 * MIB, MIB);
  collect();
  expect(pass(MIB)).toBe(0);
  collect();
  expect([pass(2 * MIB, MIB), pass(MIB)]).toEqual([0, 4]);
});
