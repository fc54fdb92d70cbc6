/** On Node.js 26, 0.7.0 gives long texts other replies, events and checkpoints than this build. That must stop no replica. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { killAll, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';
import { COUNTS, hasShortWrites, LETTERS, SQLITE_LETTERS, startTexts } from './texts-archive.ts';
import { writeFiles, writeLetters, wrongFiles } from './texts-archive.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-texts-'));
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

const groupOf = async (service) => (await service.call('status')).groups[0];

/** A machine on SQLite replays nothing, so only a report of a running old node causes this warning. */
const hasMetOldHashes = async (service) =>
  (await service.call('warnings')).some((text) =>
    text.startsWith(`machine ${SQLITE_LETTERS} differs from what`),
  );

needs('git')(
  'every replica serves while a cluster of 0.7.0 with long texts is upgraded, and ends with the right texts',
  async () => {
    const release = await buildRelease(COMMITS['0.7.0']);
    const port = await freePorts(3);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
    const tuning = { compareIntervalMs: 200 };
    const start = (checkout, nodeId) =>
      startTexts(checkout, { nodeId, nodes, tuning, dataDir: join(scratch, `${nodeId}`) });
    const services = await Promise.all(nodes.map(({ nodeId }) => start(release, nodeId)));
    await writeFiles(services[0]);
    expect((await writeLetters(services[0])) > 0).toBe(hasShortWrites);
    await services[0].checkpoint(0);
    for (const service of services)
      await until(
        'each has its checkpoint',
        async () => (await service.call('listCheckpoints', 0)).length > 0,
      );

    let rounds = 1;
    for (const { nodeId } of nodes) {
      await services[nodeId - 1].close();
      const upgraded = (services[nodeId - 1] = await start(thisCheckout, nodeId));
      await until('it was compared with an old node', async () => {
        expect(await writeLetters(upgraded)).toBe(0);
        rounds++;
        await sleep(3 * tuning.compareIntervalMs);
        return !hasShortWrites || nodeId === 3 || hasMetOldHashes(upgraded);
      });
      for (const service of services) {
        await service.call('readBarrier', 0);
        expect(service.faults.filter(({ name }) => name !== 'checkpointRemoved')).toEqual([]);
      }
    }

    await services[0].checkpoint(0);
    for (const service of services) {
      expect(await service.call('use', SQLITE_LETTERS, 'count')).toBe(rounds * COUNTS.length);
      expect([await wrongFiles(service), await service.call('use', LETTERS, 'wrong')]).toEqual([0, 0]);
      expect(await groupOf(service)).toMatchObject({ state: 'running' });
    }
  },
  600_000,
);
