/** A node without peers can fall back on its older checkpoint, and never deletes what may be the only copy of its data. */

import { afterEach, expect, test } from '@jest/globals';
import { CheckpointCluster, LogMachine } from '@gaios/test-harness/checkpoint-cluster';

let world: CheckpointCluster;
afterEach(() => world.close());

const node = () => world.cluster.node(1);
const names = () => [
  ...new Set(
    world.cluster
      .volume(1)
      .paths()
      .flatMap((path) => /^\/checkpoints\/0\/([^/]+)/.exec(path)?.[1] ?? []),
  ),
];

/** Ten operations before each checkpoint. */
const start = async (count: number, checkpointKeep = 2) => {
  world = await CheckpointCluster.start({
    voters: 1,
    node: { tuning: { checkpointEveryInstances: 0, checkpointKeep } },
  });
  const made = [];
  while (made.length < count) {
    await world.propose(1, 10);
    made.push(await world.cluster.complete(node().checkpoint(0)));
  }
  await world.cluster.advance(1_000);
  return made;
};

const restartWithDamage = async (id: string) => {
  await world.cluster.stop(1);
  world.cluster.volume(1).damage(`/checkpoints/0/${id}/sm-7/snapshot`, 5);
  await world.boot(1);
};

test('the only voter keeps the log back to its older checkpoint', async () => {
  await start(1);
  expect(world.minChosen(1)).toBe(1);
  await world.close();
  const [, older] = await start(3);
  expect(world.minChosen(1)).toBe(older.instanceId + 1);
});

test('it falls back on that one, and deletes the damaged one once it has made another', async () => {
  const [, { id }] = await start(2);
  await restartWithDamage(id);
  expect(world.machine(1).log).toHaveLength(20);
  expect(names()).toContain(`damaged-${id}`);
  expect(node().status().notices).toEqual([
    expect.stringContaining(`set aside in /checkpoints/0/damaged-${id}`),
  ]);
  await world.cluster.until('a new checkpoint', () => node().status().notices.length === 0);
  expect(names()).toEqual(
    node()
      .listCheckpoints(0)
      .map((each) => each.id),
  );
});

test('without another, it keeps the damaged one through restarts, and says what to do', async () => {
  const [{ id }] = await start(1, 1);
  await restartWithDamage(id);
  for (let starts = 0; starts < 2; starts++) {
    await world.cluster.advance(30_000);
    expect(names()).toEqual([`damaged-${id}`]);
    expect(node().status().groups[0]).toMatchObject({
      state: 'stalled',
      condition: 'damaged',
      stall: { advice: expect.stringContaining('restore a backup') },
    });
    await expect(world.propose(1, 1)).rejects.toMatchObject({
      code: 'GROUP_STALLED',
      message: expect.stringContaining(`damaged-${id}`),
    });
    await expect(node().keepState(0)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await world.cluster.stop(1);
    await world.boot(1);
  }
});

test('a node that has left the only member does not take its own copy for the only one', async () => {
  world = await CheckpointCluster.start({ voters: 2, node: { tuning: { checkpointEveryInstances: 0 } } });
  const { cluster } = world;
  await world.propose(1, 10);
  await cluster.complete(node().checkpoint(0));
  await cluster.until('node 2 has deleted log', () => world.minChosen(2) > 1);
  await cluster.complete(node().removeMember(0, 2));
  await cluster.advance(1_000);
  await cluster.stop(2);
  await cluster.stop(1);
  cluster.wipeFiles(2);
  await world.boot(2);
  await cluster.advance(1_000);
  expect(
    cluster
      .node(2)
      .status()
      .groups[0].members.map(({ nodeId }) => nodeId),
  ).toEqual([1]);
  expect(cluster.node(2).status().groups[0].condition).toBeUndefined();
});

test('a replica sets its state aside before that of another node replaces it', async () => {
  const kept = [];
  class Keeping extends LogMachine {
    at = 0;
    override execute(value, context) {
      this.at = context.instanceId - 1;
      return super.execute(value, context);
    }
    override getCheckpointInstanceId() {
      return this.at;
    }
    override setAsideGroup() {
      kept.push(this.log.splice(0));
      this.at = 0;
      return 'elsewhere';
    }
  }
  world = await CheckpointCluster.start(
    { node: { tuning: { checkpointEveryInstances: 0 } } },
    () => new Keeping(),
  );
  const { cluster } = world;
  await world.propose(1, 3);
  await cluster.waitForConvergence();
  const right = [...world.machine(3).log];
  world.machine(3).log.push('only here');
  await cluster.complete(cluster.node(3).reloadState(0, 1));
  await cluster.complete(node().checkpoint(0));
  await cluster.until('the other state', () => world.said(3, 'checkpointInstalled').length > 0);
  expect([kept, world.machine(3).log]).toEqual([[[...right, 'only here']], right]);
});

test('a replica with a machine in memory sets its checkpoints aside instead, and its status names them', async () => {
  world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } });
  const { cluster } = world;
  await world.propose(1, 3);
  const { id } = await cluster.complete(cluster.node(3).checkpoint(0));
  await world.propose(1, 3);
  await cluster.waitForConvergence();
  await cluster.complete(cluster.node(3).reloadState(0, 1));
  await cluster.complete(node().checkpoint(0));
  await cluster.until('the other state', () => world.said(3, 'checkpointInstalled').length > 0);
  await cluster.advance(1_000);
  const folder = `/checkpoints/set-aside-gid-${node().status().groups[0].gid}-outvoted-0`;
  expect(cluster.volume(3).paths()).toContain(`${folder}/0/${id}/manifest`);
  expect(cluster.node(3).status().notices).toEqual([expect.stringContaining(folder)]);
});
