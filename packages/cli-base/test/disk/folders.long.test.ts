/** The commands on folders as operators have them: moved, linked, mounted, and owned by another user. */

import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { describeDisk, SqliteLogStorage } from '@gaios/storage-sqlite';
import { encodeConcluded, type Member } from '@gaios/core';
import { Node, type NodeOptions } from 'gaios';
import { needs } from '../../../../test/support/needs.ts';
import { writeCheckpoint } from '@gaios/test-harness/checkpoint-folders';
import { disk, bootstrap, GID, member, operation, write } from '@gaios/test-harness/repair-folders';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

let folder: string;

/** The folder has a log that is cut behind a checkpoint. */
beforeEach(async () => {
  folder = await write(directory, 1, [
    { chosen: [bootstrap(1, 2, 3), operation('a'), operation('b', 1, 2)], minChosen: 3 },
  ]);
  await writeCheckpoint(folder, { instanceId: 2, bytes: new Uint8Array(5) });
});

/** Gives all files new inodes. */
const migrate = (): void => {
  fs.cpSync(folder, `${folder}.new`, { recursive: true });
  fs.rmSync(folder, { recursive: true });
  fs.renameSync(`${folder}.new`, folder);
};
const open = () => SqliteLogStorage.open({ dataDir: folder, nodeId: 1, synchronous: 'off' });
const start = async (): Promise<void> => (await open()).close();
const adopt = (...flags: string[]) => gaios(['disk', 'adopt', '--yes', ...flags, folder]);
const storageId = (): string => describeDisk(folder).identity.storageId;

describe('adopt', () => {
  test.each([1, 2])('brings back a disk that was set aside, after %i moves', async (moves) => {
    for (let move = 0; move < moves; move++) {
      migrate();
      await start();
    }
    expect((await gaios(['disk', 'adopt', folder])).err).toContain(
      'The disk in set-aside-01010101-1 comes back',
    );
    expect(storageId()).not.toBe(disk(1));
    expect(await adopt()).toMatchObject({ code: 0, err: '' });
    await start();
    expect(storageId()).toBe(disk(1));
    expect((await gaios(['checkpoint', 'verify', folder])).out).toContain('intact');
  });

  test.each([
    ['has only learned', false, 0],
    ['was bound', true, 1],
  ])('when the new disk %s', async (_what, isBound, code) => {
    migrate();
    const storage = await open();
    const own = storage.identity.storageId;
    const members = [member(1, 'voter', isBound ? own : disk(1)), member(2)];
    const configuration = encodeConcluded({ configuration: { gid: GID, version: 1, members }, ballot: 1 });
    const meta = { promised: 1, promisedTo: '', chosenUpTo: 0, checksum: 0, minChosen: 1, configuration };
    await storage.commit([{ groupIdx: 0, meta }]);
    await storage.close();
    expect(await adopt('--force')).toMatchObject({
      code,
      err: expect.stringMatching(isBound ? /has been bound/ : /^$/),
    });
    expect(storageId()).toBe(isBound ? own : disk(1));
  });

  /** Opens the folder, and stores what its disk has learned. Returns the disk. */
  const learn = async (members: Member[], chosenUpTo: number, promised = 1): Promise<string> => {
    const storage = await open();
    const configuration = encodeConcluded({ configuration: { gid: GID, version: 1, members }, ballot: 1 });
    const meta = { promised, promisedTo: '', chosenUpTo, checksum: 0, minChosen: 1, configuration };
    await storage.commit([{ groupIdx: 0, meta }]);
    await storage.close();
    return storage.identity.storageId;
  };

  test.each([
    ['no member', [member(2)]],
    ['a learner without a disk', [member(1, 'learner', ''), member(2)]],
    ['a learner with the old disk', [member(1, 'learner'), member(2)]],
  ])('keeps the disk that is furthest if its node is %s', async (_what, members) => {
    migrate();
    const newer = await learn(members, 9);
    expect((await adopt()).err).toMatch(/DISK_NOT_MOVED.*is ahead of it/);
    for (const isStarted of [false, true]) {
      migrate();
      if (isStarted) await start();
      expect(await adopt()).toMatchObject({ code: 0, err: '' });
      await start();
      expect(storageId()).toBe(newer);
    }
  });

  test.each([
    ['keeps a disk that has promised more', 5, 2 ** 40, false],
    ['brings back a disk that has learned more', 4, 2 ** 40, true],
  ])('%s than the other, if neither is bound', async (_what, chosenUpTo, promised, isBack) => {
    await learn([member(2)], 5, 2 ** 39);
    migrate();
    const newer = await learn([member(2)], chosenUpTo, promised);
    await adopt();
    expect(storageId()).toBe(isBack ? disk(1) : newer);
  });

  test.each([
    ['has learned more', [member(1), member(2)], 9],
    ['has not yet learned that it was added', [member(2)], 1],
  ])("brings back a voter's disk past an empty one and one that %s", async (_what, members, chosenUpTo) => {
    migrate();
    await start();
    migrate();
    await learn(members, chosenUpTo);
    expect(await adopt()).toMatchObject({ code: 0, err: '' });
    expect(storageId()).toBe(disk(1));
  });

  test('does not bring back a disk that was set aside for damage', async () => {
    fs.rmSync(join(folder, 'gaios.journal-0'));
    await start();
    expect((await adopt('--force')).err).toContain('because it is damaged');
  });

  test('refuses a cut log without its checkpoint, also with --force', async () => {
    fs.rmSync(join(folder, 'checkpoints'), { recursive: true });
    await writeCheckpoint(folder, { instanceId: 1, bytes: new Uint8Array(5) });
    migrate();
    expect((await adopt('--force')).err).toContain('CHECKPOINT_NOT_FOUND: the log of group 0');
    await start();
    expect((await adopt('--force')).err).toContain('CHECKPOINT_NOT_FOUND: the log of group 0');
  });

  test.each([false, true])('needs --force after a full disk (set aside: %s)', async (isStarted) => {
    const storage = await SqliteLogStorage.open({ dataDir: folder, nodeId: 1, fileBytesMax: 200_000 });
    await expect(storage.commit([], new Uint8Array(300_000))).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    await storage.close();
    migrate();
    if (isStarted) await start();
    expect((await adopt()).err).toMatch(/DISK_NOT_CLOSED.*--force/);
    expect((await adopt('--force')).out).toMatch(/not closed cleanly.*\nAdopted/);
    await start();
    expect(storageId()).toBe(disk(1));
  });
});

