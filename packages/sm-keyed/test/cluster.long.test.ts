/** Handles, schemas, live queries, versions and the listing of keys, in a cluster. */

import { afterEach, expect, jest, test } from '@jest/globals';
import { groupOfKey, slotOfKey } from '@gaios/handles/internal';
import { TestCluster } from '@gaios/testkit/cluster';
import { KeyedStateMachine } from '../src/internal.ts';
import { Leases, LEASES } from './leases.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

const start = async (options = {}) =>
  (cluster = await TestCluster.start({
    groupCount: 4,
    stateMachines: () => [new Leases()],
    clients: { expose: [LEASES] },
    ...options,
  }));
const acquire = (name = 'printer') => ({ type: 'acquire', name, ttlMs: 1_000 });
const done = (promise) => cluster.complete(promise);
const all = async (iterable) => {
  const items = [];
  for await (const item of iterable) items.push(item);
  return items;
};
const keysWhere = (count, fits) => {
  const keys = [];
  for (let n = 0; keys.length < count; n++) if (fits(`k${n}`)) keys.push(`k${n}`);
  return keys;
};

test('a key begins with its first operation, and can be listed and deleted', async () => {
  await start();
  const client = await cluster.connect();
  const acme = client.keyed(LEASES, 'acme');
  expect(await done(client.keyed(LEASES, 'only read').read({ type: 'names' }))).toEqual([]);
  expect([await done(acme.propose(acquire())), await done(acme.propose(acquire()))]).toEqual([true, false]);
  expect(await done(cluster.node(2).keyed(LEASES, 'acme').read({ type: 'names' }))).toEqual(['printer']);
  expect(await done(all(client.listKeys(LEASES)))).toEqual(['acme']);
  await done(acme.propose({ type: 'delete' }));
  expect(await done(all(cluster.node(1).listKeys(LEASES)))).toEqual([]);
  expect((await done(acme.read({ type: 'state' }))).operations).toBe(0);
});

test('a repeated requestId gets the first result, also after the key has moved', async () => {
  await start();
  const options = { requestId: { clientId: 'runner', number: 1 } };
  const repeat = (nodeId) => done(cluster.node(nodeId).keyed(LEASES, 'acme').propose(acquire(), options));
  expect(await repeat(1)).toBe(true);
  await done(cluster.node(1).moveSlot(LEASES, slotOfKey('acme', 4), (groupOfKey('acme', 4) + 1) % 4));
  expect(await repeat(2)).toBe(true);
});

test('a repeat gets a first result that has a Date, or as many levels as a handle delivers', async () => {
  const results = {
    dates: new Map([[new Date(5), new Set([{ at: new Date(-1e12) }])]]),
    deep: Array.from({ length: 64 }).reduce((inner) => [inner], 1n),
  };
  class Results extends Leases {
    apply(_tenant, { name }) {
      return results[name];
    }
  }
  await start({ stateMachines: () => [new Results()] });
  const client = await cluster.connect();
  for (const [name, result] of Object.entries(results)) {
    const options = { requestId: { clientId: name, number: 1 } };
    for (const caller of [cluster.node(1), cluster.node(2), client])
      expect(await done(caller.keyed(LEASES, 'acme').propose(acquire(name), options))).toEqual(result);
  }
});

test('a slot with many keys is listed page by page', async () => {
  await start();
  const keys = keysWhere(300, (key) => slotOfKey(key, 4) === 5);
  await done(Promise.all(keys.map((key) => cluster.node(1).keyed(LEASES, key).propose(acquire()))));
  expect(await done(all(cluster.node(2).listKeys(LEASES)))).toEqual(keys.toSorted());
});

