/** The first calls of a program that has started with new code meet that code, unless the switch waits for somebody. */

import { expect, test } from '@jest/globals';
import { counter, fleets, release, type Calls, type Fleet } from './fleet.ts';

const start = fleets();

const ONE = release(counter(1));
const TEN = release(counter(10, 'twice = this.view(() => 2 * this.state.total);'));
const migrating = (body: string): Uint8Array =>
  release(counter(10, `static migrations = { m: (state) => { ${body} } };`));

const begun = async (voters: number, more = {}): Promise<Fleet> => {
  const fleet = await start({ voters, machines: ONE, ...more });
  expect(await fleet.call('add', 1)).toBe(1);
  await fleet.inForce(1);
  return fleet;
};

/** The result of `add(1)`, and how long it took. */
const timed = async ({ cluster }: Fleet, nodeId: number, options = {}): Promise<[unknown, number]> => {
  const { clock } = cluster.node(nodeId).timing;
  const startMs = clock.monotonicMs();
  const handle = cluster.node(nodeId).machine(1) as unknown as Calls;
  return [await cluster.complete(handle['add'](1, options)), clock.monotonicMs() - startMs];
};

test.each([1, 3])('with %d voters, the last node to restart calls its own code at once', async (voters) => {
  const fleet = await begun(voters);
  await fleet.cluster.deploy(TEN);
  const handle = fleet.cluster.node(voters).machine(1) as unknown as Calls;
  const calls = Promise.all([handle['add'](1), handle['add'](2)]);
  expect(await fleet.cluster.complete(calls)).toEqual([11, 31]);
  expect(await fleet.call('twice', undefined, { nodeId: voters })).toBe(62);
});

test('the first call comes after a migration, in any group', async () => {
  const fleet = await begun(1, { groupCount: 2 });
  await fleet.call('add', 2, { groupIdx: 1 });
  await fleet.cluster.deploy(migrating('return { total: 100 * state.total };'));
  expect(await fleet.call('add', 1, { groupIdx: 1 })).toBe(210);
});

test.each([
  ['other nodes', 3, TEN, {}],
  ['an operator', 1, TEN, { holdUpgrades: true }],
  ['a corrected migration', 1, migrating("throw new Error('wrong');"), {}],
])('a release that waits for %s holds no call back', async (_, voters, machines, options) => {
  const fleet = await begun(voters);
  await fleet.cluster.deploy(machines, { nodeIds: [1], ...options });
  await fleet.cluster.complete(fleet.cluster.node(1).readBarrier(0));
  const [total, tookMs] = await timed(fleet, 1);
  expect([total, tookMs < 500]).toEqual([2, true]);
});

test.each([
  [600, 600],
  [60_000, 2_500],
])('while a voter is down, a call with %d ms is served by the old code', async (timeoutMs, limitMs) => {
  const fleet = await begun(3);
  await fleet.cluster.stop(3);
  await fleet.cluster.deploy(TEN, { nodeIds: [1, 2] });
  await fleet.cluster.waitForLeaders();
  const follower = fleet.cluster.leaderOf(0) === fleet.cluster.node(1) ? 2 : 1;
  const [total, tookMs] = await timed(fleet, follower, { timeoutMs });
  expect([total, tookMs < limitMs]).toEqual([2, true]);
  expect((await timed(fleet, follower))[1]).toBeLessThan(100);
});

test('a call that is cancelled while it waits is not executed', async () => {
  const fleet = await begun(1);
  await fleet.cluster.deploy(TEN);
  const stop = new AbortController();
  const call = (fleet.cluster.node(1).machine(1) as unknown as Calls)['add'](1, { signal: stop.signal });
  stop.abort();
  await expect(fleet.cluster.complete(call)).rejects.toMatchObject({
    code: 'ABORTED',
    outcome: 'not-executed',
  });
  expect(await fleet.call('twice')).toBe(2);
});
