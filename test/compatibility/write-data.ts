/**
 * Lets a build of a commit write the data folders that `stored-data.long.test.ts` opens: `write-data.ts COMMIT [NAME...]`.
 * Each archive holds the folder `data`, and in `written.json` what was acknowledged to the writer.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ServerProcess } from '@gaios/test-harness/server-process';
import { AGE_KEYS } from '../support/age-keys.ts';
import { writeAutopilot } from './autopilot-archive.ts';
import { writeBoards } from './boards-archive.ts';
import { writeCutTexts, writeDiaries, writeHang, writeStaging, writeTrial } from './diaries-archive.ts';
import { writeFounders } from './founders.ts';
import { writeHeirs } from './heirs-archive.ts';
import { writeLedgers, writeLedgersBackup, writeReadmitted } from './ledgers-archive.ts';
import { writeMachines } from './machines-archive.ts';
import { writeDatedMap, writeDatedMapBackup } from './map-archive.ts';
import {
  alone,
  EAGER_CLEANING,
  gaios,
  killAll,
  ON_THREADS,
  run,
  Service,
  startKv,
  until,
} from './processes.ts';
import { writePrices, writePricesBackup } from './prices-archive.ts';
import { writeReceipts } from './receipts-archive.ts';
import { buildRelease } from './release.ts';
import { writeSafes, writeSafesBackup } from './safes-archive.ts';
import { writeTags, writeTagsLogArchive } from './tags-archive.ts';
import { writeTally } from './tally-archive.ts';
import { writeShortWrites, writeWholeTexts } from './texts-archive.ts';
import { writeFork, writeWallets, writeWalletsBackup } from './wallets-archive.ts';
import { writeWords, writeWordsBackup, writeWordsCopy, writeWordsDispute } from './words-archive.ts';

const commit = process.argv[2] ?? '';
if (!/^[\da-f]{7,40}$/.test(commit))
  throw new Error('usage: write-data.ts COMMIT [NAME...], with the hash of the commit');
const target = join(import.meta.dirname, 'data', commit);
const checkout = await buildRelease(commit);

const GROUPS = [0, 1, 5];

/** Text, every byte, nothing, and enough for a commit that goes straight to a segment. */
const valuesOf = (label: string): Buffer[] => [
  Buffer.from(`${label}: zażółć 🐢`),
  Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
  Buffer.alloc(0),
  ...(label.startsWith('group 1') ? [Buffer.alloc(100 * 1024, label)] : []),
];

/**
 * Writes to both machines of each group: with request ids, without, and in a batch. The results of a SQLite machine
 * outlive the process only if it makes a checkpoint after them.
 */
const writeRound = async (service: Service, round: number, isCheckpointed = false): Promise<object[]> => {
  const operations: object[] = [];
  for (const groupIdx of GROUPS) {
    for (const smId of [1, 2]) {
      const values = valuesOf(`group ${groupIdx}, machine ${smId}, round ${round}`);
      const note = (value: Buffer, facts: object) =>
        operations.push({
          groupIdx,
          smId,
          value: value.toString('base64'),
          isResultKept: smId === 1 || isCheckpointed,
          ...facts,
        });
      for (const [index, value] of values.entries()) {
        const requestId =
          index === 1 ? undefined : { clientId: `client ${smId}`, number: 10 * round + index };
        note(value, { requestId, ...(await service.call('propose', groupIdx, value, smId, { requestId })) });
      }
      const batch = values.slice(0, 2);
      const results = await service.call('batchPropose', groupIdx, batch, smId);
      batch.forEach((value, index) => note(value, results[index]));
    }
  }
  return operations;
};

/** Group 4 is destroyed, and group 5 is in its second life. */
const createGroups = async (service: Service): Promise<void> => {
  for (const groupIdx of [4, 5]) {
    await service.call('createGroup', { groupIdx, members: [1], kind: 'first' });
    for (const smId of [1, 2]) await service.call('propose', groupIdx, Buffer.from('destroyed'), smId);
    await service.call('destroyGroup', groupIdx);
  }
  await service.call('createGroup', { groupIdx: 5, members: [1], kind: 'second' });
};

