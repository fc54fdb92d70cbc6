/** A machine that throws halfway through an operation (O23). */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { SnapshotStateMachine, StateMachine } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';

/** How many more transfers throw on each node. */
let throws: Record<number, number>;
let cluster: TestCluster;
let machines;
let logged: string[];
afterEach(() => cluster.close());

const transfer = (machine, cents: number) => {
  machine.calls++;
  machine.cents.ann -= cents;
  if (cents > 10 && throws[machine.nodeId]-- > 0) throw new Error('no space left');
  machine.cents.bob += cents;
  return machine.cents;
};

class Plain extends StateMachine {
  smId = 1;
  nodeId = 0;
  calls = 0;
  cents = { ann: 100, bob: 0 };
  execute([cents]: Uint8Array): unknown {
    return transfer(this, cents);
  }
  query() {
    return this.cents;
  }
}

class Bank extends SnapshotStateMachine {
  smId = 1;
  nodeId = 0;
  calls = 0;
  loads = 0;
  cents = { ann: 100, bob: 0 };
  execute([cents]: Uint8Array): unknown {
    return transfer(this, cents);
  }
  query() {
    return this.cents;
  }
  stateHash() {
    return Buffer.from(JSON.stringify(this.cents));
  }
  beginSnapshot() {
    return { bytes: [this.stateHash()], abort() {} };
  }
  async loadSnapshot(_, bytes) {
    this.loads++;
    this.cents = await json(bytes);
  }
}

class Rejecting extends Bank {
  async execute(value: Uint8Array) {
    await Promise.resolve();
    return super.execute(value);
  }
}

class Batching extends Bank {
  executeBatch(values: readonly Uint8Array[]) {
    return values.map((value) => structuredClone(this.execute(value)));
  }
}

const sleep = (ms: number) => new Promise<void>((resolve) => void cluster.clock.setTimer(ms, resolve));

const start = async (Class, voters = 3, more = (): StateMachine[] => []) => {
  [throws, machines, logged] = [{}, new Map(), []];
  cluster = await TestCluster.start({
    voters,
    node: { logger: { log: (_, message) => void logged.push(message) } },
    stateMachines: (_, nodeId) => [
      machines.set(nodeId, Object.assign(new Class(), { nodeId })).get(nodeId),
      ...more(),
    ],
  });
};
const outcome = (call: Promise<{ result: unknown }>) =>
  call.then(
    ({ result }) => result,
    ({ code }) => code,
  );
const propose = (nodeId: number, cents: number, smId = 1) =>
  cluster.complete(outcome(cluster.node(nodeId).propose(0, Uint8Array.of(cents), smId)));
const readLocal = (nodeId: number) =>
  outcome(cluster.node(nodeId).read(0, 1, undefined, { consistency: 'local' }));

test.each(
  [Bank, Rejecting, Batching].flatMap((Class) => [
    [Class.name, 1, false, Class] as const,
    [Class.name, 3, true, Class] as const,
  ]),
)('%s is rebuilt, with %d voters and a checkpoint: %s', async (_, voters, hasCheckpoint, Class) => {
  await start(Class, voters);
  await propose(1, 1);
  if (hasCheckpoint) await cluster.complete(cluster.node(1).checkpoint(0));
  await propose(1, 2);
  throws[1] = 1;
  const values = [3, 30, 4].map((cents) => Uint8Array.of(cents));
  const results = await cluster.complete(cluster.node(1).batchPropose(0, values, 1));
  expect(results.map(({ result }) => result)).toEqual([6, 36, 40].map((bob) => ({ ann: 100 - bob, bob })));
  expect(machines.get(1).loads).toBe(1);
  expect(machines.get(1).cents).toEqual({ ann: 60, bob: 40 });
});

test('a machine whose first operation throws is rebuilt, though the checkpoint has only another one', async () => {
  await start(Bank, 1, () => [Object.assign(new Bank(), { smId: 2 })]);
  await propose(1, 5, 2);
  await cluster.complete(cluster.node(1).checkpoint(0));
  throws[1] = 1;
  expect(await propose(1, 30)).toEqual({ ann: 70, bob: 30 });
  expect(await propose(1, 5, 2)).toEqual({ ann: 90, bob: 10 });
});

test('a read waits for the rebuild, and a long rebuild lets another node lead', async () => {
  class Slow extends Bank {
    async loadSnapshot(_, bytes) {
      await sleep(20_000);
      await super.loadSnapshot(_, bytes);
    }
  }
  await start(Slow);
  await propose(1, 1);
  const leader = cluster.leaderOf(0)!.status().nodeId;
  throws[leader] = 1;
  await propose((leader % 3) + 1, 30);
  expect(machines.get(leader).cents).toEqual({ ann: 69, bob: 1 });
  expect(await cluster.complete(readLocal(leader))).toBe('GROUP_STALLED');
  await cluster.advance(5_000);
  expect(cluster.leaderOf(0)!.status().nodeId).not.toBe(leader);
  await cluster.advance(20_000);
  expect(await cluster.complete(readLocal(leader))).toEqual({ ann: 69, bob: 31 });
});

