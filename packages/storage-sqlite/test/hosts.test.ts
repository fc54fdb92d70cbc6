/** The data folder on real hosts: other platforms, containers, other users, links and mount points. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { needs } from '../../../test/support/needs.ts';
import { describeDisk, SqliteLogStorage } from '../src/index.ts';
import { openDatabase } from '../src/tables/open-database.ts';
import { readFolderIdentity, writeFolderIdentity } from '../src/folder/identity.ts';
import { removeFolder, temporaryFolder } from './folders.ts';

const { platform } = process;
const runOn = (value: string): void => void Object.defineProperty(process, 'platform', { value });

let directory: string;
let folder: string;
beforeEach(() => {
  directory = temporaryFolder();
  folder = join(directory, 'data');
});
afterEach(() => {
  runOn(platform);
  removeFolder(directory);
});

const open = (dataDir = folder) => SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off' });
const use = async (dataDir = folder): Promise<void> => (await open(dataDir)).close();

test('another number for the file system is a move on Linux, but not on macOS', async () => {
  await use();
  const path = join(folder, 'gaios.place');
  const recorded = readFolderIdentity(path)!;
  writeFolderIdentity(
    path,
    { ...recorded, mark: { ...recorded.mark, fileSystem: recorded.mark.fileSystem + 1 } },
    false,
  );
  runOn('linux');
  expect(describeDisk(folder).place).toBe('moved');
  runOn('darwin');
  const storage = await open();
  expect(storage.identity).toMatchObject({ storageId: recorded.storageId, boot: 2 });
  await storage.close();
});

test('Windows is refused in one line, before anything is made', async () => {
  runOn('win32');
  const refusal = { code: 'STORAGE_UNSUPPORTED', message: expect.stringMatching(/^.*Windows.*WSL.*$/) };
  await expect(open()).rejects.toMatchObject(refusal);
  expect(() => describeDisk(folder)).toThrow(expect.objectContaining(refusal));
  expect(fs.readdirSync(directory)).toEqual([]);
});

test('a new folder is for its owner alone; its parents are not', async () => {
  fs.mkdirSync(join(directory, 'usual'));
  await use(join(folder, 'node'));
  expect(fs.statSync(join(folder, 'node')).mode & 0o777).toBe(0o700);
  expect(fs.statSync(folder).mode).toBe(fs.statSync(join(directory, 'usual')).mode);
});

test('a link to a mount point is used as it is', async () => {
  fs.mkdirSync(join(folder, 'lost+found'), { recursive: true });
  fs.chmodSync(folder, 0o750);
  fs.symlinkSync(folder, join(directory, 'link'));
  await use(join(directory, 'link'));
  expect(describeDisk(folder)).toMatchObject({ place: 'same', closedCleanly: true });
  expect(fs.statSync(folder).mode & 0o777).toBe(0o750);
});

test('no folder named ~ is made, but one that holds data stays in use', async () => {
  const before = process.cwd();
  process.chdir(directory);
  try {
    await expect(open('~/x')).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
    expect(fs.readdirSync(directory)).toEqual([]);
    await use('./~/x');
    await use('~/x');
    expect(describeDisk(join(directory, '~/x')).identity.boot).toBe(2);
  } finally {
    process.chdir(before);
  }
});

needs('/proc')('SQLite makes no temporary file', () => {
  const options = { synchronous: 'off', pageBytes: 4096, fileBytesMax: undefined } as const;
  const database = openDatabase(join(directory, 'index'), options);
  database.exec('CREATE TABLE t (a UNIQUE, b)');
  const insert = database.prepare('INSERT INTO t VALUES (?, zeroblob(4000))');
  database.exec('BEGIN');
  for (let row = 0; row < 100; row++) insert.run(row);
  // What a statement would have to undo goes to a file of its own above 64 KiB.
  database.exec('UPDATE t SET a = a + 1000, b = randomblob(4000)');
  const paths = fs.readdirSync('/proc/self/fd').map((each) => `/proc/self/fd/${each}`);
  const files = paths.filter((path) => fs.existsSync(path)).map((path) => fs.readlinkSync(path));
  database.close();
  expect(files.filter((path) => path.includes('etilqs'))).toEqual([]);
});

needs('/proc')(
  'a holder of the lock with the same pid is not taken for this process',
  async () => {
    const storage = await open();
    await expect(open()).rejects.toThrow('in use by this process');
    await storage.close();
    const program = `const lock = new (require(process.argv[1]))(process.argv[2]).exec('BEGIN EXCLUSIVE');
    console.log('locked'); process.stdin.on('close', () => lock.close()).resume();`;
    const sqlite = createRequire(import.meta.url).resolve('better-sqlite3');
    const child = spawn(process.execPath, ['-e', program, sqlite, join(folder, 'gaios.lock')]);
    try {
      await once(child.stdout, 'data');
      fs.writeFileSync(join(folder, 'gaios.pid'), `${process.pid}\n`);
      await expect(open()).rejects.toThrow(`in use by process ${process.pid} of another container`);
    } finally {
      child.kill();
    }
  },
  30_000,
);

needs('/proc')(
  'a folder opens after a crash although a thread of this process has the number of the dead one',
  async () => {
    await use();
    const thread = fs.readdirSync('/proc/self/task').find((id) => Number(id) !== process.pid);
    fs.writeFileSync(join(folder, 'gaios.pid'), `${thread}\n`);
    const storage = await open();
    expect(fs.readFileSync(join(folder, 'gaios.pid'), 'utf8')).toBe(`${process.pid}\n`);
    await storage.close();
  },
);

needs('root')(
  'a file or folder that may not be written is named',
  async () => {
    const storage = await open();
    await storage.commit([], new Uint8Array(1));
    await storage.close();
    const names = ['gaios.db', 'gaios.lock', 'gaios.marker', 'gaios.journal-1', 'gaios.segment-1', ''];
    const paths = names.map((name) => join(folder, name));
    const user = 65_534;
    fs.chmodSync(directory, 0o755);
    for (const name of ['', ...fs.readdirSync(folder)]) fs.chownSync(join(folder, name), user, user);
    // A process of its own, since it cannot become root again.
    const program = `import { chmodSync } from 'node:fs';
    const [url, dataDir, ...paths] = process.argv.slice(1);
    const { SqliteLogStorage } = await import(url);
    await (await SqliteLogStorage.open({ dataDir, nodeId: 3 })).close();
    process.setuid(${user});
    for (const path of paths) {
      chmodSync(path, 0o500);
      await SqliteLogStorage.open({ dataDir, nodeId: 3 }).then((it) => it.close(), (it) => console.log(it.code, it.message));
      chmodSync(path, 0o700);
    }`;
    const url = new URL('../dist/index.js', import.meta.url).href;
    const child = spawn(process.execPath, ['--input-type=module', '-e', program, url, folder, ...paths]);
    const lines = (await child.stdout.toArray()).join('').trim().split('\n');
    expect(lines).toEqual(
      paths.map((path) => `STORAGE_IO ${path} may not be written: user ${user} has no permission (EACCES)`),
    );
  },
  30_000,
);

test.each([
  ['zeros', () => Buffer.alloc(4096)],
  ['one byte', () => Buffer.from('x')],
  ['the first page of a database', (database) => database.subarray(0, 4096)],
  ['a whole database', (database) => database],
  ['a database that SQLite only reads', (database) => database.fill(3, 18, 19).fill(1, 19, 20)],
])('lock files that contain %s let exactly one process in', async (_what, garbageOf) => {
  await use();
  const garbage = garbageOf(fs.readFileSync(join(folder, 'gaios.db')));
  for (const name of ['gaios.lock', 'gaios.lock-journal', 'gaios.pid'])
    fs.writeFileSync(join(folder, name), garbage);
  const storage = await open();
  await expect(open()).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  const program = `new (require(process.argv[1]))(process.argv[2], { timeout: 0 }).pragma('schema_version')`;
  const sqlite = createRequire(import.meta.url).resolve('better-sqlite3');
  const other = spawnSync(process.execPath, ['-e', program, sqlite, join(folder, 'gaios.lock')]);
  expect(String(other.stderr)).toContain('SQLITE_BUSY');
  await storage.close();
});
