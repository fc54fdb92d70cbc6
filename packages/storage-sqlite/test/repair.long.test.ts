/**
 * Flips single bytes of real files. The possible results are: no effect, a repaired value, a disk that counts as lost,
 * or a typed refusal. A wrong value must never be read, and no vote may be forgotten while the disk keeps its storage
 * id.
 */

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GaiosError } from '@gaios/sm-base';
import type { GroupMeta, GroupWrite, LogRecord } from '@gaios/sm-base';
import { Compaction } from '../src/engine/compaction.ts';
import { Engine } from '../src/engine/engine.ts';
import { SqliteLogStorage } from '../src/index.ts';
import { damageValue, fileNames, removeFolder, tamper, temporaryFolder } from './folders.ts';

const oldStorageId = 'ab'.repeat(16);
const newStorageId = 'cd'.repeat(16);
const all = { from: 1, to: 2 ** 47 - 1, bytesMax: 1e9 };

let dataDir = '';

beforeEach(() => {
  dataDir = temporaryFolder();
});

afterEach(() => removeFolder(dataDir));

const open = (storageId: string, pageBytes = 512): Engine =>
  Engine.open({
    dataDir,
    nodeId: 3,
    synchronous: 'off',
    newStorageId: storageId,
    pageBytes,
    fileBytesMax: undefined,
    journalBytesMax: 2 ** 20,
  });

const row = (instanceId: number, length: number): LogRecord => ({
  instanceId,
  ballot: 65_536 * instanceId + 3,
  chosen: false,
  value: Uint8Array.from({ length }, (_, i) => (instanceId * 31 + i * 7) % 256),
});

const meta = (promised: number, chosenUpTo: number): GroupMeta => ({
  promised,
  promisedTo: 'ef'.repeat(16),
  chosenUpTo,
  checksum: 77,
  minChosen: 1,
  configuration: Uint8Array.of(1, 2, 3),
});

/** Instances 1 to 4 are chosen. Instances 5 and 6 are votes. */
const records = [row(1, 30), row(2, 40), row(3, 900), row(4, 300), row(5, 20), row(6, 25)];
const commits: readonly (readonly GroupWrite[])[] = [
  [{ groupIdx: 0, meta: meta(9, 2), records: records.slice(0, 3) }],
  [{ groupIdx: 0, records: records.slice(3) }],
  [{ groupIdx: 0, meta: meta(11, 4) }],
];

type Files = ReadonlyMap<string, Buffer>;

const take = (): Files =>
  new Map(fileNames(dataDir).map((name) => [name, readFileSync(join(dataDir, name))]));

const lay = (files: Files): void => {
  for (const name of readdirSync(dataDir)) rmSync(join(dataDir, name), { recursive: true });
  for (const [name, bytes] of files) writeFileSync(join(dataDir, name), bytes);
};

const plain = (each: readonly LogRecord[]): object[] =>
  each.map(({ value, ...rest }) => ({ ...rest, value: Buffer.from(value).toString('hex') }));

/** The files as a killed process leaves them, and as a closed store does. */
const filesOf = (): { readonly running: Files; readonly closed: Files } => {
  const engine = open(oldStorageId);
  for (const writes of commits) engine.commit(writes);
  const running = take();
  engine.close();
  return { running, closed: take() };
};

type End = 'unaffected' | 'repaired' | 'rebuilt' | 'refused' | 'quarantined';

/** Opens the files and returns what became of them. Throws if that is none of the allowed results. */
const endOf = (): End => {
  let engine: Engine;
  try {
    engine = open(newStorageId);
  } catch (error) {
    if (error instanceof GaiosError) return 'refused';
    throw error;
  }
  try {
    if (engine.identity.storageId === newStorageId) {
      expect([engine.created, engine.groups()]).toEqual([true, []]);
      return 'rebuilt';
    }
    return contentOf(engine);
  } finally {
    engine.close();
  }
};

