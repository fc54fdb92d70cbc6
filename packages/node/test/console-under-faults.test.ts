/** What the console says of whole nodes, on virtual time. The page itself is tested in packages/console. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { NodeConsole } from '@gaios/operations/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { Assembly } from '../src/assembly.ts';
import { LogMachine } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

let cluster;
afterEach(() => cluster.close());

const consoleOf = (node) => {
  const status = jest.spyOn(Assembly.prototype, 'status');
  node.status();
  const [assembly] = status.mock.contexts;
  status.mockRestore();
  return new NodeConsole(assembly.runtime, () => assembly.status());
};

class Thrower extends LogMachine {
  execute(value) {
    throw new Error(untext(value));
  }
}

test('groups that stay stalled have a finding for each cause, and an event each', async () => {
  cluster = await TestCluster.start({ groupCount: 10, stateMachines: () => [new Thrower(1)] });
  const node = cluster.node(1);
  const watching = consoleOf(node);
  for (let groupIdx = 0; groupIdx < 10; groupIdx++)
    node.propose(groupIdx, text(groupIdx === 4 ? 'one cause' : 'another'), 1).catch(() => {});
  await cluster.advance(60_000);
  const { health, events } = await cluster.complete(watching.overview());
  expect(health.findings.map((finding) => finding.text)).toEqual([
    expect.stringMatching(/^9 of 10 groups are stalled on all voters/),
    expect.stringMatching(/^group 4 is stalled on all voters/),
  ]);
  const stalls = events.filter((event) => event.text.includes('cannot execute'));
  expect(stalls.map(({ groupIdx }) => groupIdx).toSorted((a, b) => a - b)).toEqual([
    0, 1, 2, 3, 4, 5, 6, 7, 8, 9,
  ]);
  expect(Math.min(...stalls.map(({ count }) => count))).toBeGreaterThan(5);
  expect(events.length).toBeLessThan(20);
});

test('a hand-over is no alarm, and a master that has died is one', async () => {
  cluster = await TestCluster.start({ stateMachines: () => [new LogMachine()] });
  await cluster.advance(5_000);
  const master = cluster.leaderOf(0);
  const [successor, third] = cluster.nodes.filter((node) => node !== master);
  const levelWithoutMaster = async (node, leave) => {
    const watching = consoleOf(node);
    leave();
    await cluster.until('no master', () => node.getMaster(0) === 0);
    return (await cluster.complete(watching.overview())).health.level;
  };
  expect(await levelWithoutMaster(master, () => void master.transferMaster(0, successor.nodeId))).toBe(
    'changing',
  );
  await cluster.advance(5_000);
  expect(await levelWithoutMaster(third, () => cluster.crash(successor.nodeId))).toBe('unavailable');
});
