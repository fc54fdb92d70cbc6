/** Writes the archives of `ledgers.mjs`. Each records all that can be seen of the machines, as its writer has seen it. */

import { writeFileSync } from 'node:fs';
import { freePorts } from '../support/ports.ts';
import { eventsOf, feedsOf, LEDGERS, MACHINES, memberOptions, MEMBERS } from './ledgers-service.ts';
import { SECRET, survey, TITLES, untilCounts, type Feeds, type Title } from './ledgers-service.ts';
import { alone, EAGER_CLEANING, gaios, Service, until } from './processes.ts';
import { sent } from './values.mjs';

/** Some 70 years. */
export const FAR_MS = 2 ** 41;
/** Enough to send each kind of value. */
const NUMBERS = [0, 1, 2, 3, 4, 5, 6, 7];

/** Every command of every machine, and timers that have fired beside timers that stay. Round 1 or 2. */
const writeRound = async (service: Service, round: number): Promise<void> => {
  const use = (title: Title, name: string, argument: unknown) =>
    service.call('use', MACHINES[title], name, argument);
  const name = `round ${round}`;
  for (const title of LEDGERS) {
    for (const number of NUMBERS) {
      const book = (id: string, more: object) =>
        use(title, 'book', { id: `${id} ${round}.${number}`, data: sent(number), ...more });
      await Promise.all([
        book('near', { inMs: number }),
        book('far', { inMs: FAR_MS }),
        book('no', { isRefused: true }),
      ]);
    }
    await use(title, 'cancel', `far ${round}.0`);
    await untilCounts(service, title, { timers: round * (NUMBERS.length - 1) });
  }

  const claim = async (ttlMs: number, number: number) =>
    (await use('locks', 'acquire', { name, ttlMs, value: sent(number) })).token;
  await use('locks', 'release', { name, token: await claim(FAR_MS, 0) });
  await claim(50, 1);
  await use('locks', 'renew', { name, token: await claim(FAR_MS, 2) });
  await claim(FAR_MS, 3);
  await untilCounts(service, 'locks', { timers: 2 * round });

  const queue = (command: string, more: object) => use('queues', command, { queue: name, ...more });
  const take = async (visibilityMs = FAR_MS) => ({
    receipt: (await queue('take', { visibilityMs })).receipt,
  });
  const ids = [];
  for (const number of NUMBERS) ids.push(await queue('add', { body: sent(number), attemptsMax: 1 }));
  await queue('finish', await take());
  await queue('putBack', await take());
  await queue('extend', { ...(await take()), visibilityMs: FAR_MS });
  for (let count = 0; count < 2; count++) await queue('fail', await take());
  await take(1);
  await queue('revive', { id: ids[3] });
  await queue('discard', { id: ids[4] });
  for (const delayMs of [1, FAR_MS]) await queue('add', { body: delayMs, delayMs });
  await untilCounts(service, 'queues', { timers: 2 * round });

  for (const number of NUMBERS) await use('map', 'set', { key: `${name}/${number}`, value: sent(number) });
  await use('map', 'set', { key: `${name}/0`, value: 'refused', ifVersion: 0 });
  await use('map', 'delete', { key: `${name}/1` });
  for (const ttlMs of [1, FAR_MS])
    await use('map', 'set', { key: `${name}/${ttlMs} ms`, value: ttlMs, ttlMs });
  await untilCounts(service, 'map', { timers: round });
};

const seenBy = async (service: Service, feeds: Feeds) => ({
  feeds,
  events: Object.fromEntries(
    await Promise.all(TITLES.map(async (title) => [title, await eventsOf(service, feeds[title])])),
  ),
  survey: await survey(service),
});

/** The effects of the first round are performed. Those of the second, which another process writes, stay in the outbox. */
const writeRounds = async (checkout: string, dataDir: string, checkpoints: boolean, more = {}) => {
  // With `holdUpgrades`, the releases from 0.3.0 to 0.11.0 begin the recipes at version 1, as 0.2.0 does.
  const old = { hasLedgers: true, holdUpgrades: true };
  const options = { ...alone(dataDir), ...old, checkpoints, tuning: EAGER_CLEANING, ...more };
  const first = await Service.start(checkout, options);
  const feeds = await feedsOf(first);
  await first.call('perform', `${dataDir}-mailbox`);
  await writeRound(first, 1);
  for (const title of LEDGERS) await untilCounts(first, title, { effects: 0 });
  if (checkpoints) for (const groupIdx of [0, 1]) await first.deleteLog(groupIdx, 10);
  await first.close();
  const service = await Service.start(checkout, options);
  await writeRound(service, 2);
  return { service, seen: await seenBy(service, feeds) };
};

/** With `checkpoints`, the first round is in a checkpoint. Without, the log has everything. */
export const writeLedgers = async (checkout: string, dataDir: string, checkpoints: boolean) => {
  const { service, seen } = await writeRounds(checkout, dataDir, checkpoints);
  await service.kill();
  return { kind: 'ledgers', killed: true, checkpoints, ...seen };
};

export const credentials = (folder: string, admins: readonly string[]): string[] => {
  writeFileSync(`${folder}-secret`, SECRET, { mode: 0o600 });
  return ['--admin', admins.join(','), '--secret-file', `${folder}-secret`];
};

/** A backup that `gaios backup` fetches from a running node. */
export const writeLedgersBackup = async (checkout: string, folder: string) => {
  const adminAddress = `127.0.0.1:${await freePorts(1)}`;
  const { service, seen } = await writeRounds(checkout, `${folder}-source`, true, {
    adminAddress,
    secret: SECRET,
  });
  await gaios(checkout, 'backup', '--to', folder, ...credentials(folder, [adminAddress]));
  await service.kill();
  return { kind: 'ledgersBackup', survey: seen.survey };
};

/** The folders of three nodes. One has left group 1, and has returned with the same disk. */
export const writeReadmitted = async (checkout: string, folder: string) => {
  const port = await freePorts(MEMBERS.length);
  const admins = MEMBERS.map((_, index) => `127.0.0.1:${port + index}`);
  const options = await memberOptions(folder);
  const services = await Promise.all(
    options.map((each, index) => Service.start(checkout, { ...each, adminAddress: admins[index] })),
  );
  const [first] = services as [Service];
  const isReady = async (service: Service) => (await service.call('readiness', { forRestart: true })).ready;
  const settle = () =>
    until('all nodes are ready', async () => (await Promise.all(services.map(isReady))).every(Boolean));
  const rebalance = (replicas: number) =>
    gaios(checkout, 'rebalance', '--replicas', String(replicas), ...credentials(folder, admins));
  await settle();
  const feeds = await feedsOf(first);
  await writeRound(first, 1);
  const disks: { nodeId: number; storageId: string }[] = (await first.call('showMembership', 1)).members;

  await rebalance(2);
  const shown = await Promise.any(services.map((service) => service.call('showMembership', 1)));
  const returned = disks.find(({ storageId }) => shown.formerDisks.includes(storageId))?.nodeId;
  if (returned === undefined) throw new Error('no disk has left group 1');
  await rebalance(3);
  await settle();

  const service = services[returned - 1];
  await writeRound(service, 2);
  const seen = await seenBy(service, feeds);
  const memberships = await Promise.all([0, 1].map((groupIdx) => service.call('showMembership', groupIdx)));
  await Promise.all(services.map((each) => each.kill()));
  return { kind: 'readmitted', killed: true, returned, disks, memberships, ...seen };
};
