/** Writes the archive of `machines.mjs`: one round before a checkpoint and one behind it, each by a process that is killed. */

import { LOCKS, MAP, QUEUES, REMINDERS, startMachines, untilHolds } from './machines-service.ts';
import { alone, EAGER_CLEANING, type Service } from './processes.ts';

/** Some 70 years. */
const FAR_MS = 2 ** 41;
/** Longer than the writer runs, and over when the archive is opened. */
const BRIEF_MS = 30_000;

/** The last `plan` in the log. While its session lives, a copy of these bytes gets the first reply. */
const lastCommand = async (service: Service, smId: number, from: number): Promise<string> => {
  const log = await service.call('readLog', 0, from, (await service.call('status')).groups[0].chosenUpTo);
  const values: { smId: number; value: Uint8Array }[] = log.flatMap((each: { values: [] }) => each.values);
  const commands = values.filter((each) => each.smId === smId && Buffer.from(each.value).includes('plan'));
  return Buffer.from(commands.at(-1)!.value).toString('base64');
};

/** Two reminders fire, and one is far away. The second round fills the outbox, so that a third one is overdue. */
const writeReminders = async (service: Service, smId: number, round: number) => {
  const ask = (name: string, argument: unknown) => service.call('ask', smId, name, argument);
  await ask('limit', { sessionTtlMs: FAR_MS, effectsMax: 4 });
  const from = await service.call('getMinChosenInstanceId', 0);
  await ask('plan', { first: 100 + round, count: 1, inMs: FAR_MS });
  const result = await ask('plan', { first: 2 * round, count: 2 + round });
  await untilHolds(service, smId, { effects: 2 * round + 2 });
  return { value: await lastCommand(service, smId, from), result };
};

/** Each recipe gets something that lasts, and something that a timer ends. */
const writeRecipes = async (service: Service, name: string) => {
  const claim = async (ttlMs: number, value: string) =>
    String((await service.call('ask', LOCKS, 'acquire', { name, ttlMs, value })).token);
  const tokens = [await claim(BRIEF_MS, 'holder'), await claim(FAR_MS, 'waiter')];

  const queue = (command: string, more: object) =>
    service.call('ask', QUEUES, command, { queue: name, ...more });
  await queue('add', { body: 'dead', attemptsMax: 1 });
  await queue('fail', { receipt: (await queue('take', { visibilityMs: FAR_MS })).receipt });
  for (const body of ['taken', 'ready']) await queue('add', { body });
  await queue('add', { body: 'delayed', delayMs: BRIEF_MS });
  const { receipt } = await queue('take', { visibilityMs: FAR_MS });

  const version = await service.call('ask', MAP, 'set', { key: `${name}/kept`, value: ['zażółć 🐢', -0.5] });
  await service.call('ask', MAP, 'set', { key: `${name}/brief`, value: 1, ttlMs: BRIEF_MS });
  return { name, tokens, receipt, version };
};

export const writeMachines = async (checkout: string, dataDir: string) => {
  const rounds = [];
  const cursors: Record<number, string> = {};
  const fired: Record<number, unknown> = {};
  const holds: Record<number, unknown> = {};
  for (const [round, name] of ['before', 'after'].entries()) {
    const service = await startMachines(checkout, { ...alone(dataDir), tuning: EAGER_CLEANING });
    cursors[MAP] ??= (await service.call('ask', MAP, 'range', { prefix: '' })).cursor;
    const repeats: Record<number, unknown> = {};
    for (const smId of REMINDERS) {
      cursors[smId] ??= await service.call('ask', smId, 'cursor');
      repeats[smId] = await writeReminders(service, smId, round);
      fired[smId] = await service.call('ask', smId, 'fired');
      const { sessions, timers, events, effects } = await service.call('holds', smId);
      holds[smId] = { sessions, timers, events, effects };
    }
    rounds.push({ repeats, recipes: await writeRecipes(service, name) });
    if (round === 0) await service.deleteLog(0, (await service.call('status')).groups[0].chosenUpTo - 1);
    else if ((await service.call('holds', MAP)).timers !== 2) throw new Error('the writer was too slow');
    await service.kill();
  }
  return { kind: 'machines', killed: true, rounds, cursors, fired, holds };
};
