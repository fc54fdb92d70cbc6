import { afterEach, expect, test } from '@jest/globals';
import { CLOSE_GROUP, OPEN_GROUP, StateMachine, type Slices } from '@gaios/sm-base';
import { TestCluster, type TestClusterOptions } from '@gaios/testkit/cluster';

/** Records its calls. A method whose name is in `held` waits until the test lets it go. */
class Store extends StateMachine {
  readonly smId = 1;
  readonly calls: string[] = [];
  readonly held = new Map<string, () => void>();
  at = 0;
  slices: Slices | undefined;

  hold(name: string) {
    this.held.set(name, () => {});
  }

  letGo(name: string) {
    this.held.get(name)!();
    this.held.delete(name);
  }

  async #call(name: string) {
    this.calls.push(name);
    if (!this.held.has(name)) return;
    await new Promise<void>((resolve) => this.held.set(name, resolve));
    this.calls.push(`${name} ends`);
  }

  override [OPEN_GROUP]() {
    return this.#call('open');
  }
  override [CLOSE_GROUP]() {
    return this.#call('close');
  }
  open() {
    throw new Error("this name is the user's");
  }
  close() {
    throw new Error("this name is the user's");
  }
  execute() {}
  override getCheckpointInstanceId() {
    if (!this.calls.includes('open') || this.held.has('open')) throw new Error('it is not open');
    return this.at;
  }
  override lockCheckpointState(_groupIdx: number, executedUpTo = 0, slices?: Slices) {
    [this.at, this.slices] = [executedUpTo, slices];
    return this.#call('lock');
  }
  override getCheckpointState() {
    return { directory: '.', files: [] };
  }
  override unlockCheckpointState() {
    this.calls.push('unlock');
  }
  override loadCheckpointState(_groupIdx: number, _directory: string, _files: unknown, instanceId: number) {
    this.at = instanceId;
    return this.#call('load');
  }
  override removeGroup() {
    return this.#call('remove');
  }
}

let cluster: TestCluster;
const warnings: unknown[] = [];
afterEach(() => cluster.close());

const setUp = (options: TestClusterOptions, prepare = (_store: Store) => {}) => {
  const stores = new Map<string, Store>();
  warnings.length = 0;
  cluster = new TestCluster({
    stateMachines: (groupIdx, nodeId) => {
      const store = new Store();
      prepare(store);
      stores.set(`${nodeId}/${groupIdx}`, store);
      return [store];
    },
    ...options,
    node: {
      tuning: { holdLogCount: 0, cleanSettleMs: 0, cleanLagMax: 0 },
      logger: { log: (level, message, facts) => level === 'warn' && warnings.push({ message, ...facts }) },
      ...options.node,
    },
  });
  return (nodeId: number, groupIdx = 0) => stores.get(`${nodeId}/${groupIdx}`)!;
};

const write = (groupIdx = 0) => cluster.complete(cluster.node(1).propose(groupIdx, Uint8Array.of(1), 1));

const beginCopy = async (store: Store, groupIdx = 0) => {
  await write(groupIdx);
  store.hold('lock');
  cluster
    .node(1)
    .checkpoint(groupIdx)
    .catch(() => {});
  await cluster.until('the copy runs', () => store.calls.includes('lock'));
};

test.each([true, false])('a node runs once its machines are open (checkpoints: %s)', async (checkpoints) => {
  const storeOf = setUp({ voters: 1, node: { checkpoints } }, (store) => store.hold('open'));
  const booted = cluster.boot(1);
  await cluster.advance(3_000);
  expect(cluster.isRunning(1)).toBe(false);
  storeOf(1).letGo('open');
  await cluster.complete(booted);
  await write();
  await cluster.stop(1);
  expect(storeOf(1).calls).toEqual(['open', 'open ends', 'close']);
});

test('a start fails with the error of a machine that cannot open, and closes only the others', async () => {
  let made = 0;
  const storeOf = setUp({ voters: 1, groupCount: 2 }, (store) => {
    if (made++ === 1) store[OPEN_GROUP] = () => Promise.reject(new Error('locked'));
  });
  await expect(cluster.complete(cluster.boot(1))).rejects.toThrow('locked');
  expect([storeOf(1, 0).calls, storeOf(1, 1).calls]).toEqual([['open', 'close'], []]);
});

test('a machine that has to be opened cannot be added later', async () => {
  setUp({ voters: 1, stateMachines: () => [] });
  await cluster.startAll();
  expect(() => cluster.node(1).addStateMachine(0, new Store())).toThrow('return it from `stateMachines`');
});

test('a load waits until the machine is unlocked', async () => {
  const storeOf = setUp({});
  await cluster.startAll();
  await beginCopy(storeOf(3));
  cluster.partition([[1, 2], [3]]);
  const { instanceId } = await write();
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.until('the log is cut', () =>
    [1, 2].every((nodeId) => cluster.node(nodeId).getMinChosenInstanceId(0) > instanceId),
  );
  cluster.heal();
  await cluster.advance(20_000);
  expect(() => storeOf(3).slices!.pause()).toThrow(expect.objectContaining({ code: 'ABORTED' }));
  storeOf(3).letGo('lock');
  await cluster.waitForConvergence();
  expect(storeOf(3).calls.slice(0, 5)).toEqual(['open', 'lock', 'lock ends', 'unlock', 'load']);
});

test('close() tells a copy to stop, and resolves after the machine has closed', async () => {
  const storeOf = setUp({ voters: 1 });
  await cluster.startAll();
  const store = storeOf(1);
  await beginCopy(store);
  store.hold('close');
  const closed = cluster.node(1).close();
  void closed.then(() => store.calls.push('resolved'));
  await cluster.advance(4_000);
  expect(() => store.slices!.pause()).toThrow(expect.objectContaining({ code: 'ABORTED' }));
  store.letGo('lock');
  await cluster.advance(1_000);
  store.letGo('close');
  await cluster.complete(closed);
  expect(store.calls).toEqual(['open', 'lock', 'lock ends', 'unlock', 'close', 'close ends', 'resolved']);
});

test('close() says what still runs, and the machine is closed after that', async () => {
  const storeOf = setUp({ voters: 1 });
  await cluster.startAll();
  await beginCopy(storeOf(1));
  await cluster.stop(1);
  const message = 'the node closes while a state machine is still at work';
  expect(warnings).toContainEqual(
    expect.objectContaining({ message, groupIdx: 0, waitsFor: 'a checkpoint' }),
  );
  storeOf(1).letGo('lock');
  await cluster.advance(1);
  expect(storeOf(1).calls).toEqual(['open', 'lock', 'lock ends', 'unlock', 'close']);
});

test('a group that is destroyed during a copy is closed and removed after the copy', async () => {
  const storeOf = setUp({ voters: 1, groupCount: 2 });
  await cluster.startAll();
  await beginCopy(storeOf(1, 1), 1);
  await cluster.complete(cluster.node(1).destroyGroup(1, { timeoutMs: 30_000 }));
  await cluster.advance(10_000);
  storeOf(1, 1).letGo('lock');
  await cluster.advance(1_000);
  expect(storeOf(1, 1).calls).toEqual(['open', 'lock', 'lock ends', 'unlock', 'close', 'remove']);
});
