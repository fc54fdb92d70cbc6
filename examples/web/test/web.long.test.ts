/** The three replicas of `npm run web`, through HTTP. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { until } from '../../../test/compatibility/processes.ts';
import { freePorts } from '../../../test/support/ports.ts';

const LIMIT = 100_000;
const folder = mkdtempSync(join(tmpdir(), 'gaios-web-'));
const basePort = await freePorts(7);
const ports = [1, 2, 3].map((id) => basePort + id);
let [main, output, cookie] = [undefined, '', ''];

const start = async (limit) => {
  const program = fileURLToPath(new URL('../dist/main.js', import.meta.url));
  main = spawn(process.execPath, [program, folder, `${basePort}`], {
    env: { ...process.env, RATE_LIMIT: `${limit}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  main.stdout.on('data', (text) => (output += text));
  await Promise.all(ports.map(ready));
};

afterAll(async () => {
  if (main?.kill('SIGINT')) await once(main, 'exit');
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

const lastNumber = (pattern) => Number([...output.matchAll(new RegExp(pattern, 'g'))].at(-1)?.[1]);
const pidOf = (port) => lastNumber(`:${port} is served by the pid (\\d+)`);
const isReady = async (port) => (await fetch(`http://127.0.0.1:${port}/ready`).catch(() => {}))?.ok;
const ready = (port) => until(`${port} is ready`, async () => (await isReady(port)) || sleep(250));

/** The count that the rate limit has given to each request. */
const counts = [];
const request = async (port, path, method = 'GET') => {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers: { cookie } });
  counts.push(LIMIT - Number(response.headers.get('x-ratelimit-remaining')));
  cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
  return `${response.status} ${await response.text()}`;
};
const expectLogin = async (port) => expect(await request(port, '/me')).toBe('200 {"user":"ann"}');

/** Ends a replica while requests are under way on the others, and keeps them busy until it is back. */
const restart = async (port, signal) => {
  const pid = pidOf(port);
  let isBack = false;
  const visit = async (other) => {
    for (; ; await sleep(250)) {
      await expectLogin(other);
      if (isBack) return;
    }
  };
  const replace = async () => {
    await sleep(5);
    process.kill(pid, signal);
    await until(`${port} has a new process`, () => pidOf(port) !== pid);
    await ready(port);
  };
  const visitors = [...ports, ...ports].filter((each) => each !== port).map(visit);
  await Promise.all([...visitors, replace().finally(() => (isBack = true))]);
  await expectLogin(port);
};

test('a login and an exact count outlast a rollout, a kill -9 of the leader, and a stop of all replicas', async () => {
  await start(LIMIT);
  expect(await request(ports[0], '/me')).toMatch(/^401/);
  expect(await request(ports[0], '/login/ann', 'POST')).toMatch(/^204/);
  await Promise.all(Array.from({ length: 100 }, (_, at) => expectLogin(ports[at % 3])));
  const price = await request(ports[1], '/prices/tea');
  expect(price).toMatch(/^200 {"price":\d+}/);
  expect(await request(ports[2], '/prices/tea')).toBe(price);
  expect(await request(ports[2], '/settings/hits%2F127.0.0.1')).toBe('200 null');

  for (const port of ports) await restart(port, 'SIGTERM');
  await restart(lastNumber('port (\\d+) leads'), 'SIGKILL');
  expect(counts.toSorted((a, b) => a - b)).toEqual(counts.map((_, at) => at + 1));

  main.kill('SIGINT');
  expect(await once(main, 'exit')).toEqual([0, null]);
  await start(counts.length + 3);
  await expectLogin(ports[0]);
  expect(await request(ports[1], '/logout', 'POST')).toMatch(/^204/);
  expect(await request(ports[2], '/me')).toMatch(/^401/);
  expect(await request(ports[0], '/me')).toMatch(/^429/);
}, 600_000);
