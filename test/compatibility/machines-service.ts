/** What the tests of `machines.mjs` share. */

import { readFileSync } from 'node:fs';
import { Service, until } from './processes.ts';

/** The ids of the `Machine` and the `SqliteMachine`. */
export const REMINDERS = [1, 2];
export const [LOCKS, QUEUES, MAP] = [99_000_001, 99_000_002, 99_000_003];

export const startMachines = (checkout: string, options: object): Promise<Service> =>
  Service.start(checkout, { ...options, groupCount: 1, timeoutMs: 60_000 }, 'machines.mjs');

export const untilHolds = (service: Service, smId: number, counts: Record<string, number>): Promise<void> =>
  until(`machine ${smId} holds ${JSON.stringify(counts)}`, async () => {
    const holds = await service.call('holds', smId);
    return Object.entries(counts).every(([name, count]) => holds[name] === count);
  });

/** Each attempt at an effect of the machine. */
export const readMailbox = (file: string, smId: number): { number: number; id: string; atMs: number }[] =>
  readFileSync(file, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
    .filter((each) => each.smId === smId);

/** The different pairs of a reminder's number and an effect's id, in a fixed order. */
export const pairsOf = (effects: readonly { number: number; id: string }[]): string[] =>
  [...new Set(effects.map(({ number, id }) => `${number} ${id}`))].toSorted();
