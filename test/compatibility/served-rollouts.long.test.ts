/** Rollouts without disks of `gaios serve` with `discover` and a secret, between 0.12.0 and this build. The clients stay connected. */

import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { Load, Served, tillsOf } from '@gaios/test-harness/served';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { shop, THIS_CHECKOUT, writeProject } from '@gaios/test-harness/shop';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../support/needs.ts';
import { killAll, Service, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';

afterEach(() => Promise.all([ServerProcess.killAll(), killAll()]));

/** The places at which a node can run. Each new node gets the one that has been free for longest, and an id of its own. */
const PLACES = [1, 2, 3, 4];

/** A new node finds the log deleted, and needs checkpoints. */
const EAGER_CLEANING = {
  GAIOS_TUNING_CHECKPOINT_KEEP: '1',
  GAIOS_TUNING_HOLD_LOG_COUNT: '0',
  GAIOS_TUNING_CLEAN_SETTLE_MS: '0',
};

needs('git')(
  'empty nodes replace a cluster of 0.12.0, which goes back while one of its nodes remains, and every call is executed once',
  async () => {
    const release = await buildRelease(COMMITS['0.12.0']);
    const [old, upgraded] = [release, THIS_CHECKOUT].map((checkout, at) => {
      const module = writeProject(join(directory, `project-${at}`), shop(), { checkout });
      appendFileSync(module, "export { LockMachine, MapMachine, QueueMachine } from '@gaios/recipes';");
      return { checkout, module };
    });
    const served = await Served.in(join(directory, 'cluster'), PLACES);
    const peers = served.addresses.map(({ peer }) => peer);
    const [running, free]: number[][] = [[], [...PLACES]];
    const launch = (code, discover = peers): number => {
      const place = free.shift();
      const own = { GAIOS_DISCOVER: discover.join(), GAIOS_ADDRESS: peers[place - 1] };
      const env = { GAIOS_NODE_ID: undefined, GAIOS_NODES: undefined, ...own, ...EAGER_CLEANING };
      served.start(place, { ...code, env });
      running.push(place);
      return place;
    };
    const ready = (places: number[]) => served.admin(['ready', '--for-traffic', '--wait', 120], places);
    await ready([1, 2, 3].map(() => launch(old, peers.slice(0, 3))));

    const client = await served.connect();
    const load = new Load(client);
    const addresses = served.addresses.map((each) => each.client);
    const recipes = await Service.start(release, { name: 'old', addresses }, 'recipes-client.mjs');
    const progress = async (): Promise<void> => {
      const before = await recipes.call('steps');
      await until('the recipes are served', async () => (await recipes.call('steps')) > before);
      await load.progress();
    };
    const add = async (code): Promise<void> => {
      await served.admin(['checkpoint', 'create'], running);
      await ready([launch(code)]);
      await progress();
    };
    const remove = async (signal: NodeJS.Signals = 'SIGTERM', at = 0): Promise<void> => {
      const [place] = running.splice(at, 1);
      expect(await served.processes.get(place).signal(signal)).toBe(signal === 'SIGTERM' ? 0 : signal);
      rmSync(served.dataDir(place), { recursive: true });
      free.push(place);
      await progress();
    };
    const expectVersion = (version: number, places: number[]) =>
      served.untilStatus(
        `cluster version ${version}`,
        ({ groups }) => groups.every(({ clusterVersion }) => clusterVersion === version),
        places,
      );

    try {
      await progress();
      // With an extra node, and without one.
      await add(upgraded);
      await remove();
      await remove();
      await add(upgraded);
      // Three new nodes could take all votes, but the old one keeps the way back open.
      await add(upgraded);
      await expectVersion(2, running.slice(1));
      for (let left = 3; left > 0; left--) {
        await remove('SIGTERM', 1);
        if (left > 1) await add(old);
      }
      await served.admin(['status', '--check'], running);

      // The last old node does not hand over.
      for (const signal of ['SIGTERM', 'SIGTERM', 'SIGKILL'] as const) {
        await add(upgraded);
        await remove(signal);
      }
      await expectVersion(3, running);
      await served.admin(['backup', '--to', join(directory, 'backup')], running);
      await add(upgraded);
      await remove();
      await load.stop();

      const { counts, jobs, count, isHeld } = await recipes.call('stop');
      const all = Array.from({ length: count }, (_, at) => at + 1);
      expect({ counts, jobs, isHeld }).toEqual({ counts: all, jobs: all, isHeld: true });
      expect(load.failures).toEqual([]);
      expect(await Promise.all(tillsOf(client).map((till) => till.sales()))).toEqual(load.sales);
      expect(await served.admin(['status', '--check'], running)).toContain('All nodes run Gaios');
      expect(served.errors).toEqual([]);
    } finally {
      await Promise.all([load.stop(), client.close()]);
    }
  },
  900_000,
);
