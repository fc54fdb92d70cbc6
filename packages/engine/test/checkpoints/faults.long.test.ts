/** Faults while checkpoints are made, sent and installed, in whole nodes on virtual time. */

import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { ClientTable } from '@gaios/core';
import { ReceivingFolder } from '../../../checkpoint/src/transfer/staging.ts';
import type { Logger } from '../../../node/src/index.ts';
import { CheckpointCluster, LOG, LogMachine, tuning } from '@gaios/test-harness/checkpoint-cluster';
import { text } from '@gaios/test-harness/machines';

let world: CheckpointCluster;

afterEach(async () => {
  await world.close();
});

/** Cuts node 3 off until the others have deleted what it misses. */
const leaveBehind = async (operations = 60): Promise<void> => {
  await world.propose(1, 5);
  await world.cluster.waitForConvergence();
  world.cluster.partition([[1, 2], [3]]);
  const before = world.cluster.node(3).getNowInstanceId(0);
  await world.cluster.advance(3_000);
  await world.propose(1, operations);
  await world.cleaned([1, 2], before);
};

/** A transfer takes some seconds. */
const slow = { node: { tuning: { checkpointSendBytes: 33_000, checkpointSendsMax: 1 } } };
const padded = (): LogMachine => new LogMachine(LOG, 500_000);

const installed = (): Promise<void> =>
  world.cluster.until(
    'node 3 to have installed a checkpoint',
    () => world.said(3, 'checkpointInstalled').length > 0,
  );

describe('a checkpoint', () => {
  test('that fails leaves the previous one and the log as they are, and is tried again', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 25);
    await world.cluster.until('one to be made', () => world.said(1, 'checkpointMade').length > 0);
    const before = world.cluster.node(1).listCheckpoints(0);
    let broken = true;
    world.machine(1).breaks = () => broken;
    await world.propose(1, 30);
    await world.cluster.until('one to fail', () => world.said(1, 'checkpointFailed').length > 0);
    expect(world.said(1, 'checkpointFailed')[0]).toMatchObject({ stage: 'make', groupIdx: 0 });
    expect(world.cluster.node(1).listCheckpoints(0)).toEqual(before);
    await expect(world.cluster.complete(world.cluster.node(1).checkpoint(0))).rejects.toMatchObject({
      code: 'CHECKPOINT_FAILED',
    });
    broken = false;
    const count = world.said(1, 'checkpointMade').length;
    // Nothing is proposed meanwhile.
    await world.cluster.until(
      'it to be made after all',
      () => world.said(1, 'checkpointMade').length > count,
    );
    await world.expectEqual();
  });

  test('that is followed by a crash leaves the log that is held for peers', async () => {
    world = await CheckpointCluster.start({
      voters: 1,
      node: { tuning: { holdLogCount: 1_000 } },
    });
    const { cluster } = world;
    while (world.said(1, 'checkpointMade').length === 0) {
      await world.propose(1, 1);
      await cluster.advance(5);
    }
    cluster.crash(1);
    await world.boot(1);
    expect(world.minChosen(1)).toBe(1);
  });

  test('that fails on a full disk does not affect the group', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 5);
    const volume = world.cluster.volume(2);
    volume.bytesMax = volume.used + 10;
    await world.propose(1, 30);
    await world.cluster.until('one to fail', () => world.said(2, 'checkpointFailed').length > 0);
    expect(world.said(2, 'checkpointFailed')[0]?.error).toMatchObject({ code: 'STORAGE_FULL' });
    volume.bytesMax = Infinity;
    await world.cluster.until('one to be made', () => world.said(2, 'checkpointMade').length > 0);
    await world.expectEqual();
  });

  test('on request never fails because of a scheduled one, which is made later instead', async () => {
    world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 1 } } });
    for (let round = 0; round < 10; round++) {
      const asked = world.cluster.node(1 + (round % 3)).checkpoint(0);
      await world.propose(1, 3);
      const { id } = await world.cluster.complete(asked);
      expect(id).toMatch(/^0/);
    }
    expect([1, 2, 3].flatMap((nodeId) => world.said(nodeId, 'checkpointFailed'))).toEqual([]);
    await world.expectEqual();
  });

  test('that differs from those of the others is reported to them', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 5);
    await world.cluster.waitForConvergence();
    world.machine(2).log[2] = 'something else';
    const { instanceId } = await world.cluster.complete(world.cluster.node(1).checkpoint(0));
    await world.cluster.until('nodes 1 and 3 to hear of it', () =>
      [1, 3].every((nodeId) => world.said(nodeId, 'checkpointDivergence').length > 0),
    );
    expect(world.said(1, 'checkpointDivergence')).toEqual([
      { groupIdx: 0, instanceId, peer: 2, differences: ['the files of machine 7'] },
    ]);
  });

  test('with another state of the framework is reported, too', async () => {
    world = await CheckpointCluster.start();
    // The first node that executes the request does not record it.
    const forgetful = jest.spyOn(ClientTable.prototype, 'record').mockImplementationOnce(() => {});
    const requestId = { clientId: 'shop', number: 1 };
    await world.cluster.complete(world.cluster.node(1).propose(0, text('a'), LOG, { requestId }));
    await world.cluster.waitForConvergence();
    forgetful.mockRestore();
    await world.cluster.complete(world.cluster.node(1).checkpoint(0));
    const told = (): string[] =>
      [1, 2, 3].flatMap((nodeId) =>
        world.said(nodeId, 'checkpointDivergence').flatMap(({ differences }) => differences),
      );
    await world.cluster.until('somebody to hear of it', () => told().length > 0);
    expect(new Set(told())).toEqual(new Set(["the framework's state"]));
  });
});

