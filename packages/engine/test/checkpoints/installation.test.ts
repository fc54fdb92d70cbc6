/**
 * Logs whose beginning was deleted, and checkpoints that take its place, in whole nodes. The tests make and install the
 * checkpoints by hand. They find the groups by spying on `turn`.
 */

import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { encodeFrameworkState } from '@gaios/proto';
import { TestCluster } from '@gaios/testkit/cluster';
import { Group } from '../../src/group/group.ts';
import type { LocalCheckpoint } from '../../src/execution/installation.ts';
import { Counter, COUNTER, countersIn, text } from '@gaios/test-harness/machines';

let cluster: TestCluster;
const machines = new Map<number, Counter>();
/** The running group of each node. */
let groups: Map<number, Group>;
/** Called in the first turn of a group, before anything is executed. */
let begin: (nodeId: number, group: Group) => void;
let serial = 0;

const groupOf = (nodeId: number): Group => {
  const group = groups.get(nodeId);
  if (group === undefined) throw new RangeError(`no group of node ${nodeId}`);
  return group;
};
const machineOf = (nodeId: number): Counter => machines.get(nodeId) ?? new Counter();

beforeEach(async () => {
  groups = new Map();
  begin = () => {};
  const known = new WeakSet<Group>();
  // oxlint-disable-next-line typescript/unbound-method -- called with the `this` of the original call
  const { turn } = Group.prototype;
  jest.spyOn(Group.prototype, 'turn').mockImplementation(function (this: Group) {
    const nodeId = [...machines].find(([, machine]) => this.machines.get(COUNTER) === machine)?.[0] ?? 0;
    if (!known.has(this)) begin(nodeId, this);
    known.add(this);
    groups.set(nodeId, this);
    return turn.call(this);
  });
  cluster = await TestCluster.start({
    stateMachines: countersIn(machines),
  });
});

afterEach(async () => {
  await cluster.close();
  jest.restoreAllMocks();
});

const propose = (nodeId: number, count: number): Promise<unknown> =>
  cluster.complete(
    Promise.all(
      Array.from({ length: count }, () => cluster.node(nodeId).propose(0, text(`v${++serial}`), COUNTER)),
    ),
  );

/** Makes a checkpoint of one node, to be loaded by another. */
const checkpoint = async (from: number, to: () => number): Promise<LocalCheckpoint> => {
  const group = groupOf(from);
  const made = await cluster.complete(
    group.executor.between(() => ({ ...group.executor.freezeFramework(), log: [...machineOf(from).log] })),
  );
  const { base, state, log } = made;
  const load = (): void => void machineOf(to()).log.splice(0, Infinity, ...log);
  return {
    base,
    state: encodeFrameworkState(state),
    loads: [{ smId: COUNTER, instanceId: base.instanceId, load }],
  };
};

const truncateAt = (nodeIds: readonly number[], below: number): boolean[] =>
  nodeIds.map((nodeId) => groupOf(nodeId).replica.truncate(below));

describe('a node that was away while the others deleted the beginning of their logs', () => {
  test('continues from a checkpoint, both in the running process and after a restart', async () => {
    await propose(1, 5);
    await cluster.waitForConvergence();
    cluster.crash(3);
    for (let round = 0; round < 10; round++) await propose(1, 3);
    const made = await checkpoint(1, () => 3);
    const { instanceId } = made.base;
    await cluster.until('node 2 to catch up', () => groupOf(2).executor.executedUpTo >= instanceId);
    expect(truncateAt([1, 2], instanceId + 1)).toEqual([true, true]);
    await propose(2, 4);
    expect(cluster.node(1).getMinChosenInstanceId(0)).toBe(instanceId + 1);

    const node = await cluster.complete(cluster.boot(3));
    const said: string[] = [];
    node.on('notVoting', ({ reason }) => said.push(reason));
    await cluster.until('node 3 to need a checkpoint', () =>
      said.some((reason) => reason.startsWith('no peer has')),
    );
    expect(await cluster.complete(groupOf(3).installations.install(made))).toBe('installed');
    await propose(3, 2);
    await cluster.waitForConvergence();
    for (const nodeId of [2, 3]) expect(machineOf(nodeId).log).toEqual(machineOf(1).log);
    expect(machineOf(1).log).toHaveLength(5 + 30 + 4 + 2);
    expect(await cluster.complete(groupOf(3).installations.install(made))).toBe('known');
    const digest = async (nodeId: number): Promise<Uint8Array> => (await checkpoint(nodeId, () => 0)).state;
    expect(await digest(3)).toEqual(await digest(1));

    // Start on a log that does not begin at instance 1.
    cluster.crash(3);
    begin = (nodeId, group) => {
      if (nodeId === 3) void group.installations.begin(made);
    };
    await cluster.complete(cluster.boot(3));
    await propose(3, 2);
    await cluster.waitForConvergence();
    expect(machineOf(3).log).toEqual(machineOf(1).log);
  });

  test('does not start if its log begins after all of its checkpoints', async () => {
    await propose(1, 5);
    await cluster.waitForConvergence();
    expect(truncateAt([3], 3)).toEqual([true]);
    await propose(1, 1);
    await cluster.waitForConvergence();
    cluster.crash(3);
    await expect(cluster.complete(cluster.boot(3, { checkpoints: false }))).rejects.toMatchObject({
      code: 'STORAGE_DAMAGED',
      facts: { instanceId: 1 },
    });
  });

  test('refuses a checkpoint that it cannot use, and changes nothing', async () => {
    await propose(1, 5);
    await cluster.waitForConvergence();
    const made = await checkpoint(1, () => 3);
    const beyond = { ...made.base, instanceId: made.base.instanceId + 50 };
    const { installations } = groupOf(3);
    const refused = { code: 'STORAGE_DAMAGED' };
    await expect(installations.install({ ...made, base: beyond })).rejects.toMatchObject(refused);
    await expect(installations.install({ ...made, state: Uint8Array.of(1) })).rejects.toMatchObject(refused);
    await expect(installations.install({ ...made, loads: [] })).rejects.toMatchObject(refused);
    await propose(3, 2);
    await cluster.waitForConvergence();
    expect(machineOf(3).log).toEqual(machineOf(1).log);
  });
});
