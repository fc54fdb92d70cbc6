/** Changes the version of Node.js, and with it that of SQLite, under three processes whose machines are under load. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { oldAndNewNode } from '../support/other-node.ts';
import { Callers } from './callers.ts';
import { ListWriters } from './list-writers.ts';
import { killAll, thisCheckout } from './processes.ts';
import { Cluster, NODES, replace } from './rolling.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-node-upgrade-'));
let writers: ListWriters | undefined;
afterAll(async () => {
  writers?.abort();
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

needs('other-node')(
  'a cluster goes from Node.js 20 to a later version, with no failed call and no alarm',
  async () => {
    const [from, to] = oldAndNewNode();
    const options = { walletCode: { version: 2 }, execPath: from.path };
    const cluster = await Cluster.start(scratch, thisCheckout, join(scratch, 'mailbox'), options);
    const nodes = () => [...cluster.running.values()];
    const lists = (writers = new ListWriters(cluster, 3));
    const callers = await Callers.start(nodes()[0], cluster.clients, { ann: thisCheckout });
    const progress = () => Promise.all([lists.progress(), callers.progress()]);

    cluster.options = { ...options, execPath: to.path };
    for (const nodeId of NODES) {
      await replace(cluster, nodeId, thisCheckout, progress);
      expect(await cluster.ask('nodeMajor')).toEqual(NODES.map((each) => (each <= nodeId ? to : from).major));
      await callers.expectAlike(nodes());
      cluster.expectNoFaults();
    }

    await lists.finish();
    await callers.finish(nodes());
    cluster.expectNoFaults();
  },
  900_000,
);
