/** Nodes of 0.6.0 and of this version write to one log archive during a rolling upgrade. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { freePorts } from '../support/ports.ts';
import { isFull, share } from '../support/share.ts';
import { expectArchivedLog } from './log-archive-checks.ts';
import { gaios, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-archive-upgrade-'));
const to = join(scratch, 'backups');

afterAll(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

const formats = () =>
  readdirSync(to, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\/\d{12}-.*-node\d$/.test(path))
    .flatMap((path) => readFileSync(join(to, path)).readUInt32BE(8));

test('the archive loses nothing, and gets sparse headers only when no node of 0.6.0 is left', async () => {
  const old = await buildRelease(COMMITS['0.6.0']);
  const port = await freePorts(3);
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
  const start = (checkout: string, nodeId: number) =>
    Service.start(checkout, {
      nodeId,
      nodes,
      // Sparse headers need 32 groups, which take most of a minute.
      groupCount: share(3, 32),
      dataDir: join(scratch, `node-${nodeId}`),
      synchronous: 'off',
      timeoutMs: 60_000,
      backups: { to, everyMs: 366 * 86_400_000, logEveryMs: 200 },
    });
  const services = await Promise.all([1, 2, 3].map((nodeId) => start(old, nodeId)));
  const operations = [];
  const writeAndArchive = async () => {
    for (const [groupIdx, service] of services.entries()) {
      const value = Buffer.from(`operation ${operations.length}`);
      const { instanceId, batchIndex } = await service.call('propose', groupIdx, value, 1);
      operations.push({ groupIdx, instanceId, batchIndex, smId: 1, value: value.toString('base64') });
    }
    await Promise.all(services.map((service) => service.archived()));
  };
  await services[0].archived();
  for (const at of [0, 1, 2]) {
    await writeAndArchive();
    expect(new Set(formats())).toEqual(new Set([1]));
    await services[at].close();
    services[at] = await start(thisCheckout, at + 1);
  }
  await writeAndArchive();
  if (isFull) await until('a header is sparse', () => writeAndArchive().then(() => formats().includes(2)));
  await Promise.all(services.map((service) => service.close()));

  await expectArchivedLog(to, operations);
  const { log } = JSON.parse((await gaios(thisCheckout, 'checkpoint', 'verify', to, '--json')).stdout);
  expect(log).toEqual({ restorable: [expect.anything()], problems: [], gaps: [] });
}, 600_000);
