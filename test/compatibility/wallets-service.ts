/** What the tests of `wallets.mjs` share. */

import { freePorts } from '../support/ports.ts';
import { MACHINES, SECRET, type Where } from './ledgers-service.ts';
import { alone, EAGER_CLEANING, Service, until } from './processes.ts';

export const [IN_MEMORY, IN_SQLITE] = [5, 6];
export const WALLETS: Where[] = [IN_MEMORY, IN_SQLITE].flatMap((smId) =>
  [0, 1].map((groupIdx) => ({ groupIdx, smId })),
);
export const RECIPES: Where[] = [MACHINES.locks, MACHINES.queues, MACHINES.map];

/** What the command `probe` can do, by smId. */
export const PROBES: Record<number, string[]> = {
  [IN_MEMORY]: ['typeOfMap', 'freeze', 'farIndex', 'reorder'],
  [IN_SQLITE]: ['bindInteger', 'breakDeferredKey'],
};

export const titleOf = ({ groupIdx, smId }: Where): string => `machine ${smId} in group ${groupIdx}`;

/** A node without peers. It holds upgrades, so that its machines stay as they were stored. */
export const startWallets = async (checkout: string, dataDir: string, more: object = {}) => {
  const port = await freePorts(2);
  const adminAddress = `127.0.0.1:${port}`;
  const service = await Service.start(checkout, {
    ...alone(dataDir),
    adminAddress,
    clients: { address: `127.0.0.1:${port + 1}` },
    secret: SECRET,
    timeoutMs: 60_000,
    tuning: EAGER_CLEANING,
    holdUpgrades: true,
    hasLedgers: true,
    walletCode: { version: 2, hasNote: true },
    ...more,
  });
  return Object.assign(service, { adminAddress });
};

/** The status of each of these machines, after all that was committed before the call. */
export const statusesOf = async (service: Service, machines: readonly Where[]) => {
  for (const groupIdx of [0, 1]) await service.call('readBarrier', groupIdx);
  const { groups } = await service.call('status');
  return machines.map(({ groupIdx, smId }) =>
    groups
      .find((group: Where) => group.groupIdx === groupIdx)
      .machines.find((machine: Where) => machine.smId === smId),
  );
};

export const untilHold = (service: Service, machines: readonly Where[], counts: object): Promise<void> =>
  until(`${machines.map(titleOf).join(', ')} hold ${JSON.stringify(counts)}`, async () =>
    (await statusesOf(service, machines)).every((status) =>
      Object.entries(counts).every(([name, count]) => status[name] === count),
    ),
  );

/** The values that the log still has. */
export const entriesIn = async (service: Service): Promise<(Where & { value: Buffer })[]> => {
  const entries = [];
  for (const { groupIdx, minChosen, chosenUpTo } of (await service.call('status')).groups) {
    if (minChosen > chosenUpTo) continue;
    for (const { values } of await service.call('readLog', groupIdx, minChosen, chosenUpTo))
      for (const { smId, value } of values) entries.push({ groupIdx, smId, value: Buffer.from(value) });
  }
  return entries;
};

/** The kinds of the entries of this format that the log still has (docs/internals/machines.md, "Entries"). */
export const kindsInLog = async (service: Service, format = 2): Promise<number[]> => {
  const kinds = (await entriesIn(service)).flatMap(({ value }) =>
    value.toString('hex', 0, 3) === 'ff474d' && value[3] === format ? value[4] : [],
  );
  return [...new Set(kinds)].toSorted((a, b) => a - b);
};

/** The counts and views of the wallets and recipes. It leaves out the queue `yearly`, which changes as time passes. */
export const survey = async (service: Service): Promise<Record<string, unknown>> => {
  const found: Record<string, unknown> = {};
  const show = async (where: Where, view: string, ...argument: object[]) => {
    const title = `${titleOf(where)}: ${view} ${JSON.stringify(argument)}`;
    found[title] = await service.call('show', where, view, ...argument);
  };
  const machines = [...WALLETS, ...RECIPES];
  for (const [index, status] of (await statusesOf(service, machines)).entries()) {
    const { version, timers, effects, messages, deadLetters } = status;
    found[titleOf(machines[index])] = { version, timers, effects, messages, deadLetters };
  }
  for (const where of WALLETS) {
    for (const view of ['rows', 'afterMigration']) await show(where, view);
    found[`${titleOf(where)}: dead letters`] = JSON.stringify(
      await service.call('administer', where, 'deadLetters'),
    );
  }
  for (const name of ['old', 'round 1', 'round 2']) {
    for (const view of ['holder', 'waiters']) await show(MACHINES.locks, view, { name });
    for (const status of ['delayed', 'ready', 'taken', 'dead'])
      await show(MACHINES.queues, 'jobs', { queue: name, status });
  }
  await show(MACHINES.locks, 'usage');
  await show(MACHINES.map, 'range', { prefix: '' });
  await show(MACHINES.map, 'usage');
  return found;
};
