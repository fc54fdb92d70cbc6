/** The replicas of a typed machine differ, and no state has a majority. */

import { describe, expect, test } from '@jest/globals';
import { startWallets, StrictWallet } from './wallet.ts';

const feeOfNode = (nodeId) =>
  class extends StrictWallet {
    fee() {
      return nodeId;
    }
  };

const start = async (classOf, options) => {
  const world = await startWallets(classOf, options);
  const { cluster, at, done } = world;
  const endOf = (call) => done(call.catch(({ code, outcome }) => `${code} ${outcome}`));
  const answers = async (nodeId) => [await endOf(at(nodeId).pay(0)), await endOf(at(nodeId).balance())];
  const fork = async () => {
    await done(at(1).pay(100));
    await cluster.advance(10_000);
  };
  return { ...world, answers, fork };
};

const REFUSED = ['GROUP_STALLED not-executed', 'GROUP_STALLED not-executed'];

describe('replicas that all differ', () => {
  test('refuse commands and linearizable views, on a learner and after a restart too, until a state is chosen', async () => {
    const { cluster, at, done, answers, fork, deploy, resolve } = await start(feeOfNode, { learners: 1 });
    await fork();
    for (const nodeId of [1, 2, 3, 4]) expect(await answers(nodeId)).toEqual(REFUSED);
    await deploy(3);
    expect(await answers(3)).toEqual(REFUSED);
    await expect(done(at(1).pay(1))).rejects.toThrow(/no state has a majority.*gaios fork resolve --group 0/);
    await resolve(2, [1, 3, 4]);
    for (const node of cluster.nodes) expect(await done(node.machine(1).balance())).toBe(1_898);
    await done(at(1).do());
  });

  test('show their own states to local views, and end a live view', async () => {
    const { cluster, at, done, fork } = await start(feeOfNode);
    await fork();
    const local = cluster.nodes.map((node) => node.machine(1).balance({ consistency: 'local' }));
    expect(await done(Promise.all(local))).toEqual([1_899, 1_898, 1_897]);
    const first = at(1).live('balance')[Symbol.asyncIterator]().next();
    await expect(done(first)).rejects.toMatchObject({ code: 'GROUP_STALLED' });
  });
});

test('two replicas that differ refuse calls until the third is back, and decides', async () => {
  const { cluster, answers, fork, deploy } = await start((nodeId) =>
    nodeId === 2 ? feeOfNode(2) : StrictWallet,
  );
  await cluster.stop(3);
  await fork();
  expect([await answers(1), await answers(2)]).toEqual([REFUSED, REFUSED]);
  await deploy(3);
  await cluster.advance(10_000);
  expect(await answers(1)).toEqual([undefined, 1_900]);
});