/** The restart moves the first round to a segment. The last round is in the journal, and after the checkpoints. */
const writeService = async (
  dataDir: string,
  { checkpoints, ending, hasFolder }: { checkpoints: boolean; ending: 'close' | 'kill'; hasFolder?: boolean },
) => {
  const options = { ...alone(dataDir), checkpoints, hasFolder, tuning: EAGER_CLEANING };
  const first = await Service.start(checkout, options);
  await createGroups(first);
  const operations = await writeRound(first, 1);
  await first.close();

  const service = await Service.start(checkout, options);
  operations.push(...(await writeRound(service, 2, checkpoints)));
  const checkpointed = checkpoints ? operations.length : 0;
  if (checkpoints) for (const groupIdx of GROUPS) await service.deleteLog(groupIdx, 1);
  operations.push(...(await writeRound(service, 3)));
  const { storageId, boot, groups } = await service.call('status');
  const directory = await service.call('showGroups');
  await service[ending]();
  return {
    kind: 'service',
    killed: ending === 'kill',
    hasFolder,
    storageId,
    boot,
    groups,
    directory,
    operations,
    checkpointed,
  };
};

const writeBackup = async (folder: string, hasFolder?: boolean) => {
  const source = `${folder}-source`;
  const { operations, checkpointed } = await writeService(source, {
    checkpoints: true,
    ending: 'close',
    hasFolder,
  });
  await gaios(checkout, 'checkpoint', 'export', source, '--to', folder);
  return { kind: 'backup', hasFolder, operations: operations.slice(0, checkpointed) };
};

/** The backup is from before all operations, and before the groups 4 and 5. */
const writeLogArchive = async (to: string, { idleGroups = 0, ...options } = {}) => {
  const service = await Service.start(checkout, {
    ...alone(`${to}-source`),
    backups: { to, logEveryMs: 100, ...options },
  });
  await service.archived();
  for (let at = 0; at < idleGroups; at++)
    await service.call('createGroup', { groupIdx: 100 + at, members: [1], kind: '' });
  await createGroups(service);
  const operations = await writeRound(service, 1);
  await service.archived();
  operations.push(...(await writeRound(service, 2)));
  await service.archived();
  await service.close();
  return { kind: 'logArchive', operations };
};

/** The session of a handle for a machine on bytes, in a checkpoint and in the log after it. The node runs with threads. */
const writeHandles = async (dataDir: string) => {
  const service = await Service.start(checkout, { ...alone(dataDir), ...ON_THREADS, tuning: EAGER_CLEANING });
  const values = ['in the checkpoint', 'in the log'];
  await service.call('proposeByHandle', Buffer.from(values[0]), 1);
  await service.deleteLog(0, 1);
  await service.call('proposeByHandle', Buffer.from(values[1]), 1);
  await service.close();
  return { kind: 'handles', values };
};

/** A node has lost its log and its databases, and has set the checkpoints aside. */
const writeLostLog = async (dataDir: string) => {
  const { operations, checkpointed } = await writeService(dataDir, { checkpoints: true, ending: 'close' });
  for (const name of readdirSync(dataDir).filter((each) => each !== 'checkpoints'))
    rmSync(join(dataDir, name), { recursive: true });
  const service = await Service.start(checkout, alone(dataDir));
  const isMoved = (groupIdx: number): boolean =>
    !existsSync(join(dataDir, 'checkpoints', `${groupIdx}`)) ||
    readdirSync(join(dataDir, 'checkpoints', `${groupIdx}`)).length === 0;
  await until('all checkpoints are set aside', () => GROUPS.every(isMoved));
  await service.close();
  const [name] = readdirSync(join(dataDir, 'checkpoints')).filter((each) => each.startsWith('set-aside'));
  return { kind: 'lostLog', name, operations: operations.slice(0, checkpointed) };
};

/** A deadline in the year 2096. */
const FAR_SECONDS = 4_000_000_000;

