/** The map's counters and expiries bypass no guard of `set`, `get` and `delete`. */

import { unchecked } from '@gaios/machine';
import { reject } from '@gaios/handles/internal';
import { MapMachine, ReplicatedMap } from '@gaios/recipes';
import { afterEach, describe, expect, test } from '@jest/globals';
import { start } from './stage.ts';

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
const begin = async (Class, clients, via = 1) => {
  stage = await start({
    voters: 2,
    stateMachines: (groupIdx) => (groupIdx === 1 ? [new Class()] : []),
    clients,
  });
  const { cluster, run } = stage;
  await run(cluster.node(1).createGroup({ groupIdx: 1, kind: '', members: [1] }));
  await cluster.advance(3_000);
  const client = await cluster.connect({ via: [via] });
  return { client, map: new ReplicatedMap(client, { groupIdx: 1 }) };
};

const denyingSet = ({ name }) => name !== 'set';
const except = (...names) => ALL.filter((name) => !names.includes(name));

describe.each([1, 2])('on node %i', (via) => {
  test.each([
    ['are open without authorize', {}, ALL],
    ['are closed under authorize', { authorize: () => true }, []],
    [
      'are up to authorize once they are turned on',
      { authorize: ({ name }) => name !== 'incrementCount', countersAndExpiry: true },
      except('increment'),
    ],
  ])('counters and expiry %s', async (_, clients, allowed) => {
    const { map } = await begin(MapMachine, clients, via);
    expect(await allowedTo(map)).toEqual(allowed);
  });

  test('they are closed in a map that has another smId, also with an idempotency key, and the error names the option', async () => {
    class Settings extends MapMachine {
      static smId = 7;
    }
    const { client } = await begin(Settings, { authorize: denyingSet }, via);
    const call = client.machine(7, { groupIdx: 1 }).incrementCount({ key: 'a' }, { idempotencyKey: 'k' });
    expect(await stage.failureOf(call)).toMatchObject({
      code: 'FORBIDDEN',
      outcome: 'not-executed',
      message: expect.stringContaining('set clients.countersAndExpiry'),
    });
  });

  test("a user's own command of such a name is open", async () => {
    class Own extends MapMachine {
      incrementCount = this.command(unchecked(), () => 'own');
    }
    const { client } = await begin(Own, { authorize: denyingSet }, via);
    expect(await stage.run(client.machine(Own, { groupIdx: 1 }).incrementCount(1))).toBe('own');
  });

  test('authorize is asked once for each call, under its own name', async () => {
    const asked = [];
    const authorize = ({ name }) => asked.push(name) > 0;
    const { map } = await begin(MapMachine, { authorize, countersAndExpiry: true }, via);
    await allowedTo(map);
    expect(asked).toEqual([
      'setWithExpiry',
      'setWithExpiry',
      'incrementCount',
      'setKeyExpiry',
      'setKeyExpiry',
      'getKeyExpiry',
    ]);
  });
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
  class Guarded extends MapMachine {
    constructor() {
      super();
      override(this);
    }
  }
  const { map } = await begin(Guarded, {}, 2);
  const own = stage.cluster.nodes.map((node) => new ReplicatedMap(node, { groupIdx: 1 }));
  for (const each of [map, ...own]) expect(await allowedTo(each)).toEqual(allowed);
});
