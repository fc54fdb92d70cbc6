/** The test of a snapshot in a new object: whom it refuses, and whom it must leave alone. */

import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from '@jest/globals';
import { SnapshotStateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

let cluster: TestCluster;
afterEach(() => cluster.close());

const snapshotOf = (state) => ({ bytes: Readable.from([Buffer.from(JSON.stringify(state))]), abort() {} });

class Orders extends SnapshotStateMachine {
  smId = 1;
  orders = [];
  nextId = 1;
  execute() {
    return this.orders.push(this.nextId++);
  }
  query() {
    return this.orders;
  }
  beginSnapshot() {
    return snapshotOf([this.orders, this.nextId]);
  }
  async loadSnapshot(_, bytes) {
    [this.orders, this.nextId] = await json(bytes);
  }
}

class Hashed extends Orders {
  stateHash() {
    return JSON.stringify([this.orders, this.nextId]);
  }
}

class Forgets extends Hashed {
  async loadSnapshot(_, bytes) {
    [this.orders] = await json(bytes);
  }
}

const start = async (make, options = {}) => {
  cluster = await TestCluster.start({ voters: 1, stateMachines: (groupIdx) => [make(groupIdx)], ...options });
};
const order = (groupIdx = 0) => cluster.complete(cluster.node(1).propose(groupIdx, Uint8Array.of(1), 1));
const checkpoint = (groupIdx = 0) => cluster.complete(cluster.node(1).checkpoint(groupIdx));
const orders = async () => (await cluster.complete(cluster.node(1).read(0, 1))).result;
const restart = async (make) => {
  await cluster.stop(1);
  await cluster.complete(cluster.boot(1, { stateMachines: () => [make()] }));
};

describe('a wrong snapshot', () => {
  class DropsLast extends Orders {
    async loadSnapshot(groupIdx, bytes) {
      await super.loadSnapshot(groupIdx, bytes);
      this.orders.pop();
    }
  }
  class Throws extends Orders {
    loadSnapshot() {
      throw new Error('a secret');
    }
  }
  class Stringifies extends Orders {
    names = new Map();
    execute() {
      this.names.set(this.nextId, true);
      return super.execute();
    }
    beginSnapshot() {
      return snapshotOf([this.orders, this.nextId, this.names]);
    }
  }
  class Private extends Hashed {
    #total = 0;
    execute() {
      this.#total++;
      return super.execute();
    }
    stateHash() {
      return `${this.#total}`;
    }
  }
  class WithArguments extends Forgets {
    constructor(name, onChange) {
      super();
      this.name = name.toUpperCase();
      this.onChange = onChange;
    }
  }
  class Logs extends Forgets {
    #logger;
    constructor(logger) {
      super();
      this.#logger = logger;
    }
    async loadSnapshot(groupIdx, bytes) {
      await super.loadSnapshot(groupIdx, bytes);
      this.#logger.info('loaded');
    }
  }
  class LogsInPublic extends Forgets {
    logger = { info() {} };
    async loadSnapshot(groupIdx, bytes) {
      await super.loadSnapshot(groupIdx, bytes);
      this.logger.info('loaded');
    }
  }
  class DropsPrivate extends Orders {
    #orders = [];
    execute() {
      return this.#orders.push(1);
    }
    beginSnapshot() {
      return snapshotOf(this.#orders);
    }
    async loadSnapshot(_, bytes) {
      this.#orders = (await json(bytes)).slice(1);
    }
  }
  class OnlySaves extends Orders {
    async loadSnapshot(_, bytes) {
      [this.orders] = await json(bytes);
    }
  }
  class Nests extends Orders {
    state = { names: new Map() };
    execute() {
      return this.state.names.set(this.state.names.size, true).size;
    }
    beginSnapshot() {
      return snapshotOf(this.state);
    }
    async loadSnapshot(_, bytes) {
      this.state = { names: new Map(Object.entries((await json(bytes)).names)) };
    }
  }
  const only = new Forgets();

  test.each([
    ['forgets a field', () => new Forgets(), 'another stateHash'],
    ['forgets a private field', () => new Private(), 'another stateHash'],
    ['has a constructor with arguments', () => new WithArguments('a', () => {}), 'another stateHash'],
    ['is the only object', () => only, 'another stateHash'],
    ['drops a record without a hash', () => new DropsLast(), 'loses more'],
    ['drops a private record without a hash', () => new DropsPrivate(), 'loses more'],
    ['saves a field that it does not load', () => new OnlySaves(), 'the field `nextId`'],
    ['has a Map within its state', () => new Nests(), 'the field `state`, since JSON.stringify'],
    ['has a logger in a field', () => new LogsInPublic(), 'another stateHash'],
    ['is given a logger', () => new Logs({ info() {} }), 'another stateHash'],
    ['gives a Map to JSON.stringify', () => new Stringifies(), 'the field `names`'],
    ['throws', () => new Throws(), 'throws when it loads'],
  ])('that %s loses nothing, and the advice works', async (_, make, why) => {
    await start(make);
    await order();
    await order();
    await expect(checkpoint()).rejects.toThrow(why);
    await order();
    const { notices, groups } = cluster.node(1).status();
    expect(notices).toEqual([expect.stringContaining('Correct `beginSnapshot`')]);
    expect(notices[0]).not.toContain('secret');
    expect(groups[0].checkpoints.stored).toEqual([]);
    await restart(() => new Hashed());
    await checkpoint();
    await restart(() => new Hashed());
    await order();
    expect([await orders(), cluster.node(1).status().notices]).toEqual([[1, 2, 3, 4], []]);
  });

  test('is found after a first checkpoint of an empty state', async () => {
    class Skips extends Forgets {
      execute([isOrder]) {
        return isOrder === 1 && super.execute();
      }
    }
    await start(() => new Skips());
    await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(0), 1));
    await checkpoint();
    await order();
    await expect(checkpoint()).rejects.toThrow('another stateHash');
  });

  test('keeps the log of all replicas, which go on serving', async () => {
    const tuning = { checkpointEveryInstances: 10, holdLogCount: 5, cleanSettleMs: 0 };
    await start(() => new Forgets(), { voters: 3, node: { tuning } });
    for (let count = 0; count < 30; count++) await order();
    await cluster.advance(60_000);
    for (const node of cluster.nodes)
      expect([node.status().groups[0].checkpoints.stored, node.readiness().ready]).toEqual([[], true]);
  });
});

