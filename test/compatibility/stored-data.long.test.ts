/** This build opens what releases wrote, and finds every value. See README.md. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { committedNumber } from '../../scripts/turns.mjs';
import { expectCopy, expectCutTexts, expectDiaries, expectHandlerGivenUp } from './diaries-checks.ts';
import { expectImportContinued, expectTags, expectTrialNotRepeated } from './diaries-checks.ts';
import { returnForgotten } from './autopilot-archive.ts';
import { bootstrapByMajority } from './founders.ts';
import { expectHeirs } from './heirs-archive.ts';
import { expectContinued, expectReadmitted, expectSeen } from './ledgers-checks.ts';
import { AGE_KEYS } from '../support/age-keys.ts';
import { expectArchivedLog } from './log-archive-checks.ts';
import { expectMachines } from './machines-checks.ts';
import { expectDatedMap, startMap } from './map-archive.ts';
import { expectPrices } from './prices-archive.ts';
import { alone, gaios, killAll, ON_THREADS, run, Service, startKv, thisCheckout } from './processes.ts';
import { expectReceipts } from './receipts-archive.ts';
import { expectSafes } from './safes-checks.ts';
import { expectBoards } from './boards-archive.ts';
import { expectTally } from './tally-archive.ts';
import { expectBackupRefuted, expectDamageNamed, expectRecovered, expectWholeTexts } from './texts-checks.ts';
import { expectFork, expectWallets } from './wallets-checks.ts';
import { expectDispute, expectEditNoticed, expectMarks, expectWords } from './words-archive.ts';

const DATA = fileURLToPath(new URL('data', import.meta.url));
/** A landing has time for a third of the archives, and three landings in a row open them all. Any other run opens them all. */
const SHARES = process.env.CI === 'true' ? 3 : 1;
const archives = readdirSync(DATA, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.tar\.[gx]z$/.test(path))
  .toSorted()
  .filter((_, at) => at % SHARES === committedNumber() % SHARES);

let scratch = '';
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'gaios-stored-'));
});
afterEach(async () => {
  await killAll();
  rmSync(scratch, { recursive: true, force: true });
});

/** An unpacked folder is a copy, whose contents a node would set aside. These are the operator's ways to vouch for it. */
const adopt = async (folder, { killed }) => {
  if (killed) rmSync(join(folder, 'gaios.place'));
  else await gaios(thisCheckout, 'disk', 'adopt', '--yes', folder);
};

/** Returns the options of the restored node. */
const restore = async (backup, ...flags) => {
  const out = mkdtempSync(join(scratch, 'restored-'));
  const options = alone(join(out, 'node-1'));
  await gaios(
    thisCheckout,
    'checkpoint',
    'import',
    '--as',
    'production',
    backup,
    '--node',
    `1=${options.nodes[0].address}`,
    '--out',
    out,
    ...flags,
  );
  return options;
};

const expectNothingSetAside = (folder) =>
  expect(
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('set-aside')),
  ).toEqual([]);

/** Each machine has its values in order, a repeated request is not executed again, and a new one is appended. */
const expectState = async (service, operations) => {
  const groups = new Set(operations.map(({ groupIdx }) => groupIdx));
  expect(groups.size).toBeGreaterThan(0);
  for (const groupIdx of groups) {
    for (const smId of [1, 2]) {
      const own = operations.filter((each) => each.groupIdx === groupIdx && each.smId === smId);
      expect(await service.list(groupIdx, smId)).toEqual(own.map(({ value }) => value));
      const repeat = async ({ value, requestId, instanceId, batchIndex, result, isResultKept }) => {
        const reply = await service
          .call('propose', groupIdx, Buffer.from(value, 'base64'), smId, { requestId })
          .catch(({ code }) => code);
        const first = { instanceId, batchIndex, result };
        expect(isResultKept ? [first] : [first, 'RESULT_LOST']).toContainEqual(reply);
      };
      await Promise.all(own.filter(({ requestId }) => requestId !== undefined).map(repeat));
      expect(await service.call('propose', groupIdx, Buffer.from('new'), smId)).toMatchObject({
        result: own.length + 1,
      });
    }
  }
  expect(service.faults).toEqual([]);
};

