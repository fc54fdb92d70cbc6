/** Checkpoints in whole nodes: they are made, sent and installed, and the log that they cover is deleted. */

import { afterEach, describe, expect, test } from '@jest/globals';
import type { Node, Snapshot } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

let world: CheckpointCluster;

afterEach(async () => {
  await world.close();
});

describe('a group without faults', () => {
  test('makes checkpoints by itself, deletes the log that they cover, and starts from one', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 50);
    await world.cluster.waitForConvergence();
    await world.cleaned([1, 2, 3], 20);
    expect(world.said(1, 'checkpointMade').length).toBeGreaterThan(0);
    await world.cluster.restart(3);
    // The machine has executed only what is not in the checkpoint.
    expect(world.machine(3).executed).toBeLessThan(30);
    await world.propose(3, 5);
    await world.expectEqual();
    expect(world.machine(1).log).toHaveLength(55);
  });

  test('makes a requested checkpoint at the same instance on every node, and a restart continues from it', async () => {
    world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } });
    await world.propose(2, 5);
    await world.cluster.waitForConvergence();
    const made = await world.cluster.complete(world.cluster.node(2).checkpoint(0));
    await world.cluster.until('all to have it', () =>
      world.cluster.nodes.every((node) => node.listCheckpoints(0).length === 1),
    );
    for (const node of world.cluster.nodes) {
      expect(node.listCheckpoints(0)).toMatchObject([{ instanceId: made.instanceId }]);
      await world.cluster.complete(node.verifyCheckpoint(0, node.listCheckpoints(0)[0]?.id ?? ''));
    }
    await world.cluster.restart(1);
    expect(world.machine(1).executed).toBe(0);
    expect(world.machine(1).log).toHaveLength(5);
    await world.propose(1, 3);
    await world.expectEqual();
  });
});

describe('a state that takes a minute to load', () => {
  let loadMs = 0;

  class Slow extends LogMachine {
    override async loadSnapshot(groupIdx: number, bytes: AsyncIterable<Uint8Array>): Promise<void> {
      await new Promise<void>((resolve) => void world.cluster.clock.setTimer(loadMs, resolve));
      await super.loadSnapshot(groupIdx, bytes);
    }
  }

  const start = async (): Promise<number> => {
    loadMs = 0;
    world = await CheckpointCluster.start({}, () => new Slow());
    await world.propose(1, 50);
    await world.cluster.waitForConvergence();
    // Let all disks learn what is chosen.
    await world.cluster.advance(1_000);
    loadMs = 60_000;
    return world.cluster.leaderOf(0)?.nodeId ?? 0;
  };

  test('does not keep others waiting: a leader that restarts at once leaves the lead to them', async () => {
    const leader = await start();
    const { cluster } = world;
    cluster.crash(leader);
    await cluster.advance(100);
    const booting = cluster.boot(leader);
    booting.catch(() => {});
    for (const node of cluster.nodes.filter(({ nodeId }) => nodeId !== leader))
      expect(await cluster.complete(node.read(0, LOG, undefined))).toMatchObject({ result: { length: 50 } });
    await cluster.complete(booting);
    await world.expectEqual();
  });

  test('does not leave the group without a leader after all nodes have restarted', async () => {
    await start();
    const { cluster } = world;
    for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
    await cluster.complete(Promise.all([1, 2, 3].map((nodeId) => cluster.boot(nodeId))));
    const read = cluster.node(1).read(0, LOG, undefined);
    expect(await cluster.complete(read)).toMatchObject({ result: { length: 50 } });
  });

  /** Crashes the node, and lets the others delete what it misses, so that it will need a checkpoint. */
  const leaveBehind = async (nodeId: number): Promise<void> => {
    loadMs = 20_000;
    const others = [1, 2, 3].filter((each) => each !== nodeId);
    const next = world.cluster.node(nodeId).getNowInstanceId(0);
    world.cluster.crash(nodeId);
    await world.propose(others[0] ?? 0, 50);
    await world.cleaned(others, next);
  };

  test('keeps its node from being given the lead meanwhile, even if that node has the highest priority', async () => {
    const options = { balanceMasters: true, masterPriority: 1, tuning: { balanceAfterMs: 500 } };
    world = await CheckpointCluster.start({ node: options }, () => new Slow());
    await leaveBehind(3);
    await world.cluster.complete(world.cluster.boot(3, { masterPriority: 2 }));
    const leaders: number[] = [];
    world.cluster.node(1).on('leaderChange', ({ leader }) => leaders.push(leader));
    await world.cluster.advance(15_000);
    expect(leaders).toEqual([]);
    await world.cluster.until('node 3 to lead', () => world.cluster.leaderOf(0)?.nodeId === 3);
  });

  test('lets its node lead once it is loaded, if nobody else can execute', async () => {
    const leader = await start();
    const { cluster } = world;
    const [late = 0, broken = 0] = [1, 2, 3].filter((nodeId) => nodeId !== leader);
    await leaveBehind(late);
    world.machine(broken).execute = () => {
      throw new Error('it cannot execute');
    };
    await world.propose(leader, 1);
    await cluster.advance(1_000);
    cluster.crash(leader);
    await world.boot(late);
    const read = cluster.node(late).read(0, LOG, undefined, { timeoutMs: 50_000 });
    expect(await cluster.complete(read)).toMatchObject({ result: { length: 101 } });
  });
});

