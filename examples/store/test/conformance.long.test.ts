/** `FolderStateMachine` on two real stores. LMDB copies itself; LevelDB is closed for its copy, and its tables are linked. */

import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, test } from '@jest/globals';
import { stateMachineConformance } from '@gaios/testkit';
import { TestCluster } from '@gaios/testkit/cluster';
import { simulate } from '@gaios/testkit/sim';
import { ClassicLevel } from 'classic-level';
import { FolderStateMachine, OPEN_GROUP, CLOSE_GROUP } from 'gaios/engine';
import { encode } from '../src/operations.ts';
import { slotOf } from '../src/rows.ts';
import { Shard } from '../src/store.ts';

class Tally extends FolderStateMachine<ClassicLevel, number> {
  readonly smId = 1;

  protected async openStore(folder: string) {
    const db = new ClassicLevel(folder);
    await db.open();
    return db;
  }
  protected closeStore(db: ClassicLevel) {
    return db.close();
  }
  protected readPosition(db: ClassicLevel) {
    return db.get('position');
  }
  protected async applyBatch(db: ClassicLevel, operations: readonly unknown[], position: string) {
    const before = Number((await db.get('count')) ?? 0);
    await db
      .batch()
      .put('count', `${before + operations.length}`)
      .put('position', position)
      .write();
    return operations.map((_, at) => before + at + 1);
  }
  protected override isImmutable(file: string) {
    return file.endsWith('.ldb');
  }
  override query() {
    return this.store.get('count').then((count) => Number(count ?? 0));
  }
}

const root = mkdtempSync(join(tmpdir(), 'gaios-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const folder = () => ({ directory: mkdtempSync(join(root, 'store-')) });

/** The suite runs group 0, which takes only the keys of its slots. */
const bucket = Array.from('abcdefghijklmnopqrstuvwxyz').find((each) => slotOf(each) % Shard.groups === 0);
const [a, b, c] = ['a', 'b', 'c'].map((name) => `${bucket}/${name}`);

const operations = [
  encode({ key: a, value: '1' }),
  encode({ key: a, value: '2', ifVersion: 0 }),
  encode({ key: b, value: 'ü', ifVersion: 0 }),
  encode({ key: 'x'.repeat(5_000) }),
  encode({ key: a, value: '3' }),
  Uint8Array.of(0xff),
  encode({ key: b }),
  encode({ key: a, value: '4' }),
  encode({ key: a, renameTo: c }),
  encode({ key: c, value: '4', arrival: { from: a, version: 4 } }),
  encode({ key: a, finish: { version: 4, hasArrived: true } }),
];
const queries = [a, b, c, { kind: 'changes', bucket, after: 0 }];

stateMachineConformance('lmdb', { describe, it }, { make: () => new Shard(folder()), operations, queries });
stateMachineConformance(
  'classic-level',
  { describe, it },
  { make: () => new Tally(folder()), operations, queries },
);

test('the tables of LevelDB are linked into a copy, which is as of the instance of the pin', async () => {
  const machine = new Tally(folder());
  const at = (instanceId: number) => ({ groupIdx: 0, instanceId, batchIndex: 0, nowMs: 0 });
  await machine[OPEN_GROUP](0);
  for (const instanceId of [1, 2]) {
    await machine.execute(Uint8Array.of(), at(instanceId));
    await machine.lockCheckpointState(0, instanceId);
    machine.unlockCheckpointState();
  }
  machine.pinCheckpointState(0, 2);
  expect(await machine.execute(Uint8Array.of(), at(3))).toBe(3);
  await machine.lockCheckpointState(0, 2);
  const { directory, instanceId, immutable = [] } = await machine.getCheckpointState();
  expect(instanceId).toBe(2);
  expect(immutable).toEqual(readdirSync(directory).filter((name) => name.endsWith('.ldb')));
  expect(statSync(join(directory, immutable[0])).nlink).toBe(2);
  await machine[CLOSE_GROUP]();
});

test('a node of a TestCluster opens its LevelDB again after a crash, and a new node loads it', async () => {
  const cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => [new Tally({ directory: join(root, `cluster-${nodeId}`) })],
    node: { tuning: { holdLogCount: 0, cleanSettleMs: 0 } },
  });
  const { instanceId } = await cluster.complete(cluster.node(1).propose(0, Uint8Array.of(), 1));
  await cluster.complete(cluster.node(1).checkpoint(0));
  await cluster.until('the log is cut', () =>
    cluster.nodes.every((node) => node.getMinChosenInstanceId(0) > instanceId),
  );
  await cluster.restart(2);
  const fourth = await cluster.addNode(4);
  await cluster.complete(cluster.node(1).addMember(0, 4, cluster.addressOf(4)));
  for (const node of [cluster.node(2), fourth])
    expect((await cluster.complete(node.read(0, 1, 'count'))).result).toBe(1);
  await cluster.close();
});

test('a machine on LevelDB passes a simulation with crashes', async () => {
  const { failure } = await simulate({
    seed: 1,
    nodes: 3,
    learners: 0,
    spares: 0,
    groups: 1,
    simulatedMs: 1_500,
    mix: 'checkpoints',
    faults: { kinds: ['crash', 'partition'] },
    stateMachine: (_groupIdx, nodeId, disk) => new Tally({ directory: join(root, `sim-${nodeId}-${disk}`) }),
    workload: { operation: (index) => ({ kind: 'propose', smId: 1, values: [Buffer.from(`${index}`)] }) },
  });
  expect(failure).toBeUndefined();
});
