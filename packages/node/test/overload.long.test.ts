/** Three times the capacity for 20 s, and then half of it, in virtual time. Callers wait for 2 s. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { Proposals } from '../../engine/src/requests/proposals.ts';
import { laneOf } from '../../services/src/machines/commands/lanes.ts';
import { StateMachine, StrictMachine } from '../src/index.ts';

const CAPACITY = 40;
const PATIENCE_MS = 2000;
const [BURST_FROM, BURST_TO, END] = [2, 22, 32];
const VALUE = Buffer.from('x');

let cluster: TestCluster;
let refusals: Record<string, number>;
afterEach(() => {
  jest.restoreAllMocks();
  return cluster.close();
});

const sleep = (ms: number) => new Promise<void>((resolve) => cluster.clock.setTimer(ms, resolve));

class Store extends StateMachine {
  smId = 1;
  executed = 0;
  async execute() {
    await sleep(1000 / CAPACITY);
    this.executed++;
  }
}

class Counter extends StrictMachine {
  static smId = 1;
  state = { count: 0 };
  add = this.command(() => ++this.state.count);
  count = this.view(() => this.state.count);
}

const start = async (options: TestClusterOptions) => {
  refusals = {};
  const count = (name, by, labels) => {
    if (name === 'gaios_overload_refusals_total') refusals[labels.place] = (refusals[labels.place] ?? 0) + by;
  };
  const metrics = { count, observe() {}, gauge() {} };
  cluster = await TestCluster.start({ clients: {}, ...options, node: { metrics, ...options.node } });
};

const startStore = async () => {
  const stores: Store[] = [];
  await start({ stateMachines: () => [stores[stores.push(new Store()) - 1]] });
  return stores[0];
};

/** A handler takes no virtual time. So the disk limits this machine: each command needs a commit of its own. */
const startCounter = () =>
  start({
    stateMachines: () => [new Counter()],
    diskMs: [1000 / CAPACITY - 1, 1000 / CAPACITY - 1],
    node: { tuning: { windowInstances: 1, batchCount: 1, valueBytesMax: 100_000 } },
  });

/** Callers that only have a signal do not tell how long they wait. */
const signalled = () => {
  const controller = new AbortController();
  cluster.clock.setTimer(PATIENCE_MS, () => controller.abort());
  return { signal: controller.signal };
};
const timed = () => ({ timeoutMs: PATIENCE_MS });

/** Returns the share of the capacity that succeeded during the burst, and what became of the calls. */
const offer = async (call: (number: number) => Promise<unknown>, attempts = 1) => {
  const seen = { inBurst: 0, succeeded: 0, failedLate: 0, refused: 0, others: 0, refusedEarly: 0 };
  const beganMs = cluster.clock.monotonicMs();
  const second = () => (cluster.clock.monotonicMs() - beganMs) / 1000;
  const one = async (number: number) => {
    const made = second();
    for (let attempt = 0; attempt < attempts; attempt++) {
      const from = second();
      const error = await call(number).then(
        () => undefined,
        (thrown) => thrown,
      );
      if (error === undefined) {
        seen.succeeded++;
        if (second() >= BURST_FROM && second() < BURST_TO) seen.inBurst++;
        return;
      }
      if (error.code === 'OVERLOADED' && error.outcome === 'not-executed') {
        seen.refused++;
        if (1000 * (second() - from) < 0.45 * PATIENCE_MS) seen.refusedEarly++;
      } else seen.others++;
      await sleep(100);
    }
    if (made >= BURST_TO + 5) seen.failedLate++;
  };
  const calls: Promise<void>[] = [];
  while (second() < END) {
    calls.push(one(calls.length));
    const load = second() >= BURST_FROM && second() < BURST_TO ? 3 : 0.5;
    await cluster.advance(1000 / (load * CAPACITY));
  }
  await cluster.complete(Promise.all(calls));
  return { ...seen, share: seen.inBurst / (CAPACITY * (BURST_TO - BURST_FROM)) };
};

