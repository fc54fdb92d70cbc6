/** When a database that SQLite reports as corrupt counts as damaged. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import Database from 'better-sqlite3';
import { openUnlessDamaged, verifyTwice } from './damage.ts';

let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-damage-'));
  file = join(folder, 'state.db');
  writeFileSync(file, 'all of it');
});
afterEach(() => rmSync(folder, { recursive: true }));

const malformed = new Database.SqliteError('database disk image is malformed', 'SQLITE_CORRUPT');

const corrupt = (times: number): (() => string) => {
  let attempts = 0;
  return () => {
    if (++attempts <= times) throw malformed;
    return 'whole';
  };
};

test('a database that SQLite reports as corrupt only once is intact', () => {
  expect(openUnlessDamaged(file, {}, corrupt(1))).toBe('whole');
});

test('a database that SQLite reports as corrupt twice is damaged', () => {
  expect(() => openUnlessDamaged(file, {}, corrupt(2))).toThrow(
    expect.objectContaining({ code: 'STORAGE_DAMAGED' }),
  );
});

test('an unreadable file is an error of the disk, not damage', () => {
  // Reading a folder like a file fails.
  expect(() => openUnlessDamaged(folder, {}, corrupt(1))).toThrow(
    expect.objectContaining({ code: 'STORAGE_IO' }),
  );
});

test('other errors are not checked again', () => {
  const full = new Database.SqliteError('database or disk is full', 'SQLITE_FULL');
  let attempts = 0;
  const attempt = (): void => {
    attempts++;
    throw full;
  };
  expect(() => openUnlessDamaged(file, {}, attempt)).toThrow(
    expect.objectContaining({ code: 'STORAGE_FULL' }),
  );
  expect(attempts).toBe(1);
});

test('a copy that fails its check only once is intact', async () => {
  const found = [{ verdict: 'Tree 2 page 3: unable to get the page' }, { verdict: 'ok' }];
  const attempt = (): Promise<{ verdict?: string }> => Promise.resolve(found.shift() ?? {});
  expect(await verifyTwice(file, attempt)).toEqual({ verdict: 'ok' });
});

test('an unreadable copy does not count as damaged', async () => {
  const attempt = (): Promise<{ verdict?: string }> => Promise.resolve({ verdict: 'damaged' });
  expect(await verifyTwice(file, attempt)).toEqual({ verdict: 'damaged' });
  await expect(verifyTwice(folder, attempt)).rejects.toMatchObject({ code: 'EISDIR' });
});
