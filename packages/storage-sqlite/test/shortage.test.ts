/** A running store waits out a lack of file descriptors, and copes with writes that the kernel cuts short. */

import fs from 'node:fs';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { SeededRandom } from '@gaios/testkit';

const systemError = (code: string, syscall: string) => Object.assign(new Error(code), { code, syscall });

let isShort = (): boolean => false;
let refusals = 0;
let syncError: Error | undefined;
let writtenMax = Infinity;
let folderSyncs = 0;

jest.unstable_mockModule('node:fs', () => ({
  ...fs,
  openSync: (...file: Parameters<typeof fs.openSync>) => {
    if (!isShort()) return fs.openSync(...file);
    refusals++;
    throw systemError('EMFILE', 'open');
  },
  writeSync: (descriptor: number, bytes: Buffer, at: number, length: number, position: number) =>
    fs.writeSync(descriptor, bytes, at, Math.min(length, writtenMax), position),
  fsyncSync: (descriptor: number) => {
    if (fs.fstatSync(descriptor).isDirectory()) folderSyncs++;
  },
  fdatasyncSync: () => {
    if (syncError) throw syncError;
  },
  fdatasync: (_descriptor: number, done: (error: Error | null) => void) =>
    setImmediate(done, syncError ?? null),
}));
const { describeDisk, SqliteLogStorage } = await import('../src/index.ts');
const { Engine } = await import('../src/engine/engine.ts');
const { segmentsIn } = await import('../src/folder/files.ts');
const { readMarker } = await import('../src/folder/marker.ts');
const { Segments } = await import('../src/journal/segments.ts');
const { engineSizes } = await import('../src/base/sizes.ts');
const { removeFolder, temporaryFolder } = await import('./folders.ts');

let dataDir: string;
beforeEach(() => {
  dataDir = temporaryFolder();
  [isShort, refusals, syncError, writtenMax] = [() => false, 0, undefined, Infinity];
});
afterEach(() => removeFolder(dataDir));

const open = () => SqliteLogStorage.open({ dataDir, nodeId: 3, journalBytesMax: 20_000 });
const meta = {
  promised: 1,
  promisedTo: '',
  chosenUpTo: 0,
  checksum: 0,
  minChosen: 1,
  configuration: new Uint8Array(0),
};
const record = (instanceId: number, bytes = 8000) => ({
  instanceId,
  ballot: 1,
  chosen: false,
  value: new Uint8Array(bytes).fill(instanceId),
});
const write = (instanceId: number, bytes?: number, groupIdx = 0) => [
  { groupIdx, meta, records: [record(instanceId, bytes)] },
];
const all = { groupIdx: 0, from: 1, to: 1000, bytesMax: Infinity };
const digest = (records: readonly { instanceId: number; value: Uint8Array }[]) =>
  records.map(({ instanceId, value }) => [instanceId, value.length, value.at(-1)]);
const turn = () => new Promise((resolve) => setTimeout(resolve, 1));
const untilRefused = async (times: number): Promise<void> => {
  const wanted = refusals + times;
  const isDone = (): boolean => refusals >= wanted;
  while (!isDone()) await turn();
};

/** Leaves a store whose journal is full and cannot turn. */
const filled = async () => {
  const storage = await open();
  isShort = () => true;
  for (const id of [1, 2, 3]) await storage.commit(write(id));
  await untilRefused(1);
  return storage;
};

test('commits wait when the journal is full, and go on in order afterwards', async () => {
  const storage = await filled();
  const done: number[] = [];
  const commit = (id: number) => storage.commit(write(id)).then(() => done.push(id));
  const fourth = commit(4);
  await untilRefused(2);
  const fifth = commit(5);
  await untilRefused(1);
  expect(done).toEqual([]);
  isShort = () => false;
  await Promise.all([fourth, fifth]);
  expect(done).toEqual([4, 5]);
  await storage.close();
  const again = await open();
  expect(digest(await again.read(all))).toEqual(digest([1, 2, 3, 4, 5].map((id) => record(id))));
  await again.close();
});

