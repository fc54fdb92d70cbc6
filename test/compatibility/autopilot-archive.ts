/** What the directory keeps for a cluster that manages itself: forgotten disks, in a checkpoint and in its log, and a pause. */

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../support/ports.ts';
import { SECRET } from './ledgers-service.ts';
import { EAGER_CLEANING, gaios, Service, until } from './processes.ts';

/** Node 1 is the only voter. All nodes get other ports than they had. */
const prepare = async (checkout: string, folder: string, replaceAfterMs: number) => {
  const port = await freePorts(4);
  const addressOf = (at: number): string => `127.0.0.1:${port + at}`;
  const start = (at: number): Promise<Service> =>
    Service.start(checkout, {
      discover: [addressOf(1)],
      address: addressOf(at),
      replicas: 1,
      dataDir: join(folder, `node-${at}`),
      secret: SECRET,
      timeoutMs: 30_000,
      tuning: { ...EAGER_CLEANING, silentAfterMs: 2_000, replaceAfterMs },
      ...(at === 1 && { adminAddress: addressOf(0) }),
    });
  const secretFile = `${folder}-secret`;
  writeFileSync(secretFile, SECRET, { mode: 0o600 });
  const order = (command: string) =>
    gaios(checkout, 'autopilot', command, '--admin', addressOf(0), '--secret-file', secretFile);
  return { start, order };
};

export const writeAutopilot = async (checkout: string, folder: string) => {
  const { start, order } = await prepare(checkout, folder, 10_000);
  const first = await start(1);
  for (const at of [2, 3]) {
    await (await start(at)).close();
    await until('it is forgotten', async () => (await first.call('showMembership', 0)).members.length === 1);
    if (at === 2) await first.deleteLog(0, (await first.call('status')).groups[0].chosenUpTo);
  }
  await order('pause');
  await first.close();
  return { kind: 'autopilot' };
};

/** Returns the state of the autopilot, and whether each forgotten node has joined with a new disk. A removed node would be refused. */
export const returnForgotten = async (checkout: string, folder: string) => {
  const { start, order } = await prepare(checkout, folder, 600_000);
  const first = await start(1);
  await first.call('readBarrier', 0);
  const { state } = (await first.call('status')).autopilot;
  await order('resume');
  const areNew = [];
  for (const at of [2, 3]) {
    const service = await start(at);
    areNew.push(readdirSync(join(folder, `node-${at}`)).some((name) => name.startsWith('set-aside')));
    await service.kill();
    rmSync(join(folder, `node-${at}`), { recursive: true });
  }
  return { state, areNew };
};
