/** Ticks, effects and tasks: what the leader and the master do by themselves. */

import { expect, test } from '@jest/globals';
import { placementOf } from '@gaios/engine/internal';
import { latch, MemoryList, range, start } from '@gaios/test-harness/kinds';

test('timers that are not due put nothing into the log', async () => {
  const node = { tuning: { compareIntervalMs: 0 } };
  const { cluster, leader, list, done } = await start(MemoryList, { node });
  const instancesWithin = async (ms) => {
    const before = leader.getNowInstanceId(0);
    await cluster.advance(ms);
    return leader.getNowInstanceId(0) - before;
  };
  await done(Promise.all([list.after(12_000.5), list.after(14_000)]));
  expect(await instancesWithin(11_000)).toBe(0);
  expect(await instancesWithin(2_000)).toBe(1);
});

test('performers that never wait leave the event loop its turns', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList);
  await done(list.send(1_000));
  let performed = 0;
  leader.perform(MemoryList, 'mail', () => performed++);
  const atNextTurn = new Promise((resolve) => cluster.clock.view().setTimer(0, () => resolve(performed)));
  expect(await done(atNextTurn)).toBe(64);
  await cluster.until('the outbox is empty', () => status().effects === 0);
  expect(performed).toBe(1_000);
});

test('retries that are due together leave the event loop its turns', async () => {
  const { cluster, leader, list, done } = await start(MemoryList);
  await done(list.send(1_000));
  const { clock } = leader.timing;
  const setTimer = clock.setTimer.bind(clock);
  let [attempts, most, isTurnOpen] = [0, 0, false];
  // All retries of a round fall due in one turn, as after a pause.
  clock.setTimer = (delayMs, act) => setTimer(delayMs >= 50 && delayMs <= 100 ? 100 : delayMs, act);
  leader.perform(MemoryList, 'mail', (_, { attempt }) => {
    if (attempt === 2 && !isTurnOpen) {
      isTurnOpen = true;
      setTimer(0, () => ([most, attempts, isTurnOpen] = [Math.max(most, attempts), 0, false]));
    }
    if (attempt === 2) attempts++;
    throw new Error('no');
  });
  await cluster.advance(150);
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThanOrEqual(128);
});

test('outcomes that keep coming share entries', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList, {
    node: { tuning: { compareIntervalMs: 0 } },
  });
  await done(list.send(200));
  const before = leader.getNowInstanceId(0);
  const takesTwoMs = () => new Promise((resolve) => leader.timing.clock.setTimer(2, resolve));
  leader.perform(MemoryList, 'mail', takesTwoMs, { concurrency: 1 });
  await cluster.until('the outbox is empty', () => status().effects === 0);
  expect(leader.getNowInstanceId(0) - before).toBeLessThan(35);
});

test('no performer begins after the lease has run out within a turn', async () => {
  const { cluster, leader, list, done } = await start(MemoryList);
  const { clock } = leader.timing;
  const monotonicMs = clock.monotonicMs.bind(clock);
  const wasMaster = [];
  await done(list.send(2));
  leader.perform(MemoryList, 'mail', () => {
    wasMaster.push(leader.isMaster(0));
    clock.monotonicMs = () => monotonicMs() + 5_000;
  });
  await cluster.advance(0);
  expect(wasMaster).toEqual([true]);
});

test('the outbox is emptied also if values must be small', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList, {
    node: { tuning: { valueBytesMax: 1_024 } },
  });
  leader.perform(MemoryList, 'mail', () => {});
  await done(list.send(500));
  await cluster.advance(2_000);
  expect(status().effects).toBe(0);
});

test('a performer that hangs or throws holds up no other entry, and is tried again with backoff', async () => {
  const { cluster, leader, list, done, status, warnings } = await start(MemoryList);
  const attempts = [[], [], []];
  const performer = (i, context) => {
    attempts[i].push(context);
    if (i === 0) throw new Error('no');
    return i === 1 ? new Promise(() => {}) : undefined;
  };
  leader.perform(MemoryList, 'mail', performer, { timeoutMs: 2_000, concurrency: 2 });
  const ids = await done(list.send(3));
  await cluster.advance(5_000);
  expect(attempts.map((each) => [...new Set(each.map(({ id }) => id))])).toEqual(ids.map((id) => [id]));
  expect(attempts[0].length).toBeGreaterThanOrEqual(6);
  expect(attempts[0].length).toBeLessThanOrEqual(7);
  expect(attempts[1].map(({ signal }) => signal.reason?.code)).toEqual(['TIMEOUT', 'TIMEOUT', undefined]);
  expect(attempts[1][2]).toMatchObject({ attempt: 3, ageMs: expect.closeTo(4_200, -3) });
  expect(status().effects).toBe(2);
  expect(warnings(/effect failed/)).toHaveLength(1);
});

