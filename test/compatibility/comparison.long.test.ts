/** Nodes of this build compare their machines on bytes beside nodes of the last release, which have audits. */

import { afterEach, expect } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { needs } from '../support/needs.ts';
import { ListWriters } from './list-writers.ts';
import { EAGER_CLEANING, killAll, thisCheckout } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';
import { Cluster, NODES, replace } from './rolling.ts';

let writers: ListWriters | undefined;
afterEach(async () => {
  writers?.abort();
  await killAll();
});

needs('git')(
  'a cluster of 0.12.0 upgrades under load, and no node reports a difference',
  async () => {
    const tuning = { ...EAGER_CLEANING, compareIntervalMs: 100 };
    const release = await buildRelease(COMMITS['0.12.0']);
    const cluster = await Cluster.start(directory, release, undefined, { tuning });
    const lists = (writers = new ListWriters(cluster, 5));
    for (const nodeId of NODES) {
      await replace(cluster, nodeId, thisCheckout, () => lists.progress());
      cluster.expectNoFaults();
    }
    await lists.finish();
    for (const { groups } of await cluster.ask('status'))
      expect(groups.flatMap(({ forks = [] }) => forks)).toEqual([]);
    cluster.expectNoFaults();
  },
  900_000,
);
