/** A start on a checkpoint in which Gaios 0.7.0 or earlier may have written a text wrongly (CHANGELOG.md, "Changed texts"). */

import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { AUDIT_SM_ID } from '@gaios/sm-base';
import { Proposals } from '../../../../engine/src/requests/proposals.ts';
import { everywhere, NONE, startWallets, StrictWallet, withFee } from './wallet.ts';

const WHOLE = 'ж'.repeat(9_000);
const CUT = `${WHOLE.slice(0, -1)}\0\0`;

let fee = 0;
class Diary extends StrictWallet {
  act(text) {
    return (this.state.filler = text);
  }
  fee() {
    return fee;
  }
}

/** These nodes report their hashes as 0.7.0 did. */
const old = new Set();
beforeEach(() => {
  fee = 0;
  old.clear();
  const propose = Reflect.get(Proposals.prototype, 'propose');
  jest.spyOn(Proposals.prototype, 'propose').mockImplementation(function (request, ...rest) {
    const text = request.smId === AUDIT_SM_ID ? Buffer.from(request.payload).toString() : '{}';
    if (!old.has(JSON.parse(text).nodeId)) return propose.call(this, request, ...rest);
    const payload = Buffer.from(text.replace(',"hasWholeTexts":true', '').replaceAll('"texts/', '"'));
    return propose.call(this, { ...request, payload }, ...rest);
  });
});
afterEach(() => jest.restoreAllMocks());

const start = async (options, { isOld = true } = {}) => {
  if (isOld) for (const nodeId of [1, 2, 3]) old.add(nodeId);
  const errors = [];
  const logger = { log: (level, message) => level === 'error' && errors.push(message) };
  const world = await startWallets(() => Diary, { ...options, node: { logger, ...options?.node } });
  const { cluster, at, done, machines, deploy } = world;
  await done(at(1).do(WHOLE));
  const pay = () => done(at(1).pay(100)).then(() => cluster.advance(8_000));
  await pay();
  return {
    ...world,
    errors,
    pay,
    textAt: (nodeId) => machines.get(nodeId).state.filler,
    /** Only the checkpoint gets this text. */
    checkpoint: async (nodeId, text) => {
      machines.get(nodeId).state.filler = text;
      await done(cluster.node(nodeId).checkpoint(0));
      machines.get(nodeId).state.filler = WHOLE;
    },
    upgrade: async (nodeId, Class) => {
      if (cluster.isRunning(nodeId)) await cluster.stop(nodeId);
      old.delete(nodeId);
      await deploy(nodeId, Class);
      await cluster.advance(6_000);
    },
  };
};

const LOADED = [expect.stringContaining('the log cannot take its place')];

test('the log takes the place of a checkpoint with a cut text', async () => {
  const { checkpoint, pay, upgrade, textAt, balances, errors } = await start({ voters: 1 });
  await checkpoint(1, CUT);
  await pay();
  await upgrade(1);
  expect([textAt(1) === WHOLE, balances(), errors]).toEqual([true, [1_800], []]);
});

test('that also holds for a checkpoint after which the node has reported nothing', async () => {
  const node = { tuning: { checkpointEveryMs: 60_000 } };
  const { cluster, machines, upgrade, textAt } = await start({ voters: 1, node });
  expect(cluster.node(1).listCheckpoints(0)).toEqual([]);
  machines.get(1).state.filler = CUT;
  await cluster.until('a checkpoint', () => cluster.node(1).listCheckpoints(0).length > 0, 200_000);
  cluster.crash(1);
  await upgrade(1);
  expect(textAt(1) === WHOLE).toBe(true);
});

test('a checkpoint of this version stays, whatever its texts end with', async () => {
  const { cluster, at, done, upgrade, errors } = await start({ voters: 1 }, { isOld: false });
  await done(at(1).do(CUT));
  const { id } = await done(cluster.node(1).checkpoint(0));
  await upgrade(1);
  expect([cluster.node(1).listCheckpoints(0), errors]).toMatchObject([[{ id }], []]);
});

test('no replay crosses a state that an operator has kept', async () => {
  const { machines, resolve, pay, upgrade, balances, errors } = await start({ voters: 1 });
  Object.assign(machines.get(1).state, { cents: 1_901, filler: CUT });
  // This also makes a checkpoint.
  await resolve(1, []);
  await pay();
  await upgrade(1);
  expect([balances(), errors]).toEqual([[1_801], LOADED]);
});

test('no replay crosses a change of the class', async () => {
  const { cluster, done, deploy, checkpoint, pay, upgrade, balances, errors } = await start({ voters: 1 });
  await done(cluster.node(1).checkpoint(0));
  await deploy(1, withFee(Diary));
  await pay();
  await checkpoint(1, CUT);
  await upgrade(1, Diary);
  expect([balances(), errors]).toEqual([[1_725], LOADED]);
});

test('the log is not replayed by a class that has changed with the upgrade', async () => {
  const { checkpoint, upgrade, balances, errors } = await start({ voters: 1 });
  await checkpoint(1, CUT);
  await upgrade(1, withFee(Diary));
  expect([balances(), errors]).toEqual([[1_900], LOADED]);
});

test('a replica reloads if it is outvoted in a replay from a checkpoint of an earlier version', async () => {
  const { checkpoint, pay, upgrade, textAt, forks, reloads } = await start();
  // Nothing shows that this letter is wrong.
  await checkpoint(3, `${WHOLE.slice(0, -1)}я`);
  for (const nodeId of [1, 2]) await upgrade(nodeId);
  await pay();
  expect(reloads()).toBe(0);
  await upgrade(3);
  expect([textAt(3) === WHOLE, forks(), reloads()]).toEqual([true, NONE, 1]);
});

test('on a checkpoint of this version, it waits instead', async () => {
  // The report of node 3 follows those of a majority.
  const { cluster, checkpoint, pay, deploy, forks, reloads } = await start({}, { isOld: false });
  await checkpoint(3, WHOLE);
  await pay();
  await cluster.stop(3);
  fee = 75;
  await deploy(3);
  await cluster.advance(10_000);
  expect([forks(), reloads()]).toEqual([everywhere('3 replay waits'), 0]);
});
