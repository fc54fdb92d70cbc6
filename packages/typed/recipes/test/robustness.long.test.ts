/** Wrong arguments, and waits that end at awkward moments. */

import { Election, LockMachine, Locks, MapMachine, Queue, QueueMachine, ReplicatedMap } from '@gaios/recipes';
import { TestCluster } from '@gaios/testkit/cluster';
import { beforeEach, expect, test } from '@jest/globals';
import { StateMachine } from '../../../node/src/index.ts';

let cluster: TestCluster;
const run = <T>(promise: Promise<T>) => cluster.complete(promise);
const codeOf = (promise: Promise<unknown>) => promise.then(String, (error) => error.code);

beforeEach(async () => {
  cluster = await TestCluster.start({
    stateMachines: () => [new LockMachine(), new QueueMachine(), new MapMachine()],
    clients: {},
  });
});

test('every call refuses options that it would ignore', async () => {
  const node = cluster.node(1);
  const [locks, queue, map] = [new Locks(node), new Queue(node, 'q'), new ReplicatedMap(node)];
  await run(queue.add('a'));
  const job = await run(queue.take());
  const calls = {
    acquire: (options) => locks.acquire('a', options),
    tryAcquire: (options) => locks.tryAcquire('a', options),
    list: (options) => locks.list('', options),
    work: (options) => queue.work(() => {}, options),
    repeat: (options) => queue.repeat('r', '@daily', 1, options),
    purge: (options) => queue.purge(options),
    deletePrefix: (options) => map.deletePrefix('', options),
    observe: (options) => locks.observe('a', options).next(),
    campaign: (options) => new Election(node, 'e').campaign('me', options),
    add: (options) => queue.add('a', options),
    take: (options) => queue.take(options),
    fail: (options) => job.fail(options),
    set: (options) => map.set('k', 1, options),
    compareAndSet: (options) => map.compareAndSet('k', 0, 1, options),
    delete: (options) => map.delete('k', options),
    range: (options) => map.range('', options),
  };
  const controller = new AbortController();
  for (const options of [
    { ttl: 5 },
    5_000,
    null,
    controller.signal,
    { signal: controller },
    { timeoutMs: '5' },
  ])
    for (const [name, call] of Object.entries(calls))
      expect([name, options, await run(codeOf(call(options)))]).toEqual([name, options, 'INVALID_ARGUMENT']);
  await expect(calls.set({ ttl: 5 })).rejects.toThrow(
    '"ttl" is not an option; the options are ttlMs, expiresAt, keepExpiry, ephemeral, timeoutMs, signal, idempotencyKey',
  );
  expect(() => map.watch({ signal: controller.signal })).toThrow('the prefix must be a string');
  expect(() => new Queue(node)).toThrow('the name of a queue must be a string');
});

test('no value in any field makes a handler throw or a checkpoint fail', async () => {
  const node = cluster.node(1);
  const nested = (depth: number) => (depth === 0 ? 0 : [nested(depth - 1)]);
  const bytes = Uint8Array.of(1, 2);
  const odd = [
    [undefined, null, '', '\uD800\0', '__proto__', 'x'.repeat(1_024), 'x'.repeat(1_025)],
    [-0, -1, 0.5, NaN, Infinity, 2 ** 31, 3e12, Number.MAX_SAFE_INTEGER, -(2n ** 200n)],
    [[bytes, bytes], new Map([[{}, new Set()]]), JSON.parse('{"__proto__":1}'), nested(61), nested(62)],
  ].flat();
  const [lock, queue, map] = [LockMachine, QueueMachine, MapMachine].map((each) => node.machine(each));
  for (const each of [lock, queue, map]) await run(each.openLease({ lease: 'l', ttlMs: 60_000 }));
  const ticket = { ticket: 'l/1', seen: 0 };
  const calls = [
    [lock.claim, { ...ticket, name: 'a', value: 1, ifFree: false }],
    [lock.leave, { lease: 'l', seen: 0, tickets: ['l/1'] }],
    [queue.take, { ...ticket, queue: 'q', previous: { ticket: 'l/1', receipt: 1 } }],
    [queue.add, { queue: 'q', priority: 1, deduplicationId: 'd', backoffMs: 1, backoffMaxMs: 1 }],
    [queue.repeat, { queue: 'q', name: 'r', cron: '* * * * *', timeZone: 'UTC', body: 1 }],
    [queue.purge, { queue: 'q', status: 'ready', upToId: 5 }],
    [map.setEphemeral, { ...ticket, key: 'k', value: 1 }],
    [map.transaction, { conditions: [], changes: [] }],
    [lock.acquire, { name: 'a', ttlMs: 50, value: 1 }],
    [lock.renew, { name: 'a', token: 1n }],
    [lock.release, { name: 'a', token: 1n }],
    [queue.add, { queue: 'q', body: 1, delayMs: 1, attemptsMax: 1 }],
    [queue.take, { queue: 'q', visibilityMs: 1 }],
    [queue.fail, { queue: 'q', receipt: 1, delayMs: 1 }],
    [queue.revive, { queue: 'q', id: 1 }],
    [queue.deadLetters, { queue: 'q' }],
    [map.set, { key: 'k', value: 1, ttlMs: 50, ifVersion: undefined }],
    [map.incrementCount, { key: 'c', by: 1, expiresAt: 3e12 }],
    [map.setWithExpiry, { key: 'k', value: 1, expiresAt: 3e12, keepExpiry: true }],
    [map.setKeyExpiry, { key: 'c', ttlMs: 50 }],
    [map.range, { prefix: '', after: '', limit: 5 }],
    [map.delete, { key: 'k', ifVersion: undefined }],
  ];
  const codes = new Set();
  for (const [call, sound] of calls) {
    const fields = Object.keys(sound).flatMap((name) => odd.map((value) => ({ ...sound, [name]: value })));
    await run(
      Promise.all([...odd, ...fields].map((each) => call(each).catch(({ code }) => codes.add(code)))),
    );
    await run(node.checkpoint(0));
  }
  await cluster.advance(1_000);
  expect(codes).toEqual(new Set(['INVALID_ARGUMENT']));
  expect(await run(new ReplicatedMap(node).set('after', 1))).toBeGreaterThan(1);
});