describe.each([
  ['give up', 1],
  ['repeat', 3],
])('with callers that %s', (_, attempts) => {
  test.each([
    ['one node', 1, {}],
    ['all nodes', 3, {}],
    ['one node, with waitForRoom', 1, { waitForRoom: true }],
  ])('a state machine that is called on %s does its capacity, and recovers', async (_on, nodes, more) => {
    const store = await startStore();
    const { share, failedLate, succeeded } = await offer(
      (number) => cluster.node(1 + (number % nodes)).propose(0, VALUE, 1, { ...timed(), ...more }),
      attempts,
    );
    expect(share).toBeGreaterThan(0.9);
    expect(failedLate).toBe(0);
    expect(store.executed - succeeded).toBeLessThan(2 * CAPACITY);
  });

  test.each([1, 8, 40])(
    'a strict machine behind %d clients does its capacity, and recovers',
    async (count) => {
      await startCounter();
      const clients = await Promise.all(Array.from({ length: count }, () => cluster.connect()));
      const handles = clients.map((client) => client.machine<Counter>(1));
      await cluster.complete(Promise.all(handles.map((handle) => handle.add())));
      const { share, failedLate, refused, refusedEarly, others, succeeded } = await offer(
        (number) => handles[number % count].add(timed()),
        attempts,
      );
      expect(share).toBeGreaterThan(0.9);
      expect([failedLate, refusedEarly]).toEqual([0, 0]);
      expect(others).toBeLessThan(refused / 10);
      // No refused command was executed, and the nodes know of the refusals.
      expect((await cluster.complete(handles[0].count())) - count - succeeded).toBeLessThanOrEqual(others);
      expect((refusals.handles ?? 0) + (refusals.proposals ?? 0)).toBeGreaterThan(0.9 * refused);
    },
  );
});

describe('callers that leave without having named a timeout do not take the capacity', () => {
  test('of a state machine', async () => {
    await startStore();
    const { share, failedLate } = await offer(() => cluster.node(1).propose(0, VALUE, 1, signalled()));
    expect(share).toBeGreaterThan(0.6);
    expect(failedLate).toBe(0);
  });

  test('of a client', async () => {
    await startCounter();
    const handle = (await cluster.connect()).machine<Counter>(1);
    const { share, failedLate } = await offer(() => handle.add(signalled()));
    expect(share).toBeGreaterThan(0.6);
    expect(failedLate).toBe(0);
  });

  test('over HTTP, where the newest call is served first', async () => {
    await startStore();
    // The lane of a command without a session, since the testkit has no HTTP.
    const lane = laneOf({ sequence: undefined }, 'chained');
    const begin = Reflect.get(Proposals.prototype, 'start');
    jest.spyOn(Proposals.prototype, 'start').mockImplementation(function (call) {
      return begin.call(this, { lane, ...call });
    });
    const post = (options) => cluster.node(1).propose(0, VALUE, 1, options);
    const { share, failedLate } = await offer(() => post({ timeoutMs: 10_000, ...signalled() }));
    expect(share).toBeGreaterThan(0.9);
    expect(failedLate).toBe(0);
    // They leave nothing behind for callers with the same timeout who do wait for it.
    const batch = Array.from({ length: 5 * CAPACITY }, () => post({ timeoutMs: 10_000 }));
    await cluster.complete(Promise.all(batch), 10_000);
  });
});

test('reads whose time is nearly up are refused, and the others are answered', async () => {
  let busy = Promise.resolve();
  class Reader extends Store {
    override query() {
      return (busy = busy.then(() => sleep(1000 / CAPACITY)));
    }
  }
  await start({ stateMachines: () => [new Reader()] });
  const { share, failedLate } = await offer(() => cluster.node(1).read(0, 1, undefined, timed()));
  expect(share).toBeGreaterThan(0.9);
  expect([failedLate, refusals.reads > 0]).toEqual([0, true]);
});

