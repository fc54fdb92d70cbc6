import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SqliteNodeFolder } from '../src/internal.ts';

let [scratch, dataDir] = ['', ''];
const folders = [];
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-folder-'));
  dataDir = join(scratch, 'data');
});
afterEach(() => {
  for (const folder of folders.splice(0)) folder.release();
  rmSync(scratch, { recursive: true });
});

const folderAt = (path = dataDir, more = {}) => {
  folders.push(new SqliteNodeFolder({ dataDir: path, synchronous: 'off', ...more }));
  return folders.at(-1);
};
const look = (folder = folderAt()) => [folder.nodeId(), folder.hasSetAside()];
const failing = (code) => expect.objectContaining({ code });

/** Two starts, so that the disk does not pass for one whose first opening was cut off. */
const fill = async (nodeId, then = () => {}) => {
  await (await folderAt().open(nodeId)).close();
  const storage = await folderAt().open(nodeId);
  then(storage);
  await storage.close();
};

test('an empty folder has no node until it is opened, and is locked meanwhile', async () => {
  const folder = folderAt();
  expect(look(folder)).toEqual([undefined, false]);
  expect(() => folderAt().nodeId()).toThrow(failing('STORAGE_LOCKED'));
  const storage = await folder.open(7);
  expect(folder.nodeId()).toBe(7);
  await storage.close();
  expect(look()).toEqual([7, false]);
});

test('a folder that cannot be made fails at once', () => {
  writeFileSync(dataDir, '');
  expect(() => folderAt().nodeId()).toThrow(failing('STORAGE_IO'));
});

test('a disk that is to be set aside makes room for another node, and is remembered', async () => {
  await fill(7, (storage) => storage.setAside('it was replaced'));
  const folder = folderAt();
  expect(look(folder)).toEqual([undefined, true]);
  const storage = await folder.open(8);
  expect(storage).toMatchObject({ created: true, identity: { nodeId: 8 } });
  await storage.close();
  expect(look()).toEqual([8, true]);
});

test('a copied folder names its node, and opens as the option says', async () => {
  await fill(7);
  const copy = join(scratch, 'copy');
  cpSync(dataDir, copy, { recursive: true });
  const refusing = folderAt(copy, { ifMoved: 'refuse' });
  await expect(refusing.open(refusing.nodeId())).rejects.toMatchObject({ code: 'STORAGE_MOVED' });
  const folder = folderAt(copy);
  await (await folder.open(folder.nodeId())).close();
  expect(look(folder)).toEqual([7, true]);
});

test.each([
  ['gaios.marker', 'STORAGE_DAMAGED'],
  ['gaios.db', 'STORAGE_MISSING'],
  ['gaios.(marker|db)', 'STORAGE_DAMAGED'],
])('a folder without %s is refused, and keeps its files', async (pattern, code) => {
  await fill(7);
  for (const name of readdirSync(dataDir)) if (name.match(`^${pattern}`)) rmSync(join(dataDir, name));
  const before = readdirSync(dataDir);
  const folder = folderAt();
  await expect(Promise.resolve().then(() => folder.open(folder.nodeId() ?? 8))).rejects.toMatchObject({
    code,
  });
  expect(readdirSync(dataDir)).toEqual(expect.arrayContaining(before));
});

test('a damaged marker is refused, and the folder is not left locked', async () => {
  await fill(7);
  writeFileSync(join(dataDir, 'gaios.marker'), 'garbage');
  for (const folder of [folderAt(), folderAt()])
    expect(() => folder.nodeId()).toThrow(failing('STORAGE_DAMAGED'));
});

test('a first opening that was cut off before its tables leaves an empty folder', async () => {
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'gaios.db'), '');
  const folder = folderAt();
  expect(look(folder)).toEqual([undefined, false]);
  await (await folder.open(7)).close();
});

test('checkpoints without a log count as data that is set aside', () => {
  mkdirSync(join(dataDir, 'checkpoints', '0', '17'), { recursive: true });
  expect(look()).toEqual([undefined, true]);
});

test('a folder remembers that its node has met a cluster, and is still empty', async () => {
  const first = folderAt();
  expect([first.nodeId(), first.hasMet()]).toEqual([undefined, false]);
  first.noteMet();
  first.release();
  const second = folderAt();
  expect([...look(second), second.hasMet()]).toEqual([undefined, false, true]);
  const storage = await second.open(7);
  expect(storage.created).toBe(true);
  await storage.close();
});
