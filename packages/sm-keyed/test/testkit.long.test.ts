/** The class in `TestKeys` and in `simulate`. */

import { expect, test } from '@jest/globals';
import { TestKeys } from '@gaios/testkit';
import { simulate } from '@gaios/testkit/sim';
import { expiring, Leases, LEASES } from './leases.ts';

const acquire = (name, ttlMs) => ({ type: 'acquire', name, ttlMs });

test('TestKeys runs the alarms in order, each at its own time', async () => {
  const keys = new TestKeys(new Leases(), { nowMs: 0 });
  const sent = [];
  keys.onAlarm(expiring((key, name) => sent.push([key, name, keys.nowMs])));
  const watcher = keys.keyed('b').live({ type: 'names' });
  await keys.keyed('a').propose(acquire('late', 300));
  await keys.keyed('a').propose(acquire('never', 9_000));
  await keys.keyed('b').propose(acquire('soon', 100));
  expect((await watcher.next()).value).toEqual(['soon']);
  const next = watcher.next();
  await keys.advance(1_000);
  expect(sent).toEqual([
    ['b', 'soon', 100],
    ['a', 'late', 300],
  ]);
  expect((await next).value).toEqual([]);
  expect(await keys.keyed('a').read({ type: 'context' })).toEqual({ key: 'a', nowMs: 1_000, version: 1 });
  await keys.keyed('a').propose({ type: 'delete' });
  expect(keys.keys()).toEqual(['b']);
});

test('TestKeys calls a stuck alarm once for each advance, and shows what a node would refuse', async () => {
  const keys = new TestKeys(new Leases());
  let calls = 0;
  keys.onAlarm(() => calls++);
  await keys.keyed('a').propose(acquire('x', 0));
  await keys.advance(60_000);
  await keys.advance(0);
  expect(calls).toBe(2);
  await expect(keys.keyed('a').propose(acquire(5, 0))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  expect(() => new TestKeys(Leases)).toThrow('new TestKeys(new Leases())');

  const faults = [
    [{ apply: (tenant) => void (tenant.url = new URL('http://localhost')) }, 'state.url'],
    [{ apply: async () => {} }, 'must not return a promise'],
    [{ initial: () => 0 }, 'initial must return an object'],
  ];
  for (const [methods, text] of faults)
    await expect(
      new TestKeys(Object.assign(new Leases(), methods)).keyed('a').propose({ type: 'expire' }),
    ).rejects.toThrow(text);
});

test('TestKeys answers a repeated requestId with the first result', async () => {
  const keys = new TestKeys(new Leases());
  const propose = (key, number, clientId = 'runner') =>
    keys.keyed(key).propose(acquire('x', 0), { requestId: { clientId, number } });
  expect(await Promise.all([propose('a', 1), propose('a', 1)])).toEqual([true, true]);
  expect([await propose('a', 2), await propose('a', 1, 'other'), await propose('a', 1)]).toEqual([
    false,
    false,
    true,
  ]);
  expect((await keys.keyed('a').read({ type: 'state' })).operations).toBe(3);
  expect([await propose('b', 2), keys.keys()]).toEqual([false, ['a']]);

  for (let number = 3; number <= 65; number++) await propose('a', number);
  await expect(propose('a', 1)).rejects.toMatchObject({ code: 'REQUEST_EXPIRED', outcome: 'unknown' });
  for (const requestId of ['abc', '', null])
    await expect(keys.keyed('a').propose(acquire('x', 0), { requestId })).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'not-executed',
    });
});

test('simulate moves the keys under faults, and every lease expires', async () => {
  const tenants = ['a', 'b', 'c', 'd', 'e', 'f'];
  let hooks = 0;
  const report = await simulate({
    seed: 1,
    simulatedMs: 6_000,
    operationsPerSecond: 15,
    faults: { kinds: ['crash', 'partition', 'moveSlot'] },
    stateMachine: () => new Leases(),
    workload: {
      operation: (_index, random) =>
        random.below(4) === 0
          ? {
              kind: 'read',
              smId: LEASES,
              key: random.pick(tenants),
              query: { type: 'state' },
              consistency: 'linearizable',
            }
          : {
              kind: 'propose',
              smId: LEASES,
              key: random.pick(tenants),
              operation: acquire(`${random.below(3)}`, 500),
            },
      started: (node) =>
        node.onAlarm(
          LEASES,
          expiring(() => hooks++),
        ),
      invariant: async ({ read, isBackup }) => {
        const states = await Promise.all(tenants.map((key) => read(LEASES, key, { type: 'state' })));
        return (
          isBackup ||
          states.every(
            ({ leases, outbox, operations }) => operations > 0 && leases.size + outbox.length === 0,
          )
        );
      },
    },
  });
  expect(report.failure).toBeUndefined();
  expect(report.slotMoves).toBeGreaterThan(0);
  expect(hooks).toBeGreaterThan(10);
}, 120_000);
