/** An added command that fails leaves nothing that Gaios 0.9.0 could not execute. */

import { MapMachine, ReplicatedMap, StrictMapMachine } from '@gaios/recipes';
import { afterEach, expect, test } from '@jest/globals';
import { start } from './stage.ts';

let stage;
afterEach(() => stage.cluster.close());

const begin = async (Class = MapMachine, node = {}) => {
  stage = await start({ voters: 3, stateMachines: () => [new Class()], node });
  return { ...stage, map: new ReplicatedMap(stage.cluster.node(2)) };
};

/** Every entry with an added command sets it, whatever the command's outcome. */
const neededVersion = () => stage.cluster.node(2).status().groups[0].minGaiosVersion;

test.each([
  [MapMachine, {}],
  [class extends StrictMapMachine {}, { holdUpgrades: true }],
])('only a call that succeeds closes the way back (%#)', async (Class, options) => {
  const { run, map } = await begin(Class, options);
  await run(map.set('text', 'a'));
  await run(map.set('high', Number.MAX_SAFE_INTEGER));
  await run(map.set('own', 1, { ephemeral: true }));
  await run(map.setLimits({ keysMax: 3 }));
  const calls = ['text', 'high', 'new'].map((key) => map.increment(key));
  const codes = [...calls, map.setExpiry('own', { ttlMs: 1 })].map((call) => call.catch(({ code }) => code));
  expect(await run(Promise.all(codes))).toEqual([
    'NOT_AN_INTEGER',
    'COUNTER_OVERFLOW',
    'MACHINE_FULL',
    'INVALID_ARGUMENT',
  ]);
  expect(await run(map.compareAndSet('text', 9, 'b', { keepExpiry: true }))).toBeUndefined();
  expect(neededVersion()).toBeUndefined();
  expect(await run(map.increment('high', { by: -1 }))).toMatchObject({ count: Number.MAX_SAFE_INTEGER - 1 });
  expect(neededVersion()).toBe('0.10.0');
});

test("the first use sees its caller's earlier commands, and none of the later ones", async () => {
  const { run, map } = await begin();
  await run(map.set('a', 1));
  const codeOf = (call) => call.catch(({ code }) => code);
  const failing = [map.set('a', 'text'), codeOf(map.increment('a')), map.set('a', 'more')];
  expect([await run(Promise.all(failing)), neededVersion()]).toEqual([[2, 'NOT_AN_INTEGER', 3], undefined]);
  const passing = [map.set('a', 5), map.increment('a'), map.increment('a'), map.set('a', 'text')];
  expect(await run(Promise.all(passing))).toMatchObject([4, { count: 6 }, { count: 7 }, 7]);
});

test('a first use that has failed never runs under its idempotency key', async () => {
  const { run, failureOf, map } = await begin();
  const attempt = async () => (await failureOf(map.increment('a', { idempotencyKey: 'k' }))).code;
  await run(map.set('a', 'text'));
  expect([await attempt(), await attempt()]).toEqual(['NOT_AN_INTEGER', 'NOT_AN_INTEGER']);
  await run(map.set('a', 1));
  expect([await attempt(), neededVersion()]).toEqual(['NOT_EXECUTED', undefined]);
  expect(await run(map.get('a'))).toMatchObject({ value: 1 });
});