/** For a disk that keeps its storage id: all votes are there, and chosen values are right or reported as damaged. */
const contentOf = (engine: Engine): End => {
  expect(engine.groups()).toMatchObject([
    { groupIdx: 0, meta: { promised: 11, chosenUpTo: 4, checksum: 77 } },
  ]);
  expect(plain(engine.read({ ...all, groupIdx: 0, from: 5 }))).toEqual(plain(records.slice(4)));
  let end: End = 'unaffected';
  for (let tries = 0; tries <= 4; tries++) {
    try {
      expect(plain(engine.read({ ...all, groupIdx: 0 }))).toEqual(plain(records));
      return end;
    } catch (error) {
      if (!(error instanceof GaiosError) || error.code !== 'STORAGE_DAMAGED') throw error;
      if (error.facts['repairable'] !== true) return 'quarantined';
      const value = records[Number(error.facts['instanceId']) - 1]?.value ?? new Uint8Array(0);
      const wrong = Uint8Array.from(value, (byte) => byte ^ 1);
      const instanceId = Number(error.facts['instanceId']);
      expect(engine.repair(0, [{ instanceId, value: wrong }])).toEqual([]);
      const repaired = engine.repair(0, [{ instanceId, value }]);
      expect(repaired).toHaveLength(1);
      engine.commit([{ groupIdx: 0, records: repaired }]);
      end = 'repaired';
    }
  }
  throw new Error('it cannot be repaired');
};

/** Counts the results of flipping every `stride`-th byte. A quarantined disk must be set aside at its next opening. */
const endsOf = (files: Files, name: string, stride: number): Map<End, number> => {
  const ends = new Map<End, number>();
  const whole = files.get(name)!;
  for (let at = 0; at < whole.length; at += stride) {
    const flipped = Buffer.from(whole);
    flipped.writeUInt8(whole.readUInt8(at) ^ (1 << (at % 8)), at);
    lay(new Map([...files, [name, flipped]]));
    try {
      const end = endOf();
      ends.set(end, (ends.get(end) ?? 0) + 1);
      if (end === 'quarantined') expect(endOf()).toBe('rebuilt');
    } catch (error) {
      throw new Error(`${name} flipped at ${at}: ${String(error)}`, { cause: error });
    }
  }
  return ends;
};

describe('a flipped bit', () => {
  it('anywhere in the index has one of the allowed results', () => {
    const { closed } = filesOf();
    const ends = endsOf(closed, 'gaios.db', 11);
    expect(ends.get('repaired')).toBeUndefined();
    expect(ends.get('rebuilt')).toBeGreaterThan(50);
    expect(ends.get('refused') ?? 0).toBeLessThan(10);
  });

  it('in a chosen value is repaired; in a vote, it costs the disk', () => {
    const ends = endsOf(filesOf().closed, 'gaios.segment-1', 5);
    expect(ends.get('repaired')).toBeGreaterThan((30 + 40 + 900 + 300) / 5 - 5);
    expect(ends.get('rebuilt')).toBeGreaterThan((20 + 25) / 5 - 3);
    expect(ends.get('refused')).toBeUndefined();
  });

  it('anywhere in the journal has one of the allowed results', () => {
    const { running } = filesOf();
    const journal = running.get('gaios.journal-0')!;
    let end = 0;
    while (end < journal.length && journal.readUInt32LE(end + 16) > 0) end += journal.readUInt32LE(end + 16);
    const ends = endsOf(
      new Map([...running, ['gaios.journal-0', journal.subarray(0, end)]]),
      'gaios.journal-0',
      2,
    );
    // Repaired are the values of instances 1 to 4. Those of 5 and 6, and all heads, may be votes.
    expect(ends.get('repaired')).toBe((30 + 40 + 900 + 300) / 2);
    expect(ends.get('rebuilt')).toBeGreaterThan(75);
    expect(ends.get('refused')).toBeUndefined();
  });

  it('anywhere in the marker has one of the allowed results: a folder without a known owner cannot be set aside', () => {
    const ends = endsOf(filesOf().closed, 'gaios.marker', 11);
    expect(ends.get('refused')).toBeGreaterThan(5);
    expect(ends.get('repaired')).toBeUndefined();
  });
});

describe('an offered value', () => {
  const anew = { ...row(2, 70), ballot: 2 ** 40 };

  it.each([
    ['dropped', { groupIdx: 0, drop: true }, []],
    ['deleted', { groupIdx: 0, deleteBelow: 3 }, plain(records.slice(2))],
    [
      'overwritten',
      { groupIdx: 0, records: [anew] },
      plain([...records.slice(0, 1), anew, ...records.slice(2)]),
    ],
  ] as const)('does not bring back a record that is being %s', async (_what, write, left) => {
    lay(filesOf().closed);
    damageValue(dataDir, 0, 2);
    const storage = await SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off' });
    try {
      const written = storage.commit([write]);
      expect(await storage.repair(0, records.slice(1, 2))).toEqual([]);
      await written;
      expect(plain(await storage.read({ ...all, groupIdx: 0 }))).toEqual(left);
    } finally {
      await storage.close();
    }
  });
});

