/** What the comparison of replicas finds on each base class, with the default options, and whom it stops. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { advised } from '../../../../test/advice/list.ts';
import { SMCtx } from '../../../node/src/engine.ts';
import { Bank, hashed, InFolder, InLargeSqlite, InMemory, InSqlite, Plain } from './accounts.ts';

const MINUTE_MS = 60_000;
const Hashed = hashed(InMemory);
const silent = () => 'paid';
const namesItsNode = (cents, nodeId) => ({ cents, nodeId });

const reloaded = (bank, nodeId, limitMs) =>
  bank.cluster.until(
    `node ${nodeId} has reloaded`,
    () => bank.told('checkpointInstalled').some(({ at }) => at === nodeId) && bank.forks.length === 0,
    limitMs,
  );

describe('a replica that a majority outvotes', () => {
  test.each([
    ['in memory', InMemory],
    ['in memory, with a hash', Hashed],
    ['in a folder, with a hash', hashed(InFolder)],
    ['on SQLite', InSqlite],
    ['on SQLite, with a hash', hashed(InSqlite)],
    ['on a large database', InLargeSqlite],
  ])('%s stops within seconds, and loads their state', async (_, Class) => {
    const bank = await Bank.start(Class);
    await bank.payWith({ 3: 25 });
    await bank.cluster.until('it stops', () => bank.told('stalled').length > 0, 12_000);
    expect((await bank.balances())[2]).not.toBe(75);
    await reloaded(bank, 3, 30_000);
    expect(await bank.balances()).toEqual([99, 99, 99]);
    expect(new Set(bank.told('stalled').map(({ at }) => at))).toEqual(new Set([3]));
    expect(bank.told('auditDivergence')).toMatchObject([1, 2, 3].map(() => ({ nodeId: 3 })));
  });

  test.each([
    ['with a hash', Hashed, MINUTE_MS],
    ['on SQLite', InSqlite, 20_000],
    ['on a large database, at its automatic checkpoint', InLargeSqlite, MINUTE_MS],
  ])('is found although its results are equal: %s', async (_, Class, limitMs) => {
    const bank = await Bank.start(Class, { answer: silent, tuning: { checkpointEveryInstances: 20 } });
    await bank.payWith({ 3: 25 });
    for (let count = 0; count < 20; count++) await bank.pay();
    await reloaded(bank, 3, limitMs);
    expect(await bank.balances()).toEqual(Array(3).fill(21 * 99));
  });

  test('in a folder without a hash stops in its second round, and loads their state', async () => {
    const bank = await Bank.start(InFolder);
    await bank.payWith({ 3: 25 });
    await bank.cluster.until('the fork is reported', () => bank.forks.length > 0, 30_000);
    await bank.pay();
    await reloaded(bank, 3, 30_000);
    expect(await bank.balances()).toEqual([198, 198, 198]);
  });

  test('keeps a state in memory as a checkpoint that is set aside', async () => {
    const bank = await Bank.start(Hashed);
    await bank.payWith({ 3: 25 });
    await reloaded(bank, 3, MINUTE_MS);
    const volume = bank.cluster.volume(3);
    const [kept] = volume.paths().filter((path) => /-outvoted-0\/.*snapshot$/.test(path));
    const bytes = Buffer.alloc(2);
    await bank.cluster.complete(
      volume
        .open()
        .open(kept, 'read')
        .then((file) => file.read(bytes, 0)),
    );
    expect(bytes.toString()).toBe('75');
  });

  test.each([InSqlite, hashed(InFolder)])(
    'sets its files aside, and then waits if it differs again',
    async (Class) => {
      const bank = await Bank.start(Class, {
        tuning: { heartbeatIntervalMs: 5_000, electionTimeoutMs: 20_000 },
      });
      await bank.payWith({ 3: 25 });
      await reloaded(bank, 3, MINUTE_MS);
      await bank.cluster.advance(61 * MINUTE_MS);
      await bank.payWith({ 3: 25 });
      await bank.cluster.advance(MINUTE_MS);
      expect([bank.forks, await bank.balances()]).toEqual([
        ['3 repeated waits'],
        [198, 198, 'GROUP_STALLED'],
      ]);
      expect(readdirSync(join(directory, '3')).filter((name) => name.includes('set-aside'))).toHaveLength(1);
    },
  );

  test('without checkpoints waits for a restart', async () => {
    const bank = await Bank.start(hashed(Plain));
    await bank.payWith({ 3: 25 });
    await bank.cluster.advance(15_000);
    expect([bank.forks, await bank.balances()]).toEqual([['3 minority waits'], [99, 99, 'GROUP_STALLED']]);
    expect(bank.whyNotReady(3)).toContain('restart the node');
    await bank.restart(3);
    await bank.cluster.advance(5_000);
    expect([bank.forks, await bank.balances(), bank.isReady(3)]).toEqual([[], [99, 99, 99], true]);
  });

  test('with another class waits, since a reload would hide the cause', async () => {
    const bank = await Bank.start(Hashed);
    await bank.restart(3, class extends Hashed {});
    await bank.cluster.advance(5_000);
    await bank.payWith({ 3: 25 });
    await bank.cluster.advance(MINUTE_MS);
    expect([bank.forks, await bank.balances()]).toEqual([['3 code waits'], [99, 99, 'GROUP_STALLED']]);
  });

  test('on SQLite fails its startup check, if a new disk replays the log with another fee', async () => {
    const bank = await Bank.start(InSqlite);
    await bank.pay();
    await bank.cluster.stop(3);
    await bank.pay();
    bank.fees = { 3: 25 };
    await bank.restart(3);
    const isEverReady = await bank.cluster.clock.runUntil(
      () => bank.isReady(3) && bank.group(3).executedUpTo === bank.group(1).executedUpTo,
      10_000,
    );
    expect([isEverReady, bank.forks]).toEqual([false, ['3 minority waits']]);
    bank.fees = {};
    await bank.restart(3);
    await reloaded(bank, 3, MINUTE_MS);
    expect(await bank.balances()).toEqual([198, 198, 198]);
  });
});

describe('no replica stops', () => {
  test.each([Hashed, InSqlite])('if no state has a majority', async (Class) => {
    const bank = await Bank.start(Class);
    await bank.payWith({ 2: 2, 3: 3 });
    await bank.cluster.advance(MINUTE_MS);
    expect(bank.forks).toEqual(['1 split serves', '2 split serves', '3 split serves']);
    expect(await bank.balances()).toEqual([99, 98, 97]);
  });

  test('if a checkpoint is made while another hash is deployed with the comparison turned off', async () => {
    const bank = await Bank.start(hashed(InFolder));
    await bank.pay();
    class Rehashed extends InFolder {
      stateHash = () => Buffer.from('another');
      openStore(folder) {
        writeFileSync(join(folder, 'lock'), '');
        return super.openStore(folder);
      }
    }
    await bank.restart(3, Rehashed, { tuning: { compareIntervalMs: 0 } });
    await bank.cluster.complete(bank.cluster.node(1).checkpoint(0));
    await bank.cluster.advance(15_000);
    expect([bank.forks, await bank.balances()]).toEqual([['3 minority serves'], [99, 99, 99]]);
  });

  test('if each one is outvoted in another machine', async () => {
    const stateMachines = (_, nodeId) =>
      [1, 2, 3].map((smId) =>
        Object.assign(new Hashed({ fee: () => (smId === nodeId ? 25 : 1), answer: silent }), { smId }),
      );
    const bank = await Bank.start(Hashed, { stateMachines });
    for (const smId of [1, 2, 3]) await bank.pay(smId);
    await bank.cluster.advance(2 * MINUTE_MS);
    expect(bank.forks).toEqual(['1 minority serves', '2 minority serves', '3 minority serves']);
  });

  test.each([Plain, InFolder])(
    'of %p without a hash that differs only in its own proposals, but that is reported',
    async (Class) => {
      const bank = await Bank.start(Class);
      bank.fees = { 3: 25 };
      await bank.pay(1, 3);
      await bank.cluster.until('the fork is reported', () => bank.forks.length > 0, 30_000);
      await bank.cluster.advance(MINUTE_MS);
      expect([bank.forks, await bank.balances()]).toEqual([['3 split serves'], [99, 99, 75]]);
      expect(bank.told('auditDivergence')).not.toEqual([]);
    },
  );

  test('and the advice for other results ends their fork', async () => {
    const bank = await Bank.start(InFolder);
    bank.fees = { 3: 25 };
    await bank.pay(1, 3);
    await bank.cluster.until('the fork is reported', () => bank.forks.length > 0, 30_000);
    expect(advised('fork', bank.group(1).forks[0].text)).toContain('resolve');
    await bank.cluster.complete(bank.cluster.node(3).reloadState(0, 1));
    await bank.cluster.complete(bank.cluster.node(1).keepState(0));
    await reloaded(bank, 3, MINUTE_MS);
    expect(await bank.balances()).toEqual([99, 99, 99]);
  });
});

describe('a correct program has no fork', () => {
  const work = async (bank, minutes, smId = () => 1) => {
    for (let count = 0; count < 6 * minutes; count++) {
      await bank.pay(smId(), 1 + (count % 3));
      await bank.cluster.advance(10_000);
    }
    expect([bank.forks, bank.told('auditDivergence'), bank.told('stalled')]).toEqual([[], [], []]);
  };

  test.each([
    ['in memory', InMemory, 3],
    ['with a hash', Hashed, 0],
    ['on SQLite', InSqlite, 0],
    ['on a large database', InLargeSqlite, 3],
  ])('if its results name their node: %s', async (_, Class, checkpoints) => {
    const bank = await Bank.start(Class, { answer: namesItsNode });
    await work(bank, 3);
    expect(bank.told('checkpointMade')).toHaveLength(checkpoints);
    expect(bank.warnings).toEqual(Array(3).fill(expect.stringContaining('different results')));
  });

  test('if its results depend on an smCtx', async () => {
    const bank = await Bank.start(Plain, { answer: (cents, _, { smCtx }) => [cents, smCtx?.ctx] });
    await work(bank, 1, () => new SMCtx(1, 'mine'));
    expect(bank.warnings).toContainEqual(expect.stringContaining('different results'));
  });

  test('if its snapshots differ in their bytes', async () => {
    class Padded extends InMemory {
      beginSnapshot() {
        const bytes = Buffer.from(`${this.cents}${' '.repeat(Number(this.own.directory.at(-1)))}`);
        return { bytes: Readable.from([bytes]), abort() {} };
      }
    }
    const bank = await Bank.start(Padded, { tuning: { checkpointEveryInstances: 10 } });
    await work(bank, 2);
    expect(bank.told('checkpointMade').length).toBeGreaterThan(3);
  });

  test('while a deployment changes the results of its class', async () => {
    class Wordy extends Plain {
      execute(value, context) {
        return `${super.execute(value, context)} cents`;
      }
    }
    const bank = await Bank.start(Plain);
    for (const nodeId of [1, 2, 3]) {
      await work(bank, 0.5);
      await bank.restart(nodeId, Wordy);
      await bank.cluster.advance(5_000);
    }
    expect(bank.warnings.filter((each) => each.includes('results'))).toEqual([]);
  });

  test.each([InMemory, InFolder, InSqlite])('across restarts within a round', async (Class) => {
    const bank = await Bank.start(Class, { tuning: { checkpointEveryInstances: 4, checkpointRestMs: 0 } });
    for (let count = 0; count < 6; count++) {
      await bank.pay();
      await bank.pay();
      await bank.restart(2 + (count % 2));
      await bank.cluster.advance(2_500);
    }
    await work(bank, 0.5);
    expect(bank.warnings.filter((each) => each.includes('results'))).toEqual([]);
  });
});

test.each([1, 3])('a group of %i is silent once its last operation is compared', async (voters) => {
  const bank = await Bank.start(InSqlite, { voters });
  await bank.pay();
  const before = bank.group(1).chosenUpTo;
  await bank.cluster.advance(10_000);
  const { chosenUpTo } = bank.group(1);
  await bank.cluster.advance(2 * MINUTE_MS);
  expect(chosenUpTo).toBeGreaterThan(before);
  expect(bank.group(1).chosenUpTo).toBe(chosenUpTo);
});

test('a node with 300 groups compares each a third as often', async () => {
  const bank = await Bank.start(Plain, { groupCount: 300 });
  await bank.payWith({ 3: 25 });
  const { chosenUpTo } = bank.group(1);
  await bank.cluster.advance(14_000);
  expect(bank.group(1).chosenUpTo).toBe(chosenUpTo);
  await bank.cluster.advance(10_000);
  expect(bank.forks).toEqual(['3 minority waits']);
});
