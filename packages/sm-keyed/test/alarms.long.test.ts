/** The alarms of `node.onAlarm`, on virtual time. */

import { getMaxListeners } from 'node:events';
import { afterEach, expect, test } from '@jest/globals';
import { groupOfKey, slotOfKey } from '@gaios/handles/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { expiring, Leases, LEASES } from './leases.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

let errors: object[];
const start = async (run, { Class = Leases, options = {}, ...more } = {}) => {
  errors = [];
  const logger = { log: (level, _message, facts) => level === 'error' && errors.push(facts) };
  cluster = await TestCluster.start({
    groupCount: 4,
    stateMachines: () => [new Class()],
    node: { logger, balanceMasters: false },
    ...more,
  });
  const stops = cluster.nodes.map((node) => node.onAlarm(LEASES, (...given) => run(...given, node), options));
  await cluster.advance(2_000);
  return stops;
};
const acquire = (key, ttlMs, name = 'printer') =>
  cluster.nodes[0].keyed(LEASES, key).propose({ type: 'acquire', name, ttlMs });
const done = (promise) => cluster.complete(promise);
const now = () => cluster.clock.wallMs();
const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));
const keysOfGroup = (count) => {
  const keys = [];
  for (let n = 0; keys.length < count; n++) if (groupOfKey(`k${n}`, 4) === 0) keys.push(`k${n}`);
  return keys;
};
const instances = () => cluster.nodes[0].status().groups.map(({ executedUpTo }) => executedUpTo);

test('an alarm runs once, on time, and idle keys cause no log entries', async () => {
  const sent = [];
  await start(expiring((key) => sent.push([key, now()])));
  const beganMs = now();
  await done(Promise.all([acquire('late', 20_000), acquire('soon', 3_000), acquire('deleted', 4_000)]));
  await done(cluster.node(1).keyed(LEASES, 'deleted').propose({ type: 'delete' }));
  await cluster.advance(30_000);
  expect(sent.map(([key, atMs]) => [key, Math.floor((atMs - beganMs) / 100)])).toEqual([
    ['soon', 30],
    ['late', 200],
  ]);

  await done(acquire('idle', 3_600_000));
  await cluster.advance(120_000);
  const before = instances();
  await cluster.advance(60_000);
  expect([instances(), errors]).toEqual([before, []]);
});

test.each([
  ['throws', () => Promise.reject(new Error('the webhook is down')), 1],
  ['proposes, but leaves the alarm due', (_key, tenant) => tenant.propose({ type: 'expire' }), 0],
])('an alarm backs off if its function %s', async (_, run, logged) => {
  const times = [];
  await start((...given) => (times.push(now()), run(...given)));
  await done(acquire('acme', 0));
  await cluster.advance(9_000);
  expect(errors).toEqual(Array(logged).fill(expect.objectContaining({ key: 'acme', smId: LEASES })));
  await cluster.advance(30_000);
  const pauses = times.slice(1).map((atMs, at) => Math.floor((atMs - times[at]) / 100) * 100);
  expect(pauses).toEqual([100, 200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000]);
});

test('an outbox that always gets new work does not back off', async () => {
  const delays = [];
  await start(async (_key, tenant) => {
    for (const name of await tenant.propose({ type: 'expire' })) {
      await tenant.propose({ type: 'sent', name });
      delays.push(now() - Number(name));
    }
    await sleep(60);
  });
  for (let n = 0; n < 100; n++) await done(Promise.all([acquire('acme', 0, `${now()}`), sleep(50)]));
  await cluster.advance(500);
  expect(delays).toHaveLength(100);
  expect(Math.max(...delays)).toBeLessThan(300);
});

test('keys that hang hold up no other, and are tried again after their timeout', async () => {
  const [sound, ...hanging] = keysOfGroup(301);
  const signals = [];
  const sent = [];
  const send = (key, _name, { signal }) =>
    key === sound ? sent.push(key) : new Promise(() => signals.push(signal));
  await start(expiring(send), { options: { timeoutMs: 3_000 } });
  await done(Promise.all(hanging.map((key) => acquire(key, 0))));
  await done(acquire(sound, 10));
  await cluster.advance(1_000);
  expect([sent, signals.length]).toEqual([[sound], 300]);
  await cluster.advance(3_500);
  expect(signals.map(({ aborted }) => aborted)).toEqual([
    ...Array(300).fill(true),
    ...Array(300).fill(false),
  ]);
});

test('the alarms of the other keys remain when most keys have been deleted', async () => {
  const [kept, ...deleted] = keysOfGroup(1_101);
  const sent = [];
  await start(expiring((key) => sent.push(key)));
  await done(Promise.all([kept, ...deleted].map((key) => acquire(key, 20_000))));
  await done(
    Promise.all(deleted.map((key) => cluster.node(1).keyed(LEASES, key).propose({ type: 'delete' }))),
  );
  await cluster.advance(21_000);
  expect(sent).toEqual([kept]);
});

