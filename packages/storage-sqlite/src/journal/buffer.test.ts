import { expect, test } from '@jest/globals';
import { Lot } from './buffer.ts';

const fill = (lot: Lot, bytes: number): Buffer => {
  const stretch = lot.reserve(bytes);
  stretch.length += bytes;
  return stretch.bytes;
};

test('frames follow each other across pieces of memory', () => {
  const lot = new Lot(2 ** 20);
  expect(lot.length).toBe(0);
  for (let at = 0; at < 5; at++) fill(lot, 400_000);
  fill(lot, 3_000_000);
  fill(lot, 10);
  const places = lot.stretches.map(({ lotAt, length }) => [lotAt, length]);
  expect(places).toEqual([
    [0, 800_000],
    [800_000, 800_000],
    [1_600_000, 400_000],
    [2_000_000, 3_000_000],
    [5_000_000, 10],
  ]);
  expect(lot.length).toBe(5_000_010);
});

test('memory is reused after a restart, except that of a large frame', () => {
  const lot = new Lot(2 ** 20);
  const [usual, large] = [fill(lot, 100), fill(lot, 3_000_000)];
  lot.restart(false);
  expect(lot.length).toBe(0);
  expect([fill(lot, 100) === usual, fill(lot, 3_000_000) === large]).toEqual([true, false]);
});

test('an aligned frame starts a page in the file but leaves no gap in memory and in the lot', () => {
  const lot = new Lot(10_000);
  lot.align(4096);
  expect(lot.fileLength).toBe(0);
  for (const bytes of [100, 4096, 3000, 9000]) {
    fill(lot, bytes);
    lot.align(4096);
  }
  const places = lot.stretches.map(({ at, lotAt, fileAt, length }) => [at, lotAt, fileAt, length]);
  expect(places).toEqual([
    [0, 0, 0, 100],
    [100, 100, 4096, 7096],
    [7196, 7196, 12_288, 0],
    [0, 7196, 12_288, 9000],
    [9000, 16_196, 24_576, 0],
  ]);
  // Each piece of memory is given back only once.
  lot.restart(false);
  const [one, other] = [fill(lot, 9000), fill(lot, 9000)];
  expect(one === other).toBe(false);
});

test('gaps in the file count if the lot stays where it is written', () => {
  const lot = new Lot(10_000);
  lot.restart(true);
  for (const bytes of [100, 5000, 10]) {
    fill(lot, bytes);
    lot.align(4096);
  }
  expect(lot.stretches.map(({ lotAt }) => lotAt)).toEqual([0, 4096, 12_288, 16_384]);
});

test('extra memory of a larger lot is given back', () => {
  const lot = new Lot(1000);
  const fillWith = (pieces: number): Set<Buffer> =>
    new Set(Array.from({ length: pieces }, () => fill(lot, 1000)));
  const many = fillWith(10);
  for (let times = 0; times < 2; times++) {
    lot.restart(false);
    expect([...fillWith(1)].every((bytes) => many.has(bytes))).toBe(true);
  }
  lot.restart(false);
  expect([...fillWith(10)].filter((bytes) => many.has(bytes)).length).toBeLessThan(4);
});
