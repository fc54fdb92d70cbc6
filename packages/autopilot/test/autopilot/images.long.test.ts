/** Rollouts without disks that bring other code. */

import { describe, expect, test } from '@jest/globals';
import { add, cluster, Counter, Counter2, start, votersOf, warnings } from './cluster.ts';

const POISON = Uint8Array.of(0);

class Faulty extends Counter {
  execute(value) {
    if (value[0] === 0) throw new Error('it is poisoned');
    return super.execute();
  }
}

describe.each(['spread', 'everywhere'])('with the placement %s', (placement) => {
  const node = { placement };
  const only = (at, make) => ({ stateMachines: (groupIdx) => (groupIdx === at ? make() : []) });

  test.each([
    [0, 'has an older version', () => [new Counter()]],
    [2, 'has an older version', () => [new Counter()]],
    [2, 'lacks the machine', () => []],
    [2, 'cannot make the machine', () => [JSON.parse('{')]],
  ])('an image that, for group %d, %s never starts, and a good one follows', async (groupIdx, _, make) => {
    const good = only(groupIdx, () => [new Counter2()]);
    await start({ node, ...good });
    await add(groupIdx, { minVersion: 2 });
    await expect(cluster.rollOut(only(groupIdx, make))).rejects.toThrow(`it cannot run group ${groupIdx}`);
    expect([cluster.isRunning(4), votersOf(groupIdx)]).toEqual([false, [1, 2, 3]]);
    await cluster.rollOut(good);
    expect(await add(groupIdx)).toBe(2);
  });

  test.each([[[0]], [[2]], [[0, 1, 2]]])(
    'the cure arrives when the groups %j are stalled on all voters',
    async (stalled) => {
      await start({ node, stateMachines: () => [new Faulty()] });
      for (const groupIdx of [0, 1, 2]) await add(groupIdx);
      for (const groupIdx of stalled)
        await expect(add(groupIdx, {}, POISON)).rejects.toMatchObject({ outcome: 'unknown' });
      await cluster.rollOut({ stateMachines: () => [new Counter()] });
      for (const groupIdx of [0, 1, 2])
        expect([await add(groupIdx), votersOf(groupIdx)]).toEqual([
          stalled.includes(groupIdx) ? 3 : 2,
          [4, 5, 6],
        ]);
    },
  );

  /** Group 2 is stalled on all voters, after one good value. */
  const stall = async () => {
    await start({ node, stateMachines: () => [new Faulty()] });
    for (const groupIdx of [0, 1, 2]) await add(groupIdx);
    await add(2, {}, POISON).catch(() => {});
  };

  /** From the directory, since the group itself executes no change of its members. */
  const stalledVoters = () =>
    cluster
      .leaderOf(0)
      .showGroups()[2]
      .members.flatMap(({ nodeId, role }) => (role === 'voter' ? nodeId : []));

  test.each([
    ['one by one', () => cluster.rollOut()],
    ['all at once', () => cluster.scale(6).then(() => cluster.scale(3))],
  ])('a stalled group moves to new nodes that come %s, and is cured later', async (_, replace) => {
    await stall();
    await replace();
    expect([await add(1), stalledVoters()]).toEqual([2, [4, 5, 6]]);
    expect(warnings).not.toContainEqual(expect.stringContaining('this node stops'));
    await cluster.rollOut({ stateMachines: () => [new Counter()] });
    expect(await add(2)).toBe(3);
  });

  test('a node that has joined beside a stalled group takes a vote there only when it is needed', async () => {
    await stall();
    await cluster.scale(4);
    expect(await add(1)).toBe(2);
    const voters = stalledVoters();
    await cluster.advance(30_000);
    expect(stalledVoters()).toEqual(voters);
    await cluster.retire(voters[0]);
    expect(stalledVoters()).toEqual([1, 2, 3, 4].filter((nodeId) => nodeId !== voters[0]));
  });

  test('an image that does not get as far as the stalled voters never starts', async () => {
    await stall();
    const stateMachines = (groupIdx) => [
      Object.assign(new Faulty(), groupIdx === 2 && { execute: () => JSON.parse('{') }),
    ];
    await expect(cluster.rollOut({ stateMachines })).rejects.toThrow('it cannot run group 2');
    expect([cluster.isRunning(4), stalledVoters()]).toEqual([false, [1, 2, 3]]);
  });

  test('a stall of group 0 holds up a node that shares it', async () => {
    await stall();
    await add(0, {}, POISON).catch(() => {});
    await expect(cluster.scale(4)).rejects.toThrow('it cannot run group 0');
    expect(votersOf(0)).toEqual([1, 2, 3]);
  });

  test('a program that adds a machine after the start gets its node beside a stalled group', async () => {
    await start({ node, stateMachines: (groupIdx) => (groupIdx === 2 ? [new Faulty()] : []) });
    for (const each of cluster.nodes) each.addStateMachine(1, new Counter());
    await add(1);
    await add(2, {}, POISON).catch(() => {});
    cluster.loseDisk(3);
    (await cluster.restart(3)).addStateMachine(1, new Counter());
    await cluster.scale(3);
    expect(await add(1)).toBe(2);
  });

  test.each([true, false])(
    'a group is added together with its code, with keepDisks: %s',
    async (keepDisks) => {
      const image = (table) => ({
        groupCount: table.length,
        stateMachines: (groupIdx) => [new table[groupIdx]()],
      });
      await start({ node, ...image([Counter]) });
      await cluster.rollOut({ keepDisks, ...image([Counter, Counter]) });
      expect(await add(1)).toBe(1);
    },
  );
});