/** The group has its identity, its checkpoints, and each value of its log at the same place. */
const expectGroup = async (
  service,
  { groupIdx, gid, kind, members, minChosen, chosenUpTo, checkpoints },
  operations,
) => {
  await service.call('readBarrier', groupIdx);
  const { groups } = await service.call('status');
  expect(groups.find((each) => each.groupIdx === groupIdx)).toMatchObject({ gid, kind, members, minChosen });
  const stored = checkpoints?.stored ?? [];
  expect(await service.call('listCheckpoints', groupIdx)).toMatchObject(stored);
  for (const { id } of stored) await service.call('verifyCheckpoint', groupIdx, id);

  const log = await service.call('readLog', groupIdx, minChosen, chosenUpTo);
  const logged = log.flatMap(({ instanceId, values }) =>
    values
      .filter(({ smId }) => smId === 1 || smId === 2)
      .map(({ smId, value }) => [instanceId, smId, Buffer.from(value).toString('base64')]),
  );
  const kept = operations.filter((each) => each.groupIdx === groupIdx && each.instanceId >= minChosen);
  expect(logged).toEqual(kept.map(({ instanceId, smId, value }) => [instanceId, smId, value]));
};

const expectByKind = {
  async service(folder, written) {
    const { storageId, boot, groups, directory, operations, checkpointed, hasFolder } = written;
    await adopt(folder, written);
    const service = await Service.start(thisCheckout, { ...alone(folder), hasFolder });
    expect(await service.call('status')).toMatchObject({ storageId, boot: boot + 1 });
    for (const group of groups) await expectGroup(service, group, operations);
    expect(await service.call('showGroups')).toMatchObject(directory);
    // The checkpoints and the databases were read, and not rebuilt from the log.
    const replayed = operations.slice(checkpointed).filter(({ smId }) => smId === 1);
    expect(await service.call('executed')).toEqual({ 1: replayed.length, 2: 0 });
    await expectState(service, operations);
  },

  async backup(folder, { operations, hasFolder }) {
    await expectState(
      await Service.start(thisCheckout, { ...(await restore(folder)), hasFolder }),
      operations,
    );
  },

  async handles(folder, written) {
    await adopt(folder, written);
    expect(existsSync(join(folder, 'on-threads'))).toBe(true);
    const service = await Service.start(thisCheckout, { ...alone(folder), ...ON_THREADS });
    expect(await service.call('proposeByHandle', Buffer.from('new'), 1)).toBe(written.values.length + 1);
    expect((await service.list(0, 1)).map(atob)).toEqual([...written.values, 'new']);
    expect(service.faults).toEqual([]);
  },

  async lostLog(folder, written) {
    await adopt(folder, written);
    const service = await Service.start(thisCheckout, alone(folder));
    expect(JSON.stringify(await service.call('status'))).toContain(written.name);
    await service.close();
    const aside = join(folder, 'checkpoints', written.name);
    await expectState(await Service.start(thisCheckout, await restore(aside)), written.operations);
    // Only the operator deletes it.
    rmSync(aside, { recursive: true });
  },

  async ledgers(folder, written) {
    await adopt(folder, written);
    // Without their databases, machines on SQLite execute the old entries, too.
    if (!written.checkpoints) rmSync(join(folder, 'ledgers'), { recursive: true });
    const service = await Service.start(thisCheckout, { ...alone(folder), hasLedgers: true });
    await expectSeen(service, written);
    await expectContinued(service, join(scratch, 'mailbox'));
  },

  async ledgersBackup(folder, written) {
    const service = await Service.start(thisCheckout, { ...(await restore(folder)), hasLedgers: true });
    await expectSeen(service, written);
    await expectContinued(service, join(scratch, 'mailbox'));
  },

  async wallets(folder, written) {
    await adopt(folder, written);
    await expectWallets(folder, written);
  },

  async walletsBackup(folder, written) {
    for (const backup of ['folder', 'stream.tar'].map((name) => join(folder, name))) {
      await gaios(thisCheckout, 'checkpoint', 'verify', backup);
      await expectWallets((await restore(backup)).dataDir, written);
    }
    // Only `backup.json` tells that a group is missing.
    rmSync(join(folder, 'folder', '1'), { recursive: true });
    await expect(restore(join(folder, 'folder'))).rejects.toThrow('group 1');
  },

  async safes(folder, written) {
    await adopt(folder, written);
    await expectSafes(folder, written);
  },

  async safesBackup(folder, written) {
    await expectSafes((await restore(folder)).dataDir, written);
  },

  async diaries(project, written) {
    await adopt(join(project, 'node'), written);
    await expectImportContinued(project, await expectDiaries(project, written));
  },

  async tags(project, written) {
    await adopt(join(project, 'node'), written);
    // Without its database, the machine executes the old entries, or loads the checkpoint.
    rmSync(join(project, 'node', 'machines'), { recursive: true });
    await expectTags(project, written);
  },

  async tagsLogArchive(project, written) {
    await expectTags(project, written, await restore(join(project, 'backups')));
  },

  async logArchive(to, { operations }) {
    await expectArchivedLog(to, operations, [AGE_KEYS[0].privateKey]);
  },

  async staging(project, written) {
    await expectDiaries(project, written, await restore(join(project, 'backup')));
    await expectCopy(project, written);
  },

  async hang(project, written) {
    await adopt(join(project, 'node'), written);
    await expectHandlerGivenUp(project, written);
  },

  async trial(project, written) {
    await adopt(join(project, 'node'), written);
    await expectTrialNotRepeated(project, written);
  },

  async cutTexts(project, written) {
    await adopt(join(project, 'node'), written);
    await expectCutTexts(project, written);
    await expectCutTexts(project, written, await restore(join(project, 'backup')));
  },

  async shortWrites(project) {
    for (const name of ['stalled', 'cleaned']) await adopt(join(project, name), { killed: true });
    await expectRecovered(join(project, 'stalled'));
    await expectDamageNamed(join(project, 'cleaned'));
    await expectBackupRefuted(project, restore);
  },

  async wholeTexts(folder) {
    await adopt(folder, { killed: true });
    await expectWholeTexts(folder);
  },

  async fork(folder, written) {
    await adopt(folder, written);
    await expectFork(folder, written);
  },

  async readmitted(folder, written) {
    for (const name of readdirSync(folder)) await adopt(join(folder, name), written);
    await expectReadmitted(folder, written);
  },

  async founders(folder, written) {
    for (const name of readdirSync(folder)) await adopt(join(folder, name), written);
    const voters = written.members.map((member) => ({ ...member, role: 'voter' }));
    expect(await bootstrapByMajority(thisCheckout, folder)).toEqual([voters, voters]);
  },

  async autopilot(folder, written) {
    for (const name of readdirSync(folder)) await adopt(join(folder, name), written);
    expect(await returnForgotten(thisCheckout, folder)).toEqual({ state: 'paused', areNew: [true, true] });
  },

  async machines(folder, written) {
    await adopt(folder, written);
    await expectMachines(folder, written);
  },

  async datedMap(folder, written) {
    if (!written.isBackup) await adopt(folder, written);
    await expectDatedMap(
      await startMap(thisCheckout, written.isBackup ? await restore(folder) : alone(folder)),
    );
  },

  async prices(folder, written) {
    if (!written.isBackup) await adopt(folder, written);
    await expectPrices(written.isBackup ? await restore(folder) : alone(folder), written);
  },

  async heirs(project, written) {
    await adopt(join(project, 'node'), written);
    await expectHeirs(project, written);
  },

  async words(folder, written) {
    if (written.isBackup) return expectWords(await restore(folder), written);
    await adopt(folder, written);
    if (!written.checkpoints) {
      await expectMarks(folder);
      await expectEditNoticed(folder, written);
      // Without these, every entry is executed again.
      for (const name of ['checkpoints', 'machines']) rmSync(join(folder, name), { recursive: true });
    }
    await expectWords(alone(folder), written);
  },

  async dispute(folder, written) {
    await adopt(folder, written);
    await expectDispute(alone(folder));
  },

  async tally(to, written) {
    await expectTally(to, written, restore);
  },

  async boards(folder, written) {
    await adopt(folder, written);
    await expectBoards(folder, written);
  },

  async receipts(folder, written) {
    await adopt(folder, written);
    await expectReceipts(folder, written);
  },

  async kv(folder, written) {
    await adopt(folder, written);
    const kv = await startKv(thisCheckout, { dataDir: folder, machine: written.machine });
    const keys = Object.keys(written.entries);
    const found = await Promise.all(keys.map(async (key) => [key, await kv.send('GET', key)]));
    expect(Object.fromEntries(found)).toEqual(written.entries);
    expect(await kv.send('DBSIZE')).toBe(keys.length);
    for (const [key, seconds] of Object.entries(written.deadlines ?? {})) {
      expect(await kv.send('EXPIRETIME', key)).toBe(seconds);
    }
  },
};

test.each(archives)(
  '%s opens whole',
  async (archive) => {
    await run('tar', ['-xf', join(DATA, archive), '-C', scratch]);
    const written = JSON.parse(readFileSync(join(scratch, 'written.json'), 'utf8'));
    await expectByKind[written.kind](join(scratch, 'data'), written);
    // A running node may rename a folder while it is listed.
    await killAll();
    expectNothingSetAside(scratch);
  },
  600_000,
);
