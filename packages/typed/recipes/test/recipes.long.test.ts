/** Each recipe on three nodes in virtual time. */

import { Election, LockMachine, Locks, MapMachine, Queue, QueueMachine, ReplicatedMap } from '@gaios/recipes';
import { TestCluster } from '@gaios/testkit/cluster';
import { beforeEach, describe, expect, test } from '@jest/globals';

let cluster: TestCluster;
const run = <T>(promise: Promise<T>) => cluster.complete(promise);

beforeEach(async () => {
  cluster = await TestCluster.start({
    stateMachines: () => [new LockMachine(), new QueueMachine(), new MapMachine()],
  });
});

describe('a lock', () => {
  test('is granted in order of arrival, with growing tokens, and is kept beyond its time to live', async () => {
    const first = await run(new Locks(cluster.node(1)).acquire('a'));
    const order = [];
    const waiters = [];
    for (const nodeId of [3, 2, 1]) {
      waiters.push(
        (async () => {
          await using lock = await new Locks(cluster.node(nodeId)).acquire('a');
          order.push([nodeId, lock.token - first.token > 0n]);
        })(),
      );
      await cluster.advance(100);
    }
    await cluster.advance(25_000);
    expect([first.isHeld(), order]).toEqual([true, []]);
    await run(Promise.all([first.release(), ...waiters]));
    expect(order).toEqual([3, 2, 1].map((nodeId) => [nodeId, true]));
    expect(first.lost.reason).toMatchObject({ code: 'LOCK_LOST' });
  });

  test('is lost by a holder that is cut off, before another gets it', async () => {
    const first = await run(new Locks(cluster.node(1)).acquire('a'));
    const second = new Locks(cluster.node(2)).acquire('a').then(() => [first.lost.aborted, first.isHeld()]);
    cluster.partition([[1], [2, 3]], { silent: true });
    expect(await run(second)).toEqual([true, false]);
  });

  test('leaves the line when the wait ends, and refuses a time to live that leaves no time to renew', async () => {
    const locks = new Locks(cluster.node(1));
    const first = await run(locks.acquire('a'));
    await expect(run(locks.acquire('a', { timeoutMs: 500 }))).rejects.toMatchObject({ code: 'TIMEOUT' });
    await run(first.release());
    expect(await run(locks.holder('a'))).toBeUndefined();
    await expect(run(locks.acquire('a', { ttlMs: 200 }))).rejects.toThrow('from 240 to');
  });

  test('tells observers who leads', async () => {
    const leaders = new Election(cluster.node(3), 'boss').observe();
    expect((await run(leaders.next())).value).toBeUndefined();
    const term = await run(new Election(cluster.node(1), 'boss').campaign('one'));
    void new Election(cluster.node(2), 'boss').campaign('two');
    expect((await run(leaders.next())).value).toEqual({ token: term.token, value: 'one' });
    await cluster.advance(100);
    await run(term.release());
    expect((await run(leaders.next())).value).toMatchObject({ value: 'two' });
  });
});

describe('a queue', () => {
  test('lets workers wait, and gives each a job', async () => {
    const queue = new Queue(cluster.node(2), 'mail');
    const taken = Promise.all([queue.take(), queue.take(), queue.take()]);
    await cluster.advance(1_000);
    const producer = new Queue(cluster.node(1), 'mail');
    await run(Promise.all(['a', 'b', 'c'].map((body) => producer.add(body))));
    expect(new Set((await run(taken)).map(({ body }) => body))).toEqual(new Set(['a', 'b', 'c']));
  });

  test('delays a job, delivers it again, and keeps it as a dead letter', async () => {
    const queue = new Queue(cluster.node(1), 'mail');
    const id = await run(queue.add('a', { delayMs: 2_000, attemptsMax: 2 }));
    await expect(run(queue.take({ timeoutMs: 1_900 }))).rejects.toMatchObject({ code: 'TIMEOUT' });
    const first = await run(queue.take({ visibilityMs: 1_000 }));
    const second = await run(queue.take());
    expect([first.attempt, second.attempt, await run(first.finish())]).toEqual([1, 2, false]);
    expect(await run(second.fail())).toBe(true);
    expect(await run(queue.deadLetters())).toMatchObject([{ id, body: 'a' }]);
    expect(await run(queue.revive(id))).toBe(true);
    expect(await run((await run(queue.take())).finish())).toBe(true);
    expect(await run(queue.counts())).toMatchObject({ delayed: 0, ready: 0, taken: 0, dead: 0 });
  });

  test('takes back a job whose worker has stopped waiting, without counting the attempt', async () => {
    const queue = new Queue(cluster.node(1), 'mail');
    await run(queue.add('a', { attemptsMax: 1 }));
    const controller = new AbortController();
    const taking = queue.take({ signal: controller.signal });
    controller.abort();
    await expect(run(taking)).rejects.toMatchObject({ code: 'ABORTED' });
    expect(await run(queue.take())).toMatchObject({ body: 'a', attempt: 1 });
  });
});

describe('a map', () => {
  test('compares versions, and lets keys expire', async () => {
    const map = new ReplicatedMap(cluster.node(1));
    const version = await run(map.compareAndSet('k', 0, 'a'));
    expect(await run(map.compareAndSet('k', 0, 'b'))).toBeUndefined();
    expect(await run(map.compareAndSet('k', version, 'c', { ttlMs: 1_000 }))).toBe(version + 1);
    expect(await run(map.delete('k', { ifVersion: version }))).toBe(false);
    expect(await run(map.get('k'))).toEqual({ key: 'k', value: 'c', version: version + 1 });
    await cluster.advance(1_100);
    expect(await run(map.get('k'))).toBeUndefined();
  });

  test('lists a prefix in pages, and watches it from there', async () => {
    const map = new ReplicatedMap(cluster.node(1));
    const large = 'x'.repeat(250_000);
    await run(Promise.all(['b/3', 'a', 'b/1', 'c', 'b/2', 'b/5', 'b/4'].map((key) => map.set(key, large))));
    const page = await run(map.range('b/'));
    const rest = await run(map.range('b/', { after: page.entries.at(-1).key }));
    expect([page, rest].map(({ entries, hasMore }) => [entries.map(({ key }) => key), hasMore])).toEqual([
      [['b/1', 'b/2', 'b/3'], true],
      [['b/4', 'b/5'], false],
    ]);
    await run(Promise.all([map.delete('a'), map.delete('b/2')]));
    const { value } = await run(map.watch('b/', { after: page.cursor }).next());
    expect(value.event).toMatchObject({ type: 'deleted', key: 'b/2' });
  });

  test('refuses what it could not return, and a misspelt field', async () => {
    const map = new ReplicatedMap(cluster.node(1));
    await expect(run(map.set('k', 'x'.repeat(300_000)))).rejects.toThrow('argument.value: is larger');
    const misspelt = cluster.node(1).machine(MapMachine).set({ key: 'k', value: 1, ifversion: 3 });
    await expect(run(misspelt)).rejects.toThrow('argument.ifversion: is unknown');
  });
});
