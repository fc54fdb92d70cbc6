/** A transfer to a node that cannot lead is refused before anything changes. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { decodePayload } from '@gaios/proto';
import { COUNTER, countersIn, text } from '@gaios/test-harness/machines';

let cluster;
afterEach(() => cluster.close());

const start = async () => {
  const machines = new Map();
  cluster = await TestCluster.start({ stateMachines: countersIn(machines) });
  await cluster.advance(3_000);
  const master = cluster.leaderOf(0);
  const [target, third] = cluster.nodeIds.filter((nodeId) => nodeId !== master.nodeId);
  const add = () => cluster.complete(master.propose(0, text('a'), COUNTER, { timeoutMs: 100 }));
  return { master, target, third, machine: machines.get(target), add };
};

const stall = (machine) => (machine.broken = () => JSON.parse('{'));

test.each([
  ['is stalled', stall, 'is stalled on node'],
  [
    'is stalled, and its report was lost',
    (machine) => {
      stall(machine);
      cluster.network.filter = ({ payload }) => decodePayload(payload).kind !== 'stalls';
    },
    'cannot execute the group now',
  ],
  ['has stopped the group', (machine) => (machine.executeBatch = () => []), 'does not answer for the group'],
  ['is down', (_, target) => cluster.crash(target), 'is not up'],
])('the target %s', async (_, harm, cause) => {
  const { master, target, machine, add } = await start();
  harm(machine, target);
  await add();
  await cluster.advance(10_000);
  const changes = [];
  master.on('leaderChange', (change) => changes.push(change));

  const transfer = master.transferMaster(0, target).catch((error) => error);
  await add();
  expect(await cluster.complete(transfer)).toMatchObject({
    code: 'TRANSFER_FAILED',
    message: expect.stringContaining(cause),
  });
  await cluster.advance(10_000);
  expect([changes, master.isMaster(0)]).toEqual([[], true]);
});

test.each([0, 1])('a master that closes passes over a stalled voter (%i)', async (which) => {
  const machines = new Map();
  cluster = await TestCluster.start({ stateMachines: countersIn(machines) });
  const master = cluster.leaderOf(0);
  const others = cluster.nodeIds.filter((nodeId) => nodeId !== master.nodeId);
  const [stalled, sound] = [others[which], others[1 - which]];
  stall(machines.get(stalled));
  await cluster.complete(master.propose(0, text('a'), COUNTER));
  await cluster.advance(10_000);
  const leaders = new Set();
  cluster.node(sound).on('leaderChange', ({ leader }) => leader !== 0 && leaders.add(leader));
  const closing = master.close();
  await cluster.advance(50);
  expect([...leaders]).toEqual([sound]);
  await cluster.complete(closing);
});
