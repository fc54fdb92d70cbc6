/** What readiness and status make of a stall that all replicas share, and of one that they do not. */

import { TestCluster } from '@gaios/testkit/cluster';
import { describe, expect, test } from '@jest/globals';
import { StrictMachine, unchecked } from '../../../../node/src/index.ts';
import { StrictSqliteMachine } from '../../../sm-sqlite/src/index.ts';
import { startWallets, StrictWallet, withFee } from './wallet.ts';

const IDS = [1, 2, 3];

const recurse = () => recurse() + 1;

class Throwing extends StrictWallet {
  act() {
    recurse();
  }
}

const codes = (cluster, options) =>
  cluster.nodes.map((node) =>
    node
      .readiness(options)
      .reasons.map(({ code, nodeId = '' }) => `${code} ${nodeId}`.trim())
      .join(),
  );
const traffic = (cluster) => codes(cluster, { forTraffic: true });
const restart = (cluster) => codes(cluster, { forRestart: true });
const ALL = ['', '', ''];

const stallAll = async (options) => {
  const world = await startWallets(() => Throwing, options);
  await world.done(world.at(1).pay(100));
  await expect(world.done(world.at(1).do({ timeoutMs: 5_000 }))).rejects.toThrow('call stack');
  await world.cluster.advance(10_000);
  return world;
};

/** The rolling restart of docs/operating.md. Returns the node at which it stops, and fails if it takes another out of service. */
const roll = async ({ cluster, deploy }, Class) => {
  for (const nodeId of IDS) {
    expect(await cluster.clock.runUntil(() => restart(cluster).join('') === '', 30_000)).toBe(true);
    await deploy(nodeId, Class);
    const isReady = () => cluster.node(nodeId).readiness({ forTraffic: true }).ready;
    if (!(await cluster.clock.runUntil(isReady, 30_000))) return nodeId;
    await cluster.advance(20_000);
    expect(traffic(cluster)).toEqual(ALL);
  }
  return undefined;
};

describe('a command that runs out of stack on all replicas', () => {
  test('takes no node out of service, and a rolling restart delivers corrected code', async () => {
    const world = await stallAll();
    const { cluster, group, done, at } = world;
    expect(codes(cluster)).toEqual(IDS.map(() => 'GROUP_NOT_RUNNING'));
    expect(traffic(cluster)).toEqual(ALL);
    expect(group(2).stall).toEqual({
      nodeIds: IDS,
      extent: 'all',
      advice: expect.stringContaining('rolling restart'),
    });
    expect(await roll(world, StrictWallet)).toBeUndefined();
    expect([codes(cluster), group(1).stall]).toEqual([ALL, undefined]);
    expect(await done(at(3).balance())).toBe(1_900);
  });

  test('stays shared while the others get corrected code, and over a restart with the old code', async () => {
    const { cluster, group, deploy } = await stallAll();
    await deploy(2);
    await cluster.advance(3_000);
    expect(traffic(cluster)).toEqual(ALL);
    await deploy(1, StrictWallet);
    await cluster.advance(30_000);
    expect(group(1).stall).toMatchObject({ nodeIds: [2, 3], extent: 'remaining' });
  });

  test('lets no node go whose votes the others need', async () => {
    const { cluster } = await stallAll();
    await cluster.stop(3);
    await cluster.advance(3_000);
    expect(traffic(cluster)).toEqual(['', '']);
    expect(restart(cluster)).toEqual(['PEER_DOWN 3,NO_QUORUM_WITHOUT', 'PEER_DOWN 3,NO_QUORUM_WITHOUT']);
  });

  test('does not excuse new code that fails earlier', async () => {
    class Worse extends StrictWallet {
      fee() {
        return recurse();
      }
    }
    expect(await roll(await stallAll(), Worse)).toBe(1);
  });

  test('does not excuse a database with the wrong class, which stalls at the same instance', async () => {
    class Table extends StrictSqliteMachine {
      static smId = 1;
      migrations = ['CREATE TABLE t (a)'];
      pay = this.command(unchecked(), () => {});
      do = this.command(unchecked(), recurse);
    }
    class Migrated extends Table {
      migrations = ['CREATE TABLE t (a)', 'CREATE TABLE u (a)'];
    }
    const world = await startWallets(() => Table);
    await world.done(world.at(1).pay(100));
    await expect(world.done(world.at(1).do({ timeoutMs: 5_000 }))).rejects.toThrow('call stack');
    await world.cluster.advance(10_000);
    expect(await roll(world, Migrated)).toBe(1);
  });
});

describe('a fault of one node', () => {
  class NewShape extends StrictWallet {
    state = { cents: 2_000, filler: [], fees: 0 };
  }
  class Second extends StrictWallet {
    static version = 2;
    static previous = StrictWallet;
  }

  test.each([
    ['a changed class without a version', StrictWallet, NewShape, 'PEER_STALLED 1'],
    ['a missing version', Second, StrictWallet, 'PEER_STALLED 1'],
    ['a refused replay', StrictWallet, withFee(StrictWallet), 'PEER_DIFFERS 1'],
  ])('%s stops a deployment there, until it has the old code again', async (_, Old, New, reason) => {
    const world = await startWallets(() => Old);
    const { cluster, done, at, group, deploy } = world;
    await done(at(2).pay(100));
    expect(await roll(world, New)).toBe(1);
    expect(traffic(cluster)).toEqual(['GROUP_NOT_RUNNING', '', '']);
    expect(restart(cluster).slice(1)).toEqual([reason, reason]);
    expect(group(2).stall).toMatchObject({ nodeIds: [1], extent: 'some' });

    // Its peers cannot speak for the group while they are down.
    for (const nodeId of [2, 3]) await cluster.stop(nodeId);
    await cluster.advance(20_000);
    expect(traffic(cluster)).toEqual(['GROUP_NOT_RUNNING']);

    for (const nodeId of [2, 3, 1]) await deploy(nodeId, Old);
    await cluster.advance(20_000);
    expect([traffic(cluster), restart(cluster), group(2).stall]).toEqual([ALL, ALL, undefined]);
  });

  test('is shared if all nodes got that code at once, and a rolling restart takes it back', async () => {
    const world = await startWallets(() => StrictWallet);
    const { cluster, done, at, group, deploy } = world;
    await done(at(2).pay(100));
    await cluster.advance(10_000);
    for (const nodeId of IDS) await cluster.stop(nodeId);
    for (const nodeId of IDS) await deploy(nodeId, withFee(StrictWallet));
    await cluster.advance(10_000);
    expect([traffic(cluster), group(1).stall.extent]).toEqual([ALL, 'all']);
    expect(await roll(world, StrictWallet)).toBeUndefined();
    expect(await done(at(3).balance())).toBe(1_900);
  });
});

test('a group without a quorum takes no node out of service, unless that node is cut off', async () => {
  class Counter extends StrictMachine {
    static smId = 1;
    state = {};
    add = this.command(unchecked(), () => {});
  }
  const cluster = await TestCluster.start({ voters: 5, stateMachines: () => [new Counter()] });
  await cluster.complete(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1, 4, 5] }));
  await cluster.advance(3_000);
  cluster.partition([
    [1, 2, 3],
    [4, 5],
  ]);
  await cluster.advance(10_000);
  expect(cluster.node(1).status().groups[1].quorumWaitsFor).toEqual([4, 5]);
  expect(traffic(cluster)).toEqual([...ALL, 'NO_QUORUM', 'NO_QUORUM']);
});
