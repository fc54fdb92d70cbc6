/** `gaios serve --discover` as real processes, and what operators see and do in a cluster that manages itself. */

import { join } from 'node:path';
import { rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { advised } from '../../../../test/advice/list.ts';
import { freePort } from '../../../../test/support/ports.ts';
import { SECRET } from '@gaios/test-harness/live-nodes';
import { GAIOS, ServerProcess } from '@gaios/test-harness/server-process';
import { gaios } from '@gaios/test-harness/command';
import { directory } from '@gaios/test-harness/temporary-folder';

jest.setTimeout(180_000);

let peers, admins;
const secretFile = () => join(directory, 'secret');

beforeEach(async () => {
  const addresses = await Promise.all(Array.from({ length: 8 }, async () => `127.0.0.1:${await freePort()}`));
  [peers, admins] = [addresses.slice(0, 4), addresses.slice(4)];
  writeFileSync(secretFile(), SECRET);
});
afterEach(() => ServerProcess.killAll());

/** The first three nodes do not know of the fourth, which would keep them from bootstrapping the cluster. */
const serve = (at, env = {}) =>
  new ServerProcess([...GAIOS, 'serve'], {
    GAIOS_DISCOVER: peers.slice(0, 3).join(),
    GAIOS_ADDRESS: peers[at],
    GAIOS_ADMIN_ADDRESS: admins[at],
    GAIOS_DATA_DIR: join(directory, `node-${at}`),
    GAIOS_SECRET_FILE: secretFile(),
    GAIOS_SYNCHRONOUS: 'off',
    GAIOS_TUNING_SILENT_AFTER_MS: '2s',
    ...env,
  });

const run = (args, nodes) =>
  gaios(args, {
    env: { GAIOS_ADMIN: nodes.map((at) => admins[at]).join(), GAIOS_SECRET_FILE: secretFile() },
  });
const get = (at, path) => fetch(`http://${admins[at]}${path}`);
const textAt = async (at, path) => (await get(at, path)).text();
const idAt = async (at) => JSON.parse(await textAt(at, '/status')).nodeId;

/** Repeats a check until it passes. */
const soon = async (check) => {
  for (let tries = 0; tries < 150; tries++, await sleep(200)) {
    try {
      return await check();
    } catch {}
  }
  return check();
};

test('a node that waits for its cluster is alive, says why, and stops at a signal', async () => {
  const server = serve(0);
  await soon(async () => expect(await textAt(0, '/ready')).toContain(peers[1]));
  expect([(await get(0, '/live')).status, (await get(0, '/ready?forTraffic=1')).status]).toEqual([200, 503]);
  expect(await run(['status'], [0])).toMatchObject({
    code: 1,
    err: expect.stringContaining('has not joined'),
  });
  expect(await server.signal('SIGINT')).toBe(0);
  expect(server.out).not.toContain('"error"');
});

test('an operator watches, pauses and resumes a cluster in which nodes come and go', async () => {
  const env = { GAIOS_TUNING_REPLACE_AFTER_MS: '20s' };
  const servers = [0, 1, 2].map((at) => serve(at, env));
  for (const server of servers) await server.prints('node runs');
  const ids = await Promise.all([0, 1, 2].map(idAt));
  expect(servers[1].out).toContain(`"self":${ids[1]},"msg":"node runs"`);

  for (const args of [
    ['drain', ids[2]],
    ['rebalance', '--replicas', 3],
    ['member', 'demote', ids[2]],
  ])
    expect(await run(args, [0, 1, 2])).toMatchObject({
      code: 1,
      err: expect.stringContaining('gaios autopilot pause'),
    });
  expect((await run(['rebalance', '--replicas', 3, '--plan'], [0, 1, 2])).code).toBe(0);
  const unproved = await fetch(`http://${admins[0]}/autopilot`, {
    method: 'POST',
    body: '{"isPaused":true}',
  });
  expect(unproved.status).toBe(401);
  expect((await run(['autopilot', 'pause'], [0])).code).toBe(0);
  expect((await run(['rebalance', '--replicas', 3], [0, 1, 2])).code).toBe(0);
  expect(await textAt(0, '/metrics')).toContain('gaios_autopilot_state{state="paused"} 1');

  const fourth = serve(3, env);
  await soon(async () => expect(await textAt(3, '/ready')).toContain('the autopilot is paused'));
  const resume = advised('autopilot paused', (await run(['status'], [0, 1, 2])).out);
  expect((await run(resume, [0, 1, 2])).code).toBe(0);
  await fourth.prints('node runs');

  // A node that stops hands over its vote, and is no fault afterwards.
  expect(await servers[0].signal('SIGTERM')).toBe(0);
  await soon(async () => expect((await run(['status', '--check'], [1, 2, 3])).code).toBe(0));
  await soon(async () => expect(await textAt(1, '/console/overview')).toContain('"level":"healthy"'));
  const overview = JSON.parse(await textAt(1, '/console/overview'));
  expect(overview.nodes).toHaveLength(3);
  expect(overview.autopilot.join()).toContain(`node ${ids[0]}. That needs no action`);
  const metrics = () => Promise.all([1, 2, 3].map((at) => textAt(at, '/metrics'))).then(String);
  expect(await metrics()).not.toMatch(/^(gaios_peer_up\S* 0|gaios_groups_under_replicated [^0])/m);
  expect(await run(['rebalance', '--replicas', 3, '--plan', '--json'], [1, 2, 3])).toMatchObject({
    code: 0,
    out: expect.stringContaining('"moves":[]'),
  });
  expect((await run(['member', 'remove', ids[0]], [1, 2, 3])).code).toBe(0);
  const removed = serve(0, env);
  expect(await removed.ended).toBe(1);
  await soon(async () =>
    expect((await run(advised('removed by an operator', removed.err), [1, 2, 3])).code).toBe(0),
  );

  // Nobody can take the vote of a node that hangs, until another one starts.
  void servers[2].signal('SIGSTOP');
  const others = () => Promise.all([1, 3].map((at) => textAt(at, '/metrics'))).then(String);
  await soon(async () => expect(await others()).toContain('gaios_groups_under_replicated 1'));
  await soon(async () => expect((await run(['status'], [1, 3])).out).toContain('Start another node'));
  rmSync(join(directory, 'node-0'), { recursive: true });
  await serve(0, env).prints('node runs');

  // It ends when it learns that it was forgotten, and joins anew at its next start.
  const members = async () => JSON.parse(await textAt(1, '/status')).groups[0].members;
  await soon(async () => expect(await members()).toHaveLength(3));
  expect(await servers[2].signal('SIGCONT')).toBe(1);
  expect(servers[2].err).toContain('Restart this node');
  await serve(2, env).prints('node runs');
});
