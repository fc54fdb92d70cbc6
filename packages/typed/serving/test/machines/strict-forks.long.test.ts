/** What a strict replica does when it differs from a majority, or from its own past. */

import { describe, expect, test } from '@jest/globals';
import { everywhere, NONE, startWallets, StrictWallet, withFee } from './wallet.ts';

const WithFee = withFee(StrictWallet);
const start = (options) => startWallets(() => StrictWallet, options);

describe('a damaged state', () => {
  test('is replaced by that of the majority; the second time, the replica waits for the operator', async () => {
    const { cluster, at, done, forks, balances, machines, reloads, resolve, isReady } = await start();
    await done(at(1).do());
    const damage = async () => {
      machines.get(1).state.cents++;
      await done(at(2).pay(100));
      await cluster.advance(30_000);
    };
    await damage();
    expect([balances(), forks(), reloads(), isReady(1)]).toEqual([[1_900, 1_900, 1_900], NONE, 1, true]);
    await damage();
    expect([forks(), reloads(), isReady(1)]).toEqual([everywhere('1 repeated waits'), 1, false]);
    await resolve(2, [1]);
    expect([balances(), forks(), isReady(1)]).toEqual([[1_800, 1_800, 1_800], NONE, true]);
  });

  test('does not come back from a checkpoint after a crash', async () => {
    const { cluster, at, done, forks, balances, machines, group } = await start();
    await done(at(1).do());
    machines.get(1).state.cents++;
    await done(at(2).pay(100));
    await done(cluster.node(1).checkpoint(0));
    await cluster.until('node 1 stops', () => group(1).state === 'stalled');
    cluster.partition([[1], [2, 3]]);
    await cluster.advance(100);
    await cluster.restart(1);
    expect(group(1).state).toBe('stalled');
    cluster.heal();
    await cluster.advance(30_000);
    expect([balances(), forks()]).toEqual([[1_900, 1_900, 1_900], NONE]);
  });
});

describe('the advice', () => {
  test('after a replay that differs under the same class names other causes', async () => {
    let fee = 0;
    class Imported extends StrictWallet {
      fee() {
        return fee;
      }
    }
    const { cluster, at, done, deploy, group, forks } = await startWallets(() => Imported);
    await done(at(2).pay(100));
    await cluster.stop(3);
    fee = 75;
    await deploy(3);
    await cluster.advance(10_000);
    expect(forks()).toEqual(everywhere('3 replay waits'));
    for (const text of [group(3).reason, group(1).forks[0].text]) {
      expect(text).toMatch(
        /class is unchanged.*helper.*version of Node.js.*clock or chance in the initial state/,
      );
      expect(text).not.toMatch(/has changed|previous code/);
    }
  });

  test.each([
    ['keep', 1_725, ({ deploy }) => deploy(3, WithFee)],
    [
      'undo',
      1_800,
      async ({ deploy, resolve }) => {
        for (const nodeId of [1, 2]) await deploy(nodeId, StrictWallet);
        await resolve(3, [1, 2]);
      },
    ],
  ])('for the only node with the old code works to %s the change', async (_, cents, follow) => {
    const world = await start();
    const { cluster, at, done, deploy, group, forks, balances } = world;
    await done(at(2).pay(100));
    await done(Promise.all(cluster.nodes.map((node) => node.checkpoint(0))));
    for (const nodeId of [1, 2]) await deploy(nodeId, WithFee).then(() => cluster.advance(10_000));
    await done(at(1).pay(100));
    for (const next of [() => deploy(3), () => follow(world)]) {
      await cluster.advance(10_000);
      for (const text of [group(3).reason, group(1).forks[0].text]) {
        expect(text).toMatch(
          /the code on the other nodes has changed.*restart node 3 with their code.*--keep 3/,
        );
        expect(text).not.toMatch(/previous code/);
      }
      await next();
    }
    await cluster.advance(30_000);
    expect([balances(), forks()]).toEqual([[cents, cents, cents], NONE]);
  });
});

