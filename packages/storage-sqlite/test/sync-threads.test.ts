/** The store on a slow disk, with real threads and files. Only the clock by which it judges the disk is played. */

import fs from 'node:fs';
import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';
import * as threads from 'node:worker_threads';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { GroupWrite } from '@gaios/sm-base';
import { engineSizes } from '../src/base/sizes.ts';
import { removeFolder, temporaryFolder } from './folders.ts';
import { fillPool } from './full-pool.ts';

let workers: threads.Worker[];
let rewrite: (program: string) => string;

jest.unstable_mockModule('node:worker_threads', () => ({
  ...threads,
  Worker: class extends threads.Worker {
    constructor(program: string, options: threads.WorkerOptions) {
      super(rewrite(program), options);
      workers.push(this);
    }
  },
}));

/** The text of /proc/self/limits, in place of the real one. */
let limits: string;
const inPool = jest.fn(fs.fdatasync);
jest.unstable_mockModule('node:fs', () => ({
  ...fs,
  default: fs,
  fdatasync: inPool,
  existsSync: (path: string) => path === '/proc/self/limits' || fs.existsSync(path),
  readFileSync: (path: string, options: 'utf8') =>
    path === '/proc/self/limits' ? limits : fs.readFileSync(path, options),
}));

const setTimer = jest.fn((callback: () => void, ms: number) => timers.setTimeout(callback, ms));
jest.unstable_mockModule('node:timers', () => ({ ...timers, setTimeout: setTimer }));

const { syncThreads } = await import('../src/journal/sync-threads.ts');
const { systemCalls, LogSync } = await import('../src/journal/sync.ts');
const { SqliteLogStorage } = await import('../src/sqlite-storage.ts');
const { SyncedFile } = await import('../src/folder/files.ts');

let dataDir: string;
let nowMs: number;
/** How much the played clock advances with each reading. */
let stepMs: number;
/** Each test begins an hour after the last, when a thread that has failed to start is forgotten. */
let skippedMs = 0;
const realNow = performance.now.bind(performance);
let freePool: (() => Promise<void>) | undefined;

beforeEach(() => {
  dataDir = temporaryFolder();
  workers = [];
  rewrite = (program) => program;
  limits = 'Max address space         unlimited            unlimited            bytes';
  inPool.mockClear();
  setTimer.mockClear();
  skippedMs += 3_600_000;
  jest.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
  nowMs = 0;
  stepMs = 50;
  jest.spyOn(systemCalls, 'nowMs').mockImplementation(() => (nowMs += stepMs));
});

afterEach(async () => {
  await freePool?.();
  freePool = undefined;
  await syncThreads.endIdle();
  jest.restoreAllMocks();
  removeFolder(dataDir);
});

const write = (instanceId: number, bytes = 10): GroupWrite[] => [
  { groupIdx: 0, records: [{ instanceId, ballot: 65_537, chosen: false, value: new Uint8Array(bytes) }] },
];

/** The first commit shows the store how fast its disk is. */
const open = async (folder = dataDir): ReturnType<typeof SqliteLogStorage.open> => {
  const storage = await SqliteLogStorage.open({ dataDir: folder, nodeId: 1 });
  await storage.commit(write(1));
  return storage;
};

const running = (): number => workers.filter(({ threadId }) => threadId >= 0).length;
const inPlaceOfSync = (code: string) => (program: string) =>
  program.replace('fdatasyncSync(descriptor);', code);
const block = (ms: number): string => `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms});`;

test.each([
  ['slow', 50],
  ['fast', 0],
])('on a %s disk, commits, flushes, reads and the closing go on while the pool is full', async (_, step) => {
  stepMs = step;
  freePool = fillPool(dataDir);
  const storage = await SqliteLogStorage.open({ dataDir, nodeId: 1, journalBytesMax: 2 ** 16 });
  for (let id = 1; id <= 40; id++) await storage.commit(write(id, 10_000));
  expect(await storage.read({ groupIdx: 0, from: 1, to: 99, bytesMax: 1e9 })).toHaveLength(40);
  expect(workers.length > 0).toBe(step > 0);
  expect(workers.length).toBeLessThanOrEqual(2);
  await storage.close();
});

