/**
 * A former leader is still alive but cannot lead any more. Another node must take over, whether the former leader says
 * so or not.
 */

import { afterEach, expect, test } from '@jest/globals';
import type { Node } from '../../../node/src/index.ts';
import { TestCluster } from '@gaios/testkit/cluster';
import { COUNTER, countersIn, text, type Counter } from '@gaios/test-harness/machines';

let cluster: TestCluster;
let machines: Map<number, Counter>;

const start = async (): Promise<{ leader: Node; others: Node[] }> => {
  machines = new Map();
  cluster = await TestCluster.start({
    stateMachines: countersIn(machines),
  });
  const leader = cluster.leaderOf(0);
  if (leader === undefined) throw new Error('no leader');
  await cluster.complete(add(leader, 'a'));
  await cluster.advance(2_000);
  return { leader, others: cluster.nodes.filter((node) => node !== leader) };
};

const add = (node: Node, value: string, timeoutMs = 10_000): Promise<unknown> =>
  node.propose(0, text(value), COUNTER, { timeoutMs });

/** Stops the group on this node: its machine breaks a rule, as it returns too few results for a batch. */
const breakGroup = async (node: Node): Promise<void> => {
  Object.assign(machines.get(node.nodeId) ?? {}, { executeBatch: () => [] });
  add(node, 'x').catch(() => {});
  await cluster.advance(500);
  expect(node.status().groups[0]?.state).toBe('stopped');
};

afterEach(async () => {
  await cluster.close();
});

test('a leader that lost its disk and is back before anybody noticed is replaced', async () => {
  const { leader, others } = await start();
  cluster.loseDisk(leader.nodeId);
  await cluster.advance(300);
  await cluster.complete(cluster.boot(leader.nodeId));
  for (const node of others) expect(await cluster.complete(add(node, 'b'))).toMatchObject({ batchIndex: 0 });
});

test('a leader that restarts at once without its state machine is replaced', async () => {
  const { leader, others } = await start();
  cluster.crash(leader.nodeId);
  await cluster.advance(300);
  const booting = cluster.boot(leader.nodeId, { stateMachines: () => [] });
  booting.catch(() => {});
  for (const node of others) expect(await cluster.complete(add(node, 'b'))).toMatchObject({ batchIndex: 0 });
});

test('if the group has stopped at its leader, others can propose', async () => {
  const { leader, others } = await start();
  await breakGroup(leader);
  for (const node of others) expect(await cluster.complete(add(node, 'b'))).toMatchObject({ batchIndex: 0 });
});

test('if the group has stopped at its leader, others can read', async () => {
  const { leader, others } = await start();
  await breakGroup(leader);
  for (const node of others) {
    const read = node.read(0, COUNTER, 'count', { timeoutMs: 10_000 });
    expect(await cluster.complete(read)).toMatchObject({ result: expect.any(Number) });
  }
});

test('a leader closes while its successor lacks the machine: the third node leads', async () => {
  const { leader, others } = await start();
  const [successor, third] = others.map(({ nodeId }) => nodeId) as [number, number];
  cluster.crash(successor);
  await cluster.complete(cluster.boot(successor, { stateMachines: () => [] }));
  await cluster.advance(1_000);
  await cluster.complete(leader.close());
  await cluster.until('the third one to lead', () => cluster.leaderOf(0)?.nodeId === third);
  const read = cluster.node(third).read(0, COUNTER, undefined);
  expect(await cluster.complete(read)).toMatchObject({ instanceId: expect.any(Number) });
});

test('if lost disks leave no quorum, the error at the other voter names them', async () => {
  machines = new Map();
  cluster = await TestCluster.start({ voters: 2, stateMachines: countersIn(machines) });
  cluster.loseDisk(2);
  await cluster.complete(cluster.boot(2));
  const said = add(cluster.node(1), 'a', 5_000).catch((error: unknown) => error);
  expect(await cluster.complete(said)).toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/no leader is known \(all voters are up; .* the disk has changed: 2\)$/),
    facts: { isFounded: true, down: [], unbound: [2], silent: [] },
  });
});
