import { LockMachine, Locks } from '@gaios/recipes';
import { expect, test } from '@jest/globals';
import { start, upTo } from './stage.ts';

test('one renewal keeps all locks of a client, on a slow network', async () => {
  const { cluster, run, commands } = await start();
  const client = await cluster.connect();
  const locks = await run(
    Promise.all(upTo(500).map((each) => new Locks(client).acquire(`${each}`, { ttlMs: 3_000 }))),
  );
  cluster.clientNetwork.delayMs = [100, 100];
  commands.length = 0;
  await cluster.advance(5_000);
  expect(locks.filter((lock) => !lock.isHeld())).toEqual([]);
  expect(commands.length).toBeLessThan(7);
});

test('a hand-over is one command, and only its heir hears of it', async () => {
  const { cluster, run, commands } = await start();
  const first = await run(new Locks(await cluster.connect()).acquire('a'));
  const waiters = [];
  for (const each of upTo(5)) {
    waiters.push(new Locks(await cluster.connect({ name: `waiter ${each}` })).acquire('a'));
    await cluster.advance(20);
  }
  const told = new Set();
  cluster.clientNetwork.observe = ({ client, to, frame }) =>
    to === 'client' && frame.length > 40 && told.add(client);
  commands.length = 0;
  void first.release();
  expect((await run(waiters[0], 10)).isHeld()).toBe(true);
  told.delete('client');
  expect([commands, [...told]]).toEqual([['leave'], ['waiter 0']]);
});

test('a waiter gets the lock although its event was dropped while it was cut off', async () => {
  class Forgetful extends LockMachine {
    forget = this.command(() => this.setLimits({ eventsMax: 1 }));
  }
  const { cluster, run, cutOff, reconnect } = await start({ stateMachines: () => [new Forgetful()] });
  const own = () => new Locks(cluster.node(1));
  await run(cluster.node(1).machine(Forgetful).forget());
  const first = await run(own().acquire('a'));
  const second = new Locks(await cluster.connect()).acquire('a', { ttlMs: 300_000 });
  await cluster.advance(100);
  cutOff('client');
  // The node keeps the events of a watcher for up to a minute.
  await cluster.advance(70_000);
  await run(first.release());
  await run(own().acquire('b'));
  reconnect('client');
  expect((await run(second, 10_000)).isHeld()).toBe(true);
});

test('a waiter keeps its place through an outage that is longer than its time to live', async () => {
  const { cluster, run } = await start({ voters: 3 });
  const first = await run(new Locks(await cluster.connect()).acquire('a', { ttlMs: 4_000 }));
  const locks = new Locks(await cluster.connect());
  const second = locks.acquire('a', { ttlMs: 4_000 });
  await cluster.advance(100);
  const [{ token }] = await run(locks.waiters('a'));
  cluster.partition([[1], [2], [3]]);
  await cluster.advance(15_000);
  expect(first.isHeld()).toBe(false);
  cluster.heal();
  expect((await run(second, 3_500)).token).toBe(token);
});

test('a release that an outage delays still ends the claim, while the lease lives on', async () => {
  const { cluster, run, cutOff, reconnect } = await start();
  const locks = new Locks(await cluster.connect({ timeoutMs: 500 }));
  const [kept, released] = await run(
    Promise.all(['a', 'b'].map((name) => locks.acquire(name, { ttlMs: 60_000 }))),
  );
  cutOff('client');
  await run(released.release(), 600);
  await cluster.advance(3_000);
  reconnect('client');
  await cluster.advance(2_000);
  expect([kept.isHeld(), await run(locks.holder('b'))]).toEqual([true, undefined]);
});

test('a client that closes tries a release again whose earlier attempts time out meanwhile', async () => {
  const { cluster, run } = await start({ voters: 3 });
  const client = await cluster.connect({ timeoutMs: 500 });
  const lock = await run(new Locks(client).acquire('a', { ttlMs: 4_000 }));
  cluster.partition([[1], [2], [3]]);
  await cluster.advance(2_000);
  void lock.release();
  await cluster.advance(4_000);
  const closed = client.close();
  await cluster.advance(1_000);
  cluster.heal();
  await run(closed);
  expect(await run(new Locks(cluster.node(1)).holder('a'))).toBeUndefined();
});

