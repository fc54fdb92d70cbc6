/** The option `placement`. */

import { expect, test } from '@jest/globals';
import { add, cluster, Counter, Counter2, start, VALUE, warnings } from './cluster.ts';

const everywhere = { placement: 'everywhere' };
const replicaCount = () => cluster.nodes.flatMap((node) => node.status().groups).length;

/** Every node that runs keeps proposing to every group. Returns the list of failures. */
const keepProposing = (isMeant = () => true) => {
  const failures = [];
  const round = () => {
    for (const node of cluster.nodes.filter((each) => isMeant(each) && each.status().state === 'running'))
      for (const groupIdx of [0, 1, 2])
        node.propose(groupIdx, VALUE, 1).catch((error) => failures.push(error));
    cluster.clock.setTimer(300, round);
  };
  round();
  return failures;
};

test('no proposal fails on five nodes or in rollouts, and each process makes each replica once', async () => {
  let made = 0;
  await start({ node: everywhere, stateMachines: () => (made++, [new Counter()]) });
  const failures = keepProposing();
  await cluster.scale(5);
  await cluster.advance(10_000);
  expect(replicaCount()).toBe(15);
  await cluster.rollOut({ keepDisks: true });
  await cluster.scale(3);
  await cluster.rollOut();
  expect([failures, made]).toEqual([[], 3 * (5 + 5 + 3)]);
});

test.each([true, false])(
  'a rollout with keepDisks: %s changes the placement, and another one back',
  async (keepDisks) => {
    await start({ learners: 2, node: { placement: 'spread', tuning: { replaceAfterMs: 30_000 } } });
    await cluster.advance(15_000);
    expect(replicaCount()).toBe(5 + 3 + 3);
    const old = cluster.nodes;
    let wanting;
    const failures = keepProposing((node) => wanting?.includes(node) ?? !old.includes(node));
    await cluster.rollOut({ keepDisks, node: everywhere });
    wanting = cluster.nodes;
    await cluster.rollOut({ keepDisks, node: { placement: 'spread' } });
    await cluster.advance(45_000);
    expect([failures, replicaCount()]).toEqual([[], 5 + 3 + 3]);
  },
);

test('every node of nine serves a group as soon as it is created', async () => {
  await start({ learners: 6, groupCount: 1, node: everywhere });
  await cluster.complete(cluster.node(9).createGroup({ groupIdx: 7, kind: 'room' }));
  const results = await cluster.complete(Promise.all(cluster.nodes.map((node) => node.propose(7, VALUE, 1))));
  expect(new Set(results.map(({ result }) => result)).size).toBe(9);
});

test('a learner that is gone holds up no call and no version, and one that hangs no call', async () => {
  await start({ node: everywhere });
  await add(1);
  await cluster.rollOut({ stateMachines: () => [new Counter2()] });
  expect(await add(1, { minVersion: 2 })).toBe(2);
  await cluster.scale(4);
  cluster.disk(7).delayMs = () => 4_000;
  expect((await cluster.complete(cluster.node(4).propose(1, VALUE, 1), 500)).result).toBe(3);
});

test.each([
  [{}, 3],
  [{ groupCount: 1 }, 0],
  [{ stateMachines: () => [] }, 0],
  [{ node: { placement: 'spread' } }, 0],
])('with %j, %d nodes warn that they have chosen no placement', async (options, count) => {
  await start(options);
  expect(warnings.filter((each) => each.includes('`placement`'))).toHaveLength(count);
});

test('the error for a group that is elsewhere names the option, and handles', async () => {
  await start();
  await cluster.scale(4);
  await expect(cluster.node(4).propose(1, VALUE, 1)).rejects.toThrow(/handle.*placement: 'everywhere'/);
});

test('a node serves the tasks of its masters while it hands over', async () => {
  await start({ learners: 1, node: everywhere });
  const node = cluster.leaderOf(1);
  const closed = node.close();
  expect((await cluster.complete(node.propose(1, VALUE, 1))).result).toBe(1);
  await cluster.complete(closed);
  await expect(node.propose(1, VALUE, 1)).rejects.toMatchObject({ code: 'CLOSED' });
});
