/** `main.js [folder] [first port]`: receives the web hooks, and keeps three servers and two workers running. */

import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { printable } from 'gaios';

const [folder = 'data/jobs', port = '7400'] = process.argv.slice(2);
const firstPort = Number(port);

const seen = new Set<unknown>();
const hooks = createServer((request, response) => {
  const receive = (job: string): void => {
    const key = request.headers['idempotency-key'];
    if (request.method === 'POST' && !seen.has(key)) console.log(`web hook: ${printable(job)}`);
    seen.add(key);
    response.end();
  };
  text(request).then(receive, () => response.destroy());
});

const tokenFile = join(folder, 'token');
try {
  if (!/^[1-9]\d*$/.test(port)) throw new Error(`"${port}" is not a port`);
  await once(hooks.listen(firstPort, '127.0.0.1'), 'listening');
  // A server whose port is in use would fail, and be started again for ever.
  for (let offset = 1; offset <= 6; offset++) {
    const probe = createServer().listen(firstPort + offset, '127.0.0.1');
    await once(probe, 'listening');
    await once(probe.close(), 'close');
  }
  // The token is kept, so that an open page outlasts a restart.
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (!existsSync(tokenFile)) writeFileSync(tokenFile, randomUUID(), { mode: 0o600 });
} catch (error) {
  console.error(`error: ${printable((error as Error).message)}`);
  console.error(
    'The example needs a folder, and seven free ports in a row: npm run jobs -- FOLDER FIRST_PORT',
  );
  process.exit(1);
}
const token = readFileSync(tokenFile, 'utf8');

/** The children end when this process does. */
const keepRunning = (role: string, id: number): void => {
  const file = new URL(`${role}${extname(import.meta.url)}`, import.meta.url);
  const child = fork(file, [`${id}`, port, folder], { env: { ...process.env, JOBS_TOKEN: token } });
  console.log(`${role} ${id} has the pid ${child.pid}`);
  child.on('exit', () => setTimeout(() => keepRunning(role, id), 3_000));
};

for (const id of [1, 2, 3]) keepRunning('server', id);
for (const id of [1, 2]) keepRunning('worker', id);
const url = `http://127.0.0.1:${firstPort + 1}/`;
while (!(await fetch(url, { method: 'HEAD' }).catch(() => false))) await sleep(100);
console.log(`Open ${url}#${token} and add jobs. Kill any process: it comes back in 3 s.`);
