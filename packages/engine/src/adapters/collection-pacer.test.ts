import { expect, test } from '@jest/globals';
import { CollectionPacer } from './collection-pacer.ts';

const KIB = 1024;
const MIB = KIB * KIB;

/** A pacer that has seen enough values to observe the collections, and then one full collection. */
const observing = () => {
  let garbageBytes = 0;
  let nowMs = 0;
  let listener;
  const pacer = new CollectionPacer({
    observe: (collected) => {
      listener = collected;
      return () => void (listener = undefined);
    },
    allocate: () => void (garbageBytes += 16 * KIB),
  });
  /** Passes values, and returns the bytes of garbage for each of their bytes. */
  const pass = (bytes, valueBytes = 64 * KIB) => {
    garbageBytes = 0;
    for (let left = bytes; left > 0; left -= valueBytes) pacer.passed(valueBytes);
    return garbageBytes / bytes;
  };
  const collect = (afterMs = 500) => listener?.((nowMs += afterMs));
  /** Has this many early collections, and returns the factor before each. */
  const early = (length) =>
    Array.from({ length }, () => {
      const factor = pass(2 * MIB);
      collect();
      return factor;
    });
  const isObserving = () => listener !== undefined;
  pass(8 * MIB);
  expect(isObserving()).toBe(false);
  pass(MIB);
  collect();
  return { pass, collect, early, isObserving };
};

test('no garbage is made while full collections are rare, or have another cause', () => {
  const { pass, collect } = observing();
  for (const [bytes, afterMs] of [
    [9 * MIB, 500],
    [64 * KIB, 500],
    [2 * MIB, 60_000],
    [100 * MIB, 500],
  ]) {
    pass(bytes);
    collect(afterMs);
    expect(pass(64 * KIB)).toBe(0);
  }
});

test('each early collection raises the garbage, and a calm time lowers it', () => {
  const { pass, early } = observing();
  expect(early(3)).toEqual([0, 4, 6]);
  expect([1, 2, 3, 4].map(() => pass(512 * MIB))).toEqual([9, 6, 4, 0]);
});

test('garbage that prevents no collection ends, and is tried again much later', () => {
  const { pass, collect, early } = observing();
  expect(early(14)).toEqual([0, 4, 6, 9, 14, 21, 32, 32, 32, 32, 32, 32, 0, 0]);
  pass(520 * MIB);
  collect();
  expect(early(2)).toEqual([0, 4]);
});

test.each([3, 20])('garbage goes on if it puts off some collections to %d MiB', (mebibytes) => {
  const { pass, collect, early } = observing();
  early(6);
  for (let count = 0; count < 5; count++) {
    expect(early(2)).toEqual([32, 32]);
    pass(mebibytes * MIB);
    collect();
  }
});

test('one value causes at most 32 MiB of garbage', () => {
  const { pass, early } = observing();
  early(6);
  expect(pass(8 * MIB, 8 * MIB)).toBe(4);
});

test('the pacer stops when the load is over', () => {
  const { pass, collect, early, isObserving } = observing();
  early(2);
  collect(30_000);
  expect([isObserving(), pass(MIB)]).toEqual([false, 0]);
});