test('a bad call stays out of the log', async () => {
  await start();
  const client = await cluster.connect();
  const refusals = [
    ['acme', { ...acquire(), name: 5 }, 'the value: operation.name: '],
    ['acme', { type: 'acquire', name: 'printer' }, 'add, remove or change operation.ttlMs'],
    ['acme', { ...acquire(), isAdmin: true }, 'add, remove or change operation.isAdmin'],
    ['acme', null, 'field "type"'],
    ['', acquire(), '1 to 1024 characters'],
    ['\ud800', acquire(), 'well-formed'],
  ];
  for (const [key, operation, text] of refusals)
    await expect(done(client.keyed(LEASES, key).propose(operation))).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      outcome: 'not-executed',
      message: expect.stringContaining(text),
    });
  const uncodable = client.keyed(LEASES, 'acme').propose({ type: 'acquire', name() {} });
  await expect(uncodable).rejects.toMatchObject({ code: 'NOT_ENCODABLE', outcome: 'not-executed' });
  await expect(done(client.keyed(LEASES, 'acme').read('names'))).rejects.toThrow('field "type"');
  expect(() => client.keyed(LEASES, 5)).toThrow('an smId and a key');
  expect(await done(all(client.listKeys(LEASES)))).toEqual([]);
  // The order of the fields does not count.
  expect(await done(client.keyed(LEASES, 'acme').propose({ ttlMs: 5, name: '', type: 'acquire' }))).toBe(
    true,
  );
});

test('a handle names the cause of a wrong smId or option', async () => {
  await start({ clients: { expose: [] } });
  const client = await cluster.connect();
  expect(() => client.keyed(8, 'a')).toThrow('machine 8 does not exist on the nodes');
  await expect(done(client.keyed(LEASES, 'a').read({ type: 'names' }))).rejects.toThrow('clients.expose');
  expect(() => client.stateMachine(8, { key: 'a', groups: 0 })).toThrow(/^a key needs groups/);
  const propose = (...rest) =>
    done(
      cluster
        .node(1)
        .keyed(LEASES, 'a')
        .propose(acquire(), ...rest),
    );
  await expect(propose({ requestId: 'abc' })).rejects.toThrow('propose: a requestId must have a clientId');
  await expect(propose({ timeoutMs: 0 })).rejects.toThrow('propose: timeoutMs must be');
  for (const argument of ['abc', { name: 'printer' }])
    await expect(propose(argument)).rejects.toThrow('propose takes one argument, followed by options');
});

