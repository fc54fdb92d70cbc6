/** A disk is set aside whole and comes back whole, wherever the move is interrupted. */

import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { needs } from '../../../test/support/needs.ts';

let renamesLeft = Infinity;
let freeBlocks: number | undefined;
/** A folder that is a volume of its own. */
let volume = '/nowhere';

const isInVolume = (path: string): boolean => fs.realpathSync(join(path, '..')).startsWith(volume);

jest.unstable_mockModule('node:fs', () => ({
  ...fs,
  fsyncSync: () => {},
  statfsSync: (path: string) => Object.assign(fs.statfsSync(path), freeBlocks ? { bavail: freeBlocks } : {}),
  renameSync: (from: string, to: string) => {
    if (renamesLeft-- <= 0) throw Object.assign(new Error('interrupted'), { code: 'EIO' });
    if (isInVolume(from) !== isInVolume(to))
      throw Object.assign(new Error('another volume'), { code: 'EXDEV' });
    fs.renameSync(from, to);
  },
}));
const { adoptDisk, describeDisk, SqliteLogStorage } = await import('../src/index.ts');
const { GaiosError } = await import('@gaios/sm-base');
const { folderPaths } = await import('../src/folder/files.ts');
const { readFolderIdentity } = await import('../src/folder/identity.ts');
const { quarantine } = await import('../src/folder/quarantine.ts');
const { removeFolder, temporaryFolder } = await import('./folders.ts');

let directory: string;
beforeEach(() => {
  directory = fs.realpathSync(temporaryFolder());
  [renamesLeft, volume] = [Infinity, '/nowhere'];
});
afterEach(() => removeFolder(directory));

const meta = {
  promised: 1,
  promisedTo: '',
  chosenUpTo: 0,
  checksum: 0,
  minChosen: 1,
  configuration: new Uint8Array(0),
};
const records = [{ instanceId: 1, ballot: 1, chosen: false, value: new Uint8Array([7]) }];
const open = (dataDir: string) => SqliteLogStorage.open({ dataDir, nodeId: 3, synchronous: 'off' });

const putCheckpoint = (folder: string, groupIdx: number, name: string): void =>
  void fs.mkdirSync(join(folder, 'checkpoints', String(groupIdx), name), { recursive: true });
const checkpointsIn = (folder: string): string[] =>
  [0, 1].flatMap((groupIdx) => {
    const path = join(folder, 'checkpoints', String(groupIdx));
    return fs.existsSync(path) ? fs.readdirSync(path) : [];
  });

/** Returns a copy of a folder with a record and two checkpoints. */
const moved = async (name: string): Promise<string> => {
  const home = join(directory, 'home');
  if (!fs.existsSync(home)) {
    const storage = await open(home);
    await storage.commit([{ groupIdx: 0, meta, records }]);
    await storage.close();
    for (const groupIdx of [0, 1]) putCheckpoint(home, groupIdx, 'old');
  }
  fs.cpSync(home, join(directory, name), { recursive: true });
  return join(directory, name);
};

/** Returns the subfolder of the disk that was set aside. */
const started = async (folder: string): Promise<string> => {
  const storage = await open(folder);
  await storage.close();
  return storage.replaced!.keptIn;
};

const contentsOf = async (folder: string) => {
  const storage = await open(folder);
  const { length } = await storage.read({ groupIdx: 0, from: 1, to: 1, bytesMax: 100 });
  await storage.close();
  return { records: length, checkpoints: checkpointsIn(folder) };
};
const whole = { records: 1, checkpoints: ['old', 'old'] };

test.each([false, true])('there and back (checkpoints on a volume of their own: %s)', async (isMounted) => {
  const folder = await moved('copy');
  if (isMounted) volume = join(folder, 'checkpoints');
  const keptIn = await started(folder);
  expect([checkpointsIn(folder), checkpointsIn(join(folder, keptIn))]).toEqual([[], whole.checkpoints]);
  putCheckpoint(folder, 0, 'new');
  expect(adoptDisk(folder, { keptIn })).toMatchObject({ place: 'same', closedCleanly: true, groups: 1 });
  expect(await contentsOf(folder)).toEqual(whole);
  const aside = fs.readdirSync(folder).filter((name) => name.startsWith('set-aside'));
  expect(aside.map((name) => checkpointsIn(join(folder, name)))).toEqual([['new']]);
});