test('a key whose alarmAt throws is logged, and holds up no other', async () => {
  class Faulty extends Leases {
    alarmAt(tenant) {
      return tenant.leases.has('bad') ? Number.NaN : super.alarmAt(tenant);
    }
  }
  const [bad, sound] = keysOfGroup(2);
  const sent = [];
  await start(
    expiring((key) => sent.push(key)),
    { Class: Faulty },
  );
  await done(Promise.all([acquire(bad, 100, 'bad'), acquire(sound, 100)]));
  await cluster.advance(1_000);
  expect(sent).toEqual([sound]);
  expect(errors).toMatchObject([{ key: bad, error: { message: expect.stringContaining('alarmAt must') } }]);
});

test('the next master runs the alarms of a master that has died', async () => {
  const calls = [];
  await start((key, tenant, context, node) =>
    expiring(() => (calls.push([key, node.nodeId]) === 1 ? new Promise(() => {}) : undefined))(
      key,
      tenant,
      context,
    ),
  );
  const [interrupted, later] = keysOfGroup(2);
  await done(Promise.all([acquire(interrupted, 100), acquire(later, 8_000)]));
  await cluster.advance(500);
  const dead = cluster.leaderOf(0).nodeId;
  cluster.crash(dead);
  await cluster.advance(10_000);
  const next = cluster.leaderOf(0).nodeId;
  expect(calls).toEqual([
    [interrupted, dead],
    [interrupted, next],
    [later, next],
  ]);
});

test('an alarm moves with its key, there and back, and runs only in the group that owns the key', async () => {
  const calls = [];
  await start((key, tenant, context, node) => expiring(() => calls.push(node.nodeId))(key, tenant, context));
  const [key] = keysOfGroup(1);
  for (const [groupIdx, nodeId] of [
    [0, 1],
    [1, 2],
  ])
    if (!cluster.node(nodeId).isMaster(groupIdx))
      await done(cluster.leaderOf(groupIdx).transferMaster(groupIdx, nodeId));
  for (const to of [1, 0]) {
    await done(acquire(key, 3_000));
    await done(cluster.node(1).moveSlot(LEASES, slotOfKey(key, 4), to));
    await cluster.advance(5_000);
  }
  expect([calls, errors]).toEqual([[2, 1], []]);
});

test('a hand-over by balancing lets a running call finish', async () => {
  const sent = [];
  const send = async (key, _name, { signal }) => {
    await sleep(3_000);
    sent.push([key, signal.aborted]);
  };
  await start(expiring(send), { node: {} });
  await cluster.stop(3);
  await cluster.waitForLeaders();
  (await done(cluster.boot(3))).onAlarm(LEASES, expiring(send));
  const keys = [];
  for (let n = 0; n < 60; n++) await done(Promise.all([acquire((keys[n] = `k${n}`), 0), sleep(200)]));
  await cluster.advance(10_000);
  expect([0, 1, 2, 3].some((groupIdx) => cluster.node(3).isMaster(groupIdx))).toBe(true);
  expect(sent).toHaveLength(60);
  expect(new Map(sent)).toEqual(new Map(keys.map((key) => [key, false])));
});

test('the alarms go on when a program removes all listeners of its node', async () => {
  const sent = [];
  await start(expiring((key) => sent.push(key)));
  for (const node of cluster.nodes) node.removeAllListeners();
  await done(acquire('acme', 100));
  await cluster.advance(500);
  expect(sent).toEqual(['acme']);
});

test('unregistering or closing aborts the calls, and bad arguments are refused', async () => {
  const signals = [];
  const hang = (_key, _tenant, { signal }) => new Promise(() => signals.push(signal));
  const stops = await start(hang);
  const node = cluster.node(1);
  expect(() => node.onAlarm(LEASES, hang)).toThrow('already');
  expect(() => node.onAlarm(2, hang)).toThrow('no KeyedStateMachine');
  expect(() => node.onAlarm(Leases, hang)).toThrow('an smId and a function');
  await done(acquire('acme', 0));
  await cluster.advance(500);
  for (const stop of stops) stop();
  await cluster.advance(500);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);

  expect(() => node.onAlarm(LEASES, hang, { timeoutMs: 0 })).toThrow('timeoutMs must');
  for (const each of cluster.nodes) each.onAlarm(LEASES, hang);
  await cluster.advance(500);
  await cluster.stop(cluster.leaderOf(groupOfKey('acme', 4)).nodeId);
  expect(signals[1].aborted).toBe(true);
});

test("a master's task may sleep many times at once, without a warning of a leak", async () => {
  await start(() => {});
  let limit;
  cluster.leaderOf(0).whileMaster(0, async ({ signal, sleep: wait }) => {
    await Promise.all(Array.from({ length: 20 }, () => wait(5)));
    limit = getMaxListeners(signal);
  });
  await cluster.advance(100);
  expect(limit).toBeGreaterThan(20);
});

test("a master's task gets the agreed time, and a sleep that ends with its mastership", async () => {
  await start(() => {});
  const times = [];
  const stop = cluster.leaderOf(0).whileMaster(0, async ({ signal, nowMs, sleep: wait }) => {
    while (!signal.aborted) times.push((await wait(10_000), nowMs()));
  });
  const beganMs = now();
  await cluster.advance(25_000);
  stop();
  await cluster.advance(0);
  expect(times.map((atMs) => Math.round((atMs - beganMs) / 100))).toEqual([100, 200, 250]);
});