test('authorize sees the key of each call', async () => {
  const authorize = ({ argument }) => argument?.key === 'acme';
  await start({ clients: { expose: [LEASES], authorize } });
  const client = await cluster.connect();
  expect(await done(client.keyed(LEASES, 'acme').propose(acquire()))).toBe(true);
  expect(await done(client.keyed(LEASES, 'acme').read({ type: 'names' }))).toEqual(['printer']);
  const other = client.keyed(LEASES, 'other');
  for (const call of [
    () => other.propose(acquire()),
    () => other.read({ type: 'names' }),
    () => client.listKeys(LEASES).next(),
  ])
    await expect(done(call())).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('a query gets the agreed time, also in an idle group', async () => {
  await start();
  const timeAt = async (nodeId) =>
    (await done(cluster.node(nodeId).keyed(LEASES, 'acme').read({ type: 'context' }))).nowMs;
  const first = await timeAt(1);
  await cluster.advance(60_000);
  expect((await timeAt(2)) - first).toBeGreaterThanOrEqual(60_000);
  expect(Math.abs((await timeAt(3)) - cluster.clock.wallMs())).toBeLessThan(50);
});

test('a live query runs again only when its key has changed, and follows a move', async () => {
  let answers = 0;
  class Counting extends Leases {
    answer(...given) {
      answers++;
      return super.answer(...given);
    }
  }
  await start({ stateMachines: () => [new Counting()] });
  const [watched, neighbour] = keysWhere(2, (key) => groupOfKey(key, 4) === 0);
  const node = cluster.node(1);
  const watcher = node.keyed(LEASES, watched).live({ type: 'names' });
  expect((await done(watcher.next())).value).toEqual([]);
  let next = watcher.next();
  await cluster.advance(200);
  answers = 0;
  for (let n = 0; n < 30; n++) await done(node.keyed(LEASES, neighbour).propose(acquire(`${n}`)));
  await cluster.advance(200);
  expect(answers).toBe(0);

  for (const [operation, names] of [
    [acquire('a'), ['a']],
    [{ type: 'delete' }, []],
    [acquire('b'), ['b']],
  ]) {
    await done(cluster.node(2).keyed(LEASES, watched).propose(operation));
    expect((await cluster.complete(next, 300)).value).toEqual(names);
    next = watcher.next();
    await cluster.advance(100);
  }
  await done(node.moveSlot(LEASES, slotOfKey(watched, 4), 1));
  await done(cluster.node(2).keyed(LEASES, watched).propose(acquire('c')));
  expect((await cluster.complete(next, 300)).value).toEqual(['b', 'c']);
});

test('a live query that depends on the time yields every few seconds, and at once after a change', async () => {
  class Timed extends Leases {
    answer({ operations }, _query, { nowMs }) {
      return { operations, nowMs };
    }
  }
  await start({ stateMachines: () => [new Timed()] });
  const acme = (await cluster.connect()).keyed(LEASES, 'acme');
  const results = [];
  const watch = async () => {
    for await (const { operations } of acme.live({ type: 'time' })) {
      results.push(operations);
      if (operations === 3) return;
    }
  };
  const watching = watch();
  await cluster.advance(11_000);
  expect(results).toEqual([0, 0, 0]);
  for (const operations of [1, 2, 3]) {
    await done(acme.propose({ type: 'expire' }));
    await cluster.advance(100);
    expect(results.at(-1)).toBe(operations);
  }
  await done(watching);
});

test('old entries keep their outcome under a stricter schema, and under the initial state of a new version', async () => {
  class Old extends KeyedStateMachine {
    smId = 1;
    initial() {
      return { credit: 10 };
    }
    apply(account, { cents }) {
      return (account.credit -= cents);
    }
    answer({ credit }) {
      return credit;
    }
  }
  class New extends Old {
    static version = 2;
    static schema = {
      '~standard': {
        validate: (value) => (value.cents > 2 ? { issues: [{ message: 'too much' }] } : { value }),
      },
    };
    initial({ version }) {
      return { credit: version < 2 ? 10 : 100 };
    }
  }
  let Class = Old;
  await start({ groupCount: 1, stateMachines: () => [new Class()] });
  const spend = (key, cents) => done(cluster.node(1).keyed(1, key).propose({ type: 'spend', cents }));
  expect(await spend('ann', 7)).toBe(3);
  Class = New;
  for (const nodeId of cluster.nodeIds) cluster.crash(nodeId);
  await cluster.startAll();
  await cluster.advance(5_000);
  await expect(spend('ann', 7)).rejects.toThrow('too much');
  expect([await spend('ann', 1), await spend('bob', 1)]).toEqual([2, 99]);
});

test('a node tests the snapshot in a new object, and loads it at a restart', async () => {
  const running = new Set();
  const lines = [];
  const load = jest.spyOn(KeyedStateMachine.prototype, 'loadCheckpoint');
  const make = () => {
    const machine = new Leases();
    running.add(machine);
    return [machine];
  };
  const tuning = { checkpointEveryInstances: 40, holdLogCount: 5, cleanSettleMs: 0 };
  const logger = { log: (level, message) => level === 'error' && lines.push(message) };
  await start({ stateMachines: make, node: { tuning, logger } });
  const keys = keysWhere(100, (key) => groupOfKey(key, 4) === 0);
  for (const key of keys) await done(cluster.node(1).keyed(LEASES, key).propose(acquire()));
  await cluster.advance(2_000);
  const intoRunning = () => new Set(load.mock.contexts.map((each) => running.has(each)));
  expect(intoRunning()).toEqual(new Set([false]));
  await cluster.restart(3);
  await cluster.waitForConvergence();
  expect(intoRunning()).toContain(true);
  const local = cluster.node(3).keyed(LEASES, keys[0]).read({ type: 'names' }, { consistency: 'local' });
  expect([await done(local), lines]).toEqual([['printer'], []]);
});
