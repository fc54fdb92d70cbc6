/** Work that a group has room for is served, whatever else delays it. In virtual time. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';
import { StateMachine, StrictMachine } from '../src/index.ts';

const [CHEAP, SLOW] = [Uint8Array.of(0), Uint8Array.of(200)];

let cluster: TestCluster;
afterEach(() => cluster.close());

const sleep = (ms: number) => new Promise<void>((resolve) => cluster.clock.setTimer(ms, resolve));

/** The first byte of a value is its cost in ms. */
class Store extends StateMachine {
  smId = 1;
  execute([ms]: Uint8Array) {
    return ms === 0 ? undefined : sleep(ms);
  }
  query(): unknown {
    return 0;
  }
}

const start = async (Machine = Store, options: TestClusterOptions = {}) => {
  cluster = await TestCluster.start({
    clients: { expose: [1] },
    stateMachines: () => [new Machine()],
    ...options,
  });
  await cluster.complete(cluster.leaderOf(0)!.propose(0, CHEAP, 1));
  return cluster.leaderOf(0)!;
};

/** Makes `count` calls every 100 ms. Rejects if one fails, and returns the longest wait otherwise. */
const longestWait = async (forMs: number, count: number, call: () => Promise<unknown>) => {
  const waits: Promise<number>[] = [];
  for (let ms = 0; ms < forMs; ms += 100) {
    const fromMs = cluster.clock.monotonicMs();
    waits.push(
      Promise.all(Array.from({ length: count }, call)).then(() => cluster.clock.monotonicMs() - fromMs),
    );
    await cluster.advance(100);
  }
  return Math.max(...(await cluster.complete(Promise.all(waits))));
};

/** Keeps `count` slow operations under way at a node, until the cluster closes. */
const load = (node, count: number) => {
  const again = () => void node.propose(0, SLOW, 1).then(again, () => {});
  for (let at = 0; at < count; at++) again();
};

test('a store whose batch takes 300 ms at any size gets large batches', async () => {
  class Batched extends Store {
    executeBatch(values: readonly Uint8Array[]) {
      return sleep(300).then(() => values.map(() => 0));
    }
  }
  const leader = await start(Batched);
  expect(await longestWait(5000, 10, () => leader.propose(0, CHEAP, 1))).toBeLessThan(1700);
});

test.each([
  ['the same node', 0],
  ['another node', 1],
])('cheap calls pass beside the slow operations of a loader on %s', async (_, offset) => {
  const { nodeId } = await start();
  const shop = (await cluster.connect({ via: [nodeId] })).stateMachine(1);
  await cluster.complete(shop.propose(CHEAP));
  load(cluster.node(((nodeId - 1 + offset) % 3) + 1), 4);
  expect(await longestWait(4000, 10, () => shop.propose(CHEAP))).toBeLessThan(1700);
});

test('on a long route, urgent calls do not hold up the others', async () => {
  const leader = await start();
  const handles = [];
  for (const urgent of [true, true, true, false])
    handles.push((await cluster.connect({ via: [leader.nodeId] })).stateMachine(1, { urgent }));
  await cluster.complete(Promise.all(handles.map((handle) => handle.propose(CHEAP))));
  cluster.network.setBehaviour({ delayMs: [75, 75] });
  const calls = () => Promise.all(handles.map((handle) => handle.propose(CHEAP)));
  expect(await longestWait(1500, 25, calls)).toBeLessThan(500);
});

test('a burst succeeds on a route that leaves it only one round trip', async () => {
  const leader = await start();
  cluster.network.setBehaviour({ delayMs: [125, 125] });
  for (let count = 0; count < 2; count++) await cluster.complete(leader.propose(0, CHEAP, 1));
  expect(await longestWait(100, 1500, () => leader.propose(0, CHEAP, 1, { timeoutMs: 400 }))).toBeLessThan(
    300,
  );
});

test("a burst of cheap calls succeeds beside another node's loader, although it has time for only a few rounds", async () => {
  const leader = await start();
  load(cluster.node((leader.nodeId % 3) + 1), 4);
  await cluster.advance(1000);
  const call = () => leader.propose(0, CHEAP, 1, { timeoutMs: 2000 });
  expect(await longestWait(100, 1500, call)).toBeLessThan(1700);
});

test('a burst of quick queries is answered between two slow operations', async () => {
  const leader = await start();
  load(leader, 2);
  await cluster.advance(100);
  expect(await longestWait(100, 1500, () => leader.read(0, 1, undefined))).toBeLessThan(600);
});

test('a live view follows while an asynchronous machine of its group is always at work', async () => {
  class Seats extends StrictMachine {
    static smId = 2;
    state = { sold: 0 };
    sell = this.command(() => ++this.state.sold);
    sold = this.view(() => this.state.sold);
  }
  const leader = await start(Store, { stateMachines: () => [new Store(), new Seats()] });
  const seats = leader.machine(Seats);
  await cluster.complete(seats.sell());
  load(leader, 2);
  const live = seats.live('sold')[Symbol.asyncIterator]();
  for (const sold of [1, 2, 3]) {
    expect((await cluster.complete(live.next(), 2000)).value).toBe(sold);
    await cluster.complete(seats.sell());
  }
  await cluster.complete(live.return());
});

test("one client's flood of reads holds up neither another client's reads nor urgent ones", async () => {
  class Serial extends Store {
    last = Promise.resolve();
    override query() {
      return (this.last = this.last.then(() => sleep(10)));
    }
  }
  const leader = await start(Serial, { voters: 1 });
  const [reporter, other] = [
    (await cluster.connect()).stateMachine(1),
    (await cluster.connect()).stateMachine(1),
  ];
  // The urgent handle belongs to a caller that floods, too.
  const [own, urgent] = [leader.stateMachine(1), leader.stateMachine(1, { urgent: true })];
  for (let count = 0; count < 600; count++)
    for (const handle of [reporter, own]) handle.read(0, { timeoutMs: 60_000 }).catch(() => {});
  await cluster.advance(100);
  const calls = () => Promise.all([other.read(0), urgent.read(0), leader.propose(0, CHEAP, 1)]);
  expect(await longestWait(1000, 1, calls)).toBeLessThan(2500);
});

test("a forwarded call does not wait for another group's burst", async () => {
  await start(Store, { voters: 4 });
  for (const groupIdx of [1, 2])
    await cluster.complete(cluster.node(1).createGroup({ groupIdx, kind: '', members: [1] }));
  const [large, small] = [1, 2].map((groupIdx) => cluster.node(4).stateMachine(1, { groupIdx }));
  await cluster.complete(Promise.all([large.propose(CHEAP), small.propose(CHEAP)]));
  cluster.network.setLink(4, 1, { delayMs: [50, 50] });
  const burst = Array.from({ length: 32 }, () =>
    large.propose(new Uint8Array(500_000), { timeoutMs: 60_000 }),
  );
  let done = 0;
  for (const call of burst) void call.then(() => done++);
  await cluster.advance(10);
  await cluster.complete(small.propose(CHEAP));
  expect(done).toBeLessThan(8);
  await cluster.complete(Promise.all(burst), 60_000);
});
