/** How watchers go on, and how they end. */

import { expect, test } from '@jest/globals';
import { MemoryList, range, start } from '@gaios/test-harness/kinds';

const take = async (events, count) => {
  const taken = [];
  while (taken.length < count) taken.push((await events.next()).value.event);
  return taken;
};

const DONE = { done: true, value: undefined };

test('abort and return end a watcher that waits, without an error; close ends it with one', async () => {
  const { cluster, follower, list, done, failure } = await start(MemoryList);
  const controller = new AbortController();
  const watchers = [list.watch({ signal: controller.signal }), list.watch(), list.watch()];
  const [aborted, returned, closed] = watchers.map((each) => each.next());
  closed.catch(() => {});
  await cluster.advance(5_000);
  controller.abort();
  expect(await cluster.complete(Promise.all([aborted, watchers[1].return(), returned]), 1)).toEqual([
    DONE,
    DONE,
    DONE,
  ]);
  expect(await done(list.watch({ signal: controller.signal }).next())).toEqual(DONE);
  expect(await done(list.add(1).then(() => closed))).toMatchObject({ value: { event: 1 } });
  const last = watchers[2].next();
  last.catch(() => {});
  await cluster.stop(follower.nodeId);
  expect(await failure(last)).toMatchObject({ code: 'CLOSED' });
});

test('a watcher sees no gap and no repeat when its node is cut off and catches up by a checkpoint', async () => {
  const tuning = { checkpointEveryInstances: 20, checkpointRestMs: 0, holdLogCount: 0 };
  const cleaning = { cleanSettleMs: 0, cleanIntervalMs: 10, cleanLagMax: 5 };
  const { cluster, leader, follower, list, done } = await start(MemoryList, {
    node: { tuning: { ...tuning, ...cleaning } },
  });
  const events = list.watch();
  await done(list.add(0));
  const taken = take(events, 100);
  const before = follower.getNowInstanceId(0);
  cluster.partition([cluster.nodeIds.filter((id) => id !== follower.nodeId)]);
  for (const i of range(99)) await done(leader.machine(MemoryList).add(i + 1));
  await cluster.until('the log is cleaned', () => leader.getMinChosenInstanceId(0) > before);
  cluster.heal();
  expect(await done(taken)).toEqual(range(100));
});

test('a reader that falls behind the feed gets COMPACTED, and goes on from the cursor of a view', async () => {
  const { list, done, failure } = await start(MemoryList);
  await done(list.limit({ eventsMax: 5 }));
  const slow = list.watch();
  await done(Promise.all(range(6).map((i) => list.add(i))));
  expect(await failure(slow.next())).toMatchObject({ code: 'COMPACTED' });
  const after = await done(list.cursor());
  await done(list.add(6));
  expect(await done(take(list.watch({ after }), 1))).toEqual([6]);
});

test('a watcher goes on when its group leaves the node', async () => {
  const { cluster, leader, follower, done } = await start(MemoryList);
  await done(leader.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  const list = follower.machine(MemoryList, { groupIdx: 1 });
  const taken = take(list.watch(), 2);
  taken.catch(() => {});
  await done(list.add(1));
  await done(leader.removeMember(1, follower.nodeId));
  await cluster.until('the group has left', () => follower.status().groups.length === 1);
  expect(await done(list.add(2))).toBe(2);
  expect(await done(taken)).toEqual([1, 2]);
});
