/** `gaios disk` on real folders. */

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { SqliteLogStorage } from '@gaios/storage-sqlite';
import { bootstrap, write } from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

let folder: string;
let moved: string;

beforeEach(async () => {
  folder = await write(directory, 1, [{ chosen: [bootstrap(1)] }]);
  moved = join(directory, 'moved');
});

test('a folder that was not moved is shown, and cannot be adopted', async () => {
  const shown = await gaios(['disk', 'show', folder]);
  expect(shown).toMatchObject({ code: 0, err: '' });
  expect(shown.out).toContain('closed    cleanly');
  expect(shown.out).toContain('place     not moved');
  const json = JSON.parse((await gaios(['disk', 'show', '--json', folder])).out) as unknown;
  expect(json).toMatchObject({ identity: { nodeId: 1, boot: 1 }, groups: 1, place: 'same' });
  expect(await gaios(['disk', 'adopt', '--yes', folder])).toMatchObject({ code: 1, out: '' });
});

test('a moved folder is adopted only with --yes', async () => {
  cpSync(folder, moved, { recursive: true });
  expect((await gaios(['disk', 'show', moved])).out).toContain('place     MOVED');
  const asked = await gaios(['disk', 'adopt', moved]);
  expect(asked.code).toBe(2);
  expect(asked.err).toContain('the only copy of disk 0101');
  const adopted = await gaios(['disk', 'adopt', '--yes', moved]);
  expect(adopted).toMatchObject({ code: 0, err: '' });
  expect(adopted.out).toContain('Adopted.');
  const storage = await SqliteLogStorage.open({ dataDir: moved, nodeId: 1 });
  expect(storage.replaced).toBeUndefined();
  await storage.close();
});

test('a folder that was not closed cleanly, or is in use, is refused', async () => {
  const storage = await SqliteLogStorage.open({ dataDir: folder, nodeId: 1 });
  cpSync(folder, moved, { recursive: true });
  expect((await gaios(['disk', 'adopt', '--yes', folder])).err).toContain('STORAGE_LOCKED');
  await storage.close();
  expect((await gaios(['disk', 'show', moved])).out).toContain('closed    NOT CLEANLY');
  expect((await gaios(['disk', 'adopt', '--yes', moved])).err).toContain('DISK_NOT_CLOSED');
  expect((await gaios(['disk', 'show', directory])).err).toContain('STORAGE_MISSING');
});

test('a moved folder must be adopted before a repair', async () => {
  const three = bootstrap(1, 2, 3);
  rmSync(folder, { recursive: true });
  folder = await write(directory, 1, [{ chosen: [three] }]);
  cpSync(folder, moved, { recursive: true });
  const plan = await gaios(['repair', 'plan', '--json', moved]);
  const { hash } = JSON.parse(plan.out) as { hash: string };
  expect((await gaios(['repair', 'plan', moved])).out).toContain('HAS BEEN MOVED and must be adopted first');
  const apply = ['repair', 'apply', '--plan-hash', hash, '--as', 'production', moved];
  expect((await gaios(apply)).err).toContain('STORAGE_MOVED');
  await gaios(['disk', 'adopt', '--yes', moved]);
  expect(await gaios(apply)).toMatchObject({ code: 0 });
});

test.each([
  ['missing', (path) => rmSync(path)],
  ['damaged', (path) => writeFileSync(path, Buffer.alloc(1536))],
  [
    'damaged',
    (path) => writeFileSync(path, readFileSync(path, 'latin1').replace(/format=\d/, 'format=9'), 'latin1'),
  ],
])('a marker that is %s is named, and can be written anew', async (how, damage) => {
  const path = join(folder, 'gaios.marker');
  const shown = await gaios(['disk', 'show', folder]);
  expect((await gaios(['disk', 'mend-marker', '--yes', folder])).out).toBe('The marker is intact.\n');
  damage(path);
  const open = () => SqliteLogStorage.open({ dataDir: folder, nodeId: 1 });
  await expect(open()).rejects.toThrow(new RegExp(`${path} is ${how}.*gaios disk mend-marker`));
  expect(await gaios(['disk', 'mend-marker', folder])).toMatchObject({ code: 2 });
  expect(await gaios(['disk', 'mend-marker', '--yes', folder])).toMatchObject({ code: 0 });
  expect(await gaios(['disk', 'show', folder])).toEqual(shown);
  await (await open()).close();
});
