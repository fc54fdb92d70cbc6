/** The test of a snapshot in the running object, for classes that have a hash and can have no new object. */

import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from '@jest/globals';
import { SnapshotStateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster: TestCluster;
afterEach(() => cluster.close());

const snapshotOf = (state) => ({ bytes: Readable.from([Buffer.from(JSON.stringify(state))]), abort() {} });
const sleep = (ms) => new Promise((resolve) => cluster.clock.setTimer(ms, resolve));

/** Each of these makes a machine whose load takes `read(saved, present)` for its orders. */
const withPrivate = (read) => {
  class Private extends SnapshotStateMachine {
    smId = 1;
    #orders;
    constructor(seed) {
      super();
      this.#orders = JSON.parse(seed);
    }
    execute() {
      return this.#orders.push(this.#orders.length + 1);
    }
    query() {
      return this.#orders;
    }
    stateHash() {
      return JSON.stringify(this.#orders);
    }
    beginSnapshot() {
      return snapshotOf(this.#orders);
    }
    async loadSnapshot(_, bytes) {
      this.#orders = await read(await json(bytes), this.#orders);
    }
  }
  return new Private('[]');
};

const inModule = (read) => {
  let orders = [];
  class Outside extends SnapshotStateMachine {
    smId = 1;
    execute() {
      return orders.push(orders.length + 1);
    }
    query() {
      return orders;
    }
    stateHash() {
      return JSON.stringify(orders);
    }
    beginSnapshot() {
      return snapshotOf(orders);
    }
    async loadSnapshot(_, bytes) {
      orders = await read(await json(bytes), orders);
    }
  }
  return new Outside();
};

class Public extends SnapshotStateMachine {
  smId = 1;
  orders = [];
  execute() {
    return this.orders.push(this.orders.length + 1);
  }
  query() {
    return this.orders;
  }
  stateHash() {
    return JSON.stringify(this.orders);
  }
  beginSnapshot() {
    return snapshotOf(this.orders);
  }
  async loadSnapshot(_, bytes) {
    this.orders = await this.read(await json(bytes), this.orders);
  }
}

/** Only the load into a new object shows that this one needs a callback. */
const withCallback = (read) => Object.assign(new Public(), { read });

const start = async (make, voters = 1) => {
  cluster = await TestCluster.start({ voters, stateMachines: () => [make()] });
  await order();
  await order();
};
const order = () => cluster.complete(cluster.node(1).propose(0, Uint8Array.of(1), 1));
const checkpoint = () => cluster.complete(cluster.node(1).checkpoint(0, { timeoutMs: 60_000 }));
const orders = async (node = cluster.node(1)) => (await cluster.complete(node.read(0, 1))).result;
const restart = async (make) => {
  await cluster.stop(1);
  await cluster.complete(cluster.boot(1, { stateMachines: () => [make()] }));
};

describe.each([
  ['private members and a constructor that works', withPrivate],
  ['its state in its module', inModule],
  ['a callback', withCallback],
])('a class with %s', (_, make) => {
  test.each([1, 3])('loses nothing to a wrong load on %i nodes, which go on serving', async (voters) => {
    let loads = 0;
    const wrong = () => make((saved) => (loads++, saved.slice(1)));
    await start(wrong, voters);
    await expect(checkpoint()).rejects.toThrow('the running object has another stateHash');
    await order();
    await cluster.advance(1_000);
    const loadsBefore = loads;
    await expect(checkpoint()).rejects.toThrow('the running object has another stateHash');
    await cluster.advance(120_000);
    expect(loads).toBe(loadsBefore);
    for (const node of cluster.nodes) {
      expect([await orders(node), node.listCheckpoints(0), node.readiness().ready]).toEqual([
        [1, 2, 3],
        [],
        true,
      ]);
      expect(node.status().notices).toEqual([expect.stringContaining('Correct `beginSnapshot`')]);
    }
    await restart(wrong);
    expect(await orders()).toEqual([1, 2, 3]);
  });

  test.each([1, 3])('has a right load called once on each of %i nodes', async (voters) => {
    let loads = 0;
    const right = () => make((saved) => (loads++, saved));
    await start(right, voters);
    for (let count = 0; count < 2; count++) {
      await checkpoint();
      await order();
      await cluster.advance(1_000);
    }
    expect([loads, ...cluster.nodes.flatMap((node) => node.status().notices)]).toEqual([voters]);
    await restart(right);
    expect(await orders()).toEqual([1, 2, 3, 4]);
  });
});

test('a snapshot of a state in its module that always looks empty is found', async () => {
  let rows = new Map();
  const load = async (bytes) => void (rows = new Map(Object.entries(await json(bytes))));
  class Stringifies extends SnapshotStateMachine {
    smId = 1;
    execute() {
      return rows.set(`${rows.size}`, true).size;
    }
    stateHash() {
      return `${rows.size}`;
    }
    beginSnapshot() {
      return snapshotOf(rows);
    }
    loadSnapshot(_, bytes) {
      return load(bytes);
    }
  }
  await start(() => new Stringifies());
  await expect(checkpoint()).rejects.toThrow('the running object has another stateHash');
  expect((await order()).result).toBe(3);
});

test('a class that can have a new object gets no load in the running one', async () => {
  const loaded = [];
  class Plain extends Public {
    read(saved) {
      return loaded.push(this) && saved;
    }
  }
  const machine = new Plain();
  await start(() => machine);
  await checkpoint();
  expect(loaded.map((each) => each === machine)).toEqual([false]);
});

test('operations and queries wait for a slow load, and none is lost', async () => {
  await start(() => withPrivate((saved) => sleep(2_000).then(() => saved)));
  const made = cluster.node(1).checkpoint(0);
  await cluster.advance(500);
  await order();
  await cluster.complete(made);
  expect(await orders()).toEqual([1, 2, 3]);
});

test('operations that run while the checkpoint is written are kept', async () => {
  const machine = withPrivate((saved) => saved);
  const begin = machine.beginSnapshot.bind(machine);
  await start(() => machine);
  machine.beginSnapshot = () => {
    const { bytes } = begin();
    async function* slowly() {
      await sleep(1_000);
      yield* bytes;
    }
    return { bytes: slowly(), abort() {} };
  };
  const made = cluster.node(1).checkpoint(0);
  await cluster.advance(100);
  await order();
  await cluster.complete(made);
  expect(await orders()).toEqual([1, 2, 3]);
});

test('a right load that throws for a while only delays the checkpoint', async () => {
  let isDown = true;
  await start(() => withPrivate((saved) => (isDown ? Promise.reject(new Error('a secret')) : saved)));
  await expect(checkpoint()).rejects.toThrow('the running object throws');
  await cluster.advance(5_000);
  expect(JSON.stringify(cluster.node(1).status())).not.toContain('secret');
  isDown = false;
  await cluster.advance(60_000);
  await order();
  await checkpoint();
  expect([await orders(), cluster.node(1).status().notices]).toEqual([[1, 2, 3], []]);
});

test('a state that no rebuild brings back is never used, and the advice works', async () => {
  await start(() => inModule((saved, present) => [...present, ...saved]));
  await expect(checkpoint()).rejects.toThrow('another stateHash');
  await cluster.advance(60_000);
  await expect(orders()).rejects.toThrow('has failed the test of its snapshot');
  await expect(order()).rejects.toMatchObject({ code: 'GROUP_STALLED' });
  await restart(() => inModule((saved) => saved));
  expect(await orders()).toEqual([1, 2]);
});