/** Every kind of change, before a checkpoint and after it. */
const writeKv = async (dataDir: string, machine: string, { expiry = false } = {}) => {
  const secretFile = `${dataDir}-secret`;
  writeFileSync(secretFile, 'not a secret at all', { mode: 0o600 });
  const kv = await startKv(checkout, { dataDir, machine, secretFile });
  const entries: Record<string, string> = {};
  const deadlines: Record<string, number> = {};
  for (const round of ['before', 'after']) {
    const key = (name: string) => `${round}:${name}`;
    if (round === 'before') {
      await kv.send('SET', 'flushed', 'x');
      await kv.send('FLUSHALL');
    }
    await kv.send(
      'MSET',
      ...['appended', 'swapped', 'replaced', 'deleted', 'taken'].flatMap((name) => [key(name), 'old']),
    );
    await kv.send('SET', key('bytes'), '\0\r\n\xff');
    await kv.send('SET', key('empty'), '');
    await kv.send('SET', key('absent'), 'x', 'XX');
    await kv.send('SETNX', key('new'), 'first');
    await kv.send('SETNX', key('new'), 'second');
    await kv.send('APPEND', key('appended'), ' and new');
    await kv.send('GAIOS.CAS', key('swapped'), 'old', 'new');
    await kv.send('GETSET', key('replaced'), 'other');
    await kv.send('DEL', key('deleted'));
    await kv.send('GETDEL', key('taken'));
    await kv.send('INCRBY', key('number'), '43');
    await kv.send('DECR', key('number'));
    const left = {
      bytes: '\0\r\n\xff',
      empty: '',
      new: 'first',
      appended: 'old and new',
      swapped: 'new',
      replaced: 'other',
      number: '42',
    };
    for (const [name, value] of Object.entries(left)) entries[key(name)] = value;
    if (expiry) {
      const tagged = (name: string) => `{${round}}${name}`;
      await kv.send('SET', tagged('brief'), 'x', 'PX', '1');
      await kv.send('MSETNX', tagged('moved'), '1.5', tagged('kept'), 'abc');
      await kv.send('EXPIREAT', tagged('moved'), String(FAR_SECONDS), 'NX');
      await kv.send('MULTI');
      await kv.send('INCRBYFLOAT', tagged('moved'), '0.1');
      await kv.send('RENAME', tagged('moved'), tagged('expiring'));
      await kv.send('GETEX', tagged('kept'), 'EX', '1');
      await kv.send('SETRANGE', tagged('kept'), '1', 'B');
      await kv.send('PERSIST', tagged('kept'));
      await kv.send('TTL', tagged('kept'));
      await kv.send('EXEC');
      Object.assign(entries, { [tagged('expiring')]: '1.6', [tagged('kept')]: 'aBc' });
      Object.assign(deadlines, { [tagged('expiring')]: FAR_SECONDS, [tagged('kept')]: -1 });
    }
    if (round === 'before') {
      await gaios(
        checkout,
        'checkpoint',
        'create',
        '--admin',
        kv.controlAddress,
        '--secret-file',
        secretFile,
      );
    }
  }
  await kv.close();
  return { kind: 'kv', machine, entries, deadlines };
};

