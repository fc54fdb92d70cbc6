/** Writes the archives with the formats of 0.4.0: revision 2, releases, skips, a purge, shared entries and derived keys. */

import { equal } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FAR_MS } from './ledgers-archive.ts';
import { LEDGERS, MACHINES, upgradeRecipes, type Where } from './ledgers-service.ts';
import { gaios, until, type Service } from './processes.ts';
import { deposit, SAFES, surveySafes, writeEdition } from './safes-service.ts';
import { backUp, cursorsOf, eventsIn, useRecipes, useWallet, type Keyed } from './wallets-archive.ts';
import { entriesIn, kindsInLog, PROBES, RECIPES, startWallets, survey } from './wallets-service.ts';
import { untilHold, WALLETS } from './wallets-service.ts';

/** A call with an idempotency key, whose handle names no group. */
const putKeyed = async (service: Service, { smId, groupIdx }: Where, name: string, keyed: Keyed) => {
  const id = `${name} ${groupIdx}`;
  const call = ['as', 'ann', { smId }, 'put', deposit(id, groupIdx), { idempotencyKey: id }] as const;
  keyed.push({ call: [...call], answer: await service.call(...call) });
};

/** Three callers call at once, and the second calls `nest`. Commands share an entry only if their last run was quick. */
const callTogether = (service: Service, where: Where, levels: number): Promise<string[]> =>
  service.call('together', [
    ['ann', where, 'put', deposit('first', where.groupIdx)],
    ['bob', where, 'nest', levels],
    ['cy', where, 'put', deposit('third', where.groupIdx)],
  ]);

const lastEntryWith = async (service: Service, { groupIdx, smId }: Where, text: string): Promise<Buffer> =>
  (await entriesIn(service)).findLast(
    (each) => each.groupIdx === groupIdx && each.smId === smId && each.value.includes(text),
  )!.value;

const shareEntry = (service: Service, where: Where): Promise<void> =>
  until('three callers share an entry', async () => {
    await callTogether(service, where, 1);
    return (await lastEntryWith(service, where, 'third')).includes('first');
  });

/** Skips a later part of a shared entry, and refuses further calls of `nest`. */
const skip = (service: Service, where: Where, dataDir: string): Promise<void> =>
  until('a later part is skipped', async () => {
    await shareEntry(service, where);
    const answers = callTogether(service, where, -1);
    await until(
      'the handler is given up',
      async () => (await service.call('status')).groups[where.groupIdx].givenUp?.length > 0,
    );
    await service.call('administer', where, 'skip', { refuse: true });
    equal((await answers)[1], 'COMMAND_FAILED');
    const { skips } = JSON.parse(readFileSync(join(dataDir, 'skips.json'), 'utf8')).ledger;
    if (skips.at(-1).handler > 0) return true;
    await service.call('administer', where, 'allow');
    return false;
  });

/** The entry of a subject's last command, whose reply its session still has. */
const useSession = async (service: Service, where: Where) => {
  const [name] = PROBES[where.smId];
  await service.call('as', 'cy', where, 'probe', name);
  return { where, entry: (await lastEntryWith(service, where, name)).toString('base64') };
};

/** The wallets and recipes begin under revision 1, and reach revision 2. Then all of round 1 runs beside release 1. */
const writeFirstRound = async (checkout: string, dataDir: string, checkpoints: boolean): Promise<Keyed> => {
  const options = { checkpoints, walletCode: { version: 1 } };
  const held = await startWallets(checkout, dataDir, options);
  for (const where of WALLETS) await held.call('use', where, 'limit', { sessionTtlMs: FAR_MS });
  await upgradeRecipes(held);
  await held.close();

  const keyed: Keyed = [];
  const machines = writeEdition(dataDir, 1);
  const service = await startWallets(checkout, dataDir, { ...options, machines, holdUpgrades: false });
  // Only the releases up to 0.11.0 have this field, and may have held revision 1.
  await untilHold(service, [...WALLETS, ...RECIPES], { rulesUpgrade: undefined });
  await service.call('performMail');
  await useRecipes(service, 1, 'ann');
  for (const where of WALLETS) await useWallet(service, where, 1, keyed);
  for (const where of SAFES) await service.call('use', where, 'limit', { idempotencyTtlMs: FAR_MS });
  for (const where of SAFES) await putKeyed(service, where, 'edition 1', keyed);
  await untilHold(service, WALLETS, { timers: 2, effects: 0, messages: 0 });
  await service.close();
  return keyed;
};

/**
 * Release 2, version 2 of the wallets and the skips come before the purge, so its checkpoints have them. Without checkpoints,
 * the purge fails after its entries, and the log keeps everything. Round 2 follows, and `nest` stays refused in group 1.
 */
const writeRounds = async (checkout: string, dataDir: string, checkpoints: boolean) => {
  const keyed = await writeFirstRound(checkout, dataDir, checkpoints);
  await gaios(checkout, 'build', writeEdition(dataDir, 2), '--label', 'second');
  const machines = `${dataDir}-safes.release`;
  const service = await startWallets(checkout, dataDir, { checkpoints, machines, holdUpgrades: false });
  await untilHold(service, [...WALLETS, ...SAFES], { version: 2 });
  // The upgrade would have the log deleted while it is being read.
  await service.call('pauseLogCleaner');
  for (const where of SAFES) await skip(service, where, dataDir);
  for (const title of LEDGERS)
    await service.call('use', MACHINES[title], 'book', { id: title, inMs: FAR_MS });
  const entries = [];
  for (const where of WALLETS) entries.push(await useSession(service, where));

  await service.call('continueLogCleaner');
  const cursors = await cursorsOf(service);
  const code = await service.call('purge').then(
    () => undefined,
    (error) => error.code,
  );
  equal(code, checkpoints ? undefined : 'PURGE_INCOMPLETE');
  // A purge leaves a small number as it is.
  for (const each of keyed) if (!(Number(each.answer) < 24)) each.answer = 'RESULT_LOST';

  for (const where of SAFES) {
    if (where.groupIdx === 0) await service.call('administer', where, 'allow');
    await putKeyed(service, where, 'edition 2', keyed);
    await shareEntry(service, where);
  }
  for (const where of WALLETS) await useWallet(service, where, 2, keyed);
  await untilHold(service, WALLETS, { timers: 4, effects: 3, messages: 0 });
  await useRecipes(service, 2, 'ann');
  const seen = { keyed, entries, survey: await survey(service), safes: await surveySafes(service) };
  return { service, seen, feeds: await eventsIn(service, cursors) };
};

export const writeSafes = async (checkout: string, dataDir: string, checkpoints: boolean) => {
  const { service, seen, feeds } = await writeRounds(checkout, dataDir, checkpoints);
  const [kinds, revisedKinds] = [await kindsInLog(service), await kindsInLog(service, 3)];
  await service.close();
  return { kind: 'safes', killed: false, checkpoints, kinds, revisedKinds, feeds, ...seen };
};

export const writeSafesBackup = async (checkout: string, folder: string) => {
  const { service, seen } = await writeRounds(checkout, `${folder}-source`, true);
  await backUp(checkout, service, folder);
  await service.kill();
  return { kind: 'safesBackup', ...seen };
};
