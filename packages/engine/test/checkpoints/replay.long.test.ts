/**
 * Machines whose checkpoint is a second state in files, built by replaying the log, next to other machines in the same
 * group.
 */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { CheckpointStore, readFile, writeFile } from '@gaios/checkpoint';
import { TestCluster } from '@gaios/testkit/cluster';
import { MemoryFiles } from '@gaios/testkit/files';
import {
  GaiosError,
  StateMachine,
  type CheckpointFiles,
  type ExecuteContext,
  type Node,
} from '../../../node/src/index.ts';
import { LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

const REPLAYED = 9;
const SNAPSHOT = 7;

/** A machine's disk. It outlives the process. */
interface Kept {
  instanceId: number;
  log: string[];
}

/** Works as in phxpaxos: the active state is in memory. A second one on disk follows behind, and is the checkpoint. */
class ReplayedMachine extends StateMachine<number> {
  readonly smId = REPLAYED;
  readonly log: string[];
  readonly #kept: Kept;
  readonly #files: () => MemoryFiles;
  locked = false;
  serial = 0;
  /** No operation gets into the second state before this resolves. */
  follows: Promise<void> | undefined;

  constructor(kept: Kept, files: () => MemoryFiles) {
    super();
    this.#kept = kept;
    this.#files = files;
    this.log = [...kept.log];
  }

  get kept(): Readonly<Kept> {
    return this.#kept;
  }

  execute(value: Uint8Array): number {
    return this.log.push(untext(value));
  }

  override executeForCheckpoint(value: Uint8Array, context: ExecuteContext): void | Promise<void> {
    if (this.locked) throw new Error('it is locked');
    return this.follows === undefined
      ? this.#follow(value, context)
      : this.follows.then(() => this.#follow(value, context));
  }

  #follow(value: Uint8Array, { instanceId }: ExecuteContext): void {
    this.#kept.log.push(untext(value));
    this.#kept.instanceId = instanceId;
  }

  override getCheckpointInstanceId(): number {
    return this.#kept.instanceId;
  }

  override lockCheckpointState(): void {
    this.locked = true;
  }

  override unlockCheckpointState(): void {
    this.locked = false;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    const directory = `/machine/${++this.serial}`;
    const files = this.#files();
    await files.makeFolder(`${directory}/in`);
    await writeFile(files, `${directory}/in/log`, text(this.#kept.log.join('\n')));
    return { directory, files: ['in/log'] };
  }

  override async loadCheckpointState(
    _groupIdx: number,
    directory: string,
    names: readonly string[],
    instanceId: number,
  ): Promise<void> {
    const bytes = await readFile(this.#files(), `${directory}/${names[0] ?? ''}`, Infinity);
    const log = bytes.length === 0 ? [] : untext(bytes).split('\n');
    this.#kept.log = [...log];
    this.#kept.instanceId = instanceId;
    this.log.splice(0, Infinity, ...log);
  }
}

let cluster: TestCluster;
/** Whether nodes start with their machines. If not, the test adds them. */
let isGiven = true;
const machines = new Map<number, readonly [ReplayedMachine, LogMachine]>();
const kept = new Map<number, Kept>();

const start = async (node: object = {}): Promise<void> => {
  machines.clear();
  kept.clear();
  cluster = await TestCluster.start({
    stateMachines: (_groupIdx, nodeId) => {
      const disk = kept.get(nodeId) ?? { instanceId: 0, log: [] };
      kept.set(nodeId, disk);
      const made = [
        new ReplayedMachine(disk, () => new MemoryFiles(cluster.volume(nodeId))),
        new LogMachine(),
      ] as const;
      machines.set(nodeId, made);
      return isGiven ? [...made] : [];
    },
    node: { tuning, ...node },
  });
};

afterEach(() => {
  isGiven = true;
  jest.restoreAllMocks();
  return cluster.close();
});

const replayed = (nodeId: number): ReplayedMachine => machines.get(nodeId)?.[0] as ReplayedMachine;
const snapshots = (nodeId: number): LogMachine => machines.get(nodeId)?.[1] as LogMachine;

let serial = 0;
const propose = async (nodeId: number, count: number): Promise<void> => {
  for (let at = 0; at < count; at++) {
    const value = text(`v${++serial}`);
    const smId = serial % 3 === 0 ? SNAPSHOT : REPLAYED;
    const requestId = { clientId: 'a client', number: serial };
    await cluster.complete(
      cluster.node(nodeId).propose(0, value, smId, serial % 5 === 0 ? { requestId } : {}),
    );
  }
};

const expectEqual = async (): Promise<void> => {
  await cluster.waitForConvergence();
  for (const { nodeId } of cluster.nodes) {
    expect(replayed(nodeId).log).toEqual(replayed(1).log);
    expect(snapshots(nodeId).log).toEqual(snapshots(1).log);
  }
};

/** Cuts node 3 off until it cannot learn from the log of the others any more. */
const leaveBehind = async (): Promise<void> => {
  cluster.partition([[1, 2], [3]]);
  const before = cluster.node(3).getNowInstanceId(0);
  await cluster.advance(3_000);
  await propose(1, 60);
  await cluster.until('the log to be deleted', () =>
    [1, 2].every((nodeId) => cluster.node(nodeId).getMinChosenInstanceId(0) > before),
  );
};

describe('a machine whose checkpoint is a second state behind the log', () => {
  test('is replayed, is sent together with the other machine, and continues from its disk after a restart', async () => {
    await start();
    await propose(1, 10);
    await cluster.waitForConvergence();
    await leaveBehind();
    expect(replayed(1).kept.log.length).toBeGreaterThan(20);
    cluster.heal();
    await cluster.until('node 3 to be up to date', () => replayed(3).log.length === replayed(1).log.length);
    await propose(3, 5);
    await expectEqual();
    await cluster.until('the second states to catch up', () =>
      [1, 2, 3].every((nodeId) => replayed(nodeId).kept.log.length === replayed(1).log.length),
    );
    expect(replayed(3).kept.log).toEqual(replayed(3).log);
    await cluster.restart(3);
    await cluster.restart(1);
    await propose(1, 30);
    await expectEqual();
    expect(new Set(replayed(3).log).size).toBe(replayed(3).log.length);
  });

  test('is not replayed from the old log any more once it has the state of the others', async () => {
    await start();
    let follow = (): void => {};
    replayed(3).follows = new Promise((resolve) => (follow = resolve));
    await propose(1, 10);
    await cluster.waitForConvergence();
    await leaveBehind();
    cluster.heal();
    await cluster.advance(5_000);
    follow();
    await cluster.until('node 3 to be up to date', () => replayed(3).log.length === replayed(1).log.length);
    await cluster.advance(5_000);
    expect(replayed(3).kept.log).toEqual(replayed(3).log);
  });

  test('is replayed also if it is added to a running group', async () => {
    isGiven = false;
    await start();
    const addTo = (node: Node): void => {
      for (const machine of machines.get(node.nodeId) ?? []) node.addStateMachine(0, machine);
    };
    for (const node of cluster.nodes) addTo(node);
    const hasMade = (above: number): boolean =>
      cluster.nodes.every((node) => (node.listCheckpoints(0).at(-1)?.instanceId ?? 0) > above);
    await propose(1, 30);
    await cluster.until('all to have a checkpoint', () => hasMade(0));
    addTo(await cluster.restart(3));
    const before = cluster.node(1).getNowInstanceId(0);
    await propose(1, 30);
    await cluster.until('all to have a later checkpoint', () => hasMade(before));
    await expectEqual();
    expect(replayed(3).kept.log).toEqual(replayed(3).log.slice(0, replayed(3).kept.log.length));
  });

  test('is replayed also if its checkpoint cannot be read at first', async () => {
    isGiven = false;
    const logged: string[] = [];
    await start({ logger: { log: (_level: string, message: string) => void logged.push(message) } });
    const addTo = (node: Node): void => {
      for (const machine of machines.get(node.nodeId) ?? []) node.addStateMachine(0, machine);
    };
    for (const node of cluster.nodes) addTo(node);
    await propose(1, 30);
    await cluster.until('node 3 to have a checkpoint', () => cluster.node(3).listCheckpoints(0).length > 0);
    const node = await cluster.restart(3);
    jest.spyOn(CheckpointStore.prototype, 'framework').mockRejectedValueOnce(new GaiosError('STORAGE_IO'));
    addTo(node);
    await propose(1, 5);
    await cluster.until('the replayer to fail', () =>
      logged.includes('the checkpoint replayer cannot start'),
    );
    await cluster.until(
      'the second state to follow',
      () => replayed(3).kept.log.length === replayed(1).log.length,
    );
    expect(replayed(3).kept.log).toEqual(replayed(1).log);
  });

  test('stands still while the replayer is paused; there are no checkpoints then, but the group continues', async () => {
    await start({ useCheckpointReplayer: false });
    await propose(1, 45);
    await cluster.advance(1_000);
    const { checkpoints } = cluster.node(1).status().groups[0] ?? {};
    expect(checkpoints).toMatchObject({ replayer: { paused: true }, stored: [] });
    expect(replayed(1).kept.log).toEqual([]);
    for (const node of cluster.nodes) node.continueCheckpointReplayer();
    await propose(1, 1);
    await cluster.until('a checkpoint to be made', () => cluster.node(1).listCheckpoints(0).length > 0);
    cluster.node(1).pauseCheckpointReplayer(0);
    const length = replayed(1).kept.log.length;
    await propose(1, 45);
    expect(replayed(1).kept.log).toHaveLength(length);
    cluster.node(1).continueCheckpointReplayer(0);
    await cluster.until(
      'the second state to follow',
      () => replayed(1).kept.log.length === replayed(1).log.length,
    );
    await expectEqual();
  });
});
