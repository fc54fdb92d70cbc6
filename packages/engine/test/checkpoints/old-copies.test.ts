/**
 * A copy that lacks executed operations makes the checkpoint fail (packages/checkpoint/README.md, "Making a
 * checkpoint"), also after a restart.
 */

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readFile, writeFile } from '@gaios/checkpoint';
import { MemoryFiles } from '@gaios/testkit/files';
import { StateMachine, type CheckpointFiles, type ExecuteContext } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG } from '@gaios/test-harness/checkpoint-cluster';
import { text, untext } from '@gaios/test-harness/machines';

interface State {
  readonly instanceId: number;
  readonly log: readonly string[];
}

interface Disk {
  state: State;
  copy: State | undefined;
  /** The number of operations after which a new copy is made. */
  every: number;
}

let folders = 0;

/**
 * Keeps its state on its own disk. As copying is expensive, it offers the previous copy until enough operations have
 * come.
 */
class Sparing extends StateMachine<number> {
  readonly smId = LOG;
  readonly disk: Disk;
  readonly files: () => MemoryFiles;

  constructor(disk: Disk, files: () => MemoryFiles) {
    super();
    this.disk = disk;
    this.files = files;
  }

  get log(): readonly string[] {
    return this.disk.state.log;
  }

  execute(value: Uint8Array, { instanceId }: ExecuteContext): number {
    this.disk.state = { instanceId, log: [...this.log, untext(value)] };
    return this.log.length;
  }

  override getCheckpointInstanceId(): number {
    return this.disk.state.instanceId;
  }

  override async getCheckpointState(): Promise<CheckpointFiles> {
    const { state, copy, every } = this.disk;
    const kept = copy === undefined || state.log.length - copy.log.length >= every ? state : copy;
    this.disk.copy = kept;
    const files = this.files();
    const directory = `/machine-${++folders}`;
    await files.makeFolder(directory);
    await writeFile(files, `${directory}/log`, text(kept.log.join('\n')));
    return { directory, files: ['log'], instanceId: kept.instanceId };
  }

  override async loadCheckpointState(
    _groupIdx: number,
    directory: string,
    names: readonly string[],
    instanceId: number,
  ): Promise<void> {
    const bytes = await readFile(this.files(), `${directory}/${names[0] ?? ''}`, Infinity);
    this.disk.state = { instanceId, log: untext(bytes).split('\n') };
  }
}

let world: CheckpointCluster;
let disks: Map<number, Disk>;

beforeEach(async () => {
  disks = new Map();
  world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } }, (nodeId) => {
    const disk = disks.get(nodeId) ?? { state: { instanceId: 0, log: [] }, copy: undefined, every: 10 };
    disks.set(nodeId, disk);
    return new Sparing(disk, () => new MemoryFiles(world.cluster.volume(nodeId)));
  });
});
afterEach(async () => {
  await world.close();
});

const take = (nodeId: number): Promise<string> =>
  world.cluster.complete(world.cluster.node(nodeId).checkpoint(0)).then(
    () => 'made',
    (error: { code: string }) => error.code,
  );

test('a checkpoint fails if its copy lacks operations, even if they were executed before a restart', async () => {
  const { cluster } = world;
  await world.propose(1, 5);
  await cluster.waitForConvergence();
  const first = await take(1);
  await world.propose(1, 5);
  await cluster.waitForConvergence();
  const second = await take(1);
  for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
  await cluster.startAll();
  await cluster.waitForLeaders();
  const third = await take(1);
  // Node 3 loses its log and its machine's disk, and gets everything from the others.
  await cluster.advance(10_000);
  cluster.loseDisk(3);
  disks.delete(3);
  const node = await world.boot(3);
  await cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running');
  await cluster.waitForConvergence();
  expect({ first, second, third, log: disks.get(3)?.state.log }).toEqual({
    first: 'made',
    second: 'CHECKPOINT_FAILED',
    third: 'CHECKPOINT_FAILED',
    log: disks.get(1)?.state.log,
  });
});

test('a checkpoint fails if its copy lacks operations that the machine got with a checkpoint', async () => {
  const { cluster } = world;
  await world.propose(1, 5);
  await cluster.waitForConvergence();
  await take(3);
  const before = cluster.node(3).getNowInstanceId(0);
  cluster.crash(3);
  await world.propose(1, 20);
  await take(1);
  await world.cleaned([1, 2], before);
  (disks.get(3) as Disk).every = 1_000;
  await world.boot(3);
  await cluster.until(
    'node 3 to install the checkpoint',
    () => world.said(3, 'checkpointInstalled').length > 0,
  );
  await cluster.waitForConvergence();
  expect(disks.get(3)?.state.log).toHaveLength(25);
  expect(await take(3)).toBe('CHECKPOINT_FAILED');
});
