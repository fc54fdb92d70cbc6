/** Expiry on three real nodes whose wall clocks differ, in virtual time. */

import { setImmediate as turn } from 'node:timers/promises';

import { TestCluster } from '@gaios/testkit/cluster';
import { expect, jest, test } from '@jest/globals';

import { FormatMachine } from '../src/machine/format-machine.ts';
import { KvMachine } from '../src/machine/kv-machine.ts';
import { encodeOperation, OPERATIONS } from '../src/machine/operations.ts';
import { SWEEP_INTERVAL_MS, SWEEP_KEYS_MAX } from '../src/resp/limits.ts';
import { bulk, type Reply } from '../src/resp/reply.ts';
import { Lanes } from '../src/store/lanes.ts';
import { LINEARIZABLE, ReadMode } from '../src/store/read-level.ts';
import { Store, type Asker } from '../src/store/store.ts';
import { Sweeper } from '../src/store/sweeper.ts';
import { sent } from './support/sent.ts';

const HOUR_MS = 3_600_000;
const connect = () => ({ lanes: new Lanes(), reads: new ReadMode(LINEARIZABLE, () => 0) });

/** The first of `skewsMs` is that of the leader's clock. The test may change them at any time. */
const start = async (skewsMs: number[]) => {
  const machines = new Map<number, KvMachine>();
  const cluster = new TestCluster({
    stateMachines: (_groupIdx, nodeId) => [
      machines.set(nodeId, new KvMachine()).get(nodeId)!,
      new FormatMachine(),
    ],
  });
  // Each node asks for a view of the clock when it starts, in the order of the ids.
  const view = jest.spyOn(cluster.clock, 'view');
  await cluster.startAll();
  await cluster.waitForLeaders();
  const leader = cluster.leaderOf(0)!;
  const execute = jest.spyOn(machines.get(leader.nodeId)!, 'execute');
  const nodes = [leader, ...cluster.nodes.filter((node) => node !== leader)];
  const stores = nodes.map((node, index) => {
    const wallMs = () => cluster.clock.wallMs() + skewsMs[index];
    Object.assign(view.mock.results[node.nodeId - 1].value as object, { wallMs });
    return new Store({
      node,
      groupCount: 1,
      timeoutMs: 5_000,
      now: () => cluster.clock.monotonicMs(),
      wallMs,
    });
  });
  const sweepers = nodes.map((node, index) => new Sweeper(node, stores[index]));
  /** The store waits for the end of a real turn, so virtual time passes in small steps. */
  const pass = async (ms: number, stepMs = 50) => {
    for (let left = ms; left > 0; left -= stepMs) await turn().then(() => cluster.advance(stepMs));
  };
  const ask = async (begin: (asker: Asker) => void): Promise<Reply> => {
    const state = { isOpen: true };
    const reply = new Promise<Reply>((answer, fail) => {
      begin({ client: connect(), arrivedAtMs: cluster.clock.monotonicMs(), answer, fail });
    }).finally(() => (state.isOpen = false));
    while (state.isOpen) await pass(1, 1);
    return sent(await reply);
  };
  await pass(1_000);
  return {
    cluster,
    stores,
    pass,
    ask,
    get: (at: number, key: string) =>
      ask((asker) => stores[at].read(asker, 0, { kind: 'get', key: bulk(key) })),
    set: (keys: string[], ms: number) => {
      const sets = keys.map((key) =>
        encodeOperation(OPERATIONS.setExpiring, [key, 'v', `in ${ms}`].map(bulk)),
      );
      return ask((asker) => stores[0].write(asker, 0, encodeOperation(OPERATIONS.transaction, sets)));
    },
    sweepFor: async (ms: number) => {
      for (let left = ms; left > 0; left -= SWEEP_INTERVAL_MS) {
        for (const sweeper of sweepers) sweeper.tick();
        await pass(SWEEP_INTERVAL_MS);
      }
    },
    operations: () => execute.mock.calls.length,
    /** The earliest deadline that each replica still stores. */
    stored: () => [...machines.values()].map((machine) => machine.query([{ kind: 'earliest' }])[0]),
  };
};