describe('a transfer', () => {
  test('finishes although the sender crashes halfway', async () => {
    world = await CheckpointCluster.start(slow, padded);
    await leaveBehind();
    world.cluster.heal();
    const senders = (): number[] =>
      [1, 2].filter(
        (nodeId) => (world.cluster.node(nodeId).status().groups[0]?.checkpoints?.sending ?? 0) > 0,
      );
    await world.cluster.until('one to be sending', () => senders().length > 0);
    const sender = senders()[0] ?? 0;
    world.cluster.crash(sender);
    await world.cluster.advance(500);
    await world.boot(sender);
    await installed();
    await world.propose(3, 3);
    await world.expectEqual();
  });

  test.each([1, 2, 3, 5, 8, 13, 21, 34])(
    'finishes although the receiver loses power at operation %i of its disk',
    async (operation) => {
      world = await CheckpointCluster.start();
      await leaveBehind();
      const volume = world.cluster.volume(3);
      volume.onCrash = () => world.cluster.crash(3);
      volume.crashAt = volume.operations + operation;
      const promised = world.promised(3);
      world.cluster.heal();
      await world.cluster.advance(3_000);
      if (!world.cluster.isRunning(3)) await world.boot(3);
      volume.crashAt = Infinity;
      await world.cluster.until('node 3 to be up to date', () => world.machine(3).log.length === 65);
      expect(world.promised(3)).toBeGreaterThanOrEqual(promised);
      await world.propose(3, 3);
      await world.expectEqual();
    },
  );

  test.each([1, 3, 10, 40])(
    'survives a restart of the receiver %i ms after it begins to install',
    async (ms) => {
      world = await CheckpointCluster.start({ diskMs: [5, 15] });
      await leaveBehind();
      world.cluster.heal();
      await world.cluster.until('it to install', () =>
        ['installing', 'catching-up'].includes(
          world.cluster.node(3).status().groups[0]?.checkpoints?.receiving ?? '',
        ),
      );
      await world.cluster.advance(ms);
      world.cluster.crash(3);
      await world.boot(3);
      await world.cluster.until('node 3 to be up to date', () => world.machine(3).log.length === 65);
      await world.propose(3, 3);
      await world.expectEqual();
    },
  );

  test('is not repeated while the others write and delete: the sender keeps the log after the checkpoint', async () => {
    world = await CheckpointCluster.start(slow, padded);
    await leaveBehind();
    world.cluster.heal();
    const isSending = (): boolean =>
      [1, 2].some((nodeId) => (world.cluster.node(nodeId).status().groups[0]?.checkpoints?.sending ?? 0) > 0);
    await world.cluster.until('one to be sending', isSending);
    const kept = Math.min(world.minChosen(1), world.minChosen(2));
    for (let round = 0; round < 5; round++) {
      await world.propose(1, 25);
      await world.cluster.advance(500);
    }
    expect(isSending()).toBe(true);
    expect(Math.max(world.minChosen(1), world.minChosen(2))).toBeGreaterThan(kept + 50);
    await installed();
    await world.cluster.until('node 3 to be up to date', () => world.machine(3).log.length === 190);
    expect(world.said(3, 'checkpointInstalled')).toHaveLength(1);
    await world.cluster.until('the sender to delete that log, too', () =>
      [1, 2].every((nodeId) => world.minChosen(nodeId) > kept + 50),
    );
    await world.expectEqual();
  });

  test('continues while the membership changes', async () => {
    world = await CheckpointCluster.start({ ...slow, voters: 4 }, padded);
    await world.propose(1, 5);
    world.cluster.partition([[1, 2, 4], [3]]);
    await world.cluster.advance(3_000);
    await world.propose(1, 100);
    await world.cleaned([1, 2, 4], 20);
    world.cluster.heal();
    await world.cluster.complete(world.cluster.node(1).removeMember(0, 4, { force: true }));
    await installed();
    await world.propose(3, 3);
    const members = world.cluster
      .node(3)
      .showMembership(0)
      .members.map(({ nodeId }) => nodeId);
    expect(members).toEqual([1, 2, 3]);
    await world.cluster.until('nodes 1 and 3 to have the same', () => world.machine(1).log.length === 108);
    expect(world.machine(3).log).toEqual(world.machine(1).log);
  });
});

