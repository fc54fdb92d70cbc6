/** Listens to the peers of a cluster of 0.12.0 while it is upgraded node by node under load. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { Wiretap } from '@gaios/test-harness/wiretap';
import { needs } from '../support/needs.ts';
import { freePort } from '../support/ports.ts';
import { ListWriters } from './list-writers.ts';
import { killAll, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';
import { Cluster, GROUPS, NODES, replace } from './rolling.ts';

/** A part of each value that `ListWriters` proposes. The checkpoints of SQLite have it, too. */
const VALUE = ', request ';

const taps = new Map();
let writers;
afterEach(async () => {
  writers?.abort();
  await killAll();
  for (const { tap } of taps.values()) tap.close();
  taps.clear();
});

/** The address on record of each node is that of a wiretap. */
class TappedCluster extends Cluster {
  async start(nodeId, checkout) {
    if (!taps.has(nodeId)) {
      const listenAddress = `127.0.0.1:${await freePort()}`;
      const tap = await Wiretap.to(listenAddress, Number(this.peers[nodeId - 1].split(':')[1]));
      taps.set(nodeId, { tap, listenAddress });
    }
    this.options = { ...this.options, listenAddress: taps.get(nodeId).listenAddress };
    return super.start(nodeId, checkout);
  }
}

const heard = () => Buffer.concat([...taps.values()].map(({ tap }) => tap.bytes));

for (const [name, options] of Object.entries({ 'a secret': {}, 'no secret': { secret: undefined } }))
  needs('git')(
    `a cluster of 0.12.0 with ${name} is upgraded under load, and no value can be read between its nodes`,
    async () => {
      const release = await buildRelease(COMMITS['0.12.0']);
      const folder = mkdtempSync(join(directory, 'cluster-'));
      const cluster = await TappedCluster.start(folder, release, undefined, options);
      writers = new ListWriters(cluster, 3);
      const progress = () => writers.progress();
      await progress();

      for (const nodeId of NODES) await replace(cluster, nodeId, thisCheckout, progress);
      await until('the upgrade is finished', async () =>
        (await cluster.ask('status')).every(({ groups }) =>
          groups.every((each) => each.clusterVersion === 3),
        ),
      );

      // Node 1 gets a checkpoint of each group.
      await replace(cluster, 1, thisCheckout, progress);
      await writers.finish();
      cluster.expectNoFaults();
      expect(heard().length).toBeGreaterThan(GROUPS.length * 4096);
      // Plain text begins with this request. Checkpoints are compressed, so a value in them would not show.
      expect([VALUE, 'GET /gaios'].filter((text) => heard().includes(text))).toEqual([]);
    },
    600_000,
  );
