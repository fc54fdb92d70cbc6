/** Writes and checks the archives of `words.mjs`, which have what 0.12.0 stores under cluster version 2. */

// The strict functions compare prototypes, which differ under Jest.
import { deepEqual, equal, ok, rejects } from 'node:assert';
import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeRecord } from '../../packages/engine/src/identity/node-record.ts';
import { OfflineFolder } from '../../packages/storage-sqlite/src/index.ts';
import { SECRET } from './ledgers-service.ts';
import { alone, EAGER_CLEANING, gaios, Service, thisCheckout, until } from './processes.ts';

const [SUM, WORDS] = [1, 2];
const TILLS = [3, 4];
const CLUSTER_NAME = 'words';
/** The slot of the first key has moved, that of the second is being copied, and that of the third stays. */
const KEYS = ['moved', 'moving', 'settled'];
/** The clients that a group keeps on its heap. Those before them are silent clients. */
const RECENT_CLIENTS = 10_000;
const TICK_MS = 60_000;

interface Request {
  readonly requestId: { readonly clientId: string; readonly number: number };
  readonly result: number;
}

interface Sale {
  readonly smId: number;
  readonly cents: number;
  readonly idempotencyKey: string;
  readonly answer: number | string;
}

export interface WrittenWords {
  readonly state: Awaited<ReturnType<typeof stateOf>>;
  readonly requests: readonly Request[];
  readonly sales: readonly Sale[];
  /** By key: the group that owns it once all moves have ended. */
  readonly owners: Readonly<Record<string, number>>;
  readonly masterVersion: number;
  readonly gaiosVersion: string;
  readonly copyId?: number;
}

const start = (checkout: string, options: object): Promise<Service> =>
  Service.start(
    checkout,
    { timeoutMs: 60_000, secret: SECRET, clusterName: CLUSTER_NAME, useMaster: true, ...options },
    'words.mjs',
  );

const addOne = async (service: Service, options: object): Promise<number> =>
  (await service.call('propose', 0, Buffer.from('1'), SUM, options)).result;

const sell = (service: Service, { smId, cents, idempotencyKey }: Omit<Sale, 'answer'>) =>
  service.call('till', smId, 'sell', cents, { idempotencyKey });

const stateOf = async (service: Service) => ({
  sum: (await service.call('read', 0, SUM, null)).result as number,
  words: (await Promise.all(KEYS.map((key) => service.call('list', key)))) as string[][],
  takings: (await Promise.all(TILLS.map((smId) => service.call('till', smId, 'takings')))) as number[],
});

const keysIn = async (service: Service, groupIdx: number): Promise<string[]> =>
  (await service.call('read', groupIdx, WORDS, null, { allSlots: true })).result;

const untilGroups = (service: Service, what: string, isMet: (group) => boolean): Promise<void> =>
  until(what, async () => (await service.call('status')).groups.every(isMet));

const masterVersionOf = async (service: Service): Promise<number> => {
  await until('the node is master', () => service.call('isMaster', 0));
  return (await service.call('getMasterWithVersion', 0)).version;
};

const copyIdOf = async (service: Service): Promise<number | undefined> => {
  const [, copyId] = /promoteCopy: (\d+)/.exec((await service.call('status')).notices.join()) ?? [];
  return copyId === undefined ? undefined : Number(copyId);
};

/** A request that only this master may make, and sales of which some share an entry. */
const writeRound = async (service: Service, round: string, requests: Request[], sales: Sale[]) => {
  const requestId = { clientId: round, number: 1 };
  const ifMasterVersion = await masterVersionOf(service);
  requests.push({ requestId, result: await addOne(service, { requestId, ifMasterVersion }) });
  await service.call('add', 'settled', round);
  const calls = TILLS.flatMap((smId) =>
    [5, 0, -1, 7].map((cents) => ({ smId, cents, idempotencyKey: `${round} ${cents}` })),
  );
  sales.push(
    ...(await Promise.all(calls.map(async (each) => ({ ...each, answer: await sell(service, each) })))),
  );
  deepEqual(
    sales.slice(-3, -1).map(({ answer }) => answer),
    ['returned free', 'threw negative -1'],
  );
};

/** Makes all earlier clients silent. */
const writeCrowd = async (service: Service): Promise<void> => {
  for (let first = 0; first < RECENT_CLIENTS; first += 500)
    await Promise.all(
      Array.from({ length: 500 }, (_, at) =>
        addOne(service, { requestId: { clientId: `${first + at}`, number: 1 } }),
      ),
    );
};

