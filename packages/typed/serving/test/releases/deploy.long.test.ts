/**
 * The life of a service that is changed only by edits and rolling restarts, under load. Real processes go through one edit,
 * and nodes on virtual time through all of them.
 */

import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { clusterHealth } from '../../../../operations/src/internal.ts';
import { afterEach, expect, test } from '@jest/globals';
import { poll } from '../../../../../test/support/poll.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { repairFolders } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';
import { chargesOf, GROUPS, Load, PRICE, runsVersion, Served, tillsOf } from '@gaios/test-harness/served';
import { HISTORY, NOTES, shop, writeProject } from '@gaios/test-harness/shop';
import { buildRelease } from '../../../releases/src/internal.ts';

afterEach(() => ServerProcess.killAll());

/** With these, a node deletes all log that a checkpoint covers. */
const CUTS_LOG = { holdLogCount: 0, cleanSettleMs: 0, checkpointKeep: 1 };
const CUTS_LOG_ENV = {
  GAIOS_TUNING_HOLD_LOG_COUNT: '0',
  GAIOS_TUNING_CLEAN_SETTLE_MS: '0',
  GAIOS_TUNING_CHECKPOINT_KEEP: '1',
};

const isLogCut = ({ groups }): boolean => groups.every(({ minChosen }) => minChosen > 1);
/** On an empty node, group 1 may meet the notes before group 0 has brought their code. */
const isUnexpected = (error: string): boolean => !/group 1 has no state machine [34]/.test(error);

const addNotes = async (client): Promise<void> => {
  for (const smId of NOTES) await client.machine(smId, { groupIdx: 1 }).add('keep me');
};

const expectShop = async (client, sales): Promise<void> => {
  const tills = tillsOf(client);
  expect(await Promise.all(tills.map((till) => till.sales()))).toEqual(sales);
  for (const till of tills) expect(await till.shape()).toEqual({ hasField: true, hasIndex: true });
  for (const smId of NOTES) expect(await client.machine(smId, { groupIdx: 1 }).all()).toEqual(['keep me']);
};

test('processes go through an edit, an empty node, and a repair from its folder', async () => {
  const [oldest, newest] = [HISTORY[0], HISTORY.at(-1)].map((edits, at) => ({
    module: writeProject(join(directory, `code-${at}`), shop(edits)),
    env: CUTS_LOG_ENV,
  }));
  const served = await Served.in(join(directory, 'cluster'));
  await served.startAll(oldest);
  const client = await served.connect();
  await addNotes(client);
  const load = new Load(client);
  try {
    await load.progress();
    await served.roll(newest);
    await served.untilVersion(2);
    await load.progress();

    await served.admin(['checkpoint', 'create']);
    await served.untilStatus('the log is cut', isLogCut, [1, 2]);
    await served.restart(3, newest, () => renameSync(served.dataDir(3), join(directory, 'old-disk')));
    await load.progress();
    await served.admin(['ready', '--for-restart', '--wait', 120]);
    await load.stop();
    expect(load.failures).toEqual([]);
    for (const sales of load.sales) expect(chargesOf(sales)).toEqual([PRICE - 1, PRICE]);
    await expectShop(client, load.sales);
    await served.admin(['status', '--check']);
    expect(served.errors.filter(isUnexpected)).toEqual([]);
  } finally {
    await Promise.all([load.stop(), client.close()]);
  }
  await ServerProcess.killAll();

  await repairFolders([served.dataDir(3)]);
  served.start(3, newest);
  await served.admin(['ready', '--wait', 120], [3]);
  const other = await served.connect();
  try {
    await expectShop(other, load.sales);
  } finally {
    await other.close();
  }
}, 900_000);

test('five edits and three empty nodes, on virtual time', async () => {
  const [oldest, ...edited] = await Promise.all(
    HISTORY.map((edits, at) =>
      buildRelease(writeProject(join(directory, `code-${at}`), shop(edits), { usesReleases: false })),
    ),
  );
  const errors: string[] = [];
  const log = (level: string, message: string, fields): void =>
    void (level === 'error' && errors.push(`${message} ${inspect(fields, { breakLength: Infinity })}`));
  const tuning = { compareIntervalMs: 500 };
  const cluster = await TestCluster.start({
    machines: oldest,
    groupCount: GROUPS.length,
    clients: {},
    node: { development: false, tuning, logger: { log } },
  });
  const untilReady = (purpose, nodes = cluster.nodes): Promise<void> =>
    poll(cluster, 'the nodes are ready', () => nodes.every((node) => node.readiness(purpose).ready));
  const restart = async (nodeId: number, act: () => Promise<unknown>): Promise<void> => {
    await untilReady({ forRestart: true });
    await act();
    await untilReady({ forTraffic: true }, [cluster.node(nodeId)]);
  };
  try {
    const client = await cluster.connect({ timeoutMs: 120_000 });
    await cluster.complete(addNotes(client));
    const load = new Load(client, {
      pause: () => new Promise((resolve) => void cluster.clock.setTimer(100, resolve)),
      until: (what, condition) => cluster.until(what, condition),
    });
    await load.progress();
    for (const [at, release] of edited.entries()) {
      for (const nodeId of cluster.nodeIds)
        await restart(nodeId, () => cluster.deploy(release, { nodeIds: [nodeId] }));
      await poll(cluster, 'the switches', () =>
        cluster.nodes.every((node) => runsVersion(node.status(), at + 2)),
      );
      await load.progress();
    }

    // The first two learn the whole log. The third finds it deleted, and gets checkpoints.
    for (const nodeId of cluster.nodeIds) {
      if (nodeId === 3)
        for (const node of cluster.nodes.slice(0, 2)) {
          for (const groupIdx of GROUPS) await cluster.complete(node.checkpoint(groupIdx));
          await poll(cluster, 'the log is cut', () => isLogCut(node.status()));
        }
      await restart(nodeId, async () => {
        await cluster.stop(nodeId);
        cluster.loseDisk(nodeId);
        await cluster.complete(cluster.boot(nodeId, { tuning: { ...tuning, ...CUTS_LOG } }));
      });
      await load.progress();
    }
    await untilReady({ forRestart: true });
    await cluster.complete(load.stop());
    expect(load.failures).toEqual([]);
    for (const sales of load.sales) expect(chargesOf(sales)).toEqual([PRICE - 1, PRICE, PRICE + 30, PRICE]);
    await cluster.complete(expectShop(client, load.sales));
    for (const node of cluster.nodes) await cluster.complete(expectShop(node, load.sales));
    expect(clusterHealth(cluster.nodes.map((node) => node.status())).problems).toEqual([]);
    expect(errors.filter(isUnexpected)).toEqual([]);
    await cluster.complete(client.close());
  } finally {
    await cluster.close();
  }
}, 300_000);