describe('a folder', () => {
  it('with a damaged vote is set aside unchanged, and the new disk reports which one it replaced', async () => {
    lay(filesOf().closed);
    damageValue(dataDir, 0, 5);
    const damaged = readFileSync(join(dataDir, 'gaios.db'));
    const storage = await SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off' });
    expect(storage.identity.storageId).not.toBe(oldStorageId);
    expect(storage.replaced).toMatchObject({
      storageId: oldStorageId,
      why: 'what it holds is damaged: a value of the log is damaged or missing',
    });
    await storage.close();
    expect(readFileSync(join(dataDir, storage.replaced!.keptIn, 'gaios.db'))).toEqual(damaged);
  });

  it('is left alone if damage is to be refused, or if it belongs to another node', async () => {
    lay(filesOf().closed);
    damageValue(dataDir, 0, 5);
    const refused = { dataDir, nodeId: 3, synchronous: 'off', ifDamaged: 'refuse' } as const;
    await expect(SqliteLogStorage.open(refused)).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    const other = { dataDir, nodeId: 4, synchronous: 'off' } as const;
    await expect(SqliteLogStorage.open(other)).rejects.toMatchObject({ code: 'STORAGE_WRONG_NODE' });
    expect(readdirSync(dataDir).filter((name) => name.startsWith('set-aside'))).toEqual([]);
  });

  it('is set aside at its next opening if damage is found later, even after it was closed in order', () => {
    lay(filesOf().closed);
    const next = open(newStorageId);
    expect(next.identity.storageId).toBe(oldStorageId);
    // Adds an extent after the one that is damaged below. The damaged one holds only chosen values, so no opening
    // checks it.
    next.commit([{ groupIdx: 0, meta: meta(11, 6), records: [{ ...row(7, 30), ballot: 9 }] }]);
    next.close();
    tamper(dataDir, 'UPDATE extents SET places = zeroblob(16) WHERE key = 1');
    const later = open(newStorageId);
    expect(later.identity.storageId).toBe(oldStorageId);
    const expectDamage = (): void =>
      expect(() => later.read({ ...all, groupIdx: 0 })).toThrow(
        expect.objectContaining({ facts: expect.objectContaining({ repairable: false }) }),
      );
    // The damage must also be reported while the disk is too full to mark the folder.
    mkdirSync(join(dataDir, 'gaios.place.new'));
    expectDamage();
    rmdirSync(join(dataDir, 'gaios.place.new'));
    expectDamage();
    later.close();
    const last = open(newStorageId);
    expect([last.identity.storageId, last.created]).toEqual([newStorageId, true]);
    last.close();
  });

  it.each([
    {
      what: 'damage',
      thrown: new GaiosError('STORAGE_DAMAGED', 'an extent of the log is damaged'),
      isLost: true,
    },
    // Replicas would all make such a mistake at the same instance, and would all give up their disks.
    {
      what: 'a failed statement',
      thrown: Object.assign(new Error('UNIQUE constraint failed'), { code: 'SQLITE_CONSTRAINT_PRIMARYKEY' }),
      isLost: false,
    },
  ])('after $what between commits is set aside: $isLost', async ({ thrown, isLost }) => {
    const openStorage = (): Promise<SqliteLogStorage> =>
      SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off', journalBytesMax: 1 });
    const storage = await openStorage();
    jest.spyOn(Compaction.prototype, 'review').mockImplementationOnce(() => {
      throw thrown;
    });
    const commit = (): Promise<void> => storage.commit([{ groupIdx: 0, deleteBelow: 1 }]);
    await expect(commit().then(commit).then(commit)).rejects.toMatchObject({ code: 'STORAGE_DAMAGED' });
    await storage.close();
    // No opening would notice the damage by itself.
    const next = await openStorage();
    expect(next.replaced?.storageId).toBe(isLost ? storage.identity.storageId : undefined);
    await next.close();
  });
});
