/** Whom the results stop, if a class has no `stateHash`. */

import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { SMCtx } from '../../../node/src/engine.ts';
import { Bank, hashed, InFolder, InMemory, Plain } from './accounts.ts';

const withContext = () => new SMCtx(1, {});
const atProposer = (cents, _, { smCtx }) => [cents, smCtx !== undefined];
const wait = (bank, seconds) => bank.cluster.advance(seconds * 1_000);

/** Its snapshot has other bytes once it has loaded one, as with `v8.serialize`. */
class Repacked extends InMemory {
  padding = '';
  beginSnapshot() {
    return { bytes: Readable.from([Buffer.from(`${this.cents}${this.padding}`)]), abort() {} };
  }
  loadSnapshot(groupIdx, bytes) {
    this.padding = ' ';
    return super.loadSnapshot(groupIdx, bytes);
  }
}

describe('an outvoted replica', () => {
  test('without checkpoints stops although all nodes propose with an smCtx, until a restart has mended it', async () => {
    const bank = await Bank.start(Plain);
    bank.fees = { 3: 25 };
    for (const nodeId of [1, 2, 3]) await bank.pay(withContext(), nodeId);
    await wait(bank, 7);
    expect([bank.forks, await bank.balances()]).toEqual([['3 minority waits'], [297, 297, 'GROUP_STALLED']]);
    await bank.restart(3);
    await wait(bank, 2);
    expect(await bank.balances()).toEqual([297, 297, 'GROUP_STALLED']);
    bank.fees = {};
    await bank.restart(3);
    await wait(bank, 2);
    expect([bank.forks, await bank.balances()]).toEqual([[], [297, 297, 297]]);
  });

  test('that is the only proposer loads the state of the others, and waits if it differs again', async () => {
    const bank = await Bank.start(InMemory);
    bank.fees = { 3: 25 };
    await bank.pay(withContext(), 3);
    await wait(bank, 20);
    expect([bank.forks, await bank.balances()]).toEqual([[], [99, 99, 99]]);
    await bank.pay(withContext(), 3);
    await wait(bank, 20);
    expect([bank.forks, await bank.balances()]).toEqual([['3 repeated waits'], [198, 198, 'GROUP_STALLED']]);
    bank.fees = {};
    await bank.restart(3);
    await wait(bank, 10);
    expect([bank.forks, await bank.balances()]).toEqual([[], [198, 198, 198]]);
  });

  test('that is the only proposer, and has no checkpoints, is reported until another node proposes', async () => {
    const bank = await Bank.start(Plain);
    bank.fees = { 3: 25 };
    await bank.pay(withContext(), 3);
    await wait(bank, 45);
    expect(bank.forks).toEqual(['3 split serves']);
    await bank.pay(withContext(), 1);
    await wait(bank, 7);
    expect(bank.forks).toEqual(['3 minority waits']);
  });

  test('of five stops although the results differ at the proposer', async () => {
    const bank = await Bank.start(Plain, { voters: 5, answer: atProposer });
    bank.fees = { 3: 25 };
    await bank.pay(withContext());
    await wait(bank, 7);
    expect(await bank.balances()).toEqual([99, 99, 'GROUP_STALLED', 99, 99]);
  });

  test('whose results were meant to differ serves again once its class has a hash', async () => {
    const bank = await Bank.start(Plain, { answer: (_, nodeId) => nodeId === 3 });
    // This field is no state, and differs as the results do.
    for (const nodeId of [1, 2, 3]) bank.machines.get(`${nodeId}/0`).zone = Number(nodeId === 3);
    await bank.pay();
    await wait(bank, 7);
    expect(bank.whyNotReady(3)).toContain('give the class a `stateHash`');
    await bank.restart(3, hashed(Plain));
    await bank.pay();
    await wait(bank, 15);
    expect([bank.forks, await bank.balances()]).toEqual([[], [198, 198, 198]]);
  });
});

describe('no replica stops', () => {
  const expectServing = async (bank, proposers, smId = withContext) => {
    for (const nodeId of proposers) {
      await bank.pay(smId(), nodeId);
      await wait(bank, 9);
    }
    expect(bank.told('stalled')).toEqual([]);
  };

  test.each([Plain, InMemory, InFolder])('if the results of %p differ at the proposer', async (Class) => {
    await expectServing(await Bank.start(Class, { answer: atProposer }), [1, 1, 2, 3]);
  });

  test('if the results name their node, and one voter outvotes a learner', async () => {
    const options = { voters: 1, learners: 1, answer: (_, nodeId) => nodeId };
    await expectServing(await Bank.start(Plain, options), [1, 1]);
  });

  test('if two nodes agree by chance in results that have differed on every node', async () => {
    const answer = (cents, nodeId) => (cents < 100 ? nodeId : nodeId === 3);
    await expectServing(await Bank.start(Plain, { answer }), [1, 1]);
  });

  test('if one node has other results, but the same snapshot', async () => {
    const bank = await Bank.start(Repacked, { answer: (_, nodeId) => nodeId === 3 });
    await expectServing(bank, [1]);
    bank.machines.get('3/0').padding = ' ';
    await bank.pay();
    await bank.cluster.complete(bank.cluster.node(1).checkpoint(0));
    await expectServing(bank, [1]);
  });

  test('if one node has other bytes in its snapshot, but the same results', async () => {
    const bank = await Bank.start(Repacked);
    bank.machines.get('3/0').padding = ' ';
    await bank.pay();
    await bank.cluster.complete(bank.cluster.node(1).checkpoint(0));
    await expectServing(bank, [1, 3]);
  });

  test('if each one is outvoted in another machine', async () => {
    const stateMachines = (_, nodeId) =>
      [1, 2, 3].map((smId) =>
        Object.assign(new Plain({ fee: () => (smId === nodeId ? 25 : 1), answer: (cents) => cents }), {
          smId,
        }),
      );
    const bank = await Bank.start(Plain, { stateMachines });
    for (const smId of [1, 2, 3]) await bank.pay(smId, 1 + (smId % 3));
    await expectServing(bank, [1]);
  });

  test('for a second time if its results differ at the proposer, and its snapshots after a load', async () => {
    const bank = await Bank.start(Repacked, { answer: atProposer });
    bank.machines.get('3/0').padding = ' ';
    await bank.pay(withContext(), 3);
    await wait(bank, 20);
    bank.events.length = 0;
    await expectServing(bank, [3, 3]);
  });
});
