import Database from 'better-sqlite3';
import { expect, test } from '@jest/globals';
import { shareCache } from './page-caches.ts';

const open = () => {
  const database = new Database(':memory:');
  database.pragma('cache_size = -8192');
  shareCache(database);
  return database;
};
const mebibytesOf = (database) => -database.pragma('cache_size', { simple: true }) / 1024;

test('the caches of many databases share 256 MiB, and grow again when the others are gone', () => {
  const [first, ...others] = Array.from({ length: 32 }, open);
  expect(mebibytesOf(first)).toBe(8);
  others.push(...Array.from({ length: 96 }, open));
  expect(new Set([first, ...others].map(mebibytesOf))).toEqual(new Set([2]));
  for (const each of others) each.close();
  const last = open();
  expect([first, last].map(mebibytesOf)).toEqual([8, 8]);
  for (const each of [first, last]) each.close();
});