describe('a node whose log begins after all that its machines have', () => {
  test('waits for a checkpoint of another node, and votes meanwhile', async () => {
    world = await CheckpointCluster.start();
    await world.propose(1, 60);
    await world.cluster.waitForConvergence();
    await world.cleaned([1, 2, 3], 40);
    world.cluster.crash(3);
    world.cluster.wipeFiles(3);
    await world.boot(3);
    await installed();
    await world.propose(3, 3);
    await world.expectEqual();
  });

  test('leads again with a checkpoint of a learner, if it is the only voter', async () => {
    world = await CheckpointCluster.start();
    const { cluster } = world;
    const voter = cluster.leaderOf(0)?.nodeId ?? 0;
    for (const { nodeId } of cluster.nodes)
      if (nodeId !== voter) await cluster.complete(cluster.node(voter).demote(0, nodeId));
    await world.propose(voter, 50);
    await world.cleaned([1, 2, 3], 15);
    await cluster.waitForConvergence();
    cluster.crash(voter);
    cluster.wipeFiles(voter);
    await world.boot(voter);
    await cluster.until('the voter to lead', () => cluster.leaderOf(0)?.nodeId === voter);
    await world.expectEqual();
  });

  test.each([1, 2])(
    'gets a new checkpoint from a learner if %i of 3 nodes are voters and have lost theirs, though none of them can lead',
    async (count) => {
      world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } });
      const { cluster } = world;
      const [leader = 0, ...others] = [cluster.leaderOf(0), ...cluster.nodes]
        .map((node) => node?.nodeId ?? 0)
        .filter((nodeId, i, all) => all.indexOf(nodeId) === i);
      for (const nodeId of others.slice(count - 1))
        await cluster.complete(cluster.node(leader).demote(0, nodeId));
      const voters = [leader, ...others.slice(0, count - 1)];
      for (const voter of voters) {
        cluster.crash(voter);
        world.watch(
          await cluster.complete(cluster.boot(voter, { tuning: { ...tuning, checkpointKeep: 1 } })),
        );
      }
      await world.propose(leader, 25);
      await world.cleaned(voters, 10);
      await cluster.waitForConvergence();
      for (const voter of voters) {
        cluster.crash(voter);
        cluster.wipeFiles(voter);
      }
      await Promise.all(voters.map((voter) => world.boot(voter)));
      await cluster.until('all voters to have a checkpoint', () =>
        voters.every((voter) => world.said(voter, 'checkpointInstalled').length > 0),
      );
      await world.propose(leader, 1);
      await world.expectEqual();
    },
  );

  test('asks the others to make a checkpoint if theirs are too old, even in an idle group', async () => {
    world = await CheckpointCluster.start({ node: { tuning: { checkpointEveryInstances: 0 } } });
    const { cluster } = world;
    cluster.crash(3);
    world.watch(await cluster.complete(cluster.boot(3, { tuning })));
    await world.propose(1, 25);
    await world.cleaned([3], 10);
    // Wait until the disk has it, too.
    await cluster.advance(100);
    expect(cluster.node(1).listCheckpoints(0)).toEqual([]);
    cluster.crash(3);
    cluster.wipeFiles(3);
    await world.boot(3);
    await installed();
    await world.expectEqual();
  });
});

