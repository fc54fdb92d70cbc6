/**
 * Machines with a disk of their own, whose state survives when their node loses its log. That state must not be
 * deleted.
 */

import { afterEach, describe, expect, test } from '@jest/globals';
import { readFile, writeFile } from '@gaios/checkpoint';
import { decodePayload } from '@gaios/proto';
import { MemoryFiles } from '@gaios/testkit/files';
import { StateMachine, type CheckpointFiles, type ExecuteContext } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

interface Kept {
  instanceId: number;
  log: string[];
}

interface Disk {
  state: Kept;
  readonly aside: Kept[];
  removed: number;
}

const empty = (): Kept => ({ instanceId: 0, log: [] });

class Durable extends StateMachine<number> {
  readonly smId = LOG;
  readonly disk: Disk;

  constructor(disk: Disk) {
    super();
    this.disk = disk;
  }

  get log(): readonly string[] {
    return this.disk.state.log;
  }

  execute(value: Uint8Array, { instanceId }: ExecuteContext): number {
    this.disk.state.instanceId = instanceId;
    return this.disk.state.log.push(untext(value));
  }

  override getCheckpointInstanceId(): number {
    return this.disk.state.instanceId;
  }

  override removeGroup(): void | Promise<void> {
    this.disk.removed++;
    this.disk.state = empty();
  }
}

class Careful extends Durable {
  override setAsideGroup(): string {
    this.disk.aside.push(this.disk.state);
    this.disk.state = empty();
    return `place ${this.disk.aside.length}`;
  }
}

/**
 * Copies its current state into the checkpoint, which may be later than the checkpoint's instance. Cannot set its state
 * aside.
 */
class Moving extends Durable {
  readonly files: () => MemoryFiles;
  locked: Promise<void> | undefined;
  /** Loading waits for this after reading the files, and before replacing the state. */
  loading: Promise<void> | undefined;
  isLoading = false;

  constructor(disk: Disk, files: () => MemoryFiles) {
    super(disk);
    this.files = files;
  }

  override lockCheckpointState(): void | Promise<void> {
    return this.locked;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    const { instanceId, log } = this.disk.state;
    const files = this.files();
    await files.makeFolder('/machine');
    await writeFile(files, '/machine/log', text(log.join('\n')));
    return { directory: '/machine', files: ['log'], instanceId };
  }

  override unlockCheckpointState(): void {}

  override async loadCheckpointState(
    _groupIdx: number,
    directory: string,
    names: readonly string[],
    instanceId: number,
  ): Promise<void> {
    const bytes = await readFile(this.files(), `${directory}/${names[0] ?? ''}`, Infinity);
    this.isLoading = true;
    await this.loading;
    this.disk.state = { instanceId, log: untext(bytes).split('\n') };
  }
}

let world: CheckpointCluster;
/** Keyed by node and group. */
let disks: Map<string, Disk>;

const diskOf = (nodeId: number, groupIdx = 0): Disk => {
  const key = `${nodeId}/${groupIdx}`;
  const disk = disks.get(key) ?? { state: empty(), aside: [], removed: 0 };
  disks.set(key, disk);
  return disk;
};

const moving = (nodeId: number, groupIdx: number): Moving =>
  new Moving(diskOf(nodeId, groupIdx), () => new MemoryFiles(world.cluster.volume(nodeId)));

const start = async (make: (disk: Disk) => Durable, checkpoints = true): Promise<void> => {
  disks = new Map();
  world = await CheckpointCluster.start({ node: { checkpoints } }, (nodeId, groupIdx) =>
    make(diskOf(nodeId, groupIdx)),
  );
};

afterEach(async () => {
  await world.close();
});

