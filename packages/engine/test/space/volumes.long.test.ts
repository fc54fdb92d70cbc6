/** docs/recovery.md, "A disk fills up", for SQLite machines on small file systems, and with folders on different ones. */

import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { afterEach, expect, jest } from '@jest/globals';
import { connect } from '../../../typed/client/src/index.ts';
import { AGE_KEYS } from '../../../../test/support/age-keys.ts';
import { needs } from '../../../../test/support/needs.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { CheckpointChecks } from '../../src/checkpoints/checks.ts';
import { z } from '../../../node/node_modules/zod/index.js';
import { Node } from '../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../typed/sm-sqlite/src/index.ts';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(240_000);

const MiB = 2 ** 20;
const SECRET = 'more than sixteen bytes of it';
/** A row takes one page, so 256 rows take 1 MiB. */
const ROWS_PER_MIB = 256;

class Shop extends StrictSqliteMachine {
  static smId = 1;
  migrations = ['CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT NOT NULL) STRICT'];
  grow = this.command(z.int(), (mib) => {
    for (let row = 0; row < mib * ROWS_PER_MIB; row++)
      this.database.run("INSERT INTO notes VALUES (NULL, printf('%.*c', 3900, 'x'))");
  });
  remove = this.command(z.int(), (mib) => {
    const oldest = 'SELECT id FROM notes ORDER BY id LIMIT ?';
    this.database.run(`DELETE FROM notes WHERE id IN (${oldest})`, mib * ROWS_PER_MIB);
  });
  size = this.view(() => this.database.value<number>('SELECT count(*) FROM notes')! / ROWS_PER_MIB);
}

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

const until = async (what: string, holds: () => unknown) => {
  for (
    const endMs = Date.now() + 60_000;
    !(await holds());
    await new Promise((done) => setTimeout(done, 100))
  )
    if (Date.now() > endMs) throw new Error(`timed out waiting for ${what}`);
};

const setUp = async (nodeIds: number[]) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'gaios-volumes-'));
  ends.push(() => fs.rmSync(folder, { recursive: true, force: true }));
  fs.writeFileSync(join(folder, 'secret'), SECRET);
  const address = async () => `127.0.0.1:${await freePort()}`;
  const members = [];
  for (const nodeId of nodeIds)
    members.push({ nodeId, address: await address(), admin: await address(), clients: await address() });
  const nodes = new Map<number, Node>();
  return {
    folder,
    nodes,
    members,
    mount: (name: string, options: string) => {
      const path = join(folder, name);
      fs.mkdirSync(path, { recursive: true });
      execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'gaios-test', path]);
      ends.push(() => execFileSync('umount', ['--lazy', path]));
      return path;
    },
    boot: async (nodeId: number, dataDir: string, directory = join(dataDir, 'machines')) => {
      const { admin, clients } = members.find((each) => each.nodeId === nodeId);
      const node = await Node.run({
        nodeId,
        nodes: members.map((each) => ({ nodeId: each.nodeId, address: each.address })),
        dataDir,
        secret: SECRET,
        adminAddress: admin,
        clients: { address: clients, allowAnonymous: true },
        timeoutMs: 60_000,
        logger: { log: () => {} },
        tuning: { electionTimeoutMs: 4_000, executeRetryMaxMs: 500 },
        stateMachines: () => [new Shop({ directory })],
      });
      ends.push(() => node.close());
      nodes.set(nodeId, node);
      return node;
    },
    run: (args: string[], asked = nodeIds) => {
      const admins = members.filter(({ nodeId }) => asked.includes(nodeId)).map(({ admin }) => admin);
      return gaios([...args, '--admin', admins.join(), '--secret-file', join(folder, 'secret')]);
    },
  };
};

const freeOf = (disk: string) => fs.statfsSync(disk).bavail * fs.statfsSync(disk).bsize;