describe('a fee without a new version', () => {
  /** Whether the node is ready at any time in the next half minute. */
  const getsReady = ({ cluster, isReady }, nodeId) => cluster.clock.runUntil(() => isReady(nodeId), 30_000);

  test.each([
    ['a clean stop', () => {}],
    ['a crash', ({ cluster }) => cluster.advance(8_000).then(() => cluster.crash(3))],
  ])('stops at the first node after %s, and the previous code mends it', async (_, end) => {
    const world = await start();
    const { cluster, at, done, forks, balances, deploy, group, reloads } = world;
    await done(Promise.all([at(2).pay(100), at(2).pay(100)]));
    await end(world);
    await deploy(3, WithFee);
    expect(await getsReady(world, 3)).toBe(false);
    expect([forks(), reloads()]).toEqual([everywhere('3 replay waits'), 0]);
    expect(group(3).reason).toMatch(/changed what old commands do.*previous code.*gaios fork resolve/);
    await expect(done(at(3).balance({ timeoutMs: 500 }))).rejects.toMatchObject({ code: 'GROUP_STALLED' });
    const forRestart = (nodeId) =>
      cluster
        .node(nodeId)
        .readiness({ forRestart: true })
        .reasons.map(({ code }) => code);
    expect([forRestart(2), forRestart(3)]).toEqual([['PEER_DIFFERS'], []]);

    // It still votes.
    await cluster.stop(1);
    await done(at(2).pay(100));
    await deploy(1);

    await deploy(3);
    expect(await getsReady(world, 3)).toBe(false);
    await deploy(3, StrictWallet);
    expect(await getsReady(world, 3)).toBe(true);
    await cluster.advance(1_000);
    expect([balances(), forks(), reloads()]).toEqual([[1_700, 1_700, 1_700], NONE, 0]);
  });

  test('gets into no checkpoint while the log is replayed', async () => {
    const { cluster, at, done, balances, deploy, code } = await start();
    for (let count = 0; count < 20; count++) await done(at(2).pay(10));
    await cluster.stop(3);
    code.set(3, WithFee);
    await done(cluster.boot(3, { tuning: { checkpointEveryInstances: 5, executeSliceCount: 1 } }));
    await cluster.advance(5_000);
    expect(cluster.node(3).listCheckpoints(0)).toEqual([]);
    await deploy(3, StrictWallet);
    expect(balances()).toEqual([1_800, 1_800, 1_800]);
  });

  test('that the replay does not meet is found before the node is ready, if commands have come meanwhile', async () => {
    const world = await start();
    const { cluster, at, done, forks, deploy, reloads } = world;
    await done(at(2).do());
    await cluster.stop(3);
    await done(at(2).pay(100));
    await deploy(3, WithFee);
    expect(await getsReady(world, 3)).toBe(false);
    expect([forks(), reloads()]).toEqual([everywhere('3 code waits'), 0]);
  });

  test('that shows later is hidden neither by a reload nor by a restart behind a checkpoint', async () => {
    const world = await start();
    const { cluster, at, done, forks, balances, deploy, reloads } = world;
    await done(at(2).do());
    await deploy(3, WithFee);
    expect(await getsReady(world, 3)).toBe(true);
    await done(at(2).pay(100));
    await done(cluster.node(3).checkpoint(0));
    await cluster.advance(20_000);
    await deploy(3);
    expect(await getsReady(world, 3)).toBe(false);
    expect([forks(), reloads()]).toEqual([everywhere('3 code waits'), 0]);
    await deploy(3, StrictWallet);
    expect(await getsReady(world, 3)).toBe(true);
    expect([balances(), forks()]).toEqual([[1_900, 1_900, 1_900], NONE]);
  });

  test('stays stopped when the node needs a checkpoint to vote', async () => {
    const tuning = { holdLogCount: 0, cleanSettleMs: 0, cleanLagMax: 0 };
    const world = await start({ node: { tuning } });
    const { cluster, at, done, deploy, group } = world;
    await done(at(2).pay(100));
    await cluster.stop(3);
    await done(at(2).do());
    const { instanceId } = await done(cluster.node(2).checkpoint(0));
    await cluster.until('the log is cut', () =>
      [1, 2].every((nodeId) => group(nodeId).minChosen >= instanceId),
    );
    await deploy(3, WithFee);
    expect(await getsReady(world, 3)).toBe(false);
    expect(group(3).executedUpTo).toBeGreaterThanOrEqual(instanceId);
  });

  test.each([1, 3])('on all %i nodes stops them, until the operator overrides that', async (voters) => {
    const { cluster, at, done, deploy, resolve, balances, group } = await start({ voters });
    await done(at(1).pay(100));
    await cluster.close();
    const { nodeIds } = cluster;
    for (const nodeId of nodeIds) await deploy(nodeId, WithFee);
    await cluster.advance(10_000);
    expect(nodeIds.map((nodeId) => group(nodeId).state)).toEqual(nodeIds.map(() => 'stalled'));
    await resolve(1, nodeIds.slice(1));
    for (const nodeId of nodeIds) await deploy(nodeId);
    await done(at(1).pay(100));
    await cluster.advance(10_000);
    expect(balances()).toEqual(nodeIds.map(() => 1_650));
    expect(nodeIds.map((nodeId) => group(nodeId).forks ?? group(nodeId).state)).toEqual(
      nodeIds.map(() => 'running'),
    );
  });
});