test('the threads end after a minute without a sync, and when the store closes', async () => {
  const storage = await open();
  await storage.commit(write(2));
  const exited = new Promise((resolve) => workers[0].once('exit', resolve));
  const [afterMinute] = setTimer.mock.calls.find(([, ms]) => ms === 60_000)!;
  afterMinute();
  await exited;
  await storage.commit(write(3));
  expect([workers.length, running()]).toEqual([2, 1]);
  await storage.close();
  expect(running()).toBe(0);
});

test.each([
  ['work', (program: string): string => program],
  ['fail as they start', (): string => 'throw new Error()'],
])('many stores share a few threads that %s', async (_, program) => {
  rewrite = program;
  const threadsMax = 2 * engineSizes.commitsAtOnceMax;
  const stores = await Promise.all(
    Array.from({ length: threadsMax + 3 }, (__, at) => open(`${dataDir}/${at}`)),
  );
  await Promise.all(stores.map((storage) => storage.commit(write(2))));
  expect(workers).toHaveLength(threadsMax);
  await Promise.all(stores.map((storage) => storage.close()));
  expect(running()).toBe(0);
});

test('under a limit on addresses, the pool does the syncs', async () => {
  limits = 'Max address space         2147483648           2147483648           bytes';
  const storage = await open();
  await storage.commit(write(2));
  expect([inPool.mock.calls.length, workers.length]).toEqual([1, 0]);
  await storage.close();
});

test.each([
  ['fails', 'fdatasyncSync(2 ** 30);', { code: 'STORAGE_IO', facts: { cause: 'EBADF' } }],
  ['finds the disk full', "throw Object.assign(new Error(), { code: 'ENOSPC' });", { code: 'STORAGE_FULL' }],
  ['loses its thread', 'process.exit(1);', { code: 'STORAGE_IO' }],
])('a sync that %s is final', async (_, code, failure) => {
  rewrite = inPlaceOfSync(code);
  const storage = await open();
  await expect(storage.commit(write(2))).rejects.toMatchObject(failure);
  await expect(storage.commit(write(3))).rejects.toMatchObject(failure);
  await storage.close();
});

test.each([
  ['is refused', (): string => fs.readFileSync('', 'utf8')],
  ['fails as it starts', (): string => 'throw new Error()'],
])('the pool does the syncs if the thread %s', async (_, program) => {
  const attempts = jest.fn(program);
  rewrite = attempts;
  const storage = await open();
  for (const id of [2, 3]) await storage.commit(write(id));
  expect([inPool.mock.calls.length, attempts.mock.calls.length]).toEqual([2, 1]);
  await storage.close();
});

test('a thread that ends between two syncs is replaced', async () => {
  const storage = await open();
  await storage.commit(write(2));
  await workers[0].terminate();
  await storage.commit(write(3));
  expect([workers.length, running()]).toEqual([2, 1]);
  await storage.close();
});

test.each([
  ['a thread', 50],
  ['the pool', 0],
])('a file stays open until %s has synced it, even after the closing', async (_, step) => {
  stepMs = step;
  const sync = new LogSync();
  fs.writeFileSync(`${dataDir}/file`, '');
  const file = new SyncedFile(`${dataDir}/file`);
  sync.run(file.onTheSpot, () => {});
  const synced = new Promise((resolve) => sync.later(file.onThread, resolve));
  file.close();
  const closed = syncThreads.endIdle();
  expect(fs.fstatSync(file.onThread).isFile()).toBe(true);
  expect(await synced).toBeNull();
  expect(() => fs.fstatSync(file.onThread)).toThrow('EBADF');
  await closed;
});

test('the time at the disk leaves out the wait for the event loop', async () => {
  rewrite = inPlaceOfSync(block(20));
  const storage = await open();
  await storage.commit(write(2));
  expect(storage.diskMs).toBeGreaterThanOrEqual(19);
  const answered = new Promise<number>((resolve) => {
    // Runs before the store hears the answer, and plays an event loop that was blocked for an hour.
    workers[0].prependOnceListener('message', () => {
      jest.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
      resolve(storage.diskMs);
    });
  });
  await storage.commit(write(3));
  expect(Math.max(await answered, storage.diskMs)).toBeLessThan(3_600_000);
  await storage.close();
});