test('setting aside is completed after an interruption at any rename', async () => {
  for (let renames = 0; renames < 10; renames++) {
    const folder = await moved(`copy-${renames}`);
    renamesLeft = renames;
    await expect(open(folder)).rejects.toMatchObject({ code: 'STORAGE_IO' });
    renamesLeft = Infinity;
    const aside = join(folder, await started(folder));
    adoptDisk(aside);
    expect(await contentsOf(aside)).toEqual(whole);
  }
});

test.each(['was moved', 'is damaged'])(
  'a disk that is marked to be set aside because it %s is not adopted',
  async (why) => {
    const folder = await moved('copy');
    if (why === 'was moved') {
      renamesLeft = 1;
      await open(folder).catch(() => {});
      renamesLeft = Infinity;
    } else {
      const { storageId } = describeDisk(folder).identity;
      const error = new GaiosError('STORAGE_DAMAGED');
      quarantine(folderPaths(folder), { nodeId: 3, synchronous: 'off' }, storageId, error);
    }
    expect(() => adoptDisk(folder, { force: true })).toThrow(
      why === 'was moved' ? 'start its node, which completes it' : 'because it is damaged',
    );
  },
);

test('adopting says what to do, wherever the start that set the disk aside was interrupted', async () => {
  let renames = 1;
  for (; ; renames++) {
    const folder = await moved(`copy-${renames}`);
    renamesLeft = renames;
    await started(folder).catch(() => {});
    renamesLeft = Infinity;
    const { replaced } = readFolderIdentity(folderPaths(folder).identity)!;
    if (replaced !== undefined && fs.existsSync(folderPaths(folder).marker)) break;
    expect(() => adoptDisk(folder)).toThrow('start its node, which completes it');
    // As if it had ended before it began the new database, which takes no rename.
    const begun = fs.readdirSync(folder).filter((name) => /^gaios\.(db|journal)/.test(name));
    if (replaced !== undefined) for (const name of begun) fs.rmSync(join(folder, name));
    expect(() => adoptDisk(folder)).toThrow('start its node, which completes it');
    adoptDisk(folder, { keptIn: await started(folder) });
    expect(await contentsOf(folder)).toEqual(whole);
  }
  expect(renames).toBeGreaterThan(9);
}, 60_000);

test('an adoption is completed after an interruption at any rename', async () => {
  let renames = 1;
  for (let isDone = false; !isDone; renames++) {
    const folder = await moved(`copy-${renames}`);
    const keptIn = await started(folder);
    putCheckpoint(folder, 0, 'new');
    renamesLeft = renames;
    try {
      isDone = adoptDisk(folder, { keptIn }).place === 'same';
    } catch {
      // The next opening goes on.
    }
    renamesLeft = Infinity;
    expect(await contentsOf(folder)).toEqual(whole);
    expect(describeDisk(folder).replaced).toBeUndefined();
  }
  expect(renames).toBeGreaterThan(15);
}, 60_000);

test('checkpoints that the first release left behind belong to the disk that comes back', async () => {
  const folder = await moved('copy');
  const keptIn = await started(folder);
  fs.rmdirSync(join(folder, 'checkpoints'));
  fs.renameSync(join(folder, keptIn, 'checkpoints'), join(folder, 'checkpoints'));
  adoptDisk(folder, { keptIn });
  expect(await contentsOf(folder)).toEqual(whole);
});

test('checkpoints that were copied to the disk come back to their own volume, wherever that is interrupted', async () => {
  for (let renames = 1, isDone = false; !isDone; renames++) {
    const folder = await moved(`copy-${renames}`);
    volume = join(folder, 'checkpoints');
    fs.rmSync(volume, { recursive: true });
    fs.mkdirSync(volume);
    const keptIn = await started(folder);
    for (const groupIdx of [0, 1]) putCheckpoint(join(folder, keptIn), groupIdx, 'old');
    fs.writeFileSync(join(folder, keptIn, 'checkpoints/1/old/state'), 'state');
    renamesLeft = renames;
    try {
      isDone = adoptDisk(folder, { keptIn }).place === 'same';
    } catch {
      // The next opening goes on.
    }
    renamesLeft = Infinity;
    expect(await contentsOf(folder)).toEqual(whole);
    expect(fs.readFileSync(join(volume, '1/old/state'), 'utf8')).toBe('state');
    expect([fs.readdirSync(volume), fs.existsSync(join(folder, keptIn))]).toEqual([['0', '1'], false]);
  }
}, 60_000);