describe('a correct program', () => {
  const works = async (make) => {
    await start(make);
    await order();
    await checkpoint();
    await order();
    expect([await orders(), cluster.node(1).status().notices]).toEqual([[1, 2], []]);
  };

  test('may have caches, counters and listeners in public fields', async () => {
    const heard = [];
    class Busy extends Orders {
      cache = new Map();
      executed = 0;
      snapshots = 0;
      events = new EventEmitter();
      execute() {
        this.cache.set(++this.executed, true);
        return super.execute();
      }
      beginSnapshot() {
        this.snapshots++;
        return super.beginSnapshot();
      }
      async loadSnapshot(groupIdx, bytes) {
        await super.loadSnapshot(groupIdx, bytes);
        this.cache.clear();
        this.events.emit('loaded');
      }
    }
    await works(() => {
      const machine = new Busy();
      machine.events.on('loaded', () => heard.push('loaded'));
      return machine;
    });
    expect(heard).toEqual([]);
  });

  test.each([false, true])(
    'has its factory and constructor called once, with private members: %s',
    async (isPrivate) => {
      const made = [];
      class Public extends Hashed {
        constructor() {
          super();
          made.push(this);
        }
      }
      class Private extends Public {
        #secret = 1;
        query() {
          return this.#secret && this.orders;
        }
      }
      await works(() => new (isPrivate ? Private : Public)());
      expect(made.map((each) => each.orders)).toEqual([[1, 2]]);
    },
  );

  test('may be given its decoder, also after the start', async () => {
    class Decodes extends Hashed {
      async loadSnapshot(_, bytes) {
        [this.orders, this.nextId] = await this.decode(bytes);
      }
    }
    await works(() => Object.assign(new Decodes(), { decode: json }));
    await cluster.close();
    const late = new Decodes();
    await start(() => late);
    late.decode = json;
    await order();
    expect(await checkpoint()).toMatchObject({ id: expect.any(String) });
  });

  test('may fill an object of settings after the start', async () => {
    class Configured extends Hashed {
      settings = {};
      async loadSnapshot(_, bytes) {
        [this.orders, this.nextId] = await this.settings.decode(bytes);
      }
    }
    const machine = new Configured();
    await start(() => machine);
    machine.settings.decode = json;
    await order();
    expect(await checkpoint()).toMatchObject({ id: expect.any(String) });
  });

  test('may keep its state outside the object, which is then never loaded', async () => {
    const state = [];
    let loads = 0;
    class Outside extends Orders {
      execute() {
        return state.push(state.length + 1);
      }
      query() {
        return state;
      }
      beginSnapshot() {
        return snapshotOf(state);
      }
      loadSnapshot() {
        loads++;
      }
    }
    await works(() => new Outside());
    expect(loads).toBe(0);
  });

  test.each([
    ['a Map', () => new Map(), undefined],
    [
      'a Map that a replacer drops',
      () => new Map(),
      (_, value) => (value instanceof Map ? undefined : value),
    ],
    ['an object', () => ({}), undefined],
  ])('may have %s as a cache within the state that it stringifies', async (_, newCache, replacer) => {
    class Caches extends Orders {
      state = { orders: [], cache: newCache() };
      execute() {
        const { orders: all, cache } = this.state;
        if (cache instanceof Map) cache.set(all.length, true);
        else cache[all.length] = true;
        return all.push(all.length + 1);
      }
      query() {
        return this.state.orders;
      }
      beginSnapshot() {
        return snapshotOf(JSON.parse(JSON.stringify(this.state, replacer)));
      }
      async loadSnapshot(_groupIdx, bytes) {
        this.state = { ...(await json(bytes)), cache: newCache() };
      }
    }
    await expect(works(() => new Caches())).resolves.toBeUndefined();
  });

  test('may save a header and tombstones that it does not load', async () => {
    class Compacts extends Orders {
      lastInstance = 0;
      rows = [];
      execute(_, { instanceId }) {
        this.lastInstance = instanceId;
        this.rows.push(null, instanceId);
        return super.execute();
      }
      beginSnapshot() {
        return snapshotOf([this.orders, this.nextId, this.rows, this.lastInstance]);
      }
      async loadSnapshot(_, bytes) {
        [this.orders, this.nextId, this.rows] = await json(bytes);
        this.rows = this.rows.filter((row) => row !== null);
      }
    }
    await expect(works(() => new Compacts())).resolves.toBeUndefined();
  });

  test('may have private methods that a compiler has rewritten', async () => {
    const instances = new WeakSet();
    class Compiled extends Hashed {
      constructor() {
        super();
        instances.add(this);
      }
      loadSnapshot(groupIdx, bytes) {
        if (!instances.has(this)) throw new TypeError('cannot read a private member');
        return super.loadSnapshot(groupIdx, bytes);
      }
    }
    await expect(works(() => new Compiled())).resolves.toBeUndefined();
  });

  test('may empty a queue that Gaios cannot copy', async () => {
    let isEndless = false;
    class Drains extends Hashed {
      queue = { size: () => 0 };
      loadSnapshot(groupIdx, bytes) {
        for (let turns = 0; this.queue.size() !== 0; turns++) if ((isEndless ||= turns > 2e6)) break;
        return super.loadSnapshot(groupIdx, bytes);
      }
    }
    await works(() => new Drains());
    expect(isEndless).toBe(false);
  });

  describe('may show its state outside the object, where a test must not replace it', () => {
    let shown;
    const show = (rows) => (shown = rows);
    class Viewer {
      update(rows) {
        shown = rows;
      }
    }
    class Shown extends Hashed {
      query() {
        return shown;
      }
      async loadSnapshot(groupIdx, bytes) {
        await super.loadSnapshot(groupIdx, bytes);
        this.publish();
      }
    }
    class ByMethod extends Shown {
      publish() {
        shown = this.orders;
      }
    }
    class ByFunction extends Shown {
      publish() {
        show(this.orders);
      }
    }
    class ByField extends Shown {
      onLoad = show;
      publish() {
        this.onLoad(this.orders);
      }
    }
    class ByInstance extends Shown {
      viewer = new Viewer();
      publish() {
        this.viewer.update(this.orders);
      }
    }
    test.each([ByMethod, ByFunction, ByField, ByInstance])('%p', async (Class) => {
      const machine = new Class();
      machine.publish();
      await works(() => machine);
      expect(shown).toBe(machine.orders);
    });
  });

  test('may have one object for all groups', async () => {
    class PerGroup extends SnapshotStateMachine {
      static statePerGroup = true;
      smId = 1;
      counts = new Map();
      execute(_, { groupIdx }) {
        return this.counts.set(groupIdx, (this.counts.get(groupIdx) ?? 0) + 1).get(groupIdx);
      }
      beginSnapshot(groupIdx) {
        return snapshotOf(this.counts.get(groupIdx) ?? 0);
      }
      async loadSnapshot(groupIdx, bytes) {
        this.counts.set(groupIdx, await json(bytes));
      }
    }
    const shared = new PerGroup();
    await start(() => shared, { groupCount: 2 });
    for (const groupIdx of [0, 1, 1]) await order(groupIdx);
    for (const groupIdx of [0, 1]) await checkpoint(groupIdx);
    expect([(await order(0)).result, (await order(1)).result]).toEqual([2, 3]);
  });

  test('serves during a slow load, which runs once and not at a start', async () => {
    let loads = 0;
    class Slow extends Hashed {
      async loadSnapshot(groupIdx, bytes) {
        loads++;
        await super.loadSnapshot(groupIdx, bytes);
        await new Promise((resolve) => cluster.clock.setTimer(8_000, resolve));
      }
    }
    await start(() => new Slow());
    await order();
    await restart(() => new Slow());
    await cluster.advance(1_000);
    expect(loads).toBe(0);
    const made = cluster.node(1).checkpoint(0, { timeoutMs: 60_000 });
    await cluster.advance(100);
    const fromMs = cluster.clock.monotonicMs();
    await order();
    expect(cluster.clock.monotonicMs() - fromMs).toBeLessThan(600);
    await cluster.complete(made);
    await checkpoint();
    expect([loads, await orders()]).toEqual([1, [1, 2]]);
  });
});
