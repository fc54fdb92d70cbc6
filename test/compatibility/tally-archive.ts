/** Writes and checks a log archive in which three nodes have compared the `stateHash` of `tally.mjs`. A single node records none. */

import { equal, rejects } from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { Service, thisCheckout, until } from './processes.ts';

const NODES = [1, 2, 3];
const COUNT = 5;

/** Returns a copy of the class that finds the packages of a checkout, and adds `step` for each operation. */
const moduleIn = (folder: string, checkout: string, step = 1): string => {
  const source = readFileSync(new URL('tally.mjs', import.meta.url), 'utf8');
  mkdirSync(folder);
  symlinkSync(join(checkout, 'packages/cli/node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'tally.mjs'), source.replace('+= 1', `+= ${step}`));
  return join(folder, 'tally.mjs');
};

/** The operations come after the backup. A node then restarts, and its startup check has the states compared. */
export const writeTally = async (checkout: string, to: string) => {
  const classes = moduleIn(`${to}-source`, checkout);
  const port = await freePorts(NODES.length);
  const nodes = NODES.map((nodeId) => ({ nodeId, address: `127.0.0.1:${port + nodeId - 1}` }));
  const options = { nodes, classes, secret: SECRET, timeoutMs: 60_000, backups: { to, logEveryMs: 100 } };
  const start = (nodeId: number): Promise<Service> =>
    Service.start(checkout, { ...options, nodeId, dataDir: `${to}-node-${nodeId}` }, 'classes.mjs');
  const services = await Promise.all(NODES.map(start));
  const archived = async (): Promise<void> => {
    const nowMs = Date.now();
    await until('the log is archived', async () =>
      (await Promise.all(services.map((each) => each.call('status')))).some(
        ({ backups }) => backups.log?.restorable?.atMs > nowMs + 500,
      ),
    );
  };
  await archived();
  for (let count = 0; count < COUNT; count++) await services[0].call('propose', 0, Uint8Array.of(1), 1);
  const follower = (await services[0].call('status')).groups[0].leader % NODES.length;
  await services[follower].close();
  services[follower] = await start(NODES[follower]);
  await until(
    'the startup check has passed',
    async () => (await services[follower].call('readiness', { forRestart: true })).ready,
  );
  await archived();
  await Promise.all(services.map((each) => each.kill()));
  return { kind: 'tally', count: COUNT };
};

/** The replay of the class agrees with the recorded hashes, and that of an edited class does not. */
export const expectTally = async (
  to: string,
  { count }: { count: number },
  restore: (backup: string, ...flags: string[]) => Promise<object>,
): Promise<void> => {
  const [classes, edited] = [1, 2].map((step) => moduleIn(`${to}-${step}`, thisCheckout, step));
  await rejects(restore(to, '--module', edited), /the replay differs from the cluster/);
  const options = { ...(await restore(to, '--module', classes)), groupCount: 1, classes };
  const service = await Service.start(thisCheckout, options, 'classes.mjs');
  equal((await service.call('read', 0, 1, null)).result, count);
  equal(JSON.stringify(service.faults), '[]');
  await service.kill();
  for (const step of [1, 2]) rmSync(`${to}-${step}`, { recursive: true });
};
