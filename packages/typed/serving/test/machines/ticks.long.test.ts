/** The leader proposes no more ticks than timers need, whatever is wrong with its clock or its group. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { LocalMachine } from '../../src/machines/local-machine.ts';
import { Ticker } from '../../src/leader/ticker.ts';
import { kinds, MemoryList, range, start } from '@gaios/test-harness/kinds';

const YEAR_MS = 365 * 86_400_000;

afterEach(() => void jest.restoreAllMocks());

/** Counts on all nodes. The log would show neither a tick that is refused nor a ticker that spins. */
const within = async (cluster, ms) => {
  const encode = jest.spyOn(LocalMachine.prototype, 'encode');
  const onDue = jest.spyOn(Ticker.prototype, 'onDue');
  await cluster.advance(ms);
  const ticks = encode.mock.calls.filter(([{ kind }]) => kind === 'tick').length;
  const counts = { ticks, wakeups: onDue.mock.calls.length };
  jest.restoreAllMocks();
  return counts;
};

test.each([
  ['the leader', YEAR_MS],
  ['the leader', 700],
  ['the leader', -700],
  ['the leader', -YEAR_MS],
  ['every node', -60_000],
])('if the clock of %s is set off by %d ms, each timer takes one tick', async (who, offsetMs) => {
  const { cluster, leader, list, done } = await start(MemoryList);
  await done(Promise.all(range(4).map((i) => list.after(1_500.5 + 1_000 * i))));
  for (const { timing } of who === 'the leader' ? [leader] : cluster.nodes)
    timing.clock.wallMs = () => cluster.clock.wallMs() + offsetMs;
  const { ticks, wakeups } = await within(cluster, 7_000);
  expect(ticks).toBe(4);
  expect(wakeups).toBeLessThan(40);
  expect(cluster.leaderOf(0)).toBe(leader);
  const items = await done(list.items());
  expect(items.map(({ lateMs }) => lateMs >= 0 && lateMs < 1_000)).toEqual([true, true, true, true]);
});

describe.each(kinds)('%s', (_, List) => {
  test('an idle machine with pending timers proposes nothing, also under a new leader', async () => {
    const { cluster, leader, follower, list, done, status } = await start(List);
    await done(Promise.all([list.after(3_600_000), list.after(YEAR_MS)]));
    cluster.crash(leader.nodeId);
    // The replicas also compare what the commands have done.
    await cluster.advance(9_000);
    await cluster.waitForLeaders();
    const before = follower.getNowInstanceId(0);
    const { ticks, wakeups } = await within(cluster, 10_000);
    expect([ticks, follower.getNowInstanceId(0), status(follower).timers]).toEqual([0, before, 2]);
    expect(wakeups).toBeLessThanOrEqual(2);
  });

  test('timers that fill the outbox wait without ticks, and go on when there is room', async () => {
    class Mailing extends List {
      plan = this.command((at) => range(30).forEach((i) => this.due.set(`${i}`, at.nowMs + 100)));
      due = this.timer(() => this.mail.add(0));
    }
    const { cluster, leader, list, done, status } = await start(Mailing);
    let isDown = true;
    leader.perform(Mailing, 'mail', () => (isDown ? Promise.reject(new Error('down')) : undefined));
    await done(Promise.all([list.limit({ effectsMax: 10 }), list.plan()]));
    expect((await within(cluster, 500)).ticks).toBe(1);
    expect(await within(cluster, 2_000)).toEqual({ ticks: 0, wakeups: 0 });
    expect(status()).toMatchObject({ timers: 20, effects: 10, isBacklogFull: true });
    isDown = false;
    await cluster.advance(4_000);
    expect(status()).toMatchObject({ timers: 0, effects: 0 });
  });
});

test('a tick is not starved by other callers that wait for room', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList, { diskMs: [50, 50] });
  await done(list.after(500));
  leader.setMaxPending(0, 2);
  const flood = async () => {
    // These are no commands, which would fire the timer themselves.
    while (status().timers > 0)
      await leader.propose(0, Uint8Array.of(1), MemoryList.smId, { waitForRoom: true });
  };
  const flooding = Promise.all(range(6).map(flood));
  expect((await within(cluster, 2_500)).ticks).toBe(1);
  await done(flooding);
});

test('a group without room even to wait is offered at most 20 ticks a second, and the timer fires afterwards', async () => {
  const node = { tuning: { maxWaitingForRoom: 0 } };
  const { cluster, leader, list, done } = await start(MemoryList, { diskMs: [50, 50], node });
  await done(list.after(500));
  leader.setMaxPending(0, 2);
  const controller = new AbortController();
  const flood = async () => {
    // A tick may use twice the room of ordinary calls.
    const values = range(4).map(() => Uint8Array.of(1));
    while (!controller.signal.aborted) await leader.batchPropose(0, values, MemoryList.smId);
  };
  void flood();
  const { ticks } = await within(cluster, 2_500);
  expect(ticks).toBeGreaterThan(1);
  expect(ticks).toBeLessThanOrEqual(45);
  controller.abort();
  expect((await within(cluster, 1_000)).ticks).toBeLessThanOrEqual(5);
  expect(await done(list.items())).toHaveLength(1);
});

test('a slow group has one tick under way, however many timers become due meanwhile', async () => {
  const { cluster, list, done, status } = await start(MemoryList, { diskMs: [200, 200] });
  await done(Promise.all(range(50).map((i) => list.after(2_000 + 20 * i))));
  expect((await within(cluster, 5_000)).ticks).toBeLessThanOrEqual(7);
  expect(status().timers).toBe(0);
});
