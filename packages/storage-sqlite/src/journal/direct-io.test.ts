import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { closeSync, constants, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../test/folders.ts';
import { pageBytes } from '../folder/files.ts';
import type { Piece } from '../folder/files.ts';
import { FrameFile } from './file.ts';
import { viewOf } from './buffer.ts';
import { directIoBytesMax, DirectWriter } from './direct-io.ts';

let folder: string;
let writer: DirectWriter;

beforeEach(() => {
  folder = temporaryFolder();
  writer = new DirectWriter();
});

afterEach(() => {
  writer.close();
  removeFolder(folder);
});

const emptyFile = (name: string): string => {
  const path = join(folder, name);
  writeFileSync(path, '');
  return path;
};

/** Within a larger buffer, as a frame is. */
const pieceOf = (byte: number, length: number): Piece => ({
  bytes: Buffer.alloc(length + 32, 0xff).fill(byte, 16, 16 + length),
  at: 16,
  length,
});

/** Appends as the journal does. */
const append = (path: string, { bytes, at, length }: Piece, position: number): void => {
  const file = new FrameFile(path, position, { descriptors: 1, fileBytesMax: Infinity });
  const slice = { bytes, view: viewOf(bytes), at, bufferAt: 0, fileAt: 0, length };
  file.append({ commit: 1, durable: 0, slice, at, length, valuesWhole: true }, writer);
  file.close();
};

const isAllowedFor = (path: string): boolean => {
  try {
    closeSync(openSync(path, constants.O_WRONLY | constants.O_DIRECT));
    return 'O_DIRECT' in constants;
  } catch {
    return false;
  }
};

test('bypasses the cache wherever the file system allows it', () => {
  const path = emptyFile('segment');
  expect(writer.write(path, pieceOf(1, directIoBytesMax), pageBytes)).toBe(isAllowedFor(path));
});

test('leaves nothing of an earlier piece behind a later one, and each in its own file', () => {
  const [first, second] = [emptyFile('first'), emptyFile('second')];
  append(first, pieceOf(1, 2 * pageBytes), 0);
  append(second, pieceOf(2, 100), pageBytes);
  expect(readFileSync(first).equals(Buffer.alloc(2 * pageBytes, 1))).toBe(true);
  const written = readFileSync(second);
  const expected = Buffer.alloc(2 * pageBytes).fill(2, pageBytes, pageBytes + 100);
  expect(written.length).toBeGreaterThanOrEqual(pageBytes + 100);
  expect(written.equals(expected.subarray(0, written.length))).toBe(true);
});

test('a piece that is too large is written in the ordinary way', () => {
  const path = emptyFile('segment');
  append(path, pieceOf(1, directIoBytesMax + 1), 0);
  expect(readFileSync(path).equals(Buffer.alloc(directIoBytesMax + 1, 1))).toBe(true);
});

test.each([0, 1])('so is one that the file system refuses, after it has taken %i', (taken) => {
  if (taken > 0) append(emptyFile('earlier'), pieceOf(2, 100), 0);
  const path = emptyFile('segment');
  // As a disk with larger blocks would refuse the beginning of a page.
  append(path, pieceOf(1, 100), 1);
  expect([...readFileSync(path).subarray(0, 101)]).toEqual([0, ...Buffer.alloc(100, 1)]);
});

test('does not try again after a file could not be opened', () => {
  expect(writer.write(join(folder, 'missing'), pieceOf(1, 100), 0)).toBe(false);
  expect(writer.write(emptyFile('segment'), pieceOf(1, 100), 0)).toBe(false);
});

test('a full disk is an error, not a refusal', () => {
  const path = emptyFile('segment');
  writer = new DirectWriter(pageBytes);
  const outcome = (): unknown => {
    try {
      return writer.write(path, pieceOf(1, 100), pageBytes);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code;
    }
  };
  expect(outcome()).toBe(isAllowedFor(path) ? 'ENOSPC' : false);
});
