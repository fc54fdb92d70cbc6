/** When a commit counts as durable. The test decides when the disk answers. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { LogRecord } from '@gaios/sm-base';
import { Engine, type EngineOptions } from './engine.ts';
import { readMarker } from '../folder/marker.ts';
import { folderPaths } from '../folder/files.ts';
import { saltBytes } from '../journal/frame.ts';
import type { SyncCalls } from '../journal/sync.ts';
import { engineSizes } from '../base/sizes.ts';

const optionsOf = (folder: string): EngineOptions => ({
  dataDir: folder,
  nodeId: 1,
  newStorageId: 'a'.repeat(32),
  synchronous: 'full',
  pageBytes: 4096,
  fileBytesMax: undefined,
  journalBytesMax: 2 ** 20,
  ifDamaged: 'refuse',
});
const sizes = { ...engineSizes, commitsAtOnceMax: 2 };

let dataDir: string;
let nowMs: number;
let answers: ((error: Error | null) => void)[];
/** Descriptors that were synced in the pool. */
let synced: number[];
let engine: Engine;

/** So slow that the pool waits for it. */
const slowDisk: SyncCalls = {
  now: () => void (nowMs += 100),
  later: (descriptor, done) => {
    synced.push(descriptor);
    answers.push(done);
  },
  nowMs: () => nowMs,
};

const write = (instanceId: number): Parameters<Engine['commitThen']>[0] => [
  { groupIdx: 0, records: [{ instanceId, ballot: 65_537, chosen: false, value: new Uint8Array(10) }] },
];
const witnessed = (): number => readMarker(folderPaths(dataDir).marker)?.commit ?? 0;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'gaios-engine-'));
  nowMs = 0;
  answers = [];
  synced = [];
  engine = Engine.open(optionsOf(dataDir), slowDisk, sizes);
  // The first commit shows that the disk is slow.
  engine.commitThen(write(1), undefined, () => {});
});

afterEach(() => {
  engine.close();
  rmSync(dataDir, { recursive: true });
});

test('a commit is done only when the disk has answered, and the witness records it soon after', async () => {
  const before = witnessed();
  const done: unknown[] = [];
  engine.commitThen(write(2), undefined, (failure) => done.push(failure));
  expect([done, witnessed()]).toEqual([[], before]);
  answers[0]?.(null);
  expect(done).toEqual([undefined]);
  // The witness may have recorded the first commit by now, or not.
  const last = engine.commits + engine.identity.boot;
  while (witnessed() < last) await setTimeout(1);
  expect(witnessed()).toBe(last);
});

test('a failed sync fails its commit and all later ones, and the witness records none of them', () => {
  const before = witnessed();
  const done: unknown[] = [];
  engine.commitThen(write(2), undefined, (failure) => done.push(failure));
  answers[0]?.(Object.assign(new Error('EIO'), { code: 'EIO' }));
  expect(done).toMatchObject([{ code: 'STORAGE_IO' }]);
  expect(() => engine.commitThen(write(3), undefined, () => {})).toThrow(
    expect.objectContaining({ code: 'STORAGE_IO' }),
  );
  expect(() => engine.commit(write(3))).toThrow(expect.objectContaining({ code: 'STORAGE_IO' }));
  expect(witnessed()).toBe(before);
});

const commitEach = (...instanceIds: number[]): string[] => {
  const ends: string[] = [];
  for (const id of instanceIds)
    engine.commitThen(write(id), undefined, (failure) => ends.push(`${id} ${failure?.code ?? 'is durable'}`));
  return ends;
};

test('a slow disk gets several commits at once, and they complete in order even if the disk reorders them', () => {
  expect(engine.commitsAtOnce).toBe(2);
  const ends = commitEach(2, 3);
  const stored = (): number[] =>
    engine.read({ groupIdx: 0, from: 1, to: 9, bytesMax: 1e9 }).map(({ instanceId }) => instanceId);
  answers[1]?.(null);
  expect([ends, stored()]).toEqual([[], [1]]);
  answers[0]?.(null);
  expect([ends, stored()]).toEqual([
    ['2 is durable', '3 is durable'],
    [1, 2, 3],
  ]);
});

test('commits in flight use separate descriptors, since the kernel reports a write error once per descriptor', () => {
  commitEach(2, 3);
  expect(new Set(synced).size).toBe(2);
});

test('commits in flight begin on pages of their own, and the journal turns when the file is full and none is in flight', () => {
  let count = 0;
  for (; engine.commitsAtOnce === 2 && count < 600; count += 2) {
    commitEach(count + 2, count + 3);
    nowMs += 100;
    for (const answer of answers.splice(0)) answer(null);
  }
  // The file has 1 MiB. Every second commit begins a new page.
  expect(count).toBe(512);
  commitEach(count + 2);
  engine.maintain();
  expect(engine.commitsAtOnce).toBe(1);
  for (const answer of answers.splice(0)) answer(null);
  engine.maintain();
  expect(engine.commitsAtOnce).toBe(2);
});

