/** Under `node:cluster`, as with PM2, each worker is a node of its own. */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const PROGRAM = `import cluster from 'node:cluster';
import { once } from 'node:events';
import { createServer } from 'node:net';
if (cluster.isPrimary) {
  const start = async (ADDRESS) => (await once(cluster.fork({ ADDRESS }), 'message'))[0];
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const address = '127.0.0.1:' + probe.address().port;
  await once(probe.close(), 'close');
  console.log(await start(address), await start(address));
  for (const worker of Object.values(cluster.workers)) worker.kill();
} else {
  const { AdminServer } = await import('${new URL('../../dist/admin/server.js', import.meta.url).href}');
  const { systemClock, systemRandom } = await import('${new URL('../../../engine/dist/internal.js', import.meta.url).href}');
  const listening = AdminServer.listen({ address: process.env.ADDRESS }, { clock: systemClock, random: systemRandom() });
  process.send(await listening.then(() => 'listens', ({ code }) => code));
}`;

test('a second worker is refused the admin port of the first', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-workers-'));
  try {
    writeFileSync(join(folder, 'main.mjs'), PROGRAM);
    const { stdout } = await promisify(execFile)(process.execPath, [join(folder, 'main.mjs')]);
    expect(stdout.trim()).toBe('listens TRANSPORT_ADDRESS');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}, 60_000);
