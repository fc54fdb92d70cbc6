/** The version with which a recipe begins while a voter is down. */

import { LockMachine, Locks } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { start } from './stage.ts';

/** Takes the first lock while node 3 is down. */
const begin = async (oldNodeIds) => {
  const { cluster, run, failureOf } = await start({
    voters: 3,
    stateMachines: (_, nodeId) => [
      oldNodeIds.includes(nodeId) ? new (class extends LockMachine {})() : new LockMachine(),
    ],
  });
  await cluster.advance(1_000);
  await cluster.stop(3);
  await cluster.waitForLeaders();
  const node = cluster.node(1);
  await run(new Locks(node).acquire('first'));
  const version = () => node.status().groups[0].machines[0].version;
  return { cluster, run, failureOf, node, version };
};

test('on a new cluster, it is the newest', async () => {
  const { cluster, run, node, version } = await begin([]);
  expect(version()).toBe(2);
  expect((await run(new Locks(node).tryAcquire('second'))).isHeld()).toBe(true);
  await cluster.close();
});

test('if that voter had only version 1, it is version 1, until the operator goes on without the voter', async () => {
  const { cluster, run, failureOf, node, version } = await begin([3]);
  expect(version()).toBe(1);
  const admin = node.machineAdmin(LockMachine);
  expect(await failureOf(admin.upgrade({ without: [2] }))).toMatchObject({ facts: { nodeIds: [3] } });
  expect(await run(admin.upgrade({ without: [3] }))).toBe(2);
  expect((await run(new Locks(node).tryAcquire('second'))).isHeld()).toBe(true);
  await cluster.close();
});