test.each([
  [500, 'its bytes', 1_700, 1_900],
  [10_000, 'the count of commits', 512, 512],
  [50_000, 'its largest size', 160, 170],
  [300_000, 'its bytes, so that they go directly to a segment', 4, 4],
])('with commits of %i bytes, the first journal file is full by %s', (bytes, _, least, most) => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-engine-'));
  const store = Engine.open({ ...optionsOf(folder), synchronous: 'off', journalBytesMax: 8 * 2 ** 20 });
  store.maintain();
  let count = 0;
  do {
    const record = { instanceId: ++count, ballot: 1, chosen: true, value: new Uint8Array(bytes) };
    store.commit([{ groupIdx: 0, records: [record] }]);
  } while (!store.needsMaintenance);
  store.close();
  rmSync(folder, { recursive: true });
  expect(count).toBeGreaterThanOrEqual(least);
  expect(count).toBeLessThanOrEqual(most);
});

test('compaction does not write records again that another commit in flight deletes', () => {
  const small = {
    bufferBytesMin: 20_000,
    bufferCommitsMin: 1,
    bufferBytesPerGroup: 100,
    segmentBytes: 20_000,
    moveBytesMax: 100,
  };
  const records = (from: number, count: number, bytes: number): LogRecord[] =>
    Array.from({ length: count }, (_, at) => {
      return { instanceId: from + at, ballot: 1, chosen: true, value: new Uint8Array(bytes) };
    });
  /** How often the test met a compaction of an idle group's records. */
  let moving = 0;
  for (let rounds = 8; rounds < 24; rounds++) {
    const folder = mkdtempSync(join(tmpdir(), 'gaios-engine-'));
    const store = Engine.open(optionsOf(folder), slowDisk, { ...sizes, ...small });
    const begin = (writes: Parameters<Engine['commitThen']>[0]): void =>
      store.commitThen(writes, undefined, () => {});
    const settle = (): void => {
      nowMs += 100;
      while (answers.length > 0) answers.shift()?.(null);
    };
    begin([{ groupIdx: 1, records: records(1, 20, 10) }]);
    for (let at = 1; at < rounds; at++) {
      settle();
      store.maintain();
      begin([{ groupIdx: 0, records: records(at, 1, 3000), deleteBelow: at }]);
    }
    settle();
    store.maintain();
    settle();
    if (store.commitsAtOnce === 1) moving++;
    begin([{ groupIdx: 1, deleteBelow: 100 }]);
    if (store.commitsAtOnce > 1) begin(write(1000));
    settle();
    expect(store.read({ groupIdx: 1, from: 1, to: 99, bytesMax: 1e9 })).toEqual([]);
    store.close();
    rmSync(folder, { recursive: true });
  }
  expect(moving).toBeGreaterThan(0);
});

test('a fast disk gets one commit at a time', () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-engine-'));
  const quick = Engine.open(optionsOf(folder), { ...slowDisk, nowMs: () => 0 }, sizes);
  quick.commitThen(write(1), undefined, () => {});
  expect(quick.commitsAtOnce).toBe(1);
  quick.close();
  rmSync(folder, { recursive: true });
});

test('a failed commit also fails the later ones, even if the disk has them', () => {
  const ends = commitEach(2, 3);
  answers[1]?.(null);
  answers[0]?.(new Error('EIO'));
  expect(ends).toEqual(['2 STORAGE_IO', '3 STORAGE_IO']);
});

/** What is there after a crash if the frame of this instance did not reach the disk. Each frame has one instance. */
const idsWithout = (instanceId: number): number[] => {
  const copy = mkdtempSync(join(tmpdir(), 'gaios-engine-'));
  try {
    cpSync(dataDir, copy, { recursive: true, filter: (path) => !/gaios\.(lock|pid|place)$/.test(path) });
    const [path] = folderPaths(copy).journal;
    const bytes = readFileSync(path);
    const salt = Buffer.from(bytes.subarray(0, saltBytes));
    let at = 0;
    for (let id = 1; id < instanceId; id++) at = bytes.indexOf(salt, at + saltBytes);
    if (at >= 0) bytes.fill(0, at, at + saltBytes);
    writeFileSync(path, bytes);
    const opened = Engine.open(optionsOf(copy));
    const records = opened.read({ groupIdx: 0, from: 1, to: 9, bytesMax: 1e9 });
    opened.close();
    return records.map((record) => record.instanceId);
  } finally {
    rmSync(copy, { recursive: true });
  }
};

test('finds a commit after one that was too large for the common memory', () => {
  const large = { instanceId: 2, ballot: 65_537, chosen: false, value: new Uint8Array(2 ** 20 + 1) };
  engine.commitThen([{ groupIdx: 0, records: [large] }], undefined, () => {});
  commitEach(3);
  expect(idsWithout(4)).toEqual([1, 2, 3]);
});

test('after a power failure that left only the second of two commits in flight, neither is there', () => {
  commitEach(2, 3);
  expect([idsWithout(3), idsWithout(2)]).toEqual([[1, 2], [1]]);
});

test('a missing commit counts as damage if a later one says that it was durable', () => {
  commitEach(2, 3);
  for (const answer of answers.splice(0)) answer(null);
  expect(idsWithout(2)).toEqual([1]); // the witness does not know it yet, and nothing was written since
  commitEach(4);
  expect(() => idsWithout(2)).toThrow(expect.objectContaining({ code: 'STORAGE_DAMAGED' }));
});
