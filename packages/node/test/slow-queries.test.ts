/** Queries that only wait for another service do not queue, so none of them is refused. In virtual time. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { StateMachine } from '../src/index.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

class Search extends StateMachine {
  smId = 1;
  execute() {}
  query(ms) {
    return new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
  }
}

test.each([
  ['every tenth is quick', 2_500, (count) => (count % 10 === 5 ? 2 : 1_500)],
  ['a single one is quick', 4_000, (count) => (count === 300 ? 2 : 1_500)],
  ['they become slower and slower', 10_000, (count) => 10 + 1.6 * count],
])('a hundred slow queries a second succeed if %s', async (_, timeoutMs, costOf) => {
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Search()] });
  const calls: Promise<unknown>[] = [];
  const failures = [];
  for (let count = 0; count < 2_000; count++) {
    const call = cluster.node(1).read(0, 1, costOf(count), { timeoutMs });
    calls.push(call.catch(({ code }) => failures.push(code)));
    if (count % 4 === 3) await cluster.advance(40);
  }
  await cluster.complete(Promise.all(calls));
  expect(failures).toHaveLength(0);
});

const failuresOfBurst = async (count, ms, timeoutMs) => {
  const calls = Array.from({ length: count }, () => cluster.node(1).read(0, 1, ms, { timeoutMs }));
  const results = await cluster.complete(Promise.allSettled(calls));
  return results.filter(({ status }) => status === 'rejected').length;
};

test.each([0, 1, 100])(
  'every burst of queries that need most of their time succeeds, after %d quick ones',
  async (quickCount) => {
    cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new Search()] });
    const failures = [];
    for (let round = 0; round < 3; round++) {
      await failuresOfBurst(quickCount, 1, 1_000);
      await cluster.advance(10_000);
      failures.push(await failuresOfBurst(200, 700, 1_000));
    }
    expect(failures).toEqual([0, 0, 0]);
  },
);

test('a service that hangs gets the first burst of queries, and no further one', async () => {
  const search = new Search();
  const query = jest.spyOn(search, 'query');
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [search] });
  for (let round = 0; round < 5; round++) {
    expect(await failuresOfBurst(200, 60_000, 1_000)).toBe(200);
    await cluster.advance(100);
  }
  expect(query).toHaveBeenCalledTimes(200);
});