test('a refactoring is ready within a second of its start', async () => {
  const { cluster, at, done, deploy, isReady, events } = await start();
  await done(at(2).pay(100));
  await deploy(
    3,
    class extends StrictWallet {
      fee() {
        return 1 - 1;
      }
    },
  );
  await cluster.until('node 3 is ready', () => isReady(3), 1_000);
  expect(events).toEqual([]);
});

test('an operator can keep the state of a replica that was about to reload, also after its restart', async () => {
  const { cluster, at, done, forks, balances, machines, group, resolve } = await start();
  await done(at(1).do());
  machines.get(1).state.cents++;
  await done(at(2).pay(100));
  await done(cluster.node(1).checkpoint(0));
  await cluster.until('node 1 stops', () => group(1).state === 'stalled');
  cluster.partition([[1], [2, 3]]);
  await cluster.advance(100);
  await cluster.restart(1);
  for (const nodeId of [2, 3]) await done(cluster.node(nodeId).reloadState(0, 1));
  cluster.heal();
  await resolve(1, []);
  await cluster.advance(30_000);
  expect([balances(), forks()]).toEqual([[1_901, 1_901, 1_901], NONE]);
});

test('a fee in a new version raises no alarm, and that version is compared', async () => {
  class Next extends WithFee {
    static version = 2;
    static previous = StrictWallet;
  }
  const { cluster, at, done, deploy, isReady, events, balances, machines } = await startWallets(
    () => StrictWallet,
  );
  for (const nodeId of [1, 2, 3]) {
    await done(at(2).pay(100));
    await deploy(nodeId, Next);
    await cluster.until('it is ready', () => isReady(nodeId), 3_000);
    await cluster.advance(6_000);
  }
  await done(at(2).pay(100));
  await deploy(1);
  await cluster.advance(6_000);
  expect([events, balances()]).toEqual([[], [1_525, 1_525, 1_525]]);
  machines.get(1).state.cents++;
  await done(at(2).do());
  await cluster.advance(20_000);
  expect(balances()).toEqual([1_525, 1_525, 1_525]);
});

test('a state that differs while the previous version is in force is found', async () => {
  class Next extends StrictWallet {
    static version = 2;
    static previous = StrictWallet;
  }
  const { cluster, at, done, machines, events } = await startWallets((nodeId) =>
    nodeId === 1 ? Next : StrictWallet,
  );
  await done(at(2).pay(100));
  await cluster.advance(6_000);
  expect(events).toEqual([]);
  machines.get(2).state.cents++;
  await done(at(2).do());
  await cluster.advance(6_000);
  expect(new Set(events.map(({ nodeId }) => nodeId))).toEqual(new Set([2]));
});