for (const kind of ['mount point', 'link']) {
  needs('root')(`checkpoints that root copies back to a ${kind} belong to the folder's owner`, async () => {
    const user = 65_534;
    const folder = await moved('copy');
    const checkpoints = join(folder, 'checkpoints');
    fs.rmSync(checkpoints, { recursive: true });
    volume = kind === 'link' ? join(directory, 'volume') : checkpoints;
    fs.mkdirSync(join(volume, 'lost+found'), { recursive: true });
    if (kind === 'link') fs.symlinkSync(volume, checkpoints);
    const keptIn = await started(folder);
    putCheckpoint(join(folder, keptIn), 0, 'old');
    fs.writeFileSync(join(folder, keptIn, 'checkpoints/0/old/state'), 'state');
    fs.chownSync(folder, user, user);
    adoptDisk(folder, { keptIn });
    const owners = ['0', '0/old', '0/old/state', 'lost+found'].map(
      (name) => fs.statSync(join(volume, name)).uid,
    );
    expect(owners).toEqual([user, user, user, 0]);
  });
}

test.each([0, 1])(
  'a disk that was set aside for damage does not come back (%i moves later)',
  async (moves) => {
    let folder = await moved('copy');
    const { storageId } = adoptDisk(folder).identity;
    quarantine(
      folderPaths(folder),
      { nodeId: 3, synchronous: 'off' },
      storageId,
      new GaiosError('STORAGE_DAMAGED'),
    );
    const keptIn = await started(folder);
    if (moves > 0) {
      fs.cpSync(folder, (folder = join(directory, 'further')), { recursive: true });
      await started(folder);
    }
    expect(() => adoptDisk(folder, { keptIn, force: true })).toThrow('set aside because it is damaged');
    expect(await contentsOf(folder)).toEqual({ records: 0, checkpoints: [] });
  },
);

test('the log of one group is set aside as a data folder, and a copy that fails leaves nothing', async () => {
  const storage = await SqliteLogStorage.open({ dataDir: directory, nodeId: 1, synchronous: 'off' });
  const rows = [5, 6, 7, 9].map((instanceId) => ({
    instanceId,
    ballot: 1,
    chosen: false,
    value: new Uint8Array(600_000).fill(instanceId),
  }));
  const stored = { groupIdx: 2, meta: { ...meta, minChosen: 5, chosenUpTo: 6 } };
  await storage.commit([
    { groupIdx: 1, meta },
    { ...stored, records: rows },
  ]);
  jest.spyOn(storage, 'read').mockRejectedValueOnce(new GaiosError('STORAGE_IO'));
  await expect(storage.setAsideGroup(2)).rejects.toMatchObject({ code: 'STORAGE_IO' });
  // The copy must not take the last room from the other groups.
  freeBlocks = 5_000;
  const refused = storage.setAsideGroup(2).finally(() => (freeBlocks = undefined));
  await expect(refused).rejects.toMatchObject({ code: 'STORAGE_FULL' });
  const keptIn = await storage.setAsideGroup(2);
  expect(storage.setAsideFolders()).toEqual([keptIn]);
  await storage.close();
  const copy = await SqliteLogStorage.open({ dataDir: keptIn, nodeId: 1 });
  const read = await copy.read({ groupIdx: 2, from: 1, to: 99, bytesMax: 1e9 });
  expect(read.map(({ value }) => [value.length, value[0]])).toEqual([5, 6, 7, 9].map((id) => [600_000, id]));
  expect(await copy.groups()).toMatchObject([{ groupIdx: 2, meta: { minChosen: 5, chosenUpTo: 6 } }]);
  expect(copy.identity.storageId).not.toBe(storage.identity.storageId);
  await copy.close();
});