test('a burst whose callers have the patience succeeds whole', async () => {
  await startStore();
  const options = { timeoutMs: 60_000 };
  expect(await offer(() => cluster.node(1).propose(0, VALUE, 1, options))).toMatchObject({
    refused: 0,
    others: 0,
  });
  expect(refusals).toEqual({});
});

test.each([
  ['values', { maxPending: 30 }],
  ['bytes', { pendingBytesMax: 35_000 }],
])("the bound of %s also holds for calls that wait for a machine's first value", async (_, tuning) => {
  await start({ stateMachines: () => [new Store()], node: { tuning } });
  cluster.partition([[1], [2], [3]]);
  const values = Array.from({ length: 10 }, () => Buffer.alloc(1000));
  const call = (options = {}) =>
    cluster
      .node(1)
      .batchPropose(0, values, 1, { timeoutMs: 60_000, ...options })
      .then(
        () => 'ok',
        ({ code }) => code,
      );
  const calls = [call(), call(), call(), call(), call({ waitForRoom: true })];
  await cluster.advance(100);
  expect(refusals).toEqual({ proposals: 10 });
  cluster.heal();
  expect(await cluster.complete(Promise.all(calls))).toEqual(['ok', 'ok', 'ok', 'OVERLOADED', 'ok']);
});

test('100,000 calls that are made at once all succeed', async () => {
  await start({ voters: 1, stateMachines: () => [new Counter()] });
  const handle = cluster.node(1).machine(Counter);
  const calls = Array.from({ length: 100_000 }, () => handle.add({ timeoutMs: 60_000 }));
  expect((await cluster.complete(Promise.all(calls))).at(-1)).toBe(100_000);
}, 120_000);

test('an election makes calls wait, but refuses none', async () => {
  await start({ stateMachines: () => [new Counter()] });
  const { nodeId } = cluster.leaderOf(0)!;
  const handle = cluster.node((nodeId % 3) + 1).machine(Counter);
  cluster.clock.setTimer(10_000, () =>
    cluster.partition([[nodeId], cluster.nodeIds.filter((id) => id !== nodeId)], { silent: true }),
  );
  expect(await offer(() => handle.add(timed()))).toMatchObject({ refused: 0, others: 0 });
});

test('a handle whose first calls have timed out in an outage opens its session while further calls come', async () => {
  await start({ stateMachines: () => [new Counter()] });
  cluster.network.setBehaviour({ delayMs: [50, 50] });
  const handle = cluster.node((cluster.leaderOf(0)!.nodeId % 3) + 1).machine(Counter);
  cluster.partition([[1], [2], [3]]);
  cluster.clock.setTimer(5000, () => cluster.heal());
  expect(await offer(() => handle.add(timed()))).toMatchObject({ failedLate: 0 });
});

/** Resolves with how long the call has taken. */
const timeOf = async (call: () => Promise<unknown>) => {
  const beganMs = cluster.clock.monotonicMs();
  await cluster.complete(call(), 60_000);
  return cluster.clock.monotonicMs() - beganMs;
};

test('300 new clients open their sessions together, and not as few at a time as the log takes calls', async () => {
  await start({ stateMachines: () => [new Counter()] });
  const via = [cluster.leaderOf(0)!.nodeId];
  const handles = [];
  for (let count = 0; count < 301; count++) handles.push((await cluster.connect({ via })).machine(Counter));
  await cluster.complete(Promise.all([handles[0].add(), ...handles.map((handle) => handle.count())]));
  cluster.network.setBehaviour({ delayMs: [100, 100] });
  expect(await timeOf(() => Promise.all(handles.slice(1).map((handle) => handle.add())))).toBeLessThan(1100);
});

