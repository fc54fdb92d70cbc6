/** A machine that is added to a running group gets the same as one that is there from the start. */

import { afterEach, expect, test } from '@jest/globals';
import { TestCluster } from '@gaios/testkit/cluster';
import { GaiosError, StateMachine, type ExecuteContext } from '../../../node/src/index.ts';
import { LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

let cluster: TestCluster;
afterEach(async () => {
  await cluster.close();
});

interface Disk {
  instanceId: number;
  log: string[];
  removed: number;
  aside: number;
}

/** Keeps its own state, and reports the last instance in it. */
class Durable extends StateMachine<number> {
  readonly smId = LOG;
  readonly disk: Disk;
  /** How many more times reading the disk fails. */
  locked = 0;

  constructor(disk: Disk) {
    super();
    this.disk = disk;
  }

  execute(value: Uint8Array, { instanceId }: ExecuteContext): number {
    this.disk.instanceId = instanceId;
    return this.disk.log.push(untext(value));
  }

  override getCheckpointInstanceId(): number {
    if (this.locked-- > 0) throw new GaiosError('STORAGE_LOCKED', 'the process before still has it');
    return this.disk.instanceId;
  }

  override removeGroup(): void {
    Object.assign(this.disk, { instanceId: 0, log: [], removed: this.disk.removed + 1 });
  }

  override setAsideGroup(): string {
    Object.assign(this.disk, { instanceId: 0, log: [], aside: this.disk.aside + 1 });
    return 'aside';
  }
}

const emptyDisk = (): Disk => ({ instanceId: 0, log: [], removed: 0, aside: 0 });

test('a new machine that is added while the group loads a checkpoint at start begins empty', async () => {
  let isGiven = true;
  cluster = await TestCluster.start({
    stateMachines: () => (isGiven ? [new LogMachine()] : []),
    node: { tuning },
  });
  for (let i = 0; i < 5; i++) await cluster.complete(cluster.node(1).propose(0, text(`v${i}`), LOG));
  await cluster.complete(cluster.node(3).checkpoint(0));
  await cluster.waitForConvergence();
  // An upgrade adds machine 8. This service adds its machines after the node has started.
  isGiven = false;
  const node = await cluster.restart(3);
  node.addStateMachine(0, new LogMachine());
  node.addStateMachine(0, new LogMachine(8));
  await cluster.advance(5_000);
  expect(node.status().groups[0]).toMatchObject({ state: 'running' });
});

test('a machine that is added late gets the checkpoint that the group started from, even if only one is kept and a newer one exists', async () => {
  cluster = await TestCluster.start({
    stateMachines: () => [new LogMachine()],
    node: { tuning: { ...tuning, checkpointKeep: 1 } },
  });
  const propose = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at++) await cluster.complete(cluster.node(1).propose(0, text(`${at}`), LOG));
  };
  await propose(30);
  await cluster.waitForConvergence();
  cluster.crash(3);
  await propose(30);
  await cluster.until('the others to clean their logs', () =>
    [1, 2].every((nodeId) => cluster.node(nodeId).getMinChosenInstanceId(0) > 40),
  );
  const node = await cluster.complete(cluster.boot(3, { stateMachines: () => [] }));
  const isNewer = (): boolean => node.listCheckpoints(0).some(({ instanceId }) => instanceId >= 40);
  await cluster.until('a newer checkpoint to come', isNewer);
  const late = new LogMachine();
  node.addStateMachine(0, late);
  await cluster.waitForConvergence();
  expect(late.log).toHaveLength(60);
});

test('a machine whose disk could not be read when it was added can be added again, and executes nothing twice', async () => {
  const disks = new Map([1, 2, 3].map((nodeId) => [nodeId, emptyDisk()]));
  let isGiven = true;
  cluster = await TestCluster.start({
    stateMachines: (_, nodeId) => (isGiven ? [new Durable(disks.get(nodeId) as Disk)] : []),
    node: { checkpoints: false },
  });
  for (let i = 0; i < 5; i++) await cluster.complete(cluster.node(1).propose(0, text(`v${i}`), LOG));
  await cluster.waitForConvergence();
  isGiven = false;
  const node = await cluster.restart(3);
  const machine = new Durable(disks.get(3) as Disk);
  machine.locked = 1;
  expect(() => node.addStateMachine(0, machine)).toThrow('still has it');
  // The caller tries again, as usual with a lock.
  node.addStateMachine(0, machine);
  await cluster.until('the group to run', () => node.status().groups[0]?.state === 'running');
  expect(disks.get(3)?.log).toEqual(disks.get(1)?.log);
});