test.each([[[0, 400, -400]], [[0, HOUR_MS, -HOUR_MS]], [[-HOUR_MS, 0, 0]], [[HOUR_MS, 0, -900]]])(
  'with clocks off by %j, a key expires not early, and is never seen again',
  async (skews) => {
    const skewsMs = [...skews];
    const { cluster, get, set, pass } = await start(skewsMs);
    const setAtMs = cluster.clock.monotonicMs();
    await set(['k'], 2_000);
    const reads: { atMs: number; isThere: boolean }[] = [];
    for (let round = 0; round < 45; round++) {
      const isThere = (await get(round % 3, 'k')) !== null;
      reads.push({ atMs: cluster.clock.monotonicMs() - setAtMs, isThere });
      await pass(50);
    }
    const gone = reads.findIndex(({ isThere }) => !isThere);
    expect(reads[gone]?.atMs).toBeGreaterThanOrEqual(1_990);
    expect(reads[gone]?.atMs).toBeLessThan(2_200);
    expect(reads.slice(gone).filter(({ isThere }) => isThere)).toEqual([]);

    skewsMs.fill(-2 * HOUR_MS);
    cluster.crash(cluster.leaderOf(0)!.nodeId);
    await cluster.waitForLeaders();
    expect([await get(1, 'k'), await get(2, 'k')]).toEqual([null, null]);
  },
);

test('keys that a count has left out stay away, although they are still stored', async () => {
  const { stores, ask, get, set, pass, stored } = await start([0, 0, -HOUR_MS]);
  await set(['a', 'b'], 100);
  await pass(200);
  expect(await ask((asker) => stores[1].read(asker, 0, { kind: 'dbsize' }))).toBe(0);
  expect(await get(2, 'b')).toBeNull();
  expect(stored()).not.toContain(null);
});

test('a read behind one that goes through the log is answered after it', async () => {
  const { stores, ask, set } = await start([0, 0, 0]);
  await set(['near'], 500);
  const order: string[] = [];
  await ask((asker) => {
    for (const key of ['near', 'other']) {
      const answer = () => order.push(key) === 2 && asker.answer(null);
      stores[1].read({ ...asker, answer }, 0, { kind: 'get', key: bulk(key) });
    }
  });
  expect(order).toEqual(['near', 'other']);
});

test.each([[[0, 0, 0]], [[-HOUR_MS, 0, 0]]])(
  'with clocks off by %j, keys that nobody touches are deleted in steps, and then nothing is proposed',
  async (skews) => {
    const { set, sweepFor, operations, stored, get } = await start(skews);
    await set(
      Array.from({ length: 4 * SWEEP_KEYS_MAX }, (_, index) => `k${index}`),
      3_000,
    );
    const before = operations();
    await get(1, 'k0');
    await sweepFor(2_500);
    expect(operations()).toBe(before);
    await sweepFor(4_000);
    expect(stored()).toEqual([null, null, null]);
    const after = operations();
    expect(after).toBeGreaterThan(before + 1);
    await sweepFor(3_000);
    expect(operations()).toBe(after);
  },
);

test('a node whose clock is ahead sweeps in vain only once', async () => {
  const { set, sweepFor, operations, get } = await start([0, HOUR_MS, 0]);
  await set(['k'], 60_000);
  const before = operations();
  await sweepFor(5_000);
  expect(await get(1, 'k')).toEqual(bulk('v'));
  expect(operations()).toBe(before + 1);
});

test('a node whose clock is behind learns the time from the log', async () => {
  const { set, sweepFor, stores } = await start([0, -HOUR_MS, 0]);
  await set(['k'], 60_000);
  await sweepFor(1_000);
  expect(stores[0].clock.nowMs(0) - stores[1].clock.nowMs(0)).toBeLessThan(2 * SWEEP_INTERVAL_MS);
});
