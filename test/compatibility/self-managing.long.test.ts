/** A cluster of 0.8.0 turns `discover` on and off by rolling restarts, and then goes back. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { ListWriters } from './list-writers.ts';
import { EAGER_CLEANING, killAll, Service, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';
import { GROUPS, NODES } from './rolling.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-self-managing-'));
let writers;
afterEach(async () => {
  writers?.abort();
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

/** Longer than a restart takes on a busy machine. */
const REPLACE_AFTER_MS = 30_000;

needs('git')(
  'a cluster of 0.8.0 begins to manage itself, grows, forgets a node, and returns to 0.8.0 without a fork',
  async () => {
    const release = await buildRelease(COMMITS['0.8.0']);
    const port = await freePorts(5);
    const discover = [0, 1, 2, 3, 4].map((at) => `127.0.0.1:${port + at}`);
    const [running, services] = [new Map(), []];
    const start = async (nodeId, checkout, { tuning, ...place }) => {
      const service = await Service.start(checkout, {
        ...place,
        dataDir: join(scratch, `${nodeId}`),
        groupCount: GROUPS.length,
        secret: SECRET,
        timeoutMs: 30_000,
        tuning: { ...EAGER_CLEANING, auditInterval: 20, ...tuning },
      });
      running.set(nodeId, service);
      services.push(service);
    };
    const stop = (nodeId, ending) => {
      const service = running.get(nodeId);
      running.delete(nodeId);
      return service[ending]();
    };
    const listed = (count) => (nodeId) => ({
      nodeId,
      nodes: discover.slice(0, count).map((address, at) => ({ nodeId: at + 1, address })),
    });
    const discovered = () => ({ discover, tuning: { replaceAfterMs: REPLACE_AFTER_MS } });
    const ask = (...call) => Promise.all([...running.values()].map((each) => each.call(...call)));
    const members = async () => (await running.get(1).call('showMembership', 0)).members;
    const mayRestart = () =>
      until('any node may be restarted', async () =>
        (await ask('readiness', { forRestart: true })).every(({ ready }) => ready),
      );
    /** All replicas of group 0 compare a checkpoint, which has the directory. */
    const compare = async () => {
      await mayRestart();
      await running.get(1).checkpoint(0);
      await writers.progress();
    };
    const roll = async (checkout, placeOf) => {
      for (const nodeId of [...running.keys()].toSorted((a, b) => a - b)) {
        await Promise.all([writers.progress(), stop(nodeId, 'close')]);
        await start(nodeId, checkout, placeOf(nodeId));
        await compare();
      }
    };

    await Promise.all(NODES.map((nodeId) => start(nodeId, release, listed(3)(nodeId))));
    writers = new ListWriters({ running }, 2);
    await compare();
    const before = await members();
    await roll(thisCheckout, discovered);
    expect((await members()).map(({ address, storageId }) => [address, storageId])).toEqual(
      before.map(({ address, storageId }) => [address, storageId]),
    );

    for (const nodeId of [4, 5]) await start(nodeId, thisCheckout, discovered());
    expect((await ask('status')).map(({ nodeId }) => nodeId)).toEqual([1, 2, 3, 4, 5]);
    await stop(5, 'kill');
    await until('node 5 is forgotten', async () => (await members()).length === 4);
    await until('the autopilot is idle', async () =>
      (await ask('status')).every(({ autopilot }) => autopilot.state === 'idle'),
    );
    await compare();

    await roll(thisCheckout, listed(4));
    await roll(release, listed(4));
    await Promise.all(writers.all.map((writer) => writer.finish()));
    const statuses = await ask('status');
    for (const { groupIdx, smId, acknowledged, wrong } of writers.all) {
      expect(wrong).toEqual([]);
      const { members: all } = statuses
        .flatMap(({ groups }) => groups)
        .find((group) => group.groupIdx === groupIdx && group.state === 'running');
      const voters = all.filter(({ role }) => role === 'voter');
      expect(voters).toHaveLength(3);
      for (const { nodeId } of voters)
        expect(await running.get(nodeId).list(groupIdx, smId)).toEqual(acknowledged);
    }
    expect(services.flatMap(({ faults }) => faults)).toEqual([]);
  },
  900_000,
);
