/** When SQLite is believed if it reports corruption. */

import { expect, jest, test } from '@jest/globals';
import { tmpdir } from 'node:os';
import Database from 'better-sqlite3';
import { toStorageError } from '../base/errors.ts';
import { checkFiles, confirmCorruption, reconsider } from './confirm-corruption.ts';

const malformed = new Database.SqliteError('database disk image is malformed', 'SQLITE_CORRUPT');
const unreadable = Object.assign(new Error('i/o error, read'), { code: 'EIO' });

const failing = (times: number, error: Error): (() => string) => {
  let looks = 0;
  return () => {
    if (++looks <= times) throw error;
    return 'whole';
  };
};

test('corruption that is reported only once is ignored', () => {
  expect(confirmCorruption(() => {}, failing(1, malformed))).toBe('whole');
  expect(confirmCorruption(() => {}, failing(1, toStorageError(malformed)))).toBe('whole');
});

test('corruption that is reported twice is believed', () => {
  expect(() => confirmCorruption(() => {}, failing(2, malformed))).toThrow(malformed);
});

test('if the disk cannot be read, that error is reported and not the corruption', () => {
  const look = (): string =>
    confirmCorruption(
      () => {
        throw unreadable;
      },
      failing(1, malformed),
    );
  expect(look).toThrow(unreadable);
  expect(() => checkFiles([`${tmpdir()}/none`, tmpdir()])).toThrow('EISDIR');
});

test('other errors are not checked again', () => {
  const check = jest.fn();
  expect(() => confirmCorruption(check, failing(1, unreadable))).toThrow(unreadable);
  expect(check).not.toHaveBeenCalled();
});

test('after a failure that cannot be repeated, only damage found by a check counts', () => {
  const codeOf = (error: Error, check: () => unknown, checkReadable = (): void => {}): string =>
    toStorageError(reconsider(error, checkReadable, check)).code;
  expect(codeOf(malformed, () => 'ok')).toBe('STORAGE_IO');
  expect(codeOf(malformed, () => 'Tree 2 page 3: btreeInitPage() returns error code 11')).toBe(
    'STORAGE_DAMAGED',
  );
  expect(codeOf(malformed, failing(1, malformed))).toBe('STORAGE_DAMAGED');
  expect(codeOf(malformed, () => 'damaged', failing(1, unreadable))).toBe('STORAGE_IO');
  const check = jest.fn();
  expect(codeOf(unreadable, check)).toBe('STORAGE_IO');
  expect(check).not.toHaveBeenCalled();
});
