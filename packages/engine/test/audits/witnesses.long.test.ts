/** Results that differ stop a class without a `stateHash` only with a second witness. */

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { describe, expect, test } from '@jest/globals';
import { SMCtx } from '../../../node/src/engine.ts';
import { Bank, InFolder, InMemory, Plain } from './accounts.ts';

const tuning = { compareIntervalMs: 200 };
const STALLED = 'GROUP_STALLED';
const withContext = () => new SMCtx(1, {});
const edited = (Base) => class Edited extends Base {};

/** Gaios cannot read all fields of this class. */
const hidden = (Base) =>
  class Hidden extends Base {
    #secret = 0;
    get secret() {
      return this.#secret;
    }
  };
const Hidden = hidden(Plain);

/** Each payment is in a round of its own. */
const payInRounds = async (bank, rounds, { smId = () => 1, nodeId = 1 } = {}) => {
  for (let round = 0; round < rounds; round++) {
    await bank.pay(smId(), nodeId);
    await bank.cluster.advance(600);
  }
};

const restartAll = async (bank, Class) => {
  const { cluster } = bank;
  for (const nodeId of cluster.nodeIds) await cluster.stop(nodeId);
  for (const nodeId of cluster.nodeIds) await bank.restart(nodeId, Class);
  await cluster.advance(3_000);
  return [...new Set(await bank.balances())];
};

describe.each([Plain, Hidden, InFolder])('no replica of %p stops if the results of one node', (Class) => {
  test.each([
    ['name another zone', (cents, isOdd) => ({ cents, zone: isOdd ? 'b' : 'a' })],
    ['have the number of another zone', (cents, isOdd) => ({ cents, zone: isOdd ? 2 : 1 })],
    ['say that it is the primary', (cents, isOdd) => ({ cents, isOdd })],
    ['have a new field', (cents, isOdd) => (isOdd ? { cents, euros: cents / 100 } : { cents })],
  ])('%s', async (_, answer) => {
    const bank = await Bank.start(Class, { tuning, answer: (cents, nodeId) => answer(cents, nodeId === 3) });
    await bank.pay();
    await payInRounds(bank, 3);
    await bank.cluster.advance(5_000);
    expect([bank.told('stalled'), await bank.balances()]).toEqual([[], [396, 396, 396]]);
  });
});

test('a field with the role or the zone of its node is no witness', async () => {
  const bank = await Bank.start(Plain, { tuning, answer: (cents, nodeId) => [cents, nodeId === 3] });
  for (const nodeId of [1, 2, 3])
    bank.machines.get(`${nodeId}/0`).role = nodeId === 3 ? 'master' : 'follower';
  bank.machines.get('3/0').zone = 2;
  await payInRounds(bank, 2);
  expect(await bank.balances()).toEqual([198, 198, 198]);
});

test('the fields are read without a call of their getters, and a cycle ends the reading', async () => {
  const bank = await Bank.start(Plain, { tuning });
  let calls = 0;
  const cycle = {
    get count() {
      return ++calls;
    },
    self: {},
  };
  bank.machines.get('3/0').helper = cycle.self = cycle;
  await payInRounds(bank, 1);
  expect([calls, await bank.balances()]).toEqual([0, [99, 99, 99]]);
});

/** An array has other bytes once it was loaded. */
class Serialized extends InMemory {
  payments = [];
  execute(value, context) {
    this.payments.push(value[0]);
    return super.execute(value, context);
  }
  beginSnapshot() {
    return { bytes: Readable.from([serialize([this.cents, this.payments])]), abort() {} };
  }
  async loadSnapshot(_, bytes) {
    [this.cents, this.payments] = deserialize(await buffer(bytes));
  }
}

