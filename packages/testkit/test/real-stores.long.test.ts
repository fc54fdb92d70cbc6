/** A user's machine that keeps real files runs in the testkit, and is compared by its state. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { StateMachine, type CheckpointFiles } from '@gaios/sm-base';
import { TestCluster } from '@gaios/testkit/cluster';
import { simulate } from '@gaios/testkit/sim';
import { FolderStateMachine } from 'gaios/engine';

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'gaios-test-'))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

interface Stored {
  count: number;
  at: number;
  position: number;
}

/** Its state outlives the process, and its file names the folder, so it differs between replicas. */
class Counter extends StateMachine<number> {
  readonly smId = 1;
  readonly folder: string;
  readonly stored: Stored;

  constructor(name: string, stored: Stored = { count: 0, at: 0, position: 0 }) {
    super();
    this.folder = join(root, name);
    this.stored = stored;
    mkdirSync(this.folder, { recursive: true });
  }

  execute(_value: Uint8Array, { instanceId }: { instanceId: number }) {
    this.stored.position = instanceId;
    return ++this.stored.count;
  }
  override getCheckpointInstanceId() {
    return Math.max(this.stored.at, this.stored.position);
  }
  override async lockCheckpointState(_groupIdx: number, executedUpTo = 0) {
    this.stored.at = Math.max(executedUpTo, this.getCheckpointInstanceId());
    await writeFile(join(this.folder, 'count'), `${this.stored.count} ${this.folder}`);
  }
  override getCheckpointState(): CheckpointFiles {
    return { directory: this.folder, files: ['count'], instanceId: this.stored.at, comparable: false };
  }
  override unlockCheckpointState() {}
  override async loadCheckpointState(_groupIdx: number, directory: string, _files: unknown, at: number) {
    Object.assign(this.stored, {
      count: Number.parseInt(await readFile(join(directory, 'count'), 'utf8')),
      at,
    });
  }
}

class Hashed extends Counter {
  override stateHash() {
    return Buffer.from(`${this.stored.count}`);
  }
  override getCheckpointState() {
    return { ...super.getCheckpointState(), comparable: true };
  }
}

describe('in TestCluster', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.close());

  const start = async (Class: typeof Counter) => {
    const machines = new Map<number, Counter>();
    const divergences: unknown[] = [];
    cluster = await TestCluster.start({
      stateMachines: (_groupIdx, nodeId) => [machines.set(nodeId, new Class(`${nodeId}`)).get(nodeId)!],
    });
    for (const node of cluster.nodes)
      node.on('checkpointDivergence', ({ peer }) => divergences.push([node.nodeId, peer]));
    await add(1);
    await cluster.waitForConvergence();
    const compare = async () => {
      await cluster.complete(cluster.node(1).checkpoint(0));
      await cluster.advance(15_000);
      return cluster.node(1).status().groups[0].checkpoints!.comparison;
    };
    return { machines, divergences, compare };
  };
  const add = async (nodeId: number) =>
    (await cluster.complete(cluster.node(nodeId).propose(0, Uint8Array.of(1), 1))).result;

  test('a checkpoint of real files is made and loaded', async () => {
    const { machines, compare } = await start(Counter);
    await compare();
    await cluster.restart(2);
    expect(machines.get(2)!.stored.at).toBeGreaterThan(0);
    expect(await add(2)).toBe(2);
  });

  test("a master's periodic work runs on the timers of the cluster", async () => {
    const { machines } = await start(Counter);
    const sleep = (ms: number) => new Promise<void>((resolve) => cluster.clock.setTimer(ms, resolve));
    for (const node of cluster.nodes)
      node.whileMaster(0, async ({ signal }) => {
        while (!signal.aborted) {
          await node.propose(0, Uint8Array.of(1), 1);
          await sleep(1_000);
        }
      });
    await cluster.advance(10_000);
    expect(machines.get(1)!.stored.count).toBeGreaterThan(8);
  });

  test('files that differ are no finding if the hashes of the states agree', async () => {
    const { divergences, compare } = await start(Hashed);
    expect(await compare()).toMatchObject({ different: [], notCompared: [] });
    expect(divergences).toEqual([]);
  });

  test('a state that differs is found by its hash', async () => {
    const { machines, divergences, compare } = await start(Hashed);
    machines.get(2)!.stored.count += 10;
    await compare();
    expect(divergences).toContainEqual([1, 2]);
    expect(divergences).not.toContainEqual([1, 3]);
  });

  test('files that are not comparable are not compared', async () => {
    const { divergences, compare } = await start(Counter);
    expect(await compare()).toMatchObject({ different: [], notCompared: [1, 2, 3] });
    expect(divergences).toEqual([]);
  });
});

describe('in simulate', () => {
  const options = {
    seed: 3,
    nodes: 3,
    learners: 0,
    spares: 0,
    groups: 1,
    simulatedMs: 500,
    faults: false,
    mix: 'checkpoints',
  } as const;
  const run = async (Class: typeof Counter) => {
    const disks = new Map<string, Stored>();
    const { failure } = await simulate({
      ...options,
      stateMachine: (_groupIdx, nodeId, disk) => {
        const machine = new Class(`${nodeId}-${disk}`, disks.get(`${nodeId}-${disk}`));
        disks.set(`${nodeId}-${disk}`, machine.stored);
        return machine;
      },
      workload: { operation: (index) => ({ kind: 'propose', smId: 1, values: [Buffer.from(`${index}`)] }) },
    });
    return failure;
  };

  test('a sound machine passes', async () => {
    expect(await run(Counter)).toBeUndefined();
  });

  test('a FolderStateMachine is read and hashed while it is copied', async () => {
    class InFolder extends FolderStateMachine<{ file: string; count: number; position?: string }> {
      readonly smId = 1;
      openStore(folder) {
        const file = join(folder, 'state');
        return { count: 0, ...(existsSync(file) && JSON.parse(readFileSync(file, 'utf8'))), file };
      }
      closeStore() {}
      readPosition(store) {
        return store.position;
      }
      applyBatch(store, operations, position) {
        const results = operations.map(() => ++store.count);
        writeFileSync(store.file, JSON.stringify(Object.assign(store, { position })));
        return results;
      }
      override query() {
        return this.store.count;
      }
      override stateHash() {
        return Buffer.from(`${this.store.count}`);
      }
    }
    const { failure } = await simulate({
      ...options,
      stateMachine: (_groupIdx, nodeId, disk) => new InFolder({ directory: join(root, `${nodeId}-${disk}`) }),
      workload: {
        operation: (index) =>
          index % 2 === 0
            ? { kind: 'propose', smId: 1, values: [Buffer.from(`${index}`)] }
            : { kind: 'read', smId: 1, query: '', consistency: 'local' },
      },
    });
    expect(failure).toBeUndefined();
  });

  test('a machine that loads a wrong state fails, even without faults', async () => {
    class Forgetful extends Counter {
      override async loadCheckpointState(_groupIdx: number, _directory: string, _files: unknown, at: number) {
        this.stored.at = await Promise.resolve(at);
      }
    }
    expect(await run(Forgetful)).toMatchObject({ check: 'state' });
  });
});