test('a new entry passes a pile of entries that hang, which are still tried in order', async () => {
  const { cluster, leader, list, done } = await start(MemoryList);
  await done(list.send(40));
  const [healthy] = await done(list.send(1));
  const tried = [];
  const performer = (i, { id }) =>
    id === healthy ? tried.push('healthy') : new Promise(() => tried.push(i));
  leader.perform(MemoryList, 'mail', performer, { timeoutMs: 2_000, concurrency: 4 });
  await cluster.advance(2_500);
  expect(new Set(tried)).toEqual(new Set([0, 1, 2, 3, 'healthy', 39, 38, 4, 5]));
});

test('named receivers that hang leave room for the others, within the concurrency', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList);
  const hanging: string[] = [];
  // The entries of the healthy receiver are neither the first nor the last.
  const receiver = (i) => (i < 30 ? 'a' : i < 60 ? 'healthy' : 'b');
  const performer = (i) => receiver(i) === 'healthy' || new Promise(() => hanging.push(receiver(i)));
  leader.perform(MemoryList, 'mail', performer, { concurrency: 9, receiver });
  await done(list.send(90));
  await cluster.advance(1_000);
  expect([status().effects, hanging.toSorted().join('')]).toEqual([60, 'aaabbb']);
});

test('entries are performed even if the function that names their receiver fails', async () => {
  const { cluster, leader, list, done, status, warnings } = await start(MemoryList);
  expect(() => leader.perform(MemoryList, 'mail', () => {}, { receiver: 'host' })).toThrow(
    'must be a function',
  );
  leader.perform(MemoryList, 'mail', () => {}, { receiver: (i) => (i === 0 ? i : i.no.host) });
  await done(list.send(3));
  await cluster.advance(1_000);
  expect([status().effects, warnings(/option receiver/).length]).toEqual([0, 1]);
});

test('a master that is cut off aborts its attempts, and the next one repeats them under their ids', async () => {
  const { cluster, leader, follower, list, done, status } = await start(MemoryList);
  const attempts = [];
  for (const node of cluster.nodes) {
    node.perform(MemoryList, 'mail', (_, { id, signal }) => {
      const othersAborted = attempts.every((each) => each.signal.aborted);
      attempts.push({ id, signal, othersAborted });
      return node === leader && new Promise((resolve) => signal.addEventListener('abort', resolve));
    });
  }
  const [id] = await done(list.send(1));
  await cluster.advance(500);
  cluster.partition([cluster.nodeIds.filter((each) => each !== leader.nodeId)], { silent: true });
  await cluster.until('the outbox is empty', () => status(follower).effects === 0);
  expect(attempts).toMatchObject([{ id }, { id }]);
  await cluster.advance(500);
  expect(attempts[0].signal.reason.code).toBe('NOT_MASTER');
});

test('an effect without a performer is reported once, and performed when it gets one', async () => {
  const { cluster, leader, list, done, status, warnings } = await start(MemoryList);
  await done(list.send(2));
  await cluster.advance(15_000);
  expect(warnings(/no performer/)).toMatchObject([{ facts: { groupIdx: 0, smId: 1, name: 'mail' } }]);
  leader.perform(MemoryList, 'mail', () => {});
  await cluster.advance(100);
  expect(status().effects).toBe(0);
});

test('effects of a later group without a master are reported once', async () => {
  const { cluster, leader, done, warnings } = await start(MemoryList, {
    node: { useMaster: (groupIdx) => groupIdx === 0 },
  });
  for (const node of cluster.nodes) node.perform(MemoryList, 'mail', () => {});
  await done(leader.createGroup({ groupIdx: 1, members: [1, 2, 3], kind: '' }));
  for (const count of [1, 2]) await done(leader.machine(MemoryList, { groupIdx: 1 }).send(count));
  await cluster.advance(1_000);
  expect(warnings(/useMaster/)).toMatchObject([{ facts: { groupIdx: 1 } }]);
  expect(() => leader.whileMaster(1, () => {})).toThrow(expect.objectContaining({ code: 'MASTER_NOT_USED' }));
});

test('a task that throws starts again each second, until it is ended', async () => {
  const { cluster, leader } = await start(MemoryList);
  const signals = [];
  await cluster.until('there is a master', () => leader.isMaster(0));
  const end = leader.whileMaster(0, ({ signal }) => {
    signals.push(signal);
    throw new Error('no');
  });
  await cluster.advance(2_900);
  end();
  await cluster.advance(3_000);
  expect(signals.map(({ aborted }) => aborted)).toEqual(range(3).map(() => true));
});