test.each([
  [Serialized, 3, (cents, _, { smCtx }) => [cents, smCtx !== undefined]],
  [hidden(Serialized), 3, (cents, _, { smCtx }) => [cents, smCtx !== undefined]],
  [Serialized, 1, (cents, nodeId) => [cents, nodeId === 3]],
])(
  '%p has other bytes after a load, and other results there, if node %i proposes',
  async (Class, nodeId, odd) => {
    let answer = (cents, ..._more) => cents;
    const bank = await Bank.start(Class, { tuning, answer: (...all) => answer(...all) });
    await bank.pay();
    await bank.cluster.complete(bank.cluster.node(1).checkpoint(0));
    await bank.cluster.advance(1_000);
    await bank.restart(3);
    await bank.cluster.advance(3_000);
    answer = odd;
    await payInRounds(bank, 2, { smId: withContext, nodeId });
    await bank.cluster.advance(6_000);
    expect([bank.forks, bank.told('stalled')]).toEqual([['3 minority serves'], []]);
  },
);

describe('a fork stops its replica', () => {
  test('at once if the fields show it, also if the results are texts', async () => {
    const bank = await Bank.start(Plain, { tuning, answer: String });
    bank.fees = { 3: 25 };
    await payInRounds(bank, 1, { smId: withContext });
    expect(await bank.balances()).toEqual([99, 99, STALLED]);
  });

  test('that is the only proposer, with an smCtx, if the numbers and the files show it', async () => {
    const bank = await Bank.start(hidden(InMemory), { tuning });
    bank.fees = { 3: 25 };
    for (const expected of [75, 198]) {
      await payInRounds(bank, 1, { smId: withContext, nodeId: 3 });
      await bank.cluster.advance(15_000);
      expect((await bank.balances())[2]).toBe(expected);
    }
  });

  test('in its second round if only the numbers in the results show it', async () => {
    const bank = await Bank.start(Hidden, { tuning });
    await bank.payWith({ 3: 25 });
    await bank.cluster.advance(5_000);
    expect(bank.forks).toEqual(['3 split serves']);
    await payInRounds(bank, 1);
    expect(await bank.balances()).toEqual([198, 198, STALLED]);
  });
});

describe.each([Plain, Hidden])('the replay of an edited %p', (Class) => {
  test('serves if the results name their process', async () => {
    let pid = 100;
    const bank = await Bank.start(Class, { voters: 1, tuning, answer: (cents) => ({ cents, pid }) });
    await payInRounds(bank, 2);
    pid++;
    await restartAll(bank, Class);
    await payInRounds(bank, 2);
    pid++;
    expect(await restartAll(bank, edited(Class))).toEqual([396]);
  });

  test('serves if a number in the results has come from an smCtx', async () => {
    const answer = (cents, _, { smCtx }) => [cents, smCtx ? cents : 0];
    const bank = await Bank.start(Class, { voters: 1, tuning, answer });
    await payInRounds(bank, 2, { smId: withContext });
    expect(await restartAll(bank, edited(Class))).toEqual([198]);
  });

  test('serves if the results have a time, in which the nodes have not always agreed', async () => {
    let lateMs = 0;
    const answer = (cents, nodeId) => [cents, lateMs + (cents < 100 ? nodeId : cents)];
    const bank = await Bank.start(Class, { tuning, answer });
    await payInRounds(bank, 3);
    lateMs = 7;
    expect(await restartAll(bank, edited(Class))).toEqual([297]);
  });

  test('stops if the past has changed, although all calls had an smCtx', async () => {
    const bank = await Bank.start(Class, { voters: Class === Plain ? 1 : 3, tuning });
    await payInRounds(bank, 2, { smId: withContext });
    bank.fees = { 1: 5, 2: 5, 3: 5 };
    expect(await restartAll(bank, edited(Class))).toEqual([STALLED]);
  });
});

test('a replay serves if the edited class returns other numbers for the same fields', async () => {
  let unit = 1;
  const bank = await Bank.start(Plain, { tuning, answer: (cents) => cents / unit });
  await payInRounds(bank, 2);
  unit = 100;
  expect(await restartAll(bank, edited(Plain))).toEqual([198]);
});
