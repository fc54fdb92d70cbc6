/** Follows docs/older-versions.md from 0.3.0, with three processes whose strict machines and recipes are under load. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { needs } from '../support/needs.ts';
import { Callers } from './callers.ts';
import { Clients } from './clients.ts';
import { upgradeRecipes } from './ledgers-service.ts';
import { ListWriters } from './list-writers.ts';
import { killAll, thisCheckout, until } from './processes.ts';
import { buildRelease, COMMITS } from './release.ts';
import { Cluster, NODES, replace, restart } from './rolling.ts';
import { expectProbes } from './wallets-checks.ts';
import { IN_SQLITE, RECIPES, statusesOf, untilHold, WALLETS } from './wallets-service.ts';

const scratch = mkdtempSync(join(tmpdir(), 'gaios-strict-upgrade-'));
let writers;
afterAll(async () => {
  writers?.abort();
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

const walletCode = { version: 2 };

/** `wanted` is what the node is to say of the rules of each strict machine; undefined if the newest are in force. */
const untilRules = async (cluster, nodeId, wanted) => {
  const machines = [...WALLETS, ...RECIPES];
  let found;
  await until(`the rules on node ${nodeId} are as wanted`, async () => {
    found = (await statusesOf(cluster.running.get(nodeId), machines)).map((each) => each.rulesUpgrade);
    return found.every((each) => JSON.stringify(each) === JSON.stringify(wanted));
  }).catch(() => undefined);
  expect(found).toEqual(machines.map(() => wanted));
};

/** Heartbeats carry the clocks, and each build reads those of the other. */
const expectClocksKnown = async (cluster) => {
  for (const address of cluster.admins) {
    await until(`${address} knows the clocks of both peers`, async () => {
      const page = await (await fetch(`http://${address}/metrics`)).text();
      return page.match(/^gaios_peer_clock_offset_seconds\{.*\} -?\d/gm)?.length === 2;
    });
  }
};

/**
 * Both builds run the migrations, so these must follow the old rules. The new node cannot release the new rules yet. Only
 * the old node proposes the migration that rebuilds a table.
 */
const upgradeWallets = async (cluster) => {
  const upgrade = (nodeId, where) => cluster.running.get(nodeId).call('upgrade', where);
  for (const where of WALLETS) {
    expect(await upgrade(where.smId === IN_SQLITE ? 3 : 1, where)).toBe(2);
    await expect(upgrade(1, where)).rejects.toMatchObject({ code: 'NOT_DEPLOYED' });
  }
  for (const node of cluster.running.values()) await untilHold(node, WALLETS, { version: 2 });
};

needs('git')(
  'a cluster of 0.3.0 goes to this build and back while it holds upgrades, and then switches its rules after the last node',
  async () => {
    const release = await buildRelease(COMMITS['0.3.0']);
    const mailbox = join(scratch, 'mailbox');
    const cluster = await Cluster.start(scratch, release, mailbox, { walletCode, holdUpgrades: true });
    const nodes = () => [...cluster.running.values()];
    const first = cluster.running.get(1);
    writers = new ListWriters(cluster, 3);
    const checkouts = { old: release, new: thisCheckout };
    const clients = await Clients.start(first, cluster.clients, checkouts, { signsIn: true });
    const callers = await Callers.start(first, cluster.clients, checkouts);
    const progress = () => Promise.all([writers.progress(), clients.progress(), callers.progress()]);
    await progress();
    await upgradeRecipes(first);

    const roll = async (checkout, holdUpgrades, afterEachNode) => {
      cluster.options = { walletCode, holdUpgrades };
      for (const nodeId of NODES) {
        // Node 1 gets the checkpoints of the other build.
        await (nodeId === 1 ? replace : restart)(cluster, nodeId, checkout, progress);
        await afterEachNode?.(nodeId);
        cluster.expectNoFaults();
        await callers.expectAlike(nodes());
      }
      await writers.expectAcknowledged();
      await clients.expectAlike(nodes());
    };

    await roll(thisCheckout, true, async (nodeId) => {
      if (nodeId === 1) await expectClocksKnown(cluster);
      if (nodeId === 2) await upgradeWallets(cluster);
    });
    for (const nodeId of NODES) await untilRules(cluster, nodeId, { to: 2, waitsFor: [], isHeld: true });

    await roll(release, false);

    await roll(thisCheckout, false, async (nodeId) => {
      const waitsFor = NODES.filter((each) => each > nodeId);
      if (waitsFor.length > 0) await untilRules(cluster, nodeId, { to: 2, waitsFor, isHeld: false });
    });
    for (const nodeId of NODES) await untilRules(cluster, nodeId, undefined);
    await progress();
    await expectProbes(cluster.running.get(1));

    await writers.finish();
    await Promise.all([clients.finish(nodes(), mailbox), callers.finish(nodes())]);
    cluster.expectNoFaults();
  },
  900_000,
);