test.each(['node', 'client'])('a %s that closes gives up its locks and its places in line', async (kind) => {
  const { cluster, run } = await start({ voters: 3 });
  const other = new Locks(cluster.node(2));
  const first = await run(other.acquire('a'));
  const caller = kind === 'node' ? cluster.node(1) : await cluster.connect();
  const locks = new Locks(caller);
  const held = await run(locks.acquire('b'));
  const waits = [locks.acquire('a'), locks.acquire('b'), locks.acquire('c')].map((each) =>
    each.catch(({ code }) => code),
  );
  await run(caller.close());
  await run(first.release());
  expect([await Promise.all(waits), held.lost.reason.code]).toEqual([
    ['CLOSED', 'CLOSED', 'CLOSED'],
    'LOCK_LOST',
  ]);
  expect(await run(other.usage())).toMatchObject({ claims: 0, bytes: 0, leases: 1 });
});

test('a holder whose claim somebody else releases loses that lock alone', async () => {
  const { cluster, run } = await start();
  const locks = new Locks(await cluster.connect());
  const [a, b] = await run(Promise.all([locks.acquire('a'), locks.acquire('b')]));
  await run(cluster.node(1).machine(LockMachine).release({ name: 'a', token: a.token }));
  await cluster.advance(3_000);
  expect([a.lost.aborted, b.isHeld()]).toEqual([true, true]);
});

test('a lease is over for a client that has seen more of it than a restored machine has', async () => {
  const { cluster, run } = await start();
  const machine = cluster.node(1).machine(LockMachine);
  await run(machine.openLease({ lease: 'l', ttlMs: 5_000 }));
  const { revision } = await run(machine.claim({ ticket: 'l/1', seen: 0, name: 'a' }));
  expect(await run(machine.renewLease({ lease: 'l', seen: revision }))).toEqual({ revision, revoked: [] });
  const seen = revision + 1;
  expect(await run(machine.claim({ ticket: 'l/3', seen, name: 'c' }))).toMatchObject({ code: 'LEASE_GONE' });
  await run(machine.leave({ lease: 'l', seen, tickets: ['l/2'] }));
  expect(await run(machine.renewLease({ lease: 'l', seen }))).toMatchObject({ code: 'LEASE_GONE' });
});

test('locks with ever new times to live do not pile up leases', async () => {
  const { cluster, run } = await start();
  const locks = new Locks(cluster.node(1));
  for (const each of upTo(30))
    await run((await run(locks.acquire('a', { ttlMs: 600_000 + each }))).release());
  expect((await run(locks.usage())).leases).toBeLessThanOrEqual(8);
});

test('tryAcquire does not get in line, and holders and waiters can be listed', async () => {
  const { cluster, run } = await start();
  const locks = new Locks(cluster.node(1));
  const held = await run(
    Promise.all(['b/2', 'a', 'b/1'].map((name) => locks.tryAcquire(name, { value: name }))),
  );
  expect(await run(locks.tryAcquire('b/1'))).toBeUndefined();
  for (const value of ['next', 'last']) void locks.acquire('b/1', { value });
  await cluster.advance(100);
  expect((await run(locks.waiters('b/1'))).map(({ value }) => value)).toEqual(['next', 'last']);
  expect(await run(locks.list('b/', { limit: 1 }))).toEqual({
    locks: [{ name: 'b/1', token: held[2].token, value: 'b/1', waiters: 2 }],
    hasMore: true,
  });
  expect(await run(locks.list('b/', { after: 'b/1' }))).toMatchObject({
    locks: [{ name: 'b/2', waiters: 0 }],
    hasMore: false,
  });
});

test('limits can be set, and their errors name them', async () => {
  const { cluster, run, failureOf } = await start();
  const locks = new Locks(cluster.node(1));
  await run(locks.setLimits({ claimsMax: 1, leasesMax: 1 }));
  await run(locks.acquire('a'));
  expect(await failureOf(locks.acquire('b'))).toMatchObject({
    code: 'MACHINE_FULL',
    message:
      'the limit claimsMax of 1 is reached; remove something, or raise it with setLimits({ claimsMax })',
  });
  expect((await failureOf(locks.acquire('b', { ttlMs: 5_000 }))).facts).toEqual({
    limit: 'leasesMax',
    max: 1,
  });
});
