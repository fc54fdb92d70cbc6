/** A failing disk says nothing about its contents. No folder may be set aside because of it. */

import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { Extents } from '../src/tables/extents.ts';
import { closeBesideLog } from '../src/folder/files.ts';
import { OfflineFolder, SqliteLogStorage } from '../src/index.ts';
import { Tables } from '../src/tables/tables.ts';
import { removeFolder, temporaryFolder } from './folders.ts';

let dataDir: string;
let storageId: string;

const open = (): Promise<SqliteLogStorage> =>
  SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off' });

const value = Uint8Array.of(1, 2, 3);
const all = { groupIdx: 0, from: 1, to: 10, bytesMax: 1000 };

beforeEach(async () => {
  dataDir = temporaryFolder();
  const storage = await open();
  await storage.commit([{ groupIdx: 0, records: [{ instanceId: 1, ballot: 65_539, chosen: false, value }] }]);
  await storage.close();
  ({ storageId } = storage.identity);
});

afterEach(() => {
  jest.restoreAllMocks();
  removeFolder(dataDir);
});

const expectAll = async (): Promise<void> => {
  const storage = await open();
  expect(storage.identity.storageId).toBe(storageId);
  expect(await storage.read(all)).toMatchObject([{ instanceId: 1 }]);
  await storage.close();
  expect(readdirSync(dataDir).filter((name) => name.startsWith('set-aside'))).toEqual([]);
};

/** SQLite's error when a read fails with EIO. */
const malformed = (): never => {
  throw new Database.SqliteError('database disk image is malformed', 'SQLITE_CORRUPT');
};

test.each(['gaios.marker', 'gaios.db', 'gaios.journal-0', 'gaios.segment-1', 'gaios.place'])(
  'a file is not taken for missing if the system cannot tell whether it exists (%s)',
  async (name) => {
    const path = join(dataDir, name);
    renameSync(path, `${path}.away`);
    symlinkSync(path, path); // ELOOP
    await expect(open()).rejects.toMatchObject({ code: 'STORAGE_IO' });
    rmSync(path);
    renameSync(`${path}.away`, path);
    await expectAll();
  },
);

test('an index that could not be read once does not count as damaged: at an opening', async () => {
  jest.spyOn(Database.prototype, 'prepare').mockImplementationOnce(malformed);
  await expectAll();
  jest.spyOn(Database.prototype, 'prepare').mockImplementationOnce(malformed);
  const offline = OfflineFolder.open(dataDir);
  expect(offline.identity.storageId).toBe(storageId);
  offline.close();
});

test('an index that could not be read once does not count as damaged: while the store is open', async () => {
  const storage = await open();
  jest.spyOn(Extents.prototype, 'read').mockImplementationOnce(malformed);
  expect(await storage.read(all)).toMatchObject([{ instanceId: 1 }]);
  await storage.close();
  await expectAll();
});

test('an index that could not be read once does not count as damaged: during a flush, which stops the store', async () => {
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off', journalBytesMax: 1 });
  const commit = (): Promise<void> => storage.commit([{ groupIdx: 1, deleteBelow: 1 }]);
  jest.spyOn(Tables.prototype, 'putSegment').mockImplementationOnce(malformed);
  await expect(commit().then(commit).then(commit)).rejects.toMatchObject({ code: 'STORAGE_IO' });
  await storage.close();
  await expectAll();
});

test('an opening that fails at its very end unlocks the folder', async () => {
  const elsewhere = join(dataDir, 'elsewhere');
  mkdirSync(join(elsewhere, 'gaios.place'), { recursive: true });
  let asked = 0;
  const options = {
    nodeId: 3,
    synchronous: 'off',
    // Everything is open by the time the identity file is read.
    get dataDir() {
      return asked++ === 0 ? dataDir : elsewhere;
    },
  } as const;
  await expect(SqliteLogStorage.open(options)).rejects.toMatchObject({ code: 'STORAGE_IO' });
  await expectAll();
});

test('a database is closed even if its log cannot be kept', () => {
  const log = join(dataDir, 'log');
  writeFileSync(log, '');
  mkdirSync(`${log}.kept`);
  const close = jest.fn();
  expect(() => closeBesideLog({ close }, log)).toThrow('rename');
  expect(close).toHaveBeenCalled();
});