test('a Date in a value is refused with its path', async () => {
  const refusal = new ReplicatedMap(cluster.node(1)).set('k', { at: new Date(0) }).catch((error) => error);
  expect(await run(refusal)).toMatchObject({ code: 'NOT_ENCODABLE', facts: { path: 'argument.value.at' } });
});

test('a take ends in whichever moment it is aborted, and its job is returned or given back', async () => {
  const queue = new Queue(await cluster.connect(), 'q');
  const ends = new Set();
  for (let steps = 0; !ends.has('taken'); steps += 3) {
    await run(queue.add(steps, { attemptsMax: 1 }));
    const controller = new AbortController();
    const taking = queue.take({ signal: controller.signal }).catch(({ code }) => void ends.add(code));
    await cluster.advance(steps / 10);
    controller.abort();
    const job =
      (await run(taking))?.finish().then(() => ends.add('taken')) ?? (await run(queue.take())).finish();
    await run(job);
    expect(await run(queue.counts())).toMatchObject({ ready: 0, taken: 0, dead: 0 });
  }
  expect(ends).toEqual(new Set(['ABORTED', 'taken']));
});

test.each(['node', 'client'])('the waits of a %s end when the group is stalled', async (kind) => {
  class Faulty extends StateMachine {
    smId = 1;
    execute = () => JSON.parse('no JSON');
  }
  cluster = await TestCluster.start({
    stateMachines: () => [new LockMachine(), new QueueMachine(), new Faulty()],
    clients: {},
  });
  const caller = kind === 'node' ? cluster.node(1) : await cluster.connect();
  const [locks, queue] = [new Locks(caller), new Queue(caller, 'q')];
  await run(locks.acquire('a'));
  const waits = () => [locks.acquire('a'), queue.take(), queue.work(() => {})].map(codeOf);
  const earlier = waits();
  await cluster.advance(100);
  await run(codeOf(cluster.node(1).propose(0, Uint8Array.of(1), { smId: 1 })));
  expect(new Set(await run(Promise.all([...earlier, ...waits()])))).toEqual(new Set(['GROUP_STALLED']));
});

test.each(['node', 'client'])('closing a %s ends all waits', async (kind) => {
  await run(new Locks(cluster.node(2)).acquire('a'));
  const caller = kind === 'node' ? cluster.node(1) : await cluster.connect();
  const leaders = new Locks(caller).observe('a');
  await run(leaders.next());
  const waits = [new Locks(caller).acquire('a'), new Queue(caller, 'q').take(), leaders.next()].map(codeOf);
  await cluster.advance(500);
  await run(caller.close());
  expect(await cluster.complete(Promise.all(waits), 50)).toEqual(['CLOSED', 'CLOSED', 'CLOSED']);
});

test('a lock is disposed of where the language has no symbol for that', async () => {
  const lock = await run(new Locks(cluster.node(1)).acquire('a'));
  await run(lock[Symbol.for('Symbol.asyncDispose')]());
  expect(await run(new Locks(cluster.node(1)).holder('a'))).toBeUndefined();
});