describe('a node that was away while the others deleted their log', () => {
  test('gets a checkpoint and the rest of the log without a restart', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 5);
    await world.cluster.waitForConvergence();
    world.cluster.partition([[1, 2], [3]]);
    await world.cluster.until(
      'node 3 to be gone',
      () =>
        !world.cluster
          .node(1)
          .status()
          .peers.some(({ nodeId, state }) => nodeId === 3 && state === 'up'),
    );
    const before = world.cluster.node(3).getNowInstanceId(0);
    const promised = world.promised(3);
    await world.propose(1, 60);
    await world.cleaned([1, 2], before);
    world.cluster.heal();
    await world.cluster.until(
      'node 3 to have installed a checkpoint',
      () => world.said(3, 'checkpointInstalled').length > 0,
    );
    await world.propose(3, 5);
    await world.expectEqual();
    expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
    expect(world.promised(3)).toBeGreaterThanOrEqual(promised);
    await world.cluster.until(
      'the sender to know that node 3 has caught up',
      () => world.said(3, 'checkpointCaughtUp').length > 0,
    );
    await world.cluster.restart(3);
    await world.propose(3, 2);
    await world.expectEqual();
  });

  test('rebuilds on an empty disk, is bound again and votes', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 60);
    await world.cleaned([1, 2, 3], 20);
    world.cluster.loseDisk(3);
    const node = await world.boot(3);
    await world.cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running');
    await world.cluster.advance(5);
    expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
    await world.propose(3, 3);
    await world.expectEqual();
    world.cluster.crash(1);
    await world.propose(3, 3);
  });

  test.each([
    ['', 0],
    [', even from peers that rest after each checkpoint', 60_000],
  ])('gets a checkpoint in an idle group although all existing ones are damaged%s', async (_, rest) => {
    world = await CheckpointCluster.start({ node: { tuning: { checkpointRestMs: rest } } });
    await world.propose(1, 60);
    await world.cleaned([1, 2, 3], 20);
    for (const nodeId of [1, 2]) {
      const volume = world.cluster.volume(nodeId);
      const states = volume.paths().filter((path) => path.includes('/sm-'));
      expect(states).not.toEqual([]);
      for (const path of states) volume.damage(path, 0);
    }
    world.cluster.loseDisk(3);
    const node = await world.boot(3);
    await world.cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running', 600_000);
    expect([1, 2].flatMap((nodeId) => world.said(nodeId, 'checkpointRemoved'))).not.toEqual([]);
    await world.expectEqual();
  });

  test('rebuilds without its log, although its own checkpoints are newer than those of the others', async () => {
    const few = { tuning: { checkpointKeep: 1, checkpointEveryInstances: 30 } };
    world = await CheckpointCluster.start({ node: few });
    world.cluster.crash(3);
    await world.cluster.complete(
      world.cluster.boot(3, { tuning: { ...tuning, checkpointEveryInstances: 1 } }),
    );
    await world.propose(1, 40);
    await world.cleaned([1, 2, 3], 20);
    await world.cluster.waitForConvergence();
    const newest = (nodeId: number): number =>
      world.cluster.node(nodeId).listCheckpoints(0).at(-1)?.instanceId ?? 0;
    // A follower executes several instances together, so node 3 may need a later instance for its next checkpoint.
    await world.cluster.advance(1_000);
    await world.propose(3, 1);
    await world.cluster.until('node 3 has the newest', () => newest(3) > Math.max(newest(1), newest(2)));
    const files = world.cluster.volume(3);
    world.cluster.loseDisk(3);
    files.copyTo(world.cluster.volume(3));
    const node = await world.boot(3);
    await world.cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running');
    await world.cluster.advance(5);
    expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
    await world.propose(3, 3);
    await world.expectEqual();
  });

  test('joins a group whose log does not begin at the first instance', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 60);
    await world.cleaned([1, 2, 3], 20);
    world.watch(await world.cluster.addNode(4));
    const { cluster } = world;
    await cluster.complete(cluster.node(1).addMember(0, 4, cluster.addressOf(4)));
    await cluster.until('node 4 to run', () => cluster.node(4).status().groups[0]?.state === 'running');
    await cluster.advance(5);
    expect(world.said(4, 'checkpointInstalled')).toHaveLength(1);
    await world.propose(4, 3);
    await world.expectEqual();
  });

  test('ends its waiting proposals', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 5);
    world.cluster.partition([[1, 2], [3]], { silent: true });
    const waiting = world.cluster.node(3).propose(0, text('lost?'), 7, { timeoutMs: 30_000 });
    const ended = waiting.then(
      () => 'executed',
      (error: { outcome?: string }) => error.outcome,
    );
    await world.propose(1, 60);
    await world.cleaned([1, 2], 30);
    world.cluster.heal();
    expect(['executed', 'unknown', 'not-executed']).toContain(await world.cluster.complete(ended));
    await world.cluster.until(
      'node 3 to have installed a checkpoint',
      () => world.said(3, 'checkpointInstalled').length > 0,
    );
    await world.expectEqual();
  });
});