describe('beside a minute of patient work', () => {
  const saturate = async (callers: number) => {
    await start({ stateMachines: () => [new Store(), new Lease()], clients: { expose: [1] } });
    const clients = await Promise.all(Array.from({ length: callers }, () => cluster.connect()));
    for (let at = 0; at < 60 * CAPACITY; at++)
      clients[at % callers]
        .stateMachine(1)
        .propose(VALUE, { timeoutMs: 600_000 })
        .catch(() => {});
    await cluster.advance(3000);
  };
  class Lease extends StrictMachine {
    static smId = 2;
    state = {};
    renew = this.command(() => true);
    isHeld = this.view(() => true);
  }

  test('the short calls of another client take turns with it', async () => {
    await saturate(1);
    const handle = (await cluster.connect()).stateMachine(1);
    await timeOf(() => handle.propose(VALUE));
    const round = () => Promise.all(Array.from({ length: 5 }, () => handle.propose(VALUE, timed())));
    for (let count = 0; count < 5; count++) expect(await timeOf(round)).toBeLessThan(1000);
  });

  test('an urgent handle does not wait for the turns of a hundred clients', async () => {
    await saturate(100);
    const client = await cluster.connect();
    const [ordinary, urgent] = [client.stateMachine(1), client.stateMachine(1, { urgent: true })];
    await timeOf(() => Promise.all([ordinary.propose(VALUE), urgent.propose(VALUE)]));
    expect(await timeOf(() => ordinary.propose(VALUE))).toBeGreaterThan(2000);
    expect(await timeOf(() => urgent.propose(VALUE))).toBeLessThan(600);
  });

  test('new clients that give up opening their sessions do not hold up the admission queue', async () => {
    await saturate(1);
    const urgent = cluster.leaderOf(0)!.machine(Lease, { urgent: true });
    await timeOf(() => urgent.renew());
    cluster.network.setBehaviour({ delayMs: [50, 50] });
    const handles = [];
    for (let count = 0; count < 100; count++)
      handles.push((await cluster.connect({ via: [cluster.leaderOf(0)!.nodeId] })).machine(Lease));
    await timeOf(() => Promise.all(handles.map((handle) => handle.isHeld())));
    for (const [at, handle] of handles.entries())
      cluster.clock.setTimer(
        30 * at,
        () => void handle.renew({ timeoutMs: at % 2 === 0 ? 2000 : 60 }).catch(() => {}),
      );
    await cluster.advance(1000);
    expect(await timeOf(() => urgent.renew())).toBeLessThan(1000);
  });

  test("the operator's commands wait only for the log", async () => {
    await saturate(1);
    const leader = cluster.leaderOf(0)!;
    expect(await timeOf(() => leader.transferMaster(0, (leader.nodeId % 3) + 1))).toBeLessThan(2000);
    expect(
      await timeOf(() => leader.createGroup({ groupIdx: 1, members: cluster.nodeIds, kind: 'store' })),
    ).toBeLessThan(5000);
  });
});

test.each([
  ['100 ms between the nodes', { roundTripMs: 100, diskMs: 1 }],
  ['disks that need 400 ms', { roundTripMs: 1, diskMs: 400 }],
])(
  'with %s, a thousand calls take no longer than one, once the log has grown',
  async (_, { roundTripMs, diskMs }) => {
    class Sink extends StateMachine {
      smId = 1;
      execute() {}
    }
    await start({ stateMachines: () => [new Sink()] });
    for (const nodeId of cluster.nodeIds) cluster.disk(nodeId).delayMs = () => diskMs;
    cluster.network.setBehaviour({ delayMs: [roundTripMs / 2, roundTripMs / 2] });
    for (const node of cluster.nodes) {
      const burst = (length: number) =>
        timeOf(() => Promise.all(Array.from({ length }, () => node.propose(0, VALUE, 1))));
      await burst(1000);
      const manyMs = await burst(1000);
      expect(manyMs).toBeLessThanOrEqual(1.05 * (await burst(1)));
    }
  },
);
