/** A class outside a release is edited after its process was killed, so that no round has confirmed its last commands. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@gaios/test-harness/kinds';
import { TestCluster } from '@gaios/testkit/cluster';
import { afterEach, describe, expect, test } from '@jest/globals';
import { Node, StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { freePort } from '../../../../../test/support/ports.ts';

/** The fee is no part of the source of the class, and shows in no reply. */
const inMemory = (fee) =>
  class Wallet extends StrictMachine {
    static smId = 1;
    state = { cents: 0 };
    deposit = this.command(unchecked(), (cents) => void (this.state.cents += cents - fee));
    balance = this.view(() => this.state.cents);
  };

const onSqlite = (fee) =>
  class Wallet extends StrictSqliteMachine {
    static smId = 1;
    migrations = ['CREATE TABLE deposits (cents INTEGER)'];
    deposit = this.command(
      unchecked(),
      (cents) => void this.database.run('INSERT INTO deposits VALUES (?)', cents - fee),
    );
    balance = this.view(() => this.database.value('SELECT total(cents) FROM deposits'));
  };

const made = [];
afterEach(() => {
  for (const machine of made.splice(0)) machine.close?.();
});

const outcomesInMemory = () => {
  const bytes = new Uint8Array(2 ** 16);
  return { read: () => bytes, write: (record, position) => bytes.set(record, position) };
};

/** Each process gets an empty database, as if the last one had committed nothing. */
const start = async (classOf, voters) => {
  const [code, files] = [new Map(), new Map()];
  const stateMachines = (_, nodeId) => {
    made.push(new (code.get(nodeId))({ directory: newFolder() }));
    return made.slice(-1);
  };
  const cluster = new TestCluster({ voters, stateMachines, node: { development: false } });
  const run = async (classFor, nodeIds = cluster.nodeIds) => {
    for (const nodeId of nodeIds) {
      if (cluster.isRunning(nodeId)) cluster.crash(nodeId);
      code.set(nodeId, classFor(nodeId));
      if (!files.has(nodeId)) files.set(nodeId, outcomesInMemory());
    }
    await cluster.complete(
      Promise.all(nodeIds.map((nodeId) => cluster.boot(nodeId, { ports: { outcomes: files.get(nodeId) } }))),
    );
  };
  await run(classOf);
  const at = (nodeId) => cluster.node(nodeId).machine(1);
  const balanceAt = (nodeId, options) =>
    cluster.complete(
      at(nodeId)
        .balance(options)
        .catch(({ code: why }) => why),
    );
  return {
    cluster,
    run,
    balanceAt,
    balances: () =>
      cluster.complete(
        Promise.all(
          cluster.nodeIds.map((nodeId) =>
            at(nodeId)
              .balance()
              .catch(({ code: why }) => why),
          ),
        ),
      ),
    deposit: (nodeId = 1) => cluster.complete(at(nodeId).deposit(100)),
    group: (nodeId) => cluster.node(nodeId).status().groups[0],
  };
};

describe.each([
  ['in memory', inMemory],
  ['on SQLite', onSqlite],
])('%s', (_, walletWith) => {
  test.each([1, 3])(
    '%i nodes refuse the edit, also twice, and the previous code finds everything',
    async (voters) => {
      const { cluster, run, deposit, balances, group } = await start(() => walletWith(0), voters);
      await deposit();
      await deposit();
      await balances();
      for (let count = 0; count < 2; count++) {
        await run(() => walletWith(5));
        await cluster.advance(3_000);
        expect(await balances()).toEqual(Array(voters).fill('GROUP_STALLED'));
        expect(group(1).reason).toMatch(/Wallet now gives the entry .* another outcome.*previous code/);
      }
      await run(() => walletWith(0));
      expect(await balances()).toEqual(Array(voters).fill(200));
    },
  );

  test('a class with a new command is not refused', async () => {
    const { run, deposit, balances } = await start(() => walletWith(0), 1);
    await deposit();
    await run(
      () =>
        class extends walletWith(0) {
          ping = this.command(() => {});
        },
    );
    expect(await balances()).toEqual([100]);
  });
});

test('other writes to the same state are not refused once a round has confirmed that state', async () => {
  const { cluster, run, deposit, balances } = await start(() => inMemory(0), 1);
  await deposit();
  await cluster.advance(6_000);
  await run(
    () =>
      class extends inMemory(0) {
        deposit = this.command(
          unchecked(),
          (cents) => void (this.state = { cents: this.state.cents + cents }),
        );
      },
  );
  expect(await balances()).toEqual([100]);
});

test('the outcomes of a replica that was outvoted do not bind the code that mends it', async () => {
  const { cluster, run, deposit, balances, group } = await start(
    (nodeId) => (nodeId === 3 ? class extends inMemory(5) {} : inMemory(0)),
    3,
  );
  await deposit();
  await cluster.until('node 3 stops', () => group(3).state === 'stalled');
  await run(() => inMemory(0), [3]);
  await cluster.advance(3_000);
  expect(await balances()).toEqual([100, 100, 100]);
});

test.each([
  ['knows of its removal', false],
  ['was down at its removal, and reaches nobody', true],
])('a removed replica that %s serves nothing after an edit', async (_, isDown) => {
  const { cluster, run, deposit, balanceAt } = await start(() => inMemory(0), 3);
  // A vote records what was chosen before it, so only the first deposit is sure to be replayed.
  await deposit(3);
  await deposit(3);
  if (isDown) cluster.crash(3);
  await cluster.complete(cluster.node(1).removeMember(0, 3));
  await cluster.advance(100);
  cluster.partition([[1, 2], [3]]);
  await run(() => inMemory(5), [3]);
  for (const consistency of ['local', 'linearizable'])
    expect(await balanceAt(3, { consistency })).toMatch(/GROUP_STALLED|NOT_A_MEMBER|UNAVAILABLE/);
});

test('a node on a real folder keeps the outcomes in its file', async () => {
  const dataDir = newFolder();
  const port = await freePort();
  const nodes = [{ nodeId: 1, address: `127.0.0.1:${port}` }];
  const run = (fee) =>
    Node.run({
      nodeId: 1,
      nodes,
      dataDir,
      logger: { log() {} },
      stateMachines: () => [new (inMemory(fee))()],
    });
  const path = join(dataDir, 'gaios.outcomes');
  const first = await run(0);
  await first.machine(1).deposit(100);
  const atKill = readFileSync(path);
  await first.close();
  writeFileSync(path, atKill);
  const second = await run(5);
  const refusal = await second
    .machine(1)
    .balance()
    .catch((error) => error);
  await second.close();
  expect(refusal.message).toMatch(/another outcome than before the restart/);
});