test('a node that restarts with more groups does not wait for the end of the rollout', async () => {
  const stateMachines = (groupIdx) => [groupIdx === 0 ? new Counter() : JSON.parse('{')];
  await start({ groupCount: 1, stateMachines });
  await cluster.stop(3);
  const fromMs = cluster.clock.monotonicMs();
  const node = await cluster.complete(
    cluster.boot(3, { groupCount: 2, stateMachines: () => [new Counter()] }),
  );
  expect(cluster.clock.monotonicMs() - fromMs).toBeLessThan(500);
  await expect(node.readBarrier(1)).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
});

test.each([
  ['throws', () => JSON.parse('{')],
  ['waits', () => new Promise(() => {})],
])('a new node explains the wait if `execute` %s until the program has its node', async (_, execute) => {
  await start({ groupCount: 1 });
  await add(0);
  const stateMachines = () => [Object.assign(new Counter(), { execute })];
  await expect(cluster.rollOut({ stateMachines })).rejects.toThrow('`execute` must not need the node');
});

test('a node whose replay of group 0 stalls runs its other groups', async () => {
  await start({ stateMachines: () => [new Faulty()] });
  await add(0, {}, POISON).catch(() => {});
  for (const nodeId of [1, 2, 3]) await cluster.restart(nodeId);
  expect(await add(1)).toBe(1);
});

test('a program that adds its machine after the start gets its node', async () => {
  await start({ groupCount: 1, stateMachines: () => [] });
  for (const node of cluster.nodes) node.addStateMachine(0, new Counter());
  await add(0);
  cluster.loseDisk(3);
  const node = await cluster.restart(3);
  expect(node.readiness({ forTraffic: true }).ready).toBe(false);
  node.addStateMachine(0, new Counter());
  await cluster.scale(3);
  expect(await add(0)).toBe(2);
});

test('a new program without stateMachines gets its node, although its peers have that option', async () => {
  await start({ groupCount: 1 });
  await add(0);
  cluster.loseDisk(3);
  const node = await cluster.complete(cluster.boot(3, { stateMachines: undefined }));
  node.addStateMachine(0, new Counter());
  await cluster.scale(3);
  expect(await add(0)).toBe(2);
});

test('programs that add their machines get their nodes when all are new at once', async () => {
  await start({ groupCount: 1, stateMachines: () => [] });
  for (const node of cluster.nodes) node.addStateMachine(0, new Counter());
  await add(0);
  await cluster.advance(1_000);
  for (const nodeId of [1, 2, 3]) cluster.crash(nodeId);
  const run = async (nodeId) =>
    (await cluster.boot(nodeId, { placement: 'everywhere' })).addStateMachine(0, new Counter());
  await cluster.complete(Promise.all([1, 2, 3].map(run)));
  await cluster.scale(3);
  expect(await add(0)).toBe(2);
});

test('a new node that computes another state gets no vote, although one is waiting', async () => {
  const hashed = (step) => () => [
    Object.assign(new Counter(), {
      execute() {
        return (this.count += step);
      },
      stateHash() {
        return `${this.count}`;
      },
    }),
  ];
  await start({ groupCount: 1, stateMachines: hashed(1), node: { tuning: { compareIntervalMs: 500 } } });
  await add(0);
  await cluster.advance(30_000);
  await cluster.retire(3);
  await expect(cluster.rollOut({ stateMachines: hashed(2) })).rejects.toThrow(
    'differs from the majority in the state',
  );
  expect(votersOf(0)).toEqual([1, 2, 3]);
});

test('a group is copied only once to a node that cannot run it', async () => {
  const copies = [];
  const stateMachines = (groupIdx, nodeId) =>
    nodeId === 4 && groupIdx > 0 ? (copies.push(groupIdx), [new Faulty()]) : [new Counter()];
  await start({ stateMachines });
  for (const groupIdx of [0, 1, 2]) await add(groupIdx, {}, POISON);
  await cluster.scale(4);
  await cluster.advance(40_000);
  expect(copies.toSorted((a, b) => a - b)).toEqual([1, 2]);
  expect(cluster.node(1).status().autopilot.waitsFor).toEqual([
    expect.stringContaining('cannot run on node 4'),
  ]);
});

test('two of three nodes that get SIGTERM wait for a minute and warn, but all three stop at once', async () => {
  const timeOf = async (count) => {
    await start({ groupCount: 1 });
    const fromMs = cluster.clock.monotonicMs();
    await cluster.scale(count);
    return cluster.clock.monotonicMs() - fromMs;
  };
  expect(await timeOf(0)).toBeLessThan(3_000);
  await expect(timeOf(1)).rejects.toThrow('no quorum');
  expect(warnings).toContainEqual(expect.stringContaining('It waits for another node'));
});
