/**
 * Compares the journal, flushes and segments with a naive model: random commits to many groups, deletions, large
 * values, node records, crashes and closings, with a journal so short that something is always being moved.
 */

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { GroupMeta, GroupWrite, LogRecord } from '@gaios/sm-base';
import { SeededRandom } from '@gaios/testkit';
import Database from 'better-sqlite3';
import { copyFileSync, fstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Engine } from '../src/engine/engine.ts';
import type { EngineOptions } from '../src/engine/engine.ts';
import { segmentsIn } from '../src/folder/files.ts';
import { Journal } from '../src/journal/journal.ts';
import type { SyncCalls } from '../src/journal/sync.ts';
import { OfflineFolder } from '../src/offline.ts';
import { Segments } from '../src/journal/segments.ts';
import { engineSizes } from '../src/base/sizes.ts';
import type { EngineSizes } from '../src/base/sizes.ts';
import { Tables } from '../src/tables/tables.ts';
import { DirectWriter } from '../src/journal/direct-io.ts';
import { copyFolder, damageValue, fileNames, removeFolder, tamper, temporaryFolder } from './folders.ts';

const pageBytes = 512;
const groupCount = 40;
const largeBytes = 8192;

let folders: string[] = [];
let engines: Engine[] = [];

beforeEach(() => {
  folders = [temporaryFolder()];
});

afterEach(() => {
  for (const engine of engines.splice(0)) engine.close();
  for (const folder of folders) removeFolder(folder);
});

function open(options: Partial<EngineOptions> = {}, calls?: SyncCalls, sizes?: EngineSizes): Engine {
  const all: EngineOptions = {
    dataDir: folders.at(-1)!,
    nodeId: 3,
    synchronous: 'off',
    newStorageId: 'ab'.repeat(16),
    pageBytes,
    fileBytesMax: undefined,
    journalBytesMax: 30_000,
    ...options,
  };
  const engine = Engine.open(all, calls, sizes);
  engines.push(engine);
  return engine;
}

const inodeOf = (descriptor: number): bigint => fstatSync(descriptor, { bigint: true }).ino;

/** Syncs of segments and of SQLite's files last until the test ends them, or until the store waits for one. */
class SlowDisk implements SyncCalls {
  readonly held: (() => void)[] = [];
  /** How often the store waited for a file whose sync was in flight. */
  waits = 0;
  #inFlight = new Set<bigint>();

