/** Writes and checks a folder of `receipts.mjs`, which has what 0.13.0 stores under cluster version 3. */

// The strict functions compare prototypes, which differ under Jest.
import { deepEqual, equal, match, ok } from 'node:assert';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { decodeFrameworkState } from '@gaios/proto';
import { decodeDeclarations, VERSIONS_SM_ID } from '../../packages/engine/src/execution/declarations.ts';
import { decodeResult } from '../../packages/engine/src/execution/result-bytes.ts';
import { decodeSlots } from '../../packages/engine/src/slots/slot-table.ts';
import { AUDIT_SM_ID, SLOTS_SM_ID } from '../../packages/sm-base/src/state-machine.ts';
import { decodeBatch } from '../../packages/sm-base/src/value.ts';
import { OfflineFolder } from '../../packages/storage-sqlite/src/index.ts';
import { alone, Service, thisCheckout, until } from './processes.ts';

const [RECEIPTS, GRAPHS, NAMES] = [1, 2, 3];
/** These keys have graphs of the shapes that they name. */
const SHAPES = ['shared', 'cyclic', 'huge'];
/** The first slot has moved, the second is in an early copy, and a value has outdated the early copy of the third. */
const MOVES = ['moved', 'waiting', 'touched'];
/** One session has so many values under way. */
const SESSION_VALUES = 100;
/** The rows that a report has for the receipts. */
const ASPECTS = ['results', 'form', 'numbers', 'context', 'results of 1', 'field total', 'flag last'];
/** What each of these operations returns. A repeat must get the same. */
const RESULTS = {
  clear: 0,
  exact: [Buffer.of(1), Uint8Array.of(2), 'lone \ud800', { '\udc00': true }],
  date: new Date(1e12),
  deep: Array.from({ length: 64 }).reduce((inner) => [inner], 'innermost'),
};

export interface WrittenReceipts {
  readonly state: Awaited<ReturnType<typeof stateOf>>;
  /** The instance of the writer's last round with operations. */
  readonly round: number;
  /** By key: the group that owns it once all moves have ended. */
  readonly owners: Readonly<Record<string, number>>;
}

/** By default, only checkpoints begin rounds of the comparison, so each round covers known operations. */
const start = (checkout: string, dataDir: string, { compareIntervalMs = 3_600_000, ...more } = {}) =>
  Service.start(
    checkout,
    { ...alone(dataDir), groupCount: 3, timeoutMs: 60_000, tuning: { compareIntervalMs }, ...more },
    'receipts.mjs',
  );

/** Returns the values of the comparison in a group's log. The node must have stopped. */
const comparisonsIn = (dataDir: string, groupIdx: number) => {
  const folder = OfflineFolder.open(dataDir);
  const to = folder.groups().find((each) => each.groupIdx === groupIdx)!.meta.chosenUpTo;
  const records = folder.read({ groupIdx, from: 1, to, bytesMax: 1 << 24 });
  folder.close();
  return records
    .flatMap(({ value }) => decodeBatch(value).proposals.filter(({ smId }) => smId === AUDIT_SM_ID))
    .map(({ payload }) => JSON.parse(Buffer.from(payload).toString()));
};

/** Returns the aspects and hashes that the node has reported for the receipts in a round of group 0. */
const hashesOfRound = (dataDir: string, round: number): Record<string, string> =>
  Object.fromEntries(
    comparisonsIn(dataDir, 0)
      .flatMap(({ kind, instanceId, rows }) => (kind === 'hashes' && instanceId === round ? rows : []))
      .flatMap(([smId, aspect, , hash]) => (smId === RECEIPTS ? [[aspect, hash]] : [])),
  );