describe('a machine whose log was lost', () => {
  test.each([true, false])(
    'sets its state aside, and gets all of it again from the others (checkpoints: %s)',
    async (checkpoints) => {
      await start((disk) => new Careful(disk), checkpoints);
      await world.propose(1, 20);
      await world.cluster.waitForConvergence();
      const before = [...diskOf(3).state.log];
      const { instanceId } = diskOf(3).state;
      world.cluster.loseDisk(3);
      await world.boot(3);
      expect(diskOf(3).aside).toEqual([{ instanceId, log: before }]);
      await world.propose(1, 3);
      await world.cluster.until('node 3 to have all', () => diskOf(3).state.log.length === 23);
      expect(diskOf(3).state.log).toEqual(diskOf(1).state.log);
      expect(diskOf(3).removed).toBe(0);
      const bound = async (): Promise<void> => {
        await world.cluster.until(
          'node 3 to be bound again',
          () => world.cluster.node(3).status().groups[0]?.state === 'running',
        );
        await world.cluster.advance(5);
      };
      await bound();
      await world.cluster.restart(3);
      await bound();
      await world.propose(3, 2);
      await world.cluster.waitForConvergence();
      expect(diskOf(3).state.log).toEqual(diskOf(1).state.log);
      expect(diskOf(3).aside).toHaveLength(1);
    },
  );

  test('and that cannot set its state aside stops its group on that node; the state stays, and the others continue', async () => {
    await start((disk) => new Durable(disk));
    await world.propose(1, 20);
    await world.cluster.waitForConvergence();
    const { log, instanceId } = structuredClone(diskOf(3).state);
    const lost = world.cluster.disk(3);
    world.cluster.loseDisk(3);
    const node = await world.boot(3);
    const [group] = node.status().groups;
    expect(group).toMatchObject({ state: 'stopped' });
    expect(group?.reason).toContain(`state machine ${LOG} has executed instance ${instanceId}`);
    await expect(world.cluster.complete(node.propose(0, new Uint8Array(1), LOG))).rejects.toMatchObject({
      code: 'GROUP_STOPPED',
      cause: { code: 'MACHINE_AHEAD_OF_LOG' },
    });
    expect(diskOf(3)).toMatchObject({ state: { log, instanceId }, removed: 0 });
    await world.propose(1, 3);
    // The operator finds the lost log again.
    world.cluster.crash(3);
    await world.cluster.complete(world.cluster.bootOn(3, lost));
    await world.cluster.until('node 3 to have all', () => diskOf(3).state.log.length === 23);
    expect(diskOf(3).state.log).toEqual(diskOf(1).state.log);
  });
});

test('a machine that has loaded a checkpoint is not ahead of the log while the log does not reach that far yet', async () => {
  disks = new Map();
  let unlock = (): void => {};
  const locked = new Promise<void>((resolve) => (unlock = resolve));
  world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } }, moving);
  const { cluster } = world;
  await cluster.waitForConvergence();
  cluster.partition([[1, 2], [3]]);
  await world.propose(1, 20);
  for (const nodeId of [1, 2]) (world.machine(nodeId) as unknown as Moving).locked = locked;
  const made = cluster.node(1).checkpoint(0);
  await cluster.advance(100);
  await world.propose(1, 30);
  unlock();
  const { instanceId } = await cluster.complete(made);
  await world.cleaned([1, 2], instanceId);
  // Node 3 gets the checkpoint, but nothing of the log after it.
  cluster.heal();
  cluster.network.filter = ({ to, payload }) => {
    const decoded = to === 3 ? decodePayload(payload) : undefined;
    if (decoded?.kind !== 'messages') return true;
    return decoded.messages.every(({ message }) => !['SendLearnValue', 'Accept'].includes(message.kind));
  };
  await cluster.until('node 3 to have loaded it', () => world.said(3, 'checkpointInstalled').length > 0);
  const loaded = diskOf(3).state.instanceId;
  expect(loaded).toBeGreaterThan(instanceId);
  expect(cluster.node(3).getNowInstanceId(0)).toBeLessThanOrEqual(loaded);
  cluster.crash(3);
  const node = await world.boot(3);
  await cluster.advance(1_000);
  expect(node.status().groups[0]).not.toMatchObject({ state: 'stopped' });
  cluster.network.filter = () => true;
  await world.propose(1, 2);
  await cluster.until('node 3 to have all', () => diskOf(3).state.log.length === 52);
  expect(diskOf(3).state.log).toEqual(diskOf(1).state.log);
  expect(diskOf(3)).toMatchObject({ removed: 0, aside: [] });
});

