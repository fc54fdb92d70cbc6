/**
 * Rolling deployments of classes under load, as docs/typed/changing-machines.md describes them. The one that succeeds restarts
 * processes of `gaios serve`, and needs a build. Those that are refused run on virtual time.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TestCluster } from '@gaios/testkit/cluster';
import { expect, test } from '@jest/globals';
import { connect } from '../../packages/typed/client/src/index.ts';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { until } from '../compatibility/processes.ts';
import { poll } from '../support/poll.ts';
import { freePort } from '../support/ports.ts';

const IDS = [1, 2, 3];
const address = async () => `127.0.0.1:${await freePort()}`;
const fileOf = (module) => fileURLToPath(new URL(`../harness/modules/wallet/${module}.mjs`, import.meta.url));

/** Each call has added its cent once, and from one call on the fee as well. Returns the last total. */
const expectEachPaidOnce = (answers) => {
  const totals = answers.toSorted((a, b) => a - b);
  const before = totals.findIndex((total, index) => total !== index + 1);
  expect(before).toBeGreaterThan(0);
  expect(totals).toEqual(totals.map((_, index) => index + 1 + 30 * Math.max(0, index + 1 - before)));
  return totals.at(-1);
};

test('a change with a version fails no call', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-deployment-'));
  const places = {};
  for (const id of IDS)
    places[id] = { peer: await address(), admin: await address(), clients: await address() };
  const servers = {};
  const serve = (id, module) => {
    servers[id] = new ServerProcess([...GAIOS, 'serve', fileOf(module)], {
      GAIOS_NODE_ID: `${id}`,
      GAIOS_NODES: IDS.map((each) => `${each}=${places[each].peer}`).join(),
      GAIOS_DATA_DIR: join(folder, `${id}`),
      GAIOS_ADMIN_ADDRESS: places[id].admin,
      GAIOS_CLIENTS_ADDRESS: places[id].clients,
      GAIOS_CLIENTS_ALLOW_ANONYMOUS: 'true',
    });
  };
  const get = (id, path) => fetch(`http://${places[id].admin}${path}`).catch(() => undefined);
  const groupOn = async (id) => (await (await get(id, '/status'))?.json())?.groups[0];
  const answers = (id, path) =>
    until(`${path} of node ${id}`, async () => (await get(id, path))?.status === 200);
  const restart = async (id, module) => {
    expect(await servers[id].signal('SIGTERM')).toBe(0);
    serve(id, module);
  };

  let client;
  const load = { isOver: false, totals: [] };
  const goesOn = async () => {
    const { length } = load.totals;
    await until('calls succeed', () => load.totals.length > length + 200);
  };
  try {
    for (const id of IDS) serve(id, 'v1');
    for (const id of IDS) await answers(id, '/ready');
    client = await connect(
      IDS.map((id) => places[id].clients),
      { timeoutMs: 60_000 },
    );
    const callers = Promise.all(
      Array.from({ length: 8 }, async () => {
        while (!load.isOver) load.totals.push(await client.machine(1).pay(1));
      }),
    );
    const deploy = async () => {
      await goesOn();
      for (const id of IDS) {
        await answers(id, '/ready?forRestart=1');
        await restart(id, 'v2');
        await answers(id, '/ready');
      }
      for (const id of IDS)
        await until('version 2', async () => (await groupOn(id)).machines[0].version === 2);
      await goesOn();
    };
    await Promise.all([callers, deploy().finally(() => (load.isOver = true))]);

    const total = expectEachPaidOnce(load.totals);
    for (const id of IDS) {
      const response = await fetch(`http://${places[id].clients}/machines/1/paid`);
      expect(await response.json()).toEqual({ result: total });
    }
  } finally {
    await client?.close();
    await ServerProcess.killAll();
    rmSync(folder, { recursive: true, force: true });
  }
}, 300_000);

test('a change without a version stops at the first node, which serves again with the old code', async () => {
  const codeOf = async (module) => {
    const { Wallet } = await import(fileOf(module));
    return { stateMachines: () => [new Wallet()], development: false };
  };
  const cluster = new TestCluster({ clients: {} });
  const groupOn = (id) => cluster.node(id).status().groups[0];
  const serve = async (id, module) => {
    if (cluster.isRunning(id)) await cluster.stop(id);
    await cluster.complete(cluster.boot(id, await codeOf(module)));
  };
  const load = { isOver: false, totals: [] };
  const goesOn = async () => {
    const { length } = load.totals;
    await cluster.until('calls succeed', () => load.totals.length > length + 200);
  };
  try {
    for (const id of IDS) await serve(id, 'v1');
    const client = await cluster.connect({ timeoutMs: 60_000 });
    const callers = Promise.all(
      Array.from({ length: 8 }, async () => {
        while (!load.isOver) {
          load.totals.push(await client.machine(1).pay(1));
          await new Promise((resolve) => void cluster.clock.setTimer(50, resolve));
        }
      }),
    );
    for (const [module, reason] of [
      ['new-shape', /changed without a new version: it adds state.totals/],
      ['new-fee', /version/],
    ]) {
      await goesOn();
      await serve(1, module);
      await poll(cluster, 'node 1 refuses', () => groupOn(1).state === 'stalled');
      expect(groupOn(1).reason).toMatch(reason);
      await goesOn();
      expect(cluster.node(1).readiness().ready).toBe(false);
      await serve(1, 'v1');
      await poll(cluster, 'node 1 is ready', () => cluster.node(1).readiness().ready);
    }
    for (const id of IDS) {
      await poll(cluster, 'a node may restart', () => cluster.node(id).readiness({ forRestart: true }).ready);
      await serve(id, 'v2');
      await poll(cluster, 'it is ready', () => cluster.node(id).readiness().ready);
    }
    await poll(cluster, 'version 2', () => IDS.every((id) => groupOn(id).machines[0].version === 2));
    await goesOn();
    load.isOver = true;
    await cluster.complete(callers);
    const total = expectEachPaidOnce(load.totals);
    for (const node of cluster.nodes) expect(await cluster.complete(node.machine(1).paid())).toBe(total);
    await cluster.complete(client.close());
  } finally {
    await cluster.close();
  }
});
