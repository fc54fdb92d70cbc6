import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type Database from 'better-sqlite3';
import { readFileSync } from 'node:fs';
import { removeFolder, temporaryFolder } from '../../test/folders.ts';
import { WalCheckpoint, emptyLog } from './wal-checkpoint.ts';
import { folderPaths } from '../folder/files.ts';
import type { FolderPaths } from '../folder/files.ts';
import { openDatabase } from '../tables/open-database.ts';

let paths: FolderPaths;
let database: Database.Database;
let checkpoint: WalCheckpoint;

const level = (): unknown => database.pragma('synchronous', { simple: true });

beforeEach(() => {
  paths = folderPaths(temporaryFolder());
  const synchronous = 'full';
  database = openDatabase(paths.database, { synchronous, pageBytes: 512, fileBytesMax: undefined });
  database.exec('CREATE TABLE t (x)');
  emptyLog(database);
  checkpoint = new WalCheckpoint({
    database,
    synchronous,
    databasePath: paths.database,
    walPath: paths.wal,
  });
});

afterEach(() => removeFolder(paths.folder));

test('SQLite syncs nothing while the store is open, but does when it copies the rest at the end', () => {
  expect(level()).toBe(0);
  database.exec('INSERT INTO t VALUES (1)');
  const close = database.close.bind(database);
  const levels: unknown[] = [];
  database.close = () => {
    levels.push(level());
    return close();
  };
  checkpoint.close();
  expect(levels).toEqual([1]);
});

test('a copied log is void, and SQLite restarts it from the beginning', () => {
  const header = (): Buffer => readFileSync(paths.wal).subarray(0, 32);
  database.exec('INSERT INTO t VALUES (1)');
  for (const _ of checkpoint.run());
  expect(header()).toEqual(Buffer.alloc(32));
  const { length } = readFileSync(paths.wal);
  database.exec('INSERT INTO t VALUES (2)');
  expect(header()).not.toEqual(Buffer.alloc(32));
  expect(readFileSync(paths.wal)).toHaveLength(length);
  checkpoint.close();
});
