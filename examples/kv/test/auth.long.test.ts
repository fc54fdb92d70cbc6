/** Passwords, and the addresses that need one. Nothing here listens beyond loopback. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { createClient } from 'redis';

import { checkExposure, readPassword } from '../src/server/password.ts';
import { startFake, type FakeService } from './support/fake-service.ts';
import { TestProcess } from './support/process.ts';
import { RawClient, request } from './support/raw-client.ts';

const password = 'sésame';
const directory = mkdtempSync(join(tmpdir(), 'gaios-password-'));
let service: FakeService;

beforeAll(async () => {
  service = await startFake({ password });
});

afterAll(async () => {
  await service.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Sends everything at once, and returns all replies. */
const replies = async (...parts: (string | Buffer)[]): Promise<string[]> => {
  const client = await RawClient.open(service.respPort);
  client.socket.end(Buffer.concat(parts.map((part) => Buffer.from(part))));
  await client.end();
  client.close();
  return client.received.split('\r\n').slice(0, -1);
};

test('nothing is executed before the right password', async () => {
  const attempts = `AUTH wrong\r\nAUTH bob ${password}\r\nHELLO 3 AUTH default x\r\nHELLO 3\r\nMULTI\r\nSET k v\r\n`;
  const lines = await replies(attempts, `AUTH ${password}\r\nGET k\r\n`);
  const codes = ['-WRONGPASS', '-WRONGPASS', '-WRONGPASS', '-NOAUTH', '-NOAUTH', '-NOAUTH', '+OK', '$-1'];
  expect(lines.map((line) => line.split(' ')[0])).toEqual(codes);
});

test('requests are small before AUTH, and may be large right behind it', async () => {
  expect(await replies('*11\r\n')).toEqual(['-ERR Protocol error: unauthenticated multibulk length']);
  expect(await replies('*1\r\n$16385\r\n')).toEqual(['-ERR Protocol error: unauthenticated bulk length']);
  expect(await replies('x'.repeat(40_000))).toEqual(['-ERR Protocol error: too big unauthenticated request']);
  const flood = await replies(...Array.from({ length: 5_000 }, () => request('PING')));
  expect(flood.length).toBeLessThan(5_000);
  expect(new Set(flood)).toEqual(new Set(['-NOAUTH Authentication required.']));
  expect(await replies(`AUTH ${password}\r\n`, request('SET', 'large', 'x'.repeat(20_000)))).toEqual([
    '+OK',
    '+OK',
  ]);
});

test('ioredis and node-redis log in', async () => {
  const io = new Redis({ host: '127.0.0.1', port: service.respPort, password });
  const redis = await createClient({ url: `redis://127.0.0.1:${service.respPort}`, password }).connect();
  expect([await io.set('shared', 'x'), await redis.get('shared')]).toEqual(['OK', 'x']);
  await io.quit();
  await redis.close();
});

test('a password is read as editors save it, or the error names the cause', () => {
  const from = (content: string | Buffer) => (): unknown => {
    writeFileSync(join(directory, 'password'), content);
    return readPassword(join(directory, 'password'), 'of the variable');
  };
  expect(from(`\uFEFF${password}\r\n`)()).toBe(password);
  expect(from('\n')).toThrow('is empty');
  expect(from('one\ntwo\n')).toThrow('one line');
  expect(from(Buffer.from('\uFEFFsecret', 'utf16le'))).toThrow('UTF-8');
  expect(readPassword(undefined, 'of the variable')).toBe('of the variable');
  expect(() => readPassword(undefined, '')).toThrow('GAIOS_KV_PASSWORD is empty');
});

test('only loopback needs no password', () => {
  for (const host of ['127.0.0.1', '127.8.9.1', '::1', 'localhost']) checkExposure(host, undefined);
  for (const host of ['0.0.0.0', '::', '0', '', '192.0.2.1', '::ffff:192.0.2.1', '127.0.0.1.example']) {
    expect(() => checkExposure(host, undefined)).toThrow('needs a password');
    checkExposure(host, password);
  }
});

test.each([
  ['serve', ['--node-id', 1, '--nodes', '1=127.0.0.1:1', '--resp-port', 2, '--admin-port', 3]],
  ['cluster', []],
])(
  '%s refuses an address beyond loopback without a password, before it starts anything',
  async (command, args) => {
    const dataDir = join(directory, 'data');
    // No machine has this address, so nothing could listen on it even if the check were missing.
    const process = new TestProcess([command, ...args, '--data-dir', dataDir, '--bind', '192.0.2.1']);
    expect((await process.exited).code).toBe(1);
    expect(process.stderr).toMatch(
      /^error: --bind 192.0.2.1 is not a loopback address, so it needs a password.*\n$/,
    );
    expect(existsSync(dataDir)).toBe(false);
  },
  60_000,
);
