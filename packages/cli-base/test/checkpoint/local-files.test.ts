/** A backup on the node's own host reads the checkpoint from the disk. */

import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { folderIdOf } from '@gaios/backups/internal';
import { machineFolder } from '@gaios/checkpoint';
import { closeAll, runAlone } from '@gaios/test-harness/alone';
import { gaios } from '@gaios/test-harness/command';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { SnapshotStateMachine } from 'gaios';
import { KEEP_ALIVE, LocalFiles, localFolderOf } from '../../src/checkpoint/local-files.ts';

const MIB = 2 ** 20;
const contents = {
  a: randomBytes(3 * MIB),
  empty: Buffer.alloc(0),
  b: randomBytes(2 * MIB + 5),
  c: randomBytes(7),
};
const all = Buffer.concat(Object.values(contents));

let root, folder;
const pathOf = (name) => join(folder, machineFolder(1), name);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'gaios-local-'));
  folder = join(root, 'checkpoint');
  mkdirSync(pathOf(''), { recursive: true });
  for (const [name, bytes] of Object.entries(contents)) writeFileSync(pathOf(name), bytes);
});
afterEach(async () => {
  await closeAll();
  rmSync(root, { recursive: true });
});

/** Resolves with the number of bytes that were taken from the download. Each piece takes `pieceMs`. */
const copy = async ({ pieceMs = 0, isBroken = false } = {}) => {
  let [taken, nowMs] = [0, 0];
  const download = {
    async *take(length) {
      if (isBroken) throw new Error('the connection has ended');
      yield await Promise.resolve(all.subarray(taken, (taken += length)));
    },
  };
  const files = new LocalFiles(folder, download, () => nowMs);
  const pieces = [];
  for (const [path, { length: size }] of Object.entries(contents))
    for await (const piece of files.read({ smId: 1, path, size })) {
      pieces.push(Buffer.from(piece));
      nowMs += pieceMs;
    }
  expect(Buffer.concat(pieces).equals(all)).toBe(true);
  return taken;
};

test('the files come from the disk', async () => expect(await copy()).toBe(0));

test('a slow copy keeps reading the download, but does not need it', async () => {
  const pieceMs = KEEP_ALIVE.everyMs / 2;
  expect(await copy({ pieceMs })).toBe(all.length - contents.c.length);
  expect(await copy({ pieceMs, isBroken: true })).toBe(0);
});

test.each([
  ['missing', () => rmSync(pathOf('b'))],
  ['cut off', () => truncateSync(pathOf('b'), MIB + 1)],
])('a file that is %s comes from the download', async (_, spoil) => {
  spoil();
  expect(await copy()).toBe(all.length - contents.c.length);
  await copy({ pieceMs: KEEP_ALIVE.everyMs / 2 });
  await expect(copy({ isBroken: true })).rejects.toThrow('the connection has ended');
});

test("another replica's folder at the same path is not taken for the node's", async () => {
  const headers = {
    'content-length': String(all.length),
    'gaios-folder': Buffer.from(folder).toString('base64'),
    'gaios-folder-id': await folderIdOf(folder),
  };
  expect(await localFolderOf(headers)).toBe(folder);
  const other = join(root, 'other');
  cpSync(folder, other, { recursive: true });
  expect(await localFolderOf({ ...headers, 'gaios-folder-id': await folderIdOf(other) })).toBeUndefined();
  expect(await localFolderOf({ 'content-length': String(all.length) })).toBeUndefined();
  rmSync(folder, { recursive: true });
  expect(await localFolderOf(headers)).toBeUndefined();
});

test('gaios backup reads the files of a real node from the disk', async () => {
  class Blob extends SnapshotStateMachine {
    smId = 1;
    execute() {}
    beginSnapshot = () => ({ bytes: Readable.from([all]), abort: () => {} });
    loadSnapshot = async (bytes) => void (await Readable.from(bytes).toArray());
  }
  const secret = 'a secret of more than sixteen bytes';
  const node = await runAlone({ stateMachines: () => [new Blob()], secret });
  await node.propose(0, Uint8Array.of(1), 1);
  writeFileSync(join(root, 'secret'), secret, { mode: 0o600 });
  const env = { GAIOS_ADMIN: node.adminAddress, GAIOS_SECRET_FILE: join(root, 'secret') };
  const read = jest.spyOn(LocalFiles.prototype, 'read');
  expect(await gaios(['backup', '--to', join(root, 'backup')], { env })).toMatchObject({ code: 0 });
  expect(Math.max(...read.mock.calls.map(([{ size }]) => size))).toBeGreaterThanOrEqual(all.length);
  expect(await gaios(['checkpoint', 'verify', join(root, 'backup')])).toMatchObject({ code: 0 });
});