test('files that a start finds with a part of the next instance are not compared', async () => {
  let folders = 0;
  /** Cannot know whether its last instance is complete, so it reports the one before, and skips what it has. */
  class Cautious extends Moving {
    #pinned = empty();

    override execute(value: Uint8Array, context: ExecuteContext): number {
      return this.log.includes(untext(value)) ? this.log.length : super.execute(value, context);
    }

    override getCheckpointInstanceId(): number {
      return Math.max(0, this.disk.state.instanceId - 1);
    }

    override pinCheckpointState(_groupIdx: number, executedUpTo: number): void {
      const instanceId = Math.max(executedUpTo, this.getCheckpointInstanceId());
      this.#pinned = { instanceId, log: [...this.log] };
    }

    override async getCheckpointState(): Promise<CheckpointFiles> {
      const { instanceId, log } = this.#pinned;
      const directory = `/machine-${++folders}`;
      await this.files().makeFolder(directory);
      await writeFile(this.files(), `${directory}/log`, text(log.join('\n')));
      return { directory, files: ['log'], instanceId };
    }
  }
  disks = new Map();
  world = await CheckpointCluster.start(
    { node: { tuning: { checkpointEveryInstances: 0, holdLogCount: 1_000 } } },
    (nodeId) => new Cautious(diskOf(nodeId), () => new MemoryFiles(world.cluster.volume(nodeId))),
  );
  const { cluster } = world;
  await world.propose(1, 3);
  await cluster.waitForConvergence();
  // No node reports its files before the next operation, which so gets the instance after the checkpoint's.
  let unlock = (): void => {};
  const locked = new Promise<void>((resolve) => (unlock = resolve));
  for (const nodeId of [1, 2, 3]) (world.machine(nodeId) as unknown as Moving).locked = locked;
  // Node 3 accepts both, executes them, and dies before its disk knows that they are chosen.
  cluster.network.filter = ({ to }) => to !== 1;
  const made = cluster.node(1).checkpoint(0);
  await cluster.advance(20);
  void cluster.node(1).propose(0, text('next'), LOG);
  await cluster.advance(20);
  cluster.disk(3).delayMs = () => 60_000;
  cluster.network.filter = () => true;
  await cluster.until('node 3 to execute', () => diskOf(3).state.log.length === 4);
  cluster.crash(3);
  cluster.disk(3).delayMs = () => 0;
  unlock();
  const { instanceId } = await cluster.complete(made);
  expect(diskOf(3).state.instanceId).toBe(instanceId + 1);

  await world.boot(3);
  await cluster.advance(5_000);
  expect(cluster.node(3).listCheckpoints(0)).toMatchObject([{ instanceId }]);
  for (const nodeId of [1, 2, 3]) expect(world.said(nodeId, 'checkpointDivergence')).toEqual([]);
  await world.expectEqual();
});

test('a machine with the state of an earlier incarnation of its group executes the new operations', async () => {
  await start((disk) => new Careful(disk));
  await world.propose(1, 20);
  await world.cluster.waitForConvergence();
  const before = [1, 2, 3].map((nodeId) => [...diskOf(nodeId).state.log]);
  // All logs are lost. The cluster is bootstrapped again while its machines keep their state.
  for (const nodeId of [1, 2, 3]) world.cluster.loseDisk(nodeId);
  await world.cluster.startAll();
  await world.cluster.waitForLeaders();
  await world.propose(1, 3);
  await world.cluster.waitForConvergence();
  for (const nodeId of [1, 2, 3]) {
    expect(diskOf(nodeId).state.log).toHaveLength(3);
    expect(diskOf(nodeId).aside.map(({ log }) => log)).toEqual([before[nodeId - 1]]);
    expect(diskOf(nodeId).removed).toBe(0);
  }
});