test('a throw that repeats everywhere is a shared stall, whose rebuilds take a tenth of the time', async () => {
  class Slow extends Bank {
    async loadSnapshot(_, bytes) {
      await sleep(2_000);
      await super.loadSnapshot(_, bytes);
    }
  }
  await start(Slow);
  await propose(1, 1);
  throws = { 1: Infinity, 2: Infinity, 3: Infinity };
  await propose(1, 30);
  await cluster.advance(120_000);
  const before = machines.get(1).loads;
  await cluster.advance(100_000);
  expect(machines.get(1).loads - before).toBeLessThanOrEqual(5);
  expect(cluster.node(1).status().groups[0].stall).toMatchObject({ extent: 'all' });
  expect(await cluster.complete(readLocal(1))).toBe('GROUP_STALLED');
  await expect(cluster.complete(cluster.node(1).checkpoint(0))).rejects.toThrow('stalled');
  throws = {};
  await cluster.advance(30_000);
  expect(await propose(2, 1)).toEqual({ ann: 68, bob: 32 });
});

class WithoutSnapshot extends Bank {
  beginSnapshot() {
    throw new Error('not now');
  }
}
class WithEndlessSnapshot extends Bank {
  beginSnapshot() {
    return { bytes: { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) }, abort() {} };
  }
}
class PlainBatching extends Plain {
  executeBatch(values: readonly Uint8Array[]) {
    return values.map((value) => this.execute(value));
  }
}

test.each([Plain, PlainBatching, WithoutSnapshot, WithEndlessSnapshot])(
  '%p cannot be rebuilt, so it stalls and answers nothing until the restart that its notice advises',
  async (Class) => {
    await start(Class, 1);
    await propose(1, 1);
    throws[1] = 1;
    expect(await propose(1, 30)).toBe('TIMEOUT');
    await cluster.advance(30_000);
    expect([machines.get(1).calls, await cluster.complete(readLocal(1))]).toEqual([2, 'GROUP_STALLED']);
    const [notice] = cluster.node(1).status().notices;
    expect(notice).toMatch(/has thrown.*restart the node.*static atomicExecute/);
    expect(logged.filter((line) => line === notice)).toHaveLength(1);
    await cluster.restart(1);
    expect(await propose(1, 1)).toEqual({ ann: 68, bob: 32 });
    expect(cluster.node(1).status().notices).toEqual([]);
  },
);

test('a class with files is rebuilt, and gives no checkpoint of what a throw has left', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'gaios-test-'));
  const written: unknown[] = [];
  class WithFiles extends Plain {
    instanceId = 0;
    getCheckpointInstanceId() {
      return this.instanceId;
    }
    lockCheckpointState(_, executedUpTo) {
      this.instanceId = executedUpTo;
      written.push({ ...this.cents });
      writeFileSync(join(directory, 'cents'), JSON.stringify(this.cents));
    }
    getCheckpointState() {
      return { directory, files: ['cents'] };
    }
    loadCheckpointState(_, from, __, instanceId) {
      [this.cents, this.instanceId] = [JSON.parse(readFileSync(join(from, 'cents'), 'utf8')), instanceId];
    }
  }
  // A checkpoint reads the snapshots before it locks any files.
  let thrown: Promise<unknown> | undefined;
  class Neighbour extends Bank {
    smId = 2;
    beginSnapshot() {
      const copy = this.stateHash();
      async function* bytes() {
        await thrown;
        yield copy;
      }
      return { bytes: bytes(), abort() {} };
    }
  }
  await start(WithFiles, 1, () => [new Neighbour()]);
  for (const smId of [1, 2]) await propose(1, 1, smId);
  const node = cluster.node(1);
  await cluster.complete(node.checkpoint(0));
  thrown = new Promise((resolve) => node.on('stalled', resolve));
  node.checkpoint(0).catch(() => {});
  await cluster.until('the checkpoint to begin', () => node.status().groups[0].checkpoints.making);
  throws[1] = 1;
  expect(await propose(1, 30)).toEqual({ ann: 69, bob: 31 });
  expect(written.filter(({ ann, bob }) => ann + bob !== 100)).toEqual([]);
  rmSync(directory, { recursive: true });
});

test('a class with `static atomicExecute` is simply tried again', async () => {
  class Careful extends Plain {
    static atomicExecute = true;
    execute([cents]: Uint8Array) {
      if (throws[1]-- > 0) throw new Error('not yet');
      return super.execute(Uint8Array.of(cents));
    }
  }
  await start(Careful, 1);
  throws[1] = 3;
  expect(await propose(1, 5)).toEqual({ ann: 95, bob: 5 });
});

test('a load that fails in a rebuild is tried again', async () => {
  class Failing extends Bank {
    async loadSnapshot(_, bytes) {
      return this.loads++ < 3 ? false : super.loadSnapshot(_, bytes);
    }
  }
  await start(Failing, 1);
  throws[1] = 1;
  expect(await propose(1, 30)).toEqual({ ann: 70, bob: 30 });
  expect(logged.filter((line) => line.includes('could not be rebuilt yet'))).toHaveLength(1);
});