/** Makes a checkpoint, and returns the tables that Gaios keeps in it. */
const tablesOf = async (service: Service, dataDir: string, groupIdx: number) => {
  const { id } = await service.call('checkpoint', groupIdx);
  const file = join(dataDir, 'checkpoints', `${groupIdx}`, id, 'sm-0', 'framework');
  const { machines, sessions = [] } = decodeFrameworkState(readFileSync(file));
  const bytesOf = (smId: number): Uint8Array => machines.find((each) => each.smId === smId)!.state;
  return {
    declarations: decodeDeclarations(bytesOf(VERSIONS_SM_ID)),
    slots: [...decodeSlots(bytesOf(SLOTS_SM_ID)).get(GRAPHS)!],
    sessionResults: sessions
      .flatMap(({ results }) => results.filter(({ smId }) => smId === RECEIPTS))
      .map(({ result }) => decodeResult(result!)),
  };
};

/** Call it before any handle, since a new session ends those that are older than an hour. */
const stateOf = async (service: Service, dataDir: string) => {
  const tables = [await tablesOf(service, dataDir, 0), await tablesOf(service, dataDir, 1)];
  const receipts = await Promise.all([0, 2].map((groupIdx) => service.list(groupIdx, RECEIPTS)));
  return { tables, receipts, hashes: (await service.call('hashes')) as string[] };
};

/** Proposes the operations of `RESULTS`, or repeats them if the client has done so before. */
const expectResults = async (service: Service, clientId: string): Promise<void> => {
  for (const [at, [text, expected]] of Object.entries(RESULTS).entries()) {
    const requestId = { clientId, number: at + 1 };
    const { result } = await service.call('propose', 0, Buffer.from(text), RECEIPTS, { requestId });
    // The text shows whether bytes are a Buffer.
    equal(inspect(result, { depth: null }), inspect(expected, { depth: null }));
  }
};

/** Returns the instance of a round that always has the same results and fields. Call it after a checkpoint of group 0. */
const writeRound = async (service: Service, clientId: string): Promise<number> => {
  await expectResults(service, clientId);
  await service.call('proposeWithContext', 'zażółć 🐢');
  return (await service.call('checkpoint', 0)).instanceId;
};

/** Other code records hashes in group 2. A start without the comparison then accepts the past of the present code. */
const writeChangedPast = async (checkout: string, dataDir: string): Promise<void> => {
  const edited = await start(checkout, dataDir, { compareIntervalMs: 50, isEdited: true });
  const { instanceId } = await edited.call('propose', 2, Buffer.from('accepted'), RECEIPTS);
  await until('a round is reported', async () => (await edited.call('getNowInstanceId', 2)) > instanceId + 2);
  await edited.close();
  // This database is empty, but has the index of the edited code.
  rmSync(join(dataDir, 'machines'), { recursive: true });
  const unchecked = await start(checkout, dataDir, { compareIntervalMs: 0 });
  await unchecked.call('propose', 2, Buffer.alloc(0), 0);
  await unchecked.close();
  equal(comparisonsIn(dataDir, 2).at(-1).isOff, true);
};

const movingSlots = async (service: Service): Promise<string[]> =>
  (await service.call('status')).groups
    .flatMap((group) => (group.movingSlots ?? []).map(({ state }) => state))
    .toSorted();

/** A spread moves the empty slots together. The slots of `MOVES` then go to the group that does not have them. */
const writeMoves = async (service: Service): Promise<Record<string, number>> => {
  for (const key of SHAPES) await service.call('add', key, key);
  for (const key of MOVES) await service.call('add', key, 'x'.repeat(1_000));
  await service.call('spreadSlots', GRAPHS, 2);
  await until('the spread has ended', async () => (await movingSlots(service)).length === 0);
  const owners: Record<string, number> = {};
  for (const key of MOVES) {
    owners[key] = 1 - (await service.call('locate', key)).groupIdx;
    const hashes = `${await service.call('hashes')}`;
    await service.call('moveSlowly', key, owners[key]);
    await until('a page has arrived', async () => `${await service.call('hashes')}` !== hashes);
    if (key === 'waiting') continue;
    if (key === 'touched') await service.call('hold', key);
    await service.call('add', key, 'during the early copy');
    const expected = key === 'moved' ? '' : 'arriving,dropping';
    await until('the move has gone on', async () => (await movingSlots(service)).join() === expected);
  }
  return owners;
};

