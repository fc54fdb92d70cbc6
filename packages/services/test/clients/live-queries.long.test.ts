/** `live` of the handles of a `StateMachine`. */

import { afterEach, describe, expect, test } from '@jest/globals';
import { closeAll, closesLater, runAlone } from '@gaios/test-harness/alone';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { groupOfKey, slotOfKey, StateMachine } from '../../../node/src/index.ts';

afterEach(closeAll);

let cluster: TestCluster;
/** The queries that have run, on any node. */
let runs: string[];

/** Counts how often each name was proposed. */
class Counts extends StateMachine<number> {
  static readonly groups = 2;
  readonly smId = 1;
  readonly counts = new Map<string, number>();

  execute(value: Uint8Array) {
    const name = Buffer.from(value).toString();
    return this.counts.set(name, (this.counts.get(name) ?? 0) + 1).get(name)!;
  }
  override query(name: string) {
    runs.push(name);
    const count = this.counts.get(name) ?? 0;
    if (name === 'fragile' && count > 0) throw new Error('it broke');
    if (!name.startsWith('slow')) return count;
    return new Promise((resolve) => cluster.clock.setTimer(Number(name.split(' ')[1]), () => resolve(count)));
  }
}

/** Each name is its own key. */
class Moving extends Counts {
  override execute(value: Uint8Array, { slot, move }) {
    if (move === undefined) return super.execute(value);
    if (move === 'drop') for (const [name] of this.#of(slot)) this.counts.delete(name);
    else for (const [name, count] of JSON.parse(Buffer.from(value).toString())) this.counts.set(name, count);
    return 0;
  }
  override exportSlot(slot: number, after: string | undefined) {
    const rows = after === undefined ? this.#of(slot) : [];
    return rows.length === 0 ? undefined : { bytes: Buffer.from(JSON.stringify(rows)), last: 'all' };
  }
  #of(slot: number) {
    return [...this.counts].filter(([name]) => slotOfKey(name, 2) === slot);
  }
}

const start = async (options: TestClusterOptions = {}) => {
  runs = [];
  cluster = await TestCluster.start({
    groupCount: 2,
    stateMachines: () => [new Counts()],
    clients: { expose: [1] },
    ...options,
  });
  closesLater(() => cluster.close());
  return cluster.connect();
};

const KEY = ['a', 'b', 'c', 'd'].find((key) => groupOfKey(key, 2) === 1)!;
const add = (name: string, nodeId = 1, groupIdx = 1) =>
  cluster.complete(cluster.node(nodeId).stateMachine(1, { groupIdx }).propose(Buffer.from(name)));

/** The results so far, and then the code of the error or `done`. */
const collect = (watcher: AsyncIterable<unknown>) => {
  const got: unknown[] = [];
  const read = async () => {
    for await (const result of watcher) got.push(result);
  };
  void read().then(
    () => got.push('done'),
    ({ code }) => got.push(code),
  );
  return got;
};

test('a watcher gets the present result and each change at once, until its signal', async () => {
  const client = await start();
  await cluster.complete(cluster.node(1).removeMember(1, 3));
  await add('x');
  const stop = new AbortController();
  // Node 3 has to forward.
  const all = [client, cluster.node(2), cluster.node(3)].map((caller) =>
    collect(caller.stateMachine(1, { key: KEY }).live('x', { signal: stop.signal })),
  );
  await cluster.advance(200);
  for (const name of ['x', 'y', 'x']) {
    await add(name);
    await cluster.advance(200);
  }
  for (const got of all) expect(got).toEqual([1, 2, 3]);
  await cluster.advance(12_000);
  stop.abort();
  await cluster.advance(10);
  for (const got of all) expect(got).toEqual([1, 2, 3, 'done']);
  runs = [];
  await add('x');
  await cluster.advance(6_000);
  runs = [];
  await add('x');
  await cluster.advance(6_000);
  expect(runs).toEqual([]);
});

test('equal queries share a run, and a write to another group runs none', async () => {
  await start();
  const handle = cluster.node(1).stateMachine(1, { key: KEY });
  for (let i = 0; i < 200; i++) collect(handle.live(`name ${i % 100}`));
  await cluster.advance(500);
  runs = [];
  await add('x', 1, 0);
  await cluster.advance(500);
  expect(runs).toEqual([]);
  await add('x');
  await cluster.advance(500);
  expect([runs.length, new Set(runs).size]).toEqual([100, 100]);
});

test('a watcher never goes back, although its next node is behind', async () => {
  const client = await start();
  const leader = cluster.leaderOf(1)!.nodeId;
  const [current, behind] = cluster.nodeIds.filter((nodeId) => nodeId !== leader);
  const got = collect(client.stateMachine(1, { key: KEY }).live('x'));
  await cluster.advance(200);
  cluster.partition([[leader, current], [behind]]);
  await add('x', leader);
  await cluster.advance(200);
  for (const nodeId of [leader, current]) cluster.crash(nodeId, 'kept');
  await cluster.advance(15_000);
  expect(got).toEqual([0, 1]);
  cluster.heal();
  await cluster.restart(current);
  await add('x', current);
  await cluster.advance(10_000);
  expect(got).toEqual([0, 1, 2]);
});