const writers: Record<string, (folder: string) => Promise<object>> = {
  'log-closed': (folder) => writeService(folder, { checkpoints: false, ending: 'close' }),
  'log-killed': (folder) => writeService(folder, { checkpoints: false, ending: 'kill' }),
  'checkpoints-closed': (folder) => writeService(folder, { checkpoints: true, ending: 'close' }),
  'checkpoints-killed': (folder) => writeService(folder, { checkpoints: true, ending: 'kill' }),
  backup: writeBackup,
  'folder-killed': (folder) => writeService(folder, { checkpoints: true, ending: 'kill', hasFolder: true }),
  'folder-backup': (folder) => writeBackup(folder, true),
  'log-archive': writeLogArchive,
  'sparse-log-archive': (folder) => writeLogArchive(folder, { idleGroups: 32 }),
  'encrypted-log-archive': (folder) => writeLogArchive(folder, { encryptTo: AGE_KEYS[0].publicKey }),
  handles: writeHandles,
  'lost-log': writeLostLog,
  'kv-memory': (folder) => writeKv(folder, 'memory'),
  'kv-sqlite': (folder) => writeKv(folder, 'sqlite'),
  'kv-memory-expiry': (folder) => writeKv(folder, 'memory', { expiry: true }),
  'kv-sqlite-expiry': (folder) => writeKv(folder, 'sqlite', { expiry: true }),
  'machines-killed': (folder) => writeMachines(checkout, folder),
  'ledgers-log': (folder) => writeLedgers(checkout, folder, false),
  'ledgers-checkpoints': (folder) => writeLedgers(checkout, folder, true),
  'ledgers-backup': (folder) => writeLedgersBackup(checkout, folder),
  readmitted: (folder) => writeReadmitted(checkout, folder),
  founders: (folder) => writeFounders(checkout, folder),
  autopilot: (folder) => writeAutopilot(checkout, folder),
  'wallets-log': (folder) => writeWallets(checkout, folder, false),
  'wallets-checkpoints': (folder) => writeWallets(checkout, folder, true),
  'wallets-backup': (folder) => writeWalletsBackup(checkout, folder),
  fork: (folder) => writeFork(checkout, folder),
  'safes-log': (folder) => writeSafes(checkout, folder, false),
  'safes-checkpoints': (folder) => writeSafes(checkout, folder, true),
  'safes-backup': (folder) => writeSafesBackup(checkout, folder),
  'diaries-log': (folder) => writeDiaries(checkout, folder, false),
  'diaries-checkpoints': (folder) => writeDiaries(checkout, folder, true),
  'tags-log': (folder) => writeTags(checkout, folder, false),
  'tags-checkpoints': (folder) => writeTags(checkout, folder, true),
  'tags-log-archive': (folder) => writeTagsLogArchive(checkout, folder),
  staging: (folder) => writeStaging(checkout, folder),
  hang: (folder) => writeHang(checkout, folder),
  trial: (folder) => writeTrial(checkout, folder),
  'dated-map': (folder) => writeDatedMap(checkout, folder),
  'dated-map-backup': (folder) => writeDatedMapBackup(checkout, folder),
  'cut-texts': (folder) => writeCutTexts(checkout, folder),
  'short-writes': (folder) => writeShortWrites(checkout, folder),
  'whole-texts': (folder) => writeWholeTexts(checkout, folder),
  'prices-log': (folder) => writePrices(checkout, folder, false),
  'prices-checkpoints': (folder) => writePrices(checkout, folder, true),
  'prices-backup': (folder) => writePricesBackup(checkout, folder),
  heirs: (folder) => writeHeirs(checkout, folder),
  'words-log': (folder) => writeWords(checkout, folder, false),
  'words-checkpoints': (folder) => writeWords(checkout, folder, true),
  'words-backup': (folder) => writeWordsBackup(checkout, folder),
  'words-copy': (folder) => writeWordsCopy(checkout, folder),
  'words-dispute': (folder) => writeWordsDispute(checkout, folder),
  'tally-log-archive': (folder) => writeTally(checkout, folder),
  boards: (folder) => writeBoards(checkout, folder),
  receipts: (folder) => writeReceipts(checkout, folder),
};
const names = process.argv.length > 3 ? process.argv.slice(3) : Object.keys(writers);
for (const path of names.flatMap((name) => ['gz', 'xz'].map((end) => join(target, `${name}.tar.${end}`))))
  if (existsSync(path)) throw new Error(`${path} exists, and what a release wrote is never replaced`);

const scratch = mkdtempSync(join(tmpdir(), 'gaios-data-'));
const unfinished = `${target}.unfinished`;
try {
  mkdirSync(unfinished, { recursive: true });
  for (const name of names) {
    const write = writers[name];
    if (write === undefined) throw new Error(`${name} is none of ${Object.keys(writers).join(', ')}`);
    const folder = join(scratch, name);
    mkdirSync(folder);
    writeFileSync(join(folder, 'written.json'), JSON.stringify(await write(join(folder, 'data'))));
    // A folder has many copies of each release, which are too far apart for gzip.
    // The ballast is random bytes, which a node writes again if they are missing.
    const archive = join(unfinished, `${name}.tar.xz`);
    await run('tar', ['-cJf', archive, '--exclude=gaios.ballast', '-C', folder, 'written.json', 'data']);
  }
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(unfinished)) renameSync(join(unfinished, file), join(target, file));
} finally {
  await Promise.all([killAll(), ServerProcess.killAll()]);
  for (const folder of [scratch, unfinished]) rmSync(folder, { recursive: true, force: true });
}