/** The folder has its whole log, and checkpoints at the end of it. */
export const writeReceipts = async (checkout: string, dataDir: string) => {
  await writeChangedPast(checkout, dataDir);
  const service = await start(checkout, dataDir);
  await service.call('propose', 1, Buffer.from('ann'), NAMES);
  const owners = await writeMoves(service);
  // A handle widens its window after its first reply.
  for (const count of [1, SESSION_VALUES]) await service.call('proposeByHandle', Array(count).fill('x'));
  await service.checkpoint(0);
  const round = await writeRound(service, 'old');
  const state = await stateOf(service, dataDir);
  equal(state.tables[0].sessionResults.length, SESSION_VALUES);
  deepEqual(service.faults, []);
  await service.kill();
  return { kind: 'receipts', killed: true, state, round, owners };
};

/** Compares the tables with those of the writer. A later release may add to the declarations, and raise their versions. */
const expectTables = (actual: WrittenReceipts['state']['tables'], written: typeof actual): void => {
  for (const [groupIdx, { declarations, slots, sessionResults }] of written.entries()) {
    const own = actual[groupIdx];
    deepEqual([own.slots, own.sessionResults], [slots, sessionResults]);
    for (const declared of declarations) {
      const found = own.declarations.find(({ smId }) => smId === declared.smId)!;
      ok(found.version >= declared.version);
      deepEqual({ ...found, ...declared, version: found.version }, found);
    }
  }
};

/** The node has the tables and hashes of the writer, repeats get their results, and the moves end without a loss. */
const expectOpened = async (dataDir: string, { state, round, owners }: WrittenReceipts): Promise<void> => {
  const service = await start(thisCheckout, dataDir, { heldKey: 'touched' });
  const { tables, receipts, hashes } = await stateOf(service, dataDir);
  expectTables(tables, state.tables);
  deepEqual([receipts, hashes], [state.receipts, state.hashes]);
  await expectResults(service, 'old');
  deepEqual(await service.list(0, RECEIPTS), state.receipts[0]);
  const newRound = await writeRound(service, 'new');
  equal((await service.call('propose', 1, Buffer.from('ann'), NAMES)).result, 2);

  await service.call('hold');
  await service.call('add', 'waiting', 'during the early copy');
  for (const key of MOVES) {
    await until(
      'the slot has moved',
      async () => (await service.call('locate', key)).groupIdx === owners[key],
    );
    equal(await service.call('count', key), 2);
  }
  deepEqual(service.faults, []);
  await service.close();
  const [recorded, own] = [round, newRound].map((each) => hashesOfRound(dataDir, each));
  deepEqual(Object.keys(recorded), ASPECTS);
  for (const aspect of ASPECTS) deepEqual([aspect, own[aspect]], [aspect, recorded[aspect]]);
};

/** The recorded hashes refute the edited receipts, and the recorded number of steps refutes the unique index. */
const expectEditsRefused = async (dataDir: string): Promise<void> => {
  const service = await start(thisCheckout, dataDir, { isEdited: true, heldKey: 'touched' });
  const groups = async () => (await service.call('status')).groups.slice(0, 2);
  await until('both groups stall', async () => (await groups()).every(({ state }) => state === 'stalled'));
  const [ofReceipts, ofNames] = await groups();
  equal(ofReceipts.forks[0].cause, 'replay');
  match(ofNames.reason, /step 2 of migrations is refused/);
  await service.kill();
};

/** Opens the folder from its checkpoints, and copies of it from the log alone. */
export const expectReceipts = async (dataDir: string, written: WrittenReceipts): Promise<void> => {
  const [replayed, edited] = ['replayed', 'edited'].map((name) => {
    const copy = `${dataDir}-${name}`;
    cpSync(dataDir, copy, { recursive: true });
    for (const part of ['checkpoints', 'machines']) rmSync(join(copy, part), { recursive: true });
    return copy;
  });
  await expectOpened(dataDir, written);
  await expectOpened(replayed, written);
  await expectEditsRefused(edited);
  rmSync(edited, { recursive: true });
};
