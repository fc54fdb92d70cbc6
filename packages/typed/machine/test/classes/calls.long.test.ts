/** What a handle promises about the order and the outcome of calls. */

import { getEventListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { WIDE_WINDOW } from '@gaios/handles/internal';
import { expect, test } from '@jest/globals';
import { EXECUTED_BEFORE, groupOfKey } from '../../../../node/src/index.ts';
import { MemoryList, range, start } from '@gaios/test-harness/kinds';

test('10,000 calls and a watcher share one listener on their signal, and run in call order', async () => {
  const { list, done } = await start(MemoryList, { voters: 1 });
  const { signal } = new AbortController();
  const events = list.watch({ signal });
  const calls = range(10_000).map((i) => list.add(i, { signal, timeoutMs: 60_000 }));
  await done(calls[100]);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  expect(await done(Promise.all(calls))).toEqual(range(10_000).map((i) => i + 1));
  await done(events.return());
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

test('an abort says of each call whether it may have run, and none runs after a later one', async () => {
  const { cluster, list, done } = await start(MemoryList);
  await done(list.add(-1));
  const controller = new AbortController();
  const calls = range(1_200).map((i) => list.add(i, { signal: controller.signal }).catch((error) => error));
  await cluster.advance(0.1);
  controller.abort('enough');
  await done(list.add(1_200));
  const errors = await done(Promise.all(calls));
  expect(errors).toMatchObject(errors.map(() => ({ code: 'ABORTED', cause: 'enough', retryable: false })));
  const items = await done(list.items());
  expect(items).toEqual([-1, ...range(items.length - 2), 1_200]);
  expect(items.filter((i) => errors[i]?.outcome === 'not-executed')).toEqual([]);
  expect(errors.slice(WIDE_WINDOW).filter(({ outcome }) => outcome !== 'not-executed')).toEqual([]);
});

test('calls that fail their schema leave gaps that hold up no other', async () => {
  const { list, done } = await start(MemoryList);
  await done(Promise.allSettled(range(90).map((i) => list.add(i % 3 === 0 ? 'no' : i))));
  expect(await done(list.items())).toEqual(range(90).filter((i) => i % 3 !== 0));
});

test('a call that waits behind a full window keeps its own deadline', async () => {
  const { cluster, follower, list, done, failure } = await start(MemoryList);
  await done(list.add(-1));
  cluster.partition([[follower.nodeId]]);
  const patient = Promise.all(range(WIDE_WINDOW).map((i) => list.add(i, { timeoutMs: 50_000 })));
  const late = await cluster.complete(
    list.add(99, { timeoutMs: 100 }).catch((error) => error),
    101,
  );
  expect(late).toMatchObject({ code: 'TIMEOUT', outcome: 'not-executed', retryable: true });
  expect(await failure(list.items({ timeoutMs: 100 }))).toMatchObject({ outcome: 'not-executed' });
  cluster.heal();
  await done(patient);
  expect(await done(list.items())).toEqual([-1, ...range(WIDE_WINDOW)]);
});

test('an argument that looks like options is not taken for them while its call waits for a watcher', async () => {
  const { list, done } = await start(MemoryList, { diskMs: [5, 5] });
  await done(list.add(1));
  const events = list.watch();
  const call = list.keep({ timeoutMs: 1 });
  expect(await done(call)).toBe(2);
  await done(events.return());
});

test('commands move to a new session, in order, when theirs has expired', async () => {
  const { cluster, list, done, status } = await start(MemoryList);
  await done(list.limit({ sessionTtlMs: 1_000 }));
  await cluster.advance(2_000);
  expect(await done(Promise.all(range(100).map((i) => list.add(i))))).toEqual(range(100).map((i) => i + 1));
  expect(status().sessions).toBe(1);
});

/** The proposer does not see the reply to the first copy of a command, as when a database has come from another node. */
const hidingFirstReply = () =>
  class extends MemoryList {
    execute(value, context) {
      const before = this.state.items.length;
      const reply = super.execute(value, context);
      return this.state.items.length === before ? reply : EXECUTED_BEFORE;
    }
  };

test('a command that the database held already gets its result from the session', async () => {
  const { list, done } = await start(hidingFirstReply());
  expect(await done(list.add(7))).toBe(1);
  expect(await done(list.items())).toEqual([7]);
});

test('a command whose session ends after an unaccounted copy fails as unknown, and has run once', async () => {
  const Forgetful = class extends hidingFirstReply() {
    last = this.command(() => {
      this.setLimits({ sessionTtlMs: 1 });
      return this.push('last');
    });
  };
  const { list, done, failure } = await start(Forgetful);
  expect(await failure(list.last())).toMatchObject({ code: 'SESSION_EXPIRED', outcome: 'unknown' });
  expect(await done(list.items())).toEqual(['last']);
});

test('close lets calls finish, fails those that cannot, and refuses new ones', async () => {
  const { cluster, leader, follower, list, done, failure } = await start(MemoryList);
  const calls = Promise.all(range(200).map((i) => list.add(i)));
  await cluster.complete(follower[Symbol.asyncDispose]());
  expect(await calls).toHaveLength(200);
  expect(await failure(list.add(1))).toMatchObject({ code: 'CLOSED', outcome: 'not-executed' });

  const cutOff = leader.machine(MemoryList);
  await done(cutOff.add(1));
  cluster.partition([[leader.nodeId]], { silent: true });
  const errors = range(WIDE_WINDOW + 1).map((i) =>
    cutOff.add(i, { timeoutMs: 600_000 }).catch((error) => error),
  );
  await nextTurn();
  await cluster.stop(leader.nodeId);
  expect((await Promise.all(errors)).map(({ code, outcome }) => `${code} ${outcome}`)).toEqual([
    ...range(WIDE_WINDOW).map(() => 'CLOSED unknown'),
    'CLOSED not-executed',
  ]);
});

test('keys go to their groups, and the first number of groups stays', async () => {
  const { leader, follower, done, failure } = await start(MemoryList, { groupCount: 3 });
  const keyed = (node, key, groups) => node.machine(MemoryList, { key, groups });
  expect(await failure(keyed(leader, 'a', 4).add(1))).toMatchObject({ code: 'UNKNOWN_GROUP' });
  await done(Promise.all(range(9).map((i) => keyed(leader, `key ${i}`, 3).add(i))));
  for (const groupIdx of range(3)) {
    const items = await done(follower.machine(MemoryList, { groupIdx }).items());
    expect(items).toEqual(range(9).filter((i) => groupOfKey(`key ${i}`, 3) === groupIdx));
  }
  const differs = { code: 'GROUP_COUNT_DIFFERS', facts: { registered: 3 } };
  expect(await failure(keyed(follower, 'a', 2).add(1))).toMatchObject(differs);
  expect(await failure(keyed(follower, 'a', 2).watch().next())).toMatchObject(differs);
});

test('handles with and without a key share one order, one session and their watchers', async () => {
  const { follower, list, done, status } = await start(MemoryList);
  const keyed = follower.machine(MemoryList, { key: 'a', groups: 1 });
  const events = keyed.watch();
  await done(Promise.all(range(200).map((i) => (i % 3 === 1 ? keyed : list).add(i))));
  expect(await done(list.items())).toEqual(range(200));
  expect((await done(events.next())).value.event).toBe(0);
  expect(status().sessions).toBe(1);
});

test('a wrong number of groups fails only the calls that name it', async () => {
  const { follower, list, done, failure } = await start(MemoryList, { groupCount: 2 });
  const keyed = (groups) => follower.machine(MemoryList, { key: 'key 4', groups });
  expect([1, 2, 4].map((groups) => groupOfKey('key 4', groups))).toEqual([0, 0, 0]);
  const calls = [keyed(4).add(0), list.add(1), keyed(1).add(2), keyed(2).add(3), list.add(4)];
  const ends = await done(Promise.all(calls.map((call) => call.catch(({ code }) => code))));
  expect(ends).toEqual(['UNKNOWN_GROUP', 1, 2, 'GROUP_COUNT_DIFFERS', 3]);
  expect(await failure(keyed(2).items())).toMatchObject({ code: 'GROUP_COUNT_DIFFERS' });
});

test('a session and a cursor do not outlast their group', async () => {
  const { leader, done, failure } = await start(MemoryList);
  const create = () => done(leader.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  await create();
  const list = leader.machine(MemoryList, { groupIdx: 1 });
  await done(list.add(1));
  const after = await done(list.cursor());
  const watched = list.watch({ after }).next();
  watched.catch(() => {});
  await done(leader.destroyGroup(1));
  expect((await failure(watched)).code).toMatch(/^(GROUP_DESTROYED|GROUP_DRAINING|UNKNOWN_GROUP)$/);
  expect(await failure(list.add(2))).toMatchObject({ outcome: 'not-executed', retryable: false });
  await create();
  expect(await done(list.add(3))).toBe(1);
  expect(await failure(list.watch({ after }).next())).toMatchObject({ code: 'FOREIGN_SESSION' });
});