const describe = async (service: Service) => ({
  kind: 'words',
  killed: true,
  state: await stateOf(service),
  masterVersion: await masterVersionOf(service),
  gaiosVersion: (await service.call('status')).version,
});

/**
 * Makes the backup `${dataDir}-backup` while a slot moves. With `checkpoints`, the log before that is deleted, and the
 * checkpoint has silent clients. Resolves with what the folder has, and what the backup has.
 */
const writeBoth = async (checkout: string, dataDir: string, checkpoints: boolean) => {
  const options = { ...alone(dataDir), ...(checkpoints && { tuning: EAGER_CLEANING }) };
  const [requests, sales]: [Request[], Sale[]] = [[], []];
  const first = await start(checkout, { ...options, isFirstVersion: true });
  for (const smId of TILLS) await first.call('till', smId, 'open');
  for (const key of KEYS) await first.call('add', key, 'before the step');
  await writeRound(first, 'first', requests, sales);
  await first.close();

  const service = await start(checkout, { ...options, heldKey: 'moving' });
  await untilGroups(service, 'the step has run', ({ versions }) => versions?.[0]?.inForce === 2);
  const owners: Record<string, number> = {};
  for (const key of KEYS) {
    await service.call('add', key, 'behind the step');
    const { groupIdx } = await service.call('locate', key);
    owners[key] = key === 'settled' ? groupIdx : 1 - groupIdx;
  }
  await service.call('move', 'moved', owners.moved);
  await service.call('add', 'moved', 'moved');
  await untilGroups(service, 'the first move has ended', ({ movingSlots = [] }) => movingSlots.length === 0);
  service.call('move', 'moving', owners.moving).catch(() => {});
  await until('a page has arrived', async () => (await keysIn(service, owners.moving)).includes('moving'));
  await writeRound(service, 'second', requests, sales);
  if (checkpoints) await writeCrowd(service);

  await service.call('backup', { to: `${dataDir}-backup` });
  const backup = { ...(await describe(service)), owners, requests: [...requests], sales: [...sales] };
  deepEqual(backup.state.words[0], ['before the step!', 'behind the step', 'moved']);
  if (checkpoints) {
    for (const groupIdx of [0, 1]) await service.deleteLog(groupIdx, 10);
    // No call shows a tick.
    await sleep(TICK_MS + 1_000);
  }
  await writeRound(service, 'third', requests, sales);
  const folder = { ...(await describe(service)), owners, requests, sales, checkpoints };
  await service.kill();
  return { folder, backup };
};

export const writeWords = async (checkout: string, dataDir: string, checkpoints: boolean) =>
  (await writeBoth(checkout, dataDir, checkpoints)).folder;

export const writeWordsBackup = async (checkout: string, folder: string) => {
  const { backup } = await writeBoth(checkout, `${folder}-source`, false);
  renameSync(`${folder}-source-backup`, folder);
  return { ...backup, isBackup: true };
};

/** Restores one node in a folder beside `dataDir`. Resolves with its options. */
const restore = async (checkout: string, backup: string, dataDir: string, as: string) => {
  const out = `${dataDir}-restored`;
  const options = alone(join(out, 'node-1'));
  const node = `1=${options.nodes[0].address}`;
  mkdirSync(out);
  await gaios(checkout, 'checkpoint', 'import', '--as', as, backup, '--node', node, '--out', out);
  return options;
};

/** A backup is restored as a copy. The versions of its masters are times: one is in a checkpoint, and one in the log. */
export const writeWordsCopy = async (checkout: string, dataDir: string) => {
  const { owners, requests, sales } = await writeWordsBackup(checkout, `${dataDir}-backup`);
  const options = await restore(checkout, `${dataDir}-backup`, dataDir, 'copy');
  const first = await start(checkout, { ...options, heldKey: 'moving' });
  await writeRound(first, 'third', requests, sales);
  await first.checkpoint(0);
  await first.close();

  const service = await start(checkout, { ...options, heldKey: 'moving' });
  await writeRound(service, 'fourth', requests, sales);
  const written = { ...(await describe(service)), owners, requests, sales, copyId: await copyIdOf(service) };
  ok(written.copyId !== undefined && written.masterVersion > Date.now() - 3_600_000);
  await service.kill();
  renameSync(options.dataDir, dataDir);
  return { ...written, checkpoints: true };
};