test('a machine that is new in a group begins empty after the checkpoint', async () => {
  const extra = new Map<number, LogMachine>();
  world = await CheckpointCluster.start();
  await world.propose(1, 50);
  await world.cleaned([1, 2, 3], 20);
  for (const nodeId of [1, 2, 3]) {
    world.cluster.crash(nodeId);
    const added = new LogMachine(LOG + 1);
    extra.set(nodeId, added);
    await world.cluster.complete(
      world.cluster.boot(nodeId, {
        stateMachines: () => {
          const machine = new LogMachine();
          world.machines.set(`${nodeId}/0`, machine);
          return [machine, added];
        },
      }),
    );
  }
  await world.propose(1, 2);
  await world.cluster.complete(world.cluster.node(1).propose(0, text('new'), LOG + 1));
  await world.expectEqual();
  expect(world.machine(3).log).toHaveLength(52);
  for (const machine of extra.values()) expect(machine.log).toEqual(['new']);
});

test('a call for a checkpoint ends within its timeout, even if it first had to wait for the log', async () => {
  class Endless extends LogMachine {
    override beginSnapshot(): Snapshot {
      return { bytes: { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) }, abort() {} };
    }
  }
  world = await CheckpointCluster.start({}, () => new Endless());
  await world.propose(1, 1);
  const { cluster } = world;
  const leader = cluster.leaderOf(0) as Node;
  cluster.partition([[leader.nodeId], cluster.nodeIds.filter((id) => id !== leader.nodeId)], {
    silent: true,
  });
  const timeoutMs = 1_000;
  const call = leader.checkpoint(0, { timeoutMs });
  await cluster.advance(timeoutMs / 2);
  cluster.heal();
  await expect(cluster.complete(call, timeoutMs / 2 + 5)).rejects.toMatchObject({ code: 'TIMEOUT' });
});
