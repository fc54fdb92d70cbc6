import { expect, test } from '@jest/globals';
import { JournalBuffer } from './buffer.ts';

const fill = (buffer: JournalBuffer, bytes: number): Buffer => {
  const slice = buffer.reserve(bytes);
  slice.length += bytes;
  return slice.bytes;
};

test('frames follow each other across pieces of memory', () => {
  const buffer = new JournalBuffer(2 ** 20);
  expect(buffer.length).toBe(0);
  for (let at = 0; at < 5; at++) fill(buffer, 400_000);
  fill(buffer, 3_000_000);
  fill(buffer, 10);
  const offsets = buffer.slices.map(({ bufferAt, length }) => [bufferAt, length]);
  expect(offsets).toEqual([
    [0, 800_000],
    [800_000, 800_000],
    [1_600_000, 400_000],
    [2_000_000, 3_000_000],
    [5_000_000, 10],
  ]);
  expect(buffer.length).toBe(5_000_010);
});

test('memory is reused after a restart, except that of a large frame', () => {
  const buffer = new JournalBuffer(2 ** 20);
  const [usual, large] = [fill(buffer, 100), fill(buffer, 3_000_000)];
  buffer.restart(false);
  expect(buffer.length).toBe(0);
  expect([fill(buffer, 100) === usual, fill(buffer, 3_000_000) === large]).toEqual([true, false]);
});

test('an aligned frame starts a page in the file but leaves no gap in memory and in the buffer', () => {
  const buffer = new JournalBuffer(10_000);
  buffer.align(4096);
  expect(buffer.fileLength).toBe(0);
  for (const bytes of [100, 4096, 3000, 9000]) {
    fill(buffer, bytes);
    buffer.align(4096);
  }
  const offsets = buffer.slices.map(({ at, bufferAt, fileAt, length }) => [at, bufferAt, fileAt, length]);
  expect(offsets).toEqual([
    [0, 0, 0, 100],
    [100, 100, 4096, 7096],
    [7196, 7196, 12_288, 0],
    [0, 7196, 12_288, 9000],
    [9000, 16_196, 24_576, 0],
  ]);
  // Each piece of memory is given back only once.
  buffer.restart(false);
  const [one, other] = [fill(buffer, 9000), fill(buffer, 9000)];
  expect(one === other).toBe(false);
});

test('gaps in the file count if the buffer stays where it is written', () => {
  const buffer = new JournalBuffer(10_000);
  buffer.restart(true);
  for (const bytes of [100, 5000, 10]) {
    fill(buffer, bytes);
    buffer.align(4096);
  }
  expect(buffer.slices.map(({ bufferAt }) => bufferAt)).toEqual([0, 4096, 12_288, 16_384]);
});

test('extra memory of a larger buffer is given back', () => {
  const buffer = new JournalBuffer(1000);
  const fillWith = (pieces: number): Set<Buffer> =>
    new Set(Array.from({ length: pieces }, () => fill(buffer, 1000)));
  const many = fillWith(10);
  for (let times = 0; times < 2; times++) {
    buffer.restart(false);
    expect([...fillWith(1)].every((bytes) => many.has(bytes))).toBe(true);
  }
  buffer.restart(false);
  expect([...fillWith(10)].filter((bytes) => many.has(bytes)).length).toBeLessThan(4);
});
