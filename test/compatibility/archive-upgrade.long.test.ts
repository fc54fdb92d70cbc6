/** Nodes of an earlier release and of this version write to one log archive during a rolling upgrade. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from '@jest/globals';
import { AGE_KEYS } from '../support/age-keys.ts';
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

const formats = (folder = to) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .toSorted()
    .filter((path) => /\/\d{12}-.*-node\d$/.test(path))
    .flatMap((path) => readFileSync(join(folder, path)).readUInt32BE(8));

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

test('nodes of 0.7.0 add no plain piece to an archive that a newer node encrypts', async () => {
  const old = await buildRelease(COMMITS['0.7.0']);
  const [port, shared] = [await freePorts(3), join(scratch, 'encrypted')];
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
  const start = (checkout: string, nodeId: number, options = {}) =>
    Service.start(checkout, {
      nodeId,
      nodes,
      dataDir: join(scratch, `encrypting-${nodeId}`),
      synchronous: 'off',
      timeoutMs: 60_000,
      backups: { to: shared, everyMs: 366 * 86_400_000, logEveryMs: 200, ...options },
    });
  const services = await Promise.all([1, 2, 3].map((nodeId) => start(old, nodeId)));
  await services[0].archived();
  await services[2].close();
  const upgrade = () => start(thisCheckout, 3, { encryptTo: AGE_KEYS[0].publicKey });
  services[2] = await upgrade();
  const operations = [];
  const write = async () => {
    const value = Buffer.from(`operation ${operations.length}`);
    const { instanceId, batchIndex } = await services[0].call('propose', 0, value, 1);
    operations.push({ groupIdx: 0, instanceId, batchIndex, smId: 1, value: value.toString('base64') });
  };
  const hasStopped = async (service) =>
    (await service.call('status')).backups.log.failure?.includes('newer version');
  const haveStopped = async () => (await hasStopped(services[0])) && hasStopped(services[1]);
  await until('the old nodes have stopped archiving', () => write().then(haveStopped));
  const before = formats(shared).length;
  // Not even while the only node that encrypts is down.
  await services[2].close();
  for (let count = 0; count < 10; count++) await write().then(() => sleep(200));
  services[2] = await upgrade();
  await services[2].archived();
  await Promise.all(services.map((service) => service.close()));

  expect(new Set(formats(shared).slice(before))).toEqual(new Set([3]));
  await expectArchivedLog(shared, operations, [AGE_KEYS[0].privateKey]);
}, 600_000);
