/** Writes and checks the archives of a map with counters and dates. */

import { equal, ok } from 'node:assert/strict';
import { alone, gaios, Service } from './processes.ts';

const FAR_MS = Date.UTC(2200, 0, 1);
const BRIEF_MS = 10_000;
const ROUNDS = ['in the checkpoint', 'in the log'];

export const startMap = (checkout: string, options: object): Promise<Service> =>
  Service.start(checkout, { timeoutMs: 60_000, ...options }, 'map.mjs');

/** The logins are alive when the node closes, and have expired by the time anybody opens the archive. */
export const writeDatedMap = async (checkout: string, dataDir: string, isBackup = false) => {
  const service = await startMap(checkout, alone(dataDir));
  const map = (...call: unknown[]) => service.call('map', ...call);
  for (const round of ROUNDS) {
    await map('increment', 'count', { by: 2, expiresAt: FAR_MS });
    await map('increment', 'lease', { ttlMs: 3_600_000 });
    await map('set', `renewed ${round}`, 'old', { expiresAt: Date.now() + BRIEF_MS });
    await map('setExpiry', `renewed ${round}`, { expiresAt: FAR_MS });
    await map('set', `renewed ${round}`, 'new', { keepExpiry: true });
    await map('set', `login ${round}`, 'ann', { expiresAt: Date.now() + BRIEF_MS });
    if (isBackup || round === ROUNDS[0]) for (const groupIdx of [0, 1]) await service.checkpoint(groupIdx);
  }
  equal((await map('range', 'login')).entries.length, 2);
  await service.close();
  return { kind: 'datedMap', isBackup };
};

export const writeDatedMapBackup = async (checkout: string, folder: string) => {
  const written = await writeDatedMap(checkout, `${folder}-source`, true);
  await gaios(checkout, 'checkpoint', 'export', `${folder}-source`, '--to', folder);
  return written;
};

export const expectDatedMap = async (service: Service): Promise<void> => {
  const { entries } = await service.call('map', 'range', '');
  equal(
    entries.map(({ key, value, expiresAt }) => [key, value, expiresAt]).join('\n'),
    [
      ['count', 4, FAR_MS],
      ['lease', 2, undefined],
      ...ROUNDS.map((round) => [`renewed ${round}`, 'new', FAR_MS]),
    ].join('\n'),
  );
  ok((await service.call('map', 'getExpiry', 'lease')).ttlMs > 3_000_000);
  equal((await service.call('map', 'increment', 'count')).count, 5);
  equal(JSON.stringify(service.faults), '[]');
};
