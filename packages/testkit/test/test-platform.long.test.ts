/** A `BaseCluster` that manages itself. */

import { afterEach, expect, test } from '@jest/globals';
import { StateMachine } from '@gaios/sm-base';
import { BaseCluster } from '../src/cluster.ts';

class Counter extends StateMachine {
  smId = 1;
  count = 0;
  execute() {
    return ++this.count;
  }
}

let cluster;
afterEach(() => cluster?.close());

const start = async (options) => {
  const node = { tuning: { heartbeatIntervalMs: 300 } };
  cluster = await BaseCluster.start({
    discover: true,
    stateMachines: () => [new Counter()],
    node,
    ...options,
  });
};
const add = (caller = cluster.nodes.at(-1)) =>
  cluster.complete(caller.stateMachine(1).propose(Uint8Array.of(1)));

test('it scales up and down, and a client follows', async () => {
  await start({ clients: { expose: [1] } });
  const client = await cluster.connect();
  await cluster.scale(5);
  expect([cluster.nodeIds, await add(), await add(client)]).toEqual([[1, 2, 3, 4, 5], 1, 2]);
  await cluster.scale(3);
  expect([cluster.nodeIds.slice(1), await add(), await add(client)]).toEqual([[4, 5], 3, 4]);
});

test.each([
  [false, [4, 5, 6]],
  [true, [1, 2, 3]],
])('a rollout with keepDisks: %s brings the new code to the nodes %j', async (keepDisks, nodeIds) => {
  await start();
  await add();
  const renewed = new Set();
  await cluster.rollOut({ keepDisks, stateMachines: (_, nodeId) => (renewed.add(nodeId), [new Counter()]) });
  expect([cluster.nodeIds, renewed, await add()]).toEqual([nodeIds, new Set(nodeIds), 2]);
});

test('a node keeps its id through a crash, and gets a new one with a new disk', async () => {
  await start();
  await add();
  expect((await cluster.restart(2)).nodeId).toBe(2);
  cluster.loseDisk(2);
  expect((await cluster.restart(2)).nodeId).toBe(4);
  expect([cluster.nodeIds, await add()]).toEqual([[1, 3, 4], 2]);
});

test('a rollout rejects with the error of a node that does not start, and the next one replaces that node', async () => {
  await start();
  await expect(cluster.rollOut({ groupCount: -1 })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' });
  await cluster.rollOut({ groupCount: 1 });
  expect(cluster.nodeIds).toEqual([4, 5, 6]);
});

test('calls that do not fit the cluster say what does', async () => {
  await start();
  await expect(cluster.addNode(4)).rejects.toThrow('call `scale`');
  await expect(cluster.scale('5')).rejects.toThrow('the number of nodes');
  await expect(cluster.rollOut({ disks: true })).rejects.toThrow('It takes keepDisks');
  await expect(new BaseCluster().scale(5)).rejects.toThrow('`discover: true`');
});

test('a placement that is not among the options of the nodes is refused', async () => {
  await expect(start({ placement: 'everywhere' })).rejects.toThrow('`node: { placement }`');
});