  now = (descriptor: number): void => {
    if (this.#inFlight.delete(inodeOf(descriptor))) this.waits++;
  };

  later = (descriptor: number, done: (error: Error | null) => void): void => {
    this.#inFlight.add(inodeOf(descriptor));
    this.held.push(() => {
      this.#inFlight.delete(inodeOf(descriptor));
      done(null);
    });
  };

  nowMs = (): number => 0;

  /** Ends all syncs that are in flight, and those that follow. */
  answer(): void {
    for (let next = this.held.shift(); next !== undefined; next = this.held.shift()) next();
  }
}

function putOne(engine: Engine, id: number, bytes: number): void {
  engine.commit([{ groupIdx: 1, records: [record(id, bytes)] }]);
  engine.maintain();
}

/** Checks that the records of `putOne`, from 1 to `count`, are there, also after a crash. */
function expectAll(engine: Engine, count: number, bytes: number): void {
  const expected = textOf(Array.from({ length: count }, (_, at) => record(at + 1, bytes)));
  const found = (each: Engine): string => textOf(each.read({ ...everything, groupIdx: 1 }));
  expect(found(engine)).toBe(expected);
  crash(engine);
  expect(found(open({ pageBytes: 4096 }))).toBe(expected);
}

function close(engine: Engine): void {
  engine.close();
  engines = engines.filter((each) => each !== engine);
}

/** The next `open` finds the files as they are now. */
function crash(engine: Engine): void {
  folders.push(copyFolder(folders.at(-1)!));
  close(engine);
}

interface Model {
  readonly metas: Map<number, GroupMeta>;
  readonly logs: Map<number, Map<number, LogRecord>>;
  node: Uint8Array;
}

function applyTo(model: Model, writes: readonly GroupWrite[], node: Uint8Array | undefined): void {
  if (node) model.node = node;
  for (const { groupIdx, drop, meta, records = [], deleteBelow = 0 } of writes) {
    if (drop) {
      model.metas.delete(groupIdx);
      model.logs.delete(groupIdx);
    }
    if (meta) model.metas.set(groupIdx, meta);
    const log = model.logs.get(groupIdx) ?? new Map<number, LogRecord>();
    model.logs.set(groupIdx, log);
    for (const record of records) log.set(record.instanceId, record);
    for (const id of log.keys()) if (id < deleteBelow) log.delete(id);
  }
}

/** Compared as one text, because comparing thousands of small values takes much longer. */
const textOf = (records: readonly LogRecord[]): string =>
  records
    .map(({ instanceId, ballot, chosen, value }) => `${instanceId} ${ballot} ${chosen} ${hex(value)}`)
    .join('\n');

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

function expectSame(engine: Engine, model: Model, random: SeededRandom): void {
  expect(Buffer.compare(engine.nodeRecord(), model.node)).toBe(0);
  const metas = engine.groups().map(({ groupIdx, meta }) => [groupIdx, plainMeta(meta)]);
  const expected = [...model.metas].toSorted(([a], [b]) => a - b);
  expect(metas).toEqual(expected.map(([groupIdx, meta]) => [groupIdx, plainMeta(meta)]));
  for (const [groupIdx, log] of model.logs) {
    const whole = random.chance(0.5);
    const from = whole ? 1 : random.below(60);
    const to = whole ? 2 ** 47 - 1 : from + random.below(40);
    const bytesMax = whole ? 1e9 : random.below(20_000);
    const found = engine.read({ groupIdx, from, to, bytesMax });
    expect(textOf(found)).toBe(textOf(readModel(log, from, to, bytesMax)));
  }
}

const plainMeta = (meta: GroupMeta): unknown => ({
  ...meta,
  configuration: hex(meta.configuration),
});

function readModel(log: Map<number, LogRecord>, from: number, to: number, bytesMax: number): LogRecord[] {
  const found: LogRecord[] = [];
  let bytes = 0;
  for (const record of [...log.values()].toSorted((a, b) => a.instanceId - b.instanceId)) {
    if (record.instanceId < from || record.instanceId > to) continue;
    found.push(record);
    bytes += record.value.length;
    if (bytes > bytesMax) break;
  }
  return found;
}

function randomWrite(random: SeededRandom, round: number): GroupWrite {
  const base = Math.floor(round / 4);
  const records = Array.from({ length: random.below(6) }, () => ({
    instanceId: 1 + base + random.below(30),
    ballot: random.nextInteger(),
    chosen: random.chance(0.3),
    value: random.bytes(random.chance(0.05) ? largeBytes + random.below(3000) : random.below(200)),
  }));
  return {
    groupIdx: random.chance(0.1) ? 65_535 : random.below(groupCount),
    ...(random.chance(0.03) ? { drop: true } : {}),
    records,
    ...(random.chance(0.7) ? { meta: randomMeta(random) } : {}),
    ...(random.chance(0.2) ? { deleteBelow: Math.max(0, base - 5 + random.below(20)) } : {}),
  };
}

function randomMeta(random: SeededRandom): GroupMeta {
  return {
    promised: random.nextInteger(),
    promisedTo: random.chance(0.5) ? 'ab' : 'cd'.repeat(random.below(16)),
    chosenUpTo: random.below(1000),
    checksum: random.below(2 ** 32),
    minChosen: random.below(1000),
    configuration: new Uint8Array(random.below(3)).fill(7),
  };
}

it.each([1, 2, 3, 4])('agrees with a naive model through crashes and closings (seed %d)', (seed) => {
  const random = new SeededRandom(seed);
  const model: Model = { metas: new Map(), logs: new Map(), node: new Uint8Array(0) };
  const options = { journalBytesMax: [400, 5000, 30_000, 300_000][seed % 4] ?? 0 };
  let engine = open(options);
  for (let round = 0; round < 130; round++) {
    const writes = Array.from({ length: random.below(30) }, () => randomWrite(random, round));
    const node = random.chance(0.1) ? random.bytes(20) : undefined;
    engine.commit(writes, node);
    applyTo(model, writes, node);
    if (random.chance(0.8)) engine.maintain();
    if (random.chance(0.1)) {
      if (random.chance(0.7)) crash(engine);
      else close(engine);
      engine = open(options);
    }
    if (random.chance(0.3)) expectSame(engine, model, random);
  }
  close(engine);
  expectSame(open(options), model, random);
});

const record = (instanceId: number, length = 50): LogRecord => ({
  instanceId,
  ballot: 65_537,
  chosen: false,
  value: new Uint8Array(length).fill(instanceId % 256),
});

it.each([1, 2, 3, 4])(
  'agrees with the model while flushes of two long logs take many steps (seed %d)',
  (seed) => {
    const random = new SeededRandom(seed);
    const model: Model = { metas: new Map(), logs: new Map(), node: new Uint8Array(0) };
    const options = { journalBytesMax: 150_000 };
    let engine = open(options);
    const next = [1, 1];
    for (let round = 0; round < 150; round++) {
      const writes = next.map((first, groupIdx): GroupWrite => {
        const count = random.below(60);
        // With gaps. Some records go before the end of the log, where they fill gaps or replace others.
        const ids = Array.from({ length: count }, (_, at) => Math.max(1, first + at * 2 - random.below(9)));
        next[groupIdx] = first + count * 2;
        const below = random.chance(0.1) ? { deleteBelow: Math.max(0, first - random.below(2500)) } : {};
        const drop = random.chance(0.01) ? { drop: true as const } : {};
        const meta = random.chance(0.5) ? { meta: randomMeta(random) } : {};
        return {
          groupIdx,
          ...drop,
          ...meta,
          records: ids.map((id) => record(id, random.below(9))),
          ...below,
        };
      });
      engine.commit(writes);
      applyTo(model, writes, undefined);
      engine.maintain();
      if (random.chance(0.03)) {
        crash(engine);
        engine = open(options);
      }
      if (random.chance(0.1)) expectSame(engine, model, random);
    }
    expectSame(engine, model, random);
    close(engine);
    expectSame(open(options), model, random);
  },
);

const everything = { groupIdx: 0, from: 1, to: 1e9, bytesMax: 1e9 };

describe('a flush', () => {
  it('loses nothing acknowledged when the disk is full, before or after the next opening', () => {
    const fileBytesMax = 40_000;
    const engine = open({ fileBytesMax });
    let acknowledged = 0;
    const fill = (): void => {
      for (let id = 1; id < 2000; id++) {
        engine.commit([{ groupIdx: 0, records: [record(id)] }]);
        acknowledged = id;
        engine.maintain();
      }
    };
    expect(fill).toThrow(expect.objectContaining({ code: 'STORAGE_FULL' }));
    expect(acknowledged).toBeGreaterThan(300);
    expect(engine.read(everything)).toHaveLength(acknowledged);
    crash(engine);
    expect(() => open({ fileBytesMax })).toThrow(expect.objectContaining({ code: 'STORAGE_FULL' }));
    const next = open();
    expect(next.read(everything)).toHaveLength(acknowledged);
    next.commit([{ groupIdx: 0, records: [record(acknowledged + 1)] }]);
    close(next);
    expect(open().read(everything)).toHaveLength(acknowledged + 1);
  });

  it('does not index deleted records again, and removes a segment without indexed records', () => {
    const engine = open({ journalBytesMax: 1e6 });
    const records = Array.from({ length: 50 }, (_, at) => record(at + 1, 40));
    engine.commit([{ groupIdx: 0, records: records.slice(0, 30) }]);
    engine.commit([{ groupIdx: 0, deleteBelow: 29 }]);
    close(engine);
    expect([indexedBytes(), segments()]).toEqual([80, [1]]);
    const next = open({}, undefined, { ...engineSizes, segmentBytes: 1 });
    next.commit([{ groupIdx: 0, records: records.slice(30), deleteBelow: 31 }]);
    close(next);
    expect([indexedBytes(), segments()]).toEqual([800, [2]]);
    const last = open();
    last.commit([{ groupIdx: 0, deleteBelow: 40 }]);
    const left = Array.from({ length: 11 }, (_, at) => at + 40);
    expect(idsIn(last)).toEqual(left);
    close(last);
    expect(indexedBytes()).toBe(440);
    expect(idsIn(open())).toEqual(left);
  });

  it('takes in a record below a deletion, and brings back nothing that was deleted', () => {
    const engine = open({ journalBytesMax: 1e6 });
    const records = Array.from({ length: 40 }, (_, at) => record(at + 1, 40));
    engine.commit([{ groupIdx: 0, records }]);
    close(engine);
    const next = open();
    next.commit([{ groupIdx: 0, deleteBelow: 31 }]);
    close(next);
    const again = open();
    again.commit([{ groupIdx: 0, records: [record(11, 8000), record(15)] }]);
    crash(again);
    const last = open();
    const ids = [11, 15, ...Array.from({ length: 10 }, (_, at) => at + 31)];
    expect(idsIn(last)).toEqual(ids);
    last.commit([{ groupIdx: 0, deleteBelow: 1000 }]);
    last.commit([{ groupIdx: 0, records: [record(1000), record(1001)] }]);
    close(last);
    expect(idsIn(open())).toEqual([1000, 1001]);
  });

  it('lets the journal grow up to its limit while the previous buffer is being made durable', () => {
    const disk = new SlowDisk();
    const engine = open({ synchronous: 'full', journalBytesMax: 3_000_000 }, disk);
    let id = 1;
    while (disk.held.length === 0) putOne(engine, id++, 4000);
    // The buffer was full at 1 MiB.
    const begun = id;
    while (disk.waits === 0) putOne(engine, id++, 4000);
    expect(id - begun).toBeGreaterThan(700);
    expect(id - begun).toBeLessThan(760);
    expectAll(engine, id - 1, 4000);
  });

  it('fails if the pool was told of a sync error, even if a later sync succeeds', () => {
    // Like the kernel, which reports an error once per descriptor of the file.
    const told = new Set<number>();
    let broken = 0n;
    const disk: SyncCalls = {
      now: (descriptor) => {
        if (inodeOf(descriptor) !== broken || told.has(descriptor)) return;
        throw Object.assign(new Error('the disk does not answer'), { code: 'EIO' });
      },
      later: (descriptor) => {
        broken = inodeOf(descriptor);
        told.add(descriptor);
      },
      nowMs: () => 0,
    };
    const engine = open({ synchronous: 'full' }, disk, {
      ...engineSizes,
      bufferCommitsMin: 1,
      bufferBytesMin: 10_000,
    });
    const fill = (): void => {
      for (let id = 1; id < 100; id++) putOne(engine, id, 1000);
    };
    expect(fill).toThrow(expect.objectContaining({ code: 'STORAGE_IO' }));
  });

  it('leaves SQLite syncing if the thread ends during a flush and Node closes the database', () => {
    const pragma = jest.spyOn(Database.prototype, 'pragma');
    const disk = new SlowDisk();
    const sizes = {
      ...engineSizes,
      bufferCommitsMin: 1,
      bufferBytesMin: 10_000,
      bufferBytesPerGroup: 1000,
      sliceGroupsMax: 1,
    };
    const engine = open({ synchronous: 'full' }, disk, sizes);
    const [database] = pragma.mock.contexts as Database.Database[];
    pragma.mockRestore();
    const log = join(folders.at(-1)!, 'gaios.db-wal');
    for (
      let id = 1;
      readFileSync(log)
        .subarray(0, 32)
        .every((byte) => byte === 0);
      id++
    ) {
      engine.commit([1, 2].map((groupIdx) => ({ groupIdx, records: [record(id, 1000)] })));
      disk.held.shift()?.();
      engine.maintain();
    }
    expect(database?.pragma('synchronous', { simple: true })).toBe(1);
  });

  it('indexes many groups a few at a time', () => {
    const transaction = jest.spyOn(Tables.prototype, 'transaction');
    const sizes = {
      ...engineSizes,
      bufferCommitsMin: 1,
      bufferBytesMin: 1,
      bufferBytesPerGroup: 1000,
      sliceGroupsMax: 1,
    };
    const engine = open({ journalBytesMax: 1e6 }, undefined, sizes);
    let most = 0;
    for (let id = 1; id <= 20; id++) {
      for (let from = 0; from < 500; from += 10) {
        engine.commit(
          Array.from({ length: 10 }, (_, at) => ({ groupIdx: from + at, records: [record(id, 100)] })),
        );
        transaction.mockClear();
        engine.maintain();
        most = Math.max(most, transaction.mock.calls.length);
      }
    }
    transaction.mockRestore();
    expect(most).toBeGreaterThan(0);
    expect(most).toBeLessThan(100);
  });

  it('continues after a buffer that had nothing for the index', () => {
    const engine = open();
    engine.commit([], Uint8Array.of(1));
    crash(engine);
    const next = open();
    next.commit([{ groupIdx: 0, records: [record(1)] }]);
    close(next);
    expect(segments()).toEqual([1]);
    expect(idsIn(open())).toEqual([1]);
  });

  it('turns to the other file early, unless many groups have something in the file', () => {
    const paths = [join(folders.at(-1)!, 'one'), join(folders.at(-1)!, 'other')] as const;
    const fill = (journal: Journal, length: number): void => {
      const slice = journal.buffer.reserve(length);
      slice.length = length;
      journal.append({ slice, at: 0, length, commit: 1, valuesWhole: true, durable: 0 });
    };
    const segments = new Segments(folders.at(-1)!, true);
    const journal = new Journal(paths, segments, { bytesMax: 8 * 2 ** 20, sizes: engineSizes });
    fill(journal, 2 ** 20);
    expect([1, 16, 64, 10_000].map((groups) => journal.fillWith(groups))).toEqual([1, 1, 1 / 4, 1 / 8]);
    journal.turn({ segment: 1, position: 0 });
    expect(journal.fillWith(1)).toBe(0);
    journal.close();
    const short = new Journal(paths, segments, { bytesMax: 1000, sizes: engineSizes });
    fill(short, 1000);
    expect([1, 10_000].map((groups) => short.fillWith(groups))).toEqual([1, 1]);
    short.close();
  });

  it('keeps up however large the commits are', () => {
    const engine = open({ journalBytesMax: 200_000 });
    for (let round = 0; round < 60; round++) {
      const records = Array.from({ length: 1000 }, (_, at) => record(round * 1000 + at + 1));
      engine.commit([{ groupIdx: 0, records, deleteBelow: Math.max(0, (round - 3) * 1000) }]);
      engine.maintain();
    }
    expect(engine.read(everything)).toHaveLength(60_000 - 55_999);
  });

  it('writes few rows for many records', () => {
    const engine = open({ journalBytesMax: 100_000 });
    for (let id = 1; id <= 5000; id++) putOne(engine, id, 100);
    close(engine);
    expect(scalarOf('SELECT count(*) FROM extents')).toBe(5);
    expectAll(open(), 5000, 100);
  });
});

describe('commits', () => {
  /** The kinds of files that contain the last record written to group 1. */
  function locationOfLast(engine: Engine): string[] {
    const folder = folders.at(-1)!;
    const value = Buffer.from(engine.read({ ...everything, groupIdx: 1 }).at(-1)?.value ?? []);
    const isIn = (name: string): boolean => readFileSync(join(folder, name)).includes(value);
    const kinds = fileNames(folder)
      .filter(isIn)
      .map((name) => name.replace(/-\d+$/, ''));
    return [...new Set(kinds)];
  }

  it('that are large go directly into a segment, and later small ones into the journal again', () => {
    const sizes = { ...engineSizes, directBytesMin: 5000 };
    const engine = open({ journalBytesMax: 100_000 }, undefined, sizes);
    const random = new SeededRandom(1);
    let id = 0;
    const put = (bytes: number): string[] => {
      engine.commit([{ groupIdx: 1, records: [{ ...record(++id), value: random.bytes(bytes) }] }]);
      const locations = locationOfLast(engine);
      engine.maintain();
      return locations;
    };
    expect(put(10_000)).toEqual(['gaios.journal']);
    for (let times = 0; times < 40; times++) put(10_000);
    expect(put(10_000)).toEqual(['gaios.segment']);
    const copy = jest.spyOn(Segments.prototype, 'write');
    for (let times = 0; times < 40; times++) put(10_000);
    expect(copy).not.toHaveBeenCalled();
    copy.mockRestore();
    for (let times = 0; times < 40; times++) put(100);
    expect(put(100)).toEqual(['gaios.journal']);
    close(engine);
    expect(open(undefined, undefined, sizes).read({ ...everything, groupIdx: 1 })).toHaveLength(id);
  });

  describe('that are large', () => {
    const sizes = { ...engineSizes, directBytesMin: 5000 };
    afterEach(() => {
      jest.restoreAllMocks();
    });

    /** Commits 40 large values. Returns the positions of those that were to bypass the page cache. */
    function directIoPositions(synchronous: 'off' | 'full', writeMs: number): number[] {
      let nowMs = 0;
      const positions: number[] = [];
      jest.spyOn(DirectWriter.prototype, 'write').mockImplementation((_path, _piece, position) => {
        positions.push(position);
        nowMs += writeMs;
        return false;
      });
      const calls: SyncCalls = {
        now: () => {},
        later: (_, done) => {
          nowMs += writeMs;
          done(null);
        },
        nowMs: () => nowMs,
      };
      const engine = open({ synchronous, journalBytesMax: 100_000 }, calls, sizes);
      for (let id = 1; id <= 40; id++) {
        const records = [{ ...record(id), value: new Uint8Array(10_000) }];
        engine.commitThen([{ groupIdx: 1, records }], undefined, (failure) =>
          expect(failure).toBeUndefined(),
        );
        engine.maintain();
      }
      return positions;
    }

    it('bypass the page cache of a fast disk, each from the beginning of a page', () => {
      const positions = directIoPositions('full', 0.3);
      expect(positions.length).toBeGreaterThan(20);
      expect(positions.filter((position) => position % 4096 !== 0)).toEqual([]);
    });

    it('do not once such a write has shown that the disk is slow', () => {
      expect(directIoPositions('full', 20)).toHaveLength(1);
    });

    it('do not if nobody is to wait for the disk', () => {
      expect(directIoPositions('off', 0.3)).toEqual([]);
    });
  });

  describe('in a segment', () => {
    const sizes = {
      ...engineSizes,
      directBytesMin: 1000,
      bufferCommitsMin: 1,
      bufferBytesMin: 10_000,
      bufferBytesPerGroup: 1000,
      pieceBytes: 4096,
    };
    const options = { synchronous: 'full', journalBytesMax: 1e6, ifDamaged: 'refuse' } as const;
    const textIn = (engine: Engine): string => textOf(engine.read({ ...everything, groupIdx: 1 }));
    let expected = '';

    /**
     * Leaves what a crash would: one buffer in a segment and the index, one that is being copied there, and after it
     * one that was written there directly.
     */
    beforeEach(() => {
      const disk = new SlowDisk();
      const engine = open(options, disk, sizes);
      let id = 0;
      while (segmentsIn(folders.at(-1)!).length === 0) putOne(engine, ++id, 100);
      for (let times = 0; times < 10; times++) {
        disk.answer();
        putOne(engine, ++id, 100);
      }
      for (let times = 0; times < 20; times++) putOne(engine, ++id, 3000);
      expected = textIn(engine);
      crash(engine);
    });

    it('survive an opening that is interrupted at any of its syncs', () => {
      const left = folders.at(-1)!;
      for (let at = 1, isCut = true; isCut; at++) {
        folders.push(copyFolder(left));
        let syncs = 0;
        const now = (): void => {
          if (++syncs === at) throw new Error('cut off');
        };
        isCut = false;
        try {
          close(open(options, { now, later: () => {}, nowMs: () => 0 }, sizes));
        } catch {
          isCut = true;
        }
        const again = open(options, undefined, sizes);
        expect(textIn(again)).toBe(expected);
        close(again);
      }
    });

    it('are found after a buffer that had nothing for the index', () => {
      const engine = open(options, undefined, sizes);
      for (let id = 1; id <= 10; id++) putOne(engine, 1000 + id, 3000);
      crash(engine);
      const nothing = open(options, undefined, sizes);
      nothing.commit([], new Uint8Array(50_000));
      crash(nothing);
      const next = open(options, undefined, sizes);
      for (let id = 1; id <= 10; id++) putOne(next, 2000 + id, 3000);
      expected = textIn(next);
      crash(next);
      expect(textIn(open(options, undefined, sizes))).toBe(expected);
    });

    it('leave no file open if an offline opening is refused', () => {
      const folder = folders.at(-1)!;
      const engine = open(options, undefined, sizes);
      for (let id = 1; id <= 30; id++) putOne(engine, 1000 + id, 3000);
      const older = copyFolder(folder);
      putOne(engine, 2000, 3000);
      copyFileSync(join(folder, 'gaios.marker'), join(older, 'gaios.marker'));
      const count = (): number => readdirSync('/dev/fd').length;
      const before = count();
      expect(() => OfflineFolder.open(older)).toThrow('acknowledged commits are lost');
      expect(count()).toBe(before);
      removeFolder(older);
    });

    it('are not copied again by every opening that fails, as on a full disk', () => {
      const engine = open(options, undefined, sizes);
      for (let id = 1; id <= 10; id++) {
        const records = [record(1000 + id, 3000)];
        engine.commit(Array.from({ length: 10 }, (_, groupIdx) => ({ groupIdx, records })));
      }
      crash(engine);
      // oxlint-disable-next-line typescript/unbound-method -- it is called with its object
      const { transaction } = Tables.prototype;
      let transactions = 0;
      const failing = jest.spyOn(Tables.prototype, 'transaction').mockImplementation(function (
        this: Tables,
        body: () => unknown,
      ) {
        if (++transactions === 2) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
        return transaction.call(this, body);
      });
      let failures = 0;
      for (let isOpen = false; !isOpen && failures < 20;) {
        transactions = 0;
        try {
          close(open(options, undefined, { ...sizes, sliceGroupsMax: 1 }));
          isOpen = true;
        } catch {
          failures++;
        }
      }
      failing.mockRestore();
      // The first transaction indexes all groups. Otherwise there would be one failure, and one copy, for each of them.
      expect(failures).toBeGreaterThan(0);
      expect(failures).toBeLessThan(5);
      expect(segmentsIn(folders.at(-1)!).length).toBeLessThan(5);
    });

    it('are made durable by an opening before it copies them, like everything it has read', () => {
      const folder = folders.at(-1)!;
      const synced: string[] = [];
      const now = (descriptor: number): void => {
        const isIt = (name: string): boolean =>
          statSync(join(folder, name), { bigint: true }).ino === inodeOf(descriptor);
        synced.push(fileNames(folder).find(isIt) ?? '');
      };
      close(open(options, { now, later: () => {}, nowMs: () => 0 }, sizes));
      const before = synced.slice(0, synced.indexOf('gaios.segment-2'));
      expect(before).toEqual(['gaios.journal-1', 'gaios.segment-1']);
    });
  });
});

describe('a read', () => {
  it('looks only into extents that it returns something of, even if consecutive ones overlap', () => {
    const put = (ids: readonly number[]): void => {
      const engine = open();
      const meta = { ...randomMeta(new SeededRandom(1)), chosenUpTo: 1e6 };
      engine.commit([{ groupIdx: 0, meta, records: ids.map((id) => record(id, 100)) }]);
      close(engine);
    };
    for (let tens = 10; tens < 100; tens += 10) put([0, 2, 3, 4, 5, 6, 7, 8, 9, 11].map((id) => tens + id));
    put([15, 100_000]);
    tamper(folders.at(-1)!, 'UPDATE extents SET places = zeroblob(16) WHERE lastInstanceId > 60');
    const last = open({ ifDamaged: 'refuse' });
    const few = last.read({ ...everything, bytesMax: 1000 });
    expect(few.map(({ instanceId }) => instanceId)).toEqual([10, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21]);
    expect(() => last.read(everything)).toThrow(expect.objectContaining({ code: 'STORAGE_DAMAGED' }));
  });
});

describe('a segment of which little is still needed', () => {
  const sizes = { ...engineSizes, segmentBytes: 100_000, moveBytesMax: 300 };

  /** Writes a few records of an idle group beside those of a busy one, whose log is truncated all the time. */
  function work(engine: Engine, rounds: number, from = 1): void {
    for (let id = from; id < from + rounds; id++) {
      const idle = id % 500 === 1 ? [{ groupIdx: 2, records: [record(id, 700), record(id + 1, 700)] }] : [];
      engine.commit([{ groupIdx: 1, records: [record(id, 400)], deleteBelow: id - 20 }, ...idle]);
      engine.maintain();
    }
  }

  it('is removed when its remaining records have been written again', () => {
    const engine = open({}, undefined, sizes);
    work(engine, 5000);
    expect(segments().length).toBeLessThan(8);
    const ids = Array.from({ length: 10 }, (_, at) => [at * 500 + 1, at * 500 + 2]).flat();
    expect(idsIn(engine, 2)).toEqual(ids);
    crash(engine);
    const next = open({}, undefined, sizes);
    expect(idsIn(next, 2)).toEqual(ids);
    work(next, 1000, 5001);
    close(next);
    expect(idsIn(open(), 2)).toEqual([...ids, 5001, 5002, 5501, 5502]);
  });

  it('is removed when its records have been overwritten, at whatever ballots', () => {
    const engine = open({}, undefined, sizes);
    for (let ballot = 1; ballot <= 4000; ballot++) {
      const instanceId = 1 + (ballot % 50);
      engine.commit([{ groupIdx: 0, records: [{ ...record(instanceId, 400), ballot }] }]);
      engine.maintain();
    }
    const expected = Array.from({ length: 50 }, (_, at) => 3951 + ((at + 49) % 50));
    expect(engine.read(everything).map(({ ballot }) => ballot)).toEqual(expected);
    close(engine);
    expect(segments().length).toBeLessThan(4);
    expect(scalarOf('SELECT count(*) FROM extents')).toBe(50);
  });

  it.each([
    ['large values', 1, 2000, 8],
    ['something for many groups', 20, 10, 12],
  ])(
    'is removed however much is written meanwhile: commits with %s',
    (_what, idleGroups, idleBytes, segmentsMax) => {
      const engine = open({ journalBytesMax: 100_000 }, undefined, sizes);
      for (let id = 1; id <= 400; id++) {
        const idle = Array.from({ length: id % 4 === 0 ? idleGroups : 0 }, (_, at) => ({
          groupIdx: at + 2,
          records: [record(id, idleBytes)],
          deleteBelow: Math.max(0, id - 250),
        }));
        const busy = { groupIdx: 1, records: [record(id, 20_000)], deleteBelow: Math.max(0, id - 2) };
        engine.commit([busy, ...idle]);
        engine.maintain();
      }
      expect(segments().length).toBeLessThanOrEqual(segmentsMax);
    },
  );

  it('stays if something in it is damaged, and does not hold up others', () => {
    const engine = open({}, undefined, sizes);
    engine.commit([{ groupIdx: 2, meta: { ...randomMeta(new SeededRandom(1)), chosenUpTo: 9 } }]);
    work(engine, 250);
    close(engine);
    damageValue(folders.at(-1)!, 2, 2);
    const next = open({}, undefined, sizes);
    work(next, 2000, 1001);
    expect(segments()).toContain(1);
    expect(() => next.read({ ...everything, groupIdx: 2 })).toThrow(
      expect.objectContaining({ facts: expect.objectContaining({ instanceId: 2, repairable: true }) }),
    );
  });
});

const idsIn = (engine: Engine, groupIdx = 0): number[] =>
  engine.read({ ...everything, groupIdx }).map(({ instanceId }) => instanceId);

const segments = (): number[] => segmentsIn(folders.at(-1)!).toSorted((a, b) => a - b);

const indexedBytes = (): unknown =>
  scalarOf('SELECT sum(neededBytes - 128 * length(places) / 16) FROM extents');

function scalarOf(sql: string): unknown {
  const database = new Database(join(folders.at(-1)!, 'gaios.db'), { readonly: true });
  try {
    return database.prepare(sql).pluck().get();
  } finally {
    database.close();
  }
}