const leaveFree = (disk: string, mib: number) => {
  const { blocks, bfree, bsize } = fs.statfsSync(disk);
  execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + mib * MiB}`, disk]);
};

const reaches = (node: Node, level: string) =>
  until(`the level ${level}`, () => node.status().disk?.level === level);

const ballastIn = (dataDir: string) =>
  until(
    'the ballast',
    () => fs.statSync(join(dataDir, 'gaios.ballast'), { throwIfNoEntry: false })?.size === 24 * MiB,
  );

/** Sets TMPDIR until the test ends. */
const setTemporary = (path: string) => {
  jest.replaceProperty(process, 'env', { ...process.env, TMPDIR: path });
  ends.push(() => jest.restoreAllMocks());
};

/** Makes a folder on a disk. The usual temporary folder may be in memory. */
const folderOnDisk = () => {
  const path = fs.mkdtempSync('/var/tmp/gaios-volumes-');
  ends.push(() => fs.rmSync(path, { recursive: true, force: true }));
  return path;
};

const noSpace = (text: string) => ({
  code: 'NO_SPACE',
  outcome: 'not-executed',
  message: expect.stringContaining(text),
});

needs('root')('each folder counts against its own volume, by bytes and by inodes', async () => {
  const { mount, boot } = await setUp([1]);
  const log = mount('log', 'size=260m');
  const checkpoints = mount('log/checkpoints', 'size=1g');
  const database = mount('database', 'size=1g,nr_inodes=200');
  const node = await boot(1, log, database);
  const shop = node.machine(Shop);
  for (let count = 0; count < 8; count++) await shop.grow(10);
  await node.checkpoint(0);
  await ballastIn(log);
  const notices = () => node.status().notices.join('\n');

  // Neither the state nor a checkpoint would fit beside the log.
  leaveFree(log, 75);
  await reaches(node, 'short');
  await shop.grow(1);
  expect(notices()).toBe('');

  leaveFree(checkpoints, 10);
  await reaches(node, 'low');
  expect(notices()).toContain(`the disk of ${checkpoints} has only 10 MiB free, so checkpoints and backups`);
  await shop.grow(1);
  leaveFree(checkpoints, 900);

  leaveFree(database, 5);
  await reaches(node, 'full');
  expect(notices()).toContain(`the disk of ${database} has only`);
  await expect(shop.grow(1)).rejects.toMatchObject(noSpace('takes no commands'));
  expect(await shop.size()).toBe(82);
  leaveFree(database, 900);
  await reaches(node, 'short');

  const useUpInodes = () => {
    while (fs.statfsSync(database).ffree > 0) fs.mkdtempSync(join(database, 'other-'));
  };
  useUpInodes();
  await reaches(node, 'full');
  expect(notices()).toContain('has only 0 inodes free');
  await node.close();
  useUpInodes();
  await expect(boot(1, log, database)).rejects.toMatchObject({
    code: 'STORAGE_FULL',
    message: expect.stringContaining('has no free inodes left'),
  });
});

needs('root')(
  "three full voters refuse a deletion that does not fit, and the manual's way out works",
  async () => {
    const { folder, nodes, mount, boot, run } = await setUp([1, 2, 3]);
    const disks = [1, 2, 3].map((nodeId) => mount(`disk-${nodeId}`, 'size=1g'));
    const start = (nodeId: number) => boot(nodeId, disks[nodeId - 1]);
    await Promise.all([1, 2, 3].map(start));
    const shop = () => nodes.get(1)!.machine(Shop);
    for (let count = 0; count < 5; count++) await shop().grow(10);
    expect(await run(['checkpoint', 'create'])).toMatchObject({ code: 0 });
    await Promise.all(disks.map(ballastIn));
    await until('all checkpoints', () =>
      [...nodes.values()].every((node) => node.status().groups[0].checkpoints?.stored.length),
    );

    leaveFree(disks[2], 20);
    await until('a refusal to restart', () =>
      nodes
        .get(1)!
        .readiness({ forRestart: true })
        .reasons.some(({ text }) => text.includes('node 3 is nearly full')),
    );
    expect(await run(['disk', 'check', '1'])).toMatchObject({
      code: 1,
      out: expect.stringContaining('node 3 is nearly full'),
    });
    expect(await run(['disk', 'check', '3'])).toMatchObject({ code: 0 });

    // Node 1 has room for the deletion, but its peers do not.
    leaveFree(disks[1], 20);
    await until('a refusal', () =>
      shop()
        .grow(0)
        .then(
          () => false,
          ({ code }) => code === 'NO_SPACE',
        ),
    );
    expect(await run(['disk', 'allow', 'Shop', 'remove'])).toMatchObject({ code: 0 });
    await expect(shop().remove(40)).rejects.toMatchObject(
      noSpace('over half of the free space on node 2, 3'),
    );
    leaveFree(disks[0], 20);
    await reaches(nodes.get(1)!, 'full');
    await expect(shop().remove(40)).rejects.toMatchObject(noSpace('more room than is free'));
    expect(freeOf(disks[0])).toBeGreaterThan(15 * MiB);
    expect(await shop().size()).toBe(50);

    setTemporary(folderOnDisk());
    expect(await run(['backup', '--to', join(folder, 'before')])).toMatchObject({ code: 0 });

    // Together, these need more than is free.
    await Promise.all(Array.from({ length: 10 }, () => shop().remove(4)));
    for (const node of nodes.values()) expect(await node.machine(Shop).size()).toBe(10);

    for (const nodeId of [1, 2, 3]) {
      expect(await run(['ready', '--for-restart', '--wait', '90'], [nodeId])).toMatchObject({ code: 0 });
      await nodes.get(nodeId)!.close();
      const [from, to] = [join(disks[nodeId - 1], 'checkpoints'), join(folder, `checkpoints-${nodeId}`)];
      execFileSync('mv', [from, to]);
      fs.symlinkSync(to, from);
      await start(nodeId);
    }
    expect(await run(['ready', '--wait', '90'])).toMatchObject({ code: 0 });
    expect(await run(['backup', '--to', join(folder, 'backup')])).toMatchObject({ code: 0 });
    expect(await run(['purge', '--shrink'])).toMatchObject({ code: 0 });
    for (const disk of disks) expect(freeOf(disk)).toBeGreaterThan(95 * MiB);
    await shop().grow(1);
    expect(await shop().size()).toBe(11);
  },
);

needs('root')(
  'a replica that a command has run out of room starts, shows its last state, and resumes',
  async () => {
    const { members, mount, boot } = await setUp([1]);
    const disk = mount('disk', 'size=1g');
    const filling = await boot(1, disk);
    for (let count = 0; count < 6; count++) await filling.machine(Shop).grow(10);
    // Closing empties the write-ahead log, which would otherwise give its room back after the volume is sized.
    await filling.close();
    const first = await boot(1, disk);
    expect(await first.machine(Shop).size()).toBe(60);
    await ballastIn(disk);
    // With less, the next start would delete the ballast, and the deletion might fit.
    leaveFree(disk, 30);
    await reaches(first, 'full');
    // The guard does not stop an urgent call.
    const removed = first.machine(Shop, { urgent: true }).remove(50, { timeoutMs: 5_000 });
    await expect(removed).rejects.toMatchObject({ outcome: 'unknown' });
    await until('the stall', () => first.status().groups[0].state === 'stalled');
    expect(freeOf(disk)).toBeGreaterThan(15 * MiB);
    expect(first.status().state).toBe('running');
    await first.close();

    const node = await boot(1, disk);
    await until('the stall', () => node.status().groups[0].state === 'stalled');
    const client = await connect(members[0].clients);
    ends.push(() => client.close());
    for (const shop of [node.machine(Shop), client.machine(Shop)])
      expect(await shop.size({ consistency: 'local' })).toBe(60);
    await expect(node.machine(Shop).size()).rejects.toMatchObject({ code: 'GROUP_STALLED' });

    leaveFree(disk, 500);
    await until('the group to resume', () => node.status().groups[0].state === 'running');
    expect(await node.machine(Shop).size()).toBe(10);
  },
);

needs('root')(
  'a backup whose checkpoint does not fit uses a temporary folder, and can be restored',
  async () => {
    const { folder, members, mount, boot, run } = await setUp([1]);
    const disk = mount('disk', 'size=1g');
    const temporary = folderOnDisk();
    setTemporary(temporary);
    let node = await boot(1, disk);
    for (let count = 0; count < 2; count++) await node.machine(Shop).grow(10);
    const stored = await node.checkpoint(0);
    await node.machine(Shop).grow(1);
    await ballastIn(disk);
    leaveFree(disk, 12);
    await reaches(node, 'full');
    const isClean = () => until('the removal', () => fs.readdirSync(temporary).length === 0);

    // The stream sees the temporary checkpoint while the backup reads it.
    const seen = new Map<string, number>();
    const to = new Writable({
      write: (_bytes, _encoding, done) => {
        for (const name of fs.readdirSync(temporary))
          if (!seen.has(name)) seen.set(name, fs.statSync(join(temporary, name)).mode & 0o777);
        done();
      },
    });
    const checks = jest.spyOn(CheckpointChecks.prototype, 'settled');
    await node.backup({ to });
    expect(checks).toHaveBeenCalledWith(
      expect.objectContaining({ folder: expect.stringContaining(temporary) }),
    );
    expect([...seen.values()]).toEqual([0o700]);
    await isClean();
    await node.backup({ to: join(folder, 'by-call') });
    expect(await run(['backup', '--to', join(folder, 'by-command')])).toMatchObject({ code: 0 });
    await isClean();
    expect(node.status().groups[0].checkpoints?.stored).toEqual([stored]);
    await expect(node.checkpoint(0)).rejects.toMatchObject({ code: 'STORAGE_FULL' });

    // A temporary checkpoint is plain text, so an encrypted backup makes none.
    const [{ publicKey }] = AGE_KEYS;
    checks.mockClear();
    await expect(node.backup({ to: join(folder, 'sealed'), encryptTo: publicKey })).rejects.toMatchObject({
      code: 'STORAGE_FULL',
      message: expect.stringContaining('would be plain text'),
    });
    expect(await run(['backup', '--to', join(folder, 'sealed'), '--encrypt-to', publicKey])).toMatchObject({
      code: 1,
      err: expect.stringContaining('would be plain text'),
    });
    expect(checks.mock.calls.filter(([made]) => made.folder.includes(temporary))).toEqual([]);

    const encrypted = folderOnDisk();
    fs.writeFileSync(join(encrypted, 'gaios-encrypted'), '');
    for (const [path, why] of [
      [mount('memory', 'size=1g'), 'kept in memory'],
      [encrypted, 'encrypted backups'],
      [join(folder, 'missing'), 'ENOENT'],
    ]) {
      setTemporary(path);
      await expect(node.backup({ to: join(folder, 'refused') })).rejects.toMatchObject({
        code: 'STORAGE_FULL',
        message: expect.stringMatching(`${why}.*restart the node with TMPDIR`),
      });
    }
    expect(fs.readdirSync(encrypted)).toEqual(['gaios-encrypted']);

    // A crash would have left this folder.
    setTemporary(temporary);
    await node.close();
    fs.mkdirSync(join(temporary, [...seen.keys()][0], '0'), { recursive: true });
    node = await boot(1, disk);
    await isClean();
    await node.close();

    for (const name of ['by-call', 'by-command']) {
      const out = join(folder, `restored-${name}`);
      const args = [
        'checkpoint',
        'import',
        '--as',
        'production',
        join(folder, name),
        '--node',
        `1=${members[0].address}`,
        '--out',
        out,
      ];
      expect(await gaios(args)).toMatchObject({ code: 0 });
      node = await boot(1, join(out, 'node-1'));
      expect(await node.machine(Shop).size()).toBe(21);
      await node.close();
    }
  },
);