/** The slot with two owners is refused, and another is served. */
export const expectDispute = async (options: object, checkout = thisCheckout): Promise<Service> => {
  const service = await start(checkout, options);
  deepEqual(await service.call('list', 'settled'), ['once']);
  await rejects(service.call('add', 'moved', 'twice'), { code: 'SLOT_CONFLICT' });
  deepEqual(service.faults, []);
  return service;
};

/**
 * A slot's old group is restored from before its move, and the new one from after it. The import records that dispute in a
 * checkpoint. After a repair, the node records it again in the log.
 */
export const writeWordsDispute = async (checkout: string, dataDir: string) => {
  const source = await start(checkout, alone(`${dataDir}-source`));
  for (const key of KEYS) await source.call('add', key, 'once');
  const { groupIdx } = await source.call('locate', 'moved');
  await source.checkpoint(groupIdx);
  await source.call('move', 'moved', 1 - groupIdx);
  await untilGroups(source, 'the move has ended', ({ movingSlots = [] }) => movingSlots.length === 0);
  await source.checkpoint(1 - groupIdx);
  await source.kill();
  await gaios(checkout, 'checkpoint', 'export', `${dataDir}-source`, '--to', `${dataDir}-backup`);

  const options = await restore(checkout, `${dataDir}-backup`, dataDir, 'production');
  await (await expectDispute(options, checkout)).close();
  const plan = await gaios(checkout, 'repair', 'plan', '--restored', options.dataDir);
  const [, hash] = /--plan-hash (\w+)/.exec(plan.stdout)!;
  await gaios(checkout, 'repair', 'apply', '--plan-hash', hash, '--as', 'production', options.dataDir);
  await (await expectDispute(options, checkout)).kill();
  renameSync(options.dataDir, dataDir);
  return { kind: 'dispute', killed: true };
};

/** What a folder says beside its log: the name of its cluster, and that no peer may connect in plain text. */
export const expectMarks = async (dataDir: string): Promise<void> => {
  const folder = OfflineFolder.open(dataDir);
  const record = folder.nodeRecord();
  folder.close();
  equal(decodeRecord(record).past?.isUpgraded, true);
  const stranger = await start(thisCheckout, { ...alone(dataDir), clusterName: 'other' });
  await rejects(stranger.call('status'), { code: 'STORAGE_WRONG_NODE', message: /the cluster "words"/ });
  await stranger.kill();
};

/** Edited tills replay a copy of the folder, and stall at an entry of which only `gaios.outcomes` has the hash. */
export const expectEditNoticed = async (dataDir: string, { gaiosVersion }: WrittenWords): Promise<void> => {
  const copy = `${dataDir}-edited`;
  cpSync(dataDir, copy, { recursive: true });
  const service = await start(thisCheckout, { ...alone(copy), isEdited: true });
  // Later versions pass over these records.
  if ((await service.call('status')).version === gaiosVersion)
    await until('a till stalls', async () =>
      (await service.call('status')).groups[0].reason?.includes('another outcome than before the restart'),
    );
  await service.kill();
  rmSync(copy, { recursive: true });
};

/** The move ends, each key is in one group, and no repeat is executed. */
export const expectWords = async (options: object, written: WrittenWords): Promise<void> => {
  const { state, requests, sales, owners } = written;
  const service = await start(thisCheckout, options);
  await service.call('add', 'moving', 'new');
  await untilGroups(service, 'all moves have ended', ({ movingSlots = [] }) => movingSlots.length === 0);
  for (const { groupIdx, clusterVersion } of (await service.call('status')).groups) {
    ok(clusterVersion >= 2);
    deepEqual(
      await keysIn(service, groupIdx),
      KEYS.filter((key) => owners[key] === groupIdx),
    );
  }
  for (const { requestId, result } of requests) equal(await addOne(service, { requestId }), result);
  for (const sale of sales) equal(await sell(service, sale), sale.answer);
  deepEqual(await stateOf(service), { ...state, words: state.words.with(1, [...state.words[1], 'new']) });

  const ifMasterVersion = await masterVersionOf(service);
  ok(ifMasterVersion > written.masterVersion);
  equal(await addOne(service, { ifMasterVersion }), state.sum + 1);
  for (const [at, smId] of TILLS.entries())
    equal(await sell(service, { smId, cents: 1, idempotencyKey: 'new' }), state.takings[at] + 1);
  equal(await copyIdOf(service), written.copyId);
  await service.checkpoint(0);
  deepEqual(service.faults, []);
};
