/** The warnings and the ways out in docs/recovery.md, "The heap or the disk is getting too small". */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { needs } from '../../../test/support/needs.ts';
import { freePort } from '../../../test/support/ports.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';

jest.setTimeout(120_000);

const MiB = 2 ** 20;
const MACHINES = `import { StrictMachine } from 'gaios';
import { StrictSqliteMachine } from '@gaios/sm-sqlite';
export class Orders extends StrictMachine {
  static smId = 1;
  state = { pages: [] };
  add = this.command(() => this.state.pages.push(Array.from({ length: 5000 }, (_, cents) => ({ cents }))));
}
export class Files extends StrictSqliteMachine {
  static smId = 2;
  migrations = ['CREATE TABLE files (body BLOB)'];
  add = this.command(() => this.database.run('INSERT INTO files VALUES (zeroblob(1000000))').lastInsertRowid);
}`;

let folder: string;
let env: Record<string, string>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'gaios-headroom-'));
  mkdirSync(join(folder, 'disk'));
  symlinkSync(
    fileURLToPath(new URL('../../cli/node_modules', import.meta.url)),
    join(folder, 'node_modules'),
  );
  writeFileSync(join(folder, 'secret'), 'more than sixteen bytes of it');
  writeFileSync(join(folder, 'machines.mjs'), MACHINES);
  writeFileSync(
    join(folder, 'server.mjs'),
    "export const machines = new URL('./machines.mjs', import.meta.url);",
  );
  env = {
    GAIOS_NODE_ID: '1',
    GAIOS_NODES: `1=127.0.0.1:${await freePort()}`,
    GAIOS_CLIENTS_ADDRESS: `127.0.0.1:${await freePort()}`,
    GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
    GAIOS_ADMIN_ADDRESS: `127.0.0.1:${await freePort()}`,
    GAIOS_DATA_DIR: join(folder, 'disk', 'data'),
    GAIOS_SECRET_FILE: join(folder, 'secret'),
  };
});
afterEach(async () => {
  await ServerProcess.killAll();
  rmSync(folder, { recursive: true, force: true });
});

const serve = async (NODE_OPTIONS = '') => {
  const server = new ServerProcess([...GAIOS, 'serve', join(folder, 'server.mjs')], { ...env, NODE_OPTIONS });
  await server.prints('node runs');
  return server;
};
const run = (...args) =>
  gaios([...args, '--admin', env.GAIOS_ADMIN_ADDRESS, '--secret-file', env.GAIOS_SECRET_FILE]);
const add = async (smId) => {
  const url = `http://${env.GAIOS_CLIENTS_ADDRESS}/machines/${smId}/add?timeoutMs=30000`;
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' } });
  return (await response.json()).result;
};
const gauge = async (name) => {
  const text = await (await fetch(`http://${env.GAIOS_ADMIN_ADDRESS}/metrics`)).text();
  return Number(new RegExp(`^${name} (.*)`, 'm').exec(text)[1]);
};

test('a node warns of its heap while it serves, and a larger heap ends that', async () => {
  const small = await serve('--max-old-space-size=256');
  let pages = 0;
  while (!(await run('status')).out.includes('the heap holds'))
    for (let more = 0; more < 10; more++) pages = await add(1);
  await small.prints('the heap holds');
  expect(await gauge('gaios_heap_limit_bytes')).toBe(256 * MiB);
  expect(pages).toBeGreaterThan(0);
  expect(await gauge('gaios_heap_live_bytes')).toBeGreaterThan(0);
  expect(await gauge('gaios_heap_live_bytes')).toBeLessThan(192 * MiB);
  expect(await small.signal('SIGTERM')).toBe(0);

  await serve('--max-old-space-size=2048');
  expect(await add(1)).toBe(pages + 1);
  expect(await run('checkpoint', 'create')).toMatchObject({ code: 0 });
  expect(await gauge('gaios_heap_limit_bytes')).toBe(2048 * MiB);
  expect((await run('status')).out).not.toContain('the heap holds');
});

needs('root')(
  'a node warns of its disk, survives a checkpoint that does not fit, and makes one on a larger disk',
  async () => {
    const disk = join(folder, 'disk');
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'gaios-test', disk]);
    const leaveFree = (bytes) => {
      const { blocks, bfree, bsize } = statfsSync(disk);
      execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + bytes}`, disk]);
    };
    try {
      const server = await serve();
      for (let count = 0; count < 30; count++) await add(2);
      expect(await run('checkpoint', 'create')).toMatchObject({ code: 0 });
      expect(await gauge('gaios_disk_low')).toBe(0);
      leaveFree(75 * MiB);
      await server.prints('free for a state of');
      expect((await run('status')).out).toContain('grow the volume');
      expect(await gauge('gaios_state_bytes')).toBeGreaterThan(25 * MiB);

      leaveFree(12 * MiB);
      const { code, out, err } = await run('checkpoint', 'create');
      expect([code, out + err]).toEqual([1, expect.stringContaining('would leave no room for the log')]);
      while ((await gauge('gaios_disk_low')) !== 1) await sleep(500);
      expect(await run('disk', 'allow', 'Files', 'add')).toMatchObject({ code: 0 });
      expect(await add(2)).toBe(31);

      leaveFree(250 * MiB);
      expect(await run('checkpoint', 'create')).toMatchObject({ code: 0 });
      while ((await run('status')).out.includes('the disk has')) await sleep(500);
      expect(await add(2)).toBe(32);
    } finally {
      await ServerProcess.killAll();
      execFileSync('umount', ['--lazy', disk]);
    }
  },
);
