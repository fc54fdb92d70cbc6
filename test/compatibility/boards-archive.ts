/** Writes and checks a folder of `boards.mjs`: a snapshot of a `KeyedStateMachine`, and its values and a moved slot in the log. */

// The strict functions compare prototypes, which differ under Jest.
import { deepEqual, equal } from 'node:assert';
import { cpSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { slotOfKey } from '../../packages/node/src/engine.ts';
import { alone, EAGER_CLEANING, Service, thisCheckout } from './processes.ts';

const KEYS = ['ann', 'bob', 'cat', 'dan', 'zażółć 🐢'];

/** Runs a copy of the class that finds the packages of the checkout. */
const withService = async <T>(
  checkout: string,
  dataDir: string,
  use: (service: Service) => Promise<T>,
): Promise<T> => {
  const folder = `${dataDir}-source`;
  const classes = join(folder, 'boards.mjs');
  mkdirSync(folder);
  symlinkSync(join(checkout, 'packages/cli/node_modules'), join(folder, 'node_modules'));
  cpSync(new URL('boards.mjs', import.meta.url), classes);
  const options = { ...alone(dataDir), groupCount: 2, classes, timeoutMs: 60_000, tuning: EAGER_CLEANING };
  const service = await Service.start(checkout, options, 'classes.mjs');
  const result = await use(service);
  equal(JSON.stringify(service.faults), '[]');
  await service.kill();
  rmSync(folder, { recursive: true });
  return result;
};

const stateOf = (service: Service): Promise<string[][]> =>
  Promise.all(KEYS.map((key) => service.call('keyed', 1, key, 'read', { type: 'notes' })));

export const writeBoards = (checkout: string, dataDir: string) =>
  withService(checkout, dataDir, async (service) => {
    const write = async (name: string, note: unknown): Promise<void> => {
      for (const key of KEYS) await service.call('keyed', 1, key, 'propose', { type: 'note', name, note });
    };
    await write('in the snapshot', new Date(1e12));
    for (const groupIdx of [0, 1]) await service.checkpoint(groupIdx);
    await write('before the move', 2n ** 70n);
    const slot = slotOfKey('ann', 2);
    await service.call('moveSlot', 1, slot, (slot + 1) % 2);
    await write('after the move', 'text');
    await service.call('keyed', 1, 'bob', 'propose', { type: 'delete' });
    return { kind: 'boards', killed: true, state: await stateOf(service) };
  });

export const expectBoards = (dataDir: string, { state }: { state: string[][] }): Promise<void> =>
  withService(thisCheckout, dataDir, async (service) => {
    deepEqual(await stateOf(service), state);
    equal(await service.call('keyed', 1, 'ann', 'propose', { type: 'note', name: 'new', note: 1 }), 4);
  });