test('a task does not start again before its last run has ended, also in a new incarnation of the group', async () => {
  const { cluster, leader, done } = await start(MemoryList, { voters: 1 });
  const create = () => done(leader.createGroup({ groupIdx: 1, members: [1], kind: '' }));
  const { open, opened } = latch();
  let runs = 0;
  await create();
  leader.whileMaster(({ groupIdx }) => groupIdx === 1 && ++runs && opened);
  await cluster.until('it runs', () => runs === 1);
  await done(leader.destroyGroup(1));
  await create();
  await cluster.advance(3_000);
  expect(runs).toBe(1);
  open();
  await cluster.advance(1_000);
  expect(runs).toBe(2);
});

test('the task of a destroyed group does not start in the next group with its index', async () => {
  const { cluster, leader, done } = await start(MemoryList, { voters: 1 });
  const runs = [];
  for (const tenant of ['first', 'second']) {
    await done(leader.createGroup({ groupIdx: 7, members: [1], kind: '' }));
    leader.whileMaster(7, ({ signal }) => void runs.push({ tenant, signal }));
    await cluster.advance(3_000);
    await done(leader.destroyGroup(7));
  }
  expect(runs).toMatchObject(['first', 'second'].map((tenant) => ({ tenant, signal: { aborted: true } })));
});

test('a task starts in a group that a raised groupCount has yet to create, and ends with an initial group', async () => {
  const { cluster, done } = await start(MemoryList, { voters: 1, groupCount: 2 });
  await cluster.stop(1);
  const node = await done(cluster.boot(1, { groupCount: 3 }));
  const runs = [];
  for (const groupIdx of [1, 2]) node.whileMaster(groupIdx, () => void runs.push(groupIdx));
  await cluster.advance(5_000);
  await done(node.destroyGroup(1));
  await done(node.createGroup({ groupIdx: 1, members: [1], kind: '' }));
  await cluster.advance(3_000);
  expect(runs).toEqual([1, 2]);
});

test('the task of a group starts again when the group returns to the node', async () => {
  const { cluster, done } = await start(MemoryList);
  const [first, second] = cluster.nodes;
  const signals = [];
  await done(first.createGroup({ groupIdx: 1, members: [1], kind: '' }));
  first.whileMaster(1, ({ signal }) => void signals.push(signal));
  for (const [from, nodeId] of [
    [first, 2],
    [second, 1],
  ]) {
    await cluster.advance(3_000);
    await done(
      placementOf(from).move(1, [{ nodeId, address: cluster.addressOf(nodeId), role: 'voter' }], {}),
    );
  }
  await cluster.advance(3_000);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
});

test('a task for every group follows the mastership of present and later groups, until it is stopped', async () => {
  const node = { useMaster: (groupIdx) => groupIdx !== 2 };
  const { cluster, leader, done } = await start(MemoryList, { node });
  const working = new Set();
  const stops = cluster.nodes.map((each) =>
    each.whileMaster(({ groupIdx, signal }) => {
      working.add(`${each.nodeId} in ${groupIdx}`);
      signal.addEventListener('abort', () => working.delete(`${each.nodeId} in ${groupIdx}`));
    }),
  );
  const expectMastersOf = async (groupIdxs) => {
    await cluster.advance(5_000);
    const masterOf = (groupIdx) => cluster.nodes.find((each) => each.isMaster(groupIdx)).nodeId;
    expect(working).toEqual(new Set(groupIdxs.map((groupIdx) => `${masterOf(groupIdx)} in ${groupIdx}`)));
  };
  for (const groupIdx of [1, 2, 3])
    await done(leader.createGroup({ groupIdx, members: [1, 2, 3], kind: '' }));
  await expectMastersOf([0, 1, 3]);
  await done(leader.destroyGroup(3));
  await expectMastersOf([0, 1]);
  cluster.partition([cluster.nodeIds.filter((each) => each !== leader.nodeId)], { silent: true });
  await expectMastersOf([0, 1]);
  for (const stop of stops) stop();
  expect(working.size).toBe(0);
  await done(
    cluster.nodes.find((each) => each !== leader).createGroup({ groupIdx: 4, members: [1, 2, 3], kind: '' }),
  );
  await expectMastersOf([]);
});

test('a task for every group is refused if no group can have a master', async () => {
  const { leader } = await start(MemoryList, { voters: 1, node: { useMaster: false } });
  expect(() => leader.whileMaster(() => {})).toThrow(expect.objectContaining({ code: 'MASTER_NOT_USED' }));
  expect(() => leader.whileMaster()).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
});

test('the outcomes of performers that end together share one entry', async () => {
  const { cluster, leader, list, done, status } = await start(MemoryList, {
    node: { tuning: { compareIntervalMs: 0 } },
  });
  await done(list.send(20));
  const before = leader.getNowInstanceId(0);
  leader.perform(MemoryList, 'mail', () => {});
  await cluster.until('the outbox is empty', () => status().effects === 0);
  expect(leader.getNowInstanceId(0) - before).toBe(1);
});