test('a machine with the state of an earlier incarnation of the group is refused, as it would skip new operations', async () => {
  const disks = new Map([1, 2, 3].map((nodeId) => [nodeId, emptyDisk()]));
  const addAll = (): void => {
    for (const node of cluster.nodes) node.addStateMachine(0, new Durable(disks.get(node.nodeId) as Disk));
  };
  cluster = await TestCluster.start({ node: { checkpoints: false } });
  addAll();
  for (let i = 0; i < 20; i++) await cluster.complete(cluster.node(1).propose(0, text(`v${i}`), LOG));
  await cluster.waitForConvergence();
  // All logs are lost. The cluster is bootstrapped again while its machines keep their state (as in
  // checkpoint-ahead.test.ts).
  for (const nodeId of [1, 2, 3]) cluster.loseDisk(nodeId);
  await cluster.startAll();
  await cluster.waitForLeaders();
  expect(addAll).toThrow(expect.objectContaining({ code: 'MACHINE_AHEAD_OF_LOG' }));
});

test('the state of an added machine is deleted when its group is destroyed', async () => {
  const disks = new Map([1, 2, 3].map((nodeId) => [nodeId, emptyDisk()]));
  cluster = await TestCluster.start();
  const create = async (): Promise<void> => {
    await cluster.complete(cluster.node(1).createGroup({ groupIdx: 4, members: [1, 2, 3], kind: '' }));
    await cluster.until('the group to run everywhere', () =>
      cluster.nodes.every((node) =>
        node.status().groups.some(({ groupIdx, state }) => groupIdx === 4 && state === 'running'),
      ),
    );
    for (const node of cluster.nodes) node.addStateMachine(4, new Durable(disks.get(node.nodeId) as Disk));
  };
  await create();
  for (let i = 0; i < 20; i++) await cluster.complete(cluster.node(1).propose(4, text(`v${i}`), LOG));
  await cluster.waitForConvergence();
  await cluster.complete(cluster.node(1).destroyGroup(4));
  await cluster.advance(10_000);
  await create();
  await cluster.complete(cluster.node(1).propose(4, text('new'), LOG));
  expect(disks.get(1)?.log).toEqual(['new']);
});

test.each([
  ['the log', false],
  ['a checkpoint', true],
])(
  'calls right after a late addStateMachine wait until the machine has its state from %s',
  async (_, isSaved) => {
    cluster = await TestCluster.start({
      voters: 1,
      stateMachines: () => [new LogMachine(), new LogMachine(8)],
    });
    for (const smId of [LOG, 8]) await cluster.complete(cluster.node(1).propose(0, text('early'), smId));
    if (isSaved) await cluster.complete(cluster.node(1).checkpoint(0));
    cluster.crash(1);
    const node = await cluster.complete(cluster.boot(1, { stateMachines: () => [] }));
    await cluster.advance(1_000);
    const propose = () => cluster.complete(node.propose(0, text('late'), 8));

    // The machine that is still missing goes on stalling the group.
    node.addStateMachine(0, new LogMachine(8));
    await expect(propose()).rejects.toMatchObject({ code: 'GROUP_STALLED', facts: { smId: LOG } });

    const machine = new LogMachine();
    node.addStateMachine(0, machine);
    await cluster.complete(Promise.all([node.propose(0, text('late'), LOG), node.readBarrier(0)]));
    expect(machine.log).toEqual(['early', 'late']);
  },
);

test('a machine whose load fails is not said to fail at an operation', async () => {
  cluster = await TestCluster.start({ voters: 1, stateMachines: () => [new LogMachine()] });
  await cluster.complete(cluster.node(1).propose(0, text('early'), LOG));
  await cluster.complete(cluster.node(1).checkpoint(0));
  cluster.crash(1);
  const node = await cluster.complete(cluster.boot(1, { stateMachines: () => [] }));
  const loadSnapshot = () => Promise.reject(new Error('no such field'));
  node.addStateMachine(0, Object.assign(new LogMachine(), { loadSnapshot }));
  await cluster.advance(1_000);
  const reason = /cannot load the checkpoint of instance \d+.*no such field/;
  expect(node.status().groups[0].reason).toMatch(
    /cannot load the checkpoint of instance \d+.*see the node's log/,
  );
  await expect(cluster.complete(node.propose(0, text('late'), LOG))).rejects.toThrow(reason);
});