describe('the state that a destroyed group leaves', () => {
  const creating = (): Promise<unknown> =>
    world.cluster.node(1).createGroup({ groupIdx: 4, members: [1, 2, 3], kind: '' });
  const create = (): Promise<unknown> => world.cluster.complete(creating());
  const removed = (): Promise<void> =>
    world.cluster.until('all nodes to have deleted the state', () =>
      [1, 2, 3].every((id) => diskOf(id, 4).removed > 0),
    );

  test('is deleted', async () => {
    await start((disk) => new Careful(disk));
    await create();
    await world.propose(1, 3, 4);
    await world.cluster.waitForConvergence();
    await world.cluster.complete(world.cluster.node(1).destroyGroup(4));
    await removed();
    for (const nodeId of [1, 2, 3]) expect(diskOf(nodeId, 4).aside).toEqual([]);
  });

  /** Destroys the group while a machine on node 3 is still writing. The next group must not find what it writes. */
  const expectNoneFound = async (ended: () => void): Promise<void> => {
    const { cluster } = world;
    await cluster.complete(cluster.node(1).destroyGroup(4));
    const created = creating();
    await cluster.advance(5_000);
    ended();
    await cluster.complete(created);
    await world.propose(1, 2, 4);
    await cluster.waitForConvergence();
    await cluster.advance(100);
    for (const nodeId of [1, 2, 3]) expect(diskOf(nodeId, 4).state.log).toHaveLength(2);
  };

  test.each(['loaded', 'failed to load'])('is deleted after a machine has %s a checkpoint', async (how) => {
    disks = new Map();
    world = await CheckpointCluster.start({}, moving);
    const { cluster } = world;
    await create();
    const machine = world.machine(3, 4) as unknown as Moving;
    let load = (): void => {};
    machine.loading = new Promise((resolve, reject) => {
      load = () => (how === 'loaded' ? resolve() : reject(new Error('it cannot')));
    });
    cluster.partition([[1, 2], [3]]);
    await world.propose(1, 45, 4);
    await world.cleaned([1, 2], 20, 4);
    cluster.heal();
    await cluster.until('node 3 to load', () => machine.isLoading);
    await expectNoneFound(load);
    expect(world.said(3, 'stalled')).toEqual([]);
  });

  test.each(['execute', 'executeForCheckpoint'] as const)(
    'is deleted after a call that was running has ended: %s',
    async (what) => {
      let write = (): void => {};
      const writing = new Promise<void>((resolve) => (write = resolve));
      const begun = new Set<Disk>();
      class Late extends Durable {
        override execute(value: Uint8Array, context: ExecuteContext): number {
          return what === 'execute' ? (this.#late(value, context) as number) : 0;
        }

        override executeForCheckpoint(value: Uint8Array, context: ExecuteContext): void | Promise<void> {
          if (what === 'executeForCheckpoint') return this.#late(value, context) as Promise<void>;
        }

        #late(value: Uint8Array, context: ExecuteContext): unknown {
          if (this.disk !== diskOf(3, 4) || this.disk.removed > 0) return super.execute(value, context);
          begun.add(this.disk);
          return writing.then(() => super.execute(value, context));
        }
      }
      await start((disk) => new Late(disk));
      await create();
      await world.propose(1, 3, 4);
      await world.cluster.until('node 3 to execute', () => begun.size > 0);
      await expectNoneFound(write);
    },
  );

  test('is deleted by the next process if this one ends meanwhile, and does not affect the next group', async () => {
    let begun = 0;
    class Slow extends Durable {
      override removeGroup(): void | Promise<void> {
        return ++begun > 3 ? super.removeGroup() : new Promise(() => {});
      }
    }
    await start((disk) => new Slow(disk));
    const { cluster } = world;
    await create();
    await world.propose(1, 3, 4);
    await cluster.waitForConvergence();
    void cluster.node(1).destroyGroup(4);
    await cluster.until(
      'all nodes to delete the state, and to know on disk that the group is destroyed',
      () => {
        const isKnown = cluster.nodes.every(
          (node) =>
            cluster.disk(node.nodeId).peek(0).meta?.chosenUpTo === node.status().groups[0]?.chosenUpTo,
        );
        return begun === 3 && isKnown;
      },
    );
    for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
    await cluster.startAll();
    await removed();
    await create();
    await world.propose(1, 2, 4);
    await cluster.waitForConvergence();
    for (const nodeId of [1, 2, 3]) expect(diskOf(nodeId, 4).state.log).toHaveLength(2);
  });
});
