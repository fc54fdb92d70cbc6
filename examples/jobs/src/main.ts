/** `main.js [folder] [first port]`: receives the web hooks, and keeps three servers and two workers running. */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { extname } from 'node:path';
import { text } from 'node:stream/consumers';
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
await once(hooks.listen(firstPort, '127.0.0.1'), 'listening');

/** The children end when this process does. */
const keepRunning = (role: string, id: number): void => {
  const file = new URL(`${role}${extname(import.meta.url)}`, import.meta.url);
  const child = fork(file, [`${id}`, port, folder]);
  console.log(`${role} ${id} has the pid ${child.pid}`);
  child.on('exit', () => setTimeout(() => keepRunning(role, id), 3_000));
};

for (const id of [1, 2, 3]) keepRunning('server', id);
for (const id of [1, 2]) keepRunning('worker', id);
console.log(`Open http://127.0.0.1:${firstPort + 1}/ and add jobs. Kill any process: it comes back in 3 s.`);
