/** Rolling deployments of `gaios serve` under load, as docs/changing-machines.md describes them. Needs a build. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { connect } from '../../packages/client/src/index.ts';
import { GAIOS, ServerProcess } from '../../packages/cli/test/server-process.ts';
import { until } from '../compatibility/processes.ts';
import { freePort } from '../support/ports.ts';

const IDS = [1, 2, 3];
const address = async () => `127.0.0.1:${await freePort()}`;

test('a change without a version stops at the first node, and one with a version fails no call', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gaios-deployment-'));
  const places = {};
  for (const id of IDS)
    places[id] = { peer: await address(), admin: await address(), clients: await address() };
  const servers = {};
  const serve = (id, module) => {
    const file = fileURLToPath(
      new URL(`../../packages/cli/test/modules/wallet/${module}.mjs`, import.meta.url),
    );
    servers[id] = new ServerProcess([...GAIOS, 'serve', file], {
      GAIOS_NODE_ID: `${id}`,
      GAIOS_NODES: IDS.map((each) => `${each}=${places[each].peer}`).join(),
      GAIOS_DATA_DIR: join(folder, `${id}`),
      GAIOS_ADMIN_ADDRESS: places[id].admin,
      GAIOS_CLIENTS_ADDRESS: places[id].clients,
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
      for (const [module, reason] of [
        ['new-shape', /changed without a new version: it adds state.totals/],
        ['new-fee', /version/],
      ]) {
        await goesOn();
        await restart(1, module);
        await until('node 1 refuses', async () => (await groupOn(1))?.state === 'stalled');
        expect((await groupOn(1)).reason).toMatch(reason);
        await goesOn();
        expect((await get(1, '/ready')).status).toBe(503);
        await restart(1, 'v1');
        await answers(1, '/ready');
      }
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

    // Each call has added its cent once, and from one call on the fee as well.
    const totals = load.totals.toSorted((a, b) => a - b);
    const before = totals.findIndex((total, index) => total !== index + 1);
    expect(before).toBeGreaterThan(0);
    expect(totals).toEqual(totals.map((_, index) => index + 1 + 30 * Math.max(0, index + 1 - before)));
    for (const id of IDS) {
      const response = await fetch(`http://${places[id].clients}/machines/1/paid`);
      expect(await response.json()).toEqual({ result: totals.at(-1) });
    }
  } finally {
    await client?.close();
    await ServerProcess.killAll();
    rmSync(folder, { recursive: true, force: true });
  }
}, 300_000);
