/** A state machine that was taken out of a service is missed only if it ever had an operation. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import type { GroupStatus, Node } from '../../../node/src/index.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

const EXTRA = 8;

let cluster: TestCluster;
let hasExtra = true;

afterEach(() => cluster.close());

const start = async (): Promise<void> => {
  hasExtra = true;
  cluster = await TestCluster.start({
    stateMachines: () => [new LogMachine(), ...(hasExtra ? [new LogMachine(EXTRA)] : [])],
    node: { tuning },
  });
};

const propose = (value: string, smId = LOG): Promise<unknown> =>
  cluster.complete(cluster.node(1).propose(0, text(value), smId));

const checkpoint = async (): Promise<void> => {
  await cluster.complete(cluster.node(3).checkpoint(0));
  await cluster.waitForConvergence();
};

const stateOf = (node: Node): GroupStatus | undefined => node.status().groups[0];

const restartWithoutExtra = async (): Promise<Node> => {
  hasExtra = false;
  const node = await cluster.restart(3);
  await cluster.advance(5_000);
  return node;
};

test('a machine that never had an operation is not missed after a checkpoint, and may come back', async () => {
  await start();
  await propose('other');
  await checkpoint();
  const node = await restartWithoutExtra();
  expect(stateOf(node)).toMatchObject({ state: 'running' });
  const extra = new LogMachine(EXTRA);
  node.addStateMachine(0, extra);
  await propose('first', EXTRA);
  await cluster.waitForConvergence();
  expect(extra.log).toEqual(['first']);
});

test('without a machine that had an operation the group stalls and reports it, until the machine is added again', async () => {
  await start();
  await propose('kept', EXTRA);
  await checkpoint();
  // The next checkpoint is made by a process that has executed none of the machine's operations.
  await cluster.restart(3);
  await propose('other');
  await checkpoint();
  const node = await restartWithoutExtra();
  expect(stateOf(node)).toMatchObject({
    state: 'stalled',
    reason: expect.stringContaining(`group 0 has no state machine ${EXTRA}, which had operations`),
  });
  const extra = new LogMachine(EXTRA);
  node.addStateMachine(0, extra);
  await cluster.until('the group to run', () => stateOf(node)?.state === 'running');
  expect(extra.log).toEqual(['kept']);
});
