/** Counters and dates of the map, beside nodes and clients of 0.9.0. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { startMap } from './map-archive.ts';
import { EAGER_CLEANING, killAll, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-map-upgrade-'));
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

const expiresAt = Date.now() + 3_600_000;
const NEW_CALLS = [
  ['increment', 'a'],
  ['set', 'a', 0, { expiresAt }],
  ['set', 'a', 0, { keepExpiry: true }],
  ['setExpiry', 'a', { ttlMs: 1 }],
];

const expectRefused = async (caller, why) => {
  for (const call of NEW_CALLS)
    await expect(caller.call('map', ...call)).rejects.toMatchObject({
      code: 'NOT_DEPLOYED',
      message: expect.stringMatching(`needs Gaios 0.10.0 or later on every node.*${why}`),
    });
};

const groupOf = async (service) => (await service.call('status')).groups[0];

needs('git')(
  'the new calls fail beside 0.9.0, and only their first use closes the way back',
  async () => {
    const release = await buildRelease(COMMITS['0.9.0']);
    const port = await freePorts(7);
    const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId}` }));
    const url = `ws://127.0.0.1:${port + 4}`;
    const services = {};
    const start = async (checkout, nodeId) => {
      expect(services[nodeId]?.faults ?? []).toEqual([]);
      await services[nodeId]?.close();
      const clients = { address: `127.0.0.1:${port + 3 + nodeId}` };
      const dataDir = join(scratch, `${nodeId}`);
      services[nodeId] = await startMap(checkout, {
        nodeId,
        nodes,
        dataDir,
        clients,
        tuning: EAGER_CLEANING,
      });
    };
    const roll = async (checkout, ...nodeIds) => {
      for (const nodeId of nodeIds) {
        await start(checkout, nodeId);
        expect(await services[nodeId].call('map', 'get', 'a')).toEqual({ key: 'a', value: 1, version: 1 });
        await services[nodeId].call('map', 'set', `by ${nodeId}`, 0, { ttlMs: 3_600_000 });
      }
      for (const service of Object.values(services))
        await until('all have met', async () =>
          (await service.call('status')).peers.every(({ state }) => state === 'up'),
        );
    };
    const deleteLog = async (service) => service.deleteLog(0, (await service.call('readBarrier', 0)) - 1);

    await Promise.all([1, 2, 3].map((nodeId) => start(release, nodeId)));
    const client = await startMap(thisCheckout, { url });
    await client.call('map', 'set', 'a', 1);
    await expectRefused(client, 'is older');
    await roll(thisCheckout, 1, 2);
    await expectRefused(services[1], 'node 3');

    // The leader records the new commands by itself. Node 3 goes back with a checkpoint, and the others replay that entry.
    await roll(thisCheckout, 3);
    await sleep(2_000);
    expect(await services[3].call('map', 'getExpiry', 'a')).toEqual({});
    const overflow = services[3].call('map', 'increment', 'a', { by: Number.MAX_SAFE_INTEGER });
    await expect(overflow).rejects.toMatchObject({ code: 'COUNTER_OVERFLOW' });
    expect((await groupOf(services[3])).minGaiosVersion).toBeUndefined();
    await deleteLog(services[3]);
    await roll(release, 3);
    await expectRefused(services[1], 'node 3');
    await roll(release, 2, 1);

    await roll(thisCheckout, 1);
    await expectRefused(services[1], 'nodes 2 and 3');
    await roll(thisCheckout, 2, 3);
    expect(await client.call('map', 'increment', 'b', { expiresAt })).toMatchObject({ count: 1, expiresAt });
    const oldClient = await startMap(release, { url });
    expect(await oldClient.call('map', 'get', 'b')).toMatchObject({ value: 1 });

    // 0.9.0 would ignore the dates, so it must not load their checkpoint.
    await deleteLog(services[3]);
    expect((await groupOf(services[3])).minGaiosVersion).toBe('0.10.0');
    await start(release, 3);
    await until('it stalls', async () => (await groupOf(services[3])).state === 'stalled');
    expect(JSON.stringify(await groupOf(services[3]))).toContain('has format 4');
    services[3].faults.length = 0;
    await roll(thisCheckout, 3);
    expect(await services[3].call('map', 'increment', 'b')).toMatchObject({ count: 2, expiresAt });
  },
  600_000,
);
