/** What one subject can do to the leases, tickets and hand-overs of another. */

import { readFileSync } from 'node:fs';
import { LockMachine, Locks, MapMachine, Queue, QueueMachine, Queues, ReplicatedMap } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { startUnder } from './stage.ts';

const GONE = { code: 'LEASE_GONE' };
const lease = { lease: 'secret-1', seen: 0 };
const ticket = { ticket: 'secret-1/1', seen: 0 };
const leave = { ...lease, tickets: [ticket.ticket] };

/** Ann has a lease, and Bob knows its id. */
const startWith = async (Recipe, revision = 2) => {
  const stage = await startUnder(revision);
  const [ann, bob] = [
    (await stage.signIn('ann')).machine(Recipe),
    (await stage.signIn('bob')).machine(Recipe),
  ];
  await stage.run(ann.openLease({ lease: lease.lease, ttlMs: 60_000 }));
  /** The events that the feed has for a watcher so far. */
  const handOvers = async (machine, client, after) => {
    const [events, watcher] = [[], machine.watch('handOvers', { argument: { client }, after })];
    void (async () => {
      for await (const { event } of watcher) events.push(event);
    })();
    await stage.cluster.advance(100);
    await stage.run(watcher.return());
    return events;
  };
  return { ...stage, ann, bob, handOvers };
};

test('only its owner can renew or end a claim, and the node can release it', async () => {
  const { cluster, run, ann, bob } = await startWith(LockMachine);
  const claims = [
    await run(ann.claim({ ...ticket, name: 'a' })),
    await run(ann.acquire({ name: 'a', ttlMs: 9_000 })),
  ];
  expect(await run(bob.renewLease(lease))).toMatchObject(GONE);
  expect(await run(bob.claim({ ...ticket, name: 'b' }))).toMatchObject(GONE);
  await run(bob.leave(leave));
  await run(bob.closeLease({ lease: lease.lease }));
  for (const { token } of claims) {
    const claim = { name: 'a', token };
    expect(await run(Promise.all([bob.renew(claim), bob.release(claim)]))).toEqual(['gone', false]);
    expect(await run(ann.renew(claim))).toBe('holder');
    expect(await run(cluster.node(1).machine(LockMachine).release(claim))).toBe(true);
  }
});

test('only its owner can end an ephemeral key through its lease', async () => {
  const { run, ann, bob } = await startWith(MapMachine);
  await run(ann.setEphemeral({ ...ticket, key: 'a', value: 1 }));
  expect(await run(bob.setEphemeral({ ...ticket, key: 'b', value: 2 }))).toMatchObject(GONE);
  await run(bob.leave(leave));
  await run(bob.closeLease({ lease: lease.lease }));
  expect(await run(ann.get({ key: 'a' }))).toMatchObject({ value: 1 });
  await run(ann.leave(leave));
  expect(await run(ann.get({ key: 'a' }))).toBeUndefined();
});

test.each(['lives', 'has ended, and another subject has opened its id'])(
  'only its owner can read or end an attempt whose lease %s',
  async (state) => {
    const { run, ann, bob } = await startWith(QueueMachine);
    await run(ann.add({ queue: 'a', body: 'secret' }));
    const { receipt } = (await run(ann.take({ ...ticket, queue: 'a', visibilityMs: 60_000 }))).job;
    if (state !== 'lives') await run(ann.closeLease({ lease: lease.lease }));
    for (const id of [lease.lease, 'own']) await run(bob.openLease({ lease: id, ttlMs: 60_000 }));
    expect(await run(bob.take({ ...ticket, queue: 'b' }))).toMatchObject(GONE);
    await run(bob.leave(leave));
    for (const outcome of [ticket.ticket, 'own/1'].map((each) => ({ ticket: each, receipt }))) {
      await run(bob.report({ ...outcome, seen: 0 }));
      await run(bob.report({ ...outcome, seen: 0, receipt: 1 }));
      await run(bob.take({ queue: 'b', visibilityMs: 1, previous: { ...outcome, error: 'no' } }));
    }
    expect(await run(ann.counts({ queue: 'a' }))).toMatchObject({ taken: 1 });
    await run(ann.report({ ...ticket, receipt }));
    expect(await run(ann.usage())).toMatchObject({ jobs: 0 });
  },
);