describe('a damaged checkpoint', () => {
  /** Damages the machines' state in all checkpoints of the node. */
  const damageStates = (nodeId: number): void => {
    const volume = world.cluster.volume(nodeId);
    const states = volume.paths().filter((path) => path.endsWith('/snapshot'));
    expect(states).not.toEqual([]);
    for (const path of states) volume.damage(path, 0);
  };

  test('does not cost the log, even if it is newer than what the log knows to be chosen', async () => {
    const removed: unknown[] = [];
    const logger: Logger = {
      log: (_, message, facts) => {
        if (message === 'a checkpoint was removed') removed.push(facts);
      },
    };
    world = await CheckpointCluster.start({
      voters: 1,
      node: { logger, tuning: { checkpointEveryInstances: 0, holdLogCount: 1_000 } },
    });
    const { cluster } = world;
    await world.propose(1, 10);
    // Only a disk that hangs lets a checkpoint get ahead of the log.
    const machine = world.machine(1);
    const begin = machine.beginSnapshot.bind(machine);
    machine.beginSnapshot = (...args) => {
      cluster.disk(1).hang();
      return begin(...args);
    };
    const { id, instanceId } = await cluster.complete(cluster.node(1).checkpoint(0));
    cluster.crash(1);
    cluster.disk(1).resume();
    expect(cluster.disk(1).peek(0).meta?.chosenUpTo).toBeLessThan(instanceId);
    damageStates(1);
    await world.boot(1);
    expect(world.minChosen(1)).toBe(1);
    expect(removed).toMatchObject([{ id }]);
    await world.propose(1, 1);
    expect(world.machine(1).log).toHaveLength(11);
  });

  test('is received again by a node that lost its log, even if the others have the same one', async () => {
    world = await CheckpointCluster.start();
    const { cluster } = world;
    await world.propose(1, 60);
    const { id } = await cluster.complete(cluster.node(1).checkpoint(0));
    await cluster.until('all to have it', () =>
      cluster.nodes.every((node) => node.listCheckpoints(0).some((each) => each.id === id)),
    );
    await world.cleaned([1, 2, 3], 40);
    const files = cluster.volume(3);
    cluster.loseDisk(3);
    files.copyTo(cluster.volume(3));
    damageStates(3);
    const node = await world.boot(3);
    await cluster.until('node 3 to run', () => node.status().groups[0]?.state === 'running');
    expect(world.said(3, 'checkpointFailed')).toMatchObject([{ id, reason: 'hash' }]);
    await world.propose(1, 1);
    await world.expectEqual();
    expect(world.machine(3).log).toHaveLength(61);
  });
});

