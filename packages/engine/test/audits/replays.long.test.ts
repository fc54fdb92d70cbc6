/** A start checks its replay of a machine on bytes against the hashes in the log. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { directory } from '@gaios/test-harness/temporary-folder';
import { Bank, hashed, InFolder, InMemory, InSqlite, Plain } from './accounts.ts';

const Hashed = hashed(InMemory);
const tuning = { compareIntervalMs: 200 };
const STALLED = 'GROUP_STALLED';

/** The source of the class changes. The test changes what it does. */
const edited = (Base) => class Edited extends Base {};

const paid = async (Class, options) => {
  const bank = await Bank.start(Class, { tuning, ...options });
  await bank.pay();
  await bank.cluster.advance(4_000);
  return bank;
};

/** Restarts all nodes together, and returns their balances. `losesFiles`: the stores are rebuilt from the log. */
const deploy = async (bank, Class, { losesFiles = false, crashes = false, ...more } = {}) => {
  const { cluster } = bank;
  for (const nodeId of cluster.nodeIds) await (crashes ? cluster.crash(nodeId) : cluster.stop(nodeId));
  for (const nodeId of losesFiles ? cluster.nodeIds : []) {
    bank.machines.get(`${nodeId}/0`).close?.();
    rmSync(join(directory, `${nodeId}`), { recursive: true });
  }
  for (const nodeId of cluster.nodeIds) await bank.restart(nodeId, Class, more);
  await cluster.advance(5_000);
  return [...new Set(await bank.balances())];
};

describe.each([1, 3])('%i nodes that restart together', (voters) => {
  test.each([
    ['with a hash', Hashed, undefined],
    ['with a hash, and without results', Hashed, () => {}],
    ['without a hash', InMemory, undefined],
    ['without checkpoints', Plain, undefined],
  ])(
    'stop if a class %s changes the past, and the previous code finds everything',
    async (_, Class, answer) => {
      const bank = await paid(Class, { voters, answer });
      bank.fees = { 1: 5, 2: 5, 3: 5 };
      // A checkpoint is due at the start.
      const more = { tuning: { ...tuning, checkpointEveryInstances: 1 } };
      for (let start = 0; start < 2; start++)
        expect(await deploy(bank, edited(Class), more)).toEqual([STALLED]);
      expect(bank.whyNotReady(1)).toContain('Go back to the previous code');
      bank.fees = {};
      expect([await deploy(bank, Class), bank.forks]).toEqual([[99], []]);
    },
  );

  test.each([
    ['on SQLite', InSqlite],
    ['in a folder', InFolder],
    ['in a folder with a hash', hashed(InFolder)],
  ])(
    'stop if a store %s is rebuilt by other code, until it is rebuilt by the previous code',
    async (_, Class) => {
      const bank = await paid(Class, { voters });
      // A store without a hash shows the edit in its second round.
      await bank.pay();
      await bank.cluster.advance(4_000);
      bank.fees = { 1: 5, 2: 5, 3: 5 };
      expect(await deploy(bank, edited(Class), { losesFiles: true })).toEqual([STALLED]);
      bank.fees = {};
      expect(await deploy(bank, Class)).toEqual([STALLED]);
      await deploy(bank, Class, { losesFiles: true });
      const { cluster } = bank;
      for (const nodeId of cluster.nodeIds.slice(1))
        await cluster.complete(cluster.node(nodeId).reloadState(0, 1));
      await cluster.complete(cluster.node(1).keepState(0));
      await cluster.advance(15_000);
      expect(await bank.balances()).toEqual(Array(voters).fill(198));
    },
  );

  test('find an edit that only changes the last operation before a clean stop', async () => {
    const bank = await paid(Hashed, { voters });
    await bank.pay();
    class Capped extends Hashed {
      execute(value, context) {
        return this.cents > 0 ? this.cents : super.execute(value, context);
      }
    }
    expect(await deploy(bank, Capped)).toEqual([STALLED]);
  });

  test.each([Hashed, Plain])(
    'accept a new past of %p after one start without the comparison',
    async (Class) => {
      const bank = await paid(Class, { voters });
      bank.fees = { 1: 5, 2: 5, 3: 5 };
      expect(await deploy(bank, edited(Class))).toEqual([STALLED]);
      expect(await deploy(bank, edited(Class), { tuning: { compareIntervalMs: 0 } })).toEqual([95]);
      expect(await deploy(bank, edited(Class))).toEqual([95]);
    },
  );

  test('accept the new past of the node that an operator keeps', async () => {
    const bank = await paid(Hashed, { voters });
    const { cluster } = bank;
    bank.fees = { 1: 5, 2: 5, 3: 5 };
    expect(await deploy(bank, edited(Hashed))).toEqual([STALLED]);
    for (const nodeId of cluster.nodeIds.slice(1))
      await cluster.complete(cluster.node(nodeId).reloadState(0, 1));
    await cluster.complete(cluster.node(1).keepState(0));
    await cluster.advance(5_000);
    expect(await deploy(bank, edited(Hashed))).toEqual([95]);
  });
});

describe.each([1, 3])('%i nodes serve after a restart', (voters) => {
  const rehashed = (Base) =>
    class extends Base {
      stateHash() {
        return `another ${this.cents}`;
      }
    };

  test.each([
    ['other numbers in its results, and the same state', Hashed, edited(Hashed), (cents) => cents / 100],
    ['no hash, and a new field in its results', InMemory, edited(InMemory), (cents) => [cents, 'cents']],
    ['no hash, and results that name their process', Plain, Plain, (cents) => cents + 1],
    ['another stateHash', Hashed, rehashed(Hashed), (cents) => cents],
    ['its first stateHash, and other results', InMemory, Hashed, (cents) => cents + 1],
    ['a new version', Plain, Object.assign(edited(Plain), { version: 2 }), (cents) => cents + 1],
  ])('of a class with %s', async (_, Before, After, later) => {
    let answer = (cents) => cents;
    const bank = await paid(Before, { voters, answer: (cents) => answer(cents) });
    answer = later;
    expect([await deploy(bank, After, { crashes: true }), bank.forks]).toEqual([[99], []]);
  });

  test('of an edited class whose results name their node', async () => {
    const bank = await paid(InMemory, { voters, answer: (_, nodeId) => Number(nodeId === 3) });
    expect(await deploy(bank, edited(InMemory))).toEqual([99]);
  });
});