test.each([1, 2])('a hand-over under revision %d reaches no other subject', async (revision) => {
  const { run, ann, bob, handOvers } = await startWith(QueueMachine, revision);
  const { cursor } = await run(ann.usage());
  await run(ann.take({ ...ticket, queue: 'a' }));
  await run(ann.add({ queue: 'a', body: 'secret' }));
  expect(await handOvers(ann, 'secret-', cursor)).toMatchObject([{ job: { body: 'secret' } }]);
  for (const client of ['', 's']) expect(await handOvers(bob, client, cursor)).toEqual([]);
  // Under revision 1, only the client's random name protects it.
  expect(await handOvers(bob, 'secret-', cursor)).toHaveLength(revision === 1 ? 1 : 0);
});

test('the hand-over of a lock to a waiter without a caller reaches no subject', async () => {
  const { cluster, run, ann, handOvers } = await startWith(LockMachine);
  const node = cluster.node(1).machine(LockMachine);
  const { cursor } = await run(ann.usage());
  await run(ann.claim({ ...ticket, name: 'a' }));
  await run(node.openLease({ lease: 'node-1', ttlMs: 60_000 }));
  await run(node.claim({ ticket: 'node-1/1', seen: 0, name: 'a' }));
  await run(ann.leave(leave));
  expect(await handOvers(node, 'node-', cursor)).toMatchObject([{ ticket: 'node-1/1' }]);
  expect(await handOvers(ann, 'node-', cursor)).toEqual([]);
});

test('a lease from revision 1 keeps its claims, and belongs to the subject that renews it', async () => {
  const { run, restart, ann, bob } = await startWith(LockMachine, 1);
  await run(ann.claim({ ...ticket, name: 'a' }));
  await run(ann.claim({ ticket: 'secret-1/2', seen: 0, name: 'b' }));
  await run(bob.leave({ ...lease, tickets: ['secret-1/2'] }));
  await restart();
  expect(await run(ann.renewLease(lease))).toMatchObject({ revoked: [] });
  await run(bob.leave(leave));
  expect((await run(ann.list({ prefix: '' }))).locks).toMatchObject([{ name: 'a' }]);
});

test('workers and waiters go on when the new rules begin', async () => {
  const { cluster, run, sleep, restart, signIn } = await startUnder(1);
  const client = await signIn('ann');
  const [queue, locks, worked] = [new Queue(client, 'q'), new Locks(client), []];
  const lock = await run(locks.acquire('a', { ttlMs: 60_000 }));
  const next = locks.acquire('a', { ttlMs: 60_000 });
  void queue.work(({ body, attempt }) => sleep(5_000).then(() => worked.push([body, attempt])), {
    concurrency: 2,
  });
  await run(queue.add('before'));
  await cluster.advance(100);
  await restart();
  await run(Promise.all([queue.add('after'), lock.release(), next]));
  await cluster.advance(6_000);
  expect(worked).toEqual(['before', 'after'].map((body) => [body, 1]));
  expect(await run(new Queues(client).usage())).toMatchObject({ jobs: 0 });
});

test("the manual's `authorize` allows a tenant all of its own, and nothing else", async () => {
  const manual = readFileSync('docs/typed/recipes.md', 'utf8');
  const [code] = /^const common = .*?(?=^```)/ms.exec(manual);
  // oxlint-disable-next-line typescript/no-implied-eval -- the manual's code is what is tested
  const load = new Function(
    'LockMachine',
    'MapMachine',
    'QueueMachine',
    `${code.replace('export ', '')} return authorize;`,
  );
  const { run, signIn } = await startUnder(2, { authorize: load(LockMachine, MapMachine, QueueMachine) });
  const client = await signIn('ann');
  const [locks, map] = [new Locks(client), new ReplicatedMap(client)];
  const callsFor = (name) => {
    const queue = new Queue(client, name);
    return [
      [queue.watch().next(), map.watch(name).next(), locks.observe(name).next()],
      [
        queue.take().then((job) => job.finish()),
        queue.add(1),
        queue.repeat('ann/', '@daily', 1),
        queue.jobs('ready'),
      ],
      [locks.acquire(name), locks.list(name), new Queues(client).list(name)],
      [map.set(name, 1, { ephemeral: true }), map.range(name), map.deletePrefix(name)],
      [map.transaction({ conditions: [{ key: name, version: 0 }], changes: [] })],
      [map.transaction({ changes: [{ type: 'delete', key: name }] })],
    ].flat();
  };
  await run(Promise.all(callsFor('ann/x')));
  const unfiltered = client.machine(QueueMachine).watch().next();
  const refused = [...callsFor('bob/x'), ...callsFor(''), map.setLimits({ keysMax: 1 }), unfiltered];
  const codes = await run(Promise.all(refused.map((call) => call.catch(({ code: each }) => each))));
  expect(codes).toEqual(refused.map(() => 'FORBIDDEN'));
});