test('ifMoved chooses what a node does with a folder that looks moved', async () => {
  fs.rmSync(folder, { recursive: true });
  const run = async (more: Partial<NodeOptions>): Promise<void> => {
    const nodes = [{ nodeId: 1, address: '127.0.0.1:1' }];
    const options = { nodeId: 1, nodes, listenAddress: '127.0.0.1:0', dataDir: folder, ...more };
    await (await Node.run({ ...options, synchronous: 'off' })).close();
  };
  await run({});
  const first = storageId();
  migrate();
  await expect(run({ ifMoved: 'adopt' as never })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
  await expect(run({ ifMoved: 'refuse' })).rejects.toMatchObject({ code: 'STORAGE_MOVED' });
  await run({ ifMoved: 'trust' });
  expect(describeDisk(folder)).toMatchObject({ identity: { storageId: first }, place: 'same' });
  migrate();
  await run({ ifMoved: 'rebuild' });
  expect(describeDisk(folder).replaced?.storageId).toBe(first);
}, 30_000);

const NODES = ['--node', '1=a:7001', '--node', '2=b:7001'];

/** Returns a link to an empty volume. */
const mounted = (name: string): string => {
  const path = join(directory, name);
  fs.mkdirSync(join(`${path}-volume`, 'lost+found'), { recursive: true });
  fs.symlinkSync(`${path}-volume`, path);
  return path;
};

test('every command takes links and mount points', async () => {
  const [link, backup, out] = [join(directory, 'link'), mounted('backup'), mounted('out')];
  fs.symlinkSync(folder, link);
  fs.renameSync(join(folder, 'checkpoints'), join(directory, 'elsewhere'));
  fs.symlinkSync(join(directory, 'elsewhere'), join(folder, 'checkpoints'));
  fs.mkdirSync(join(backup, '.part', 'of a killed command'), { recursive: true });
  for (const command of [
    ['disk', 'show', link],
    ['repair', 'plan', link],
    ['checkpoint', 'verify', link],
    ['checkpoint', 'export', link, '--to', backup],
    ['checkpoint', 'verify', backup],
    ['checkpoint', 'import', '--as', 'production', backup, ...NODES, '--out', out],
  ]) {
    expect({ command, ...(await gaios([...command, '--json'])) }).toMatchObject({ command, code: 0 });
  }
  expect(fs.readdirSync(`${backup}-volume`)).toEqual(['0', 'backup.json', 'lost+found']);
  expect(fs.readdirSync(`${out}-volume`)).toEqual(['lost+found', 'node-1', 'node-2']);
  expect(describeDisk(join(out, 'node-1')).place).toBe('same');
  expect(fs.statSync(join(out, 'node-1')).mode & 0o777).toBe(0o700);
});

test('a target is refused if it is a link to nothing, or begins with ~', async () => {
  fs.symlinkSync(join(directory, 'nothing'), join(directory, 'link'));
  const exported = (to: string) => gaios(['checkpoint', 'export', folder, `--to=${to}`]);
  expect((await exported(join(directory, 'link'))).err).toContain('broken symbolic link');
  expect((await exported('~/backup')).err).toContain('begins with ~');
});

needs('root')('commands that root runs keep the owner of the folder', async () => {
  const user = 65_534;
  const below = (path: string): string[] =>
    ['', ...fs.readdirSync(path, { recursive: true, encoding: 'utf8' })].map((name) => join(path, name));
  const [backup, out] = [mounted('backup'), mounted('out')];
  migrate();
  await start();
  // Root has copied the checkpoints into the folder.
  for (const path of below(directory)) if (!path.includes('/checkpoints/')) fs.chownSync(path, user, user);
  expect(await adopt()).toMatchObject({ code: 0 });
  expect(await gaios(['checkpoint', 'export', folder, '--to', backup])).toMatchObject({ code: 0 });
  expect(
    await gaios(['checkpoint', 'import', '--as', 'production', backup, ...NODES, '--out', out]),
  ).toMatchObject({ code: 0 });
  const { hash } = JSON.parse((await gaios(['repair', 'plan', '--json', folder])).out) as { hash: string };
  expect(await gaios(['repair', 'apply', '--plan-hash', hash, '--as', 'production', folder])).toMatchObject({
    code: 0,
  });
  expect(below(directory).filter((path) => fs.statSync(path).uid !== user)).toEqual([]);
});

test.each(['disk show', 'disk adopt --yes', 'repair plan'])(
  '%s keeps a path on its line',
  async (command) => {
    const named = join(directory, 'a\nforged');
    fs.cpSync(folder, named, { recursive: true });
    const { out } = await gaios([...command.split(' '), named]);
    expect(out).toContain(String.raw`a\nforged`);
    expect(out).not.toContain('\nforged');
  },
);
