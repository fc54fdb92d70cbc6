/** One client that goes from group to group, in whole nodes on virtual time: what the disks have to do for it. */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { Counter, COUNTER, text } from '@gaios/test-harness/machines';

const GROUPS = 60;

let cluster: TestCluster;
/** The commits of each node in the last round and since, fewest first. */
let commits: () => number[];

beforeEach(async () => {
  // A round of comparisons would add commits of its own.
  const tuning = { compareIntervalMs: 0 };
  cluster = await TestCluster.start({
    groupCount: GROUPS,
    stateMachines: () => [new Counter()],
    // The test lets node 1 lead all groups.
    node: { tuning, balanceMasters: false },
  });
  const leader = cluster.node(1);
  await cluster.until('all are led', () => leader.status().groups.every((group) => group.leader !== 0));
  await cluster.advance(2_000);
  for (const { groupIdx, leader: other } of leader.status().groups)
    if (other !== 1) await cluster.complete(cluster.node(other).transferMaster(groupIdx, 1));
  const round = async (): Promise<void> => {
    for (let groupIdx = 0; groupIdx < GROUPS; groupIdx++) {
      await cluster.complete(leader.propose(groupIdx, text('a'), COUNTER));
      await cluster.advance(2);
    }
  };
  // A new leader compares the voters until the needed one has come first.
  for (let rounds = 0; rounds < 5; rounds++) await round();
  await cluster.advance(2_000);
  const counts = cluster.nodes.map((node) => {
    const count = { commits: 0 };
    node.on('commit', () => count.commits++);
    return count;
  });
  commits = () => counts.map((count) => count.commits).toSorted((a, b) => a - b);
  await round();
});

afterEach(() => cluster.close());

test('the voter beyond the quorum writes the proposals of many groups at once', async () => {
  await cluster.advance(100);
  expect(commits()[0]).toBeLessThan(GROUPS / 4);
  expect(commits()[1]).toBeGreaterThanOrEqual(GROUPS);
});

test('groups that have fallen silent note together how far their logs are chosen', async () => {
  await cluster.advance(2_000);
  expect(commits().at(-1)).toBeLessThan(1.5 * GROUPS);
  await cluster.waitForConvergence();
});