describe('several groups', () => {
  test('receive their checkpoints a few at a time, and one whose machine has none keeps its log', async () => {
    world = await CheckpointCluster.start(
      { groupCount: 6, node: { tuning: { checkpointReceivesMax: 2 } } },
      (_nodeId, groupIdx) => (groupIdx === 5 ? new WithoutCheckpoints() : new LogMachine()),
    );
    world.cluster.partition([[1, 2], [3]]);
    await world.cluster.advance(3_000);
    for (let groupIdx = 0; groupIdx < 6; groupIdx++) await world.propose(1, 45, groupIdx);
    for (let groupIdx = 0; groupIdx < 5; groupIdx++) await world.cleaned([1, 2], 20, groupIdx);
    expect(world.minChosen(1, 5)).toBe(1);
    expect(world.said(1, 'checkpointNotOffered')).toEqual([{ groupIdx: 5, smIds: [7] }]);
    await expect(world.cluster.complete(world.cluster.node(1).checkpoint(5))).rejects.toMatchObject({
      code: 'CHECKPOINT_NOT_OFFERED',
    });
    world.cluster.heal();
    const node = world.cluster.node(3);
    // On a real disk, it takes time to look for a partly received checkpoint.
    const resume = jest
      .spyOn(ReceivingFolder, 'resume')
      .mockImplementation(() => new Promise((resolve) => world.cluster.clock.setTimer(500, resolve)));
    let busyMax = 0;
    node.on('checkpointProgress', () => {
      const busy = node
        .status()
        .groups.filter(({ checkpoints }) =>
          ['asking', 'receiving', 'installing'].includes(checkpoints.receiving),
        );
      busyMax = Math.max(busyMax, busy.length);
    });
    await world.cluster.until('all groups of node 3 to be up to date', () =>
      [0, 1, 2, 3, 4, 5].every((groupIdx) => world.machine(3, groupIdx).log.length === 45),
    );
    resume.mockRestore();
    expect(busyMax).toBe(2);
    expect(
      world
        .said(3, 'checkpointInstalled')
        .map(({ groupIdx }) => groupIdx)
        .toSorted((a, b) => a - b),
    ).toEqual([0, 1, 2, 3, 4]);
  });

  test('make their checkpoints although the machine of one group does not answer', async () => {
    world = await CheckpointCluster.start({ voters: 1, groupCount: 2, node: { tuning: { batchCount: 1 } } });
    let answer = (): void => {};
    const answered = new Promise<void>((resolve) => {
      answer = resolve;
    });
    const machine = world.machine(1);
    const execute = machine.execute.bind(machine);
    const stuck = (...call: Parameters<typeof execute>): unknown =>
      machine.executed < 30 ? execute(...call) : answered.then(() => execute(...call));
    Object.assign(machine, { execute: stuck });
    const [node] = world.cluster.nodes;
    const calls = Array.from({ length: 40 }, (_, at) =>
      node?.propose(0, text(`v${at}`), LOG, { timeoutMs: 600_000 }),
    );
    await world.cluster.until('group 0 to stall', () => node?.status().groups[0]?.state === 'stalled');
    await world.propose(1, 25, 1);
    const madeBy = (groupIdx: number): boolean =>
      world.said(1, 'checkpointMade').some((event) => event.groupIdx === groupIdx);
    await world.cluster.until('group 1 to make a checkpoint', () => madeBy(1));
    answer();
    await world.cluster.complete(Promise.all(calls));
    await world.cluster.until('group 0 to make a checkpoint, too', () => madeBy(0));
    expect(world.said(1, 'checkpointFailed')).toEqual([]);
  });

  test('a group that is created at run time is learned from a checkpoint, and leaves no files when it is destroyed', async () => {
    world = await CheckpointCluster.start();
    const { cluster } = world;
    const create = (): Promise<unknown> =>
      cluster.complete(cluster.node(1).createGroup({ groupIdx: 4, members: [1, 2], kind: '' }));
    await create();
    await world.propose(1, 60, 4);
    await world.cleaned([1, 2], 20, 4);
    await cluster.complete(cluster.node(1).addMember(4, 3, cluster.addressOf(3)));
    await cluster.until('node 3 to run it', () =>
      cluster
        .node(3)
        .status()
        .groups.some(({ groupIdx, state }) => groupIdx === 4 && state === 'running'),
    );
    expect(world.said(3, 'checkpointInstalled').map(({ groupIdx }) => groupIdx)).toEqual([4]);
    await cluster.until('node 3 to have it', () => world.machine(3, 4).log.length === 60);
    await cluster.complete(cluster.node(1).destroyGroup(4));
    await cluster.until('nothing to be left', () =>
      [1, 2, 3].every(
        (nodeId) =>
          !cluster
            .volume(nodeId)
            .paths()
            .some((path) => path.includes('/4/')),
      ),
    );
    await create();
    await world.propose(1, 3, 4);
    expect(world.machine(1, 4).log).toHaveLength(3);
  });
});

test('the log cleaner can be paused, and keeps the instances that it is told to keep', async () => {
  world = await CheckpointCluster.start({ node: { tuning: { ...tuning, holdLogCount: 1_000 } } });
  const node = world.cluster.node(1);
  await world.propose(1, 50);
  await world.cluster.advance(2_000);
  expect(world.minChosen(1)).toBe(1);
  node.pauseLogCleaner();
  node.setHoldLogCount(0, 5);
  await world.cluster.advance(2_000);
  expect(world.minChosen(1)).toBe(1);
  expect(node.status().groups[0]?.checkpoints).toMatchObject({ cleanerPaused: true, holdLogCount: 5 });
  node.continueLogCleaner(0);
  await world.cleaned([1], 20);
  const newest = node.listCheckpoints(0).at(-1)?.instanceId ?? 0;
  await world.cluster.advance(2_000);
  expect(world.minChosen(1)).toBe(newest + 1 - 5);
  expect(() => node.setHoldLogCount(0, -1)).toThrow('holdLogCount must be');
});

test('a closed node rejects calls about checkpoints with CLOSED, not as if it had no checkpoints', async () => {
  world = await CheckpointCluster.start();
  const [node, other] = [world.cluster.node(1), world.cluster.node(2)];
  await world.cluster.complete(node.close());
  for (const call of [() => node.setHoldLogCount(0, 5), () => node.pauseLogCleaner(0)]) {
    expect(call).toThrow(expect.objectContaining({ code: 'CLOSED' }));
  }
  await expect(node.checkpoint(0)).rejects.toMatchObject({ code: 'CLOSED' });
  expect(() => other.setHoldLogCount(0, 5)).not.toThrow();
});

class WithoutCheckpoints extends LogMachine {
  // oxlint-disable-next-line typescript/no-explicit-any -- like a machine without this method
  override beginSnapshot = undefined as any;
}