test('closing does not wait for the end of a shortage', async () => {
  const storage = await filled();
  const waiting = storage.commit(write(4)).catch((error: unknown) => error);
  // The store's own descriptors are free when it writes the identity file.
  isShort = () => fs.existsSync(`${dataDir}/gaios.db-wal`);
  await storage.close();
  expect(await waiting).toMatchObject({ code: 'STORAGE_IO', facts: { cause: 'EMFILE' } });
  isShort = () => false;
  expect(describeDisk(dataDir).closedCleanly).toBe(true);
  const again = await open();
  expect(await again.read(all)).toHaveLength(3);
  await again.close();
});

test('a read waits for its segment', async () => {
  const storage = await open();
  // Each fills the journal, so the first is in a segment by the end.
  for (const id of [1, 2, 3]) await storage.commit(write(id, 21_000));
  isShort = () => true;
  const read = storage.read(all);
  await untilRefused(3);
  isShort = () => false;
  expect(await read).toHaveLength(3);
  await storage.close();
});

test('a failed sync is final, whatever its code', async () => {
  const storage = await open();
  syncError = systemError('ENOMEM', 'fdatasync');
  await expect(storage.commit(write(1))).rejects.toMatchObject({ code: 'STORAGE_IO' });
  syncError = undefined;
  await expect(storage.commit(write(2))).rejects.toMatchObject({ code: 'STORAGE_IO' });
  await storage.close();
});

test.each([0, 1])('the name of a segment becomes durable although opening %i failed', (failing) => {
  const segments = new Segments(dataDir, true);
  let count = 0;
  isShort = () => count++ === failing;
  folderSyncs = 0;
  expect(() => segments.make(1)).toThrow('EMFILE');
  segments.make(1);
  expect(folderSyncs).toBe(1);
});

test.each([1, 2, 3, 4, 5])('random shortages lose nothing, and leave no segment behind (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const options = {
    dataDir,
    nodeId: 3,
    newStorageId: 'ab'.repeat(16),
    pageBytes: 512,
    fileBytesMax: undefined,
  };
  const sizes = { ...engineSizes, segmentBytes: 40_000, directBytesMin: 4000 };
  const start = () =>
    Engine.open({ ...options, synchronous: 'off', journalBytesMax: 10_000 }, undefined, sizes);
  const engine = start();
  const kept: ReturnType<typeof record>[] = [];
  isShort = () => random.chance(0.4);
  for (let id = 1; id <= 400; id++) {
    // A busy group whose log is cut, and an idle one whose records compaction has to move.
    const bytes = id % 100 < 50 ? 1000 : 6000;
    const writes = [{ ...write(id, bytes, 1)[0], deleteBelow: id }, ...(id % 10 === 0 ? write(id, 50) : [])];
    if (id % 10 === 0) kept.push(record(id, 50));
    for (let isDone = false; !isDone; engine.maintain()) {
      try {
        engine.commit(writes);
        isDone = true;
      } catch (error) {
        if ((error as { facts: { shortage?: true } }).facts.shortage !== true) throw error;
      }
    }
  }
  isShort = () => false;
  engine.close();
  expect(refusals).toBeGreaterThan(20);
  expect(segmentsIn(dataDir).length).toBeLessThan(8);
  const again = start();
  expect(digest(again.read(all))).toEqual(digest(kept));
  again.close();
});

test('short writes are completed, those of the marker and of the header of the write-ahead log too', async () => {
  const storage = await open();
  writtenMax = 7;
  await storage.commit(write(1, 21_000));
  const header = () => fs.readFileSync(`${dataDir}/gaios.db-wal`).subarray(0, 32);
  while (header()[0] !== 0) await storage.commit([], new Uint8Array(1));
  expect(header().equals(Buffer.alloc(32))).toBe(true);
  await storage.close();
  expect(readMarker(`${dataDir}/gaios.marker`)?.commit).toBe(describeDisk(dataDir).lastCommit);
});

test('a write that makes no progress fails', async () => {
  const storage = await open();
  writtenMax = 0;
  await expect(storage.commit(write(1))).rejects.toMatchObject({ code: 'STORAGE_IO' });
  await storage.close();
});