test('the watchers of another group do not wait for the end of a slow query', async () => {
  const client = await start();
  const slow = collect(cluster.node(1).stateMachine(1, { groupIdx: 0 }).live('slow 3000'));
  await cluster.advance(50);
  const quick = collect(cluster.node(1).stateMachine(1, { key: KEY }).live('x'));
  await cluster.advance(1_500);
  expect([slow, quick]).toEqual([[], [0]]);
  await cluster.advance(3_000);
  expect(slow).toEqual([0]);
  await cluster.complete(client.close());
});

test('a watcher fails as a read would, also later on', async () => {
  const refused = new Set(['private']);
  const client = await start({
    clients: { expose: [1], authorize: ({ kind, argument }) => kind !== 'view' || !refused.has(argument) },
  });
  const handle = client.stateMachine(1, { key: KEY });
  const all = ['private', 'shared', 'fragile'].map((name) => collect(handle.live(name)));
  await cluster.advance(200);
  refused.add('shared');
  for (const name of ['shared', 'fragile']) await add(name);
  await cluster.advance(200);
  expect(all).toEqual([['FORBIDDEN'], [0, 'FORBIDDEN'], [0, 'MACHINE_QUERY_FAILED']]);
  expect(() => handle.live('x'.repeat(5_000))).toThrow(expect.objectContaining({ code: 'VALUE_TOO_LARGE' }));
});

test('a class that is not exposed cannot be watched, and a key without `static groups` is explained', async () => {
  class Single extends Counts {
    static override readonly groups = undefined;
  }
  const client = await start({ stateMachines: () => [new Single()], clients: {} });
  const got = collect(client.stateMachine(1).live());
  await cluster.advance(200);
  expect(got).toEqual(['UNKNOWN_STATE_MACHINE']);
  expect(() => client.stateMachine(1, { key: KEY })).toThrow(/`static groups`.* a StateMachine/);
});

describe('with slots that move', () => {
  const startMoving = () => start({ groupCount: 4, stateMachines: () => [new Moving()] });
  const move = (groupIdx: number) =>
    cluster.complete(cluster.node(1).moveSlot(1, slotOfKey(KEY, 2), groupIdx));
  const write = (nodeId = 2) =>
    cluster.complete(cluster.node(nodeId).stateMachine(1, { key: KEY }).propose(Buffer.from(KEY)));

  test('a watcher of a key follows it at once, also while the slot is empty, and back', async () => {
    const client = await startMoving();
    const watch = (caller) => collect(caller.stateMachine(1, { key: KEY }).live(KEY));
    const all = [client, cluster.node(3)].map(watch);
    const expected = [0];
    for (const groupIdx of [2, 3, 1, 2]) {
      await cluster.advance(200);
      await move(groupIdx);
      expected.push(await write());
      await cluster.advance(500);
      for (const got of all) expect(got).toEqual(expected);
    }
    const late = watch(await cluster.connect({ name: 'late' }));
    await cluster.advance(500);
    expect(late).toEqual([4]);
  });

  test('a watcher waits for as long as the next owner is down', async () => {
    const client = await startMoving();
    await cluster.complete(cluster.node(1).removeMember(2, 1));
    await move(2);
    await write();
    cluster.crash(3, 'kept');
    const got = collect(client.stateMachine(1, { key: KEY }).live(KEY));
    await cluster.advance(40_000);
    expect(got).toEqual([]);
    await cluster.restart(3);
    await cluster.advance(10_000);
    expect(got).toEqual([1]);
  });

  test('only a read with allSlots may leave out the slot', async () => {
    const client = await startMoving();
    const got = collect(client.stateMachine(1, { groupIdx: 2 }).live(KEY));
    await write();
    await move(2);
    await cluster.advance(200);
    expect(got).toEqual([0, 'SLOT_REQUIRED']);
    const read = (options) => cluster.complete(cluster.node(1).read(2, 1, KEY, options));
    await expect(read({})).rejects.toMatchObject({ code: 'SLOT_REQUIRED' });
    expect((await read({ allSlots: true })).result).toBe(1);
  });
});

test('HTTP sends the results as server-sent events', async () => {
  runs = [];
  const token = 'the token of this test';
  const node = await runAlone({
    groupCount: 2,
    stateMachines: () => [new Counts()],
    clients: { address: '127.0.0.1:0', token, expose: [1] },
  });
  const url = `${node.clientUrl.replace('ws', 'http')}/machines/1/read/live?key=${KEY}&argument="x"`;
  const response = await fetch(url, { headers: { authorization: `Bearer ${token}` } });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  expect((await reader.read()).value).toMatch(/^id: \S+\ndata: {"result":0}\n\n$/);
  await node.stateMachine(1, { key: KEY }).propose(Buffer.from('x'));
  expect((await reader.read()).value).toContain('data: {"result":1}');
  await reader.cancel();
});
