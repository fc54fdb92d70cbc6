/** What guards `set`, `get` and `delete` guards the map's counters and expiries, too. */

import { unchecked } from '@gaios/machine';
import { reject } from '@gaios/machine/caller';
import { MapMachine, ReplicatedMap, StrictMapMachine } from '@gaios/recipes';
import { afterEach, describe, expect, test } from '@jest/globals';
import { start } from './stage.ts';

const ADDED = ['setWithExpiry', 'incrementCount', 'setKeyExpiry', 'getKeyExpiry'];
const ALL = ['keepExpiry', 'expiresAt', 'increment', 'setExpiry', 'expire', 'getExpiry'];
const HOUR_MS = 3_600_000;

let stage;
afterEach(() => stage.cluster.close());

/** The calls that succeed. The others must be forbidden. */
const allowedTo = async (map, key = 'ann/a') => {
  const expiresAt = Math.floor(stage.cluster.clock.wallMs()) + HOUR_MS;
  const calls = {
    keepExpiry: () => map.set(key, 1, { keepExpiry: true }),
    expiresAt: () => map.set(key, 1, { expiresAt }),
    increment: () => map.increment(key),
    setExpiry: () => map.setExpiry(key, { ttlMs: 1_000 }),
    expire: () => map.setExpiry(key, { expiresAt: new Date(0) }),
    getExpiry: () => map.getExpiry(key),
  };
  const allowed = [];
  for (const [name, call] of Object.entries(calls)) {
    const { code } = await stage.failureOf(call());
    if (code === undefined) allowed.push(name);
    else expect([name, code]).toEqual([name, 'FORBIDDEN']);
  }
  return allowed;
};

/** Group 1 runs only on node 1. So node 2 forwards the calls, and does not have the class. */
const begin = async (Class, authorize, via = 1) => {
  const errors = [];
  stage = await start({
    voters: 2,
    stateMachines: (groupIdx) => (groupIdx === 1 ? [new Class()] : []),
    clients: { authorize },
    node: { logger: { log: (level, message) => level === 'error' && errors.push(message) } },
  });
  const { cluster, run } = stage;
  await run(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1] }));
  await cluster.advance(3_000);
  const client = await cluster.connect({ via: [via] });
  return { client, errors, map: new ReplicatedMap(client, { groupIdx: 1 }) };
};

const denying =
  (...names) =>
  ({ name }) =>
    !names.includes(name);
const listing =
  (...names) =>
  ({ name }) =>
    names.includes(name);
const onSet =
  (check) =>
  ({ name, argument }) =>
    name !== 'set' || check(argument);
const except = (...names) => ALL.filter((name) => !names.includes(name));

describe.each([1, 2])('authorize on node %i', (via) => {
  test.each([
    ['denies set', denying('set'), ['getExpiry']],
    ['denies set, asynchronously', (call) => Promise.resolve(denying('set')(call)), ['getExpiry']],
    ['denies get', denying('get'), except('increment', 'getExpiry')],
    ['lists the added names', listing(...ADDED), ALL],
  ])('%s', async (_, authorize, allowed) => {
    const { map } = await begin(MapMachine, authorize, via);
    expect(await allowedTo(map)).toEqual(allowed);
  });

  test('guards a map that has another smId, also with an idempotency key', async () => {
    class Settings extends StrictMapMachine {
      static smId = 7;
    }
    const { client } = await begin(Settings, denying('set'), via);
    const call = client.machine(7, { groupIdx: 1 }).incrementCount({ key: 'a' }, { idempotencyKey: 'k' });
    expect((await stage.failureOf(call)).message).toContain('because it refuses "set"');
  });

  test("leaves a user's own command of such a name alone", async () => {
    class Own extends StrictMapMachine {
      incrementCount = this.command(unchecked(), () => 'own');
    }
    const { client } = await begin(Own, denying('set'), via);
    expect(await stage.run(client.machine(Own, { groupIdx: 1 }).incrementCount(1))).toBe('own');
  });
});

test.each([
  ['denies delete', denying('delete'), except('expire')],
  ['denies an added name', denying('incrementCount'), except('increment')],
  ['lists the older names', listing('set', 'get', 'delete'), []],
  ['lists one added name', listing('get', 'incrementCount'), ['increment']],
  ['allows by pattern', ({ name }) => name !== 'set' && /^(get|set)/.test(name), ['getExpiry']],
  ['protects a prefix', onSet(({ key }) => !key.startsWith('ann/')), ['getExpiry']],
  ['protects another prefix', onSet(({ key }) => !key.startsWith('bob/')), ALL],
  ['limits the size', onSet(({ value }) => JSON.stringify(value).length < 100), ALL],
  ['limits the number', onSet(({ value }) => value <= 100), except('increment')],
  ['limits the life', onSet(({ ttlMs }) => ttlMs <= 60_000), ['setExpiry', 'expire', 'getExpiry']],
  ['allows only new keys', onSet(({ ifVersion }) => ifVersion === 0), ['getExpiry']],
  ['throws for set', onSet(() => Promise.reject(new Error('no'))), ['getExpiry']],
])('authorize %s', async (_, authorize, allowed) => {
  const { map } = await begin(MapMachine, authorize);
  expect(await allowedTo(map)).toEqual(allowed);
});

test('a list that throws for other names allows its calls, and nothing is logged', async () => {
  const rules = Object.fromEntries(ADDED.map((name) => [name, () => true]));
  const { map, errors } = await begin(MapMachine, ({ name }) => rules[name]());
  expect([await allowedTo(map), errors]).toEqual([ALL, []]);
});

test.each([1, 2, 3])('a quota that ends after %i questions does not pass for a list', async (quota) => {
  const { map } = await begin(MapMachine, ({ name }) => quota-- > 0 && name !== 'set');
  expect(await stage.failureOf(map.increment('a'))).toMatchObject({ code: 'FORBIDDEN' });
});

test('authorize can tell the extra questions from the call', async () => {
  const asked = [];
  const { map } = await begin(
    MapMachine,
    ({ kind, name, actualName }) => asked.push([kind, name, actualName]) > 0,
  );
  await stage.run(map.increment('a'));
  expect(asked).toEqual([
    ['command', 'set', 'incrementCount'],
    ['view', 'get', 'incrementCount'],
    ['command', 'incrementCount', undefined],
  ]);
});

const refusing = (machine) => machine.command(unchecked(), () => reject('NO'));

test.each([
  ['nothing', () => {}, ALL],
  ['set', (map) => (map.set = refusing(map)), ['getExpiry']],
  ['the handler of set', (map) => (map.set.handler = () => reject('NO')), ['getExpiry']],
  ['the schema of set', (map) => (map.set = map.command(unchecked(), map.set.handler)), ['getExpiry']],
  ['get', (map) => (map.get = undefined), except('increment', 'getExpiry')],
  ['delete', (map) => (map.delete = refusing(map)), except('expire')],
  [
    'set and setKeyExpiry',
    (map) => Object.assign(map, { set: refusing(map), setKeyExpiry: map.command(unchecked(), () => true) }),
    ['setExpiry', 'expire', 'getExpiry'],
  ],
])('a subclass overrides %s', async (_, override, allowed) => {
  class Guarded extends StrictMapMachine {
    constructor() {
      super();
      override(this);
    }
  }
  const { map } = await begin(Guarded, () => true, 2);
  const own = stage.cluster.nodes.map((node) => new ReplicatedMap(node, { groupIdx: 1 }));
  for (const each of [map, ...own]) expect(await allowedTo(each)).toEqual(allowed);
});
