/** A class of 0.2.0 only replays. The nodes leave it before they serve a call. */

import { proposeOld } from '@gaios/test-harness/old-data';
import { start } from '@gaios/test-harness/kinds';
import { deploy, inMemory, onEveryNode, onSqlite, statusOn } from '@gaios/test-harness/strict';
import { describe, expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { Machine, SqliteMachine } from '../../../../node/src/migrate.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';

const walletOn = (Base, fee) =>
  class Wallet extends Base {
    pay = this.command(unchecked(), (cents) => {
      this.put('paid', this.numberOf('paid') + cents + fee);
      return this.numberOf('paid');
    });
  };

describe.each([
  ['a Machine', inMemory(Machine), inMemory(StrictMachine)],
  ['a SqliteMachine', onSqlite(SqliteMachine), onSqlite(StrictSqliteMachine)],
])('%s', (_, OldBase, Base) => {
  const Old = walletOn(OldBase, 0);
  const successor = (statics = {}) =>
    Object.assign(walletOn(Base, 1_000), { version: 2, previous: Old }, statics);
  const writeOld = (run, where?) => run.done(proposeOld(run.cluster.node(1), [['pay', 1]], where));

  test('is refused as the class of a machine', async () => {
    await expect(start(Old)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringMatching(/Wallet extends a class of gaios\/migrate.*static previous/),
    });
  });

  test('is left at the first call, at a follower, whatever holds upgrades', async () => {
    const run = await start(successor({ holdUpgrade: true }), { node: { holdUpgrades: true } });
    await writeOld(run);
    expect(await run.done(run.list.pay(1))).toBe(1_002);
    await deploy(run, run.code.Class);
    expect(await onEveryNode(run)).toEqual([{ paid: 1_002 }, { paid: 1_002 }, { paid: 1_002 }]);
  });

  test('is left without any call, although a voter and another group are down', async () => {
    const run = await start(successor(), { groupCount: 2 });
    const { cluster, done } = run;
    await writeOld(run, { groupIdx: 1 });
    for (const nodeId of [1, 2]) await done(cluster.node(3).removeMember(1, nodeId));
    cluster.crash(3);
    await cluster.advance(5_000);
    await writeOld(run);
    await cluster.advance(1_000);
    expect(statusOn(run, 1).machines[0].version).toBe(2);
  });

  test('serves no call while a running voter lacks its successor', async () => {
    const run = await start(successor());
    await deploy(run, successor({ version: 3 }), [3]);
    await writeOld(run);
    const wallet = run.cluster.node(1).machine(1);
    for (const call of [() => wallet.pay(1), () => wallet.all()])
      expect(await run.failure(call())).toMatchObject({
        code: 'NOT_DEPLOYED',
        outcome: 'not-executed',
        facts: { nodeIds: [3] },
      });
    await deploy(run, successor(), [3]);
    expect(await run.done(wallet.pay(1))).toBe(1_002);
  });

  test('keeps its data while the migration fails, and calls say why', async () => {
    class Broken extends successor() {
      static previous = Old;
      static migrate = () => JSON.parse('a typo');
      constructor(options) {
        super(options);
        this.migrations?.push('a typo');
      }
    }
    const run = await start(Broken);
    await writeOld(run);
    expect(await run.failure(run.list.pay(1))).toMatchObject({
      code: 'NOT_DEPLOYED',
      message: expect.stringContaining('migration to version 2 of Broken failed'),
    });
    await deploy(run, successor());
    expect(await run.done(run.cluster.node(1).machine(1).pay(1))).toBe(1_002);
  });

  test('stalls a node that does not have it, and the message names gaios/migrate', async () => {
    const run = await start(successor());
    await deploy(run, class extends successor() {}, [3]);
    await writeOld(run);
    await run.cluster.advance(1_000);
    expect(statusOn(run, 3)).toMatchObject({
      state: 'stalled',
      reason: expect.stringContaining('gaios/migrate'),
    });
  });
});
