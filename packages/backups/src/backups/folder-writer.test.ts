import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { privateFiles } from '@gaios/checkpoint';
import { afterAll, expect, jest, test } from '@jest/globals';
import { writeToFolder } from './folder-writer.ts';

const folder = mkdtempSync(join(tmpdir(), 'gaios-folder-writer-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const backUp = (name: string, between) =>
  writeToFolder(join(folder, name), async (writer) => {
    await writer.put('1/file', 1, [new Uint8Array(1)]);
    await between(writer);
    await writer.put('10/file', 1, [new Uint8Array(1)]);
  });

test('a backup appears without a group that it has discarded, but not if somebody else has deleted a part of it', async () => {
  await backUp('discarded', (writer) => writer.discard('1'));
  await expect(backUp('swept', ({ root }) => rmSync(root, { recursive: true }))).rejects.toMatchObject({
    code: 'CHECKPOINT_TARGET',
  });
  expect([readdirSync(folder), readdirSync(join(folder, 'discarded'))]).toEqual([['discarded'], ['10']]);
});

test('each folder of a backup is synced once, after its files and before the backup appears', async () => {
  const target = join(folder, 'synced');
  const seen = [];
  const spy = jest.spyOn(privateFiles, 'syncFolder').mockImplementation((path) => {
    seen.push([path.slice(`${target}.part`.length), readdirSync(path).length, existsSync(target)]);
    return Promise.resolve();
  });
  await backUp('synced', (writer) => writer.put('1/a/b', 1, [new Uint8Array(1)]));
  spy.mockRestore();
  expect(seen).toEqual([
    ['', 2, false],
    ['/1', 2, false],
    ['/1/a', 1, false],
    ['/10', 1, false],
  ]);
});
